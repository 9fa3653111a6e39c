/**
 * Write A is older than write B if A was acknowledged before B started. A read is stale by the writes that are newer
 * than the one it returned, and were acknowledged before it started. Of several writes of its value, the newest counts.
 */
import { increment } from "../../data/maps.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { Invocation } from "../metric.ts";
import { FRESH, identityOf, type KeyHistory, type Lag } from "./history.ts";
import { countBelow } from "../../data/count-below.ts";

/** Nearly every read returns one of so many latest writes. Older ones are indexed only when a read needs them. */
const RECENT = 64;

export class RegisterHistory implements KeyHistory {
  /** The acknowledged writes in that order, as columns: the value, and the acknowledgement's event and time. */
  #values: unknown[] = [];
  #events: number[] = [];
  #times: number[] = [];
  /** How many writes had been acknowledged when it started. */
  #older: number[] = [];
  /** The most acknowledgements that fell within one write. */
  #overlap = 0;
  /** By value: the writes in progress or with an unknown outcome. */
  #open: Map<unknown, number> | undefined;
  #index: { readonly positions: Map<unknown, number>; length: number } | undefined;

  begin(name: string, argument: unknown): unknown {
    const written = name === "cas" && Array.isArray(argument) ? (argument[1] as unknown) : argument;
    const value = name === "delete" ? null : identityOf(written);
    this.#open ??= new Map();
    increment(this.#open, value);
    return value;
  }

  end(value: unknown, { kind, id, time }: TraceEvent, invocation: Invocation): void {
    const open = this.#open!;
    const others = open.get(value)! - 1;
    if (others > 0) open.set(value, others);
    else if (open.size > 1) open.delete(value);
    else this.#open = undefined;
    if (kind !== "ok") return;
    const older = countBelow(this.#events, invocation.event);
    this.#overlap = Math.max(this.#overlap, this.#events.length - older);
    this.#values.push(value);
    this.#events.push(id);
    this.#times.push(time);
    this.#older.push(older);
  }

  lagOf(result: unknown, read: Invocation): Lag | undefined {
    const value = identityOf(result);
    if (this.#open?.has(value) === true) return FRESH;
    const source = this.#positionOf(value);
    // Every register starts as null, which is older than all writes.
    if (source < 0 && value !== null) return undefined;
    const acknowledged = countBelow(this.#events, read.event);
    // No write from this position on is concurrent with the source.
    let first = Math.min(acknowledged, source + 1 + this.#overlap);
    let versions = acknowledged - first;
    for (let at = first - 1; at > source; at -= 1) {
      if (this.#older[at]! <= source) continue;
      versions += 1;
      first = at;
    }
    return versions === 0 ? FRESH : { versions, ns: read.timeNs - this.#times[first]!, missedAck: this.#events[first] };
  }

  /** The position of the last acknowledged write of a value, or -1 if there is none. */
  #positionOf(value: unknown): number {
    const values = this.#values;
    const old = Math.max(0, values.length - RECENT);
    for (let at = values.length - 1; at >= old; at -= 1) if (values[at] === value) return at;
    if (old === 0) return -1;
    const index = (this.#index ??= { positions: new Map<unknown, number>(), length: 0 });
    for (; index.length < old; index.length += 1) index.positions.set(values[index.length], index.length);
    return index.positions.get(value) ?? -1;
  }
}
