/** What reported state adds to the account of a cluster's failure: terms, indexes, diverging logs and snapshots. */
import type { Position, ReportedCourse, StateStep } from "../../explain/cluster/account.ts";
import type { NoteOf, ServicesFacts } from "../verdict/facts.ts";
import { electionsIn, installsIn, type Report } from "./reports.ts";

type Entry = NoteOf<"entry">;

const placeOf = ({ event, atNs, node }: Report | Entry) => ({ event, timeNs: atNs, node });

const positionOf = ({ state }: Report): Position =>
  Object.fromEntries(
    ["term", "commit", "last"].flatMap((field) => (typeof state[field] === "number" ? [[field, state[field]]] : [])),
  );

/** Only the first entry at which two terms conflict. */
function divergences(entries: readonly Entry[]): StateStep[] {
  const firsts = new Map<string, StateStep>();
  for (const entry of entries) {
    const { index, term, conflict } = entry;
    if (conflict === undefined) continue;
    const terms = [term, conflict.term].sort().join();
    if (!firsts.has(terms)) firsts.set(terms, { type: "divergence", ...placeOf(entry), index, term, other: conflict });
  }
  return [...firsts.values()];
}

/** Leaders that stepped down only after a successor was elected. */
function depositions(reports: readonly Report[]): StateStep[] {
  let newest: string | undefined;
  return reports.flatMap((report): StateStep[] => {
    if (report.changes.includes("leader")) newest = report.node;
    const isDeposed = report.changes.includes("steppedDown") && report.node !== newest;
    return isDeposed ? [{ type: "deposition", ...placeOf(report), position: positionOf(report) }] : [];
  });
}

function snapshots(installs: readonly Report[]): StateStep[] {
  return [...new Set(installs.map(({ node }) => node))].map((node) => {
    const own = installs.filter((one) => one.node === node);
    return { type: "snapshot", ...placeOf(own[0] as Report), count: own.length, untilNs: (own.at(-1) as Report).atNs };
  });
}

export function reportedCourse(run: ServicesFacts, untilNs: number): ReportedCourse {
  const entries = run.notesOf("entry").filter(({ atNs }) => atNs <= untilNs);
  const reports = run.notesOf("state").filter(({ atNs }) => atNs <= untilNs);
  const truncations = entries
    .filter(({ replaced }) => replaced > 0)
    .map((one): StateStep => ({ type: "truncation", ...placeOf(one), index: one.index, count: one.replaced }));
  return {
    leaders: electionsIn(reports).map((one) => ({ ...placeOf(one), position: positionOf(one) })),
    steps: [
      ...run.services.flatMap(({ instances }) => depositions(reports.filter(({ node }) => instances.includes(node)))),
      ...truncations,
      ...divergences(entries),
      ...snapshots(installsIn(reports)),
    ],
  };
}
