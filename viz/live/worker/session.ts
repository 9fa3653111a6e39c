/**
 * A live session: up to three clusters ("sides") on one clock, which all receive the user's actions. The state at any
 * time follows from the setups and the actions, so a rewind restarts the clusters and applies the actions again.
 * The "story" is the list of actions and notable events that the page shows, and a `Step` is one of its lines.
 *
 * A side may continue a scenario, which plays until the "takeover": a set time, or the user's first action. A slot is a
 * node's position in every side, and a twin is a second node with the same identity.
 */
import type { Registry } from "../../../sim/scenario/load.ts";
import {
  KEYS,
  type Action,
  type Exported,
  type Frame,
  type Recording,
  type Setup,
  type Step,
  type TimedAction,
} from "../wire.ts";
import { actionText } from "./action-text.ts";
import { misfitOf } from "./arguments.ts";
import { levelsOf } from "./consistency.ts";
import { shownViews } from "./clients.ts";
import type { LiveCluster } from "./cluster.ts";
import { controlsOf } from "./controls.ts";
import { explained } from "./explainer.ts";
import { cutsOf, groupsOf } from "./network.ts";
import { nodeViews } from "./nodes.ts";
import { ACTION_NS, checkRecording, MOST_ACTIONS } from "./recording.ts";
import { LiveError, prepare, type Prepared } from "./setup.ts";
import { lacksLeader, Side } from "./side.ts";
import { stepsOf } from "./steps.ts";

/** A new session opens at the first whole second at which every cluster that elects a leader has one. */
const START = { stepNs: 1e9, latestNs: 15e9 };
/** Actions get round times, except those on a message or a timer, which may be due sooner. */
const ROUND_NS = 1e6;
/** A scenario opens this long before its first step. */
const LEAD_NS = 20e6;
/** How far to look for the story's next step. Kafka's session timeout is 45 s. */
const HORIZON = { ns: 60e9, events: 150_000 };
/** The limits on the scenario's keys that the user can select, and on the later steps that are listed. */
const MOST_KEYS = 20;
const MOST_LATER = 30;

export class LiveSession {
  key: string = KEYS[0];
  readonly #keys: readonly string[];
  readonly #build: (twins: readonly number[]) => Side[];
  #sides: readonly Side[];
  /** The slots that have a twin in `#sides`. */
  #twins: readonly number[] = [];
  /** The story at the latest time that was shown, which a rewind keeps. */
  #furthest: { readonly now: number; readonly steps: readonly Step[] } = { now: 0, steps: [] };
  #actions: readonly TimedAction[];
  /** How many of the actions have been applied. */
  #applied = 0;
  /** The current virtual time, and the latest that the session has reached. They differ after a rewind. */
  #now = 0;
  #end = 0;

  /** Throws an InputError or a LiveError. */
  constructor(recording: Recording, registryOf: (setup: Setup) => Registry) {
    checkRecording(recording);
    this.#build = (twins) => {
      const prepared = recording.setups.map((setup) => prepare(setup, registryOf(setup), twins));
      return levelsOf(prepared).map((levels, at) => new Side(prepared[at]!, levels));
    };
    this.#sides = this.#build([]);

    // The sides that continue a scenario.
    const scenarioSides = this.clusters
      .map(({ prepared }) => prepared)
      .filter(({ takeoverNs }) => takeoverNs !== undefined);
    this.#actions = recording.actions;
    this.#end = (recording.actions.at(-1)?.at ?? 0) + ACTION_NS;

    const calledKeys = recording.actions.flatMap((action) => (action.type === "call" ? [action.key] : []));
    const scenarioKeys = [...new Set(scenarioSides.flatMap(keysOf))].slice(0, MOST_KEYS);
    this.#keys = [...new Set([...scenarioKeys, ...KEYS, ...calledKeys])];
    this.key = this.#keys.find((key) => key === recording.key) ?? calledKeys.at(-1) ?? this.#keys[0]!;

    const openingNs = scenarioSides.length === 0 ? START.stepNs : Math.min(...scenarioSides.map(openingOf));
    this.seek(recording.now ?? openingNs);
    if (scenarioSides.length > 0 || recording.now !== undefined) return;

