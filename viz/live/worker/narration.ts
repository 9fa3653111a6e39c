/** The steps for a protocol's `live.story`, and for the events that its metrics call harm. */
import { describeEmitted, timelineText, type Timeline } from "../../../sim/explain/meaning.ts";
import { endpointName, type Names } from "../../../sim/explain/names.ts";
import { byCount } from "../../../sim/text/units.ts";
import { listOf } from "../../../sim/explain/value.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import type { TraceEvent, TraceSink } from "../../../sim/trace/event.ts";
import type { Step } from "../wire.ts";

const MOST = { event: 500, harm: 20 };

interface Line {
  readonly step: Step;
  /** The sentence without its source. */
  readonly pattern: string | undefined;
  readonly sources: string[];
}

export class Narration implements TraceSink {
  readonly takesRoutine = false;
  readonly #names: Names;
  readonly #wording: { readonly meanings: { readonly [event: string]: string }; readonly timeline: Timeline };
  readonly #harmful: ReadonlySet<string>;
  readonly #lines: Line[] = [];
  readonly #harm: Step[] = [];
  /** The lines since the last fault or operation, to which other nodes can still be added. */
  #open: Line[] = [];

  constructor({ live, events = {}, metrics = {}, timeline = {} }: AnyProtocol, names: Names) {
    const story = Object.entries(live?.story ?? {}).map(([event, text]) => [event, { text }]);
    const harmful = Object.values(metrics).filter(({ harm, field }) => harm === true && field === undefined);
    this.#names = names;
    this.#wording = { meanings: events, timeline: Object.fromEntries(story) };
    this.#harmful = new Set(harmful.map(({ event }) => event).filter((event) => !Object.hasOwn(timeline, event)));
  }

  event(event: TraceEvent): void {
    const { kind, name, data, time: at } = event;
    if (kind === "fault" || kind === "faultEnd" || kind === "invoke") this.#open = [];
    if (kind !== "emit") return;
    if (this.#harmful.has(name) && this.#harm.length < MOST.harm)
      return void this.#harm.push({ at, kind: "harm", text: describeEmitted(event, this.#names, this.#wording) });
    const source = endpointName(event.node, this.#names);
    const text = timelineText(this.#wording.timeline, name, data, source);
    if (text === undefined) return;
    const pattern = timelineText(this.#wording.timeline, name, data, "");
    const same = pattern === text ? undefined : this.#open.findLast((line) => line.pattern === pattern);
    if (same !== undefined && !same.sources.includes(source)) return void same.sources.push(source);
    const line: Line = { step: { at, kind: "event", text }, pattern, sources: [source] };
    for (const lines of [this.#open, this.#lines]) if (lines.push(line) > MOST.event) lines.shift();
  }

  steps(): Step[] {
    const events = this.#lines.map(({ step, sources: [, ...others] }) =>
      others.length === 0
        ? step
        : { ...step, text: `${step.text}; later, so ${byCount(others.length, "does", "do")} ${listOf(others)}` },
    );
    return [...events, ...this.#harm];
  }
}
