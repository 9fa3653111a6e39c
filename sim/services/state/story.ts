/** What reported state adds to the account of a cluster's failure: terms, indexes, diverging logs and snapshots. */
import { addTo } from "../../data/maps.ts";
import type { Position, ReportedCourse, StateStep } from "../../explain/cluster/account.ts";
import type { ServicesFacts } from "../verdict/facts.ts";
import { electionsIn, groupsIn, installsIn, type Entry, type Group, type Report } from "./reports.ts";

/** One or two split votes are routine. */
const MIN_LOST_ELECTIONS = 3;

const occurrenceOf = ({ event, atNs, node }: Report | Entry) => ({ event, timeNs: atNs, node });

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
    if (!firsts.has(terms)) {
      firsts.set(terms, { type: "divergence", ...occurrenceOf(entry), index, term, other: conflict });
    }
  }
  return [...firsts.values()];
}

/** Leaders that stepped down only after a successor was elected. */
function depositions(reports: readonly Report[]): StateStep[] {
  let newest: string | undefined;
  return reports.flatMap((report): StateStep[] => {
    if (report.changes.includes("leader")) newest = report.node;
    const isDeposed = report.changes.includes("steppedDown") && report.node !== newest;
    return isDeposed ? [{ type: "deposition", ...occurrenceOf(report), position: positionOf(report) }] : [];
  });
}

const seriesOf = (repeats: readonly Report[]) => ({
  ...occurrenceOf(repeats[0] as Report),
  count: repeats.length,
  untilNs: (repeats.at(-1) as Report).atNs,
});

function snapshots(installs: readonly Report[]): StateStep[] {
  const nodes = [...new Set(installs.map(({ node }) => node))];
  return nodes.map((node) => ({ type: "snapshot", ...seriesOf(installs.filter((install) => install.node === node)) }));
}

/** One step for the elections that an instance lost between one leader and the next. */
function lostElections(reports: readonly Report[]): StateStep[] {
  const series = new Map<string, Report[]>();
  let leaders = 0;
  for (const report of reports) {
    const key = `${leaders} ${report.node}`;
    if (report.changes.includes("candidate")) addTo(series, key, report);
    if (!report.changes.includes("leader")) continue;
    // The winner's last candidacy was not lost.
    series.get(key)?.pop();
    leaders += 1;
  }
  return [...series.values()]
    .filter(({ length }) => length >= MIN_LOST_ELECTIONS)
    .map((repeats) => ({ type: "campaign", ...seriesOf(repeats) }));
}

function stepsOf({ reports, entries }: Group): StateStep[] {
  const truncations = entries
    .filter(({ replaced }) => replaced > 0)
    .map((entry): StateStep => ({
      type: "truncation",
      ...occurrenceOf(entry),
      index: entry.index,
      count: entry.replaced,
    }));
  return [
    depositions(reports),
    truncations,
    divergences(entries),
    snapshots(installsIn(reports)),
    lostElections(reports),
  ].flat();
}

export function reportedCourse(run: ServicesFacts, untilNs: number): ReportedCourse {
  const groups = groupsIn(run, untilNs);
  const elections = groups.flatMap(({ reports }) => electionsIn(reports));
  return {
    leaders: elections.map((election) => ({ ...occurrenceOf(election), position: positionOf(election) })),
    steps: groups.flatMap(stepsOf),
  };
}
