/**
 * Fault patterns for a cluster, in rounds. The window (the time in which faults may be active) is divided into
 * rounds, and each has one outage of one instance, the victim. The target `VICTIM` is resolved during the run, to the
 * instance that a fault has singled out, so that later faults, the test's `actions` and bursts of operations can
 * follow an outage of "leader". A run uses only a few kinds of faults and actions, because a restart or an opposite
 * action would undo the effects of the others. Times are in milliseconds.
 *
 * A pattern takes a `Stage` (the targets, the window and the random source) and returns items of `faults`. `timed`
 * makes one at a fixed time, and `triggered` one that waits for an event. The target `emitter` is the instance at which
 * that event occurs. A value that a list repeats is picked more often. One round may be:
 *
 *     from    start                            end                 until
 *     |-------|== the leader is isolated ======|-------------------|
 *              a burst of operations, actions    a second fault (the sequel)
 */
import { time, type Fields } from "../../campaign/swarm/data.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import { ELECTED } from "../../scenario/services/config.ts";
import { VICTIM } from "../../world/faults/victim.ts";
import { starts, subsetOf, timed, triggered, type Pattern, type Stage } from "./stage.ts";

const probabilities = {
  /** That a run may restart instances, has latency on all links, and ends with an action for every instance. */
  restarts: 0.5,
  latency: 0.3,
  lastActions: 0.7,
  /** That a run has bursts, and faults at changes of state. */
  bursts: 0.6,
  reactions: 0.4,
  /** That another fault follows an outage at once, and that a victim's disk stalls as it returns. */
  sequel: 0.4,
  stalledReturn: 0.7,
  /** That an action or a burst comes during an outage, and at each of the other moments that suit it. */
  duringOutage: 0.85,
  atMoment: 0.3,
};
/** The election timeout is not known, so runs divide the window into rounds of different lengths. */
const ROUND_COUNTS = { few: [1, 1, 2], several: [2, 3, 4, 6], usual: [1, 2, 2, 3, 3, 4, 6], many: [4, 6, 8] };
const SHORTEST_ROUND_MS = 600;
const LAST_ACTIONS_SHARE = 0.15;
const LAG_STEPS = 16;

/** The faults that take an instance out, by their weights. */
const OUTAGES = { isolate: 5, pause: 2, mute: 1, deaf: 1, oneLink: 1, clog: 1, diskStall: 1 };
const OUTAGES_WITH_RESTART = { kill: 3, crash: 4, stop: 1, diskError: 1 };
/** Those that keep an instance from receiving anything, and leave its memory intact. */
const ABSENCES = { isolate: 3, deaf: 1, pause: 2, clog: 1 };
/** Those for an instance whose state has just changed. */
const REACTIONS = { isolate: 2, pause: 1, hold: 1, diskStall: 2, stall: 2 };
const REACTIONS_WITH_RESTART = { kill: 3, crash: 6 };

type FaultType = keyof (typeof OUTAGES & typeof OUTAGES_WITH_RESTART & typeof REACTIONS);

/** `from` and `until` are those of the round, and its outage lasts from `start` to `end`. */
interface Round extends Stage {
  readonly start: number;
  readonly end: number;
}

/** The one to three types of fault that a run uses, sampled by weight among those that the cluster can have. */
function sampleFaultTypes(
  { dice, members, programs, failsSyncs }: Stage,
  weights: { [Type in FaultType]?: number },
): FaultType[] {
  // Stalls are sampled only if every member is a real program.
  const isReal = members.every((member) => programs.includes(member));
  const isPossible = (faultType: string): boolean => {
    if (faultType === "diskError") return failsSyncs === true;
    return isReal || (faultType !== "stall" && faultType !== "diskStall");
  };
  const usable = Object.entries(weights).flatMap(([item, weight]) => (isPossible(item) ? { item, weight } : []));
  return Array.from({ length: dice.whole(1, 3) }, () => dice.weigh(usable) as FaultType);
}

/** One item of `faults`, without its time. `mute` blocks the target's outgoing traffic, and `deaf` its incoming. */
function faultOf(faultType: FaultType, target: string, dice: Dice): Fields {
  if (faultType === "mute") return { block: { from: target, to: "rest" } };
  if (faultType === "deaf") return { block: { from: "rest", to: target } };
  if (faultType === "oneLink") return { block: { from: target, to: "random" } };
  if (faultType === "stall") return { stall: target, call: dice.whole(1, dice.pick([4, 8, 16])) };
  if (faultType === "diskError") return { diskError: target, pages: "dirty", rate: dice.pick(["20%", "50%"]) };
  return { [faultType]: target };
}

