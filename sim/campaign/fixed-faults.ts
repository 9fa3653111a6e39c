/** Detects runs in which the scenario's fixed faults took effect but none of its random faults did. */
import type { FaultResult } from "../result/result.ts";
import type { Scenario } from "../scenario/scenario.ts";

/** A result does not name its item in `faults`, so it is matched by kind and start time. In doubt it counts as random. */
export function hadOnlyFixedFaults({ random, world }: Scenario, results: readonly FaultResult[], delayNs = 0): boolean {
  if (random === undefined) return false;
  const isFixed = ({ fault, fromNs: startedNs }: FaultResult): boolean => {
    const fromNs = startedNs - delayNs;
    const starts = (isGenerated: boolean) =>
      world.faults
        .filter(({ kind }, position) => kind === fault && random.isGenerated[position] === isGenerated)
        .map(({ start }) => start);
    // Faults wait for a test's `setup`, so a random one can start later than it was scheduled.
    if (starts(false).length === 0) return false;
    if (starts(false).some((start) => start.type === "at" && start.at.every((ns) => ns === fromNs))) return true;
    return starts(true).every((start) => start.type === "at" && (fromNs < start.at[0] || fromNs > start.at[1]));
  };
  const effective = results.filter(({ did, fault }) => did && fault !== "heal");
  return effective.length > 0 && effective.every(isFixed);
}
