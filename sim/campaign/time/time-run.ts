/** One run of the search for time, at any size. It has the cluster and the options of its seed's own run. */
import { Stream } from "../../kernel/stream.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { isProgram } from "../../runtime/program.ts";
import { loadFor } from "../../scenario/load.ts";
import { Dice } from "../../scenario/random/dice.ts";
import { ifValid, setupOf, type WatchedJob } from "../long-faults/scenarios.ts";
import { assumedLimitNs, LONG_TIMER } from "../long-faults/timers.ts";
import { assumedBounds, boundsClockError } from "../swarm/assumptions.ts";
import type { RunContext } from "../swarm/context.ts";
import type { Fields, SwarmData } from "../swarm/data.ts";
import { stageOf } from "../swarm/faults/stage.ts";
import { generateBase, generateRun, type Generation } from "../swarm/generate.ts";
import { generationOf, withMutant, type PlannedScenario } from "../swarm/plan.ts";
import type { RateStage } from "../swarm/workload/pace.ts";
import { during, LOAD, type LoadPeriod, type TimeEpisode } from "./episode.ts";
import { jumpEpisode } from "./jumps.ts";
import { pauseEpisode, SHORTEST_OUTAGE } from "./pauses.ts";

export type TimeFault = "pause" | "jump";

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** Each is a little above some common constants. */
const SIZES_MS = [30, 300, 2 * SECOND, 12 * SECOND, 90 * SECOND, 20 * MINUTE, 4 * HOUR, 36 * HOUR, 11 * DAY];
/** Virtual time ends after 104 days. That must hold the pauses of three episodes, or their six jumps. */
const LARGEST_MS = { pause: 33 * DAY, jump: 16 * DAY };
const MAX_EPISODES = 3;

/** In multiples of a duration that the protocol is known to have. */
const BEYOND = 1.25;
/** Of a duration with `weakens`, which an outage must not reach. */
const BELOW = 0.95;
const LEADER_SHARE = 0.7;
/** In timescales: the longest wait for the clocks to catch up after a jump, before liveness is checked. */
const LONGEST_CATCH_UP = 30;
/** Two clocks that swing in opposite directions change their difference by so many times the size. */
const SWING = 4;

/** A stale read must meet a new write on another node within one lease, which needs several clients and few keys. */
const PREFERRED = { clients: 3, keys: 2, target: "any", fifo: false, transactions: false };
/** One run in so many has the seed's own settings, because a guarantee may depend on one, such as having no retries. */
const OWN_SETTINGS_EVERY = 5;

export class TimeRun {
  /** From the smallest to the largest. Empty if the protocol's declarations rule the run out. */
  readonly sizesMs: readonly number[];
  readonly maxEpisodes: number;

  readonly #job: WatchedJob;
  readonly #fault: TimeFault;
  readonly #turn: number;
  readonly #generation: Generation;
  readonly #context: RunContext;
  readonly #base: SwarmData;
  /** The longest outage that the protocol's declarations allow. */
  readonly #longestOutageMs: number;
  /** How long a slow protocol waits before it serves, or 0. */
  readonly #startupMs: number;

