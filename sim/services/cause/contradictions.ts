/**
 * Checks what a story (the explanation of a failed assertion) is about to claim against all of the run's traffic. A
 * claim that may be false is not made. There are two checks:
 *
 * - A match of a bug pattern must include a producer: a write that produced the wrong value. If a list has `order-7`
 *   twice, the producer is the second write of `order-7`. See `producersOf` and `omitsProducer`.
 * - A statement about an unfinished job ("no worker received it", "this was its last write") must not be contradicted
 *   by other requests. See `contradictionsOf`. The job's `trail` has its ids, its steps, and its `takes`: the steps
 *   that handed it to a worker.
 */
import { readsOf, writesOf, type Exchange } from "../../explain/data/exchange.ts";
import { isOpaque, mayHideWrite } from "../../wire/opaque.ts";
import { isRead, isReceive } from "../../wire/operation.ts";
import { replyValues, tokensOf, treeOf } from "./data/focus.ts";
import { isBefore, isOfBroker, meet, type Match } from "./data/patterns/match.ts";
import { tokensIn } from "./data/tokens.ts";
import { hasWritten, kindOf } from "./stuck/steps.ts";
import { hasAny, isBackground, peersOf } from "./stuck/trail.ts";
import type { Unfinished } from "./stuck/unfinished.ts";
import { writeTo } from "./values/amounts.ts";
import type { WrongValue } from "./values/results.ts";
import { includesValue } from "./values/runs.ts";

const sendsValue = ({ values }: Exchange, value: string): boolean => includesValue(new Set(tokensIn(values)), value);

/**
 * The writes that produced a wrong value: those that added a surplus member, or the one that replaced the right value.
 * Empty if there is no such write, or if a missing write may be to blame.
 */
export function producersOf({ fact, ids, number, source }: WrongValue): Exchange[] {
  if (fact.type === "missing") return [];

  // Prefer the tables and keys behind a service's response to the service as a whole.
  const stored = source.accesses.filter(({ store }) => store !== "service");
  const readAccesses = stored.length > 0 ? stored : source.accesses;
  const writes = source.failed.writes
    .filter((write) => write.order < source.read.order && !isOfBroker(write))
    .filter((write) => writeTo(readAccesses, write) !== undefined)
    .sort((a, b) => (isBefore(a, b) ? -1 : 1));

  if (fact.type !== "changed") {
    // The first write of a repeated member was correct.
    const correctWrites = fact.type === "repeated" ? 1 : 0;
    return ids.flatMap((id) => writes.filter((write) => sendsValue(write, id)).slice(correctWrites));
  }

  // A changed value. Only an id with a digit selects a row: any other may be the name of a field.
  const rowWrites = writes.filter((write) => ids.every((id) => !/\d/.test(id) || sendsValue(write, id)));
  const last = rowWrites.pop();
  if (last === undefined || !sendsValue(last, fact.value)) return [];
  if (writesOf(last).some(({ verb }) => verb !== "set")) return [];

  // A number that was computed from a read may only carry an earlier error forward, so its write is not blamed.
  const isComputed = number !== undefined && last.work.exchanges.some((step) => meet(readsOf(step), writesOf(last)));
  const replacedRightValue = !isComputed && rowWrites.some((write) => sendsValue(write, fact.rerunValue));
  return replacedRightValue ? [last] : [];
}

/** True if producers are known and the match has none of them, so that it cannot explain the value. */
export function omitsProducer({ works }: Match, producers: readonly Exchange[]): boolean {
  const matched = works.flatMap(treeOf);
  const isInMatch = (write: Exchange): boolean => matched.some((work) => work === write.work || work === write.handler);
  return producers.length > 0 && !producers.some(isInMatch);
}

/** Redis commands that remove a key's members without naming or returning them. */
const BULK_REMOVAL = /^(DEL|UNLINK|RENAME|[LX]TRIM|ZREMRANGEBY\w+)\b/;

