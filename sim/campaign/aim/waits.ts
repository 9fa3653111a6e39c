/**
 * The table of waits. Before each move, a walk waits for a moment that the run itself produces, such as a timer or an
 * unusual handler, or for one of the protocol's durations. A wait also sets the focus: the nodes that its moment concerns.
 */
import { ms, us } from "../../kernel/time.ts";
import type { SimulatedNode } from "../../world/node/simulated-node.ts";
import { DAY_NS, LONGEST_WAIT_NS } from "./learned.ts";
import { passUntil, skipUntil, waitUntilQuiet } from "./passing-time.ts";
import { logUniform, type Walker } from "./walker.ts";

export interface Wait {
  readonly weight: number;
  /** Default: always. */
  isPossible?(walker: Walker): boolean;
  wait(walker: Walker): void;
}

export const SHORT_WAITS: { readonly [name: string]: Wait } = {
  none: { weight: 1, wait: () => {} },
  fewSteps: { weight: 2, wait: waitFewSteps },
  quiet: { weight: 4, wait: waitUntilQuiet },
  newHandler: { weight: 1.5, wait: (walker) => waitForHandler(walker, { skipsRoutine: false }) },
};

export const LONG_WAITS: { readonly [name: string]: Wait } = {
  routine: { weight: 6, wait: waitForRoutine },
  unusualHandler: { weight: 3, wait: (walker) => waitForHandler(walker, { skipsRoutine: true }) },
  expiry: { weight: 4, wait: waitForExpiry, isPossible: dependsOnTime },
  manyTicks: {
    weight: 0.25,
    wait: waitManyTicks,
    isPossible: ({ walk }) => walk.processes.some(({ timers }) => timers.length > 0),
  },
  timer: { weight: 3, wait: waitAroundTimer },
  deadline: { weight: 2.5, wait: waitAroundDeadline, isPossible: ({ learned }) => learned.readsClock },
  knownDuration: { weight: 3, wait: waitKnownDuration },
  nearDuration: { weight: 0.7, wait: waitNearDuration },
  anyDuration: { weight: 1.5, wait: waitAnyDuration, isPossible: dependsOnTime },
  longest: {
    weight: 5,
    wait: waitLongest,
    isPossible: (walker) => dependsOnTime(walker) || walker.limits.outageNs !== Infinity,
  },
};

/** Otherwise a pause of a month is no different from one of a few timeouts. */
function dependsOnTime({ learned, cluster }: Walker): boolean {
  return learned.readsClock || learned.durationsNs.some((durationNs) => durationNs > 2 * cluster.timescaleNs);
}

/** Any of the long waits, and often the longest. */
export function waitLong(walker: Walker): void {
  if (LONG_WAITS["longest"]!.isPossible!(walker) && walker.dice.chance(0.35)) return waitLongest(walker);

  const possible = Object.values(LONG_WAITS).filter((row) => row.isPossible?.(walker) !== false);
  walker.dice.weigh(possible.map((item) => ({ item, weight: item.weight }))).wait(walker);
}

function waitFewSteps(walker: Walker): void {
  walker.runSteps(walker.dice.whole(1, 6), LONGEST_WAIT_NS);
  const { node = -1, sender = -1 } = walker.lastCall ?? {};
  walker.focusOn(node, sender);
}

/** A wait for a handler gives up after so many calls that are all repetitions. */
const ROUTINE_CALLS = { short: 12, long: 80 };

/** Stops just after a handler. One is less likely to be chosen each time that its signature recurs. */
export function waitForHandler(walker: Walker, { skipsRoutine }: { readonly skipsRoutine: boolean }): void {
  const { dice } = walker;
  const eagerness = dice.pick([0.1, 0.25, 0.6]);
  let callsWithoutNews = 0;
  walker.stopsAtHandler = (timesSinceFault, timesPerWalk) => {
    callsWithoutNews = timesSinceFault === 1 ? 0 : callsWithoutNews + 1;
    if (callsWithoutNews > (skipsRoutine ? ROUTINE_CALLS.long : ROUTINE_CALLS.short)) return true;

    const routine = skipsRoutine ? 1 + (timesPerWalk * timesPerWalk) / 4 : 1;
    return dice.chance(eagerness / (timesSinceFault * timesSinceFault * routine));
  };
  walker.runSteps(walker.habits.patience, LONGEST_WAIT_NS);
  walker.stopsAtHandler = undefined;

  const { node = -1, sender = -1 } = walker.lastCall ?? {};
  walker.focusOn(node, node, sender);
}

interface PendingTimer {
  readonly process: SimulatedNode;
  readonly name: string;
  readonly serial: number;
  readonly setNs: number;
  readonly dueNs: number;
}

function pendingTimers({ walk }: Walker): PendingTimer[] {
  const timers = walk.processes.flatMap((process) =>
    process.timers.map(({ name, serial, due, after }) => ({ process, name, serial, setNs: due - after, dueNs: due })),
  );
  return timers.filter(({ dueNs }) => dueNs > walk.nowNs);
}

