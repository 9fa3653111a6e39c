/**
 * Fault patterns that are aimed at what services do: their statements, log lines, syncs, renames and recoveries. Each
 * takes a `Stage` (the targets, a window of time in milliseconds, and the random source) and returns items of `faults`.
 * A `triggered` fault waits for an event, and its target `emitter` is the instance at which that event occurs.
 *
 * A `timed` fault has a fixed start. Both return no item if the window has no room for it. A step is a statement, log
 * line, sync or rename. `starts(stage, gap, most)` spreads up to `most` times over the window. Among the targets,
 * `mortal` are those that may lose their memory (not `reliable`), `own` those of them that run the user's code, and
 * `members` those of a cluster. `programs` are the mortal ones that are real processes.
 *
 * A trigger fires at the `nth` occurrence of `when` from the time `from`, and the fault follows `after` milliseconds
 * later. `dice.whole(a, b)` is a random integer. `dice.pick` picks a value more often if its list repeats it.
 */
import { ELECTED } from "../../scenario/services/config.ts";
import { anyStep } from "../../scenario/services/steps.ts";
import { DISTINCT, triggerText } from "../../scenario/services/triggers.ts";
import { time, type Fields } from "../../campaign/swarm/data.ts";
import { oneOrList, starts, timed, triggered, type Pattern, type Stage } from "./stage.ts";

const probabilities = {
  /** That a real program loses its machine, and not only its process; and that this tears its writes. */
  crash: 0.65,
  torn: 0.35,
  /** That a run's interruptions are each followed by one in the recovery. */
  recoveries: 0.6,
  /** That a chain starts at a step and not at a time, and that it has a third fault. */
  aimedStart: 0.4,
  thirdFault: 0.6,
  /** That a `hold` delays a reply, and that it delays whatever comes next, which needs no known protocol. */
  heldReply: 0.3,
  heldAtTime: 0.2,
  /** That a stall counts only the calls on files and sockets. */
  stallAtIo: 0.7,
};
/** How many distinct steps, statements and calls a request has is not known, so faults assume one of these. */
const STEP_COUNTS = [3, 6, 6, 12, 12, 24];
const STATEMENT_COUNTS = [2, 4, 4, 8, 16];
const EARLY_RESET_STATEMENTS = 4;
const CALL_COUNTS = { io: [4, 8, 8, 16, 32], any: [16, 64, 128] };
/** How long timeouts and leases are is not known either. */
const TIMESCALES = [300, 700, 1_500, 1_500, 3_000, 6_000];
const DOWNTIMES = [20, 20, 100, 400];
/** A crash a little after a step comes after the reply, and before the next request's sync. */
const LAGS = [0, 0, 0, 1, 3, 10];
/** For each run. Holds and stalls count as harmless. */
const MAX_FAULTS = { harmless: 48, other: 16 };

const atStatement = (step: "sending" | "sent" | "received"): string => triggerText({ step, type: DISTINCT });

function crashOf({ dice }: Stage, target: unknown): Fields {
  return { crash: target, ...(dice.chance(probabilities.torn) && { lose: "torn" }) };
}

/** A crash of the machine, or a kill of the process. Crashes are likelier if there are real programs. */
function shutdownOf(stage: Stage, target: unknown): Fields {
  const crashProbability = stage.programs.length > 0 ? probabilities.crash : 1 - probabilities.crash;
  return stage.dice.chance(crashProbability) ? crashOf(stage, target) : { kill: target };
}

/** Ends a process at a random step of a recovery. */
function inRecovery(stage: Stage, from: number): Fields[] {
  const { dice } = stage;
  const trigger = { when: anyStep.recovery, from, nth: dice.whole(1, dice.pick(STEP_COUNTS)), after: dice.pick(LAGS) };
  return triggered(stage, trigger, dice.pick(DOWNTIMES), shutdownOf(stage, "emitter"));
}

