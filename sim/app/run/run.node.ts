/** One run of a scenario for `run` and `view`: found, read, run in slices with progress, and its files written. */
import { isAbsolute, relative, resolve, sep } from "node:path";
import { Pace } from "../../run/driving/pace.ts";
import { Whereabouts } from "../../run/driving/whereabouts.ts";
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { worst } from "../../check/verdict.ts";
import type { Moment, MomentKind } from "../../explain/index.ts";
import { WebSocketLog } from "../../explain/services/websockets.ts";
import { Story } from "../../explain/index.ts";
import { withRemarks } from "../../explain/remarks/fields.ts";
import { remark } from "../../explain/remarks/remark.ts";
import { restoreMachine } from "../../platform/guard.ts";
import { hasServices } from "../../scenario/services/compose.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { RunResult } from "../../scenario/outcome/result.ts";
import { withCure } from "../../scenario/outcome/incident.ts";
import { withAnswer } from "../../scenario/outcome/question.ts";
import { review, Run, type RunOptions, type RunOutcome } from "../../run/run.ts";
import { hasRealPrograms } from "../../scenario/services/real-programs.ts";
import { rerunWithServers } from "../../services/cause/reruns/servers.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { modulePathIn } from "../../scenario/services/state.ts";
import type { Args } from "../../cli/command.ts";
import { exitCodes, UsageError } from "../../cli/exit.ts";
import { onInterrupt } from "../../cli/interrupt.ts";
import { located, loadScenario, type LoadedScenario, type LoadOptions } from "../load/load-scenario.node.ts";
import { LogPrinter } from "../../cli/output/log-printer.ts";
import { isModuleName } from "../../input/module-name.ts";
import { DEFAULT_FOLDER, prepareFolder, RunFiles, type Texts } from "../files/output.node.ts";
import { Progress } from "./progress.ts";
import { modulePath, slugOf } from "../load/scenario-source.node.ts";
import { budgetOf, Spending, type Budget } from "./budget.node.ts";
import { withCallTrace } from "../../cli/run/calls.ts";
import { withStory } from "./story.ts";
import { expectShortRun } from "./engine.node.ts";
import { outsiders } from "../../world/endpoints.ts";
import type { Terminal } from "../../cli/output/terminal.ts";
import { startCpuClock } from "../../platform/cpu-time.node.ts";
import { mismatchText } from "./mismatch.node.ts";
import { imageOptionsOf } from "../../cli/load/image-options.ts";
import { duration } from "../../cli/hunt/options.ts";

/** About a screenful. The replay has the rest. */
const MOST_MOMENTS = 24;

export interface ScenarioRun {
  /** Of a run that did not pass. */
  readonly webSocketLines?: readonly string[];
  readonly scenario: Scenario;
  readonly result: RunResult;
  /** The second run of a question, with its changed settings. */
  readonly changed?: RunResult | undefined;
  readonly moments: readonly Moment[];
  readonly leftOut: Readonly<Record<MomentKind, number>>;
}

/** Runs the scenario that is named on the command line. Throws before anything is written where the input is wrong. */
export async function runScenario(name: string, args: Args, terminal: Terminal,
  onLoaded?: (loaded: LoadedScenario) => void): Promise<ScenarioRun> {
  expectShortRun();
  const budget = budgetOf(args);
  const loaded = await loadScenario(name, loadOptionsOf(args));
  onLoaded?.(loaded);
  const folder = args.text("out") ?? DEFAULT_FOLDER;
  const removeFolder = prepareFolder(folder);
  try {
    const outcome = await runToFiles(loaded, folder, budget, args, terminal);
    if (!isComplete(outcome.result)) return outcome;
    const runOther = async (scenario: Scenario, what: string): Promise<RunResult> =>
      (await runToFiles({ ...loaded, scenario, slug: `${slugOf(loaded.slug ?? loaded.scenario.name)}-${what}` }, folder, budget, args, terminal)).result;
    return await withSecondRuns(withRerun(outcome), runOther);
  } catch (error) {
    removeFolder();
    throw located(error, loaded) ?? error;
  }
}

const isComplete = ({ interrupted, givenUp }: RunResult): boolean => interrupted !== true && givenUp === undefined;

function withRerun(outcome: ScenarioRun): ScenarioRun {
  const { scenario, result } = outcome;
  const mismatch = result.verdict === "fail" ? rerunWithServers(scenario, result)?.mismatch : undefined;
  if (mismatch === undefined) return outcome;
  return { ...outcome, result: withRemarks(result, [remark("run.unrepeatable", "", mismatchText(mismatch))]) };
}

