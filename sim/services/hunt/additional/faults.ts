/**
 * Chooses the faults of a seed's additional run, from the profile of its first run. Times are in whole milliseconds.
 * There are four kinds: an outage that outlasts one of the services' timers; a kill, and a second one during the
 * recovery that a timer starts; a fault in a late recovery that the first run showed; and resets at a `reliable`
 * service.
 *
 * A late recovery is a series of writes long after the faults and the workload have ended, as when a sweep takes over
 * the job of a dead worker. A `Stage` has the targets, the window of the faults (`from`, `until`) and the random source
 * (`dice`). Its `members` are those of a cluster. The target `emitter` is the instance at which the awaited event
 * occurs.
 *
 * The "profile" is what the first run showed: its timers, its requests and its late writes.
 */
import { time, type Fields } from "../../../campaign/swarm/data.ts";
import type { ProtocolTimer } from "../../../explain/remarks/checks.ts";
import { ms, NS_PER_MS, seconds } from "../../../kernel/time.ts";
import type { RequestRecord } from "../../../runtime/process.ts";
import { anyStep } from "../../../scenario/services/steps.ts";
import { DISTINCT, triggerText } from "../../../scenario/services/triggers.ts";
import { anyTarget, outageOf, resetsAtStatements } from "../patterns.ts";
import { oneOrList, triggered, type Stage } from "../stage.ts";
import { LATE_NS, type RunProfile } from "./profile.ts";

export interface AddedFaults {
  readonly name: "longFaults" | "lateRecovery" | "reliableResets";
  readonly faults: readonly Fields[];
  /** When the last of them has ended. */
  readonly endMs: number;
  /** How long a correct system may then need. */
  readonly recoveryMs: number;
  /** The workload rests for this time, so that it makes as many calls as before. */
  readonly rest?: { readonly fromMs: number; readonly lengthMs: number };
  /** What a failure is marked with. */
  readonly cause: { readonly longFault: ProtocolTimer } | { readonly resetService: string };
}

const probabilities = {
  /**
   * That a late recovery gets a second fault: if it makes writes that the workload never caused, and if it only catches
   * up on work.
   */
  recoveryCode: 0.85,
  lateWork: 0.1,
  /** That a long outage starts at a statement, when its sender may hold a lock or a job. */
  aimed: 0.75,
  /** That a late write is chosen by the time until the next one, as a crash in production would choose it. */
  byTime: 0.7,
  /** That the second fault breaks a connection, and does not end the process. */
  reset: 0.2,
};
/** The shares among the runs without a late recovery. The remaining runs have a long outage. */
const SHARES = { resets: 0.2, awaitedRecovery: 0.15 };
/** In multiples of the timer. A periodic check may notice an outage only the second time. */
const ONCE = 1.25;
const TWICE = 2.25;
/** A lease that is compared with a clock, or passed to a script, sets no timer that a run shows. */
const USUAL_TIMEOUT: ProtocolTimer = { name: "", delayNs: seconds(30), source: "assumed" };
export const MAX_TIMER_NS = seconds(3_600);
/** A fault outlasts the shorter timers too, so a timer's weight is its length, up to this. */
const MAX_WEIGHT_NS = seconds(60);
/** Many of the usual faults last this long, if the workload has room for them. */
const USUAL_FAULT_MS = 3_000;
const MAX_STATEMENTS = 12;
const DOWNTIME_MS = 100;
/** A late write may come so much earlier or later when its run is repeated. */
const SLACK_MS = { before: 1_000, after: 10_000 };

const msOf = (ns: number): number => Math.ceil(ns / NS_PER_MS);

/**
 * Picks the timer that the fault is to outlast, among those that the usual faults are too short for. `USUAL_TIMEOUT` is
 * a candidate too, unless a timer of 30 to 120 s is known.
 */
function chooseTimer({ dice, from, until }: Stage, { timers }: RunProfile): ProtocolTimer {
  const leastMs = Math.min(USUAL_FAULT_MS, (until - from) / 2);
  const long = timers.filter(({ delayNs }) => msOf(delayNs) >= leastMs && delayNs <= MAX_TIMER_NS);

  const isCovered = long.some(({ delayNs }) => delayNs >= USUAL_TIMEOUT.delayNs && delayNs <= 2 * MAX_WEIGHT_NS);
  const byLength = new Map([...(isCovered ? [] : [USUAL_TIMEOUT]), ...long].map((timer) => [timer.delayNs, timer]));
  return dice.weigh([...byLength.values()].map((item) => ({ item, weight: Math.min(item.delayNs, MAX_WEIGHT_NS) })));
}

