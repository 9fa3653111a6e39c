/** What a hunt leaves of each failure: a scenario that fails the same way, its trace, and its history. */
import { basename, join, resolve } from "node:path";
import { failuresOf } from "../../campaign/hunt/failures.ts";
import { failsAlike, firstFailing, reseededRuns, simultaneousRuns, type FaultFree } from "../../campaign/hunt/fault-free.ts";
import { scenarioOf } from "../../campaign/jobs/run-job.ts";
import { readData, writeData } from "../../campaign/shrink/data.ts";
import { isSameFailure } from "../../campaign/shrink/shrink.ts";
import { exceedsGuarantees } from "../../campaign/swarm/guarantees.ts";
import { undeclaredOptions } from "../../campaign/swarm/untested.ts";
import type { FoundFailure } from "../../campaign/hunt/tally.ts";
import { isAsyncNode } from "../../guests/async/protocol.ts";
import type { RunResult } from "../../scenario/outcome/result.ts";
import { Run, type RunOutcome } from "../../run/run.ts";
import { rerunWithServers } from "../../run/servers.ts";
import { detailLines } from "../../scenario/outcome/thrown.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { instanceToOffer } from "../debug/instances.ts";
import { failureName } from "./failure-name.ts";
import type { HuntSettings } from "./options.ts";
import type { PlannedHunt } from "./plan.ts";
import type { ShrinkStop } from "./shrink.ts";
import { loadSource } from "../load/load-scenario.ts";
import { RunFiles, writeWhole } from "../output/output.ts";
import { explicitText } from "../run/scenario.ts";
import { mismatchText } from "../run/mismatch.ts";
import { withDigests } from "../images/digests.ts";

/** A failure with what was written of it. */
export interface WrittenFailure extends FoundFailure {
  /** The scenario's file: `splitbrain run` on it fails the same way. */
  readonly scenario: string;
  readonly trace: string;
  readonly history: string;
  /** How many faults the scenario has, and how many operations its clients invoke. */
  readonly faults: number;
  readonly operations: number;
  /** Options that the hunt varied on its own, and that the scenario still has. */
  readonly options?: readonly string[] | undefined;
  /** Set if the violated expectation is the scenario's own, and asks for more than the protocol guarantees. */
  readonly beyondGuarantees?: true | undefined;
  readonly details?: readonly string[] | undefined;
  readonly debugOn?: string | undefined;
  readonly lostChanges?: RunResult["lostChanges"];
  /** Set if it also occurs without any fault. */
  readonly faultFree?: FaultFree | undefined;
  /** False where the run, done again by itself, did not fail in this way: then it depends on more than its seed. */
  readonly isReproduced: boolean;
  readonly shrinkingAttempts?: number | undefined;
  readonly shrinkingStopped?: ShrinkStop | undefined;
  /** Set if only a journal has this failure, and no files were written. */
  readonly recordedOnly?: true | undefined;
}

/** A failing scenario with its faults written out, made smaller as far as it fails the same way. */
export type Shrink = (scenario: Scenario, failure: FoundFailure) => Promise<{ readonly text: string; readonly attempts?: number; readonly stopped?: ShrinkStop | undefined }>;

/** Of a hunt's settings, what its failures are written by. */
export type FailureSettings = Pick<HuntSettings, "folder" | "mostEvents" | "quiet"> & {
  /** Takes notes for standard error. */
  readonly say?: ((text: string) => void) | undefined;
};

