/**
 * The job `run` on Node.js: does the runs that a scenario needs (see `run.ts`), and writes their files.
 *
 * The usual path is `run` → `runToFiles` → `runWith` → `simulate`, once. Three things may follow it:
 *
 * - a second run, for an outage's fix or a question (`second-runs.ts`);
 * - after a failure of services or real programs, a rerun that checks whether they are deterministic;
 * - after a pass, a probe that tries the user's invariants on damaged states (`app/probe`).
 */
import type { Caller } from "../caller.ts";
import { prepareFolder, RunFiles, type Texts } from "../files/output.node.ts";
import { withOwnName } from "../files/own-name.node.ts";
import { savedText, fileName } from "../files/scenario-file.node.ts";
import { located, type LoadedScenario } from "../load/loaded.ts";
import type { Budget } from "./budget.node.ts";
import { runScenario } from "./run.ts";
import { simulate } from "./simulate.node.ts";
import { finderFor } from "../../diagnose/failure/find.node.ts";
import { probeModules } from "../probe/probe.node.ts";
import { isCutOff } from "../../campaign/jobs/verdict.ts";
import { RunSteps, type StepList } from "../../explain/list/run-steps.ts";
import { withRemarks } from "../../explain/remarks/fields.ts";
import { remark } from "../../explain/remarks/remark.ts";
import type { FailureStory } from "../../explain/steps/index.ts";
import { startCpuClock } from "../../platform/cpu-time.node.ts";
import { completeAsync } from "../../platform/generators.ts";
import type { RunOptions } from "../../run/options.ts";
import type { RunOutcome } from "../../run/run.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { hasRealPrograms } from "../../scenario/services/real-programs.ts";
import { slugOf } from "../../text/slug.ts";
import type { TraceSink } from "../../trace/event.ts";
import { declarationsOf } from "../../run/declarations.ts";
import { headerOf } from "../../run/header.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import type { NeededRun } from "./second-runs.ts";

export interface RunSettings extends Pick<RunOptions, "programs"> {
  /** Where the files are written. */
  readonly folder: string;
  readonly budget: Budget;
  readonly hasTrace: boolean;
  /** True: each node is a process of this machine. */
  readonly isReal: boolean;
  /** The list of steps gets its details, and each occurrence of a fault. */
  readonly isVerbose?: boolean;
  /** Further watchers of each run, such as one that prints the nodes' logs. */
  sinksFor(scenario: Scenario): TraceSink[];
}

/** What the report of a run needs. */
export interface ScenarioRun extends StepList {
  /** The report's lines about WebSocket traffic. They are set only if the run did not pass. */
  readonly webSocketLines?: readonly string[];
  readonly scenario: Scenario;
  readonly result: RunResult;
  /** The handlers' calls that led to the failure of a user's own protocol. */
  readonly story?: FailureStory | undefined;
  /** The second run of a question, with its changed settings. */
  readonly changed?: RunResult | undefined;
}

export async function run(given: LoadedScenario, settings: RunSettings, caller: Caller): Promise<ScenarioRun> {
  const removeFolder = prepareFolder(settings.folder);
  const loaded = withOwnName(given, settings.folder);
  const doRun = async (needed: NeededRun): Promise<ScenarioRun> => {
    if (needed.role !== "own") return runToFiles(loadedSecondRun(loaded, needed), settings, caller);
    const mainRun = await runToFiles(loaded, settings, caller);
    return checkRepeatable(mainRun);
  };

  try {
    const { own: mainRun, ...combined } = await completeAsync(runScenario<ScenarioRun>(loaded.scenario), doRun);
    const result = settings.isReal ? combined.result : await probeInvariants(combined.result, loaded);
    return { ...mainRun, ...combined, result };
  } catch (error) {
    removeFolder();
    throw located(error, loaded) ?? error;
  }
}

/** Does one run, in the simulator or on real processes. If it throws, its files are discarded. */
async function runToFiles(loaded: LoadedScenario, settings: RunSettings, caller: Caller): Promise<ScenarioRun> {
  const { folder, budget, hasTrace, isReal, programs } = settings;
  // A real run cannot be repeated, so no scenario is left in place of its trace.
  const texts = scenarioTexts(loaded, folder, hasTrace || isReal);
  const files = new RunFiles(folder, `${fileName(loaded)}${isReal ? "-real" : ""}`, hasTrace, texts);
  // The report prints the story of a user's own protocol. Any other is only stored in the trace.
  const printsStory = loaded.module !== undefined;
  const findStory = finderFor(loaded, { effort: printsStory ? "short" : "quick" });
  const explainFailure = printsStory || hasTrace ? findStory : undefined;

  const inSimulator: Execute = (options) =>
    simulate(
      loaded,
      { ...options, purpose: "report", programs, story: explainFailure, runsControls: true },
      budget,
      caller,
    );
  const onProcesses: Execute = async (options) => {
    const { runOnProcesses } = await import("./real.ts");
    return runOnProcesses(loaded, { ...options, folder, budget }, caller);
  };
  const execute = isReal ? onProcesses : inSimulator;

  try {
    const sinks = settings.sinksFor(loaded.scenario);
    const finished = await runWith(files, loaded.scenario, execute, sinks, settings.isVerbose);
    if (finished.result.services === undefined) return printsStory ? finished : { ...finished, story: undefined };

    const { withStory } = await import("./story.ts");
    const rerunWithTrace = (write: RunOptions["write"]) =>
      simulate(loaded, { purpose: "report", write, explains: true }, budget, caller);
    return { ...finished, result: await withStory(finished.result, rerunWithTrace) };
  } catch (error) {
    files.abort();
    throw error;
  }
}

