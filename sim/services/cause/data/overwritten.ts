/**
 * Finds the write that a request or job overwrote without having seen it: A reads x, B writes x, and A sets x. Given A,
 * `overwrittenIn` returns B, so that the explanation shows both. `readAt` and `appliedAt` are event ids.
 */
import { itemOf, readsOf, writesOf, type Access, type Exchange, type Work } from "../../../explain/data/exchange.ts";
import type { Focus } from "./focus.ts";
import { applied, appliedAt, meet, readAt } from "./patterns/match.ts";

/** Whether both certainly write one value: that of a key or its field, or a column of one row. */
function isSameValue(write: Access, other: Access): boolean {
  if (itemOf(write) !== itemOf(other) || JSON.stringify(write.where) !== JSON.stringify(other.where)) return false;
  if (write.store !== "table") return write.store === "key";
  const isShared = Object.keys(write.values ?? {}).some((column) => Object.hasOwn(other.values ?? {}, column));
  return isShared && Object.keys(write.where).length > 0;
}

function overwrittenBy(write: Exchange, focus: Focus): Work | undefined {
  const [access] = writesOf(write);
  const read = write.work.exchanges.findLast(
    (step) => step.order < write.order && meet(readsOf(step), writesOf(write)),
  );
  if (access?.verb !== "set" || read === undefined || !focus.writes(write)) return undefined;

  const isBetween = (other: Exchange): boolean =>
    readAt(read) < appliedAt(other) &&
    appliedAt(other) < appliedAt(write) &&
    writesOf(other).some((otherAccess) => isSameValue(access, otherAccess));
  return focus.writers.findLast((work) => work !== write.work && applied(work).some(isBetween));
}

/** Other work that wrote the assertion's data between a read of one of these and its own write. At most one. */
export function overwrittenIn(works: readonly Work[], focus: Focus): Work[] {
  for (const write of works.flatMap(applied)) {
    const other = overwrittenBy(write, focus);
    if (other !== undefined && !works.includes(other)) return [other];
  }
  return [];
}