/** Ends a process at its nth distinct step from some time on, so that a rare step is as likely as a frequent one. */
export const interruptions: Pattern = (stage) => {
  const { dice } = stage;
  const steps = dice.pick(STEP_COUNTS);
  const hasRecoveries = dice.chance(probabilities.recoveries);
  return starts(stage, dice.pick([500, 1_000, 2_500]), MAX_FAULTS.other).flatMap((from) => {
    const trigger = { when: anyStep.distinct, from, nth: dice.whole(1, steps), after: dice.pick(LAGS) };
    const first = triggered(stage, trigger, dice.pick(DOWNTIMES), shutdownOf(stage, "emitter"));
    return hasRecoveries ? [...first, ...inRecovery(stage, from)] : first;
  });
};

/** Ends a process, and then each of its next boots, one step later in its recovery than the boot before. */
export const interruptedRecoveries: Pattern = (stage) => {
  const { dice, own: userInstances } = stage;
  const later = { ...stage, from: stage.from + (stage.until - stage.from) / 4 };
  return starts(later, 3_000, 2).flatMap((from) => {
    const trigger = { when: anyStep.distinct, from, nth: dice.whole(1, dice.pick([2, 4, 8])) };
    const first = dice.chance(probabilities.aimedStart)
      ? triggered(stage, trigger, dice.pick(DOWNTIMES), shutdownOf(stage, "emitter"))
      : timed(stage, from, dice.pick(DOWNTIMES), shutdownOf(stage, dice.pick(userInstances)));

    const firstStep = dice.pick([1, 1, 1, 3, 6]);
    // Each fault counts steps across all these boots. To hit step 1, 2 and 3 of three boots, `nth` is 1, 3 and 6.
    let nth = 0;
    const stepCounts = Array.from({ length: dice.whole(3, 6) }, (_, boot) => {
      nth += firstStep + boot;
      return nth;
    });
    const laterShutdowns = stepCounts.flatMap((count) =>
      triggered(stage, { when: anyStep.recovery, from, nth: count }, 20, shutdownOf(stage, "emitter")),
    );
    return [...first, ...laterShutdowns];
  });
};

/** Cuts the power soon after renames and around syncs. */
export const lostFiles: Pattern = (stage) => {
  const { dice } = stage;
  const target = stage.hasReliableFiles ? oneOrList(stage.programs) : "emitter";
  return starts(stage, dice.pick([700, 1_500]), MAX_FAULTS.other).flatMap((from) => {
    const when = dice.pick(["renamed(*)", "renamed(*)", "renamed(*)", "syncing(*)", "synced(*)"]);
    const trigger = { when, from, after: dice.pick(when === "renamed(*)" ? [0, 1, 3, 10, 30, 100] : LAGS) };
    return triggered(stage, trigger, dice.pick(DOWNTIMES), crashOf(stage, target));
  });
};

/** Delays single requests and replies, so that later ones overtake them. */
export const overtaking: Pattern = (stage) => {
  const { dice, all: instances } = stage;
  const statements = dice.pick(STATEMENT_COUNTS);
  const longest = dice.pick([300, 700, 1_500, 3_000]);
  return starts(stage, longest / 3, MAX_FAULTS.harmless).flatMap((from) => {
    const length = longest * dice.between(0.3, 1);
    if (dice.chance(probabilities.heldAtTime)) return timed(stage, from, length, { hold: dice.pick(instances) });
    const when = atStatement(dice.chance(probabilities.heldReply) ? "received" : "sending");
    return triggered(stage, { when, from, nth: dice.whole(1, statements) }, length, { hold: "emitter" });
  });
};

/** Suspends one thread after another, each at a random call of a request. */
export const stalledThreads: Pattern = (stage) => {
  const { dice, programs } = stage;
  const length = dice.pick([400, 800, 1_500]);
  return starts(stage, 120, MAX_FAULTS.harmless).flatMap((at) => {
    const call = dice.chance(probabilities.stallAtIo)
      ? { call: dice.whole(1, dice.pick(CALL_COUNTS.io)) }
      : { call: dice.whole(1, dice.pick(CALL_COUNTS.any)), of: "all" };
    return timed(stage, at, length, { stall: dice.pick(programs), ...call });
  });
};

