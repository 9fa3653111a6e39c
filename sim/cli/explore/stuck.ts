/**
 * The parts of the report of `explore --stuck`. A state is stuck if no fault-free continuation reaches the target:
 * the protocol's goal, or the completion of the open operations. Each function returns nothing if it does not
 * apply.
 */
import { sumBy } from "../../data/sum.ts";
import { countOf, listOf } from "../../explain/index.ts";
import type { ExploreResult } from "../../explore/result.ts";
import { fitRows } from "../output/terminal.ts";
import type { ReportStyle } from "../run/report.ts";

/** The verdict's sentence, if a stuck state was found. `length` is that of the schedule, such as "7 steps". */
export function stuckSentence({ stuck }: ExploreResult, length: string): string | undefined {
  if (stuck?.state === undefined) return undefined;
  const down = stuck.state.nodes.filter(({ fields }) => fields === undefined).map(({ node }) => node);
  const open = listOf(stuck.state.openOperations.map(({ client, f }) => `${client}'s ${f}`));
  const target = stuck.target === "goal" ? "reaches the goal" : `completes ${open}`;
  const condition = down.length === 0 ? "" : ` while ${listOf(down)} ${down.length === 1 ? "is" : "are"} down`;
  const unless = stuck.state.isOutOfOperations === true ? ", if the clients invoke no more operations" : "";
  return `FAIL: stuck after ${length}: no fault-free continuation ${target}${condition}${unless}`;
}

/** The section that shows each node's state and each waiting client. A node without `fields` is down. */
export function stuckState({ stuck }: ExploreResult, style: Pick<ReportStyle, "paint" | "columns">): string {
  if (stuck?.state === undefined) return "";
  const described = (fields: { readonly [field: string]: string }): string =>
    Object.entries(fields)
      .map((field) => field.join(": "))
      .join(", ");
  const rows = [
    ...stuck.state.nodes.map(({ node, fields }) => [`  ${node}`, fields === undefined ? "down" : described(fields)]),
    ...stuck.state.openOperations.map(({ client, f, key }) => [`  ${client}`, `waits for its ${f} ${key}`.trim()]),
  ];
  return [style.paint.bold("The state after these steps"), ...fitRows(rows, style.columns)].join("\n");
}

/** The rows of the "Scope" section, each a label and its text. */
export function stuckScope({ stuck, searches, nodes }: ExploreResult): [string, string][] | undefined {
  if (stuck === undefined) return undefined;
  const continued = sumBy(searches, (search) => search.continued?.states ?? 0);
  const target =
    stuck.target === "goal" ? "reaches the goal" : "completes the open operations, with success or with an error";
  const among =
    stuck.downAmong.length === nodes
      ? `any ${countOf(stuck.down, "node")}`
      : `${stuck.down} of ${listOf(stuck.downAmong)}`;
  return [
    ["checked", `that some fault-free continuation ${target}; ${countOf(continued, "state")} needed one and had one`],
    ["continuations", "may fire any timer and retry at any node, beyond the bounds"],
    ["down", stuck.down === 0 ? "no node stays down" : `${among} may stay down`],
    [
      "not checked",
      "liveness under fairness, which is stronger: a livelock passes here if any way out exists. Invariants and consistency levels are checked without --stuck",
    ],
  ];
}
