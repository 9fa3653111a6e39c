/**
 * `invariants: raft`: the safety properties that reported state and entries show (Ongaro and Ousterhout, Figure 3).
 *
 * A `Report` is one update of an instance's state. It may have only some of `role`, `term`, `commit` and `last` (the
 * index of the log's last entry). A property reads only the reports that have all its fields, which `listing` selects.
 * Otherwise a leader that reports a new term, and then its new role, would seem to have led that term.
 *
 * A `Finding` has a violation, or the `count` of comparisons that held. With a count of 0, nothing was checked.
 */
import { getOrAdd } from "../../data/maps.ts";
import { sumBy } from "../../data/sum.ts";
import { countOf, listOf } from "../../explain/index.ts";
import type { ExpectationResult } from "../../result/result.ts";
import { RAFT } from "../../scenario/services/state.ts";
import { canonical, quoted } from "./agree.ts";
import { leaderCompleteness } from "./completeness.ts";
import { at, listing, lists, ofLeaders, read, violated, type Counter, type Finding } from "./property.ts";
import { electionsIn, type Entry, type Group, type Report } from "./reports.ts";

interface Property {
  readonly name: string;
  /** What a program must report for it. */
  readonly needs: string;
  check(group: Group): Finding | Finding[];
}

const MAX_ROLES = 5;
const ONLY_LENGTHS = " Without `entry` records, completeness compares only the logs' lengths.";

/** At most one instance leads each term. */
function electionSafety(reports: readonly Report[]): Finding {
  const leaders = new Map<number, Report>();
  for (const report of listing(ofLeaders(reports), "term")) {
    const term = read(report, "term");
    const first = leaders.get(term) ?? report;
    if (first.node !== report.node) {
      return violated(report, `${first.node} led term ${term} ${at(first)}, and so did ${report.node} ${at(report)}`);
    }
    leaders.set(term, first);
  }
  return { count: leaders.size };
}

/**
 * Checks that `field` never decreases. With `within`, it does so separately for each value of that field: a leader's
 * `last` within each `term`. Each boot is checked alone, because a crash loses the commit index and unsynced data.
 */
function neverDecreases(reports: readonly Report[], field: Counter, within?: Counter): Finding {
  const latest = new Map<string, Report>();
  for (const report of reports) {
    const key = `${report.node} ${report.boot} ${within && read(report, within)}`;
    const before = latest.get(key) ?? report;
    if (read(report, field) < read(before, field)) {
      const change = `from ${read(before, field)} ${at(before)} to ${read(report, field)} ${at(report)}`;
      return violated(report, `\`${field}\` of ${report.node} fell ${change}, without a restart`);
    }
    latest.set(key, report);
  }
  return { count: reports.length - latest.size };
}

/** A log never ends before its commit index. */
function committedEntriesStay(reports: readonly Report[]): Finding {
  const complete = listing(reports, "commit", "last");
  const short = complete.find((report) => read(report, "last") < read(report, "commit"));
  if (short === undefined) return { count: complete.length };
  const log = `the log of ${short.node} ended at ${read(short, "last")} ${at(short)}`;
  return violated(short, `${log}, before its commit index ${read(short, "commit")}`);
}

/** Entries with the same index and term are equal. One leader writes them all, so this holds across crashes too. */
function logMatching(entries: readonly Entry[]): Finding {
  const firsts = new Map<string, Entry>();
  let count = 0;
  for (const entry of entries.filter(({ value }) => value !== undefined)) {
    const key = `${entry.index} ${entry.term}`;
    const first = getOrAdd(firsts, key, () => entry);
    if (first.node !== entry.node) count += 1;
    if (canonical(first.value) === canonical(entry.value)) continue;
    const stored = [first, entry].map((entry) => `${entry.node} stored ${quoted(entry.value)} ${at(entry)}`);
    return violated(entry, `as entry ${entry.index} of term ${entry.term}, ${stored.join(", and ")}`);
  }
  return { count };
}

