/** Partition assignors. Each takes the partitions that each member still owns, and returns its new ones. */
import type { MutableTable, Table } from "../topics.ts";

type Assignment = Table<readonly string[]>;

const inOrder = (owned: Assignment): string[] => Object.keys(owned).sort();

/** Consecutive ranges, in the order of the member ids. The first members get the remainder. */
export function assignRanges(partitions: readonly string[], owned: Assignment): Assignment {
  const members = inOrder(owned);
  const share = Math.floor(partitions.length / members.length);
  const extra = partitions.length % members.length;
  const startOf = (index: number): number => index * share + Math.min(index, extra);
  return Object.fromEntries(members.map((member, at) => [member, partitions.slice(startOf(at), startOf(at + 1))]));
}

/** A balanced assignment that moves as few partitions as possible. */
export function assignSticky(partitions: readonly string[], owned: Assignment): Assignment {
  const members = inOrder(owned).sort((a, b) => owned[b]!.length - owned[a]!.length);
  const share = Math.floor(partitions.length / members.length);
  const extra = partitions.length % members.length;
  const quotaOf = (index: number): number => share + (index < extra ? 1 : 0);

  const free = new Set(partitions);
  const assignment: MutableTable<string[]> = {};
  for (const [index, member] of members.entries()) {
    assignment[member] = owned[member]!.filter((partition) => free.has(partition)).slice(0, quotaOf(index));
    for (const partition of assignment[member]) free.delete(partition);
  }

  const rest = [...free];
  for (const [index, member] of members.entries()) {
    assignment[member]!.push(...rest.splice(0, quotaOf(index) - assignment[member]!.length));
  }
  return assignment;
}

/** A partition that moves stays unassigned until its owner has revoked it and joined again (KIP-429). */
export function withholdMoving(target: Assignment, owned: Assignment): Assignment {
  const isOwned = new Set(Object.values(owned).flat());
  return Object.fromEntries(
    Object.entries(target).map(([member, partitions]) => [
      member,
      partitions.filter((partition) => !isOwned.has(partition) || owned[member]!.includes(partition)),
    ]),
  );
}
