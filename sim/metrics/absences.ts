/** Since when nodes are down: what failure detectors are measured by. */
import type { TraceEvent } from "../trace/event.ts";

const IS_THERE = -1;

export class Absences {
  readonly #names: readonly string[];
  /** When each node went down, by name. A node that has never started counts as down since time 0. */
  #since = new Map<string, number>();
  readonly #clients: readonly string[];

  /** Client programs are tracked by session, such as `consumer-1.2`. */
  constructor(names: readonly string[], clients: readonly string[] = []) {
    this.#clients = clients;
    this.#names = names;
  }

  #nameOf({ node, incarnation }: TraceEvent): string {
    const client = this.#clients[node - this.#names.length];
    if (client === undefined) return this.#names[node] ?? "";
    return incarnation > 1 ? `${client}.${incarnation}` : client;
  }

  boot(event: TraceEvent): void {
    this.#since.set(this.#nameOf(event), IS_THERE);
  }

  crash(event: TraceEvent): void {
    this.#since.set(this.#nameOf(event), event.time);
  }

  /** How long a node has been down; undefined while it is there. Nanoseconds. */
  of(node: string, now: number): number | undefined {
    const since = this.#since.get(node) ?? 0;
    return since === IS_THERE ? undefined : now - since;
  }
}
