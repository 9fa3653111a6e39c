/**
 * Runs the variations of a kept failure (a saved failing scenario): other seeds, with the faults moved in time.
 * They run in parallel but are read in order, so the number of workers changes only how long that takes.
 */
import type { Outcome } from "../../campaign/jobs/job.ts";
import type { HuntSettings } from "../hunt/options.ts";
import { onInterrupt } from "../interrupt.ts";
import { variationOf } from "./nearby.ts";
import { attemptRemarks, type Attempt } from "./report.ts";
import { plannedModules, type LoadedScenario } from "../../app/load/loaded.ts";

const PROGRESS_EVERY_MS = 1_000;

export interface NumberedAttempt extends Attempt {
  /** The argument of `variationOf`. */
  readonly number: number;
}

function attemptOf({ seed, kind, failures: [failure], message, remarks }: Outcome, shiftNs: number): Attempt {
  const detail = failure === undefined ? message : `${failure.name}: ${failure.message}`;
  const verdict = kind === "pass" || kind === "fail" ? kind : "unknown";
  return { seed, shiftNs, verdict, ...(detail !== undefined && { detail }), ...attemptRemarks(remarks) };
}

/** Returns the attempts in order, up to the first that fails. Undefined if it was interrupted. */
export async function runVariations(
  { scenario, ...userModules }: LoadedScenario,
  count: number,
  settings: HuntSettings,
  show: (text: string) => void,
): Promise<NumberedAttempt[] | undefined> {
  const { mostEvents, workers } = settings;
  // The faults that `random` stood for are written out in the source.
  const plan = { text: scenario.source, file: scenario.file, overrides: [], mostEvents };
  const modules = plannedModules(userModules);
  const executor = settings.host.workers({ ...plan, ...modules }, { ...settings, workers: Math.min(workers, count) });
  const release = onInterrupt(() => void executor.close());
  const variations = Array.from({ length: count }, (_, at) => variationOf(scenario, at + 1));
  const outcomes = variations.map(({ seed, overrides }, index) => executor.run({ index, seed, overrides, lean: true }));
  // Those after the first failure are never awaited, and must not cause an unhandled rejection.
  for (const outcome of outcomes) outcome.catch(() => undefined);
  const attempts: NumberedAttempt[] = [];
  let number = 1;
  const timer = setInterval(() => show(`variation ${number} of ${count}`), PROGRESS_EVERY_MS);
  try {
    for (; number <= count && attempts.at(-1)?.verdict !== "fail"; number += 1) {
      const outcome = await outcomes[number - 1];
      if (outcome === undefined) return undefined;
      // A moved fault may no longer fit into the run.
      if (outcome.diagnostics === undefined) {
        attempts.push({ ...attemptOf(outcome, variations[number - 1]?.shiftNs ?? 0), number });
      }
    }
    return attempts;
  } finally {
    clearInterval(timer);
    release();
    await executor.close();
  }
}
