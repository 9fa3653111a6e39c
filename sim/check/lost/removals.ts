/**
 * The acknowledged removals from a set that were undone: the element is in every surviving value, and no addition
 * explains that.
 *
 * In a replicated set, a removal takes away only the additions that its replica has seen. An addition that completed
 * earlier on another replica may still be concurrent, so real time alone proves nothing.
 */
import { groupBy } from "../../data/group-by.ts";
import { isRecord } from "../../data/is-record.ts";
import type { Operation } from "../history.ts";
import { valueText } from "../models/model.ts";
import { plain, type Survivors } from "./values.ts";

/** At most one for each element. `operations` are those of one key. */
export function undoneRemovals(operations: readonly Operation[], survivors: Survivors): Operation[] {
  const removals = operations.filter(({ f, outcome }) => f === "remove" && outcome === "ok");
  if (removals.length === 0 || survivors.length === 0) return [];

  const additions = operations.filter(({ f }) => f === "add");
  const additionsByElement = groupBy(additions, elementOf);
  const reads = operations.filter(({ f, outcome }) => f === "read" && outcome === "ok");

  const undone: Operation[] = [];
  for (const [element, ofElement] of groupBy(removals, elementOf)) {
    const added = additionsByElement.get(element);
    if (added === undefined || !survivors.every((survivor) => hasElement(survivor, ofElement[0]!.input))) continue;

    const removal = ofElement.findLast((candidate) => hasSeenAll(candidate, added, reads));
    if (removal !== undefined) undone.push(removal);
  }
  return undone;
}

const elementOf = ({ input }: Operation): string => valueText(input);

/** Only a list or a record of flags shows membership. Any other state may mention the element in a tombstone. */
export function hasElement(state: unknown, element: unknown): boolean {
  const set = plain(state);
  const text = valueText(element);
  if (Array.isArray(set)) return set.some((member) => valueText(member) === text);
  return isRecord(set) && set[typeof element === "string" ? element : text] === true;
}

/** Whether the removal's replica provably had all these additions of its element. */
function hasSeenAll(removal: Operation, additions: readonly Operation[], reads: readonly Operation[]): boolean {
  // A request that arrived twice may have been applied again, after the removal or on another replica.
  const isSettled = ({ returned, notes }: Operation): boolean =>
    returned < removal.invoked && (notes?.timesReceived ?? 1) === 1;
  if (!additions.every(isSettled)) return false;
  if (additions.every((addition) => haveSameReplica(addition, removal))) return true;

  // That the replica had the element identifies the addition only if there is just one.
  if (additions.length > 1) return false;
  const showsElement = (read: Operation): boolean =>
    read.returned < removal.invoked && haveSameReplica(read, removal) && hasElement(read.output, removal.input);
  return removal.output === true || removal.notes?.foundElement === true || reads.some(showsElement);
}

function haveSameReplica({ notes }: Operation, other: Operation): boolean {
  return notes?.servedBy !== undefined && notes.servedBy === other.notes?.servedBy;
}