/** Throws a UsageError where a file cannot be written. */
export async function writeFailure(failure: FoundFailure, planned: Pick<PlannedHunt, "plan" | "registry" | "loaded" | "slug">, settings: FailureSettings, shrink: Shrink, file?: { readonly name: string; readonly origin: string }): Promise<WrittenFailure> {
  const { folder } = settings;
  const found = scenarioOf(planned.plan, failure.job, planned.registry);
  // Workers start shrinking while this thread repeats the run.
  const rerunning = new Promise(setImmediate).then(() => rerunWithServers(found, failure));
  const [rerun, { text: shrunk, stopped, attempts }] = await Promise.all([rerunning, shrink(found, failure)]);
  const servers = rerun === undefined || rerun.versions.length === 0 ? "" : `# Servers: ${rerun.versions.join(", ")}. Another version may give a different run.\n`;
  // A generated scenario is a single line of JSON.
  const small = planned.plan.swarm === undefined || shrunk !== found.source ? shrunk : writeData(readData(shrunk));
  const origin = file?.origin ?? `Found by \`splitbrain hunt\` with seed ${failure.job.seed}`;
  const usual = `${planned.slug}-seed${failure.job.seed}.failure`;
  const source = resolve(planned.loaded.folder, basename(planned.plan.file));
  const { name, sourceLine } = file === undefined ? failureName(usual, source, folder) : { ...file, sourceLine: "" };
  if (file === undefined && name !== usual)
    settings.say?.(`note: ${usual}.yaml is from another scenario file, so it is not overwritten`);
  const path = join(folder, `${name}.yaml`);
  const text = `# ${origin}. Run this file with \`splitbrain run\` to reproduce the failure.\n${sourceLine}${servers}${explicitText({ ...found, source: withDigests(small, found.file, planned.loaded.digests) }, planned.loaded.folder, folder)}`;
  writeWhole(path, text, "the failure's scenario");

  // From here on it is what `run` does with that file, so that what is shown is what others will see.
  const { scenario } = await loadSource({ text, file: path, folder, slug: name }, { seed: undefined, mutant: undefined, overrides: [] });
  const files = new RunFiles(folder, name);
  try {
    const { result, events } = await runTo(scenario, settings.mostEvents, files.write, true);
    files.finish(events);
    const all = failuresOf(result);
    const again = all.find((one) => isSameFailure(one, failure)) ?? all.find((one) => one.name === failure.name);
    const isReproduced = again !== undefined;
    const operations = result.metrics["operations.invoked"] ?? 0;
    const options = undeclaredOptions(planned.plan, scenario);
    const isBeyond = planned.plan.swarm !== undefined && exceedsGuarantees(found.protocol, readData(found.source), failure.name);
    const hint = (await needsRetries(scenario, result, failure, settings.mostEvents)) ? ` ${RETRIES}` : "";
    const message = `${again?.message ?? failure.message}${hint}${rerun?.mismatch === undefined ? "" : ` Warning: ${mismatchText(rerun.mismatch)}`}`;
    const hasFaults = isReproduced && scenario.world.faults.length > 0 && stopped !== "interrupted";
    // The whole workload has more chances to race than the few operations that are left of it.
    const shrunkRuns = [...simultaneousRuns(scenario), ...reseededRuns(scenario).slice(0, 1)];
    const runs = hasFaults ? [...shrunkRuns, ...reseededRuns(found)] : [];
    const faultFree = await firstFailing(stopped === "time" ? runs.slice(0, 1) : runs, async (one) => {
      const other = (await runTo(one, settings.mostEvents, () => undefined)).result;
      return { isFailed: failsAlike(other, again ?? failure), events: other.events };
    });
    const causes = { lostChanges: result.lostChanges, faultFree, shrinkingAttempts: attempts, debugOn: instanceToOffer(scenario.deployment) };
    return { ...failure, ...causes, message, scenario: path, trace: files.trace, history: files.history, faults: scenario.world.faults.length, operations, isReproduced, ...(stopped && { shrinkingStopped: stopped }), ...(result.services && { details: detailLines(result, failure.name) }), ...(options.length > 0 && { options }), ...(isBeyond && { beyondGuarantees: true }) };
  } catch (error) {
    files.abort();
    throw error;
  }
}

const RETRIES = "A client retried a request, and the run passes without retries. Deduplicate requests by `client` and `sequence`, or set `workload.retry: false`.";

/** A service that was not written for this simulator may not expect its clients to retry. */
async function needsRetries(scenario: Scenario, { metrics }: RunResult, { name }: FoundFailure, mostSteps: number): Promise<boolean> {
  if (!isAsyncNode(scenario.protocol) || (metrics["operations.retries"] ?? 0) === 0) return false;
  const { workload } = scenario.world;
  const world = { ...scenario.world, workload: { ...workload, retry: { ...workload.retry, enabled: false } } };
  const { result } = await runTo({ ...scenario, world }, mostSteps, () => undefined);
  return failuresOf(result).every((one) => one.name !== name);
}

/** In the middle of a run others get their turn, and a run that does not end is cut off. */
const SLICE = 20_000;

async function runTo(scenario: Scenario, mostSteps: number, write: RunFiles["write"], explains = false): Promise<RunOutcome> {
  const run = new Run(scenario, { write, explains });
  for (let left = mostSteps; left > 0 && run.advance(Math.min(left, SLICE)); left -= SLICE) await new Promise((resolve) => setImmediate(resolve));
  return run.finish();
}