/** Adds an outage's run with its fix, and a question's answers. An answer never quotes a run that ended early. */
async function withSecondRuns(outcome: ScenarioRun, runOther: (scenario: Scenario, what: string) => Promise<RunResult>): Promise<ScenarioRun> {
  const { incident, question } = outcome.scenario;
  let { result } = outcome;
  if (incident !== undefined) result = withCure(result, incident, await runOther(incident.cured, "cured"));
  if (result.cured?.interrupted === true) return { ...outcome, result: { ...result, interrupted: true } };
  if (question === undefined) return { ...outcome, result };
  const changed = question.changed && (await runOther(question.changed, "changed"));
  if (changed === undefined || isComplete(changed)) return { ...outcome, changed, result: withAnswer(result, question, changed) };
  const verdict = worst([result.verdict, "unknown"]);
  const unanswered = { ...withAnswer(result, question), verdict };
  const reason = changed.givenUp;
  if (reason === undefined) return { ...outcome, changed, result: { ...unanswered, interrupted: true } };
  return { ...outcome, changed, result: withRemarks(unanswered, [remark("question.unanswered", "", { reason })]) };
}

export type Execute = (options: Pick<RunOptions, "write" | "sinks" | "programs">) => Promise<RunOutcome>;

export async function simulate(scenario: Scenario, { sinks = [], ...options }: RunOptions, budget: Budget, progressOn: Terminal | undefined): Promise<RunOutcome> {
  const whereabouts = Whereabouts.of(scenario);
  const run = new Run(scenario, { ...options, sinks: [...sinks, whereabouts] });
  await advance(run, new Progress(run, progressOn), whereabouts, budget);
  return review(run);
}

async function runToFiles(loaded: LoadedScenario, folder: string, budget: Budget, args: Args, terminal: Terminal): Promise<ScenarioRun> {
  const hasTrace = !args.flag("no-trace");
  const isReal = args.text("host") === "real";
  const files = new RunFiles(folder, `${fileName(loaded)}${isReal ? "-real" : ""}`, hasTrace);
  const progressOn = args.flag("quiet") || args.flag("json") ? undefined : terminal;
  const execute: Execute = isReal
    ? async (options) => (await import("./real.ts")).runOnProcesses(loaded, { ...options, folder, limits: budget, terminal: progressOn })
    : (options) => simulate(loaded.scenario, options, budget, progressOn);
  try {
    // A real run cannot be repeated, so no scenario is left in place of its trace.
    const texts = textsOf(loaded, folder, hasTrace || isReal);
    const outcome = await withCallTrace(args.text("trace-calls"), loaded.scenario, terminal, (programs) =>
      runWith(files, loaded, texts, (options) => execute({ ...options, programs }), args, terminal));
    const trace = (write: RunOptions["write"]): Promise<RunOutcome> =>
      simulate(loaded.scenario, { write, explains: true }, budget, progressOn);
    return { ...outcome, result: await withStory(outcome.result, trace) };
  } catch (error) {
    files.abort();
    throw error;
  }
}

export async function runWith(files: RunFiles, { scenario }: Pick<LoadedScenario, "scenario">, texts: Texts, execute: Execute, args: Args, terminal: Terminal): Promise<ScenarioRun> {
  const names = { nodes: scenario.world.nodes, clients: outsiders(scenario.world), drawn: scenario.protocol.drawn };
  const story = new Story({ names, timeline: scenario.protocol.timeline, outages: [], atMost: MOST_MOMENTS });
  const sockets = new WebSocketLog(names);
  const logs = new LogPrinter(args.text("log-level"), [...names.nodes, ...names.clients], terminal);
  const cpuClock = hasRealPrograms(scenario) ? startCpuClock() : undefined;
  const begun = performance.now();
  const { result, events } = await execute({ write: files.write, sinks: [story, logs, sockets] });
  const written = files.finish(events, texts);
  const wallTimeMs = Math.round((performance.now() - begun) * 10) / 10;
  const { moments, leftOut } = story.tell(result.outages);
  const webSocketLines = result.verdict === "pass" ? [] : sockets.lines();
  return { scenario, webSocketLines,
    result: { ...result, wallTimeMs, ...(cpuClock && { cpuTimeMs: cpuClock() }), files: written }, moments, leftOut };
}

function endStalled(stallMs: number, idleMs: number, whereabouts: string): never {
  restoreMachine();
  const seconds = `${stallMs / 1000}s`;
  if (idleMs < stallMs / 2) throw new UsageError(`the run is too slow: 1,000 steps took more than ${seconds}; it reached ${whereabouts}`, "Raise the limit with --run-timeout. A common cause is a handler that scans a large state on every message.");
  throw new UsageError(`a handler did not return within ${seconds}: ${whereabouts}`, "Look for an endless loop. If the handler is only slow, raise the limit with --run-timeout.");
}

