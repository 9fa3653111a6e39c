/** Records what the nodes hold once they are back after losing disks, before new writes hide the loss. */
import type { Wipe } from "../../../check/lost.ts";
import type { TraceEvent, TraceSink } from "../../../trace/event.ts";

export class WipeWatch implements TraceSink {
  readonly wipes: Wipe[] = [];
  readonly #nodes: number;
  readonly #held: () => unknown[] | undefined;
  readonly #down = new Set<number>();
  /** The nodes that have lost their disks since the last record. */
  readonly #wiped = new Set<number>();
  #isTotal = false;
  #lastBootNs = 0;

  /** `held` returns a copy of each running node's replicated state. */
  constructor(nodes: number, held: () => unknown[] | undefined) {
    this.#nodes = nodes;
    this.#held = held;
  }

  event({ kind, node, name, time }: TraceEvent): void {
    if (this.#wiped.size > 0 && this.#down.size === 0 && time > this.#lastBootNs) this.#record(time);
    if (node >= this.#nodes) return;
    if (kind === "boot") {
      this.#down.delete(node);
      this.#lastBootNs = time;
    } else if (kind === "crash") {
      this.#down.add(node);
      if (name === "disk") this.#wiped.add(node);
      this.#isTotal ||= this.#down.size === this.#nodes && this.#wiped.size === this.#nodes;
    }
  }

  #record(atNs: number): void {
    const held = this.#held();
    if (held !== undefined) this.wipes.push({ atNs, held, isTotal: this.#isTotal });
    this.#wiped.clear();
    this.#isTotal = false;
  }
}
