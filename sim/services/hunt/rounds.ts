/**
 * Patterns for a cluster, in rounds. Each round has one victim, at which it also aims the test's `actions` and bursts of
 * operations. A run uses few kinds of each, because a restart or an opposite action would undo what the others led to.
 */
import { time, type Fields } from "../../campaign/swarm/data.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import { VICTIM } from "../../world/faults/victim.ts";
import { starts, subsetOf, timed, triggered, type Pattern, type Stage } from "./stage.ts";

const probabilities = {
  /** That a run may restart instances, has latency on all links, and ends with an action for every instance. */
  restarts: 0.5,
  latency: 0.3,
  lastActions: 0.7,
  /** That a run has bursts, and faults at changes of state. */
  bursts: 0.6,
  reactions: 0.5,
  /** That the leader fails during a follower's outage, and that another fault follows an outage at once. */
  overlap: 0.6,
  sequel: 0.4,
  /** That a round has an action or a burst at each of the moments that suit it. */
  duringOutage: 0.85,
  atMoment: 0.35,
};
/** The election timeout is not known, so runs divide the window into rounds of different lengths. */
const ROUND_COUNTS = [1, 2, 2, 3, 3, 4, 6];
const SHORTEST_ROUND_MS = 600;
const LAST_ACTIONS_SHARE = 0.1;
const LAG_STEPS = 6;

/** The faults that take an instance out, by their weights. */
const OUTAGES = { isolate: 5, pause: 2, mute: 1, deaf: 1, oneLink: 1, clog: 1, diskStall: 1 };
const OUTAGES_WITH_RESTART = { kill: 3, crash: 4, stop: 1, diskError: 5 };
/** Those for an instance whose state has just changed. */
const REACTIONS = { isolate: 2, pause: 1, hold: 1, diskStall: 2, stall: 4 };
const REACTIONS_WITH_RESTART = { kill: 3, crash: 6 };

type Way = keyof (typeof OUTAGES & typeof OUTAGES_WITH_RESTART & typeof REACTIONS);

/** `from` and `until` are those of the round, and its outage lasts from `start` to `end`. */
interface Round extends Stage {
  readonly start: number;
  readonly end: number;
}

function someWays({ dice, members, programs, failsSyncs }: Stage, weights: { [One in Way]?: number }): Way[] {
  const isReal = members.every((one) => programs.includes(one));
  const isPossible = (way: string): boolean =>
    way === "diskError" ? failsSyncs === true : isReal || (way !== "stall" && way !== "diskStall");
  const usable = Object.entries(weights).flatMap(([item, weight]) => (isPossible(item) ? { item, weight } : []));
  return Array.from({ length: dice.whole(1, 3) }, () => dice.weigh(usable) as Way);
}

function faultOf(way: Way, target: string, dice: Dice): Fields {
  if (way === "mute") return { block: { from: target, to: "rest" } };
  if (way === "deaf") return { block: { from: "rest", to: target } };
  if (way === "oneLink") return { block: { from: target, to: "random" } };
  if (way === "stall") return { stall: target, call: dice.whole(1, dice.pick([4, 8, 16])) };
  if (way === "diskError") return { diskError: target, pages: "dirty", rate: dice.pick(["20%", "50%"]) };
  return { [way]: target };
}

const perhaps = (dice: Dice, probability: number, faults: Fields[]): Fields[] =>
  dice.chance(probability) ? faults : [];

const leaderOf = ({ hasLeader, members, dice }: Stage): string => (hasLeader ? "leader" : dice.pick(members));

function roundsOf(stage: Stage, counts: readonly number[]): Round[] {
  const { dice } = stage;
  const window = stage.until - stage.from;
  const count = dice.pick(counts.filter((one) => one === 1 || window / one >= SHORTEST_ROUND_MS));
  const length = Math.floor(window / count);
  return Array.from({ length: count }, (_, nth) => {
    const from = stage.from + nth * length;
    const start = from + Math.ceil(length * dice.between(0.03, 0.12));
    return { ...stage, from, until: from + length, start, end: start + Math.floor(length * dice.between(0.4, 0.75)) };
  });
}