/** Does a run, passing its trace to `write` and its events to `sinks`. */
export type Execute = (options: Pick<RunOptions, "write" | "sinks">) => Promise<RunOutcome>;

/** Executes one run into `files`, times it, and collects what its report needs. */
export async function runWith(
  files: RunFiles,
  scenario: Scenario,
  execute: Execute,
  sinks: readonly TraceSink[],
  isVerbose = false,
): Promise<ScenarioRun> {
  const header = headerOf(scenario);
  const isScript = scenario.world.workload.script !== undefined;
  const listOptions = { isScript, hasDetails: isVerbose, keepsRepeats: isVerbose };
  const stepList = new RunSteps(header, declarationsOf(scenario.protocol, scenario.world.options), listOptions);
  const webSocketLogs = [];
  if (hasGuests(scenario)) {
    const { WebSocketLog } = await import("../../explain/services/websockets.ts");
    webSocketLogs.push(new WebSocketLog(header));
  }

  const cpuClock = hasRealPrograms(scenario) ? startCpuClock() : undefined;
  const startedAtMs = performance.now();
  const { result, events, story } = await execute({
    write: files.write,
    sinks: [stepList, ...sinks, ...webSocketLogs],
  });
  const writtenFiles = files.finish(events);
  const wallTimeMs = Math.round((performance.now() - startedAtMs) * 10) / 10;

  return {
    scenario,
    story,
    webSocketLines: result.verdict === "pass" ? [] : webSocketLogs.flatMap((log) => log.lines()),
    result: { ...result, wallTimeMs, ...(cpuClock && { cpuTimeMs: cpuClock() }), files: writtenFiles },
    ...stepList.finish(result),
  };
}

/**
 * The scenario files to write into `folder`. Both have the same text, in which the random faults are spelt out:
 * `scenario` can be run again if there is no trace, and `schedule` is written if there are random faults.
 */
function scenarioTexts(loaded: LoadedScenario, folder: string, hasTrace: boolean): Texts {
  const hasRandomFaults = loaded.scenario.random !== undefined;
  if (hasTrace && !hasRandomFaults) return {};

  const text = savedText(loaded.scenario, loaded.folder, folder);
  return { ...(!hasTrace && { scenario: text }), ...(hasRandomFaults && { schedule: text }) };
}

/** The files of a second run have its role in their names, as in `NAME-cured`. */
function loadedSecondRun(loaded: LoadedScenario, { scenario, role }: NeededRun): LoadedScenario {
  const slug = `${slugOf(loaded.slug ?? loaded.scenario.name)}-${role}`;
  return { ...loaded, scenario: { ...scenario, origin: loaded.scenario.origin }, slug };
}

/** Repeats a failure of real programs, and adds a remark if they are not deterministic. */
async function checkRepeatable(finished: ScenarioRun): Promise<ScenarioRun> {
  const { scenario, result } = finished;
  const hasFailed = result.verdict === "fail" && !isCutOff(result);
  if (!hasFailed || !hasGuests(scenario)) return finished;

  const { rerunWithServers } = await import("../../services/cause/reruns/servers.ts");
  const mismatch = rerunWithServers(scenario, result)?.mismatch;
  if (!mismatch) return finished;

  const { mismatchText } = await import("./mismatch.node.ts");
  return { ...finished, result: withRemarks(result, [remark("run.unrepeatable", "", mismatchText(mismatch))]) };
}

/** After a pass, adds remarks about the user's invariants that reject no damaged state. */
export async function probeInvariants(result: RunResult, loaded: LoadedScenario): Promise<RunResult> {
  const { parseWith } = loaded;
  const hasPassed = result.verdict === "pass" && !isCutOff(result);
  if (!hasPassed || parseWith === undefined) return result;

  const remarks = await probeModules(loaded, (registry) => parseWith(registry), 1);
  return withRemarks(result, remarks);
}

/**
 * Whether the nodes are services, async JavaScript or real programs. Only these need the analysis of services and the
 * decoders of their traffic, which are loaded on demand.
 */
function hasGuests(scenario: Scenario): boolean {
  return scenario.deployment !== undefined || isAsyncNode(scenario.protocol) || hasRealPrograms(scenario);
}