    const isStarting = () => this.#sides.some(({ cluster }) => lacksLeader(nodeViews(cluster, this.key)));
    while (this.#now < START.latestNs && isStarting()) this.advance(START.stepNs);
  }

  get clusters(): LiveCluster[] {
    return this.#sides.map(({ cluster }) => cluster);
  }

  get #limitNs(): number {
    return Math.min(...this.clusters.map(({ world }) => world.config.duration));
  }

  advance(by: number): void {
    this.seek(this.#now + by);
  }

  /** Advances to the next event of any side, or to the next action, but by no more than a second. */
  step(): void {
    const count = (): number => this.clusters.reduce((sum, { world }) => sum + world.events, this.#applied);
    const before = count();
    const limit = this.#now + START.stepNs;
    while (count() === before && this.#now < limit) {
      const times = this.clusters.map(({ world }) => world.nextEventAt);
      this.seek(Math.min(...times, this.#actions[this.#applied]?.at ?? Infinity, limit));
    }
  }

  /**
   * Advances to the story's next step, or the next result of a call. If there is none within the horizon, the session
   * stays where it is, and this returns how far it looked.
   */
  skip(): number | undefined {
    const from = this.#now;
    const end = this.#end;
    const limit = Math.min(this.#limitNs, from + HORIZON.ns);
    const events = (): number => Math.max(...this.clusters.map(({ world }) => world.events));
    const eventLimit = events() + HORIZON.events;

    // Run ahead in growing strides until something has happened.
    let next = Infinity;
    while (next === Infinity && this.#now < limit && events() < eventLimit) {
      this.seek(Math.min(limit, this.#now + Math.max(5 * ROUND_NS, (this.#now - from) / 4)));
      const calls = this.clusters.flatMap((cluster) => [...cluster.scripted, ...cluster.calls.values()]);
      const times = [
        ...this.#story().steps.map(({ at }) => at),
        ...calls.map(({ completion }) => completion?.time ?? 0),
      ];
      next = Math.min(...times.filter((time) => time > from));
    }
    // Rewind to just before that step, and then cross it with `explained`, which records the handler calls.
    const searchedNs = this.#now - from;
    this.seek(next === Infinity ? from : next - 1);
    if (next !== Infinity) explained(this.clusters, () => this.seek(Math.max(next, this.#now)));
    this.#end = Math.max(end, this.#now);
    return next === Infinity ? searchedNs : undefined;
  }

  /**
   * Moves to a time, forwards or backwards. Later actions are kept, and happen again as time passes. If it throws, the
   * session stays where it was.
   */
  seek(time: number): void {
    const from = this.#now;
    const to = Math.max(ACTION_NS, Math.round(time));
    if (to > this.#limitNs) throw new LiveError("the session has reached its limit of one simulated hour");
    if (to < from) this.#restart(to);
    try {
      this.#runTo(to);
    } catch (error) {
      this.#restart(from);
      this.#runTo(from);
      throw error;
    }
  }

  /** Applies a new action. After a rewind, this discards the actions that came later. */
  act(action: Action): void {
    if (this.#applied >= MOST_ACTIONS) {
      throw new LiveError(`the session has reached its limit of ${MOST_ACTIONS} actions`);
    }
    if (action.type === "call") {
      // A call is refused only if every cluster that has the operation rejects its argument.
      const supporting = this.clusters.filter(({ prepared }) => prepared.operations.includes(action.f));
      const misfits = supporting.map((cluster) => misfitOf(cluster, action));
      if (misfits.length > 0 && !misfits.includes(undefined)) throw new LiveError(misfits[0]);
    }

    // An action with a `side` is on a message or a timer of that cluster. `ACTION_NS` (1 µs) is how long an action
    // takes.
    const grid = "side" in action ? ACTION_NS : ROUND_NS;
    const at = (Math.floor(this.#now / grid) + 1) * grid;
    const before = this.#actions;
    this.#actions = [...before.slice(0, this.#applied), { ...action, at }];
    try {
      this.seek(at);
    } catch (error) {
      this.#actions = before;
      throw error;
    }
    this.#end = this.#now;
    this.#furthest = { now: 0, steps: [] };
  }

  /** All that the page shows at the current time. */
  frame(): Frame {
    const { clusters, key } = this;
    const now = this.#now;
    const actions = this.#actions;
    const { views, steps } = this.#story();
    const groups = groupsOf(clusters, actions.slice(0, this.#applied));
    const sides = views.map((view, at) => ({
      ...view,
      clients: shownViews(clusters[at]!, view.clients),
      cuts: cutsOf(clusters[at]!, groups),
    }));
    if (now >= this.#furthest.now) this.#furthest = { now, steps };

    const takeoverTimes = clusters.flatMap(({ prepared }) => prepared.takeoverNs ?? []);
    const takeover =
      takeoverTimes.length === 0 ? undefined : Math.min(...takeoverTimes, (actions[0]?.at ?? Infinity) - 1);
    const end = Math.max(this.#end, takeover ?? 0);
    const controls = clusters.map((cluster) => controlsOf(cluster, key));
    return {
      now,
      end,
      key,
      keys: this.#keys,
      controls,
      groups,
      sides,
      steps,
      later: this.#laterSteps(),
      takeover,
      actions,
    };
  }

  /** The sides' views and the story's steps. The views come first, because they update the checks that steps read. */
  #story() {
    const views = this.#sides.map((side) => side.view(this.key));
    return { views, steps: stepsOf(this.#actions.slice(0, this.#applied), this.#sides) };
  }

  /**
   * The steps that lie ahead after a rewind. For a time that was never shown, as when a shared session opens in the
   * middle, only the user's actions are known.
   */
  #laterSteps(): Step[] {
    const seen = this.#furthest.steps.filter(({ at }) => at > this.#now);
    const nameOf = (slot: number) => this.clusters.map((cluster) => cluster.nodeAt(slot)).find(Boolean) ?? "a twin";
    const unseen = this.#actions
      .slice(this.#applied, this.#applied + MOST_LATER)
      .filter((action) => !seen.some(({ at }) => at === action.at))
      .map((action): Step => ({ at: action.at, kind: "action", text: actionText(action, nameOf) }));
    return [...seen, ...unseen].toSorted((a, b) => a.at - b.at).slice(0, MOST_LATER);
  }

  export(): Exported[] {
    return this.#sides.map((side) => side.export());
  }

  #restart(until: number): void {
    for (const side of this.#sides) side.restart(until);
    this.#applied = 0;
    this.#now = 0;
  }

  /**
   * Applies the actions up to this time. A world must know its twins from the start, so a new twin rebuilds the
   * sides.
   */
  #runTo(time: number): void {
    const twins = this.#actions.flatMap((action) => (action.type === "twin" && action.at <= time ? [action.slot] : []));
    if (twins.join() !== this.#twins.join()) {
      this.#sides = this.#build(twins);
      this.#twins = twins;
      this.#applied = 0;
    }
    let to = time;

    for (; this.#applied < this.#actions.length; this.#applied += 1) {
      const next = this.#actions[this.#applied]!;
      if (next.at > to) break;
      // The first action ends the scenario's own workload and faults, even before the planned takeover.
      for (const { playback } of this.clusters) playback.takeoverNs = Math.min(playback.takeoverNs, next.at - 1);
      for (const [side, { cluster }] of this.#sides.entries()) {
        if (!("side" in next) || next.side === side) cluster.apply(next);
      }
      to = Math.max(to, next.at + ACTION_NS);
    }

    for (const { cluster } of this.#sides) cluster.advanceTo(to);
    this.#now = to;
    this.#end = Math.max(this.#end, to);
  }
}

/** The keys that a scenario's workload uses. */
function keysOf({ scenario }: Prepared): string[] {
  const { script, keys } = scenario.world.workload;
  const scripted = script?.flatMap(({ key, steps }) => steps?.map((step) => step[1]) ?? key);
  return scripted ?? Array.from({ length: Math.min(keys.count, MOST_KEYS) }, (_, at) => `k${at + 1}`);
}

/** The time at which a scenario opens: just before its first fault or scripted operation. */
function openingOf({ scenario: { world }, takeoverNs }: Prepared): number {
  const faults = world.faults.map(({ start }) => {
    if (start.type === "at") return start.at[0];
    return start.between?.[0] ?? 0;
  });
  const first = Math.min(...faults, world.workload.script?.[0]?.at ?? Infinity);
  return Math.min(takeoverNs!, first === Infinity ? START.stepNs : first - LEAD_NS);
}
