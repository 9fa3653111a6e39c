/**
 * Finds read repairs: a message that belongs to a read changes the data of a replica. A repair that arrives after the
 * write itself changes nothing, so it does not count. This needs the protocol's `drawn.replicas.field`.
 *
 * Reads also win races against ordinary writes. So a repair gets a step only while its replica catches up.
 */
import type { Annotation, TraceEvent, TraceHeader, TraceSink } from "../../trace/event.ts";
import type { Names } from "../names.ts";
import { catchUpsOf, type CatchUpFacts } from "./catch-ups.ts";
import { COLLECTED_MOMENTS, type Moment } from "./moment.ts";

interface ReadRepair {
  readonly event: number;
  readonly timeNs: number;
  readonly replica: string;
  readonly key: string;
}

export class ReadRepairs implements TraceSink {
  readonly #nodes: readonly string[];
  /** The fields of a node's state that have its data. */
  readonly #fields: readonly string[];
  /** By operation: the keys of the reads that are in progress or recent. A background repair follows the reply. */
  readonly #readKeys = new Map<number, string>();
  /** The replicas that have a repair in `#repairs` since the faults last changed. */
  readonly #repaired = new Set<number>();
  readonly #repairs: ReadRepair[] = [];
  #delivery: Omit<ReadRepair, "replica"> | undefined;

  constructor({ nodes, drawn }: Names & Pick<TraceHeader, "drawn">) {
    this.#nodes = nodes;
    this.#fields = [Object(drawn?.["replicas"]).field ?? []].flat();
  }

  event({ kind, id, time, name, key, operation, peer }: TraceEvent): void {
    if (this.#fields.length === 0) return;

    if (kind === "invoke" && name === "read") {
      this.#readKeys.set(operation, key);
      if (this.#readKeys.size > COLLECTED_MOMENTS) this.#readKeys.delete(this.#readKeys.keys().next().value!);
    } else if (kind === "deliver") {
      const readKey = peer < this.#nodes.length ? this.#readKeys.get(operation) : undefined;
      this.#delivery = readKey === undefined ? undefined : { event: id, timeNs: time, key: readKey };
    } else if (kind === "fault" || kind === "boot" || kind === "resume") {
      this.#repaired.clear();
    }
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "change" || annotation.event !== this.#delivery?.event) return;
    const { node, change } = annotation;
    const changesData = this.#fields.some((field) => change[field] !== undefined);
    if (!changesData || this.#repaired.has(node) || this.#repairs.length >= COLLECTED_MOMENTS) return;

    this.#repaired.add(node);
    this.#repairs.push({ ...this.#delivery, replica: this.#nodes[node]! });
  }

  /** For each catch-up: the first repair of a replica that was still behind. */
  steps(facts: CatchUpFacts): Moment[] {
    const items: Moment[] = [];
    for (const { lagging, sinceNs } of catchUpsOf(facts)) {
      const isDuringCatchUp = (repair: ReadRepair): boolean => {
        const lag = lagging.find(({ replica }) => replica === repair.replica);
        return lag !== undefined && sinceNs < repair.timeNs && repair.timeNs <= sinceNs + (lag.afterNs ?? Infinity);
      };
      const first = this.#repairs.find(isDuringCatchUp);
      if (first === undefined || items.some(({ event }) => event === first.event)) continue;

      const { event, timeNs, replica, key } = first;
      const text = `read repair updates ${key} on ${replica}`;
      items.push({ event, timeNs, kind: "node", effect: "end", text, isDetail: true });
    }
    return items;
  }
}
