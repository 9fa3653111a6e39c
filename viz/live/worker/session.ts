/** Up to three clusters on one clock, which all receive the user's actions. */
import type { Registry } from "../../../sim/campaign/jobs/run-job.ts";
import { KEYS, type Action, type Exported, type Frame, type Recording, type Setup, type TimedAction } from "../wire.ts";
import { levelsOf } from "./checks.ts";
import { nodeViews } from "./nodes.ts";
import { ACTION_NS, checkRecording, MOST_ACTIONS } from "./recording.ts";
import { LiveError, LONGEST_NS, prepare } from "./setup.ts";
import { lacksLeader, Side } from "./side.ts";
import { stepsOf } from "./steps.ts";

/** A new session opens at the first whole second at which every cluster that elects a leader has one. */
const START = { stepNs: 1e9, latestNs: 15e9 };
/** Actions get round times, except those on a message or a timer, which may be due sooner. */
const ROUND_NS = 1e6;

export class LiveSession {
  key: string = KEYS[0];
  readonly #sides: readonly Side[];
  #actions: readonly TimedAction[];
  /** How many of the actions have been applied. */
  #applied = 0;
  #now = 0;
  #end = 0;

  /** Throws an InputError or a LiveError. */
  constructor(recording: Recording, registryOf: (setup: Setup) => Registry) {
    checkRecording(recording);
    const prepared = recording.setups.map((setup) => prepare(setup, registryOf(setup)));
    this.#sides = levelsOf(prepared).map((levels, at) => new Side(prepared[at]!, levels));
    this.#actions = recording.actions;
    this.#end = (recording.actions.at(-1)?.at ?? 0) + ACTION_NS;
    this.key = recording.actions.findLast((action) => action.type === "call")?.key ?? this.key;
    this.seek(recording.now ?? START.stepNs);
    const isStarting = () => this.#sides.some(({ cluster }) => lacksLeader(nodeViews(cluster, this.key)));
    while (recording.now === undefined && this.#now < START.latestNs && isStarting()) this.advance(START.stepNs);
  }

  advance(by: number): void {
    this.seek(this.#now + by);
  }

  /** To the next event of any side. */
  step(): void {
    const times = this.#sides.map(({ cluster }) => cluster.world.nextEventAt);
    this.seek(Math.min(...times, this.#actions[this.#applied]?.at ?? Infinity, this.#now + START.stepNs));
  }

  /** Later actions are kept, and happen again as time passes. If it throws, the session stays where it was. */
  seek(time: number): void {
    const [from, to] = [this.#now, Math.max(ACTION_NS, Math.round(time))];
    if (to > LONGEST_NS) throw new LiveError("the session has reached its limit of one simulated hour");
    if (to < from) this.#restart(to);
    try {
      this.#runTo(to);
    } catch (error) {
      this.#restart(from);
      this.#runTo(from);
      throw error;
    }
  }

  /** Discards the actions that came after this time before a rewind. */
  act(action: Action): void {
    if (this.#applied >= MOST_ACTIONS)
      throw new LiveError(`the session has reached its limit of ${MOST_ACTIONS} actions`);
    const grid = "side" in action ? ACTION_NS : ROUND_NS;
    const at = (Math.floor(this.#now / grid) + 1) * grid;
    this.#actions = [...this.#actions.slice(0, this.#applied), { ...action, at }];
    this.#end = this.#now;
    this.seek(at);
  }

  undo(): void {
    const last = this.#actions[this.#applied - 1];
    if (last === undefined) return;
    this.#actions = this.#actions.slice(0, this.#applied - 1);
    this.seek(last.at - 1);
    this.#end = this.#now;
  }

  frame(): Frame {
    const applied = this.#actions.slice(0, this.#applied);
    const sides = this.#sides.map((side) => side.view(this.key));
    const partition = applied.findLast((action) => action.type === "partition");
    const length = Math.max(...sides.map(({ nodes }) => nodes.length));
    const groups = Array.from({ length }, (_, slot) => partition?.groups[slot] ?? 0);
    const steps = stepsOf(applied, this.#sides);
    return { now: this.#now, end: this.#end, key: this.key, groups, sides, steps, actions: this.#actions };
  }

  export(): Exported[] {
    return this.#sides.map((side) => side.export());
  }

  #restart(until: number): void {
    for (const side of this.#sides) side.restart(until);
    [this.#applied, this.#now] = [0, 0];
  }

  #runTo(time: number): void {
    let to = time;
    for (let next; (next = this.#actions[this.#applied]) !== undefined && next.at <= to; this.#applied += 1) {
      for (const [side, { cluster }] of this.#sides.entries())
        if (!("side" in next) || next.side === side) cluster.apply(next);
      to = Math.max(to, next.at + ACTION_NS);
    }
    for (const { cluster } of this.#sides) cluster.advanceTo(to);
    this.#now = to;
    this.#end = Math.max(this.#end, to);
  }
}
