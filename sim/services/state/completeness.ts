/**
 * Leader completeness (§5.4): a leader has every entry that an earlier term committed. A crash or a snapshot changes a
 * log without a report, so this rebuilds no logs. By log matching, it is enough to know where each term's entries
 * start, and which entry they follow.
 */
import { at, listing, lists, ofLeaders, read, violated, type Finding } from "./property.ts";
import type { Entry, Group, Report } from "./reports.ts";

interface Commit {
  readonly report: Report;
  readonly index: number;
  /** It was committed in this term or an earlier one. */
  readonly term: number;
  /** The entry at `index`, if no snapshot can have replaced it. */
  readonly entry: Entry | undefined;
}

/** One instance stored `next` right after `previous`, which has another term. */
interface Link {
  readonly previous: Entry;
  readonly next: Entry;
  /** A snapshot that ends at `previous` may have replaced it in between. */
  readonly isInDoubt: boolean;
}

/** The first entry of each term. */
type Starts = ReadonlyMap<number, Entry>;

const bootOf = ({ node, boot }: Report | Entry): string => `${node} ${boot}`;
const leads = (report: Report | undefined, term: number): boolean =>
  report?.state["role"] === "leader" && report.state["term"] === term;

const kindOf = ({ term, entry }: Commit): string => `${term} ${entry?.term}`;

/** Those that raise the highest index of their kind, in order. */
function commitsIn({ records }: Group): Commit[] {
  const [stored, latest, newestTerms] = [
    new Map<string, Entry>(),
    new Map<string, Report>(),
    new Map<string, number>(),
  ];
  const highest = new Map<string, number>();
  const commits: Commit[] = [];
  for (const one of records) {
    const newestTerm = newestTerms.get(one.node) ?? 0;
    if (one.type === "entry") {
      stored.set(`${bootOf(one)} ${one.index}`, one);
      newestTerms.set(one.node, Math.max(newestTerm, one.term));
    } else if (lists(one, "term", "commit")) {
      // A re-elected leader of hashicorp/raft may send new entries from the replication thread of its earlier term.
      const [index, term] = [read(one, "commit"), Math.max(read(one, "term"), newestTerm)];
      const [entry, before] = [stored.get(`${bootOf(one)} ${index}`), latest.get(bootOf(one))];
      const isOwnCommit = leads(before, term) && leads(one, term) && index > read(before as Report, "commit");
      const isKnown = entry !== undefined && (entry.term === term || isOwnCommit);
      const commit = { report: one, index, term, entry: isKnown ? entry : undefined };
      latest.set(bootOf(one), one);
      if (index <= (highest.get(kindOf(commit)) ?? -1)) continue;
      highest.set(kindOf(commit), index);
      commits.push(commit);
    }
  }
  return commits;
}

function startsIn({ entries }: Group): Starts {
  const starts = new Map<number, Entry>();
  for (const one of entries) if (one.index < (starts.get(one.term)?.index ?? Infinity)) starts.set(one.term, one);
  return starts;
}

function linksIn({ records }: Group): Link[] {
  const tails = new Map<string, { readonly previous: Entry; isInDoubt: boolean }>();
  const commits = new Map<string, unknown>();
  const links: Link[] = [];
  for (const one of records) {
    const tail = tails.get(bootOf(one));
    if (one.type === "entry") {
      if (tail?.previous.index === one.index - 1 && tail.previous.term < one.term) links.push({ ...tail, next: one });
      tails.set(bootOf(one), { previous: one, isInDoubt: false });
      continue;
    }
    const [{ commit, first }, index] = [one.state, tail?.previous.index ?? Infinity];
    const hasPassed = (commit !== commits.get(bootOf(one)) && Number(commit) >= index) || Number(first) > index;
    if (tail !== undefined) tail.isInDoubt ||= hasPassed || one.changes.includes("snapshot");
    commits.set(bootOf(one), commit);
  }
  return links;
}

function lacking(evidence: Report | Entry, text: string, { report, index, term, entry }: Commit): Finding {
  const what = entry === undefined || entry.term === term ? `index ${index}` : `entry ${index} of term ${entry.term}`;
  const committed = `${report.node} committed ${what} in term ${term} ${at(report)}`;
  return violated(report.atNs > evidence.atNs ? report : evidence, `${text}, but ${committed}`);
}

