/**
 * Follows which partitions each broker leads, by its own view. The indexer calls `field` and `crash` as it reads the
 * trace, and `spans` once at the end. `from` and `until` are event numbers.
 */
import { followLed } from "../../../sim/explain/figure/roles.ts";
import type { TraceHeader } from "../../../sim/trace/event.ts";
import type { SkimmedChange } from "../../../sim/trace/skim-changes.ts";
import { drawnIn } from "../../drawing/drawing.ts";

export interface LeaderSpan {
  readonly node: number;
  readonly from: number;
  readonly until: number;
  /** The partitions, without those of internal topics. */
  readonly label: string;
}

export class PartitionLeaders {
  readonly #names: readonly string[];
  readonly #field: string | undefined;
  readonly #led: Set<string>[];
  readonly #changes: { readonly from: number; readonly label: string }[][];

  constructor(header: TraceHeader) {
    this.#names = header.nodes;
    this.#field = drawnIn(header)?.partitions?.field;
    this.#led = header.nodes.map(() => new Set());
    this.#changes = header.nodes.map(() => []);
  }

  field(event: number, node: number, field: string, change: SkimmedChange): void {
    const led = this.#led[node];
    if (field !== this.#field || led === undefined || change.type === "log") return;
    followLed(led, this.#names[node]!, change);
    this.#note(event, node);
  }

  crash(event: number, node: number): void {
    if (this.#field === undefined || node >= this.#led.length) return;
    this.#led[node]!.clear();
    this.#note(event, node);
  }

  /** The spans in which a broker led any partition. `count` is the run's number of events. */
  spans(count: number): LeaderSpan[] {
    return this.#changes
      .flatMap((changes, node) =>
        changes.map((change, at) => ({ ...change, node, until: changes[at + 1]?.from ?? count })),
      )
      .filter(({ label }) => label !== "");
  }

  #note(from: number, node: number): void {
    const label = [...this.#led[node]!].sort((a, b) => a.localeCompare(b, "en", { numeric: true })).join(", ");
    if (label !== (this.#changes[node]!.at(-1)?.label ?? "")) this.#changes[node]!.push({ from, label });
  }
}
