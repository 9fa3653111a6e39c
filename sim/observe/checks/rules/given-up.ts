/** Computes the verdicts of an aborted run. A violated invariant still counts, and every other verdict is unknown. */
import type { Facts } from "../../../scenario/outcome/expectations.ts";
import { judge } from "../../../scenario/outcome/expectations.ts";
import { nameOf } from "../../../scenario/contract/guarantees.ts";
import type { ExpectationResult } from "../../../result/result.ts";
import type { Expectation } from "../../../scenario/scenario.ts";

export function judgeGivenUp(expect: readonly Expectation[], facts: Facts): ExpectationResult[] {
  return expect.map((expectation): ExpectationResult => {
    const [known] = expectation.type === "invariants" && facts.violations.length > 0 ? judge([expectation], facts) : [];
    return (
      known ?? {
        name: expectation.type === "invariants" ? "invariants" : nameOf(expectation),
        verdict: "unknown",
        detail: "Not checked: the run was aborted.",
      }
    );
  });
}