const perhaps = (dice: Dice, probability: number, faults: Fields[]): Fields[] =>
  dice.chance(probability) ? faults : [];

const leaderOf = ({ hasLeader, members, dice }: Stage): string => (hasLeader ? "leader" : dice.pick(members));

/** Divides the window into equal rounds. The outage of each starts early, and lasts at least `leastShare` of it. */
function roundsOf(stage: Stage, counts: readonly number[], leastShare = 0.4): Round[] {
  const { dice } = stage;
  const window = stage.until - stage.from;
  const count = Math.max(1, Math.min(dice.pick(counts), Math.floor(window / SHORTEST_ROUND_MS)));
  const length = Math.floor(window / count);
  return Array.from({ length: count }, (_, nth) => {
    const from = stage.from + nth * length;
    const start = from + Math.ceil(length * dice.between(0.03, 0.12));
    const end = start + Math.floor(length * dice.between(leastShare, 0.78));
    return { ...stage, from, until: from + length, start, end };
  });
}

/**
 * Calls the action named `run` in each round: during the outage; just before, so that it is interrupted; afterwards; or
 * at a change of state. All rounds use the same targets and moments, because an action for another instance often makes
 * the cluster refuse the next.
 */
function actionsIn(rounds: readonly Round[], run: string): Fields[] {
  const { dice, members, events = [] } = rounds[0] as Round;
  const leader = leaderOf(rounds[0] as Round);
  const actionTargets = dice.pick([[VICTIM], [VICTIM], [VICTIM], [VICTIM], [VICTIM, leader], [leader], members]);

  // `starts` spreads up to `most` times over a window, here at most one per 200 ms. `action` is the target.
  const series = (stage: Stage, most: number, targets: readonly string[]): Fields[] =>
    starts(stage, 200, most).map((at) => ({ at: time(at), action: dice.pick(targets), run }));
  const during = (round: Round): Fields[] =>
    series({ ...round, from: round.start + 1, until: round.end }, dice.pick([3, 16, 16]), actionTargets);
  const after = (round: Round): Fields[] => series({ ...round, from: round.end }, 2, [VICTIM, ...actionTargets]);
  const before = ({ from, start }: Round): Fields[] => [
    { at: time(Math.max(from, start - dice.pick([1, 3, 10, 30]))), action: dice.pick(members), run },
  ];
  const atEvent = (round: Round): Fields[] =>
    dice.some(events, 1).flatMap((when) => {
      const trigger = { when, from: round.start, after: dice.pick([0, 0, 5, 50]) };
      return triggered(round, trigger, 0, { action: dice.pick(["emitter", VICTIM]), run });
    });

  const isDuring = dice.chance(probabilities.duringOutage);
  const others = [before, after, atEvent].filter(() => dice.chance(probabilities.atMoment));
  return [...new Set([isDuring ? during : after, ...others])].flatMap((moment) => rounds.flatMap(moment));
}

/**
 * Bursts of operations: as the outage starts, when a leader cannot commit them; as it ends; and at a change of
 * state.
 */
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

/** A second fault while the victim catches up: the leader fails, or a restart shows what the disks really have. */
function sequelOf(round: Round, faultType: FaultType, mayRestart: boolean): Fields[] {
  const { dice, members, end, until } = round;
  const at = end + dice.pick([5, 30, (until - end) * dice.between(0, 0.6)]);
  const restart = (target: unknown): Fields[] => timed(round, at, 20, { [dice.pick(["kill", "crash"])]: target });
  if (faultType === "diskError") return restart(VICTIM);
  if (!dice.chance(probabilities.sequel)) return [];
  if (mayRestart) return restart(dice.pick([VICTIM, VICTIM, leaderOf(round), members]));
  return timed(round, at, until - at, faultOf(faultType, leaderOf(round), dice));
}

/** Faults at up to two kinds of event, each for the instance that emits it. */
function reactionsIn(round: Round, faultTypes: readonly FaultType[], until: number): Fields[] {
  const { dice, events = [], start, end } = round;
  return dice.some(events, 2).flatMap((when) => {
    const faultType = dice.pick(faultTypes);
    const isRestart = faultType in REACTIONS_WITH_RESTART;
    const trigger = { when, from: dice.pick([start, start, end]), after: isRestart ? dice.pick([0, 0, 2, 10, 50]) : 0 };
    const length = isRestart ? dice.pick([20, 20, (end - start) / 2]) : (end - start) * dice.between(0.4, 1.2);
    return triggered({ ...round, until }, trigger, length, faultOf(faultType, "emitter", dice));
  });
}