  constructor(job: WatchedJob, fault: TimeFault, turn: number, startupMs = 0) {
    this.#job = job;
    this.#fault = fault;
    this.#turn = turn;
    this.#startupMs = startupMs;

    const prefers = turn % OWN_SETTINGS_EVERY === OWN_SETTINGS_EVERY - 1 ? {} : { ...PREFERRED, retry: "retry" };
    this.#generation = {
      ...generationOf(job.plan, job.protocols),
      stated: setupOf(job),
      defaultOptions: true,
      kind: "usual",
      tolerated: false,
      prefers: { ...prefers, clocks: fault === "jump" ? "faults only" : "accurate" },
      hasAllOperations: true,
      // An offset would add to a jump, and drift would grow to minutes during a pause.
      exact: ["clocks"],
    };
    ({ context: this.#context, base: this.#base } = generateBase(this.#generation, job.job.seed, 0));

    this.#longestOutageMs = longestOutageMs(this.#context);
    this.sizesMs = this.#isPossible() ? this.#sizesUpTo(this.#largestMs()) : [];
    // A node that has not caught up between two outages would see them as one of twice the length.
    this.maxEpisodes = this.#longestOutageMs === Infinity ? MAX_EPISODES : 1;
  }

  /** Undefined if the protocol rejects the scenario. */
  scenario(sizeMs: number, episodeCount: number, isQuick: boolean): PlannedScenario | undefined {
    const { plan, job } = this.#job;
    const { faults, load } = this.#schedule(sizeMs, episodeCount);

    // After a step back, a correct lease or hybrid clock makes all nodes wait for as long as the step.
    const catchUpMs = this.#fault === "jump" ? SWING * sizeMs : 0;
    const checksLiveness = this.#startupMs === 0 && catchUpMs <= LONGEST_CATCH_UP * this.#context.timescaleMs;
    const rest = checksLiveness ? [{ untilMs: load.at(-1)!.untilMs + catchUpMs, perMs: 0 }] : [];

    const change = { faults, load: stagesOf([...load, ...rest]), skipsLiveness: !checksLiveness, isQuick };
    return ifValid(() => {
      const generated = generateRun({ ...this.#generation, ...change }, job.seed);
      const text = JSON.stringify(withMutant(plan, generated.data));
      return { ...loadFor(this.#generation.protocol, text, plan.file, { overrides: job.overrides }), generated };
    });
  }

  #isPossible(): boolean {
    const { protocol, allows } = this.#context;
    // Clients with their own pace, or programs that cannot be paused, would work through the whole pause.
    const hasOwnPace = ["rate", "think", "script", "bursts"].some((key) => key in (this.#base.workload ?? {}));
    const canStopClients = !hasOwnPace && (!isProgram(protocol.client) || allows("clientFaults"));
    const canPause = canStopClients && allows("pause") && allows("longFaults");

    if (this.#startupMs > 0 && !(canPause && this.#startupMs < this.#longestOutageMs)) return false;
    if (this.#schedule(0, 0).load.at(-1)!.untilMs >= this.#faultsEndMs) return false;
    return this.#fault === "pause" ? canPause : allows("skew");
  }

  get #faultsEndMs(): number {
    return this.#context.plan.faultsEndMs ?? Infinity;
  }

  #largestMs(): number {
    const { timescaleMs } = this.#context;
    if (this.#fault === "pause") {
      // The episode ends one timescale after its outage.
      const roomMs = this.#faultsEndMs - this.#schedule(0, 0).load.at(-1)!.untilMs - timescaleMs;
      return Math.floor(Math.min(LARGEST_MS.pause, this.#longestOutageMs, roomMs));
    }

    const { clockErrorMs } = assumedBounds(this.#context);
    if (clockErrorMs !== Infinity) return Math.min(LARGEST_MS.jump, clockErrorMs);
    // To a node, a jump looks like an outage. Two clocks may differ by twice the size, and the cut adds to that.
    return Math.floor(Math.min(LARGEST_MS.jump, this.#longestOutageMs / 2 - LONG_TIMER * timescaleMs));
  }

  #sizesUpTo(largestMs: number): number[] {
    const smallestMs = this.#fault === "pause" ? SHORTEST_OUTAGE * this.#context.timescaleMs : 1;
    if (largestMs < smallestMs) return [];

    const knownMs = this.#knownMs().map((lengthMs) => lengthMs + smallestMs);
    const smaller = [...SIZES_MS, ...knownMs].filter((sizeMs) => sizeMs >= smallestMs && sizeMs < largestMs);
    return [...new Set(smaller)].sort((a, b) => a - b).concat(largestMs);
  }

  /** A little above each long timer and duration of the seed's own run. */
  #knownMs(): number[] {
    const delaysMs = this.#job.watched.timers.map(({ delayNs }) => delayNs / NS_PER_MS);
    const longMs = delaysMs.filter((delayMs) => delayMs > LONG_TIMER * this.#context.timescaleMs);
    return longMs.map((delayMs) => Math.ceil(BEYOND * delayMs));
  }

  /** The warm-up, and as many of the episodes as end in time. */
  #schedule(sizeMs: number, episodeCount: number): TimeEpisode {
    const context = this.#context;
    const { timescaleMs, plan, profile } = context;
    const dice = new Dice(new Stream(`${this.#job.job.seed}/time/${this.#fault}/${this.#turn}`));
    const stage = stageOf(context, this.#base, { from: 0, until: 0, dice }, []);

    // A slow protocol's wait after its boot passes in a pause too.
    const readyMs = this.#startupMs > 0 ? timescaleMs + this.#startupMs : 0;
    const faults: Fields[] = readyMs > 0 ? [{ ...during(timescaleMs, readyMs), pause: "all" }] : [];
    // A clock can be behind by only as much as the run has lasted.
    const isSwing = this.#fault === "jump" && boundsClockError(context);
    const headStartMs = isSwing ? Math.min(sizeMs, LONGEST_CATCH_UP * timescaleMs, this.#faultsEndMs / 4) : 0;
    const warmUpEndMs = Math.max(plan.faultsFromMs ?? 0, readyMs + headStartMs + dice.between(2.5, 3.5) * timescaleMs);
    const load: LoadPeriod[] = [
      { untilMs: readyMs, perMs: 0 },
      { untilMs: Math.ceil(warmUpEndMs), perMs: LOAD / timescaleMs },
    ];

    const aimsAtLeader = profile.hasLeader && dice.chance(LEADER_SHARE);
    const victims = dice.shuffle([...stage.scene.nodes, ...(stage.scene.programs ?? [])]).slice(0, episodeCount);
    for (const [index, victim] of victims.entries()) {
      const calmMs = index === 0 ? 0 : Math.ceil(dice.between(1.5, 2.5) * timescaleMs);
      const startMs = Math.ceil(load.at(-1)!.untilMs + calmMs);
      const setting = { context, stage, dice, turn: this.#turn, startMs, victim, aimsAtLeader };
      const episode =
        this.#fault === "pause"
          ? pauseEpisode(setting, sizeMs)
          : jumpEpisode(setting, sizeMs, { longestMs: this.#longestOutageMs, knownMs: this.#knownMs() });
      if (episode.load.at(-1)!.untilMs > this.#faultsEndMs) break;

      faults.push(...episode.faults);
      load.push({ untilMs: startMs, perMs: LOAD / timescaleMs }, ...episode.load);
    }
    return { faults, load };
  }
}

function longestOutageMs(context: RunContext): number {
  const { protocol, options, timescaleMs, allows } = context;
  const { outageMs } = assumedBounds(context);
  if (!allows("longFaults")) return Math.min(outageMs, LONG_TIMER * LONG_TIMER * timescaleMs);

  const limitMs = assumedLimitNs(protocol, options, timescaleMs) / NS_PER_MS;
  return limitMs < outageMs ? BELOW * limitMs : outageMs;
}

function stagesOf(load: readonly LoadPeriod[]): RateStage[] {
  const stages: RateStage[] = [];
  let fromMs = 0;
  for (const { untilMs, perMs } of load) {
    if (untilMs <= fromMs) continue;
    stages.push([untilMs - fromMs, perMs]);
    fromMs = untilMs;
  }
  return stages;
}
