/**
 * The `finish` step of an explicit schedule, which checks liveness: without further faults, the open operations must
 * complete, or the protocol's `explore.goal` must be reached, within a number of steps.
 *
 * Each step delivers a message or completes a sync, if one waits. Otherwise it fires a timer or lets a client retry.
 * Those take turns, so the continuation is fair: a timer that is set again at once cannot starve the others.
 */
import { isGoalReached } from "../../runtime/goal.ts";
import { isProgram } from "../../runtime/program.ts";
import { thrownInWords } from "../../runtime/thrown.ts";
import type { World } from "../world.ts";

export type FinishWorld = Pick<
  World,
  "clients" | "config" | "nodes" | "now" | "processOf" | "protocol" | "recorder" | "simulated" | "topology" | "watch"
>;

/** A timer or a retry. Its name stays the same for as long as it is possible. */
export interface DelayedAction {
  readonly name: string;
  readonly perform: () => void;
}

export class Finish {
  readonly #world: FinishWorld;
  /** By a delayed action's name: the step in which it was last taken. */
  readonly #lastTakenIn = new Map<string, number>();
  #steps = 0;
  #isOver = false;

  constructor(world: FinishWorld) {
    this.#world = world;
  }

  /**
   * `takeImmediate` delivers a message or completes a sync, and returns false if none waits. `askTimers` are the timers
   * of `ctx.ask`, which only the caller knows.
   */
  step(isLast: boolean, takeImmediate: () => boolean, askTimers: readonly DelayedAction[]): void {
    if (this.#isOver) return;

    const unmetGoal = this.#unmetGoal();
    if (unmetGoal === undefined) {
      this.#isOver = true;
      return;
    }
    if (isLast) return this.#reportStuck(`${unmetGoal} after ${this.#steps} fault-free steps`);

    this.#steps += 1;
    if (takeImmediate()) return;

    const next = this.#leastRecentlyTaken([...this.#retries(), ...this.#timers(), ...askTimers]);
    if (next === undefined) return this.#reportStuck(`${unmetGoal}, and no message is in flight and no timer is set`);
    this.#lastTakenIn.set(next.name, this.#steps);
    next.perform();
  }

  #leastRecentlyTaken(actions: DelayedAction[]): DelayedAction | undefined {
    const lastStepOf = ({ name }: DelayedAction): number => this.#lastTakenIn.get(name) ?? 0;
    return actions.sort((a, b) => lastStepOf(a) - lastStepOf(b))[0];
  }

  /** Each client with an open operation may retry it at each serving node. A client program has timers instead. */
  #retries(): DelayedAction[] {
    const { clients, protocol, topology } = this.#world;
    if (isProgram(protocol.client)) return [];
    const servingNodes = topology.serving(topology.founders.map((_, node) => node));

    const retries: DelayedAction[] = [];
    for (const client of clients) {
      if (client.requester.pending.length === 0) continue;
      for (const node of servingNodes) {
        retries.push({ name: `retry ${client.index} ${node}`, perform: () => client.retryNow(node) });
      }
    }
    return retries;
  }

  #timers(): DelayedAction[] {
    const timers: DelayedAction[] = [];
    for (const endpoint of this.#world.topology.names.keys()) {
      if (this.#world.processOf(endpoint)?.isUp !== true) continue;

      const node = this.#world.simulated(endpoint);
      for (const { name, key } of node.timers) {
        timers.push({ name: `${endpoint} ${name} ${key}`, perform: () => node.fireNow(name, key) });
      }
    }
    return timers;
  }

  /** What is left to achieve, as a clause. Undefined if nothing is. */
  #unmetGoal(): string | undefined {
    const { nodes, protocol, topology, watch, now, recorder } = this.#world;
    const openOperations = this.#openOperations();
    const goal = protocol.explore?.goal;
    if (goal === undefined) return openOperations.length === 0 ? undefined : `${openOperations[0]} has not completed`;

    const upNodes = nodes.filter(({ isUp }) => isUp);
    const states = new Map(upNodes.map((node) => [node.id, watch.look(node, recorder.events - 1, now)]));
    try {
      const isReached = isGoalReached(goal, topology.founders, states, openOperations.length);
      return isReached ? undefined : "the goal is not reached";
    } catch (error) {
      return `explore.goal threw ${thrownInWords(error)}`;
    }
  }

  /** Such as "c1's write". */
  #openOperations(): string[] {
    const { clients, topology } = this.#world;
    const open: string[] = [];
    for (const client of clients) {
      for (const { sequence, f } of client.requester.pending) {
        if (sequence > 0) open.push(`${topology.nameOf(client.index)}'s ${f}`);
      }
    }
    return open;
  }

  #reportStuck(problem: string): void {
    const { nodes, watch, now, recorder, topology } = this.#world;
    const isUp = (name: string): boolean => nodes[topology.endpoint(name)]?.isUp === true;
    const up = topology.founders.filter(isUp);
    const down = topology.founders.filter((name) => !isUp(name));

    const message = down.length === 0 ? problem : `with ${down.join(" and ")} down, ${problem}`;
    watch.onStuck({ message, nodes: up }, recorder.events - 1, now);
    this.#isOver = true;
  }
}
