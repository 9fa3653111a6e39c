/**
 * A failure's scenario and trace, for `hunt`, `shrink` and `assertProperty`.
 *
 * `traceFailure` writes the scenario, loads it again, and runs it into a trace. If the failure is not in that run,
 * `writeSmallest` tries earlier versions. A property loads the shrunk text instead, because its file has only the names
 * of the test's invariants.
 */
import type { Failure } from "../../campaign/jobs/job.ts";
import { judgeRun } from "../../campaign/jobs/verdict.ts";
import { fallbacks, firstReproduced } from "../../campaign/shrink/fallbacks.ts";
import { isSameFailure } from "../../campaign/shrink/search.ts";
import { completeAsync } from "../../platform/generators.ts";
import type { Driving } from "../../run/drive.ts";
import type { RunOptions } from "../../run/options.ts";
import type { RunOutcome } from "../../run/run.ts";
import type { RunResult } from "../../result/result.ts";
import type { Registry } from "../../scenario/load.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Files, TraceOutput } from "../host.ts";
import { runOnce } from "../run/run.ts";
import { continuedText } from "./continued.ts";

export interface ReplayRun {
  readonly scenario: Scenario;
  readonly options: RunOptions;
  readonly limits: Driving;
}

export interface ReplayMeans<Loaded, Trace> {
  readonly files: Pick<Files, "write">;
  /** Loads the file's text, so that the trace is of the run that the file gives. */
  load(text: string): Promise<Loaded>;
  beginTrace(): Trace;
  /** Awaited between two slices of the run. */
  pause(): Promise<void>;
}

/**
 * Shrinks a failure, and writes the smallest version that fails when it is run. An attempt may end early or resume from
 * a snapshot, so only that run has read the result as a user will.
 */
export async function writeSmallest<
  Shrunk extends { readonly text: string },
  Written extends { isReproduced: boolean },
>(
  { source, deployment }: Scenario,
  failure: Failure,
  registry: Registry,
  shrink: (onSmaller: (text: string) => void) => Promise<Shrunk>,
  write: (shrunk: Shrunk | { readonly text: string }) => Promise<Written>,
): Promise<Written> {
  // A schedule is shrunk by the search that found it.
  if (failure.minimal !== undefined) return write(failure.minimal);
  const versions = [source];
  const shrunk = await shrink((text) => void versions.push(text));
  const continued = deployment === undefined ? continuedText(shrunk.text, failure, registry) : undefined;
  const texts = [
    ...(continued === undefined ? [] : [continued]),
    shrunk.text,
    ...(shrunk.text === source ? [] : fallbacks(versions)),
  ];
  return firstReproduced(
    texts,
    (text) => write({ ...shrunk, text }),
    ({ isReproduced }) => isReproduced,
  );
}

/** The failure as the traced run shows it, which may be with another symptom. */
export function tracedFailure(result: RunResult, { protocol }: Scenario, found: Failure): Failure | undefined {
  const { failures } = judgeRun(result, protocol);
  return failures.find((failure) => isSameFailure(failure, found)) ?? failures.find(({ name }) => name === found.name);
}

export const writeScenario = (files: Pick<Files, "write">, path: string, text: string): void =>
  files.write(path, text, "the failure's scenario");

/** Writes the scenario, loads it again, and runs it into a trace. `traced` is absent if the run was abandoned. */
export async function traceFailure<Loaded extends ReplayRun, Trace extends TraceOutput>(
  path: string,
  text: string,
  { files, load, beginTrace, pause }: ReplayMeans<Loaded, Trace>,
): Promise<{ readonly loaded: Loaded; readonly traced?: { readonly outcome: RunOutcome; readonly output: Trace } }> {
  writeScenario(files, path, text);
  const loaded = await load(text);
  const { scenario, options, limits } = loaded;
  if (limits.isAbandoned?.() === true) return { loaded };
  const output = beginTrace();
  try {
    const outcome = await completeAsync(runOnce(scenario, { ...options, write: output.write }, limits), pause);
    if (outcome === undefined) output.abort();
    else output.finish(outcome.events);
    return { loaded, ...(outcome && { traced: { outcome, output } }) };
  } catch (error) {
    output.abort();
    throw error;
  }
}
