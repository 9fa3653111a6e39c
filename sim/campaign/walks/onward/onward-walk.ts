/**
 * One walk that goes on from an explicit schedule. It is a world that follows that schedule, and a list of further steps.
 *
 * A *move* is a step that the search wants. The walk adds the steps that make it fair, so that removing moves never
 * leaves a schedule that no real run could have:
 *
 * - a timer fires exactly when its delay has passed on its node's clock, so earlier timers and an `advance` precede it;
 * - on ordered links, a crash loses the messages that are in flight to and from the node.
 */
import { checkHistory } from "../../../observe/checks/rules/history-checks.ts";
import { HistoryLog } from "../../../run/logs.ts";
import { routesFor } from "../../../run/request-routes.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { outsiders } from "../../../world/endpoints.ts";
import { STEP_NS, type ScheduleStep } from "../../../world/schedule/step.ts";
import { World } from "../../../world/world.ts";

export interface OnwardSetup {
  readonly scenario: Scenario;
  /** The consistency levels that the history must have. */
  readonly levels: readonly string[];
  /** How far the clocks may advance. No message is then held for longer than the protocol assumes. */
  readonly horizonNs: number;
  readonly isOrdered: boolean;
  readonly mayCrash: boolean;
  allows(feature: string): boolean;
}

export interface DueTimer {
  readonly node: string;
  readonly name: string;
  readonly key: string;
  /** Negative if the written schedule has moved the clock past it. */
  readonly dueInNs: number;
}

export const NO_PICKS = { picks: [], syncs: 0 } as const;
const MAX_ADDED_STEPS = 400;
/** The states that the check of one history may explore. */
const HISTORY_BUDGET = 3_000;

export class OnwardWalk {
  readonly setup: OnwardSetup;
  readonly world: World;
  readonly history: HistoryLog;
  /** How many steps of the written schedule it has. */
  readonly prefixLength: number;
  /** Those steps, and then its own. */
  readonly steps: ScheduleStep[] = [];
  /** The moves that were possible. */
  readonly moves: ScheduleStep[] = [];
  /** The timers that are set, the earliest first. */
  timers: readonly DueTimer[] = [];
  /** By a node and the serial of one of its timers: what the node's clock will show when that is due. */
  readonly #dueTimes = new Map<string, number>();
  #advancedNs = 0;

  constructor(setup: OnwardSetup, prefixLength: number) {
    const { world, protocol, model } = setup.scenario;
    this.setup = setup;
    this.prefixLength = prefixLength;
    this.steps.push(...world.schedule!.slice(0, prefixLength));

    const config = { ...world, schedule: this.steps, duration: (prefixLength + 2 * MAX_ADDED_STEPS) * STEP_NS };
    this.history = new HistoryLog(config.nodes.length, outsiders(config), routesFor(model, config.nodes));
    this.world = new World(config, protocol, { sinks: [this.history], strict: false, recordsReads: false });

    // A timer's delay counts from the step that set it, so the timers are noted after each.
    for (let stepsDone = 0; stepsDone <= prefixLength; stepsDone += 1) {
      this.world.runUntil((stepsDone + 1) * STEP_NS - 1);
      this.#noteTimers();
    }
    // The world has now reached the time of the first added step.
    this.world.runUntil((prefixLength + 1) * STEP_NS);
    this.#fireTimersWithin(0);
  }

  get isOver(): boolean {
    return this.world.watch.violations.length > 0 || this.steps.length >= this.prefixLength + MAX_ADDED_STEPS;
  }

  /** The name of the first invariant or level that the walk violates. */
  get violatedCheck(): string | undefined {
    const { world, history, setup } = this;
    const isViolated = (consistency: string): boolean =>
      checkHistory(world, setup.scenario, history.events, { consistency, budget: HISTORY_BUDGET }).verdict === "fail";
    return world.watch.violations[0]?.invariant ?? setup.levels.find(isViolated);
  }

  #noteTimers(): void {
    const timers = this.world.topology.names.flatMap((node, index) => {
      if (this.world.processOf(index)?.isUp !== true) return [];

      const { timers: nodeTimers, clockNow } = this.world.simulated(index);
      return nodeTimers.map(({ name, key, serial, after }) => {
        const dueNs = this.#dueTimes.get(`${index} ${serial}`) ?? clockNow + after;
        this.#dueTimes.set(`${index} ${serial}`, dueNs);
        return { node, name, key, dueInNs: dueNs - clockNow };
      });
    });
    this.timers = timers.sort((a, b) => a.dueInNs - b.dueInNs);
  }

  /** False if the move is not possible now. */
  play(move: ScheduleStep): boolean {
    if (this.isOver || (move.type === "timer" && !this.#waitFor(move)) || !this.#take(move)) return false;

    this.moves.push(move);
    if (move.type === "crash" && this.setup.isOrdered) {
      this.#take({ type: "dropAll", from: move.node, to: "", ...NO_PICKS });
      this.#take({ type: "dropAll", from: "", to: move.node, ...NO_PICKS });
    }
    return true;
  }

  /** Lets time pass until a timer is due. The timers of `ctx.ask` only repeat a request, so they need no time. */
  #waitFor({ node, name, key }: Omit<DueTimer, "dueInNs">): boolean {
    const find = (): DueTimer | undefined =>
      this.timers.find((timer) => timer.node === node && timer.name === name && timer.key === key);
    const timer = find();
    if (timer === undefined) return true;
    if (this.#advancedNs + timer.dueInNs >= this.setup.horizonNs) return false;

    this.#fireTimersWithin(timer.dueInNs);
    // An earlier timer may have set it again.
    return !this.isOver && find()?.dueInNs === 0;
  }

  /** Advances the clocks, and fires each timer that is due before the end of that time. */
  #fireTimersWithin(lengthNs: number): void {
    const untilNs = this.#advancedNs + lengthNs;
    while (!this.isOver) {
      const [next] = this.timers;
      const leftNs = untilNs - this.#advancedNs;
      const byNs = Math.min(leftNs, next?.dueInNs ?? Infinity);
      if (byNs > 0) {
        this.#take({ type: "advance", byNs, node: undefined, ...NO_PICKS });
        this.#advancedNs += byNs;
      }
      if (byNs === leftNs) return;
      this.#take({ type: "timer", node: next!.node, name: next!.name, key: next!.key, ...NO_PICKS });
    }
  }

  /** An impossible step changes nothing, so it is left out. */
  #take(step: ScheduleStep): boolean {
    const stepper = this.world.stepper!;
    const index = this.steps.push(step) - 1;
    stepper.run(index);
    if (stepper.obstacles.delete(index)) {
      this.steps.pop();
      return false;
    }

    this.world.runUntil((index + 2) * STEP_NS);
    this.#noteTimers();
    return true;
  }
}