/** Just before the outage, which then interrupts it; during the outage; after it; and at a change of state. */
function actionsIn(round: Round, run: string): Fields[] {
  const { dice, members, events = [], from, start, end, until } = round;
  const series = (first: number, last: number, most: number, targets: readonly string[]): Fields[] =>
    starts({ ...round, from: first, until: last }, 150, most).map((at) => ({
      at: time(at),
      action: dice.pick(targets),
      run,
    }));
  const leader = leaderOf(round);
  const aim = dice.pick([[VICTIM], [VICTIM], [VICTIM, VICTIM, leader], [VICTIM, leader], [leader], members]);
  const atEvent = dice.some(events, 1).flatMap((when) => {
    const trigger = { when, from: start, after: dice.pick([0, 0, 5, 50]) };
    return triggered(round, trigger, 0, { action: dice.pick(["emitter", VICTIM]), run });
  });
  const before = { at: time(Math.max(from, start - dice.pick([1, 3, 10, 30]))), action: dice.pick(members), run };
  return [
    ...perhaps(dice, probabilities.atMoment, [before]),
    ...perhaps(dice, probabilities.duringOutage, series(start + 1, end, dice.pick([2, 6, 12]), aim)),
    ...perhaps(dice, probabilities.atMoment, series(end, until, 2, [VICTIM, ...members])),
    ...perhaps(dice, probabilities.atMoment, atEvent),
  ];
}

/** A leader cannot commit what it accepts as its outage starts, and may not know at the end that it was deposed. */
function burstsIn(round: Round, isLeader: boolean): Fields[] {
  const { dice, events = [], start, end } = round;
  const burst = (load: string, sizes: readonly number[]): Fields => ({ load, operations: dice.pick(sizes) });
  const atEvent = dice.some(events, 1).flatMap((when) => {
    const item = burst(dice.pick(["emitter", VICTIM]), [6, 12]);
    return triggered(round, { when, from: start }, dice.pick([0, 50, 200]), item);
  });
  const first = timed(round, start + 1, 50, burst(isLeader ? VICTIM : leaderOf(round), [10, 20, 40]));
  return [
    ...perhaps(dice, isLeader ? probabilities.duringOutage : probabilities.atMoment, first),
    ...perhaps(dice, probabilities.atMoment, timed(round, end - 10, dice.pick([20, 200]), burst(VICTIM, [6, 12]))),
    ...perhaps(dice, probabilities.atMoment, atEvent),
  ];
}

/** One follower misses several terms. */
function leaderChanges(round: Round, ways: readonly Way[]): Fields[] {
  const { dice, start, end } = round;
  const later = { ...round, from: Math.floor(start + (end - start) * dice.between(0.2, 0.5)), until: end };
  const times = starts(later, SHORTEST_ROUND_MS, dice.whole(1, 3));
  const length = ((end - later.from) / times.length) * dice.between(0.2, 0.6);
  return times.flatMap((at) => timed(later, at, length, faultOf(dice.pick(ways), leaderOf(round), dice)));
}

/** While the victim catches up, the leader fails, or a restart shows what the disks really have. */
function sequelOf(round: Round, way: Way, mayRestart: boolean): Fields[] {
  const { dice, members, end, until } = round;
  const at = end + dice.pick([5, 30, (until - end) * dice.between(0, 0.6)]);
  const restart = (target: unknown): Fields[] => timed(round, at, 20, { [dice.pick(["kill", "crash"])]: target });
  if (way === "diskError") return restart(VICTIM);
  if (!dice.chance(probabilities.sequel)) return [];
  if (mayRestart) return restart(dice.pick([VICTIM, VICTIM, leaderOf(round), members]));
  return timed(round, at, until - at, faultOf(way, leaderOf(round), dice));
}

