/**
 * Reads and runs scenarios for the editor, the hunt and the failure probability, and keeps no trace. Only the worker
 * imports this. `edit/tasks.ts` describes each task. Where a function here returns a string, that is a message for the
 * user in place of the result.
 */
import { protocols } from "../../protocols/index.ts";
import type { CampaignPlan, Outcome } from "../../sim/campaign/jobs/job.ts";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import { reportOf } from "../../sim/campaign/hunt/tally.ts";
import { concludeRecorded } from "../../sim/app/hunt/conclusion.ts";
import { whyUntested } from "../../sim/app/hunt/diagnostics.ts";
import { askingFor, cameAgain, remainsIn, troubleOf } from "../../sim/campaign/hunt/trouble.ts";
import { readThrough, turnsBefore } from "../../sim/explain/reading.ts";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { showsProblem } from "../../sim/scenario/outcome/harm.ts";
import { withLuck } from "../../sim/scenario/cluster/luck.ts";
import type { RunOptions, RunOutcome } from "../../sim/run/run.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import type { Done, Failed, Read, ScenarioTask, Task, TaskAnswer, TaskAsk } from "../edit/tasks.ts";
import type { CarriedModule } from "../model/navigation/carried.ts";
import type { FixedOutcome } from "../model/narrative/outcome.ts";
import type { ScenarioText } from "../model/wire.ts";
import { completionsAt } from "./complete.ts";
import { registryWith } from "./modules.ts";
import { outcomeOf as outcomeOfResult } from "./outcome.ts";
import { planScenarioHunt } from "../../sim/app/hunt/scenario-plan.ts";
import { loadText } from "../../sim/app/load/loaded.ts";
import { runAlone, runScenario } from "../../sim/app/run/run.ts";
import { complete } from "../../sim/platform/generators.ts";
import { UsageError } from "../../sim/input/usage-error.ts";

/** A longer run would take too long in a browser. */
export const MOST_EVENTS = 20_000_000;
const LIMITS = { mostEvents: MOST_EVENTS };

/** Every task of a pool has the same modules. */
let cachedRegistry: { readonly key: string; readonly registry: typeof protocols } = { key: "", registry: protocols };

export function registryFor(modules: readonly CarriedModule[]): typeof protocols {
  const key = modules.map(({ name }) => name).join("\n");
  if (key !== cachedRegistry.key) cachedRegistry = { key, registry: registryWith(modules) as typeof protocols };
  return cachedRegistry.registry;
}

/** The last scenario that was parsed, because many runs of one scenario follow each other. */
let cachedScenario: { readonly source: string; readonly scenario: Scenario } | undefined;

function scenarioOf({ name, source }: ScenarioText, registry: typeof protocols): Scenario {
  if (cachedScenario?.source !== source) cachedScenario = { source, scenario: parse(name, source, registry) };
  return cachedScenario.scenario;
}

export function doTask({ task, modules }: TaskAsk<ScenarioTask>): TaskAnswer {
  try {
    return { type: "done", done: runTask(task, registryFor(modules)) };
  } catch (error) {
    return { type: "broken", message: error instanceof Error ? error.message : String(error) };
  }
}

function runTask(task: ScenarioTask, registry: typeof protocols): Done[Task["type"]] {
  switch (task.type) {
    case "read":
      return read(task.scenario, registry);
    case "complete":
      return completionsAt(task.scenario.source, task.at, registry);
    case "storm":
      return withRandomFaults(task.scenario, registry);
    case "fix":
      return withFix(scenarioOf(task.scenario, registry), task);
    case "protocols":
      return searchTexts(registry);
    case "seed":
      return outcomeOf(task, registry);
    case "ledger":
      return missingEvidenceOf(task, registry);
    case "trouble":
      return failedRun(scenarioOf(task.scenario, registry));
    case "again":
      return failsAgain(scenarioOf(task.scenario, registry), task);
  }
}

const parse = (name: string, source: string, registry: typeof protocols): Scenario =>
  loadText({ text: source, file: `${name}.yaml`, protocols: registry });

function read({ name, source }: ScenarioText, registry: typeof protocols): Read {
  try {
    const scenario = parse(name, source, registry);
    return { name: scenario.name, mistakes: [], expectsHarm: scenario.expect.some(showsProblem) };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { name: undefined, mistakes: error.diagnostics };
  }
}

const planOf = ({ name, source }: ScenarioText): CampaignPlan => ({
  text: source,
  file: `${name}.yaml`,
  overrides: [],
  mostEvents: MOST_EVENTS,
});

