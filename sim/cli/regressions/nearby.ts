/** Variations of a kept failure. A change to the code moves its timing, so the exact run may miss a bug that remains. */
import { NS_PER_MS } from "../../kernel/time.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatDurationRange } from "../../scenario/values/quantities.ts";

export interface Variation {
  readonly seed: number;
  /** How much later the faults with a time start. It is 0 if there are none. */
  readonly shiftNs: number;
  readonly overrides: readonly Override[];
}

const SHIFTS_MS = [3, -3, 20, -20, 100, -100, 1, -1, 8, -8, 50, -50, 300, -300];

export function variationOf({ world: { seed, faults } }: Scenario, number: number): Variation {
  const wantedNs = (SHIFTS_MS[(number - 1) % SHIFTS_MS.length] as number) * NS_PER_MS;
  const timed = faults.flatMap(({ start }, position) => (start.type === "at" ? [{ at: start.at, position }] : []));
  // All move together, so that their order stays, and none before the start of the run.
  const shiftNs = timed.length === 0 ? 0 : Math.max(wantedNs, ...timed.map(({ at: [from] }) => -from)) || 0;
  const overrides = timed.map(({ at: [from, to], position }) => ({
    path: `faults.${position}.at`,
    value: formatDurationRange([from + shiftNs, to + shiftNs]),
  }));
  return { seed: (seed + number) % Number.MAX_SAFE_INTEGER, shiftNs, overrides };
}
