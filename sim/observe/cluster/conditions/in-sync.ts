/** Finds the periods in which a partition had too few in-sync replicas, from the protocol's `live.inSync`. */
import type { SyncShortfall } from "../../../record/conditions.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import type { World } from "../../../world/world.ts";
import { declaredBy } from "./members.ts";

export class InSyncWatch {
  readonly #world: World;
  readonly #ended: SyncShortfall[] = [];
  /** By partition. */
  readonly #open = new Map<string, SyncShortfall>();
  /**
   * The time of the last change that has not been read yet, or Infinity. A handler may emit several events for one
   * change, so the state is read at the next instant.
   */
  #changedNs = Infinity;

  constructor(world: World) {
    this.#world = world;
  }

  event({ kind, name, time }: TraceEvent): void {
    if (time > this.#changedNs) this.#read(this.#changedNs);
    if (kind !== "emit") return;
    const { live, timeline } = this.#world.protocol;
    // Any event that the protocol shows on its timeline, other than as a detail, may have changed the in-sync replicas.
    if (live?.inSync !== undefined && timeline?.[name] !== undefined && !timeline[name].detail) this.#changedNs = time;
  }

  #read(nowNs: number): void {
    this.#changedNs = Infinity;
    for (const { partition, inSync, needed } of declaredBy(this.#world, (live, facts) => live.inSync?.(facts))) {
      const open = this.#open.get(partition);
      // A shortfall starts or deepens. It keeps its start and its fewest replicas.
      if (inSync < Math.min(needed, open?.inSync ?? Infinity)) {
        this.#open.set(partition, { partition, inSync, needed, fromNs: open?.fromNs ?? nowNs, untilNs: nowNs });
      } else if (inSync >= needed && open !== undefined) {
        this.#open.delete(partition);
        this.#ended.push({ ...open, untilNs: nowNs });
      }
    }
  }

  finish(): SyncShortfall[] {
    if (this.#changedNs < Infinity) this.#read(this.#changedNs);
    const open = Array.from(this.#open.values(), (shortfall) => ({ ...shortfall, untilNs: this.#world.now }));
    return [...this.#ended, ...open].sort((a, b) => a.fromNs - b.fromNs);
  }
}