/** Whether `step` may have removed what `write` stored, without naming it. */
export function mayRemove(step: Exchange, write: Exchange): boolean {
  return BULK_REMOVAL.test(step.shape) && hasWritten(step) && meet(writesOf(step), writesOf(write));
}

/** The traffic that speaks against "no worker received the job", and against "its last write". */
export interface Contradictions {
  /** The requests of background work that have the job's id, or whose replies do. */
  readonly sightings: readonly Exchange[];
  /** Later requests whose data is at least partly undecoded. */
  readonly undecoded: readonly Exchange[];
  /** Later requests that may have changed the job where it is stored. */
  readonly possibleWrites: readonly Exchange[];
  /** Its later writes to other servers. */
  readonly elsewhere: readonly Exchange[];
}

/** The requests in `later` whose undecoded data may hide the job's id. */
function undecodedAmong(later: readonly Exchange[], { trail, steps: exchanges }: Unfinished): Exchange[] {
  const undecoded = later.filter(
    (exchange) => exchange.isUndecoded === true && (!isRead(exchange) || isOpaque(exchange)),
  );
  if (undecoded.length === 0) return [];

  // A kind of request that shows some job's id would show this job's too, so it hides nothing. That does not hold for
  // an unknown protocol ("tcp").
  const ids = new Set([trail.id, ...peersOf(trail, exchanges)]);
  const withJobId = exchanges.filter(
    (exchange) => exchange.protocol !== "tcp" && tokensOf(exchange).some((token) => ids.has(token)),
  );
  const decodedKinds = new Set(withJobId.map(kindOf));
  return undecoded.filter((exchange) => !decodedKinds.has(kindOf(exchange)));
}

/** Collects the requests that speak against the job's story. `lastWrite` is the write that it would call the last. */
export function contradictionsOf(job: Unfinished, lastWrite: Exchange): Contradictions {
  const { trail, steps: exchanges } = job;
  const hasId = (exchange: Exchange): boolean =>
    hasAny([...exchange.values, ...replyValues(exchange), ...(exchange.allRows ?? []).flat().map(String)], trail.ids);

  const later = exchanges.filter(({ order }) => order > lastWrite.order);
  const handlerSteps = (lastWrite.handler ? treeOf(lastWrite.handler) : []).flatMap(({ exchanges }) => exchanges);
  const servers = new Set([lastWrite, ...handlerSteps].map(({ server }) => server));
  const tables = writesOf(lastWrite).flatMap(({ store, name }) => (store === "table" ? name : []));

  // A write to the job's table that selects and returns no id, such as a sweep of expired leases.
  const isBulkWrite = (exchange: Exchange): boolean => {
    if (exchange.reply?.type !== "done" || exchange.applied === undefined) return false;
    return writesOf(exchange).some(({ name, verb, where }) => {
      const changesRows = tables.includes(name) && verb !== "insert";
      return changesRows && !/\d/.test(Object.values(where).join());
    });
  };

  const mayHaveWritten = (step: Exchange): boolean => {
    const reachedStore = servers.has(step.server) && step.arrived !== undefined;
    if (!reachedStore || step.reply?.type === "error") return false;
    if (mayHideWrite(step) || isBulkWrite(step) || mayRemove(step, lastWrite)) return true;

    const onlyDelivers = isReceive(step) || trail.takes.includes(step) || step.shape.startsWith("PUBLISH ");
    if (onlyDelivers) return false;

    const isInDoubt = writesOf(step).length > 0 && step.replied === undefined;
    if (!hasWritten(step) && !isInDoubt) return false;
    return handlerSteps.includes(step) || trail.steps.includes(step) || hasId(step);
  };

  const { enqueue } = trail;
  return {
    sightings: exchanges
      .slice(exchanges.indexOf(enqueue))
      .filter((exchange) => exchange.work !== enqueue.work && isBackground(exchange) && hasId(exchange)),
    undecoded: undecodedAmong(later, job),
    possibleWrites: later.filter(mayHaveWritten),
    elsewhere: later.filter((exchange) => !servers.has(exchange.server) && hasWritten(exchange) && hasId(exchange)),
  };
}