/**
 * A trigger at a random statement of the user's services. Undefined if they sent none. It is mostly an early one: the
 * first statement after a rest takes the lock or the job.
 */
function statementTrigger({ dice, own: userInstances }: Stage, { requests }: RunProfile) {
  const { size } = new Set(
    requests.flatMap(({ from, statements }) => (userInstances.includes(from) ? statements : [])),
  );
  if (size === 0) return undefined;
  const nth = dice.whole(1, dice.whole(1, Math.min(size, MAX_STATEMENTS)));
  return { when: triggerText({ step: "sent", type: DISTINCT }), ...(nth > 1 && { nth }) };
}

/**
 * An outage that outlasts the timer. It starts in the first half of the workload. The workload then rests for longer
 * than the timer, and its second half outlasts the outage.
 */
function longOutage(stage: Stage, profile: RunProfile, timer: ProtocolTimer): AddedFaults {
  const { dice, from, until, members } = stage;
  const timerMs = msOf(timer.delayNs);
  const halfMs = Math.ceil((until - from) / 2);
  const start = from + Math.floor(halfMs * dice.between(0.1, 0.6));
  const restMs = Math.ceil(timerMs * (timer.source === "period" ? TWICE : dice.pick([ONCE, ONCE, TWICE])));
  const length = restMs + Math.ceil(1.5 * halfMs);

  const trigger = members.length === 0 && dice.chance(probabilities.aimed) && statementTrigger(stage, profile);
  const endMs = (trigger ? from + halfMs : start) + length;
  const fault = trigger
    ? {
        ...trigger,
        between: [time(start), time(endMs)],
        for: time(length),
        [dice.pick(["pause", "pause", "pause", "isolate"])]: "emitter",
      }
    : { at: time(start), for: time(length), ...outageOf(stage, anyTarget(stage)) };

  const rest = { fromMs: from + halfMs, lengthMs: restMs };
  // A retry with exponential backoff can come as long after the outage as that has lasted.
  return { name: "longFaults", faults: [fault], endMs, recoveryMs: length, rest, cause: { longFault: timer } };
}

/**
 * Two kills. The first hits a process in the middle of its work, at a statement. The second is armed after the
 * workload, until the timer has fired twice, and hits a process that then takes a step, as a recovery does.
 */
function awaitedRecovery(stage: Stage, profile: RunProfile, timer: ProtocolTimer): AddedFaults | undefined {
  const { dice, from, until } = stage;
  const trigger = statementTrigger(stage, profile);
  if (trigger === undefined || stage.members.length > 0) return undefined;
  const recoveryMs = Math.ceil(TWICE * msOf(timer.delayNs));
  const lateMs = msOf(profile.scenario.world.workload.until + LATE_NS);
  const endMs = lateMs + recoveryMs;

  const first = { ...trigger, from: dice.between(from, (from + until) / 2) };
  const when = dice.pick([anyStep.new, anyStep.distinct]);
  const second = { when, from: lateMs, nth: dice.whole(1, dice.pick([4, 8, 24])) };

  const faults = [
    ...triggered(stage, first, DOWNTIME_MS, { kill: "emitter" }),
    ...triggered({ ...stage, until: endMs }, second, DOWNTIME_MS, { kill: "emitter" }),
  ];
  return { name: "longFaults", faults, endMs, recoveryMs, cause: { longFault: timer } };
}

/**
 * Picks one of the late writes to interrupt, among the first of each kind. It leaves out statements that instances
 * other than the user's also send, because a fault that waits for a statement must not meet a `reliable` sender.
 */
