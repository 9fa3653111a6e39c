/** The bounds on time that a protocol declares, as in `swarm: { assumes: { clockError: "20ms", outage: "28s" } }`. */
import type { AnyProtocol } from "../../protocol.ts";
import { millisecondsOf } from "./data.ts";

/** Each is Infinity unless it is declared. */
export interface AssumedBounds {
  /** How far a clock may be from the true time, in either direction. */
  readonly clockErrorMs: number;
  /** How long a node may be down, paused or partitioned, and how long a message may be held. */
  readonly outageMs: number;
}

export const assumedBounds = ({ swarm }: Pick<AnyProtocol, "swarm">): AssumedBounds => ({
  clockErrorMs: millisecondsOf(swarm?.assumes?.clockError) ?? Infinity,
  outageMs: millisecondsOf(swarm?.assumes?.outage) ?? Infinity,
});

export const boundsClockError = (protocol: Pick<AnyProtocol, "swarm">): boolean =>
  assumedBounds(protocol).clockErrorMs !== Infinity;
