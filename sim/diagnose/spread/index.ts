/** Chooses the write that answers a question, and follows it. */
import type { CatchUpFacts } from "../../explain/list/catch-ups.ts";
import type { QueryOf, RunConflict, Spread, SpreadQuery } from "../../explain/spread/model.ts";
import type { Write } from "../../record/copies/writes.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { EventLookup, type Searchable } from "../../trace/lookup.ts";
import { arrivalsOf, followArrival, ofCatchUp } from "./catch-up.ts";
import { catchUpsIn } from "./catch-up-times.ts";
import { mainConflictOf } from "./conflict.ts";
import { defeatOf } from "./defeat.ts";
import { endsLacking, followWrite } from "./follow.ts";
import { WriteHistory } from "./history.ts";
import { holdingsOf, originOf } from "./holdings.ts";
import { ofStaleRead } from "./stale-read.ts";
import { promisesIn } from "../../scenario/contract/guarantees.ts";

export { catchUpsIn, WriteHistory };

const COMPARED = ["kind", "time", "cause", "node", "message"] as const;

/** The history of a stored run. Undefined also if the scenario now runs differently. */
export function historyOfTrace(
  scenario: Scenario,
  events: number,
  eventAt: (id: number) => TraceEvent | undefined,
): WriteHistory | undefined {
  const history = WriteHistory.of(scenario, events);
  // The rerun lacks the events that end a run, such as those of the operations that are still in progress.
  const last = history?.trace.at(Math.min(history.trace.last, events - 2));
  const stored = last && eventAt(last.id);
  return stored && COMPARED.every((field) => stored[field] === last[field]) ? history : undefined;
}

/** Undefined where the history does not show the answer. */
export function spreadOf(history: WriteHistory, query: SpreadQuery): Spread | undefined {
  switch (query.type) {
    case "write":
      return ofEvent(history, query);
    case "read":
      return ofStaleRead(history, query);
    case "catchUp":
      return ofCatchUp(history, query);
    case "divergence": {
      if (query.agreedNs === undefined) return ofDivergence(history, query);
      const arrivals = arrivalsOf(history, history.writes).filter(({ timeNs }) => timeNs === query.agreedNs);
      return followArrival(history, query, arrivals);
    }
  }
}

/** What the steps of a stored run take from its history. The run is repeated at most once, and only if needed. */
export function findersFor(scenario: Scenario, trace: Searchable, result: CatchUpFacts) {
  let history: WriteHistory | null | undefined = trace.header.host === "real" ? null : undefined;
  const repeat = (): WriteHistory | undefined => {
    if (history === undefined) {
      const events = new EventLookup(trace);
      history = historyOfTrace(scenario, trace.footer.events, (id) => events.at(id)) ?? null;
    }
    return history ?? undefined;
  };
  return {
    findConflict: () => conflictIn(scenario, repeat),
    findCatchUps: () => catchUpsIn(scenario, result, repeat),
  };
}

/** The conflict that gets a step. `repeat` is called only if the protocol's writes can conflict. */
export function conflictIn(scenario: Scenario, repeat: () => WriteHistory | undefined): RunConflict | undefined {
  const history = mayConflict(scenario) ? repeat() : undefined;
  const conflict = history && mainConflictOf(history);
  return conflict && { write: conflict.write.id, areSiblings: conflict.defeat.areSiblings };
}

const isLinearizable = (scenario: Scenario): boolean => "linearizable" in promisesIn(scenario);

/** A log orders all writes. One that its leader rolls back is lost, which has its own step. */
const mayConflict = (scenario: Scenario): boolean =>
  !isLinearizable(scenario) && scenario.protocol.drawn?.log === undefined && scenario.model !== "counter";

/** Under consensus a write is about its quorum, which its own messages show. */
function ofEvent(history: WriteHistory, query: QueryOf<"write">): Spread | undefined {
  const { kind, cause, operation = -1 } = history.trace.at(query.event) ?? {};
  const write = history.record.writes.all.get(operation);
  if (write === undefined || isLinearizable(history.scenario)) return undefined;

  const conflict = mayConflict(history.scenario) ? mainConflictOf(history) : undefined;
  if (conflict?.write.ack === query.event) return followWrite(history, write, query, { defeat: conflict.defeat });
  if (query.isOnlyConflict) return undefined;

  const isOfWrite = kind === "ok" || holdingsOf(history, write)?.some(({ event }) => event === cause);
  return isOfWrite ? followWrite(history, write, query, { defeat: defeatOf(history, write) }) : undefined;
}

/** Follows the write that was stored first, among those that a running replica ends without. */
function ofDivergence(history: WriteHistory, query: SpreadQuery): Spread | undefined {
  const { record, trace, writes } = history;
  const missed = writes.flatMap((write) => {
    const lacking = endsLacking(history, write) ?? [];
    const node = lacking.find((replica) => record.isUp(replica) && differsAtEnd(history, replica, write));
    if (node === undefined) return [];
    return { write, node, stored: originOf(holdingsOf(history, write))?.event ?? Number.MAX_SAFE_INTEGER };
  });

  const [first] = missed.sort((a, b) => a.stored - b.stored);
  return first && followWrite(history, first.write, query, { replica: trace.nameOf(first.node) });
}

/** A write that a replica lacks does not explain a divergence if their key has the same value everywhere. */
function differsAtEnd(history: WriteHistory, node: number, { key }: Write): boolean {
  const states = history.states.get(key);
  const ends = new Map(states?.map((state) => [state.node, state.digest]));
  const differs = ([other, digest]: [number, unknown]): boolean =>
    history.record.isUp(other) && history.isReplicaOf(other, key) && digest !== ends.get(node);
  return states === undefined || [...ends].some(differs);
}