const isPending = ({ process, serial, dueNs }: PendingTimer): boolean =>
  process.timers.some((timer) => timer.serial === serial && timer.due === dueNs);

/** Until the run only repeats itself: since the last news, every timer has fired or has been set again. */
export function waitForRoutine(walker: Walker): void {
  const { walk, cluster, dice, limits } = walker;
  const lastStep = walk.steps + 200 + 2 * walker.habits.patience;
  waitUntilQuiet(walker);
  // A protocol may keep a deadline in its state in place of a timer.
  const deadlineShare = pendingTimers(walker).length === 0 ? 0.8 : 0.25;
  if (walker.learned.readsClock && dice.chance(deadlineShare)) waitAroundDeadline(walker);

  for (let timersLeft = 80; timersLeft > 0 && walk.steps < lastStep && !walk.hasViolation; timersLeft -= 1) {
    const { lastNewsNs, nextDeadlineNs } = walker;
    const olderTimers = pendingTimers(walker).filter(({ setNs }) => setNs <= lastNewsNs + us(1));
    const [timer] = olderTimers.sort((a, b) => a.dueNs - b.dueNs);
    if (timer === undefined || timer.dueNs > limits.faultsUntilNs) return;

    passUntil(walker, timer.dueNs + cluster.hopNs, () => isPending(timer) && walker.lastNewsNs === lastNewsNs);
    if (walk.nowNs >= nextDeadlineNs - 2 * cluster.hopNs) return;
  }
}

/** The nodes run for at most so many steps between two pauses. */
const STEPS_BETWEEN_PAUSES = 120;

/**
 * Finds the next expiry, whatever its length, at a cost that is logarithmic in that length. All nodes pause for longer
 * and longer, and run briefly in between, until one of them does something new.
 */
function waitForExpiry(walker: Walker): void {
  const { walk, dice, cluster, learned } = walker;
  const fromNs = walk.nowNs;
  const growth = dice.pick([3, 6, 20]);
  const runBriefly = (): boolean => walker.run(walk.nowNs + cluster.timescaleNs, STEPS_BETWEEN_PAUSES);
  runBriefly();

  for (let pauseNs = cluster.timescaleNs; pauseNs < LONGEST_WAIT_NS / growth && !walk.hasViolation; pauseNs *= growth) {
    const { lastNewsNs } = walker;
    const untilNs = walk.nowNs + pauseNs * dice.between(1, growth);
    if (untilNs > walker.nextDeadlineNs) return void passUntil(walker, untilNs);
    if (!skipUntil(walker, untilNs)) return waitForRoutine(walker);

    runBriefly();
    // The first pause is news itself, because it makes every short timeout expire.
    const isFirst = pauseNs === cluster.timescaleNs;
    if (walker.lastNewsNs !== lastNewsNs && !(isFirst && dice.chance(0.8))) {
      learned.addDuration(walk.nowNs - fromNs);
      return walker.focusOn(walker.lastNewsNode);
    }
  }
}

const MANY_STEPS = { least: 300, most: 20_000 };
const QUEUEING_FAULTS = ["pause", "clog", "diskStall"];

/** A pause fires each timer only once. For an expiry that counts ticks, the nodes run until one does something new. */
function waitManyTicks(walker: Walker): void {
  const { walk, dice } = walker;
  // Without an outage, the next tick mostly resets the count. A backlog of so many ticks would be handled all at once,
  // at a cost that no budget of steps limits.
  const hasBacklog = [...walk.active.keys()].some(({ fault }) => QUEUEING_FAULTS.includes(fault.config.kind));
  const mostSteps = walk.hasOutage && !hasBacklog ? MANY_STEPS.most : 4 * MANY_STEPS.least;
  const steps = logUniform(dice, MANY_STEPS.least, mostSteps);
  waitForRoutine(walker);

  walker.stopsAtHandler = (timesSinceFault, timesPerWalk) => timesSinceFault === 1 && timesPerWalk < 0.5;
  walker.runSteps(steps, Math.min(LONGEST_WAIT_NS, walker.nextDeadlineNs - walk.nowNs));
  walker.stopsAtHandler = undefined;
  walker.focusOn(walker.lastNewsNode);
}

/** A timer that keeps being postponed is no moment, so another is tried. */
function waitAroundTimer(walker: Walker): void {
  const { dice, learned } = walker;
  for (let triesLeft = 3; triesLeft > 0; triesLeft -= 1) {
    const timers = pendingTimers(walker);
    if (timers.length === 0) return waitWithoutAim(walker);

    const name = dice.weigh(learned.byRarity(timers.map((timer) => timer.name)));
    const timer = dice.pick(timers.filter((candidate) => candidate.name === name));
    if (waitAround(walker, timer.dueNs, timer.process, () => isPending(timer))) return;
  }
}

const DEADLINE_SEARCH = { depth: 3, lastValues: 24 };

