/**
 * `splitbrain shrink`: runs a scenario once to find its failure, shrinks it, and writes the result as a hunt does.
 * A `*.failure.yaml` keeps its name, and any other scenario is written as `NAME-shrunk.failure.yaml`.
 */
import { basename, dirname } from "node:path";
import { foundFailure } from "../../campaign/hunt/found.ts";
import type { CampaignPlan, Failure } from "../../campaign/jobs/job.ts";
import { runJob } from "../../campaign/jobs/run-job.ts";
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { UsageError } from "../../input/usage-error.ts";
import { pinnedFaults } from "../../diagnose/failure/pinned-faults.ts";
import { DEFAULT_FOLDER } from "../files/output.node.ts";
import { expectShortRuns } from "../run/engine.node.ts";
import { ShrinkWorkers } from "./executor.ts";
import { writeFailure } from "./failures.node.ts";
import { failureJson, type HuntFailure } from "./result.ts";
import { shrinker, type ShrinkStop } from "./shrinker.ts";
import type { CampaignSettings } from "./settings.ts";
import { plannedModules, type LoadedScenario } from "../load/loaded.ts";
import { slugOf } from "../../text/slug.ts";
import type { Caller } from "../caller.ts";
import { maskFailureFiles } from "../secrets/hunt.ts";

const FAILURE_FILE = /\.failure\.yaml$/;

export interface Shrunk {
  readonly before: Size;
  readonly failure: HuntFailure;
  readonly isInterrupted: boolean;
}

/**
 * `path` names the scenario. `out`: the folder, by default that of a failure's file. Throws a UsageError if the
 * scenario does not fail.
 */
export async function shrink(
  loaded: LoadedScenario,
  path: string,
  settings: CampaignSettings & { readonly out: string | undefined },
  caller: Caller,
): Promise<Shrunk> {
  expectShortRuns();
  const { startMs = performance.now() } = settings;
  const deadlineMs = settings.isTimeGiven === true ? startMs + settings.timeMs : Infinity;
  if (loaded.scenario.world.schedule !== undefined) {
    throw new UsageError(
      `cannot shrink ${loaded.scenario.file}: it has an explicit \`schedule\``,
      "`splitbrain explore` finds the shortest schedule.",
    );
  }

  const { plan, failure, before } = failureOf(loaded, settings);
  const isFailureFile = FAILURE_FILE.test(path);
  const folder = settings.out ?? (isFailureFile ? dirname(path) : DEFAULT_FOLDER);
  const slug = loaded.slug ?? slugOf(loaded.scenario.name);
  const name = isFailureFile ? basename(path, ".yaml") : `${slug}-shrunk.failure`;
  settings.host.files.prepare(folder);

  let isInterrupted = false;
  const release = caller.onInterrupt(() => (isInterrupted = true));
  const stop = (): ShrinkStop | undefined => {
    if (isInterrupted) return "interrupted";
    return performance.now() >= deadlineMs ? "time" : undefined;
  };
  const workers = new ShrinkWorkers({ ...plan, ...plannedModules(loaded) }, settings);
  try {
    const planned = { plan, registry: loaded.registry, loaded, slug };
    const smaller = shrinker(planned, caller, stop, false, workers.get);
    const file = { name, origin: "Written by `splitbrain shrink`", isContinued: isFailureFile };
    const writing = { ...settings, folder, isInterrupted: () => isInterrupted };
    const written = await writeFailure(failure, planned, writing, smaller, file);
    const shrunk = failureJson(written);
    if (loaded.scenario.deployment !== undefined) maskFailureFiles([shrunk], loaded.scenario, settings.host.files);
    return { before, failure: shrunk, isInterrupted };
  } finally {
    caller.progress("");
    await workers.close();
    release();
  }
}

type Size = Pick<HuntFailure, "faults" | "operations" | "pinnedFaults">;

/** Runs the scenario. Returns the failure to preserve, the size before shrinking, and the plan for the workers. */
function failureOf({ scenario, registry }: LoadedScenario, { mostEvents, stallMs }: CampaignSettings) {
  const plan: CampaignPlan = { text: scenario.source, file: scenario.file, overrides: [], mostEvents };
  const job = { index: 0, seed: scenario.world.seed };
  const outcome = runJob(plan, job, { protocols: registry, guard: watchdog(stallMs) });
  const { kind, failures, operations, message, diagnostics } = outcome;
  if (diagnostics !== undefined) throw new InputError([...diagnostics]);
  // A shrunk scenario is named after its failure, which need not be the first.
  const target: Failure | undefined =
    failures.find(({ name }) => scenario.name.endsWith(` violates ${name}`)) ?? failures[0];
  if (target === undefined) {
    const why = kind === "pass" ? "it passes" : `it has no verdict (${message ?? kind})`;
    const hint = "`splitbrain hunt` looks for a failing run. To shrink an expected violation, expect `true` instead.";
    throw new UsageError(`cannot shrink ${scenario.file} with seed ${job.seed}: ${why}`, hint);
  }
  const before: Size = {
    faults: scenario.world.faults.length,
    pinnedFaults: pinnedFaults(scenario).length,
    operations: (operations?.invoked ?? 0) - (operations?.recoveryCalls ?? 0),
  };
  return { plan, before, failure: foundFailure(target, outcome, job) };
}
