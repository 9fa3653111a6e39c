/** The time that invariants see, and a record of what the current evaluation has read of it. */
import type { NodeId, ViewTime } from "../../protocol.ts";
import { formatExactInstant } from "../../text/times.ts";
import { formatDuration } from "../../text/units.ts";

export interface ClockedNode {
  readonly isPaused?: boolean;
  /** What its clock shows at a true time. Default: that time. */
  clockAt?(timeNs: number): number;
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

  /** Such as `now is 2ms; n1's clock shows 5ms (3ms ahead)`. The times are exact, because the check compared them. */
  describe(): string {
    const clocks = [...(this.#readNodes ?? [])].map((node) => {
      const errorNs = this.#clockOf(node) - this.#nowNs;
      const error = errorNs === 0 ? "" : ` (${formatDuration(Math.abs(errorNs))} ${errorNs > 0 ? "ahead" : "behind"})`;
      const pause = this.#isPaused(node) ? ", and it is paused" : "";
      return `${node}'s clock shows ${formatExactInstant(this.#clockOf(node))}${error}${pause}`;
    });
    return [`now is ${formatExactInstant(this.#nowNs)}`, ...clocks].join("; ");
  }

  #clockOf(node: NodeId): number {
    return this.#nodes.get(node)?.clockAt?.(this.#nowNs) ?? this.#nowNs;
  }

  #isPaused(node: NodeId): boolean {
    return this.#nodes.get(node)?.isPaused === true;
  }
}
