/**
 * The input of a fault pattern for services (a `Stage`), and the helpers with which patterns build items of a
 * scenario's `faults`. Times are in whole milliseconds.
 */
import type { Dice } from "../../scenario/random/dice.ts";
import { time, type Fields } from "../../campaign/swarm/data.ts";

/** The instances of a scenario, without its jobs. */
export interface Targets {
  // oxlint-disable-next-line id-denylist -- Journals store this key.
  readonly all: readonly string[];
  /** The instances that may lose their memory, which `reliable` forbids. */
  readonly mortal: readonly string[];
  /** The `mortal` instances that run the user's code, and not a built-in server. */
  // oxlint-disable-next-line id-denylist -- Journals store this key.
  readonly own: readonly string[];
  /** The `mortal` instances that are real programs. */
  readonly programs: readonly string[];
  /** The members of the cluster, if the scenario has one. */
  readonly members: readonly string[];
  readonly hasLeader: boolean;
  /** Set if a service is `reliable`: the test's clients, and whether such a service has real files. */
  readonly clients?: readonly string[];
  readonly hasReliableFiles?: boolean;
  /** The test's `actions`, and the events that the cluster emits when its state changes. */
  readonly actions?: readonly string[];
  readonly events?: readonly string[];
  /** Whether the cluster may get `load` and `diskError`. */
  readonly takesLoad?: boolean;
  readonly failsSyncs?: boolean;
}

/** The targets, the window in which faults may be active, and the random source. */
export interface Stage extends Targets {
  readonly from: number;
  readonly until: number;
  readonly dice: Dice;
}

export type Pattern = (stage: Stage) => Fields[];

/** The least length of a fault. */
const SHORTEST = 10;

/** A fault at a fixed time, truncated to the window. */
export function timed({ until }: Stage, at: number, length: number, item: Fields): Fields[] {
  const start = Math.floor(at);
  const end = Math.floor(Math.min(until, at + length));
  return end - start < SHORTEST ? [] : [{ at: time(start), for: time(end - start), ...item }];
}

export interface Trigger {
  readonly when: string;
  readonly from: number;
  readonly nth?: number;
  readonly after?: number;
}

/** A fault that waits for an event. It lasts at most half of what is left of the window. `length` is 0 for an instant. */
export function triggered({ until }: Stage, trigger: Trigger, length: number, item: Fields): Fields[] {
  const { when, nth = 1, after = 0 } = trigger;
  const from = Math.floor(trigger.from);
  const room = Math.floor((until - from) / 2);
  if (room < SHORTEST + after) return [];
  return [
    {
      when,
      ...(nth > 1 && { nth }),
      ...(after > 0 && { after: time(after) }),
      between: [time(from), time(until)],
      ...(length > 0 && { for: time(Math.max(SHORTEST, Math.min(room, Math.floor(length)))) }),
      ...item,
    },
  ];
}

/** Up to `most` start times, spread over the window about `gap` apart. */
export function starts({ from, until, dice }: Stage, gap: number, most: number): number[] {
  const count = Math.max(1, Math.min(most, Math.floor((until - from) / gap)));
  return Array.from(
    { length: count },
    (_, index) => from + Math.floor(((index + dice.between(0, 0.5)) * (until - from)) / count),
  );
}

/**
 * A random subset, usually of one or two items, so that one cannot mask another (Groce et al., “Swarm testing”, 2012).
 */
export const subsetOf = <Item>(items: readonly Item[], dice: Dice): Item[] =>
  dice.some(items, dice.pick([0, 1, 1, 1, 2, 2, 2, 3, 4]));

export const oneOrList = (names: readonly string[]): unknown => (names.length === 1 ? names[0] : names);
