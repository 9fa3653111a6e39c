/** `splitbrain shrink`, from its arguments to its report and exit code. */
import { basename, dirname } from "node:path";
import type { CampaignPlan, Failure } from "../../campaign/jobs/job.ts";
import { runJob } from "../../campaign/jobs/run-job.ts";
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { countOf } from "../../explain/index.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Args } from "../../cli/command.ts";
import { exitCodes, UsageError } from "../../cli/exit.ts";
import { onInterrupt } from "../../cli/interrupt.ts";
import { plannedModules, loadScenario, type LoadedScenario } from "../load/load-scenario.node.ts";
import { slugOf } from "../load/scenario-source.node.ts";
import { DEFAULT_FOLDER, prepareFolder } from "../files/output.node.ts";
import type { Terminal } from "../../cli/output/terminal.ts";
import { programName } from "../../platform/program.ts";
import { expectManyRuns } from "../run/engine.node.ts";
import { ShrinkWorkers } from "./executor.ts";
import { writeFailure } from "./failures.node.ts";
import { huntSettings, type HuntSettings } from "../../cli/hunt/options.ts";
import { failureLines } from "../../cli/hunt/report.ts";
import { failureJson, type HuntFailure } from "./result.ts";
import { targetOf } from "./hunt.ts";
import { shrinker, type ShrinkStop } from "./shrinker.ts";

const FAILURE_FILE = /\.failure\.yaml$/;

/** Exits like `run` on the result. Throws a UsageError if the scenario does not fail. */
export async function shrinkScenario(args: Args, terminal: Terminal): Promise<number> {
  const path = args.text("scenario") as string;
  const settings = huntSettings(args);
  const deadlineMs = settings.isTimeGiven === true ? performance.now() + settings.timeMs : Infinity;
  const loaded = await loadScenario(path, targetOf(args, settings));
  if (loaded.scenario.world.schedule !== undefined)
    throw new UsageError(
      `cannot shrink ${loaded.scenario.file}: it has an explicit \`schedule\``,
      "`splitbrain explore` finds the shortest schedule.",
    );
  const { plan, failure, before } = failureOf(loaded, settings);
  const isFailureFile = FAILURE_FILE.test(path);
  const folder = args.text("out") ?? (isFailureFile ? dirname(path) : DEFAULT_FOLDER);
  const slug = loaded.slug ?? slugOf(loaded.scenario.name);
  const name = isFailureFile ? basename(path, ".yaml") : `${slug}-shrunk.failure`;
  prepareFolder(folder);
  let isInterrupted = false;
  const release = onInterrupt(() => {
    if (isInterrupted) process.exit(exitCodes.interrupted);
    isInterrupted = true;
  });
  const stop = (): ShrinkStop | undefined =>
    isInterrupted ? "interrupted" : performance.now() >= deadlineMs ? "time" : undefined;
  const workers = new ShrinkWorkers({ ...plan, ...plannedModules(loaded) }, settings);
  try {
    expectManyRuns();
    const planned = { plan, registry: loaded.registry, loaded, slug };
    const shrink = shrinker(planned, settings.quiet ? undefined : terminal, stop, false, workers.get);
    const file = { name, origin: "Written by `splitbrain shrink`", isContinued: isFailureFile };
    print(
      failureJson(
        await writeFailure(failure, planned, { ...settings, folder, isInterrupted: () => isInterrupted }, shrink, file),
      ),
      before,
      args,
      terminal,
    );
    return isInterrupted ? exitCodes.interrupted : exitCodes.fail;
  } finally {
    terminal.progress("");
    await workers.close();
    release();
  }
}

type Size = Pick<HuntFailure, "faults" | "operations">;

function failureOf({ scenario, registry }: LoadedScenario, { mostEvents, stallMs }: HuntSettings) {
  const plan: CampaignPlan = { text: scenario.source, file: scenario.file, overrides: [], mostEvents };
  const job = { index: 0, seed: scenario.world.seed };
  const guard = watchdog(stallMs, (place) => {
    throw new Error(`a handler did not return: ${place}`);
  });
  const { kind, failures, digest, operations, message, diagnostics } = runJob(plan, job, {
    protocols: registry,
    guard,
  });
  if (diagnostics !== undefined) throw new InputError([...diagnostics]);
  // A shrunk scenario is named after its failure, which need not be the first.
  const target: Failure | undefined =
    failures.find(({ name }) => scenario.name.endsWith(` violates ${name}`)) ?? failures[0];
  if (target === undefined) {
    const why = kind === "pass" ? "it passes" : `it has no verdict (${message ?? kind})`;
    const hint = "`splitbrain hunt` looks for a failing run. To shrink an expected violation, expect `true` instead.";
    throw new UsageError(`cannot shrink ${scenario.file} with seed ${job.seed}: ${why}`, hint);
  }
  const also = failures.filter((other) => other !== target).map(({ name }) => name);
  const before: Size = {
    faults: scenario.world.faults.length,
    operations: (operations?.invoked ?? 0) - (operations?.recoveryCalls ?? 0),
  };
  return { plan, before, failure: { ...target, job, digest, also, runs: 1 } };
}

function print(failure: HuntFailure, before: Size, args: Args, terminal: Terminal): void {
  if (args.flag("json")) return terminal.print(JSON.stringify({ version: 1, before, ...failure }, null, 2));
  const style = { paint: terminal.paint, columns: terminal.columns, program: programName() };
  const size = `${countOf(before.faults, "fault")} and ${countOf(before.operations, "operation")}`;
  terminal.print([`The scenario had ${size}.`, ...failureLines(failure, "", style)].join("\n"));
}
