/**
 * Explains the steps of a trace. A step is what a node's handlers did at one event: the changes to its state, the
 * effects, and the lines of source that ran. A trace does not record all of that. But runs are deterministic, so the
 * scenario is run again up to that event, with the handlers recorded. Only the worker imports this.
 */
import { protocols } from "../../protocols/index.ts";
import type { FailureStory, Step } from "../../sim/explain/steps/index.ts";
import { equal, type AnyProtocol } from "../../sim/protocol.ts";
import { plain, stateChanges, type StateChange } from "../../sim/diagnose/calls/changes.ts";
import type { HandlerCall } from "../../sim/diagnose/calls/recorder.ts";
import { HandlerRerun } from "../../sim/diagnose/calls/rerun.ts";
import { effectTexts, grantOf, handledOf, hasSentences, sentenceOf } from "../../sim/diagnose/calls/wording.ts";
import {
  catchUpsIn,
  conflictIn,
  historyOfTrace,
  spreadOf,
  type WriteHistory,
} from "../../sim/diagnose/spread/index.ts";
import type { CatchUpFacts, SideCatchUp } from "../../sim/explain/list/catch-ups.ts";
import type { RunConflict, Spread, SpreadQuery } from "../../sim/explain/spread/model.ts";
import type { TraceEvent, TraceFooter, TraceHeader } from "../../sim/trace/event.ts";
import { plainText } from "../model/layout/plainText.ts";
import type { CarriedModule } from "../model/navigation/carried.ts";
import type { ExplainedStep, StepAnswer } from "../step/wire.ts";
import { registryWith } from "./modules.ts";
import { deferredStory, protocolOf } from "../workerRun.ts";
import { sourceOf } from "./sources.ts";
import { loadText } from "../../sim/app/load/loaded.ts";
import type { RunResult } from "../../sim/result/result.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";

/** Of changes, and of effects, in one step. */
const MAX_LISTED = 40;
const MAX_VALUE_LENGTH = 300;
const MAX_EVENTS = 1_000_000;
/** Lower, because the page waits for the source lines of the summary's steps. */
const MAX_EVENTS_FOR_SOURCE_LINES = 50_000;
/** A function of up to this many lines counts as an accessor. */
const MAX_ACCESSOR_LINES = 5;
/** The rerun advances this far for one request, so that the worker can serve others in between. */
const STEPS_PER_REQUEST = 5000;
/** The fields in which an event of the rerun must equal that of the trace. */
const COMPARED_FIELDS = ["kind", "time", "cause", "node", "peer", "name", "message"] as const;

interface LoadedScenario {
  readonly scenario: Scenario;
  readonly rerun: HandlerRerun;
}

/** In its methods, `modules` are the custom protocols that the page carries. */
export class TraceSteps {
  readonly #header: TraceHeader;
  readonly #eventAt: (id: number) => TraceEvent | undefined;
  /** Undefined until it is first needed. Null if this page cannot run the scenario. */
  #loaded: LoadedScenario | null | undefined;
  /** Undefined until it is first needed. Null if no write of this run can be followed. */
  #writes: WriteHistory | null | undefined;

  constructor(header: TraceHeader, eventAt: (id: number) => TraceEvent | undefined) {
    this.#header = header;
    this.#eventAt = eventAt;
  }