/**
 * The faults of all rounds, with the test's actions. Some runs keep the end of the window for calling each action for
 * each instance, because damage may show only once an instance leads or takes a snapshot.
 */
function withActions(stage: Stage, divide: (stage: Stage) => Round[], faultsIn: (round: Round) => Fields[]): Fields[] {
  const { dice, members, actions = [], from, until } = stage;
  const names = subsetOf(actions, dice);
  const last = dice.chance(probabilities.lastActions) ? dice.shuffle(names) : [];
  const calls = last.flatMap((run) => dice.shuffle(members).map((action) => ({ action, run })));
  const length = calls.length > 0 ? Math.floor(LAST_ACTIONS_SHARE * (until - from)) : 0;
  const rounds = divide({ ...stage, until: until - length });

  return [
    ...rounds.flatMap(faultsIn),
    ...names.flatMap((name) => actionsIn(rounds, name)),
    ...calls.map((call, nth) => ({ at: time(Math.floor(until - length * (1 - nth / calls.length))), ...call })),
  ];
}

/** One of the `roles`, such as "leader". If the cluster has no leader, one of its members. */
const targetOf = ({ dice, hasLeader, members }: Stage, roles: readonly string[]): string =>
  dice.pick(hasLeader ? roles : members);

const outageOf = (round: Round, faultType: FaultType, target: string): Fields[] =>
  timed(round, round.start, round.end - round.start, faultOf(faultType, target, round.dice));

/** With latency, messages are in flight whenever a fault starts. */
function latencyOf(stage: Stage): Fields[] {
  const { dice, members: nodes, from, until } = stage;
  return perhaps(dice, probabilities.latency, timed(stage, from, until, { slow: { nodes, by: dice.time(3, 20) } }));
}

/** One outage in each round, with optional bursts, reactions and a second fault. */
export const outageRounds: Pattern = (stage) => {
  const { dice } = stage;
  const mayRestart = dice.chance(probabilities.restarts);
  const faultTypes = sampleFaultTypes(stage, { ...OUTAGES, ...(mayRestart && OUTAGES_WITH_RESTART) });
  const reactions = sampleFaultTypes(stage, { ...REACTIONS, ...(mayRestart && REACTIONS_WITH_RESTART) });
  const hasBursts = dice.chance(probabilities.bursts);
  const hasReactions = dice.chance(probabilities.reactions);

  const faultsIn = (round: Round): Fields[] => {
    const faultType = dice.pick(faultTypes);
    const target = targetOf(stage, ["leader", "leader", "follower"]);
    return [
      ...outageOf(round, faultType, target),
      ...(hasBursts && stage.takesLoad ? burstsIn(round, target !== "follower") : []),
      ...(hasReactions ? reactionsIn(round, reactions, stage.until) : []),
      ...sequelOf(round, faultType, mayRestart),
    ];
  };
  return [...latencyOf(stage), ...withActions(stage, (shortened) => roundsOf(shortened, ROUND_COUNTS.usual), faultsIn)];
};

/**
 * The others go through several terms without the victim. On its return it gets the messages of all those terms, often
 * while its disk stalls, so that it is still storing one when the next arrives.
 */
export const missedTerms: Pattern = (stage) => {
  const { dice, members, programs } = stage;
  const faultTypes = sampleFaultTypes(stage, ABSENCES);
  const faultsIn = (round: Round): Fields[] => {
    const { start, end } = round;
    const later = { ...round, from: Math.floor(start + (end - start) * dice.between(0.15, 0.3)), until: end };
    const times = starts(later, 1.5 * SHORTEST_ROUND_MS, dice.whole(2, 3));
    const length = ((end - later.from) / times.length) * dice.between(0.2, 0.5);
    const stall = timed(stage, end - 1, (end - start) * dice.between(0.2, 0.6), { diskStall: VICTIM });
    return [
      ...outageOf(round, dice.pick(faultTypes), targetOf(stage, ["leader", "follower", "follower"])),
      ...times.flatMap((at) => timed(later, at, length, { [dice.pick(["clog", "clog", "pause"])]: leaderOf(stage) })),
      ...(programs.includes(members[0] as string) ? perhaps(dice, probabilities.stalledReturn, stall) : []),
    ];
  };
  return withActions(stage, (shortened) => roundsOf(shortened, ROUND_COUNTS.few, 0.6), faultsIn);
};

