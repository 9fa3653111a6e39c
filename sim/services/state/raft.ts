/**
 * `invariants: raft`: the safety properties that reported state and entries show (Ongaro and Ousterhout, Figure 3).
 * A property reads only the reports that list all its fields. Otherwise a leader that reports a new term, and then its
 * new role, would seem to have led that term.
 */
import { countOf, formatInstant, listOf } from "../../explain/index.ts";
import type { ExpectationResult } from "../../scenario/outcome/result.ts";
import { RAFT } from "../../scenario/services/state.ts";
import type { NoteOf } from "../verdict/facts.ts";
import { canonical, quoted } from "./agree.ts";
import type { Report } from "./reports.ts";

type Entry = NoteOf<"entry">;
type Counter = "term" | "commit" | "last";

interface Finding {
  /** How many reports or pairs of them it examined. */
  readonly count: number;
  readonly violation?: { readonly report: Report | Entry; readonly text: string };
}

interface Property {
  readonly name: string;
  /** What a program must report for it. */
  readonly needs: string;
  /** What a pass does not show. */
  readonly limit?: string;
  check(reports: readonly Report[], entries: readonly Entry[]): Finding;
}

const read = ({ update }: Report, field: Counter): number => update[field] as number;
const at = ({ atNs }: Report | Entry): string => `at ${formatInstant(atNs)}`;
const listing = (reports: readonly Report[], ...fields: Counter[]): Report[] =>
  reports.filter(({ update }) => fields.every((field) => typeof update[field] === "number"));
const ofLeaders = (reports: readonly Report[]): Report[] => reports.filter(({ update }) => update["role"] === "leader");
const violated = (report: Report | Entry, text: string): Finding => ({ count: 1, violation: { report, text } });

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

/**
 * The term by which a report's commit index was committed. The reporter's own term can be older than the entry's: a
 * re-elected leader of hashicorp/raft may send new entries from the replication thread of its earlier term.
 */
function commitTerms(entries: readonly Entry[]): (report: Report) => number {
  const stored = new Map<string, Entry[]>();
  for (const entry of entries) {
    const key = `${entry.node} ${entry.index}`;
    stored.set(key, [...(stored.get(key) ?? []), entry]);
  }
  return (report) => {
    const entry = stored.get(`${report.node} ${read(report, "commit")}`)?.findLast(({ atNs }) => atNs <= report.atNs);
    return Math.max(read(report, "term"), entry?.term ?? 0);
  };
}

/** A stale leader may lack what a later term has committed, so only earlier terms count. */
function leaderCompleteness(reports: readonly Report[], entries: readonly Entry[]): Finding {
  const highest = new Map<number, Report>();
  const termOf = commitTerms(entries);
  for (const report of listing(reports, "term", "commit")) {
    const known = highest.get(termOf(report));
    if (known === undefined || read(report, "commit") > read(known, "commit")) highest.set(termOf(report), report);
  }
  const leaders = highest.size === 0 ? [] : listing(ofLeaders(reports), "term", "last");
  for (const leader of leaders)
    for (const [term, other] of highest) {
      if (term >= read(leader, "term") || read(other, "commit") <= read(leader, "last")) continue;
      const led = `${leader.node} led term ${read(leader, "term")} ${at(leader)} with its log ending at ${read(leader, "last")}`;
      const committed = `${other.node} committed index ${read(other, "commit")} in term ${term} ${at(other)}`;
      return violated(other.atNs > leader.atNs ? other : leader, `${led}, but ${committed}`);
    }
  return { count: leaders.length };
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
  { name: "election safety", needs: "a leader's role, term", check: electionSafety },
  { name: "monotonic term", needs: "term", check: (all) => neverFalls(listing(all, "term"), "term") },
  { name: "monotonic commit", needs: "commit", check: (all) => neverFalls(listing(all, "commit"), "commit") },
  {
    name: "leader append-only",
    needs: "role, term, last",
    check: (all) => neverFalls(listing(ofLeaders(all), "term", "last"), "last", "term"),
  },
  {
    name: "leader completeness",
    needs: "role, term, commit, last",
    limit: "Completeness compares only the logs' lengths; `agree` can compare applied entries.",
    check: leaderCompleteness,
  },
  { name: "commit within log", needs: "commit, last", check: committedEntriesStay },
  { name: "log matching", needs: "entries with values", check: (_, entries) => logMatching(entries) },
];

/** Each service is one group. */
export function judgeRaft(
  groups: readonly { reports: readonly Report[]; entries: readonly Entry[] }[],
): ExpectationResult {
  const results = properties.map((one) => ({
    ...one,
    findings: groups.map(({ reports, entries }) => one.check(reports, entries)),
  }));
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
  const gap = `\`invariants: raft\` lacked the reports to check ${listOf(missing)}`;
  const count = groups.reduce((sum, { reports, entries }) => sum + reports.length + entries.length, 0);
  const examined = { count, noun: "report" };
  if (held.length === 0) return { name: RAFT, verdict: "unknown", detail: `${gap}.`, examined };
  const detail = `In ${countOf(examined.count, "report")}, ${listOf(held.map(({ name }) => name))} held.`;
  const limits = held.map(({ limit }) => (limit === undefined ? "" : ` ${limit}`)).join("");
  const warning = missing.length > 0 && { warning: gap };
  return { name: RAFT, verdict: "pass", detail: detail + limits, examined, ...warning };
}
