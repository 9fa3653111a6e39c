/**
 * Counts the pending work in an architecture, from its nodes' state. A box (a service, store, cache, topic or queue)
 * has counts such as `queued`. An arrow has one count: the open calls, or what its consumer has yet to process.
 */
import type { ArchitectureArrow, ArchitectureBox, ArchitectureLayout } from "../../sim/trace/architecture.ts";
import { isLog } from "../model/indexing/logTrack.ts";
import { inner, isRecord, sizeOf, type Fields } from "./fields.ts";
import { someKey, storedText } from "./storedValues.ts";
import { sum } from "../../sim/data/sum.ts";

export interface Backlogs {
  /** By box: counts with their labels, such as `queued`. */
  readonly boxes: readonly { readonly [label: string]: number }[];
  /** By box: the followed key with its value there. */
  readonly values: readonly string[];
  /** Open calls, or the records, jobs or changes that the consumer has not finished. */
  readonly arrows: readonly (ArchitectureArrow & { readonly count: number })[];
}

/** Each node's state, by field name. A store, cache, topic or queue prefixes its fields, as in `orders/log`. */
type Nodes = readonly Fields[];

const valuesOf = (nodes: Nodes, field: string): unknown[] => nodes.map((fields) => fields.get(field));
const keysOf = (records: readonly unknown[]): string[] => [...new Set(records.filter(isRecord).flatMap(Object.keys))];
/** The size of each value, or of its entry `key`. A number counts as its own size, and a missing value as 0. */
const sizes = (values: readonly unknown[], key?: string): number[] => values.map((value) => sizeOf(inner(value, key)));
const highest = (values: readonly unknown[], key?: string): number => Math.max(0, ...sizes(values, key));

/** A topic's consumer lag, summed over its partitions. It counts from the higher of position and committed offset. */
function recordsBehind({ from, to }: ArchitectureArrow, brokers: Nodes, consumers: Nodes): number {
  const ends = valuesOf(brokers, `${from}/highWatermarks`);
  const positions = [
    ...valuesOf(brokers, `${from}/offsets`).map((groups) => inner(groups, to)),
    ...valuesOf(consumers, `${from} consumer`).map((consumer) => inner(consumer, "positions")),
  ];
  // Internal topics start with two underscores.
  const partitions = keysOf(ends).filter((partition) => !partition.startsWith("__"));
  return sum(partitions.map((partition) => Math.max(0, highest(ends, partition) - highest(positions, partition))));
}

/**
 * How many changes of a store its readers have yet to read. A Raft store has a counter, `changes`. For a store with a
 * primary, the committed log entries are counted. Only those with a positive id are writes: initial rows have
 * negative ids.
 */
function changesBehind(store: string, nodes: Nodes, readers: Nodes): number {
  const cursor = highest(valuesOf(readers, `${store} cursor`));
  const inLogs = nodes.map((fields) => {
    const log = fields.get(`${store}/log`);
    const committed = sizeOf(fields.get(`${store}/safe`));
    if (!isLog(log) || committed <= cursor) return 0;
    return log.slice(cursor, committed).filter((entry) => sizeOf(inner(entry, "id")) > 0).length;
  });
  return Math.max(0, highest(valuesOf(nodes, `${store}/changes`)) - cursor, ...inLogs);
}

function countsOf({ name, kind }: ArchitectureBox, nodes: Nodes): Backlogs["boxes"][number] {
  const total = (field: string): number => sum(sizes(valuesOf(nodes, field)));
  if (kind === "service") return { running: total("running"), queued: total("queued") };
  if (kind === "queue") return { "dead-lettered": total(`${name}/dead`) };
  return kind === "cache" ? { cached: total(`${name}/entries`) } : {};
}

/** `crashed` nodes have lost what was in their memory. `followed` is the key whose value each box shows. */
export function backlogsOf(
  { boxes, arrows }: ArchitectureLayout,
  roles: readonly string[],
  nodes: Nodes,
  crashed: readonly number[] = [],
  followed?: string,
): Backlogs {
  const boxOf = (name: string): ArchitectureBox => boxes.find((box) => box.name === name)!;
  const nodesOf = (name: string): Nodes => nodes.filter((_, node) => boxOf(name).roles.includes(roles[node]!));
  const runningNodesOf = (name: string): Nodes =>
    nodesOf(name).filter((fields) => !crashed.includes(nodes.indexOf(fields)));

  function countOn(arrow: ArchitectureArrow): number {
    const { from, to } = arrow;
    if (arrow.kind === "call") return sum(sizes(valuesOf(runningNodesOf(from), "calls"), to));
    if (boxOf(from).kind === "queue") return sum(sizes(valuesOf(nodesOf(from), `${from}/jobs`)));
    if (boxOf(from).kind === "topic") return recordsBehind(arrow, nodesOf(from), runningNodesOf(to));
    return changesBehind(from, nodesOf(from), nodesOf(to));
  }

  // The layout lacks the calls that only a helper function makes.
  const undeclared = boxes.flatMap(({ name: from }) =>
    keysOf(valuesOf(nodesOf(from), "calls"))
      .filter((to) => !arrows.some((arrow) => arrow.kind === "call" && arrow.from === from && arrow.to === to))
      .map((to): ArchitectureArrow => ({ from, to, kind: "call" })),
  );

  const key = followed || boxes.map((box) => someKey(box, nodesOf(box.name))).find(Boolean);
  return {
    values: boxes.map((box) => (key ? storedText(box, runningNodesOf(box.name), key) : "")),
    boxes: boxes.map((box) => countsOf(box, box.kind === "queue" ? nodesOf(box.name) : runningNodesOf(box.name))),
    arrows: [...arrows, ...undeclared].map((arrow) => ({ ...arrow, count: countOn(arrow) })),
  };
}
