/**
 * Rolling deploys and restarts. A rollout replaces one node at a time:
 *
 *     stop the node ──▶ poll until its process has ended ──▶ move it, if asked ──▶ wait the interval ──▶ the next node
 *
 * The node restarts as after any exit, and then reads what is recorded here. Each step is a scheduled event that carries
 * the rest of the rollout.
 */
import { increment } from "../../data/maps.ts";
import { ms } from "../../kernel/time.ts";
import type { WorldEvent } from "../event.ts";
import type { SimulatedNode } from "./simulated-node.ts";

export interface Rollout {
  /** The nodes that have yet to be replaced. */
  readonly nodes: readonly number[];
  /** The node that is being replaced. */
  readonly previous?: number | undefined;
  /** The new code. Undefined for a rolling restart. */
  readonly entry: string | undefined;
  readonly graceNs: number;
  readonly intervalNs: number;
  /** Whether each node gets a new address, and whether a container keeps the files outside its volumes. */
  readonly moves?: boolean;
  readonly keepsFiles?: boolean;
  /** Set for a preset, whose nodes may end without an exit. */
  readonly restartsAtOnce?: boolean;
}

interface RolloutWorld {
  readonly config: { readonly nodes: readonly string[] };
  simulated(index: number): SimulatedNode;
  schedule(after: number, event: WorldEvent): number;
}

type StopGracefully = (node: number, graceNs: number, fault: number, cause: number) => void;

/** How often to check whether something is over, such as the old process of a deploy. */
export const POLL_NS = ms(50);
/** A node stays down this long before it moves, so its last packets still come from its old address. */
const MOVE_NS = ms(500);

export class Rollouts {
  inProgress = 0;
  /** By node: the code that was deployed last, and how often its container was replaced. */
  readonly entries = new Map<number, string>();
  readonly replacements = new Map<number, number>();
  /** By the node's name: how often it got a new address. */
  readonly moves = new Map<string, number>();
  readonly #world: RolloutWorld;
  readonly #stop: StopGracefully;

  constructor(world: RolloutWorld, stop: StopGracefully) {
    this.#world = world;
    this.#stop = stop;
  }

  begin(rollout: Rollout, fault: number, cause: number): void {
    this.inProgress += 1;
    this.advance(rollout, fault, cause);
  }

  advance(rollout: Rollout, fault: number, cause: number): void {
    if (rollout.previous !== undefined) return this.#awaitExit(rollout.previous, rollout, fault, cause);

    const [next, ...rest] = rollout.nodes;
    if (next === undefined) {
      this.inProgress -= 1;
      return;
    }
    this.#replace(next, rollout, fault, cause);
    this.#advanceAfter(POLL_NS, { ...rollout, nodes: rest, previous: next }, fault, cause);
  }

  #replace(node: number, rollout: Rollout, fault: number, cause: number): void {
    const target = this.#world.simulated(node);
    if (rollout.entry !== undefined) this.entries.set(node, rollout.entry);
    if (rollout.moves) target.holdAfterExit(fault);
    if (!rollout.keepsFiles) increment(this.replacements, node);

    const wasUp = target.isUp;
    this.#stop(node, rollout.graceNs, fault, cause);

    // A preset's node with no work left ends at once, and no exit of a process restarts it.
    const hasEndedAtOnce = wasUp && !target.isUp;
    if (hasEndedAtOnce && rollout.restartsAtOnce) {
      target.holdAfterExit(fault);
      target.releaseDown(fault);
    }
  }

  #awaitExit(node: number, rollout: Rollout, fault: number, cause: number): void {
    if (this.#world.simulated(node).isStopping) return this.#advanceAfter(POLL_NS, rollout, fault, cause);

    let waitNs = rollout.nodes.length === 0 ? 0 : rollout.intervalNs;
    if (rollout.moves) {
      this.#world.schedule(MOVE_NS, { type: "supervise", step: "move", node, fault, cause });
      waitNs += MOVE_NS;
    }
    this.#advanceAfter(waitNs, { ...rollout, previous: undefined }, fault, cause);
  }

  /** Starts the node at a new address. */
  move(node: number, fault: number): void {
    const name = this.#world.config.nodes[node]!;
    const target = this.#world.simulated(node);

    // A `restart` may have started it already, at its old address.
    if (!target.isUp) increment(this.moves, name);
    target.releaseDown(fault);
  }

  #advanceAfter(waitNs: number, rollout: Rollout, fault: number, cause: number): void {
    this.#world.schedule(waitNs, { type: "supervise", step: "deploy", rollout, fault, cause });
  }
}
