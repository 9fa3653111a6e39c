/**
 * What a match of a pattern is, and the terms in which patterns state their conditions.
 *
 * Patterns order steps by event id. A write takes effect at `appliedAt`, and a read at `readAt`. Both are Infinity for
 * what never happened, so `readAt(read) < appliedAt(write)` says that the read was answered and cannot have seen the
 * write.
 *
 * A `Work` is a call of the test, a request or a job. An `Exchange` (a step) is one request that it sent, with the
 * reply. Its `shape` is its text without the values, which for SQL is in lower case with spaces between the tokens.
 */
import {
  overlaps,
  readsOf,
  writesOf,
  type Access,
  type Exchange,
  type Work,
} from "../../../../explain/data/exchange.ts";
import type { PatternName, Role } from "../../../../explain/data/story.ts";
import { mayHideWrite } from "../../../../wire/opaque.ts";
import { isAcknowledgement, isReceive } from "../../../../wire/operation.ts";
import { replyValues } from "../focus.ts";

export interface Match {
  readonly name: PatternName;
  readonly works: readonly Work[];
  /** The exchanges that meet its conditions, by their part in it. */
  readonly roles: { readonly [role in Role]?: Exchange };
  /** A step that the first work never took, as other work took it. */
  readonly missing?: Exchange;
}

/** The work's writes that took effect. */
export const applied = (work: Work): Exchange[] => work.exchanges.filter((exchange) => exchange.applied !== undefined);

/** The server may have run a script or a function, whose writes the traffic does not show. */
export const mayHaveWrittenUnseen = (exchange: Exchange): boolean =>
  exchange.arrived !== undefined && exchange.reply?.type !== "error" && mayHideWrite(exchange);

/** A receive or an acknowledgement. An XACK has its `acks` only once Redis has replied. */
export const isOfBroker = (exchange: Exchange): boolean =>
  isReceive(exchange) || isAcknowledgement(exchange) || exchange.shape.startsWith("XACK ");

export const appliedAt = (exchange: Exchange): number => exchange.applied?.event ?? Infinity;

/** Whether `a` took effect first. One segment can carry several replies, so the order of sending breaks ties. */
export function isBefore(a: Exchange, b: Exchange): boolean {
  if (appliedAt(a) === appliedAt(b)) return a.order < b.order;
  return appliedAt(a) < appliedAt(b);
}

export const readAt = (exchange: Exchange): number => exchange.replied?.event ?? Infinity;

/** Whether the two lists may touch the same data. */
export const meet = (a: readonly Access[], b: readonly Access[]): boolean =>
  a.some((access) => b.some((other) => overlaps(access, other)));

/** Whether the read asks for what the write changes. */
export function selects(read: Exchange, write: Exchange): boolean {
  const isValueOfWrite = (value: string): boolean => write.values.includes(value) || replyValues(write).includes(value);

  return writesOf(write).some((written) => {
    const isInsert = written.store === "table" && written.verb === "insert";
    const namesNoColumns = isInsert && Object.keys(written.where).length === 0;

    return readsOf(read).some((asked) => {
      if (!overlaps(asked, written)) return false;
      // An INSERT that names no columns must have or return the values by which the read selects.
      return !namesNoColumns || Object.values(asked.where).every(isValueOfWrite);
    });
  });
}

/**
 * Whether a query selects by more than equality, such as `WHERE id > ?`, so that no unique constraint could replace
 * it. The lookbehind skips the JSON operators `->` and `->>`, whose characters are separate tokens in a shape.
 */
export const isRange = ({ protocol, shape }: Exchange): boolean =>
  protocol === "sql" && / where .* (<=?|(?<![->] )>=?|between|overlaps|& &|like) /.test(shape);

/** Whether a read found nothing: no rows, a count of zero, a 404, or an empty value. */
export function isEmpty({ reply, shape }: Exchange): boolean {
  if (reply?.type === "rows") {
    if (reply.count === 0) return true;
    const isCountOrExists = /^select (count|exists) /.test(shape);
    return isCountOrExists && /^[0f]$/.test(reply.rows.join());
  }
  if (reply?.type === "status") return reply.status === 404;
  if (reply?.type !== "value") return false;
  return reply.value === null || reply.value === "0" || reply.value === "[]";
}