const properties: readonly Property[] = [
  { name: "election safety", needs: "a leader's role, term", check: ({ reports }) => electionSafety(reports) },
  {
    name: "monotonic term",
    needs: "term, in two reports",
    check: ({ reports }) => neverDecreases(listing(reports, "term"), "term"),
  },
  {
    name: "monotonic commit",
    needs: "commit, in two reports",
    check: ({ reports }) => neverDecreases(listing(reports, "commit"), "commit"),
  },
  {
    name: "leader append-only",
    needs: "a leader's role, term, last, in two reports",
    check: ({ reports }) => neverDecreases(listing(ofLeaders(reports), "term", "last"), "last", "term"),
  },
  { name: "leader completeness", needs: "role, term, commit, last", check: leaderCompleteness },
  { name: "commit within log", needs: "commit, last", check: ({ reports }) => committedEntriesStay(reports) },
  { name: "log matching", needs: "entries with values", check: ({ entries }) => logMatching(entries) },
];

/** Whether a later report of the same leadership has both the role and the term. */
function getsTerm(election: Report, reports: readonly Report[]): boolean {
  const laterReports = reports.slice(reports.indexOf(election)).filter(({ node }) => node === election.node);
  const end = laterReports.findIndex(({ boot, state }) => boot !== election.boot || state["role"] !== "leader");
  return listing(ofLeaders(end < 0 ? laterReports : laterReports.slice(0, end)), "term").length > 0;
}

/** Warnings about leaders that the properties could not check, because of the name of the role or a missing term. */
function unseenLeaders({ reports }: Group): string[] {
  const roles = new Set(reports.flatMap(({ update }) => update["role"] ?? []));
  if (roles.size > 0 && !roles.has("leader")) {
    return [
      `no instance reported the role "leader", only ${listOf([...roles].sort().slice(0, MAX_ROLES).map(quoted))}`,
    ];
  }

  const count = electionsIn(reports).filter(
    (election) => !lists(election, "term") && !getsTerm(election, reports),
  ).length;
  return count === 0 ? [] : [`election safety skipped ${countOf(count, "leader")} whose report had no \`term\``];
}

function silentInstances({ instances, reports }: Group): string[] {
  const silent = instances.filter((name) => !reports.some(({ node }) => node === name));
  return reports.length === 0 || silent.length === 0 ? [] : [`${listOf(silent)} reported no \`state\` to check`];
}

/**
 * Reports the earliest violation, or else which properties held and which lacked reports. Each service is one
 * group.
 */
export function judgeRaft(groups: readonly Group[]): ExpectationResult {
  const results = properties.map((property) => ({ ...property, findings: groups.flatMap(property.check) }));
  const violations = results.flatMap(({ name, findings }) =>
    findings.flatMap(({ violation }) => (violation ? { name, ...violation } : [])),
  );
  const [first] = violations.sort((a, b) => a.report.atNs - b.report.atNs);
  if (first !== undefined) {
    const { event, atNs } = first.report;
    const detail = `“${first.name}” was violated: ${first.text}.`;
    return { name: RAFT, verdict: "fail", detail, symptom: first.name, event, atNs };
  }

  const held = results.filter(({ findings }) => findings.some(({ count }) => count > 0));
  const unchecked = results.filter((result) => !held.includes(result)).map(({ name, needs }) => `${name} (${needs})`);
  const uncheckedNote =
    unchecked.length > 0 ? [`\`invariants: raft\` lacked the reports to check ${listOf(unchecked)}`] : [];
  const gaps = [...groups.flatMap(silentInstances), ...uncheckedNote, ...groups.flatMap(unseenLeaders)].join("; ");
  const examined = { count: sumBy(groups, ({ records }) => records.length), noun: "report" };
  if (held.length === 0) return { name: RAFT, verdict: "unknown", detail: `${gaps}.`, examined };

  const detail = `In ${countOf(examined.count, "report")}, ${listOf(held.map(({ name }) => name))} held.`;
  const lacksEntries = groups.some(({ reports, entries }) => reports.length > 0 && entries.length === 0);
  const limit = lacksEntries && held.some(({ check }) => check === leaderCompleteness) ? ONLY_LENGTHS : "";
  return { name: RAFT, verdict: "pass", detail: detail + limit, examined, ...(gaps !== "" && { warning: gaps }) };
}
