/**
 * Reads and runs scenarios for the editor, the hunt and the failure probability, and keeps no trace. Only the worker
 * imports this.
 */
import { protocols } from "../../protocols/index.ts";
import type { CampaignPlan, Outcome } from "../../sim/campaign/jobs/job.ts";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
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
    return { type: "done", done: done(task, registryFor(modules)) };
  } catch (error) {
    return { type: "broken", message: error instanceof Error ? error.message : String(error) };
  }
}

function done(task: ScenarioTask, registry: typeof protocols): Done[Task["type"]] {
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

function withRandomFaults(given: ScenarioText, registry: typeof protocols): ScenarioText | string {
  const scenario = scenarioOf(given, registry);
  if (scenario.random !== undefined) return given;
  const loaded = { scenario, registry, module: undefined, slug: undefined, folder: "" };
  const target = { seed: undefined, mutant: undefined, overrides: [], budget: undefined, ...LIMITS };
  try {
    const planned = planScenarioHunt({ text: given.source, file: scenario.file }, loaded, target);
    return { name: planned.scenario.name, source: planned.plan.text };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return `${error.message.replace(/^./, (first) => first.toUpperCase())}.`;
  }
}

function outcomeOf(
  { scenario, seed, index = 0, isStorm = false }: Extract<Task, { type: "seed" }>,
  registry: typeof protocols,
): Outcome {
  const plan: CampaignPlan = { ...planOf(scenario), basicFaults: true };
  return runJob(plan, { index, seed, lean: isStorm, isAsWritten: !isStorm }, { protocols: registry });
}

function withFix(scenario: Scenario, { result, verify }: Extract<Task, { type: "fix" }>): FixedOutcome | string {
  const { incident, question } = scenario;
  const fixed = incident?.cured ?? question?.changed;
  if (fixed === undefined) return "";
  if (verify && runToEnd({ ...scenario, expect: [] }, { purpose: "control" }).result.digest !== result.digest) {
    return "Not run, because this version of Splitbrain does not reproduce the trace.";
  }
  // A trace holds only the scenario's own run.
  const { result: whole, changed } = complete(runScenario(scenario), (needed) =>
    needed.role === "own" ? { result } : runToEnd(needed.scenario, { purpose: "report" }),
  );
  const second = whole.cured ?? changed;
  if (second === undefined) return "Not run, because the scenario's own run did not end.";
  return { ...outcomeOfResult(fixed, second), answer: whole.question?.changed };
}

function searchTexts(registry: typeof protocols): Done["protocols"] {
  const texts = Object.entries(registry).map(([name, { summary = "", resembles = [], aliases = {} }]) => [
    name,
    [summary, ...resembles, ...Object.keys(aliases)].join(" "),
  ]);
  return Object.fromEntries(texts);
}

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

function failsAgain(
  scenario: Scenario,
  { failed: { trouble, before }, fromNs, seed }: Extract<Task, { type: "again" }>,
): boolean | undefined {
  const asked = askingFor(trouble, withLuck(scenario, { fromNs, seed }));
  return cameAgain(remainsIn(runToEnd(asked.scenario, asked.options), trouble, before));
}

const runToEnd = (scenario: Scenario, options: RunOptions): RunOutcome => runAlone(scenario, options, LIMITS);
