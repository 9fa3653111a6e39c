/**
 * The guarantees of `follows`. `follows: { db: ["index"] }` declares the store `index` a *copy* of its *source* `db`.
 * Every change of the source must reach the copy, and both must end with the same values. Both are checked at the end
 * of a run, when the architecture has had time to settle.
 *
 * A call's `cause` identifies the request on whose behalf it was made. `changeOf` gives a call to the source and the
 * resulting call to the copy the same id. A violation's `followed` names the key and the requests to explain.
 */
import { equal, type Breach, type Invariant, type NodeId, type Value } from "../../protocol.ts";
import { outside } from "../../protocol/parts.ts";
import type { FollowedChanges } from "../../trace/architecture.ts";
import { isWriteCall, writtenValue } from "../hosted-context.ts";
import { noteReply, noWrites, servedBy, valuesOf, type Acknowledged, type Writes } from "../contents.ts";
import { mapTable, type CallRequest } from "../messages.ts";
import type { StoredValue } from "../models/model.ts";
import type { Use } from "../wiring.ts";
import { changeOf, openChanges, type ArrivalListener, type Arrivals, type ArrivalTracker } from "./arrivals.ts";

const show = (value: Value | undefined): string => (value === null ? "no value" : JSON.stringify(value));

function describeWrite(call: CallRequest): string {
  const value = writtenValue(call);
  if (value === undefined) return `${call.by} added to ${call.key}`;
  return value === null ? `${call.by} deleted ${call.key}` : `${call.by} wrote ${call.key} = ${show(value)}`;
}

function andMore(count: number, noun: string): string {
  if (count === 0) return "";
  return ` (and ${count} more ${noun}${count === 1 ? "" : "s"})`;
}

type FollowsBreach = Breach & { readonly followed: FollowedChanges };

interface ArrivalMemory {
  /** The source's acknowledged changes for which the copy has served no call. */
  readonly missing: Map<string, Acknowledged>;
  /** The changes for which the copy has served a call. Both are keyed by `changeOf`. */
  readonly seen: Set<string>;
  readonly arrivals: Arrivals;
}

const SILENT_LISTENER: ArrivalListener = { timeNs: 0, notify() {} };

/**
 * A change is lost only if two tests agree: the tracker has not seen it arrive, and the copy served no call for it.
 * Even a read counts as such a call, because the handler may have read the key and decided not to write it.
 */
export function everyChangeArrives(tracker: ArrivalTracker): Invariant<any, ArrivalMemory> {
  const { source, copy } = tracker;
  return {
    name: `${copy.name} receives every change`,
    summary: `Each write that ${source.name} acknowledges leads to a call to ${copy.name}, or another request copies it.`,
    begin: () => ({ missing: new Map(), seen: new Set(), arrivals: tracker.begin() }),
    onEvent: mapTable(tracker.onEvent, (track) => (memory: ArrivalMemory, _: NodeId, fields: unknown) => {
      track(memory.arrivals, fields, SILENT_LISTENER);
    }),
    onReply({ missing, seen }, node, request, reply) {
      for (const arrived of servedBy(copy, request, reply)) {
        seen.add(changeOf(arrived));
        missing.delete(changeOf(arrived));
      }

      if (reply.type !== "ok") return undefined;
      for (const call of servedBy(source, request, reply)) {
        if (isWriteCall(call) && !seen.has(changeOf(call))) missing.set(changeOf(call), { call, node });
      }
      return undefined;
    },
    onEnd({ missing, arrivals }): FollowsBreach | undefined {
      const notArrived = new Set(openChanges(arrivals).map(changeOf));
      const [first, ...rest] = [...missing.values()].filter(({ call }) => notArrived.has(changeOf(call)));
      if (first === undefined) return undefined;

      const message = `${describeWrite(first.call)} in ${source.name}, but that change never reached ${copy.name}`;
      const followed = { key: first.call.key, causes: [first.call.cause] };
      return { message: message + andMore(rest.length, "change"), nodes: [first.node], followed };
    },
  };
}

/**
 * The requests that explain a wrong value. That is a request that made a different number of `add`s (increments) in
 * the two stores, or else the last writer of the key in each store.
 */
function causesOf(key: string, { source, copy }: { source: Writes; copy: Writes }): number[] {
  const mismatchedAdds = [...source.adds, ...copy.adds].find(
    ([change, adds]) => adds.key === key && source.adds.get(change)?.count !== copy.adds.get(change)?.count,
  );
  const bothHaveAdds = source.adds.size > 0 && copy.adds.size > 0;
  if (mismatchedAdds !== undefined && bothHaveAdds) return [mismatchedAdds[1].cause];

  const lastWriters = [source, copy].flatMap(({ last }) => last.get(key)?.call.cause ?? []);
  return [...new Set(lastWriters)];
}

/** Skips the keys that have a write without a response, and those that a cache does not hold. */
export const copyConverges = (source: Use, copy: Use): Invariant<any, { source: Writes; copy: Writes }> => ({
  name: `${copy.name} ends with the values of ${source.name}`,
  summary: `In the end, each key has the same value in ${copy.name} as in ${source.name}${copy.model.store!.isCache ? ", or none" : ""}.`,
  begin: () => ({ source: noWrites(), copy: noWrites() }),
  // `outside` gives the name that a store's event has in the whole architecture. `open` has the calls in progress.
  onEvent: {
    [outside(source.name, "call.received")]: (memory, _, { operation, key }) => {
      memory.source.open.set(operation, key);
    },
    [outside(copy.name, "call.received")]: (memory, _, { operation, key }) => {
      memory.copy.open.set(operation, key);
    },
  },
  onReply(memory, node, request, reply) {
    noteReply(memory.source, source, node, request, reply);
    noteReply(memory.copy, copy, node, request, reply);
    return undefined;
  },
  onEnd(memory, view): FollowsBreach | undefined {
    const sourceValues = valuesOf(source, memory.source, view);
    const copyValues = valuesOf(copy, memory.copy, view);
    const uncertain = new Set([...memory.source.open.values(), ...memory.copy.open.values()]);
    const valueIn = (values: Map<string, StoredValue>, key: string): Value => values.get(key)?.value ?? null;
    const differs = (key: string): boolean => {
      if (uncertain.has(key)) return false;
      const copyValue = valueIn(copyValues, key);
      if (copy.model.store!.isCache && copyValue === null) return false;
      return !equal(valueIn(sourceValues, key), copyValue);
    };

    const keys = new Set([...sourceValues.keys(), ...copyValues.keys()]);
    const [key, ...rest] = [...keys].filter(differs);
    if (key === undefined) return undefined;

    const lastCopyWrite = memory.copy.last.get(key);
    const difference = `${key} ends with ${show(valueIn(copyValues, key))} in ${copy.name}, but ${show(valueIn(sourceValues, key))} in ${source.name}`;
    let message = difference + andMore(rest.length, "key");
    // The last `add` does not explain a sum, so only a write of a value is quoted.
    if (lastCopyWrite !== undefined && writtenValue(lastCopyWrite.call) !== undefined) {
      message += `; in the last write to ${copy.name}, ${describeWrite(lastCopyWrite.call)}`;
    }

    const node = (lastCopyWrite ?? memory.source.last.get(key))?.node;
    return { message, nodes: node === undefined ? [] : [node], followed: { key, causes: causesOf(key, memory) } };
  },
});
