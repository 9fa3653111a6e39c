/** What staleness needs to know about the updates of one key, whatever its data type. */
import { digestOf } from "../../data/hash.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { Invocation } from "../metric.ts";

/** How stale a read is: the acknowledged updates that it missed, and the age of the first one when the read began. */
export interface Lag {
  readonly versions: number;
  readonly ns: number;
  /** Set if the result only bounds that age: `ns` from below, and this from above. */
  readonly mostNs?: number;
  /** The event that acknowledged that update. */
  readonly missedAck?: number | undefined;
}

export const FRESH: Lag = { versions: 0, ns: 0 };

export interface KeyHistory {
  /** An update starts. Returns what `end` needs to know about it. */
  begin(name: string, argument: unknown): unknown;
  /** Its request is retried. Only for a data type whose value changes if an update is applied twice. */
  repeat?(update: unknown): void;
  /** It succeeded or failed. One with an unknown outcome never ends, because it may take effect at any time. */
  end(update: unknown, event: TraceEvent, invocation: Invocation, node: number): void;
  /** Undefined if no updates explain the result. `node` replied, or is -1. */
  lagOf(result: unknown, read: Invocation, node: number): Lag | undefined;
}

const LONGEST_KEPT = 16;

/** A small stand-in for a value, which `===` can compare. */
export function identityOf(value: unknown): unknown {
  const isLarge = typeof value === "string" ? value.length > LONGEST_KEPT : typeof value === "object" && value !== null;
  if (!isLarge) return value ?? null;
  const { high, low } = digestOf(0, value);
  return (high >>> 11) * 4_294_967_296 + (low >>> 0);
}
