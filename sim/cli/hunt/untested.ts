/** Why the absence of failures in a hunt means nothing, in sentences. */
import { huntGaps, type HuntGap } from "../../campaign/tally/hunt.ts";
import { stateHint } from "../../scenario/outcome/invariant-gaps.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import type { HuntResult } from "../../app/hunt/result.ts";

/** Empty if the runs did test the system. */
export function whyUntested(result: HuntResult): string[] {
  const { unfinished, invariantGaps = [] } = result;
  // An aborted run reports neither its events nor its faults.
  const wereAllAborted = result.events === 0 && result.outcomes.pass === 0;
  const gaps = huntGaps(result).filter((gap) => gap !== "faults" || !wereAllAborted);
  const sentences: Record<HuntGap, string | string[]> = {
    responses: "No operation got a response, so the runs do not show that the protocol works.",
    work: `Every run left its work unfinished, so the runs do not show that the protocol works. In the first: ${unfinished}`,
    outages:
      "No run had an outage as long as monitoring.minOutage, so the alerts were not graded. Try more runs or a longer `duration`. If the scenario has its own `random` faults, give them a `length`.",
    invariants: invariantGaps.map((gap) => `In these runs, ${gap}.${stateHint(result.protocol)}`),
    checks:
      "The runs checked no expectation. Check an invariant or a guarantee, or add `random: {}` to `faults` to enforce the scenario's limits on metrics.",
    faults:
      "No fault affected any node. Check that `nodes` under `random` matches nodes of this protocol, or try more runs.",
    ...(result.protocol === SERVICES && {
      responses: "No call of `client` succeeded, so the runs do not show that the services work.",
      faults: gaps.includes("responses")
        ? []
        : "No fault affected any node. Faults start only after the services and the test's `setup`, and some runs have none, so try more runs.",
    }),
  };
  return gaps.flatMap((gap) => sentences[gap]);
}