/** The scenario with random faults added, as `splitbrain hunt` does. One that has them already stays as it is. */
function withRandomFaults(scenarioText: ScenarioText, registry: typeof protocols): ScenarioText | string {
  const scenario = scenarioOf(scenarioText, registry);
  if (scenario.random !== undefined) return scenarioText;
  const loaded = { scenario, registry, module: undefined, slug: undefined, folder: "" };
  const target = { seed: undefined, mutant: undefined, overrides: [], budget: undefined, ...LIMITS };
  try {
    const planned = planScenarioHunt({ text: scenarioText.source, file: scenario.file }, loaded, target);
    return { name: planned.scenario.name, source: planned.plan.text };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return `${error.message.replace(/^./, (first) => first.toUpperCase())}.`;
  }
}

/** Runs one seed. `isStorm` is set for a scenario with random faults. Any other runs exactly as written. */
function outcomeOf(
  { scenario, seed, index = 0, isStorm = false }: Extract<Task, { type: "seed" }>,
  registry: typeof protocols,
): Outcome {
  const plan: CampaignPlan = { ...planOf(scenario), basicFaults: true };
  return runJob(plan, { index, seed, lean: isStorm, isAsWritten: !isStorm }, { protocols: registry });
}

function missingEvidenceOf(
  { scenario, outcomes, isStorm }: Extract<Task, { type: "ledger" }>,
  registry: typeof protocols,
): string[] {
  const hunt = { protocol: scenarioOf(scenario, registry).protocolName, plan: {}, isFaultFree: !isStorm };
  const { verdict, ledger } = concludeRecorded(hunt, { report: reportOf(outcomes), ended: "runs" });
  return verdict === "unknown" ? whyUntested({ ledger }) : [];
}

/**
 * Runs an outage scenario with its fix (`cured`), or a question with its change. `result` is that of the original run,
 * which is not repeated unless `verify` is set. Returns "" if the scenario has neither a fix nor a change.
 */
function withFix(scenario: Scenario, { result, verify }: Extract<Task, { type: "fix" }>): FixedOutcome | string {
  const { incident, question } = scenario;
  const fixed = incident?.cured ?? question?.changed;
  if (fixed === undefined) return "";
  if (verify && runToEnd({ ...scenario, expect: [] }, { purpose: "control" }).result.digest !== result.digest) {
    return "Not run, because this version of Splitbrain does not reproduce the trace.";
  }
  // A trace holds only the scenario's own run.
  const { result: combined, changed } = complete(runScenario(scenario), (needed) =>
    needed.role === "own" ? { result } : runToEnd(needed.scenario, { purpose: "report" }),
  );
  const fixedResult = combined.cured ?? changed;
  if (fixedResult === undefined) return "Not run, because the scenario's own run did not end.";
  return { ...outcomeOfResult(fixed, fixedResult), answer: combined.question?.changed };
}

/** By protocol: the text that the start page's search matches. */
function searchTexts(registry: typeof protocols): Done["protocols"] {
  const texts = Object.entries(registry).map(([name, { summary = "", resembles = [], aliases = {} }]) => [
    name,
    [summary, ...resembles, ...Object.keys(aliases)].join(" "),
  ]);
  return Object.fromEntries(texts);
}

/**
 * Runs the scenario, and returns its main problem (`trouble`) with the earlier events that may have decided it
 * (`turns`).
 */
function failedRun(scenario: Scenario): Failed | string {
  const chunks: Uint8Array[] = [];
  const { result } = runToEnd(scenario, { purpose: "report", write: (bytes) => void chunks.push(bytes) });
  const reading = readThrough(readTrace(joined(chunks)), scenario.protocol);
  const trouble = troubleOf(result, reading.waits);
  return trouble === undefined
    ? "This run has no violation and no long outage."
    : { trouble, before: result, turns: turnsBefore(trouble, reading) };
}

function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}

/** Whether the problem recurs when the run is reseeded at `fromNs`. Undefined if that is unknown. */
function failsAgain(
  scenario: Scenario,
  { failed: { trouble, before }, fromNs, seed }: Extract<Task, { type: "again" }>,
): boolean | undefined {
  const asked = askingFor(trouble, withLuck(scenario, { fromNs, seed }));
  return cameAgain(remainsIn(runToEnd(asked.scenario, asked.options), trouble, before));
}

const runToEnd = (scenario: Scenario, options: RunOptions): RunOutcome => runAlone(scenario, options, LIMITS);
