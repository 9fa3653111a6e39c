/** Verdicts of levels that are about orders, and their words. */
import type { Operation } from "../history.ts";
import type { Model } from "../models/model.ts";
import { failureAt, type Verdict } from "../verdict.ts";
import { count, nameOf, shown, who, Words, writtenText } from "../words.ts";
import { Assuming } from "./assume.ts";
import { circleIn, type EdgesTo, Past } from "./past.ts";
import type { Contradiction } from "./saturate.ts";
import { type Sources, sourcesOf } from "./sources.ts";
import { joined, say, type Text } from "../sentence.ts";
import { worded } from "../worded.ts";

/** Why it fails: one sentence, and the operations that it speaks of, the one that cannot be explained last. */
export interface Explained {
  readonly detail: Text;
  readonly title?: string;
  readonly involved: readonly Operation[];
}

export type Judgement = ({ readonly verdict: "pass"; readonly explored: number } & Pick<Verdict, "witness" | "sources">) | NoPass;

type NoPass = { readonly verdict: "fail" | "unknown"; readonly explored?: number } & Explained;

interface Asked {
  readonly consistency: string;
  readonly algorithm: string;
  readonly operations: readonly Operation[];
  readonly model: Model;
  /** In configurations. */
  readonly budget: number;
  /** False where it is judged without {@link Past}. */
  readonly needsPast?: boolean;
}

/** The verdict of a level that is judged by who read from whom. */
export function orderVerdict({ consistency, algorithm, operations, model, budget, needsPast = true }: Asked, judge: (sources: Sources) => Judgement): Verdict {
  const base = { consistency, model: model.name, algorithm, operations: operations.length };
  const sources = sourcesOf(operations, model);
  const failed = ({ detail, title, involved }: Explained, explored: number): Verdict =>
    ({ ...base, verdict: "fail", explored, ...worded(detail), failure: { ...failureAt(involved), ...(title && { title }) } });
  if ("unwritten" in sources) return failed({ detail: say`${new Words(operations).did(sources.unwritten)}, but the value it observed was never written`, involved: [sources.unwritten] }, 0);
  if (needsPast && !Past.fits(sources.order)) return { ...base, verdict: "unknown", explored: 0, detail: `the causal order is too large for memory: ${count(sources.order.size, "operation")} in ${count(sources.order.chains, "chain")} (one per session and one per incomplete operation)` };
  const known = judge(sources);
  const judged = known.verdict === "pass" && sources.open.length > 0 ? new Assuming(operations, model, consistency, judge, sources).judge(budget) : known;
  if (judged.verdict === "fail") return failed(judged, judged.explored ?? sources.order.size);
  if (judged.verdict !== "pass") return { ...base, verdict: "unknown", explored: judged.explored ?? 0, detail: `the search budget ran out after ${count(judged.explored ?? 0, "configuration")}` };
  return { ...base, ...judged, detail: `no violation in ${count(operations.length, "operation")} from ${count(new Set(operations.map(({ client }) => client)).size, "session")}` };
}

export const explain = {
  /** A read of what had been overwritten. */
  overwritten({ order, source }: Sources, read: number, write: number): Explained {
    const { operations } = order;
    const words = new Words(operations);
    const reader = operations[read]!;
    const writer = operations[write]!;
    const from = operations[source[read]!]; // Undefined for the first value.
    const written = `${who(writer)}'s write of ${writtenText(writer)}`;
    const after = from === undefined ? written : `${written}, which overwrote ${writtenText(from)},`;
    return { detail: say`${words.did(reader)}, although ${after} precedes it`, involved: [...(from === undefined ? [] : [from]), writer, reader] };
  },

  circle({ order }: Sources, circle: readonly number[], relation: string): Explained {
    const involved = circle.map((number) => order.operations[number]!);
    const words = new Words(order.operations);
    const list = involved.slice(0, MOST_TOLD).map((operation) => told(operation, words));
    const more = involved.length > MOST_TOLD ? `, and ${involved.length - MOST_TOLD} more` : "";
    const title = `dependency cycle in which ${relation}`;
    return { detail: say`${title}: ${joined(list, "; ")}${more}; then back to the first`, title, involved };
  },

  contradiction(sources: Sources, contradiction: Contradiction, session: string): Explained {
    if (contradiction.kind === "overwritten") return explain.overwritten(sources, contradiction.read, contradiction.write);
    return explain.circle(sources, circleIn(sources.order, contradiction.edges as EdgesTo), `${nameOf(session)}'s reads require each operation to precede the next`);
  },

  view({ order }: Sources, end: Operation): Explained {
    return { detail: say`no order of the writes visible to ${who(end)} explains all its reads; the last of them: ${new Words(order.operations).did(end)}`, involved: [end] };
  },
};

const MOST_TOLD = 6;

/** `c1's write of 3 to x`, `c2's read of x: 3` */
function told(operation: Operation, words: Words): Text {
  const { f, key, output, outcome } = operation;
  const on = key === "" ? "" : ` ${f === "read" ? "of" : "to"} ${key}`;
  if (f === "read") return `${who(operation)}'s read${on}: ${shown(output)}`;
  return say`${who(operation)}'s ${f} of ${writtenText(operation)}${on}${outcome === "info" ? " (never completed)" : say` ${words.ended(operation)}`}`;
}
