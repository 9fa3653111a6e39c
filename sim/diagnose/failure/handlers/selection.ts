/**
 * Decides which of the recorded calls an explanation shows. `sliceFailure` grows the set of calls that the failure
 * needs (`slice.ts`), and `selectCalls` shortens it for the reader. A "pinned" call is never left out.
 */
import type { Alternative } from "../alternatives.ts";
import type { Call } from "./calls.ts";
import { decidersOf, type Decider } from "./deciding.ts";
import { fold, similarCalls, withoutValues, type Folded } from "./loops.ts";
import { freezingCalls, removingCalls, type Origin } from "./origins.ts";
import { Slice } from "./slice.ts";
import { stallStartOf } from "./stall.ts";
import { markLoops, markStart, type Failure, type Start } from "./start.ts";
import { ignoredInputs, stuckNodes } from "./stuck.ts";
import { firstDivergence, type Divergence } from "./suspect.ts";
import { sendingTimers, withoutRoutineTicks } from "./ticks.ts";

/** A missing update leaves no dependence to follow. So a run with at most this many calls shows all updates and deliveries. */
const FEW_CALLS = 25;
/** Up to this many needed calls, only identical ones and timers without outputs are folded. */
const MAX_UNFOLDED = 40;
/** With more steps, the run has not been shrunk, and its steady workload is folded too. */
const MANY_STEPS = 120;

interface SlicedFailure {
  readonly slice: Slice;
  /** All recorded calls, in groups of similar ones. */
  readonly groups: readonly Call[][];
  /** What the failed check read. */
  readonly start: Start;
  /** The calls whose writes or outputs decided that check. */
  readonly deciders: Decider[];
  /** For a failure at the end of the run: one call of each loop that was going on instead. */
  readonly turns: ReturnType<typeof markLoops>;
  /** For such a failure: the nodes that did not get on, and the inputs that they ignored. */
  readonly stuck: readonly string[];
  readonly ignored: readonly Call[];
  /** The call that froze a record, or those that removed pending work. */
  readonly origins: readonly Origin[];
  readonly pinned: ReadonlySet<Call>;
  /** The suspect, if an alternative version of the protocol passes. */
  readonly divergence: Divergence | undefined;
}

export function sliceFailure(failure: Failure, alternatives: readonly Alternative[]): SlicedFailure {
  const { calls, events, guard = (act) => act() } = failure;
  const slice = new Slice(calls, events);
  const groups = similarCalls(calls);

  const start = markStart(failure, slice);
  const pinned = new Set(slice.needs.keys());
  const turns = failure.isAtEnd ? markLoops(failure, groups, slice) : [];
  if (stallStartOf(failure.subject) !== undefined) for (const turn of turns) pinned.add(turn);

  const stuck = stuckNodes(failure, start);
  const ignored = ignoredInputs(failure, stuck, start, slice);
  for (const call of ignored) {
    slice.need(call).isWhole = true;
    pinned.add(call);
  }

  const origins = failure.isAtEnd
    ? removingCalls(failure, stuck, turns, slice)
    : guard(() => freezingCalls(failure, start.last));
  for (const origin of origins) {
    markOrigin(origin, slice);
    pinned.add(origin.call);
  }

  const isShort = calls.length <= FEW_CALLS;
  if (isShort) markUpdates(calls, slice);
  guard(() => slice.close());
  if (isShort) slice.addReceivers(lastAnswerIndex(start));

  // These come before the suspect, which is described by a write that the failure needs.
  const deciders = guard(() => addDeciders(failure, slice, start));
  for (const { call } of deciders) pinned.add(call);

  const divergence = firstDivergence(slice.needs, alternatives, failure);
  if (divergence !== undefined) {
    pinned.add(divergence.call);
    if (!slice.needs.has(divergence.call)) {
      slice.need(divergence.call).isWhole = true;
      guard(() => slice.close());
    }
  }

  return { slice, groups, start, deciders, turns, stuck, ignored, origins, pinned, divergence };
}

function markOrigin({ call, writes, effects, timerSetters }: Origin, slice: Slice): void {
  const need = slice.need(call);
  for (const write of writes) need.writes.add(write);
  for (const effect of effects) need.effects.add(effect);
  for (const setter of timerSetters) {
    need.causes.add(setter);
    slice.need(setter).isWhole = true;
  }
}

function markUpdates(calls: readonly Call[], slice: Slice): void {
  for (const call of calls) {
    if (call.hook === "onRequest" && call.writes.length > 0) slice.need(call);
  }
}

/** Later deliveries are left out. A response may still be in flight to the client long after the call that decided it. */
function lastAnswerIndex({ answers = [] }: Start): number {
  return answers.length === 0 ? Infinity : Math.max(...answers.map(({ index }) => index));
}

/** Adds the writes that decided the failure to the slice, and returns them. */
function addDeciders(failure: Failure, slice: Slice, start: Start): Decider[] {
  const deciders = decidersOf(failure, slice, start);
  const isInSlice = ({ call, writes }: Decider): boolean => {
    const need = slice.needs.get(call);
    if (need === undefined) return false;
    return need.isWhole || writes.every((write) => need.writes.has(write));
  };
  const wereAllInSlice = deciders.every(isInSlice);

  for (const { call, writes } of deciders) {
    for (const write of writes) slice.need(call).writes.add(write);
  }
  if (!wereAllInSlice) slice.close();
  return deciders;
}

/**
 * The calls to show, and the loops that they stand for. `timers` has the timers that get no step, by the calls that
 * receive their messages.
 */
export function selectCalls(failure: Failure, sliced: SlicedFailure) {
  const { slice, pinned, start, divergence } = sliced;
  const { shown: folded, loops } = foldLoops(failure, sliced);

  const checkedFields = divergence ? start.read : [];
  const kept = failure.isAtEnd ? withoutRoutineTicks(folded, slice, pinned, checkedFields) : folded;

  const timers = sendingTimers(kept, slice, pinned);
  const timerCalls = new Set(timers.values());
  return { shown: kept.filter((call) => !timerCalls.has(call)), loops, timers };
}

function foldLoops({ calls }: Failure, { groups, slice, pinned }: SlicedFailure): Folded {
  const folded = fold(groups, slice, pinned, slice.needs.size > MAX_UNFOLDED);
  if (folded.shown.length <= MANY_STEPS) return folded;
  return fold(similarCalls(calls, withoutValues), slice, pinned, true);
}
