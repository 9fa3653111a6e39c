/** Which node became leader of which group, and when. A group has one leader: the cluster, a shard or a partition. */
import type { TraceEvent } from "../trace/event.ts";

export const ELECTED = "election.won";
export const PROMOTED = "primary.promoted";
/** A controller emits it, with the fields `partition` and `leader`. */
export const ASSIGNED = "leader.elected";

/** The part that an event or message belongs to: `config` for `config/election.won`, "" for the protocol itself. */
export const partOf = (name: string): string => (name.includes("/") ? name.slice(0, name.lastIndexOf("/")) : "");

/** The name that the part itself uses: `election.won` for `config/election.won`. */
export const withinPart = (name: string): string => name.slice(name.lastIndexOf("/") + 1);

/** Takes the field `role` of a node's state. */
export const isLeading = (role: string): boolean => role === "leader" || role === "primary";

export interface LeaderChange {
  readonly event: number;
  readonly timeNs: number;
  /** The protocol's event, with its part's prefix. */
  readonly name: string;
  readonly isElection: boolean;
  readonly group: string;
  readonly leader: string;
}

/** Undefined unless this event of a protocol reports a new leader. `nodes`: their names, by number. */
export function leaderChangeOf(event: TraceEvent, nodes: readonly string[]): LeaderChange | undefined {
  const { id, time, name, node, data } = event;
  const localName = withinPart(name);
  if (localName !== ELECTED && localName !== PROMOTED && localName !== ASSIGNED) return undefined;
  const { partition = "", leader = nodes[node] ?? "" } = localName === ASSIGNED ? Object(data) : {};
  return { event: id, timeNs: time, name, isElection: localName === ELECTED, group: partOf(name) + partition, leader };
}