/** The numbers in a node's state that are ahead of its clock. Any of them may be a deadline. */
function deadlinesOf(process: SimulatedNode): number[] {
  const { clockNow } = process;
  const deadlinesIn = (value: unknown, depth: number): number[] => {
    if (typeof value === "number") return value > clockNow + ms(1) && value < clockNow + LONGEST_WAIT_NS ? [value] : [];
    if (typeof value !== "object" || value === null || depth === DEADLINE_SEARCH.depth) return [];
    const inner = Object.values(value).slice(-DEADLINE_SEARCH.lastValues);
    return inner.flatMap((item) => deadlinesIn(item, depth + 1));
  };
  return process.isUp ? deadlinesIn(process.show(), 0) : [];
}

function waitAroundDeadline(walker: Walker): void {
  const { walk, dice, learned } = walker;
  for (let triesLeft = 2; triesLeft > 0; triesLeft -= 1) {
    const nodes = walk.processes.slice(0, walk.world.nodes.length);
    const deadlines = nodes.flatMap((node) => deadlinesOf(node).map((deadline) => ({ node, deadline })));
    if (deadlines.length === 0) return waitWithoutAim(walker);

    const { node, deadline } = dice.pick(deadlines);
    const distanceNs = deadline - node.clockNow;
    learned.addDuration(distanceNs);
    if (waitAround(walker, walk.nowNs + distanceNs, node, () => deadlinesOf(node).includes(deadline))) return;
  }
}

/** Stops shortly before or after an instant. False if `isDue` shows that the instant has been postponed. */
function waitAround(walker: Walker, dueNs: number, process: SimulatedNode, isDue: () => boolean): boolean {
  const { dice, walk, cluster } = walker;
  const afterNs = dice.pick([1, cluster.hopNs, cluster.hopNs, cluster.timescaleNs]);
  const untilNs = dice.chance(0.5) ? dueNs - leadTimeNs(walker, dueNs - walk.nowNs) : dueNs + afterNs;

  const hasArrived = passUntil(walker, untilNs, () => walk.nowNs >= dueNs || isDue());
  walker.focusOn(process.index);
  return hasArrived;
}

/** How long before an instant to act: barely, by a message's latency, or within another of the protocol's durations. */
function leadTimeNs({ dice, cluster, learned }: Walker, roomNs: number): number {
  const shorterNs = learned.durationsNs.filter((durationNs) => durationNs < roomNs);
  const ofProtocolNs = shorterNs.length > 0 ? [dice.pick(shorterNs), dice.pick(shorterNs)] : [];
  const scaleNs = dice.pick([0, cluster.hopNs / 2, roomNs, ...ofProtocolNs]);
  return Math.min(roomNs, us(5) + scaleNs * dice.between(0, 1));
}

/** Around one of the protocol's durations: well below, just below, just above, above, or a few times as long. */
const FACTORS = [
  [0.3, 1],
  [0.85, 1],
  [1, 1.15],
  [1, 1.6],
  [2, 4],
] as const;

export function knownDurationNs({ dice, learned }: Walker): number {
  const durationNs = dice.pick(learned.durationsNs);
  const [least, most] = dice.pick(FACTORS);
  // One expiry may start the next.
  const furtherNs = dice.chance(0.25) ? dice.pick(learned.durationsNs.filter((other) => other <= durationNs)) : 0;
  return durationNs * dice.between(least, most) + furtherNs;
}

/** From now, or from an earlier action. */
function waitKnownDuration(walker: Walker): void {
  const { walk, dice } = walker;
  const durationNs = knownDurationNs(walker);
  const earlierNs = walk.actions.length > 0 && dice.chance(0.3) ? dice.pick(walk.actions).atNs : walk.nowNs;
  passUntil(walker, (earlierNs + durationNs > walk.nowNs ? earlierNs : walk.nowNs) + durationNs);
}

function waitNearDuration(walker: Walker): void {
  const longestNs = Math.max(...walker.learned.durationsNs);
  passUntil(walker, walker.walk.nowNs + logUniform(walker.dice, ms(1), 4 * longestNs));
}

/** For the constants that only the protocol's code knows. */
function waitAnyDuration(walker: Walker): void {
  passUntil(walker, walker.walk.nowNs + logUniform(walker.dice, ms(100), LONGEST_WAIT_NS));
}

/** For as long as the present outage may last. Without a bound, for days, which outlasts nearly every constant. */
function waitLongest(walker: Walker): void {
  const { walk, dice, limits } = walker;
  if (limits.outageNs !== Infinity && !walk.hasOutage) return waitForRoutine(walker);

  const untilNs = walk.nowNs + dice.pick([2, 2, 8, 33]) * DAY_NS;
  passUntil(walker, Math.min(untilNs, walker.nextDeadlineNs - dice.pick([us(10), 4 * walker.cluster.hopNs])));
}

function waitWithoutAim(walker: Walker): void {
  if (walker.dice.chance(0.5)) waitKnownDuration(walker);
  else waitAnyDuration(walker);
}