function reactionsIn(round: Round, ways: readonly Way[], until: number): Fields[] {
  const { dice, events = [], start, end } = round;
  return dice.some(events, 2).flatMap((when) => {
    const way = dice.pick(ways);
    const isRestart = way in REACTIONS_WITH_RESTART;
    const trigger = { when, from: dice.pick([start, start, end]), after: isRestart ? dice.pick([0, 0, 2, 10, 50]) : 0 };
    const length = isRestart ? dice.pick([20, 20, (end - start) / 2]) : (end - start) * dice.between(0.4, 1.2);
    return triggered({ ...round, until }, trigger, length, faultOf(way, "emitter", dice));
  });
}

/** Damage may show only once an instance leads, or takes a snapshot. */
function lastActions(stage: Stage, names: readonly string[]): Fields[] {
  const { dice, members, from, until } = stage;
  const calls = dice.shuffle(names).flatMap((run) => dice.shuffle(members).map((action) => ({ action, run })));
  return calls.map((call, nth) => ({ at: time(Math.floor(from + ((until - from) * nth) / calls.length)), ...call }));
}

export const outageRounds: Pattern = (stage) => {
  const { dice, members, hasLeader, actions = [], from, until } = stage;
  const mayRestart = dice.chance(probabilities.restarts);
  const ways = someWays(stage, { ...OUTAGES, ...(mayRestart && OUTAGES_WITH_RESTART) });
  const reactions = someWays(stage, { ...REACTIONS, ...(mayRestart && REACTIONS_WITH_RESTART) });
  const names = subsetOf(actions, dice);
  const [hasBursts, hasReactions] = [dice.chance(probabilities.bursts), dice.chance(probabilities.reactions)];
  const hasLastActions = names.length > 0 && dice.chance(probabilities.lastActions);
  const last = until - (hasLastActions ? Math.floor(LAST_ACTIONS_SHARE * (until - from)) : 0);
  const faults = roundsOf({ ...stage, until: last }, ROUND_COUNTS).flatMap((round) => {
    const [way, target] = [dice.pick(ways), dice.pick(hasLeader ? ["leader", "follower"] : members)];
    return [
      ...timed(round, round.start, round.end - round.start, faultOf(way, target, dice)),
      ...(target === "follower" ? perhaps(dice, probabilities.overlap, leaderChanges(round, ways)) : []),
      ...names.flatMap((name) => actionsIn(round, name)),
      ...(hasBursts && stage.takesLoad ? burstsIn(round, target !== "follower") : []),
      ...(hasReactions ? reactionsIn(round, reactions, last) : []),
      ...sequelOf(round, way, mayRestart),
    ];
  });
  const latency = timed(stage, from, until, { slow: { nodes: members, by: dice.pick(["5ms", "20ms"]) } });
  return [
    ...perhaps(dice, probabilities.latency, latency),
    ...faults,
    ...(hasLastActions ? lastActions({ ...stage, from: last }, names) : []),
  ];
};

/**
 * The leader's links slow down in steps too small to cause an election, as when queues fill. Requests are retried before
 * their replies arrive. Then the followers stop hearing it and elect another, while it still gets their old replies.
 */
export const laggingLeader: Pattern = (stage) =>
  roundsOf(stage, [1, 1, 2]).flatMap((round) => {
    const { dice, start, until, members } = round;
    const lag = (until - start) * dice.between(0.12, 0.28);
    const step = Math.ceil(lag / LAG_STEPS);
    const deposed = start + lag * dice.between(1, 2.5);
    const steps = Array.from({ length: LAG_STEPS }, (_, nth) => {
      const slow = { nodes: nth === 0 ? leaderOf(round) : VICTIM, by: time(step) };
      return timed(round, start + (nth * step) / 2, deposed + lag - start, { slow });
    });
    return [
      ...steps.flat(),
      ...timed(round, deposed, 1.5 * lag, faultOf("mute", VICTIM, dice)),
      ...(round.takesLoad ? timed(round, deposed + lag / 3, lag, { load: members, operations: 40 }) : []),
    ];
  });

/** For the faults of another pattern. */
export const scatteredActions: Pattern = (stage) => {
  const names = subsetOf(stage.actions ?? [], stage.dice);
  return roundsOf(stage, [1, 2]).flatMap((round) => names.flatMap((name) => actionsIn(round, name)));
};