/** Some syncs fail among overlapping writes. A restart follows before a snapshot can replace what they left. */
export const failedSyncs: Pattern = (stage) => {
  const { dice, failsSyncs, takesLoad } = stage;
  if (!failsSyncs) return interruptedChanges(stage);
  return roundsOf(stage, ROUND_COUNTS.many).flatMap((round) => {
    const { start } = round;
    const length = takesLoad ? dice.pick([30, 60, 120]) : round.end - start;
    const target = targetOf(stage, ["leader", "follower", "follower", "follower"]);
    return [
      ...timed(round, start, length, faultOf("diskError", target, dice)),
      ...(takesLoad ? timed(round, start, length, { load: leaderOf(stage), operations: 16 }) : []),
      ...timed(round, start + length + dice.pick([10, 50]), 20, { [dice.pick(["kill", "crash"])]: VICTIM }),
    ];
  });
};

/** One instance, or all, restart during an action or just after it, and again in the election that follows. */
export const interruptedChanges: Pattern = (stage) => {
  const { dice, members, actions = [] } = stage;
  const names = dice.some(actions, dice.whole(2, 4));
  const rounds = roundsOf(stage, ROUND_COUNTS.many).flatMap((round) => {
    const action = dice.pick(members);
    const at = round.start + dice.whole(1, dice.pick([10, 50, 300]));
    const target = dice.pick([action, action, leaderOf(stage), members]);
    return [
      ...dice.some(names, 1).map((run) => ({ at: time(round.start), action, run })),
      ...timed(round, at, 20, { [dice.pick(["kill", "crash", "crash"])]: target }),
      ...perhaps(dice, probabilities.reactions, reactionsIn(round, ["crash"], round.until)),
    ];
  });
  return [...latencyOf(stage), ...rounds];
};

/**
 * The leader's links slow down in steps too small to cause an election, as when queues fill. Requests are retried before
 * their replies arrive. Then the followers stop hearing it and elect another, while it still gets their old replies.
 */
export const laggingLeader: Pattern = (stage) =>
  roundsOf(stage, [1, 1, 1, 2]).flatMap((round) => {
    const { dice, start, until, members } = round;
    const lag = (until - start) * dice.between(0.18, 0.28);
    const step = Math.ceil(lag / LAG_STEPS);
    const deposed = start + lag * dice.between(1.3, 2.7);
    const steps = Array.from({ length: LAG_STEPS }, (_, nth) => {
      const slow = { nodes: nth === 0 ? leaderOf(round) : VICTIM, by: time(step) };
      return timed(round, start + nth * step, deposed + lag - start - nth * step, { slow });
    });
    return [
      ...steps.flat(),
      ...timed(round, deposed, 1.5 * lag, faultOf("mute", VICTIM, dice)),
      ...(round.takesLoad ? timed(round, deposed + lag / 3, lag, { load: members, operations: 40 }) : []),
    ];
  });

/**
 * Two halves that cannot hear each other compete for the vote of one instance. It restarts as soon as one candidate has
 * won, and the winner is isolated, so only its disk keeps it from voting for the other.
 */
export const contestedVotes: Pattern = (stage) => {
  const { dice, members, events = [] } = stage;
  if (members.length < 3 || !events.includes(ELECTED)) return outageRounds(stage);
  return roundsOf(stage, ROUND_COUNTS.several, 0.7).flatMap((round) => {
    const { start, end } = round;
    const [voter, ...others] = dice.shuffle(members);
    const half = Math.floor(others.length / 2);
    const left = others.slice(0, half);
    const right = others.slice(half);
    const atWin = (length: number, item: Fields) => triggered(round, { when: ELECTED, from: start }, length, item);
    return [
      ...timed(round, start, 20, { kill: leaderOf(stage) }),
      ...timed(round, start, end - start, { block: { from: left, to: right } }),
      ...timed(round, start, end - start, { block: { from: right, to: left } }),
      ...atWin((end - start) / 2, { isolate: "emitter" }),
      ...atWin(1, { crash: voter }),
    ];
  });
};

/** Only actions, to be added to the faults of another pattern. */
export const scatteredActions: Pattern = (stage) =>
  subsetOf(stage.actions ?? [], stage.dice).flatMap((name) => actionsIn(roundsOf(stage, ROUND_COUNTS.few), name));