/** What to run again for a trace, and the scenario with its random schedule drawn, as files in that folder. */
function textsOf({ scenario, folder: from }: LoadedScenario, folder: string, hasTrace: boolean): Texts {
  if (hasTrace && scenario.random === undefined) return {};
  const text = explicitText(scenario, from, folder);
  return { ...(!hasTrace && { scenario: text }), ...(scenario.random !== undefined && { schedule: text }) };
}

/** A scenario's text as a file in a folder: modules of the user's own, named from another, are named from there. */
export function explicitText({ source, file }: Pick<Scenario, "source" | "file">, from: string, folder: string): string {
  const document = new ScenarioDocument(source, file);
  const modules = ["protocol", "model", "invariants"]
    .map((key) => [key, document.yaml.getIn(modulePathIn(document, key))] as const)
    .filter((entry): entry is [string, string] => typeof entry[1] === "string" && isModuleName(entry[1]));
  if (hasServices(document.yaml)) modules.push(["folder", String(document.yaml.get("folder") ?? ".")]);
  if (modules.length === 0) return source;
  for (const [key, name] of modules) {
    const path = (key === "invariants" || key === "protocol" ? modulePath : resolve)(from, name);
    document.yaml.setIn(modulePathIn(document, key), relativeModule(path, folder));
  }
  return document.yaml.toString({ lineWidth: 0 });
}

/** A module's name from another folder, with the dot that tells it from a protocol that is built in. */
function relativeModule(path: string, folder: string): string {
  const name = relative(resolve(folder), path).split(sep).join("/");
  return name.startsWith(".") || isAbsolute(name) ? name : `./${name}`;
}

/**
 * Runs on until the end, until the budget is used up, or until Ctrl-C, which ends the run cleanly; a second Ctrl-C does not wait for
 * that. Throws a UsageError where the protocol does not come back: then nobody would hear Ctrl-C either. `whereabouts`: one of the
 * run's sinks.
 */
export async function advance(run: Run, progress: Progress, whereabouts: Whereabouts, budget: Budget): Promise<void> {
  const { stallMs } = budget;
  const pace = new Pace();
  const spending = new Spending(budget);
  let steps = 0;
  const guard = watchdog(stallMs, (place) => endStalled(stallMs, whereabouts.idleMs, place));
  const goOn = (): boolean => {
    const begun = performance.now();
    const slice = Math.min(pace.steps, budget.mostEvents - steps);
    steps += slice;
    whereabouts.isTimed = pace.isSlow;
    const isGoingOn = guard(() => run.advance(slice), () => String(whereabouts), run.scenario);
    pace.took(performance.now() - begun);
    return isGoingOn;
  };
  let isAsked = false;
  const release = onInterrupt(() => {
    if (isAsked) process.exit(exitCodes.interrupted);
    isAsked = true;
    run.interrupt();
  });
  try {
    while (goOn()) {
      const why = spending.exceeded(steps);
      if (why !== undefined) return run.giveUp(why + whereabouts.busiest.clause((one) => run.world.nameOf(one)));
      progress.show();
      await new Promise((resolve) => setImmediate(resolve));
    }
  } finally {
    progress.clear();
    release();
  }
}

/** The options that also apply to a trace's scenario. With --quiet, loading prints no notes. */
export const loadSettings = (args: Args): Pick<LoadOptions, "say" | "cpuLimitMs"> =>
  ({ cpuLimitMs: duration(args, "run-timeout"), ...(args.flag("quiet") && { say: () => undefined }) });

/** How the command line changes the scenario that it names. */
export function loadOptionsOf(args: Args): LoadOptions {
  return {
    seed: args.whole("seed", 0, Number.MAX_SAFE_INTEGER),
    mutant: args.text("mutant"),
    overrides: args.texts("set").map((text) => parseOverride(text)),
    images: imageOptionsOf(args),
    ...loadSettings(args),
  };
}

/** `path=value`; a value may hold further equals signs. */
export function parseOverride(text: string, option = "--set"): Override {
  const at = text.indexOf("=");
  if (at > 0) return { path: text.slice(0, at), value: text.slice(at + 1) };
  throw new UsageError(`${option} takes path=value, not '${text}'`, `For example: ${option} network.loss=1%`);
}

/** What tells the files of this run from those of others: the scenario, the mutant, the seed. */
export function fileName({ scenario, slug }: Pick<LoadedScenario, "scenario" | "slug">): string {
  const mutant = scenario.mutant === undefined ? "" : `-${slugOf(scenario.mutant)}`;
  const name = slug ?? slugOf(scenario.name);
  const run = `${mutant}-seed${scenario.world.seed}`;
  return name.endsWith(run) ? name : `${name}${run}`; // What a run without a trace has left has its name already.
}
