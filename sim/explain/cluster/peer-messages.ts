/**
 * Finds the messages between replicas that carried a written value. It decodes no protocol: a value of six digits or
 * more is recognized by its text, also inside base64. A value that is sent as a binary integer is not found.
 */
import type { TraceEvent } from "../../trace/event.ts";
import { isSegment, type Segment } from "../../wire/segments.ts";
import { momentOf, type Moment } from "../data/exchange.ts";

export interface PeerMessage extends Moment {
  readonly type: "message";
  /** The sender. */
  readonly node: string;
  readonly to: string;
  readonly value: number;
  /** The text around the value. */
  readonly excerpt: string;
  /** When the value first reached `to` from this sender. Unset if that was not before the failure. */
  readonly arrivedNs?: number;
}

/** A segment or datagram between two replicas. */
interface Sent extends Moment {
  readonly from: number;
  readonly to: number;
  readonly segment: Segment;
  arrivedNs?: number;
}

/** A smaller number could appear in a message by coincidence. */
const MIN_VALUE = 100_000;
/** Older segments are dropped. */
const MAX_SEGMENTS = 100_000;
/** How many characters before the value an excerpt has. It has a third as many after it. */
const CONTEXT = 36;
/** A run of at least 8 characters that could be base64. */
const BASE64 = /(?:[A-Za-z\d+/]{4}){2,}(?:[A-Za-z\d+/]{2,3}={1,2})?/g;

/** The printable text around a value in a segment, or in base64 within it. Undefined if the value is not there. */
function excerptOf({ text, base64 = "" }: Segment, value: number): string | undefined {
  const plain = text ?? atob(base64);
  const pattern = new RegExp(`(?<!\\d)${value}(?!\\d)`);
  const decoded = (): string[] => plain.match(BASE64)?.flatMap((run) => (run.length % 4 === 0 ? atob(run) : [])) ?? [];
  const content = pattern.test(plain) ? plain : decoded().find((run) => pattern.test(run));
  if (content === undefined) return undefined;

  const position = content.search(pattern);
  // The excerpt starts at most CONTEXT characters before the value, and not before the value's line.
  const from = Math.max(0, position - CONTEXT, content.lastIndexOf("\r\n", position) + 1);
  const until = position + String(value).length + CONTEXT / 3;
  // Each run of spaces or unprintable characters becomes one space.
  const printable = content.slice(from, until).replace(/[^!-~]+/g, " ");
  return `${from === position - CONTEXT ? "…" : ""}${printable.trim()}${until < content.length ? "…" : ""}`;
}

/** Call `event` with every event of the run, and then `carrying`. */
export class PeerMessages {
  readonly #nodes: readonly string[];
  /** By message id, which a send and its delivery share in their `message` field. Oldest first. */
  readonly #sent = new Map<number, Sent>();

  constructor(nodes: readonly string[]) {
    this.#nodes = nodes;
  }

  event(event: TraceEvent): void {
    const { kind, node, peer, data, message, time } = event;
    const delivered = kind === "deliver" ? this.#sent.get(message) : undefined;
    if (delivered !== undefined) delivered.arrivedNs ??= time;

    // Endpoints are numbered with the replicas first, and then the clients.
    const isBetweenReplicas = Math.max(node, peer) < this.#nodes.length;
    if (kind !== "send" || !isBetweenReplicas) return;
    const { text, base64 } = Object(data) as Partial<Segment>;
    const isPacket = isSegment(data) || event.name === "UDP";
    if (!isPacket || (text ?? base64) === undefined) return;

    this.#sent.set(message, { ...momentOf(event), from: node, to: peer, segment: data as Segment });
    if (this.#sent.size > MAX_SEGMENTS) this.#sent.delete(this.#sent.keys().next().value as number);
  }

  /**
   * For each sender and receiver, the first message that contains `value` and was sent by `untilNs`, in the order of
   * sending. If n1 sends it to n2 at 1 s in vain, and again at 2 s, the result has the first send and the second
   * arrival.
   */
  carrying(value: unknown, untilNs: number): PeerMessage[] {
    if (typeof value !== "number" || !Number.isInteger(value) || value < MIN_VALUE) return [];

    const firstByPair = new Map<string, PeerMessage>();
    for (const { event, timeNs, from, to, segment, arrivedNs = Infinity } of this.#sent.values()) {
      const pair = `${from} ${to}`;
      if (timeNs > untilNs || firstByPair.get(pair)?.arrivedNs !== undefined) continue;
      const excerpt = excerptOf(segment, value);
      if (excerpt === undefined) continue;

      const ends = { node: this.#nodes[from] as string, to: this.#nodes[to] as string };
      // Keep the first send, but take the arrival time from the first message that arrived.
      const first = firstByPair.get(pair) ?? { type: "message", event, timeNs, ...ends, value, excerpt };
      firstByPair.set(pair, arrivedNs <= untilNs ? { ...first, arrivedNs } : first);
    }
    return [...firstByPair.values()];
  }
}
