/** Replicas of one object without a network: they make updates, and hear of those of others as a test says. */
import { contextOf, covers, dotOf } from "../../../protocols/crdt/context.ts";
import type { Vector } from "../../../protocols/crdt/context.ts";
import { rulesOf } from "../../../protocols/crdt/rules.ts";
import type { Store } from "../../../protocols/crdt/state.ts";
import { joinStores } from "../../../protocols/crdt/store.ts";
import { hasSeen } from "../../../protocols/crdt/type.ts";
import type { DataType, Seen, Update } from "../../../protocols/crdt/type.ts";
import { SortedMap, type Value } from "../../../sim/protocol.ts";

const KEY = "k";

/** What one replica does: an update, or to hear from another. */
export type Step =
  | { readonly at: number; readonly f: number; readonly value: number }
  | { readonly at: number; readonly from: number };

export interface Replica {
  readonly store: Store;
  readonly payload: unknown;
  /** By operation: those that took effect, in their order. */
  readonly operations: readonly Operation[];
}

export interface Operation {
  readonly update: Seen;
  readonly effect: unknown;
}

export interface Course {
  readonly replicas: Replica[];
  readonly updates: Seen[];
  /** Each delta, with the stores of its replica before and after it. */
  readonly deltas: { readonly before: Store; readonly delta: Store; readonly after: Store }[];
  /** Every store that there was. */
  readonly stores: Store[];
}

export const payloadIn = (type: DataType, { objects }: Store): any => objects.get(KEY) ?? type.initial;

export function begin(type: DataType, count: number): Course {
  const store: Store = { objects: SortedMap.of(), context: contextOf([]), time: 0 };
  return {
    replicas: Array.from({ length: count }, () => ({ store, payload: type.initial, operations: [] })),
    updates: [],
    deltas: [],
    stores: [store],
  };
}

/** What is asked, as the type is given it; undefined where it refuses. */
function updateOf(
  type: DataType,
  payload: unknown,
  { at, f, value }: { at: number; f: number; value: number },
  seen: number,
  time: number,
): Update | undefined {
  const name = type.updates[f % type.updates.length]!;
  const isCount = name === "increment" || name === "decrement";
  const asked = {
    f: name,
    key: type.whole === undefined ? KEY : `n${value}`,
    value: isCount ? 1 : value,
    client: `c${at}`,
  };
  const replica = `r${at}`;
  // Every other one has read what is there.
  const given =
    name === "replace" ? [f === 0 ? null : type.value(payload), value] : (type.aim?.(payload, asked) ?? asked.value);
  const update = { ...asked, value: given, dot: dotOf(replica, seen + 1), replica, nth: seen + 1, time };
  return type.refuse?.(payload, update) === undefined ? update : undefined;
}

export function stepByState(type: DataType, course: Course, step: Step): void {
  const { store, ...rest } = course.replicas[step.at]!;
  const take = (after: Store): void => {
    course.replicas[step.at] = { ...rest, store: after };
    course.stores.push(after);
  };
  if ("from" in step) return take(joinStores(store, course.replicas[step.from]!.store, rulesOf(type)));
  const saw = store.context.upTo;
  const update = updateOf(type, payloadIn(type, store), step, saw[`r${step.at}`] ?? 0, store.time + 1);
  if (update === undefined) return;
  const { payload, over = [] } = type.mutate!(payloadIn(type, store), update);
  const delta = {
    objects: SortedMap.of([[KEY, payload]]),
    context: contextOf([update.dot, ...over]),
    time: update.time,
  };
  course.updates.push({ ...update, saw });
  const after = joinStores(store, delta, rulesOf(type));
  course.deltas.push({ before: store, delta, after });
  take(after);
}

export const seenBy = ({ operations }: Replica): Vector => {
  const seen: Record<string, number> = {};
  for (const { update } of operations) seen[update.replica] = update.nth;
  return seen;
};

/** By operation, a replica hears the first of another's that it may hear, by the causes of each. */
export function stepByOperation(type: DataType, course: Course, step: Step): void {
  const replica = course.replicas[step.at]!;
  const seen = seenBy(replica);
  const take = (operation: Operation): void => {
    course.replicas[step.at] = {
      ...replica,
      payload: type.effect!(replica.payload, operation.effect),
      operations: [...replica.operations, operation],
    };
  };
  if ("from" in step) {
    const next = course.replicas[step.from]!.operations.find(
      ({ update }) => !hasSeen({ saw: seen }, update) && covers(seen, update.saw),
    );
    return next && take(next);
  }
  const time = Math.max(0, ...replica.operations.map(({ update }) => update.time)) + 1;
  const update = updateOf(type, replica.payload, step, seen[`r${step.at}`] ?? 0, time);
  if (update === undefined) return;
  const made = { ...update, saw: seen };
  course.updates.push(made);
  take({ update: made, effect: type.prepare!(replica.payload, update) });
}

/** Everybody hears from everybody, again and again, until all have heard all. */
export function settle(type: DataType, course: Course, step: typeof stepByState): void {
  const count = course.replicas.length;
  const pairs = Array.from({ length: count * count }, (_, index): Step => ({
    at: index % count,
    from: Math.floor(index / count),
  }));
  const known = (): number =>
    course.replicas.reduce(
      (sum, { store, operations }) =>
        sum + operations.length + Object.values(store.context.upTo).reduce((all, one) => all + one, 0),
      0,
    );
  for (let before = -1; before !== known();) {
    before = known();
    for (const pair of pairs) step(type, course, pair);
  }
}

/** What the type's specification makes of what a replica has seen. */
export const specified = (type: DataType, updates: readonly Seen[], saw: Vector): Value =>
  type.specify(updates.filter((update) => hasSeen({ saw }, update)));
