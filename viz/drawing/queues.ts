/** Reads a node's queue for drawing: its depth, its leases and its dead letters. */
import type { DrawnQueue } from "../../sim/protocol.ts";
import type { LeaseDrawn, QueueDrawn } from "./data.ts";
import { inner, isRecord, numberIn, sizeOf, type Fields } from "./fields.ts";

/** The maximum number of leases that are listed individually. */
const LEASES = 12;

/**
 * The first argument is the protocol's declaration. `field`, `leases` and `dead` name state fields, and `holder`,
 * `until` and `ended` name properties of a lease. `aheadNs` is the node's clock offset, which converts lease ends to
 * virtual time. Returns undefined if the queue is empty.
 */
export function queueOf(
  { field, leases, holder, until, ended, dead }: DrawnQueue,
  fields: Fields,
  aheadNs: number,
): QueueDrawn | undefined {
  const depth = sizeOf(fields.get(field));
  const deadCount = dead === undefined ? 0 : sizeOf(fields.get(dead));
  const storedLeases = leases === undefined ? undefined : fields.get(leases);
  const activeLeases = Object.entries(isRecord(storedLeases) ? storedLeases : {}).flatMap(
    ([name, lease]): LeaseDrawn[] => {
      if (ended !== undefined && Boolean(inner(lease, ended))) return [];
      const owner = inner(lease, holder);
      const end = numberIn(inner(lease, until));
      return [
        {
          name,
          holder: typeof owner === "number" || typeof owner === "string" ? owner : "",
          untilNs: end === undefined ? undefined : end - aheadNs,
        },
      ];
    },
  );
  if (depth === 0 && deadCount === 0 && activeLeases.length === 0) return undefined;

  activeLeases.sort((a, b) => (a.untilNs ?? 0) - (b.untilNs ?? 0));
  return { depth, leases: activeLeases.slice(0, LEASES), leased: activeLeases.length, dead: deadCount };
}
