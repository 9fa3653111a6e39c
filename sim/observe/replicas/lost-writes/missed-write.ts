/**
 * A store that answers at once is not linearizable even without faults, and the checker names the first violation. The
 * one that shows what a partition does is a read that missed a write on the other side.
 */
import { operationsOf, type Operation } from "../../../check/index.ts";
import { briefOf } from "../../../check/worded.ts";
import type { Brief } from "../../../check/verdict.ts";
import { say } from "../../../check/sentence.ts";
import { Words } from "../../../check/words.ts";
import { addTo } from "../../../data/maps.ts";
import { capitalized } from "../../../text/capitalized.ts";
import { EventLookup, type Searchable } from "../../../trace/lookup.ts";
import { HistoryLog } from "../../../run/logs.ts";

/** The directed links that are cut between two events. */
interface Cut {
  readonly begin: number;
  end: number;
  readonly cuts: readonly (readonly [from: number, to: number])[];
}

export interface MissedWrite {
  readonly event: number;
  readonly message: string;
  readonly brief: Brief;
  readonly key: string;
  /** The invocation events of the write that was read, the write that was missed, and the read. */
  readonly invocations: readonly number[];
}

/** Looks only across the boundary of the nodes that a partition or an isolation names. */
export function missedWriteIn(trace: Searchable): MissedWrite | undefined {
  const { nodes, clients } = trace.header;
  const history = new HistoryLog(nodes.length, clients);
  const cuts = new Map<number, Cut>();
  trace.forEach({
    event(event) {
      history.event(event);
      const { id, kind, name, fault, data } = event;
      if (kind === "faultEnd" && cuts.has(fault)) cuts.get(fault)!.end = id;
      if (kind !== "fault" || (name !== "partition" && name !== "isolate")) return;
      const isStruck = nodes.map((node) => Object(data).nodes?.includes(node) === true);
      const links = isStruck.flatMap((a, from) => isStruck.flatMap((b, to) => (a === b ? [] : [[from, to] as const])));
      cuts.set(fault, { begin: id, end: Infinity, cuts: links });
    },
  });
  const events = new EventLookup(trace);
  const answeredBy = (event: number): number => events.at(events.at(event)?.cause ?? -1)?.peer ?? -1;
  return missedWrite(operationsOf(history.events), [...cuts.values()], answeredBy);
}

/**
 * The first read of a register that returned an older value than one that had been written on the other side of a cut. Both
 * writes were over before the later one, or the read, began: so no order explains it, whatever else happened.
 */
export function missedWrite(
  operations: readonly Operation[],
  cuts: readonly Cut[],
  nodeOf: (event: number) => number,
): MissedWrite | undefined {
  const done = operations.filter(({ outcome }) => outcome === "ok");
  const writes = done.filter(({ f }) => f === "write");
  // Values are unique in a run; what a cas may have written again is left alone.
  const writerOf = new Map(writes.map((write) => [`${write.key} ${JSON.stringify(write.input)}`, write]));
  const isUnclear = operations.some(({ f }) => f !== "write" && f !== "read" && f !== "cas");
  if (isUnclear || writerOf.size < writes.length) return undefined;
  const words = new Words(operations);
  for (const { begin, end, cuts: links } of cuts) {
    const isCut = (from: number, to: number): boolean => links.some(([a, b]) => a === from && b === to);
    const within = byKey(writes.filter(({ invokeEvent, returnEvent }) => invokeEvent > begin && returnEvent < end));
    for (const read of done) {
      if (read.f !== "read" || read.invokeEvent < begin || read.returnEvent >= end) continue;
      const seen = writerOf.get(`${read.key} ${JSON.stringify(read.output)}`);
      const node = nodeOf(read.returnEvent);
      const missed = within
        .get(read.key)
        ?.find(
          (write) =>
            write.returned < read.invoked &&
            seen !== undefined &&
            seen.returned < write.invoked &&
            isCut(nodeOf(write.returnEvent), node),
        );
      if (missed === undefined) continue;
      const detail = say`${words.did(read)}, after ${words.hadDone(missed)} on the other side of the partition`;
      return {
        event: read.returnEvent,
        invocations: [seen!, missed, read].map(({ invokeEvent }) => invokeEvent),
        message: `${capitalized(String(detail))}.`,
        brief: briefOf(detail, [missed, read]),
        key: read.key,
      };
    }
  }
  return undefined;
}

function byKey(operations: readonly Operation[]): Map<string, Operation[]> {
  const groups = new Map<string, Operation[]>();
  for (const operation of operations) {
    addTo(groups, operation.key, operation);
  }
  return groups;
}
