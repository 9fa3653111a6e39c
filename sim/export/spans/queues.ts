/** Finds the operation that produced what a consumer received. Messages are recognized by their value. */
import { digestOf } from "../../data/hash.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { Recent } from "../recent.ts";

type Message = readonly [queue: string, value: unknown];

/** The default limit of OpenTelemetry's SDKs. */
export const MOST_LINKS = 128;

export class QueueLinks {
  readonly #producers = new Recent<number, number>();

  produced(messages: readonly Message[], root: number): void {
    for (const message of messages) this.#producers.set(hashOf(message), root);
  }

  producersOf(messages: readonly Message[]): number[] {
    const roots = messages.flatMap((message) => this.#producers.get(hashOf(message)) ?? []);
    return [...new Set(roots)].slice(0, MOST_LINKS);
  }
}

function hashOf([queue, value]: Message): number {
  const { high, low } = digestOf(queue, value);
  return (high >>> 0) * 2 ** 21 + (low >>> 11);
}

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const stepsOf = (data: unknown, f: string) =>
  listOf(data)
    .map(listOf)
    .filter((step) => step[0] === f);

/** What an invocation hands to a queue or a log. A dequeue may name no key, so jobs are matched by value alone. */
export function producedBy({ name, key, data }: TraceEvent): Message[] {
  if (name === "enqueue") return [["", data]];
  if (name === "send" && !Array.isArray(data)) return [[key, data]];
  return stepsOf(data, "send").map(([, queue, value]) => [String(queue), value]);
}

/** What a successful operation received. */
export function consumedBy({ name, key, data }: TraceEvent): Message[] {
  if (name === "dequeue") return data === null ? [] : [["", data]];
  const polls = stepsOf(data, "poll").flatMap(([, byKey]) => Object.entries(byKey ?? {}));
  const batches = name === "poll" && polls.length === 0 ? [[key, data] as const] : polls;
  return batches.flatMap(([queue, records]) =>
    listOf(records)
      .map(listOf)
      .filter(([offset]) => typeof offset === "number")
      .map(([, value]): Message => [queue, value]),
  );
}
