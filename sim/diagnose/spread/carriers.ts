/**
 * Decides which messages carry a write. No protocol declares that, so a message is compared with examples.
 *
 * A "parcel" is the part of a message with both the write's value and its key, such as `{ value: 7, stamp: 3 }`
 * in `{ cells: { x: { value: 7, stamp: 3 } } }`. A message carries the write if it has the same parcel as an example.
 */
import { identityOf, type Write } from "../../record/copies/writes.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { plain } from "../calls/changes.ts";
import { pathsTo } from "./holdings.ts";

/** The messages that may show what a carrier looks like, each list in order of time. */
export interface CarrierExamples {
  /** The write's operation. */
  readonly operation: number;
  /** The messages on which nodes stored the write. */
  readonly bringing: readonly TraceEvent[];
  /** What the first holder sent while it had the write. If no node stored it, the messages of its operation. */
  readonly fromSource: readonly TraceEvent[];
}

export function carrierTest(write: Write, examples: CarrierExamples): (send: TraceEvent) => boolean {
  const { operation, bringing, fromSource } = examples;
  const parcelsOf = ({ data }: TraceEvent): string[] => parcelsIn(plain(data), write);
  const isOfOperation = (send: TraceEvent): boolean => send.operation === operation;

  // A message that brought the write may only have released it, so the operation's own messages are better examples.
  let parcels = [...bringing, ...fromSource].filter(isOfOperation).flatMap(parcelsOf);
  if (parcels.length === 0) parcels = bringing.slice(0, 1).flatMap(parcelsOf);
  // A write that never left its node may still have been in a periodic message, which was lost.
  if (parcels.length === 0 && bringing.length === 0) parcels = fromSource.flatMap(parcelsOf);

  const known = new Set(parcels);
  if (known.size > 0) return (send) => parcelsOf(send).some((parcel) => known.has(parcel));

  // An update such as a removal may not show its value. The copies of its broadcast are still alike.
  const broadcasts = new Set(bringing.filter(isOfOperation).map(({ data }) => JSON.stringify(data)));
  return (send) => isOfOperation(send) && broadcasts.has(JSON.stringify(send.data));
}

/** As JSON: the parts of a message that have the write's value, and are named by its key or stand beside it. */
function parcelsIn(data: unknown, write: Write): string[] {
  if (typeof data !== "object" || data === null) return [];
  const isBesideKey = Object.values(data).includes(write.key);
  const hasValue = (part: unknown): boolean => pathsTo(write.value, part).length > 0;

  return Object.entries(data).flatMap(([name, part]) => {
    if (name === write.key) return hasValue(part) ? JSON.stringify(part) : [];
    // A bare value could be any field that happens to be equal, so all the fields around it count too.
    if (isBesideKey && identityOf(part) === write.value) return JSON.stringify({ ...data, type: undefined });
    return isBesideKey && hasValue(part) ? JSON.stringify(part) : parcelsIn(part, write);
  });
}
