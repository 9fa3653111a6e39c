/**
 * Matches the events of two runs. Before the runs diverge, events with the same number match. After that, two events
 * are twins if their causes are twins and they have the same node and name. So a heartbeat has a twin even if it comes
 * slightly later in the other run.
 */
import { addTo } from "../../sim/data/maps.ts";
import { differingFields } from "../../sim/trace/compare.ts";
import type { EventKind, TraceEvent } from "../../sim/trace/event.ts";
import type { EventLookup } from "../../sim/trace/lookup.ts";
import { likenesses, type Likeness, type SideTwins, type Twins } from "./data.ts";

/** The maximum number of events of each run that are matched. */
export const MOST_EVENTS = 200_000;

const NONE = -1;

const completionKinds: ReadonlySet<EventKind> = new Set(["ok", "fail", "info"]);
/** Fields that are ignored in comparing twins, because any earlier difference shifts them. */
const ignoredFields: ReadonlySet<string> = new Set([
  "cause",
  "operation",
  "process",
  "message",
  "fault",
  "of",
  "nodeTime",
  "time",
]);

const codeOf = (likeness: Likeness): number => likenesses.indexOf(likeness);

/**
 * Matches the events from `from` on, which is the first that differs. For each run it returns two arrays, indexed by
 * `event - from`: the number of the event's twin (or `NONE`), and a code for how alike the two are.
 */
export function twinsOf(a: EventLookup, b: EventLookup, from: number, most = MOST_EVENTS): Twins {
  const ofA = unmatchedSide(a, from, most);
  const ofB = unmatchedSide(b, from, most);
  const unmatchedInA = new Map<string, number[]>();
  const keysA = new EventKeys(from, (event) => event);
  const keysB = new EventKeys(from, (event) => ofB.twin[event - from] ?? NONE);

  for (let at = 0; at < ofA.twin.length; at += 1) {
    const key = keysA.of(a.at(from + at) as TraceEvent) as string;
    addTo(unmatchedInA, key, from + at);
  }
  // Reversed, so that `pop` returns the earliest event.
  for (const events of unmatchedInA.values()) events.reverse();

  for (let at = 0; at < ofB.twin.length; at += 1) {
    const event = b.at(from + at) as TraceEvent;
    const key = keysB.of(event);
    const twin = key === undefined ? undefined : unmatchedInA.get(key)?.pop();
    if (twin === undefined) continue;
    ofB.twin[at] = twin;
    ofA.twin[twin - from] = from + at;
    ofB.likeness[at] = ofA.likeness[twin - from] = codeOf(likenessOf(event, a.at(twin) as TraceEvent));
  }
  return { from, a: ofA, b: ofB };
}

function unmatchedSide({ count }: EventLookup, from: number, most: number): SideTwins {
  const length = Math.max(0, Math.min(most, count - from));
  return { twin: new Int32Array(length).fill(NONE), likeness: new Uint8Array(length).fill(codeOf("alone")) };
}

function likenessOf(a: TraceEvent, b: TraceEvent): Likeness {
  if (differingFields(a, b).some(({ field }) => !ignoredFields.has(field))) return "changed";
  return a.time === b.time ? "same" : "moved";
}

/** Computes the key that identifies an event in both runs. Keys use the event numbers of the first run. */
class EventKeys {
  readonly #from: number;
  /** Translates an event's number to the first run's, or to `NONE` if it has no twin. */
  readonly #known: (event: number) => number;
  /** The invocation event of each operation that began after the runs diverged. */
  readonly #begun = new Map<number, number>();

  constructor(from: number, toFirstRun: (event: number) => number) {
    this.#from = from;
    this.#known = toFirstRun;
  }

  /** An event's key, or undefined if its cause has no twin. */
  of(event: TraceEvent): string | undefined {
    const { kind, node, peer, name, key, operation } = event;
    if (kind === "invoke") {
      this.#begun.set(operation, event.id);
      // A client's invocations are matched in order, whatever they request.
      return `invoke ${node}`;
    }
    if (completionKinds.has(kind)) {
      const begin = this.#begun.get(operation);
      if (begin === undefined) return `end of ${operation}`;
      const beginInFirstRun = this.#known(begin);
      return beginInFirstRun === NONE ? undefined : `end from ${beginInFirstRun}`;
    }
    // A scheduled fault is matched by its time, because others may have been added before it.
    if (event.cause === NONE) {
      return kind === "fault" ? `fault ${name} ${event.time}` : `${kind} ${node} ${name} ${key}`;
    }
    const cause = event.cause < this.#from ? event.cause : this.#known(event.cause);
    if (cause === NONE) return undefined;
    // A message's delivery and its drop have one key, so they match even if only one run loses the message.
    return kind === "deliver" || kind === "drop"
      ? `way of ${cause}`
      : `${kind} ${cause} ${node} ${peer} ${name} ${key}`;
  }
}