function checkLength(leader: Report, earlier: readonly Commit[]): Finding {
  const lost = earlier.find(({ index }) => index > read(leader, "last"));
  if (lost === undefined) return { count: 1 };
  const led = `${leader.node} led term ${read(leader, "term")} ${at(leader)}`;
  return lacking(leader, `${led} with its log ending at ${read(leader, "last")}`, lost);
}

/** A follower may be the first to show what its leader wrote. */
function began({ node, term }: Entry, { reports }: Group): string {
  const leader = ofLeaders(reports).find(({ state }) => state["term"] === term)?.node;
  const source = leader === node ? "" : ` (as ${node}'s log shows)`;
  return `${leader ?? "the leader"} began term ${term}${source}`;
}

function checkStart(start: Entry, earlier: readonly Commit[], group: Group): Finding {
  const lost = earlier.find(({ index }) => index > 0 && index >= start.index);
  if (lost === undefined) return { count: 1 };
  const isOffByOne =
    group.entries.some(({ index }) => index === 0) &&
    listing(group.reports, "last").some((one) => group.entries.every(({ index }) => index < read(one, "last")));
  const hint = isOffByOne ? " (do entries count from 0, and `commit` from 1?)" : "";
  return lacking(start, `${began(start, group)} by writing index ${start.index} ${at(start)}${hint}`, lost);
}

/** Whether no log has both. Terms never fall along a log, and a term's entries have no gap. */
function conflicts(a: Entry, b: Entry, starts: Starts): boolean {
  const [older, newer] = a.term < b.term ? [a, b] : [b, a];
  return older.term < newer.term && (starts.get(newer.term) as Entry).index <= older.index;
}

/** A leader that has appended nothing can still commit its stale entries, as in Figure 8. */
function checkCommit({ report, entry, term }: Commit, starts: Starts, earlier: readonly Commit[]): Finding {
  const lost = entry && earlier.find((one) => one.entry && conflicts(entry, one.entry, starts));
  if (lost === undefined || entry === undefined) return { count: 0 };
  const text = `${report.node} committed entry ${entry.index} of term ${entry.term} in term ${term} ${at(report)}`;
  return lacking(report, `${text} on a different branch of the log`, lost);
}

function checkLinks(links: readonly Link[], starts: Starts, earlier: readonly Commit[], group: Group): Finding {
  const link = links.find(({ isInDoubt }) => !isInDoubt);
  if (link === undefined || links.some(({ previous }) => previous.term !== link.previous.term)) return { count: 0 };
  const { previous, next } = link;
  const from = (starts.get(previous.term) as Entry).index;
  const lost = earlier.find(({ entry }) => entry && (previous.term < entry.term || conflicts(previous, entry, starts)));
  if (lost === undefined) return { count: 1 };
  const log = `a log whose entries from ${from} to ${previous.index} are of term ${previous.term}`;
  return lacking(next, `${began(next, group)} ${at(next)} with ${log}`, lost);
}

export function leaderCompleteness(group: Group): Finding[] {
  const commits = commitsIn(group);
  if (commits.length === 0) return [];
  // A stale leader may lack what a later term has committed.
  const before = (term: number): Commit[] => commits.filter((one) => one.term < term);
  const [starts, links] = [startsIn(group), linksIn(group)];
  const linksTo = ({ index, term }: Entry) => links.filter(({ next }) => next.term === term && next.index === index);
  // A leader's log is shortest in its first report.
  const leaders = new Map(
    listing(ofLeaders(group.reports), "term", "last")
      .reverse()
      .map((one) => [read(one, "term"), one]),
  );
  const highest = new Map(commits.map((one) => [kindOf(one), one]));
  return [
    ...[...leaders].map(([term, one]) => checkLength(one, before(term))),
    ...[...starts].flatMap(([term, one]) => [
      checkStart(one, before(term), group),
      checkLinks(linksTo(one), starts, before(term), group),
    ]),
    ...[...highest.values()].map((one) => checkCommit(one, starts, before(one.term))),
  ];
}
