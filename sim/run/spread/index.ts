/** Chooses the write that answers a question, and follows it. */
import { arrivalOf, coversAt, endsWithout, type Spread, type SpreadQuery } from "../../explain/spread/model.ts";
import type { Write } from "../../record/copies/writes.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { endsLacking, followWrite } from "./follow.ts";
import { WriteHistory } from "./history.ts";
import { holdingsOf, originOf } from "./holdings.ts";

export { WriteHistory };

type QueryOf<Type extends SpreadQuery["type"]> = Extract<SpreadQuery, { type: Type }>;

const COMPARED = ["kind", "time", "cause", "node", "message"] as const;

/** The history of a stored run. Undefined also if the scenario now runs differently. */
export function historyOfTrace(
  scenario: Scenario,
  events: number,
  eventAt: (id: number) => TraceEvent | undefined,
): WriteHistory | undefined {
  const history = WriteHistory.of(scenario, events);
  const last = history?.trace.at(events - 2);
  const stored = last && eventAt(last.id);
  return stored && COMPARED.every((field) => stored[field] === last[field]) ? history : undefined;
}

/** Undefined where the history does not show the answer. */
export function spreadOf(history: WriteHistory, query: SpreadQuery): Spread | undefined {
  const writes = [...history.record.writes.all.values()];
  switch (query.type) {
    case "write":
      return ofEvent(history, query);
    case "read":
      return ofStaleRead(history, query, writes);
    case "catchUp":
      return ofCatchUp(history, query, writes);
    case "divergence":
      if (query.agreedNs === undefined) return ofDivergence(history, query, writes);
      return ofLastArrival(history, query, writes, (_, timeNs) => timeNs === query.agreedNs);
  }
}

function ofStaleRead(history: WriteHistory, query: QueryOf<"read">, writes: readonly Write[]): Spread | undefined {
  const write = writes.find(({ id }) => id === query.write);
  const spread = write && followWrite(history, write, query, query.replica);
  const lane = spread?.lanes.find(({ node }) => node === query.replica);
  if (spread === undefined || lane === undefined) return undefined;
  if (!coversAt(lane, query.atNs)) return spread;

  // A node that had the write may still return an older value, as a coordinator or from a snapshot. So only a defeat
  // that preceded the read explains it.
  const { defeat } = spread;
  const hadWinner = lane.changes.findLast(({ timeNs }) => timeNs <= query.atNs)?.holding === "newer";
  const wasUndone = (defeat?.message?.untilNs ?? Infinity) <= query.atNs;
  return defeat !== undefined && (hadWinner || wasUndone) ? spread : undefined;
}

function ofCatchUp(history: WriteHistory, query: QueryOf<"catchUp">, writes: readonly Write[]): Spread | undefined {
  const { replicas, sinceNs, untilNs } = query;
  const owed = writes.filter(({ ackNs }) => ackNs <= sinceNs);
  const isInCatchUp = (node: string, timeNs: number): boolean =>
    replicas.includes(node) && sinceNs < timeNs && timeNs <= untilNs;
  return ofLastArrival(history, query, owed, isInCatchUp);
}

/** Under consensus a write is about its quorum, which its own messages show. */
function ofEvent(history: WriteHistory, query: QueryOf<"write">): Spread | undefined {
  const { protocol, world } = history.scenario;
  const { linearizable } = { ...protocol.promises, ...protocol.promisesWith?.(world.options) };
  const { kind, cause, operation = -1 } = history.trace.at(query.event) ?? {};
  const write = history.record.writes.all.get(operation);
  if (write === undefined || linearizable === true) return undefined;

  const isOfWrite = kind === "ok" || holdingsOf(history, write)?.some(({ event }) => event === cause);
  return isOfWrite ? followWrite(history, write, query) : undefined;
}

/** Follows the write that was stored first, among those that a running replica ends without. */
function ofDivergence(history: WriteHistory, query: SpreadQuery, writes: readonly Write[]): Spread | undefined {
  const { record, trace } = history;
  const missed = writes.flatMap((write) => {
    const lacking = endsLacking(history, write) ?? [];
    const node = lacking.find((replica) => record.isUp(replica) && differsAtEnd(history, replica, write));
    if (node === undefined) return [];
    return { write, node, stored: originOf(holdingsOf(history, write))?.event ?? Number.MAX_SAFE_INTEGER };
  });

  const [first] = missed.sort((a, b) => a.stored - b.stored);
  return first && followWrite(history, first.write, query, trace.nameOf(first.node));
}

/** A write that a replica lacks does not explain a divergence if their key has the same value everywhere. */
function differsAtEnd(history: WriteHistory, node: number, { key }: Write): boolean {
  const states = history.states.get(key);
  const ends = new Map(states?.map((state) => [state.node, state.digest]));
  const differs = ([other, digest]: [number, unknown]): boolean =>
    history.record.isUp(other) && history.isReplicaOf(other, key) && digest !== ends.get(node);
  return states === undefined || [...ends].some(differs);
}

/** An arrival ends a replica's lack of a write. It may bring a newer version, but the write itself is preferred. */
function ofLastArrival(
  history: WriteHistory,
  query: SpreadQuery,
  writes: readonly Write[],
  isWanted: (node: string, timeNs: number) => boolean,
): Spread | undefined {
  const arrivals = [];
  for (const write of writes) {
    const covering = new Set<number>();
    for (const { node, event, timeNs, holding } of holdingsOf(history, write) ?? []) {
      const name = history.trace.nameOf(node);
      const isArrival = holding !== "none" && !covering.has(node) && event > write.id;
      if (isArrival && isWanted(name, timeNs)) arrivals.push({ write, name, event, isItself: holding === "own" });

      if (holding === "none") covering.delete(node);
      else covering.add(node);
    }
  }

  const [last] = arrivals.sort((a, b) => b.event - a.event || Number(b.isItself) - Number(a.isItself));
  if (last === undefined) return undefined;

  const spread = followWrite(history, last.write, query, last.name);
  const lane = spread?.lanes.find(({ node }) => node === last.name);
  const isKept = lane !== undefined && !endsWithout(lane) && arrivalOf(lane)?.event === last.event;
  return isKept ? spread : undefined;
}
