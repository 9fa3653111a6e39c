/** The `finish` step of a schedule: a fair, fault-free continuation that must complete the open operations. */
import { isGoalReached } from "../../runtime/goal.ts";
import { isProgram } from "../../runtime/program.ts";
import { thrownInWords } from "../../runtime/thrown.ts";
import type { World } from "../world.ts";

export type FinishWorld = Pick<
  World,
  "clients" | "config" | "nodes" | "now" | "processOf" | "protocol" | "recorder" | "simulated" | "topology" | "watch"
>;

/** Something that happens only after a wait, by a name that stays the same for as long as it is possible. */
export type Delayed = readonly [name: string, perform: () => void];

export class Finish {
  readonly #world: FinishWorld;
  /** By name: the step in which it was last taken. */
  readonly #taken = new Map<string, number>();
  #steps = 0;
  #isOver = false;

  constructor(world: FinishWorld) {
    this.#world = world;
  }

  /** `immediate` delivers a message or completes a sync, if one waits. Otherwise timers and retries take turns. */
  step(isLast: boolean, immediate: () => boolean, askTimers: readonly Delayed[]): void {
    if (this.#isOver) return;
    const missing = this.#missing();
    this.#isOver = missing === undefined;
    if (missing === undefined) return;
    if (isLast) return this.#report(`${missing} after ${this.#steps} fault-free steps`);
    this.#steps += 1;
    if (immediate()) return;
    const lastTaken = ([name]: Delayed): number => this.#taken.get(name) ?? 0;
    const [next] = [...this.#retries(), ...this.#timers(), ...askTimers].sort((a, b) => lastTaken(a) - lastTaken(b));
    if (next === undefined) return this.#report(`${missing}, and no message is in flight and no timer is set`);
    this.#taken.set(next[0], this.#steps);
    next[1]();
  }

  #retries(): Delayed[] {
    const { clients, protocol, topology } = this.#world;
    if (isProgram(protocol.client)) return [];
    const nodes = topology.serving(topology.founders.map((_, node) => node));
    return clients
      .filter(({ requester }) => [...requester.pending].length > 0)
      .flatMap((client) =>
        nodes.map((node): Delayed => [`retry ${client.index} ${node}`, () => client.retryNow(node)]),
      );
  }

  #timers(): Delayed[] {
    return this.#world.topology.names.flatMap((_, endpoint) => {
      if (this.#world.processOf(endpoint)?.isUp !== true) return [];
      const node = this.#world.simulated(endpoint);
      return node.timers.map(({ name, key }): Delayed => [`${endpoint} ${name} ${key}`, () => node.fireNow(name, key)]);
    });
  }

  /** Undefined once there is nothing left to achieve. */
  #missing(): string | undefined {
    const { clients, nodes, protocol, topology, watch, now, recorder } = this.#world;
    const open = clients.flatMap(({ index, requester }) =>
      [...requester.pending].filter(({ sequence }) => sequence > 0).map(({ f }) => `${topology.nameOf(index)}'s ${f}`),
    );
    const goal = protocol.explore?.goal;
    if (goal === undefined) return open.length === 0 ? undefined : `${open[0]} has not completed`;
    const up = nodes.filter(({ isUp }) => isUp);
    const shown = new Map(up.map((node) => [node.id, watch.look(node, recorder.events - 1, now)]));
    try {
      return isGoalReached(goal, topology.founders, shown, open.length) ? undefined : "the goal is not reached";
    } catch (error) {
      return `explore.goal threw ${thrownInWords(error)}`;
    }
  }

  #report(what: string): void {
    const { nodes, watch, now, recorder, topology } = this.#world;
    const isDown = (name: string): boolean => nodes[topology.endpoint(name)]?.isUp !== true;
    const down = topology.founders.filter(isDown);
    const message = down.length === 0 ? what : `with ${down.join(" and ")} down, ${what}`;
    watch.onStuck({ message, nodes: topology.founders.filter((name) => !isDown(name)) }, recorder.events - 1, now);
    this.#isOver = true;
  }
}
