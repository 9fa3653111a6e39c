/**
 * Applies one update to a replica of a user's CRDT. An `Intent` says which update to make. The user's function may
 * also read a clock, a list position or random numbers from its context. Each is chosen on first use and recorded in
 * the resulting `Applied`, so that the update can be replayed and reported.
 */
import { ms, seconds, type Value } from "../../../sim/protocol.ts";
import { dotOf, type Vector } from "../context.ts";
import type { Seen } from "../type.ts";
import type { CrdtUpdateContext, Definition } from "./definition.ts";
import type { Replica } from "./replica.ts";

/** An update that has been applied. Its `time` is the reading of its node's clock. */
export interface Applied extends Seen {
  readonly readsClock: boolean;
  readonly index: number | null;
  readonly choices: readonly number[];
  /** For an insert into a list, its left and right neighbours. Each is a list of at most one element. */
  readonly between: readonly [left: readonly Value[], right: readonly Value[]] | null;
}

/** Returns an integer below `limit`. */
export type Choose = (limit: number, purpose: "clock" | "index" | "random") => number;

export interface Intent extends Pick<Seen, "f" | "key" | "value" | "client" | "replica" | "nth"> {
  /** The version vector of the updates that the replica has applied before this one. */
  readonly saw: Vector;
  readonly index: number | undefined;
  /** The possible readings of the node's clock. */
  readonly readings: readonly number[];
}

const MAX_LIMIT = 100_000;

/**
 * The possible clock readings in a run without simulated time: just after every update that the node has seen, lagging,
 * or far ahead. All nodes count in equal steps, so concurrent updates often tie.
 */
export const stepwiseReadings = (clock: number, seen: number): number[] => [
  seen + ms(1),
  clock + ms(1),
  seen + seconds(2),
];

function listIn(replica: Replica): readonly Value[] {
  const value = replica.value();
  if (Array.isArray(value)) return value;
  if (typeof value === "string") return value.split("");
  throw new TypeError("`index` needs a `value` that returns an array");
}

/**
 * Applies an update, or returns undefined if a list has no such position. The position and the clock reading are chosen
 * only if the update uses them.
 */
export function applyUpdate(type: Definition, target: Replica, intent: Intent, choose: Choose): Applied | undefined {
  const { f, key, client, replica, nth, saw, readings } = intent;
  let { value, index } = intent;
  let between: Applied["between"] = null;
  const positionsIn = ({ length }: readonly Value[]): number => length + (f === "insert" ? 1 : 0);
  if (type.spec === "list") {
    const list = listIn(target);
    if ((index ?? 0) >= positionsIn(list)) return undefined;
    index ??= choose(positionsIn(list), "index");
    if (f === "delete") value = list[index]!;
    else between = [list.slice(Math.max(0, index - 1), index), list.slice(index, index + 1)];
  }

  const dot = dotOf(replica, nth);
  const choices: number[] = [];
  let now: number | undefined;
  target.update(f, value, {
    node: replica,
    tag: dot,
    get now() {
      return (now ??= readings[choose(readings.length, "clock")]!);
    },
    get index() {
      const hasPositions = (): boolean => typeof Object(target.value()).length === "number";
      return (index ??= hasPositions() ? choose(positionsIn(listIn(target)) || 1, "index") : undefined) as number;
    },
    random(limit) {
      if (!Number.isInteger(limit) || limit < 1 || limit > MAX_LIMIT) {
        throw new RangeError(`random(limit) needs an integer from 1 to ${MAX_LIMIT}, not ${limit}`);
      }
      choices.push(choose(limit, "random"));
      return choices.at(-1)!;
    },
  });

  const time = now ?? readings[0]!;
  return {
    f,
    key,
    value,
    client,
    replica,
    nth,
    dot,
    saw,
    time,
    readsClock: now !== undefined,
    index: index ?? null,
    choices,
    between,
  };
}

/** Rebuilds the context of an update, so that it can be replayed. */
export function contextOf({ replica, dot, time, index, choices }: Applied): CrdtUpdateContext {
  const left = [...choices];
  return { node: replica, tag: dot, now: time, index: (index ?? undefined) as number, random: () => left.shift() ?? 0 };
}
