/** `--rounds` repeats the workload, under further faults, several times in each run. */
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import { UsageError } from "../../input/usage-error.ts";

/** The time after the workload stays as long as it was. */
export function overridesForRounds(
  { deployment, random, world }: Scenario,
  isScripted: boolean,
  rounds = 1,
): Override[] {
  if (rounds === 1) return [];
  // A scripted workload or a scenario's own random faults would not fill a longer run.
  if (deployment?.test === undefined || random !== undefined || isScripted) {
    throw new UsageError("--rounds needs services with a test, and no `random` fault or scripted workload");
  }
  const addedNs = (rounds - 1) * world.workload.until;
  return [
    { path: "duration", value: formatDuration(world.duration + addedNs) },
    { path: "workload.until", value: formatDuration(world.workload.until + addedNs) },
  ];
}
