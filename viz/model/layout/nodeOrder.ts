/**
 * The order of the nodes' columns and lanes. In a large cluster, the nodes that the run's summary is about come first,
 * so that they need no scrolling.
 */
import { getOrAdd } from "../../../sim/data/maps.ts";
import type { Run } from "../run.ts";
import { isLeading } from "./roles.ts";

/** Up to this many nodes keep their order. */
const FEW = 9;

const orders = new WeakMap<Run, readonly number[]>();

export function nodeOrder(run: Run): readonly number[] {
  return getOrAdd(orders, run, () => [
    ...new Set([...(run.nodes.length > FEW ? storyNodes(run) : []), ...run.nodes.keys()]),
  ]);
}

/** Reorders a list that has an item for each node. */
export const inNodeOrder = <Item>(run: Pick<Run, "nodeOrder">, items: readonly Item[]): Item[] =>
  run.nodeOrder.map((node) => items[node]!);

/** The most important first: those of a violation, the leaders, those that a step names, and the targets of faults. */
function storyNodes(run: Run): number[] {
  const { summary, troubles, faults } = run.story;
  // The summary's main step (`focus`) comes first. Its repetition is harmless, because duplicates are dropped later.
  const steps =
    summary === undefined ? [] : [...summary.steps.slice(summary.focus, summary.focus + 1), ...summary.steps];
  const named = (names: readonly string[] = []): number[] => names.map((name) => run.nodes.indexOf(name));
  const leadersAt = (event: number): number[] =>
    [...run.nodes.keys()].filter((node) => isLeading(run.roleAt(node, event)?.role ?? ""));
  const lists = [
    named(troubles[0]?.nodes),
    ...steps.map(({ event }) => leadersAt(event)),
    ...steps.map(({ mentions }) => named(mentions?.names)),
    ...faults.filter(({ did }) => did).map(({ nodes }) => nodes),
    ...steps.map(({ event }) => [run.nodeOf(event)]),
  ];
  // A list of many nodes, such as a fault on all of them, singles out none, and is ignored.
  return lists
    .map((nodes) => nodes.filter((node) => node >= 0 && !run.isClient(node)))
    .flatMap((nodes) => (nodes.length > FEW ? [] : nodes));
}
