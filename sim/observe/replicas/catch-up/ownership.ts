/** Which keys each node is a replica of. That changes when nodes join or leave, which only a fault can start. */
import type { Run } from "../../../run/run.ts";

type Holds = (key: string) => boolean;

export class Ownership {
  readonly #run: Run;
  /** By node. One that is down keeps its keys, and one that has never run has none. */
  readonly #snapshots: { readonly atNs: number; readonly holds: readonly (Holds | undefined)[] }[] = [];

  constructor(run: Run) {
    this.#run = run;
  }

  /** Call it when a fault begins or ends. */
  remember(): void {
    const { world } = this.#run;
    if (world.protocol.holds === undefined) return;
    const holds = world.nodes.map(({ acting }, node): Holds | undefined => {
      // `acting` is the node's protocol with its state, and is undefined while the node is down.
      if (acting === undefined) return this.#snapshots.at(-1)?.holds[node];
      const state = { ...acting.state };
      return (key) => acting.protocol.holds?.(state, key) !== false;
    });
    this.#snapshots.push({ atNs: world.now, holds });
  }

  /** Whether the node is a replica of the key now. Without the protocol's `holds`, every node is. */
  holds(node: number, key: string): boolean {
    const { acting } = this.#run.world.nodes[node]!;
    return (acting ? acting.protocol.holds?.(acting.state, key) : this.#snapshots.at(-1)?.holds[node]?.(key)) !== false;
  }

  /** The last time after `sinceNs` at which the node was no replica of the key, or else `sinceNs`. */
  since(node: number, key: string, sinceNs: number): number {
    for (let at = this.#snapshots.length - 1; at >= 0 && this.#snapshots[at]!.atNs > sinceNs; at -= 1) {
      if (this.#snapshots[at]!.holds[node]?.(key) !== true) return this.#snapshots[at]!.atNs;
    }
    return sinceNs;
  }
}
