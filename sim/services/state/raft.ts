/**
 * `invariants: raft`: the safety properties that reported state and entries show (Ongaro and Ousterhout, Figure 3).
 * A property reads only the reports that list all its fields. Otherwise a leader that reports a new term, and then its
 * new role, would seem to have led that term.
 */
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

function electionSafety(reports: readonly Report[]): Finding {
  const leaders = new Map<number, Report>();
  for (const report of listing(ofLeaders(reports), "term")) {
    const term = read(report, "term");
    const first = leaders.get(term) ?? report;
    if (first.node !== report.node)
      return violated(report, `${first.node} led term ${term} ${at(first)}, and so did ${report.node} ${at(report)}`);
    leaders.set(term, first);
  }
  return { count: leaders.size };
}

/** Only within one boot: a crash forgets the commit index, and whatever was not synced. */
function neverFalls(reports: readonly Report[], field: Counter, within?: Counter): Finding {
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

function committedEntriesStay(reports: readonly Report[]): Finding {
  const all = listing(reports, "commit", "last");
  const short = all.find((one) => read(one, "last") < read(one, "commit"));
  if (short === undefined) return { count: all.length };
  const log = `the log of ${short.node} ended at ${read(short, "last")} ${at(short)}`;
  return violated(short, `${log}, before its commit index ${read(short, "commit")}`);
}

/** One leader writes all entries of a term, so this holds across crashes and truncations. */
function logMatching(entries: readonly Entry[]): Finding {
  const firsts = new Map<string, Entry>();
  let count = 0;
  for (const entry of entries.filter(({ value }) => value !== undefined)) {
    const key = `${entry.index} ${entry.term}`;
    const first = firsts.get(key) ?? entry;
    firsts.set(key, first);
    if (first.node !== entry.node) count += 1;
    if (canonical(first.value) === canonical(entry.value)) continue;
    const stored = [first, entry].map((one) => `${one.node} stored ${quoted(one.value)} ${at(one)}`);
    return violated(entry, `as entry ${entry.index} of term ${entry.term}, ${stored.join(", and ")}`);
  }
  return { count };
}

const properties: readonly Property[] = [
  { name: "election safety", needs: "a leader's role, term", check: ({ reports }) => electionSafety(reports) },
  {
    name: "monotonic term",
    needs: "term, in two reports",
    check: ({ reports }) => neverFalls(listing(reports, "term"), "term"),
  },
  {
    name: "monotonic commit",
    needs: "commit, in two reports",
    check: ({ reports }) => neverFalls(listing(reports, "commit"), "commit"),
  },
  {
    name: "leader append-only",
    needs: "a leader's role, term, last, in two reports",
    check: ({ reports }) => neverFalls(listing(ofLeaders(reports), "term", "last"), "last", "term"),
  },
  { name: "leader completeness", needs: "role, term, commit, last", check: leaderCompleteness },
  { name: "commit within log", needs: "commit, last", check: ({ reports }) => committedEntriesStay(reports) },
  { name: "log matching", needs: "entries with values", check: ({ entries }) => logMatching(entries) },
];

/** Whether a later report of the same leadership has both the role and the term. */
function getsTerm(election: Report, reports: readonly Report[]): boolean {
  const own = reports.slice(reports.indexOf(election)).filter(({ node }) => node === election.node);
  const end = own.findIndex(({ boot, state }) => boot !== election.boot || state["role"] !== "leader");
  return listing(ofLeaders(end < 0 ? own : own.slice(0, end)), "term").length > 0;
}

/** The leaders that no property could see. */
function unseenLeaders({ reports }: Group): string[] {
  const roles = new Set(reports.flatMap(({ update }) => update["role"] ?? []));
  if (roles.size > 0 && !roles.has("leader"))
    return [
      `no instance reported the role "leader", only ${listOf([...roles].sort().slice(0, MAX_ROLES).map(quoted))}`,
    ];
  const count = electionsIn(reports).filter((one) => !lists(one, "term") && !getsTerm(one, reports)).length;
  return count === 0 ? [] : [`election safety skipped ${countOf(count, "leader")} whose report had no \`term\``];
}

function silentInstances({ instances, reports }: Group): string[] {
  const silent = instances.filter((name) => !reports.some(({ node }) => node === name));
  return reports.length === 0 || silent.length === 0 ? [] : [`${listOf(silent)} reported no \`state\` to check`];
}

/** Each service is one group. */
export function judgeRaft(groups: readonly Group[]): ExpectationResult {
  const results = properties.map((one) => ({ ...one, findings: groups.flatMap(one.check) }));
  const [first] = results
    .flatMap(({ name, findings }) => findings.flatMap(({ violation }) => (violation ? { name, ...violation } : [])))
    .sort((a, b) => a.report.atNs - b.report.atNs);
  if (first !== undefined) {
    const { event, atNs } = first.report;
    const detail = `“${first.name}” was violated: ${first.text}.`;
    return { name: RAFT, verdict: "fail", detail, symptom: first.name, event, atNs };
  }
  const held = results.filter(({ findings }) => findings.some(({ count }) => count > 0));
  const missing = results.filter((one) => !held.includes(one)).map(({ name, needs }) => `${name} (${needs})`);
  const lack = missing.length > 0 ? [`\`invariants: raft\` lacked the reports to check ${listOf(missing)}`] : [];
  const gap = [...groups.flatMap(silentInstances), ...lack, ...groups.flatMap(unseenLeaders)].join("; ");
  const examined = { count: groups.reduce((sum, { records }) => sum + records.length, 0), noun: "report" };
  if (held.length === 0) return { name: RAFT, verdict: "unknown", detail: `${gap}.`, examined };
  const detail = `In ${countOf(examined.count, "report")}, ${listOf(held.map(({ name }) => name))} held.`;
  const lacksEntries = groups.some(({ reports, entries }) => reports.length > 0 && entries.length === 0);
  const limit = lacksEntries && held.some(({ check }) => check === leaderCompleteness) ? ONLY_LENGTHS : "";
  return { name: RAFT, verdict: "pass", detail: detail + limit, examined, ...(gap !== "" && { warning: gap }) };
}
