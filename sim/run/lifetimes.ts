/** When each process of a run of services was up. */
import { seconds } from "../kernel/time.ts";
import type { TraceEvent } from "../trace/event.ts";
import type { Span } from "./test-calls.ts";

/** A process that ends sooner has not started, as with supervisord's `startsecs`. */
const STARTED_NS = seconds(1);

export class Lifetimes {
  /** By node: the times of its first boot, of that process's end, of its second boot, and so on. */
  readonly #changes: number[][];
  #nowNs = 0;

  constructor(nodes: number) {
    this.#changes = Array.from({ length: nodes }, () => []);
  }

  event({ kind, node, time }: TraceEvent): void {
    this.#nowNs = time;
    if (kind !== "boot" && kind !== "crash") return;
    const changes = this.#changes[node];
    if (changes !== undefined && changes.length % 2 === Number(kind === "crash")) changes.push(time);
  }

  #spans(changes: readonly number[], parity: number): Span[] {
    return changes.flatMap((fromNs, at) =>
      at % 2 === parity ? [{ fromNs, untilNs: changes[at + 1] ?? this.#nowNs }] : [],
    );
  }

  get downtimes(): Span[] {
    return this.#changes.flatMap((changes) => this.#spans(changes, 1));
  }

  hasStarted(node: number): boolean {
    return this.#spans(this.#changes[node] ?? [], 0).some(({ fromNs, untilNs }) => untilNs - fromNs >= STARTED_NS);
  }
}