  /** Undefined if the event has no handler, or the protocol is not available. After "pending", call it again. */
  explain(id: number, hasSource: boolean, modules: readonly CarriedModule[]): StepAnswer {
    const loaded = this.#loadOnce(modules);
    if (loaded === null) return undefined;
    if (id > MAX_EVENTS) return "too-far";

    const recorded = loaded.rerun.find(id, STEPS_PER_REQUEST);
    if (recorded === undefined) return "pending";
    if (!this.#matchesTrace(recorded.events)) return "diverged";
    if (recorded.calls.length === 0) return undefined;
    return explainStep(this.#eventAt(id)!, recorded.calls, loaded.scenario.protocol, hasSource);
  }

  /** The failure's stored explanation, or the one that `run` deferred if this page can repeat the run. */
  explanationOf({ story, result }: TraceFooter, modules: readonly CarriedModule[] = []): FailureStory | undefined {
    const stored = story as FailureStory | undefined;
    if (stored?.isDeferred !== true) return stored;

    this.#loaded ??= loadScenario(this.#header, modules);
    if (this.#loaded === null) return stored;
    return deferredStory(this.#loaded.scenario, result as RunResult) ?? stored;
  }

  /** The source line of each of the summary's steps, such as `election.ts:42`. */
  placesOf(steps: readonly Step[], modules: readonly CarriedModule[] = []): (string | undefined)[] {
    return steps.map((step) => step.place ?? this.#findSourceLine(step, modules));
  }

  /** How a write spread to the replicas. `eventCount` is that of the trace. */
  spread(query: SpreadQuery, eventCount: number, modules: readonly CarriedModule[] = []): Spread | undefined {
    const history = this.#historyOnce(eventCount, modules);
    return history && spreadOf(history, query);
  }

  /** The conflict that gets a step. */
  conflict(eventCount: number, modules: readonly CarriedModule[] = []): RunConflict | undefined {
    const loaded = this.#loadOnce(modules);
    return loaded === null ? undefined : conflictIn(loaded.scenario, () => this.#historyOnce(eventCount, modules));
  }

  /** The catch-ups that get steps. */
  catchUps(
    result: CatchUpFacts,
    eventCount: number,
    modules: readonly CarriedModule[] = [],
  ): SideCatchUp[] | undefined {
    const loaded = this.#loadOnce(modules);
    if (loaded === null) return undefined;
    return catchUpsIn(loaded.scenario, result, () => this.#historyOnce(eventCount, modules));
  }

  #historyOnce(eventCount: number, modules: readonly CarriedModule[]): WriteHistory | undefined {
    if (this.#writes === undefined) {
      const loaded = this.#loadOnce(modules);
      this.#writes = (loaded && historyOfTrace(loaded.scenario, eventCount, this.#eventAt)) ?? null;
    }
    return this.#writes ?? undefined;
  }

  /** Whether the message of a `send` event grants a request, such as a vote. */
  grantAt(id: number): boolean | undefined {
    const event = this.#eventAt(id);
    const protocol = this.#loaded?.scenario.protocol ?? protocolOf(this.#header.protocol);
    if (event === undefined || protocol === undefined) return undefined;
    return grantOf(protocol, event.name, event.data);
  }

  /** The line that made the step's first change, or else the first line of its handler that uses the state. */
  #findSourceLine({ event, handler, changes }: Step, modules: readonly CarriedModule[]): string | undefined {
    if (handler === undefined || event > MAX_EVENTS_FOR_SOURCE_LINES) return undefined;
    const loaded = this.#loadOnce(modules);
    if (loaded === null) return undefined;

    // A part's handler knows the field without the part's prefix.
    const changedField = changes?.[0]?.field.split("/").at(-1);
    let stack: Error | undefined;
    const recorded = loaded.rerun.find(event, Infinity, {
      // The last use of the field at which it still had its old value is the one that changed it.
      onUse(call, field, state) {
        const isOfChange = call.name === handler && field === changedField;
        if (isOfChange && equal(state[field], call.before[field])) stack = call.stacks.at(-1);
      },
    });
    if (recorded === undefined || !this.#matchesTrace(recorded.events)) return undefined;

    stack ??= recorded.calls.find(({ name }) => name === handler)?.stacks[0];
    return stack === undefined ? undefined : sourceLineOf(stack);
  }

  /** Another version of the protocol may have written the trace. */
  #matchesTrace(events: readonly TraceEvent[]): boolean {
    return events.every((event) => {
      const stored = this.#eventAt(event.id);
      return stored === undefined || COMPARED_FIELDS.every((field) => stored[field] === event[field]);
    });
  }

  #loadOnce(modules: readonly CarriedModule[]): LoadedScenario | null {
    if (this.#loaded === undefined) this.#loaded = loadScenario(this.#header, modules);
    return this.#loaded;
  }
}

/** Null if the trace is of real processes, or this page lacks the protocol, or rejects the scenario. */
function loadScenario(header: TraceHeader, modules: readonly CarriedModule[]): LoadedScenario | null {
  const { source, seed, host, protocol: protocolName, scenario: file, program: writtenBy } = header;
  if (host === "real") return null;

  try {
    const carried = modules.length === 0 ? undefined : registryWith(modules);
    const protocol = carried?.[protocolName] ?? protocolOf(protocolName);
    if (protocol === undefined) return null;

    const registry = { ...protocols, [protocolName]: protocol, ...carried };
    const scenario = loadText({ text: source, file, writtenBy, protocols: registry }, { seed });
    return { scenario, rerun: new HandlerRerun(scenario) };
  } catch {
    return null;
  }
}

function sourceLineOf(stack: Error): string | undefined {
  const functions = sourceOf([stack]);
  // An accessor, such as `slotOf(state, key)`, has the same line for every handler.
  const chosen = functions.findLast(({ lines }) => lines.length > MAX_ACCESSOR_LINES) ?? functions[0];
  if (chosen === undefined) return undefined;

  const fileName = chosen.file.replace(/^.*\//, "");
  return `${fileName}:${chosen.marked.at(-1)}`;
}

/** Puts the recorded calls of one event into words. */
export function explainStep(
  event: TraceEvent,
  calls: readonly HandlerCall[],
  protocol: AnyProtocol,
  hasSource: boolean,
): ExplainedStep {
  const changes = calls.flatMap(({ before, after, part }) => stateChanges(before, after, part ? [part] : []));
  const effects = calls.flatMap((call) => effectTexts(call, protocol));
  const listedEffects = effects.slice(0, MAX_LISTED);
  if (effects.length > MAX_LISTED) listedEffects.push(`and ${effects.length - MAX_LISTED} more`);

  const relevant = relevantCalls(calls);
  return {
    event: event.id,
    timeNs: event.time,
    sentence: sentenceOfCalls(calls, protocol),
    isDeclared: calls.some((call) => hasSentences(call, protocol)),
    handlers: [...new Set(relevant.map(({ name }) => name))],
    changes: changes.slice(0, MAX_LISTED).map(changeText),
    omittedChanges: Math.max(0, changes.length - MAX_LISTED),
    effects: listedEffects,
    source: hasSource ? sourceOf(relevant.flatMap(({ stacks }) => stacks)) : undefined,
  };
}

export function sentenceOfCalls(calls: readonly HandlerCall[], protocol: AnyProtocol): string {
  const sentences = relevantCalls(calls).map((call) => sentenceOf(call, protocol));
  return [...new Set(sentences)].join(" ");
}

/** One event can call a part's handler, and then `onPartEvent` many times to no effect. */
function relevantCalls(calls: readonly HandlerCall[]): HandlerCall[] {
  return calls.filter((call, index) => index === 0 || call.thrown !== undefined || !handledOf(call).isIgnored);
}

function changeText({ path, before, after }: StateChange): ExplainedStep["changes"][number] {
  const field = path.split(".").at(-1);
  const textOf = (value: unknown) =>
    value === undefined ? undefined : plainText(plain(value), field, MAX_VALUE_LENGTH);
  return { path, before: textOf(before), after: textOf(after) };
}
