/** The periods in which a machine of the test had sent data to an instance, and got nothing back. */
import { ms } from "../../kernel/time.ts";
import type { TraceEvent } from "../../trace/event.ts";

/** Just below the shortest timeout that tests commonly use. */
export const LONG_WAIT_NS = ms(400);
/** A kernel sends these, even for a program that is stuck. */
const HANDSHAKE = new Set(["SYN", "SYN-ACK", "ACK"]);
const CLOSING = new Set(["FIN", "RST"]);

export class Silences {
  readonly #nodes: number;
  readonly #names: readonly string[];
  /** By the pair of machines. */
  readonly #open = new Map<number, Silence>();
  readonly #long: Silence[] = [];

  /** `names` are those of the `nodes` instances, followed by the test's machines. */
  constructor(names: readonly string[], nodes: number) {
    this.#names = names;
    this.#nodes = nodes;
  }

  event({ kind, name, node, peer, time }: TraceEvent): void {
    const isFromTest = node >= this.#nodes;
    if (kind !== "send" || HANDSHAKE.has(name) || isFromTest === peer >= this.#nodes) return;
    const key = Math.max(node, peer) * this.#nodes + Math.min(node, peer);
    const open = this.#open.get(key);
    if (isFromTest && open === undefined && !CLOSING.has(name))
      this.#open.set(key, { machine: this.#names[node] as string, fromNs: time, untilNs: Infinity });
    if (isFromTest || open === undefined) return;
    this.#open.delete(key);
    if (time - open.fromNs >= LONG_WAIT_NS) this.#long.push({ ...open, untilNs: time });
  }

  /** Whether that machine had been waiting for long at that time. */
  isWaiting(machine: string, atNs: number): boolean {
    return [...this.#long, ...this.#open.values()].some(
      (one) => one.machine === machine && one.fromNs + LONG_WAIT_NS <= atNs && atNs < one.untilNs,
    );
  }
}

interface Silence {
  readonly machine: string;
  readonly fromNs: number;
  readonly untilNs: number;
}
