/** The bounds on time that a protocol declares, as in `swarm: { assumes: { clockError: "20ms", outage: "28s" } }`. */
import { ms, NS_PER_MS } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { millisecondsOf, type Fields } from "./data.ts";
import { durationsOf } from "./timescale.ts";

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

/** In timescales. The usual runs have outages that are longer than this. */
export const LONG_TIMER = 4;

/**
 * The length that the protocol assumes no outage to reach: that in `swarm.assumes`, or the shortest of its long
 * durations that are declared with `weakens`. Infinity if it has none.
 */
export function assumedLimitNs(protocol: AnyProtocol, options: Fields, timescaleMs: number): number {
  const isLong = (delayNs: number): boolean => delayNs > ms(Math.ceil(LONG_TIMER * timescaleMs));
  const limits = durationsOf(protocol, options).filter(({ weakens, delayNs }) => weakens && isLong(delayNs));
  return Math.min(assumedBounds(protocol).outageMs * NS_PER_MS, ...limits.map(({ delayNs }) => delayNs));
}
