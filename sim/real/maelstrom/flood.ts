/**
 * Decides whether a Maelstrom node's output is a flood: more messages per second than the limit allows. One token
 * bucket covers all output. A second, slower one is refilled whenever the node responds to a client.
 */
import { formatCount } from "../../explain/index.ts";

export const USUAL_FLOOD_LIMIT = 5_000;
/** A node may send this many seconds' worth of a limit at once. */
const BURST_SECONDS = 10;
/** Large messages count once more for every so many bytes. */
const BYTES_PER_MESSAGE = 4096;
/**
 * A node that answers no client gets this fraction of the limit. A full pipe holds a node in an endless loop to the
 * driver's speed, which on a busy machine is below the usual limit.
 */
const UNRESPONSIVE_SHARE = 0.2;

class TokenBucket {
  readonly rate: number;
  /** Infinity means full: `take` caps it at the capacity. */
  #tokens = Infinity;

  constructor(rate: number) {
    this.rate = rate;
  }

  /** Returns false if it is empty. */
  take(count: number, elapsedMs: number): boolean {
    this.#tokens = Math.min(this.rate * BURST_SECONDS, this.#tokens + (this.rate * elapsedMs) / 1000) - count;
    return this.#tokens >= 0;
  }

  fill(): void {
    this.#tokens = Infinity;
  }
}

export class FloodDetector {
  readonly #overall: TokenBucket;
  readonly #unresponsive: TokenBucket;

  /** `limit`: messages per second. */
  constructor(limit: number) {
    this.#overall = new TokenBucket(limit);
    this.#unresponsive = new TokenBucket(Math.ceil(limit * UNRESPONSIVE_SHARE));
  }

  /** The node has answered a client's request for the first time. */
  onAnswer(): void {
    this.#unresponsive.fill();
  }

  /** Takes one read from stdout and the time since the previous one. Returns what makes it a flood, if it is one. */
  onRead(bytes: number, lines: number, elapsedMs: number): string | undefined {
    const count = lines + bytes / BYTES_PER_MESSAGE;
    const above = ({ rate }: TokenBucket): string => `more than ${formatCount(rate)} messages per second`;
    if (!this.#overall.take(count, elapsedMs)) return above(this.#overall);
    if (!this.#unresponsive.take(count, elapsedMs)) return `${above(this.#unresponsive)} while it answered no client`;
    return undefined;
  }
}