/** Pauses all of the user's instances repeatedly. The calls that have waited then run together. */
export const bursts: Pattern = (stage) => {
  const length = stage.dice.pick([400, 800, 1_500]);
  return starts(stage, 1.5 * length, MAX_FAULTS.other).flatMap((at) =>
    timed(stage, at, length, { pause: oneOrList(stage.own) }),
  );
};

/** Loses a request or its reply together with its connection. */
export function resetsAtStatements(
  stage: Stage,
  targetAt: (step: "sent" | "received") => unknown,
  statements = stage.dice.pick(STATEMENT_COUNTS),
): Fields[] {
  const { dice } = stage;
  return starts(stage, dice.pick([500, 1_500]), MAX_FAULTS.other).flatMap((from) => {
    const step = dice.pick(["sent", "received", "received"] as const);
    const trigger = { when: atStatement(step), from, nth: dice.whole(1, statements) };
    return triggered(stage, trigger, 0, { reset: targetAt(step) });
  });
}

/**
 * The target of a reset. If some service is `reliable`, this is a link between mortal instances and clients only. The
 * emitter can be one end at `sent`, but not at `received`, which a reliable service can emit too.
 */
function resetTarget({ all: instances, mortal, clients = [] }: Stage, step: "sent" | "received"): unknown {
  if (mortal.length === instances.length) return "emitter";
  return { link: [step === "sent" ? "emitter" : oneOrList(mortal), oneOrList([...mortal, ...clients])] };
}

export const brokenConnections: Pattern = (stage) => resetsAtStatements(stage, (step) => resetTarget(stage, step));

/** Resets at the first statements, and once at a fixed time, because traffic that is not decoded has no statements. */
export const earlyResets: Pattern = (stage) => {
  const { all: instances, mortal, clients = [], from, until } = stage;
  const isAllMortal = mortal.length === instances.length;
  const lacksResettableLink = !isAllMortal && mortal.length + clients.length < 2;
  if (mortal.length === 0 || lacksResettableLink) return [];

  return [
    ...resetsAtStatements(stage, (step) => resetTarget(stage, step), EARLY_RESET_STATEMENTS),
    {
      at: time(Math.floor((from + until) / 2)),
      reset: isAllMortal ? oneOrList(mortal) : resetTarget(stage, "received"),
    },
  ];
};

/** Takes the target out of service: by a pause, an isolation, or (unless it is `reliable`) a shutdown. */
export function outageOf(stage: Stage, target: string): Fields {
  const { dice, all: instances, mortal } = stage;
  const ways = [{ pause: target }, ...(instances.length > 1 ? [{ isolate: target }, { isolate: target }] : [])];
  // A target that is no instance's name is a role, such as `leader` or `emitter`.
  const mayShutDown = !instances.includes(target) || mortal.includes(target);
  return mayShutDown && dice.chance(0.45) ? shutdownOf(stage, target) : dice.pick(ways);
}

export function anyTarget({ dice, all: instances, members, hasLeader }: Stage): string {
  if (hasLeader && members.length > 0 && dice.chance(0.6)) return dice.pick(["leader", "leader", "follower"]);
  return dice.pick(members.length > 0 ? members : instances);
}

/**
 * A second fault, aimed at the reaction to an outage that lasts from `start` to `end`. It waits for an event, such as
 * an election or a step that was not seen before the faults (`anyStep.new`), or has a fixed time.
 */
