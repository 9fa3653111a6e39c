/** Decides whether some fault-free continuation of a state completes the open operations, or reaches the goal. */
import { Stream } from "../../kernel/stream.ts";
import { isGoalReached } from "../../runtime/goal.ts";
import { workOf, type Cluster } from "../cluster/cluster.ts";
import { isDown } from "../cluster/processes.ts";
import { declared } from "../refusal.ts";
import { VisitedSet } from "../search/visited.ts";
import { FaultFreeSteps, type ClusterState } from "./fault-free.ts";

/** `undecided`: no continuation was found, but there are too many to rule them all out. */
export type Prospect = "done" | "live" | "stuck" | "undecided";

/** Random walks find most continuations far sooner than a search does. */
const [WALKS, WALK_STEPS] = [20, 300];
/** How often a walk fires a timer although messages are in flight, which some protocols never run out of. */
const IMPATIENCE = 0.05;
/** The work, in transitions, that an exhaustive search from one state may take. */
const SEARCH_WORK = 300_000;
/** A step here allocates its state, unlike one of the main search. */
const STEP_WORK = 4;

export class Continuations {
  /** In transitions of the main search. */
  work = 0;
  /** The names of the operations that succeeded in a continuation. */
  readonly succeeded = new Set<string>();
  /** What limited the latest exhaustive search. */
  limits: Pick<FaultFreeSteps, "hasThrown" | "isOutOfOperations"> = { hasThrown: false, isOutOfOperations: false };
  readonly #cluster: Cluster;
  readonly #operations: number;
  readonly #steps: FaultFreeSteps;
  readonly #live = new VisitedSet();
  readonly #fingerprint = new Int32Array(2);
  readonly #random = new Stream("continuations");

  constructor(cluster: Cluster, operations: number) {
    this.#cluster = cluster;
    this.#operations = operations;
    this.#steps = new FaultFreeSteps(cluster, operations, "capped");
  }

  growthBytes(states: number): number {
    return this.#live.growthBytes(states);
  }

  prospectOf(words: Int32Array, length: number): Prospect {
    const state = this.#steps.stateOf(words, length);
    if (this.#isDone(state)) return "done";
    for (let walk = 0; walk < WALKS; walk += 1) if (this.#walk(state, walk > 0)) return "live";
    const steps = new FaultFreeSteps(this.#cluster, this.#operations, "capped");
    const capped = this.#search(steps, words, length);
    this.limits = steps;
    if (capped === "live") this.#live.add(...this.#fingerprintOf(this.#steps, state));
    if (capped !== "undecided") return capped;
    const persistent = this.#search(new FaultFreeSteps(this.#cluster, this.#operations, "persistent"), words, length);
    return persistent === "stuck" ? "stuck" : "undecided";
  }

  #isDone({ locals, history }: ClusterState): boolean {
    const { topology } = this.#cluster.setup;
    const goal = topology.protocol.explore?.goal;
    if (goal === undefined) return history.pending === 0;
    const nodes = locals.slice(0, topology.nodeCount).filter((local) => !isDown(local));
    const shown = new Map(nodes.map((local) => [topology.nameOf(local.endpoint), local.shown]));
    return declared("explore.goal", () => isGoalReached(goal, topology.founders, shown, history.pending));
  }

  #fingerprintOf(steps: FaultFreeSteps, state: ClusterState): [high: number, low: number] {
    this.work += STEP_WORK;
    steps.fingerprint(state, this.#fingerprint);
    return [this.#fingerprint[0] as number, this.#fingerprint[1] as number];
  }

  /** The first walk from each state delivers in one fixed order, so that it soon meets an earlier walk. */
  #walk(start: ClusterState, shuffles: boolean): boolean {
    const path: [number, number][] = [];
    for (let state: ClusterState | undefined = start; state !== undefined && path.length < WALK_STEPS;) {
      const fingerprint = this.#fingerprintOf(this.#steps, state);
      if (this.#live.has(...fingerprint) || this.#isDone(state)) {
        for (const name of state.history.succeeded) this.succeeded.add(name);
        for (const [high, low] of path) this.#live.add(high, low);
        return true;
      }
      path.push(fingerprint);
      state = this.#next(state, shuffles);
    }
    return false;
  }

  #next(state: ClusterState, shuffles: boolean): ClusterState | undefined {
    const immediate = this.#steps.immediate(state);
    const waits = immediate.length === 0 || (shuffles && this.#random.double() < IMPATIENCE);
    const delayed = waits ? this.#pick(this.#steps.delayed(state)) : undefined;
    const step = delayed ?? (shuffles ? this.#pick(immediate) : immediate[0]);
    return step && this.#pick(step());
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items.length < 2 ? items[0] : items[this.#random.below(items.length)];
  }

  #search(steps: FaultFreeSteps, words: Int32Array, length: number): Exclude<Prospect, "done"> {
    const limit = this.work + workOf(this.#cluster) + SEARCH_WORK;
    const visited = new VisitedSet();
    const queue = [steps.stateOf(words, length)];
    for (const state of queue) {
      if (this.work + workOf(this.#cluster) > limit) return "undecided";
      for (const next of steps.enabled(state).flatMap((step) => step())) {
        if (!visited.add(...this.#fingerprintOf(steps, next))) continue;
        if (this.#isDone(next)) return "live";
        queue.push(next);
      }
    }
    return steps.isIncomplete ? "undecided" : "stuck";
  }
}
