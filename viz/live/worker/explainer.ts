/**
 * Explains a live cluster's latest steps, and what a message in flight will do when it arrives. A step is an event with
 * the protocol's handler calls that it caused. Handler calls are recorded only during `follow` and `forecast`.
 */
import { describeEvent } from "../../../sim/explain/event.ts";
import { listOf } from "../../../sim/explain/value.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { withoutMachine } from "../../../sim/platform/guard.ts";
import { readable } from "../../../sim/diagnose/calls/changes.ts";
import { HandlerRecorder, type HandlerCall, type Recorded } from "../../../sim/diagnose/calls/recorder.ts";
import { handledOf } from "../../../sim/diagnose/calls/wording.ts";
import type { TraceEvent, TraceHeader } from "../../../sim/trace/event.ts";
import type { World } from "../../../sim/world/world.ts";
import type { ExplainedStep, LiveExplanation, StepLine } from "../../step/wire.ts";
import { explainStep, sentenceOfCalls } from "../../worker/step.ts";

interface Entry {
  readonly event: TraceEvent;
  readonly calls: readonly HandlerCall[];
  readonly sentence: string;
}

const MOST_ENTRIES = 30;
/** A message to a paused node is never handled, so a forecast has to end. */
const FORECAST_STEPS = 3000;
/** These kinds of events get no entry, because the step that caused them describes them. */
const EFFECT_KINDS = ["send", "persist", "write", "emit", "fault", "faultEnd"];

/** The limit on the steps of one `stepPastIdle`. */
const MOST_IDLE_STEPS = 100;

/** Whether the entry is a timer whose handlers all did nothing. */
const isIdleTimer = ({ event, calls }: Entry): boolean =>
  event.kind === "timer" && calls.length > 0 && calls.every((call) => !call.thrown && handledOf(call).isIgnored);

export class Explainer {
  readonly recorder: HandlerRecorder;
  readonly #header: TraceHeader;
  /** Whether the last `follow` had a step to show. */
  wasActive = false;
  /** Whether the last `follow` had only timers that did nothing. */
  wasIdle = false;
  #entries: readonly Entry[] = [];
  /** The world's count of events when `#entries` was last complete. */
  #eventCount = 0;

  constructor(protocol: AnyProtocol, header: TraceHeader) {
    this.recorder = new HandlerRecorder(protocol);
    this.#header = header;
  }

  /** Runs `act`, and keeps the steps that happen during it. */
  follow(world: World, act: () => void): void {
    const earlier = this.#current(world);
    const entries = this.#entriesOf(this.recorder.record(world, act));
    const active = entries.filter((entry) => !isIdleTimer(entry));
    this.wasActive = active.length > 0;
    this.wasIdle = entries.length > 0 && !this.wasActive;
    this.#entries = [...earlier, ...active].slice(-MOST_ENTRIES);
    this.#eventCount = world.events;
  }

  /** The latest steps, oldest first. Empty if the world has advanced outside `follow`, as when the user skips ahead. */
  lines(world: World): StepLine[] {
    return this.#current(world).map(({ event, sentence }) => ({ event: event.id, timeNs: event.time, sentence }));
  }

  explain(id: number): LiveExplanation {
    return { step: this.#explained(this.#entries.find(({ event }) => event.id === id)) };
  }

  /** Explains the step that a message will cause, by running a copy of the world until it is delivered or lost. */
  forecast(original: World, message: number, send: TraceEvent | undefined): LiveExplanation {
    let end: number | undefined;
    const event = ({ id, kind, message: other }: TraceEvent): void => {
      if (other === message && (kind === "deliver" || kind === "drop")) end = id;
    };
    const world = original.copy({ sinks: [this.recorder, { event }], invariants: false });

    let steps = 0;
    // `withoutMachine` denies the protocol access to the real machine.
    const run = () => withoutMachine(() => world.runWhile(() => end === undefined && steps++ < FORECAST_STEPS));
    const { events, calls } = this.recorder.record(world, run, { wants: (id) => id === end });
    const [entry] = this.#entriesOf({ events: events.filter(({ id }) => id === end), calls });
    return { step: this.#explained(entry), contents: readable(send?.data) };
  }

  /** The entries, unless the world has had events since that were not followed. */
  #current(world: World): readonly Entry[] {
    return world.events === this.#eventCount ? this.#entries : [];
  }

  #explained(entry: Entry | undefined): ExplainedStep | undefined {
    // `true` is `hasSource`.
    return (
      entry && { ...explainStep(entry.event, entry.calls, this.recorder.protocol, true), sentence: entry.sentence }
    );
  }

  /** An entry for each of the latest steps. If there are only effects, those get the entries. */
  #entriesOf({ events, calls: allCalls }: Recorded): Entry[] {
    const { protocol } = this.recorder;
    const handled = new Set(allCalls.map(({ event }) => event));
    const steps = events.filter(({ kind, cause }) => {
      // A crash that a handler caused is part of that handler's step.
      const isCausedByHandler = kind === "crash" && handled.has(cause);
      return !EFFECT_KINDS.includes(kind) && !isCausedByHandler;
    });

    return (steps.length > 0 ? steps : events).slice(-MOST_ENTRIES).map((event) => {
      const calls = allCalls.filter((call) => call.event === event.id);
      if (calls.length > 0) return { event, calls, sentence: sentenceOfCalls(calls, protocol) };
      if (event.kind === "synced") return { event, calls, sentence: this.#syncText(event, events) };
      return { event, calls, sentence: `${describeEvent(event, this.#header, protocol.words)}.` };
    });
  }

  #syncText({ id, node, time }: TraceEvent, events: readonly TraceEvent[]): string {
    // The messages that waited for the sync leave right after it, but their cause is earlier.
    const sendsNow = events.filter((event) => event.kind === "send" && event.node === node && event.time === time);
    const released = sendsNow.filter((send) => send.id > id && send.cause < id);
    const names = listOf([...new Set(released.map(({ name }) => name))]);
    const release = released.length === 0 ? "" : `, and releases the ${names} that waited for it`;
    return `${this.#header.nodes[node]} completes a disk sync${release}.`;
  }
}

/** Runs `act` once, nested inside each cluster's `follow`, so that all of them record its steps. */
export function explained(
  [first, ...others]: readonly { explainer: Explainer; world: World }[],
  act: () => void,
): void {
  if (first === undefined) act();
  else first.explainer.follow(first.world, () => explained(others, act));
}

/** Repeats `step` while the only events are timers that do nothing. */
export function stepPastIdle(clusters: Parameters<typeof explained>[0], step: () => void): void {
  for (let count = 0; count < MOST_IDLE_STEPS; count += 1) {
    explained(clusters, step);
    const explainers = clusters.map(({ explainer }) => explainer);
    const wasAnyActive = explainers.some(({ wasActive }) => wasActive);
    const wasAnyIdle = explainers.some(({ wasIdle }) => wasIdle);
    if (wasAnyActive || !wasAnyIdle) return;
  }
}