function reactionTo(stage: Stage, start: number, end: number, timescale: number): Fields[] {
  const { dice, hasLeader, own: userInstances } = stage;
  const length = dice.pick([dice.pick(DOWNTIMES), timescale * dice.between(0.5, 1.5)]);
  const events =
    userInstances.length > 0 ? [anyStep.new, anyStep.new, anyStep.new, anyStep.recovery, anyStep.distinct] : [];
  // Undefined stands for a fault at a fixed time.
  const when = dice.pick([...events, ...(hasLeader ? [ELECTED] : []), undefined, undefined]);

  const from = dice.pick([start, end, end]);
  if (when === undefined) {
    const at = from === start ? dice.between(start, end) : end + dice.whole(0, dice.pick([10, 100, timescale / 2]));
    return timed(stage, at, length, outageOf(stage, anyTarget(stage)));
  }

  const nth = when === ELECTED ? 1 : dice.whole(1, dice.pick([2, 4, 8]));
  const item = length < timescale / 2 ? shutdownOf(stage, "emitter") : outageOf(stage, "emitter");
  return triggered(stage, { when, from, nth, after: dice.pick(LAGS) }, length, item);
}

/** An outage, a second fault during the failover or the recovery, and often a third during the recovery from that. */
export const chains: Pattern = (stage) => {
  const { dice, own: userInstances } = stage;
  const fitting = TIMESCALES.filter((candidate) => 2 * candidate <= stage.until - stage.from);
  const timescale = dice.pick(fitting.length > 0 ? fitting : [(stage.until - stage.from) >> 1]);

  return starts(stage, 3 * timescale, MAX_FAULTS.other / 2).flatMap((slot) => {
    const length = timescale * dice.between(0.6, 1.4);
    const start = Math.max(stage.from, Math.min(slot, stage.until - 2 * length));
    const trigger = { when: anyStep.distinct, from: start, nth: dice.whole(1, dice.pick(STEP_COUNTS)) };
    const first =
      userInstances.length > 0 && dice.chance(probabilities.aimedStart)
        ? triggered(stage, trigger, length, outageOf(stage, "emitter"))
        : timed(stage, start, length, outageOf(stage, anyTarget(stage)));

    const second = reactionTo(stage, start, start + length, timescale);
    if (!dice.chance(probabilities.thirdFault)) return [...first, ...second];
    const third =
      userInstances.length > 0 && dice.chance(0.5)
        ? inRecovery(stage, start + length)
        : reactionTo(stage, start + length, start + length + timescale * dice.between(0, 1), timescale);
    return [...first, ...second, ...third];
  });
};

/** The machines that a power cut affects. */
const poweredOf = ({ members, mortal }: Stage): unknown => oneOrList(members.length > 0 ? members : mortal);

/** All machines lose power, after most of the workload. */
export const powerCut: Pattern = (stage) => {
  const { dice, from, until } = stage;
  return timed(stage, from + (until - from) * dice.between(0.5, 0.9), 200, { crash: poweredOf(stage) });
};

/** Several power cuts. The later ones find the system as it has recovered from the first. */
export const powerCuts: Pattern = (stage) =>
  starts({ ...stage, from: stage.from + (stage.until - stage.from) / 10 }, 4_500, MAX_FAULTS.other / 2).flatMap((at) =>
    timed(stage, at, 200, { crash: poweredOf(stage) }),
  );

/** A crash at the very end, so that nothing overwrites what it has lost. */
export const lastCrash: Pattern = (stage) =>
  timed(stage, stage.until - stage.dice.whole(30, 200), 20, crashOf(stage, oneOrList(stage.own)));

/** One instance is unavailable for nearly the whole window, which outlasts any timeout that fits into it. */
export const longOutage: Pattern = (stage) => {
  const { dice, from, until, all: instances, members, hasLeader } = stage;
  const target = hasLeader && members.length > 0 ? "leader" : dice.pick(members.length > 0 ? members : instances);
  const start = from + (until - from) * dice.between(0.03, 0.08);
  return timed(stage, start, until, instances.length > 1 ? { isolate: target } : { pause: target });
};
