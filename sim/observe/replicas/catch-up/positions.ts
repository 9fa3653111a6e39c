/** Reads lag from the positions that nodes show: commit indexes, high watermarks, or version vectors. */
import type { LagUnit } from "../../../metrics/impact/record.ts";
import type { Run } from "../../../run/run.ts";
import type { Mark, ReplicaReader } from "./reader.ts";

export class PositionReader implements ReplicaReader {
  readonly unit: LagUnit;
  readonly names: readonly string[];
  readonly #run: Run;
  /** The fields of `inspect` that hold positions, each as a number or a record of numbers. */
  readonly #fields: readonly string[];
  /** By log, partition or writer: the highest position that any node has shown. */
  readonly #acknowledged = new Map<string, number>();
  readonly #held: Positions[] = [];
  /** Reused until a position advances, because it remembers each replica's count. */
  #mark: Mark | undefined;

  constructor(run: Run, unit: LagUnit, fields: readonly string[]) {
    this.unit = unit;
    this.names = run.scenario.world.nodes;
    this.#run = run;
    this.#fields = fields;
  }

  get isMeasured(): boolean {
    return this.#acknowledged.size > 0;
  }

  refresh(replica: number): boolean | undefined {
    const { acting, isByzantine } = this.#run.world.nodes[replica]!;
    if (acting === undefined) return undefined;
    if (isByzantine || (acting.protocol.replicated !== undefined && acting.replicated() === undefined)) return false;
    const shown: { readonly [field: string]: unknown } = acting.show();
    const positions = positionsIn(shown, this.#fields);
    // A restarted broker shows no partition until it has its metadata.
    if (this.unit === "record" && !hasPositions(positions) && hasPositions(this.#held[replica])) return undefined;
    // A thousand replicas are read at every sample, and most of their version vectors have not changed.
    if (positions !== this.#held[replica]) this.#acknowledge(positions);
    this.#held[replica] = positions;
    return this.#fields.some((field) => shown[field] !== undefined);
  }

  #acknowledge(positions: Positions): void {
    for (const stream in positions) {
      const position = positions[stream];
      if (typeof position === "number" && position > (this.#acknowledged.get(stream) ?? 0)) {
        this.#acknowledged.set(stream, position);
        this.#mark = undefined;
      }
    }
  }

  mark(): Mark | undefined {
    return this.isMeasured ? (this.#mark ??= this.#newMark()) : undefined;
  }

  #newMark(): Mark {
    const targets = [...this.#acknowledged];
    // A replica needs the updates of every writer, but only the logs and partitions that it hosts.
    const ifAbsent = this.unit === "update" ? 0 : Infinity;
    const counted = new WeakMap<Positions, number>();
    return (replica) => {
      const held = this.#held[replica] ?? {};
      let behind = counted.get(held);
      if (behind !== undefined) return behind;
      behind = 0;
      for (const [stream, target] of targets) {
        const position = held[stream];
        behind += Math.max(0, target - (typeof position === "number" ? position : ifAbsent));
      }
      counted.set(held, behind);
      return behind;
    };
  }
}

/** By log, partition or writer. */
type Positions = { readonly [stream: string]: unknown };

const hasPositions = (positions: Positions = {}): boolean =>
  Object.values(positions).some((position) => typeof position === "number");

/** A node may change its own record later, so one that is not frozen is copied. */
function positionsIn(shown: Positions, fields: readonly string[]): Positions {
  const records = fields.map((field) => (typeof shown[field] === "number" ? { [field]: shown[field] } : shown[field]));
  const [only] = records;
  return records.length === 1 && only && Object.isFrozen(only) ? (only as Positions) : Object.assign({}, ...records);
}
