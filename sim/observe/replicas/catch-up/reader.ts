/** What measuring lag needs to know about a protocol's replicas. */
import type { LagUnit } from "../../../metrics/impact/record.ts";
import type { TraceEvent } from "../../../trace/event.ts";

/** How many of the writes up to a mark a replica lacked when it was last refreshed. */
export type Mark = (replica: number) => number;

export interface ReplicaReader {
  readonly unit: LagUnit;
  /** The candidates. Only those for which `refresh` has returned true are replicas. */
  readonly names: readonly string[];
  /** Whether the replicas have shown anything that it understands. */
  readonly isMeasured: boolean;
  /** Gets boots, operations and the protocol's events. */
  event?(event: TraceEvent): void;
  /** Reads a replica's state. False if it has no copy of the data, and undefined if it is down. */
  refresh(replica: number): boolean | undefined;
  /** Makes the replica's next `refresh` look for the writes that it has had before, too. */
  forget?(replica: number): void;
  /** Marks the writes that are acknowledged by now. Undefined if there are none. */
  mark(): Mark | undefined;
}
