/** The invariants that look at a run's end, all violations, and what the scenario's own invariants examined. */
import { formatTime } from "../../../explain/index.ts";
import { remark } from "../../../explain/remarks/remark.ts";
import { invariantGaps, unknownFields } from "../../../scenario/outcome/invariant-gaps.ts";
import type { NotAsked, ViolationResult } from "../../../scenario/outcome/result.ts";
import type { Violation } from "../../../trace/event.ts";
import { lastOperationNs, notAskedAtEnd, quietTimeOf } from "../../checks/calm.ts";
import { withoutMachine } from "../../../platform/guard.ts";
import { doubtRemarks } from "../../checks/invariant-evidence.ts";
import { invariantFacts, type InvariantFacts } from "../../checks/invariant-facts.ts";
import type { Run } from "../../run.ts";
import { observeArchitecture } from "./architecture.ts";
import type { Observer } from "../observer.ts";

function violationResult({ invariant, time, nodes, message, event, place }: Violation): ViolationResult {
  return { invariant, at: formatTime(time), atNs: time, nodes, message, event, ...(place && { place }) };
}

export function observeInvariants(run: Run): Observer & { facts(): InvariantFacts } {
  const { scenario } = run;
  let skipped: readonly NotAsked[] = [];
  const facts = () => invariantFacts(run.world, run.observer(observeArchitecture)?.follows, skipped[0]?.reason);
  return {
    facts,
    worldOptions: { invariants: scenario.invariants === "on" },
    beforeEnd() {
      if (scenario.invariants !== "on") return;
      const { world } = run;
      const settledNs = Math.max(lastOperationNs(scenario.world.workload), run.faults.lastEndNs);
      skipped = notAskedAtEnd(scenario.protocol, scenario.world.options, { ...run.ending, settledNs });
      if (skipped.length > 0) return;
      const quietNs = quietTimeOf(scenario.protocol, scenario.world.options);
      withoutMachine(() => {
        skipped = run.observer(observeArchitecture)?.follows.examine(world, settledNs, quietNs) ?? [];
        world.watch.onEnd(
          world.events - 1,
          world.now,
          skipped.map(({ name }) => name),
        );
      });
    },
    report({ expectations, notAsked }) {
      const { violations, ownInvariants } = facts();
      const hasOwn = ownInvariants.length > 0 && expectations.some(({ name }) => name === "invariants");
      return {
        ...(skipped.length > 0 && { notAsked: [...notAsked, ...skipped] }),
        violations: violations.map(violationResult),
        ...(hasOwn && { ownInvariants }),
      };
    },
    remarks({ expectations, violations, ownInvariants = [] }) {
      const doubts = ownInvariants.flatMap(doubtRemarks);
      // An unknown verdict on the invariants already states their gaps.
      const verdict = expectations.find(({ name }) => name === "invariants")?.verdict;
      if (verdict === "unknown") return doubts;

      // So does a failure, for an invariant that reads an unknown field.
      const failed = verdict === "fail" ? violations[0]?.invariant : undefined;
      const unstated = ownInvariants.filter(
        (evidence) => evidence.name !== failed || unknownFields(evidence).length === 0,
      );
      const gaps = unstated.flatMap(invariantGaps).map((gap) => remark("invariant.gap", gap, gap));
      return [...gaps, ...doubts];
    },
  };
}
