/** The time that invariants see, and a record of what the current evaluation has read of it. */
import type { NodeId, ViewTime } from "../../protocol.ts";
import { NS_PER_MS } from "../../kernel/time.ts";

export interface ClockedNode {
  readonly isPaused?: boolean;
  /** What its clock shows at a true time. Default: that time. */
  clockAt?(timeNs: number): number;
}

function sizeText(sizeNs: number): string {
  const sizeMs = sizeNs / NS_PER_MS;
  return sizeMs < 1_000 ? `${Number(sizeMs.toPrecision(3))}ms` : `${Math.round(sizeMs) / 1_000}s`;
}

export class InvariantTime {
  readonly #nodes: ReadonlyMap<NodeId, ClockedNode>;
  #nowNs = 0;
  /** The nodes whose clocks or pauses the evaluation has read. Undefined if it has not read the time at all. */
  #readNodes: Set<NodeId> | undefined;

  constructor(nodes: ReadonlyMap<NodeId, ClockedNode>) {
    this.#nodes = nodes;
  }

  beginEvaluation(nowNs: number): void {
    this.#nowNs = nowNs;
    this.#readNodes = undefined;
  }

  get wasRead(): boolean {
    return this.#readNodes !== undefined;
  }

  read(): ViewTime {
    const readNodes = (this.#readNodes ??= new Set());
    return {
      now: this.#nowNs,
      clockOf: (node) => {
        readNodes.add(node);
        return this.#clockOf(node);
      },
      isPaused: (node) => {
        readNodes.add(node);
        return this.#isPaused(node);
      },
    };
  }

  /** Such as `now is 2000000; n1's clock shows 5000000 (3ms ahead)`. The numbers are as the nodes' fields have them. */
  describe(): string {
    const clocks = [...(this.#readNodes ?? [])].map((node) => {
      const errorNs = this.#clockOf(node) - this.#nowNs;
      const error = errorNs === 0 ? "" : ` (${sizeText(Math.abs(errorNs))} ${errorNs > 0 ? "ahead" : "behind"})`;
      const pause = this.#isPaused(node) ? ", and it is paused" : "";
      return `${node}'s clock shows ${this.#clockOf(node)}${error}${pause}`;
    });
    return [`now is ${this.#nowNs}`, ...clocks].join("; ");
  }

  #clockOf(node: NodeId): number {
    return this.#nodes.get(node)?.clockAt?.(this.#nowNs) ?? this.#nowNs;
  }

  #isPaused(node: NodeId): boolean {
    return this.#nodes.get(node)?.isPaused === true;
  }
}
