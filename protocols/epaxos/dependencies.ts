/**
 * Which commands conflict, and dependency sets whose size does not grow with the history. Two commands conflict if
 * they access the same key and at least one of them writes it. A dependency set keeps only the highest instance of
 * each coordinator.
 */
import type { NodeId, SortedMap } from "../../sim/protocol.ts";
import type { Access, Batch } from "../consensus/index.ts";

/** `n2.7` is the seventh instance that n2 coordinates. */
export type Id = string;

export const idOf = (coordinator: NodeId, number: number): Id => `${coordinator}.${number}`;
export const coordinatorOf = (id: Id): NodeId => id.slice(0, id.lastIndexOf("."));
export const numberOf = (id: Id): number => Number(id.slice(id.lastIndexOf(".") + 1));
/** Sorts by instance number, and then by coordinator. */
export const inOrder = (ids: readonly Id[]): Id[] =>
  [...ids].sort((a, b) => numberOf(a) - numberOf(b) || (a < b ? -1 : 1));

/** `{ n2: 7 }` stands for all conflicting commands among n2.1 to n2.7. */
export type Deps = { readonly [coordinator: NodeId]: number };

export const includes = (deps: Deps, id: Id): boolean => numberOf(id) <= (deps[coordinatorOf(id)] ?? 0);
export const idsOf = (deps: Deps): Id[] => Object.entries(deps).map(([node, number]) => idOf(node, number));
export const describeDeps = (deps: Deps): string => `{${inOrder(idsOf(deps)).join(", ")}}`;
/** The set that has this instance and the earlier ones of its coordinator. */
export const upTo = (id: Id): Deps => ({ [coordinatorOf(id)]: numberOf(id) });

/** The higher number for each coordinator. It returns `a` itself if `b` adds nothing. */
export function union(a: Deps, b: Deps): Deps {
  let merged = a;
  for (const node in b) {
    const highest = b[node]!;
    if (highest > (a[node] ?? 0)) merged = { ...merged, [node]: highest };
  }
  return merged;
}

/** The instances that `a` includes and `b` does not. */
export function difference(a: Deps, b: Deps): Id[] {
  const ids: Id[] = [];
  for (const node in a) {
    const firstMissing = (b[node] ?? 0) + 1;
    for (let number = firstMissing; number <= a[node]!; number += 1) ids.push(idOf(node, number));
  }
  return ids;
}

/** A command or a batch. It lists its accesses, unless they are the usual ones for its `f` and `key`. */
export interface Command extends Batch {
  readonly accesses?: readonly Access[];
}

/** The keys that it reads or writes. `f` is the operation's name, and a batch has its operations in `commands`. */
export function accessesOf({ f, key, commands, accesses }: Command): readonly Access[] {
  if (commands) return commands.flatMap(accessesOf);
  return accesses ?? [{ key, isWrite: f !== "read" }];
}

export function conflict(a: Command, b: Command): boolean {
  const others = accessesOf(b);
  return accessesOf(a).some((access) =>
    others.some(({ key, isWrite }) => key === access.key && (isWrite || access.isWrite)),
  );
}

/** Whether everything that conflicts with `b` also conflicts with `a`. */
export function covers(a: Command, b: Command): boolean {
  const covering = accessesOf(a);
  return accessesOf(b).every((access) =>
    covering.some(({ key, isWrite }) => key === access.key && (isWrite || !access.isWrite)),
  );
}

/**
 * By key: the highest instances that access it (`all`), and the highest that write it. An instance stays in the index
 * even if it becomes a no-op, because recovery relies on past votes.
 */
// oxlint-disable-next-line id-denylist -- a field of the protocol's state
export type KeyIndex = SortedMap<string, { readonly all: Deps; readonly writes: Deps }>;

/** The index with this instance added under each key that its command accesses. */
export function withCommand(index: KeyIndex, id: Id, command: Command): KeyIndex {
  let updated = index;
  for (const { key, isWrite } of accessesOf(command)) {
    const entry = updated.get(key);
    const uses = entry?.all ?? {};
    const writes = entry?.writes ?? {};
    if (includes(isWrite ? writes : uses, id)) continue;

    // oxlint-disable-next-line id-denylist -- a field of the protocol's state
    updated = updated.set(key, { all: union(uses, upTo(id)), writes: isWrite ? union(writes, upTo(id)) : writes });
  }
  return updated;
}

/** The indexed instances that conflict with a command: for a write all that use the key, for a read its writes. */
export const conflictsIn = (index: KeyIndex, command: Command): Deps =>
  accessesOf(command)
    .map(({ key, isWrite }) => index.get(key)?.[isWrite ? "all" : "writes"] ?? {})
    .reduce(union, {});
