/**
 * The cluster's state when operations were harmed, as a list of conditions such as "n1 was down". It says what was
 * true at the time, and does not claim a cause.
 */
import { groupBy } from "../../data/group-by.ts";
import { faultRecord } from "../../faults/kinds.ts";
import { byCount, countOf, formatCount } from "../../text/units.ts";
import { listOf } from "../value.ts";

export interface Condition {
  /** `down`, `paused`, `partitioned`, or else the kind of an active fault. */
  readonly type: string;
  readonly nodes: readonly string[];
  /** For `partitioned`: the nodes on the other sides. For `flaky`: the far ends of cut links. */
  readonly others?: readonly string[];
  /** By node: its title when the condition began, such as `primary` or `coordinator`. */
  readonly titles: { readonly [node: string]: string };
}

export interface ClusterState {
  readonly conditions: readonly Condition[];
  /** How many of the harmed operations happened under all of these conditions. Absent if every one did. */
  readonly count?: number;
}

/** What holds for every operation that a fact counts. */
export type Qualifier =
  | { readonly type: "firstSentTo" | "clients" | "servedBy"; readonly names: readonly string[] }
  | { readonly type: "missedLostWrite" };

export const MOST_NAMED = 4;
const MOST_CLAUSES = 3;

const IMPAIRMENTS = new Map([
  ["diskSlow", "slow disk syncs"],
  ["diskStall", "a stalled disk"],
  ["diskFull", "a full disk"],
  ["slowCpu", "a slow CPU"],
  ["skew", "a skewed clock"],
]);

const LINKS = new Map([
  ["slow", "were slow"],
  ["flaky", "dropped messages"],
]);

export const were = (count: number): string => byCount(count, "was", "were");

/** Distinct names, the shorter first, so that `n2` precedes `n10`. */
const inOrder = (names: readonly string[]): string[] =>
  [...new Set(names)].sort((a, b) => a.length - b.length || (a < b ? -1 : 1));

/** `n1 (leader) and n2`, or only a count if there are many. */
export function namesOf(names: readonly string[], titles: Condition["titles"] = {}, noun = "node"): string {
  const sorted = inOrder(names);
  if (sorted.length > MOST_NAMED) return countOf(sorted.length, noun);
  return listOf(sorted.map((name) => (Object.hasOwn(titles, name) ? `${name} (${titles[name]})` : name)));
}

function conditionText({ type, nodes, others = [], titles }: Condition): string {
  const names = namesOf(nodes, titles);
  const verb = were(new Set(nodes).size);
  if (type === "down" || type === "paused") return `${names} ${verb} ${type}`;
  if (type === "partitioned") {
    const otherSide = others.length > 2 ? `the other ${others.length} nodes` : namesOf(others);
    return `${names} ${verb} partitioned from ${otherSide}`;
  }

  if (others.length > 0 && String(others) === String(nodes)) return `the links among ${names} were cut`;
  if (others.length > 0) {
    const count = nodes.length * others.length;
    return `the ${byCount(count, "link", "links")} between ${names} and ${namesOf(others)} ${were(count)} cut`;
  }

  if (IMPAIRMENTS.has(type)) return `${names} had ${IMPAIRMENTS.get(type)}`;
  const links = LINKS.get(type);
  if (links !== undefined) return `${nodes.length > 0 ? `the links of ${names}` : "some links"} ${links}`;

  const where = nodes.length > 0 && nodes.length <= 2 ? ` on ${names}` : "";
  return `the ${faultRecord(type)?.noun ?? type}${where} was active`;
}

/** Conditions of one type share a clause, except partitions and cut links. */
function merged(conditions: readonly Condition[]): Condition[] {
  const byType = new Map<string | Condition, Condition>();
  for (const condition of conditions) {
    const key = condition.others === undefined ? condition.type : condition;
    const { nodes = [], titles } = byType.get(key) ?? {};
    byType.set(key, {
      ...condition,
      nodes: [...nodes, ...condition.nodes],
      titles: { ...titles, ...condition.titles },
    });
  }
  return [...byType.values()];
}

/**
 * Leaves each title on at most one node, so that a sentence does not name two leaders. If n1 crashed as leader, and
 * later n2 did, only n2 keeps the title. If two nodes have it in that latest condition, no node keeps it.
 */
function withUniqueTitles(conditions: readonly Condition[]): Condition[] {
  const nodeByTitle = new Map<string, string | undefined>();
  for (const { titles } of conditions) {
    for (const [title, nodes] of groupBy(Object.keys(titles), (node) => titles[node]!)) {
      nodeByTitle.set(title, nodes.length === 1 ? nodes[0] : undefined);
    }
  }
  return conditions.map((condition) => {
    const titles = Object.entries(condition.titles).filter(([node, title]) => nodeByTitle.get(title) === node);
    return { ...condition, titles: Object.fromEntries(titles) };
  });
}

/**
 * `, while n1 (leader) was down`, or nothing. If that holds for only some operations, `subsetText` replaces `3 of
 * them`.
 */
export function stateText(state: ClusterState | undefined, subsetText?: string): string {
  if (state === undefined) return "";
  const clauses = merged(withUniqueTitles(state.conditions)).map(conditionText);
  const text = clauses.length > MOST_CLAUSES ? `${state.conditions.length} faults were active` : clauses.join(", and ");
  if (state.count === undefined) return `, while ${text}`;

  const subset = subsetText ?? `${formatCount(state.count)} of them`;
  return `, ${subset} while ${text}`;
}

/** A sentence to append, such as `. All were served by n2`, or nothing. The caller adds the final period. */
export function qualifierText(qualifier: Qualifier | undefined): string {
  switch (qualifier?.type) {
    case undefined:
      return "";
    case "firstSentTo":
      return `. All were first sent to ${inOrder(qualifier.names).join(" or ")}`;
    case "clients":
      return `. All came from ${namesOf(qualifier.names, {}, "client")}`;
    case "servedBy":
      return `. All were served by ${namesOf(qualifier.names)}`;
    case "missedLostWrite":
      return ". Each missed a lost write";
  }
}
