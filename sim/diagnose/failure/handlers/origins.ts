/**
 * Finds the causes that lay in a node's state for a while, and that no value leads to. The slice (`slice.ts`) asks which
 * writes a call depends on. That finds neither the call that froze a record, nor the call that removed some work.
 */
import { groupBy } from "../../../data/group-by.ts";
import { equal } from "../../../protocol.ts";
import { repeatCall } from "../../calls/repeat.ts";
import { type Call, type HandlerEffect } from "./calls.ts";
import { contains, isTable } from "./entries.ts";
import { answers } from "./history.ts";
import { MIN_TURNS } from "./loops.ts";
import type { Slice } from "./slice.ts";
import type { Failure } from "./start.ts";
import { callsUntilDue, timersOf } from "./stuck.ts";
import { deltaOf, type Write } from "./writes.ts";

/** A call in which the trouble may have begun. */
export interface Origin {
  readonly call: Call;
  /** What it did to that end. */
  readonly writes: readonly Write[];
  readonly effects: readonly HandlerEffect[];
  /** The effects in words, such as `cancels retry timer`. */
  readonly phrases: readonly string[];
  /** The calls that had set the timers that it ended. */
  readonly timerSetters: readonly Call[];
}

/** The most removals that an explanation shows. */
const MOST_REMOVALS = 3;

/**
 * If a handler threw because a field's record or array was frozen: the first call that passed it to `ctx`, on whichever
 * node. A repeated call gets an unfrozen copy of each field, so it shows which of them the handler wanted to change.
 */
export function freezingCalls({ calls }: Failure, throwing: Call | undefined): Origin[] {
  if (throwing?.frozen === undefined) return [];

  const { after } = repeatCall(throwing, throwing.booted);
  return throwing.frozen.flatMap(([field, record]) => {
    if (equal(after[field], throwing.booted[field])) return [];

    const freezes = ({ args }: HandlerEffect): boolean => objectsIn(args).includes(record);
    const call = calls.find(({ effects }) => effects.some(freezes));
    const effect = call?.effects.find(freezes);
    if (call === undefined || effect === undefined) return [];
    return {
      call,
      writes: [],
      effects: [effect],
      phrases: [`ctx.${effect.method} freezes ${field}`],
      timerSetters: [],
    };
  });
}

/** A value's records and arrays, including itself, the outer ones first. */
export function objectsIn(value: unknown): unknown[] {
  return Array.isArray(value) || isTable(value) ? [value, ...Object.values(value).flatMap(objectsIn)] : [];
}

/**
 * The last calls that removed pending work for good, one for each handler, and those of the `stuck` nodes first. Such a
 * call cleared an entry that an earlier call had set, or ended a timer, and no later call set it again.
 *
 * `turns` has a call of each loop that still runs. What such a loop removes time and again is routine.
 */
export function removingCalls(failure: Failure, stuck: readonly string[], turns: readonly Call[], slice: Slice) {
  const calls = callsUntilDue(failure);
  const lastIndex = calls.at(-1)?.index ?? -1;
  const nodes = new Set(calls.map(({ node }) => node));
  const endedTimers = [...nodes].flatMap((node) => timersOf(failure, node).ended);

  const isLasting = (call: Call, write: Write): boolean => {
    const ofField = slice.historiesOf(call.owner, write.field, lastIndex + 1).flat();
    const ofEntry = ofField.filter((other) => contains(other.write, write) || contains(write, other.write));
    const wasSet = ofEntry.some((other) => other.call.index < call.index);
    return wasSet && !ofEntry.some((other) => other.call.index > call.index && refills(other.write, write));
  };
  const removalBy = (call: Call): Origin => {
    const timers = endedTimers.filter((timer) => timer.call === call);
    return {
      call,
      writes: call.writes.filter((write) => removesWork(call, write) && isLasting(call, write)),
      effects: timers.flatMap(({ effect }) => effect ?? []),
      phrases: timers.map(({ effect }) => (effect ? `cancels ${effect.args[0]} timer` : "timer not set again")),
      timerSetters: timers.flatMap(({ setter }) => setter ?? []),
    };
  };

  const removing = calls.filter(
    (call) => call.writes.some((write) => removesWork(call, write)) || endedTimers.some((timer) => timer.call === call),
  );
  const lastRemovals = [...groupBy(removing, handlerOf)].flatMap(([handler, ofHandler]) => {
    const isRoutine = ofHandler.length >= MIN_TURNS && turns.some((turn) => handlerOf(turn) === handler);
    const removal = removalBy(ofHandler.at(-1)!);
    return isRoutine || removal.writes.length + removal.phrases.length === 0 ? [] : removal;
  });

  const isOnStuckNode = ({ call }: Origin): number => Number(stuck.includes(call.node));
  lastRemovals.sort((a, b) => isOnStuckNode(b) - isOnStuckNode(a) || b.call.index - a.call.index);
  return lastRemovals.slice(0, MOST_REMOVALS);
}

const handlerOf = ({ owner, name }: Call): string => `${owner} ${name}`;

/** Whether a write empties an entry, lowers a flag or takes items from a list. A request that it answers is done. */
function removesWork(call: Call, write: Write): boolean {
  const isRemoval = write.direction === "clears" || write.direction === "shortens" || write.after === false;
  return isRemoval && ![deltaOf(write).removed].flat().every((item) => item == null || answers(call, item));
}

/** Whether a `later` write sets the entry again. Other items do not make up for those that a list lost. */
function refills(later: Write, removal: Write): boolean {
  if (removal.direction !== "shortens") return true;

  const added = [deltaOf(later).added].flat();
  return [deltaOf(removal).removed].flat().every((item) => added.some((other) => equal(other, item)));
}