function chooseLateWrite(
  { dice, own: userInstances }: Stage,
  { requests, lateWrites }: RunProfile,
): RequestRecord | undefined {
  const ofOthers = new Set(
    requests.flatMap(({ from, statements }) => (userInstances.includes(from) ? [] : statements)),
  );

  // Walk backwards, so that `nextNs` has each sender's next write. A write's weight is the gap until that.
  const nextNs = new Map<string, number>();
  const choices = new Map<string, { item: RequestRecord; weight: number }>();
  for (const item of lateWrites.filter(({ write }) => !ofOthers.has(write!)).reverse()) {
    const gapNs = (nextNs.get(item.from) ?? Infinity) - item.sentNs;
    // After a longer gap, the next write belongs to another recovery.
    choices.set(item.statements.join(), { item, weight: 1 + (gapNs <= ms(SLACK_MS.after) ? gapNs : 0) });
    nextNs.set(item.from, item.sentNs);
  }

  if (choices.size === 0) return undefined;
  return dice.chance(probabilities.byTime) ? dice.weigh([...choices.values()]) : dice.pick([...choices.values()]).item;
}

/** A second fault for the profiled run, between two writes of its late recovery. Undefined if it had none. */
function faultInLateRecovery(stage: Stage, profile: RunProfile): AddedFaults | undefined {
  const request = chooseLateWrite(stage, profile);
  if (request === undefined) return undefined;
  const { type, write: statement = "", sentNs, to } = request;
  const endMs = msOf(sentNs) + SLACK_MS.after;
  const isReset = stage.mortal.includes(to) && stage.dice.chance(probabilities.reset);

  const fault = {
    when: triggerText({ step: "sent", type, statement }),
    between: [time(msOf(sentNs) - SLACK_MS.before), time(endMs)],
    ...(isReset ? { reset: { link: ["emitter", to] } } : { for: time(DOWNTIME_MS), kill: "emitter" }),
  };

  const longFault = { name: statement, delayNs: sentNs, source: "recovery" } as const;
  const recoveryMs = Math.ceil(TWICE * msOf(sentNs));
  return { name: "lateRecovery", faults: [fault], endMs, recoveryMs, cause: { longFault } };
}

/** Breaks the connections between one `reliable` service and the others. Undefined if none had any traffic. */
function resetsOfReliable(stage: Stage, { scenario, requests }: RunProfile): AddedFaults | undefined {
  const used = (scenario.deployment?.services ?? []).filter(({ isReliable, keepsConnections, instances }) => {
    if (!isReliable || keepsConnections || instances.length >= stage.all.length) return false;
    return requests.some(({ from, to }) => instances.includes(from) !== instances.includes(to));
  });
  if (used.length === 0) return undefined;

  const { name, instances } = stage.dice.pick(used);
  const link = [oneOrList(stage.all.filter((instance) => !instances.includes(instance))), oneOrList(instances)];
  // The test's own requests count too.
  const statements = 1 + new Set(requests.flatMap((request) => request.statements)).size;
  const faults = resetsAtStatements(stage, () => ({ link }), Math.min(statements, MAX_STATEMENTS));
  return { name: "reliableResets", faults, endMs: stage.until, recoveryMs: 0, cause: { resetService: name } };
}

/** Whether a late write is of a kind that the workload never caused, so that the usual faults cannot interrupt it. */
function hasRecoveryCode({ requests, lateWrites, scenario }: RunProfile): boolean {
  const early = requests.filter(({ sentNs }) => sentNs <= scenario.world.workload.until);
  const usual = new Set(early.map(({ statements }) => statements.join()));
  return lateWrites.some(({ statements }) => !usual.has(statements.join()));
}

export function chooseFaults(stage: Stage, profile: RunProfile, seed: number): AddedFaults {
  const isLate = stage.dice.chance(hasRecoveryCode(profile) ? probabilities.recoveryCode : probabilities.lateWork);
  const late = isLate && faultInLateRecovery(stage, profile);
  if (late) return late;

  // Multiples of an irrational number are evenly spread modulo 1, so that a dozen seeds cover most kinds.
  const quantile = (seed * Math.SQRT2) % 1;
  const timer = chooseTimer(stage, profile);
  if (quantile < SHARES.resets) return resetsOfReliable(stage, profile) ?? longOutage(stage, profile, timer);

  const awaitsRecovery = quantile < SHARES.resets + SHARES.awaitedRecovery;
  const recovery = awaitsRecovery ? awaitedRecovery(stage, profile, timer) : undefined;
  return recovery ?? longOutage(stage, profile, timer);
}
