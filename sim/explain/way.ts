/**
 * Describes the causal path from a fault to a failure, as a list of trace events with a sentence for each. A
 * post-mortem lists it, and the replay highlights it.
 */
import type { TraceEvent } from "../trace/event.ts";
import { awaited, pathFromFault } from "./causes/causes.ts";
import type { CausalTrace } from "./causes/trace.ts";
import type { CausalTraces } from "./causes/traces.ts";
import { describeEvent, lossText, type Words } from "./event.ts";
import type { Names } from "./names.ts";
import type { Wait, Waits } from "./wait.ts";

/** One step of a path, as a sentence. */
export interface Told {
  readonly event: number;
  readonly timeNs: number;
  readonly text: string;
}

/** The failure that the path leads to. */
export interface Broken {
  /** `violation` for an invariant, or `wait` for an outage, whose path leads to the response that ended it. */
  readonly kind: string;
  readonly name: string;
  readonly event?: number | undefined;
  readonly atNs?: number | undefined;
}

/** A run whose trace has been read and indexed. `words` is the protocol's wording for its events. */
export interface ReadRun {
  readonly header: Names & { readonly durationNs: number };
  readonly words: Words;
  readonly causes: Pick<CausalTraces, "around">;
  readonly waits: Pick<Waits, "first">;
  readonly events: { at(event: number): TraceEvent | undefined };
}

/** The path (or "way") from a fault to the failure, in time order. It is empty if no fault leads there. */
export function wayTo({ kind, event, name, atNs }: Broken, { causes, events, waits, header, words }: ReadRun): Told[] {
  // A violation found at the end is attributed to the run's last event, which is unrelated to it.
  if (kind === "violation" && atNs === header.durationNs) return [];

  const wait = kind === "wait" ? waits.first : undefined;
  const end = wait?.event ?? event;
  if (end === undefined) return [];

  const trace = causes.around([end]);
  const path = (wait && pathThroughLoss(trace, wait)) ?? pathFromFault(trace, end);
  let outcome = "";
  if (kind === "violation") outcome = `: ${name} is violated`;
  else if (kind === "wait") outcome = ", which ends the outage";

  return path.flatMap((id) => {
    const found = events.at(id);
    if (found === undefined) return [];
    const described = describeStep(found, { events, header, words });
    return [id === end ? { ...described, text: `${described.text}${outcome}` } : described];
  });
}

/**
 * The path for an outage in which a message was lost. It has up to four events: the fault, the invocation of the first
 * operation that lost a message to a fault, the loss of that message, and the end of the outage.
 */
function pathThroughLoss(trace: CausalTrace, { fromNs, event: end }: Wait): number[] | undefined {
  // Go back to the outage's first event.
  let first = end;
  while ((trace.at(first - 1)?.time ?? -1) >= fromNs) first -= 1;

  for (let id = first; id < end; id += 1) {
    const invoke = trace.at(id);
    if (invoke?.kind !== "invoke") continue;

    // The events that ended the messages which the operation waited for. `fault` is negative if no fault caused one.
    const ends = awaited(trace, id, end, invoke.node).missing.map(({ send }) => trace.endOf(send));
    const lost = ends.find((ending) => ending !== undefined && ending.fault >= 0 && ending.id < end);
    if (lost !== undefined) {
      return [...new Set([trace.faults.get(lost.fault) ?? id, id, lost.id, end])].sort((a, b) => a - b);
    }
  }
  return undefined;
}

export function describeStep(
  event: TraceEvent,
  { events, header, words }: Pick<ReadRun, "events" | "header" | "words">,
): Told {
  const text = withMessageContents(event, events.at(event.cause), (described) =>
    describeEvent(described, header, words),
  );
  return { event: event.id, timeNs: event.time, text };
}

/** Describes an event. A delivery or a loss also gets the message's contents. */
function withMessageContents(
  event: TraceEvent,
  cause: TraceEvent | undefined,
  inWords: (event: TraceEvent) => string,
): string {
  if (cause?.kind !== "send" || (event.kind !== "drop" && event.kind !== "deliver")) return inWords(event);
  return `${inWords(cause)} – ${event.kind === "drop" ? lossText(event.reason) : "arrives"}`;
}
