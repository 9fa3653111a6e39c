/**
 * Leader completeness (§5.4): a leader has every entry that an earlier term committed. This does not rebuild the logs,
 * because a crash or a snapshot changes a log without a report. By log matching, it is enough to know where each term's
 * entries start, and which entry they follow.
 *
 * Each check compares evidence about one term with the commits of earlier terms: the length of its leader's log, the
 * index of its first entry, the entry before that one, and the entries that it committed.
 * For example, if term 2 committed index 7, the first entry of term 3 must have an index of at least 8.
 *
 * A `Report` is an update of an instance's state, and an `Entry` says that it stored a log entry. `last` is the index
 * at which its log ends. A finding's `count` is the number of comparisons that held.
 */
import { at, listing, lists, ofLeaders, read, violated, type Finding } from "./property.ts";
import type { Entry, Group, Report } from "./reports.ts";

/** A commit index that an instance reported. */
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

/** A commit's kind is its term and its entry's term. Among commits of one kind, only the highest index matters. */
const kindOf = ({ term, entry }: Commit): string => `${term} ${entry?.term}`;

/** The commits that raise the highest index of their kind, in order. */
function commitsIn({ records }: Group): Commit[] {
  const stored = new Map<string, Entry>();
  const latest = new Map<string, Report>();
  const newestTerms = new Map<string, number>();
  const highest = new Map<string, number>();
  const commits: Commit[] = [];

  for (const record of records) {
    const newestTerm = newestTerms.get(record.node) ?? 0;
    if (record.type === "entry") {
      stored.set(`${bootOf(record)} ${record.index}`, record);
      newestTerms.set(record.node, Math.max(newestTerm, record.term));
    } else if (lists(record, "term", "commit")) {
      // An instance counts as being in the newest term that it has stored an entry of: a re-elected leader of
      // hashicorp/raft may send new entries from the replication thread of its earlier term.
      const term = Math.max(read(record, "term"), newestTerm);
      const index = read(record, "commit");
      const entry = stored.get(`${bootOf(record)} ${index}`);
      const before = latest.get(bootOf(record));

      // The stored entry is the committed one if it is of the current term, or this leader has just committed it.
      const isOwnCommit = leads(before, term) && leads(record, term) && index > read(before as Report, "commit");
      const isKnown = entry !== undefined && (entry.term === term || isOwnCommit);
      const commit = { report: record, index, term, entry: isKnown ? entry : undefined };
      latest.set(bootOf(record), record);

      if (index <= (highest.get(kindOf(commit)) ?? -1)) continue;
      highest.set(kindOf(commit), index);
      commits.push(commit);
    }
  }
  return commits;
}

function startsIn({ entries }: Group): Starts {
  const starts = new Map<number, Entry>();
  for (const entry of entries) {
    if (entry.index < (starts.get(entry.term)?.index ?? Infinity)) starts.set(entry.term, entry);
  }
  return starts;
}

/**
 * The term boundaries that the logs show. Invariant: `tails` has the last entry that each boot stored. It is in doubt
 * once a snapshot may have replaced it: the boot has reported one, committed up to that index, or discarded it.
 */
function linksIn({ records }: Group): Link[] {
  const tails = new Map<string, { readonly previous: Entry; isInDoubt: boolean }>();
  const commits = new Map<string, unknown>();
  const links: Link[] = [];
  for (const record of records) {
    const tail = tails.get(bootOf(record));
    if (record.type === "entry") {
      const startsTerm = tail?.previous.index === record.index - 1 && tail.previous.term < record.term;
      if (startsTerm) links.push({ ...tail, next: record });
      tails.set(bootOf(record), { previous: record, isInDoubt: false });
      continue;
    }

    const { commit, first } = record.state;
    const index = tail?.previous.index ?? Infinity;
    const isNewlyCommitted = commit !== commits.get(bootOf(record)) && Number(commit) >= index;
    const isDiscarded = Number(first) > index;
    if (tail !== undefined) tail.isInDoubt ||= isNewlyCommitted || isDiscarded || record.changes.includes("snapshot");
    commits.set(bootOf(record), commit);
  }
  return links;
}

/** A violation in which `evidence` contradicts a commit. It is placed at the later of the two. */
function lostCommitViolation(evidence: Report | Entry, text: string, { report, index, term, entry }: Commit): Finding {
  const what = entry === undefined || entry.term === term ? `index ${index}` : `entry ${index} of term ${entry.term}`;
  const committed = `${report.node} committed ${what} in term ${term} ${at(report)}`;
  return violated(report.atNs > evidence.atNs ? report : evidence, `${text}, but ${committed}`);
}

/** A leader's log must reach every index that an earlier term committed. */
function checkLength(leader: Report, earlier: readonly Commit[]): Finding {
  const lost = earlier.find(({ index }) => index > read(leader, "last"));
  if (lost === undefined) return { count: 1 };
  const led = `${leader.node} led term ${read(leader, "term")} ${at(leader)}`;
  return lostCommitViolation(leader, `${led} with its log ending at ${read(leader, "last")}`, lost);
}

/** Says that an entry's term began. A follower may be the first to show what its leader wrote. */
function termStartText({ node, term }: Entry, { reports }: Group): string {
  const leader = ofLeaders(reports).find(({ state }) => state["term"] === term)?.node;
  const source = leader === node ? "" : ` (as ${node}'s log shows)`;
  return `${leader ?? "the leader"} began term ${term}${source}`;
}

/** A term's first entry must come after every index that an earlier term committed. */
function checkStart(start: Entry, earlier: readonly Commit[], group: Group): Finding {
  const lost = earlier.find(({ index }) => index > 0 && index >= start.index);
  if (lost === undefined) return { count: 1 };

  const isOffByOne =
    group.entries.some(({ index }) => index === 0) &&
    listing(group.reports, "last").some((report) => group.entries.every(({ index }) => index < read(report, "last")));
  const hint = isOffByOne ? " (do entries count from 0, and `commit` from 1?)" : "";
  return lostCommitViolation(
    start,
    `${termStartText(start, group)} by writing index ${start.index} ${at(start)}${hint}`,
    lost,
  );
}

/** Whether no log can have both entries. Terms never decrease along a log, and a term's entries are contiguous. */
function conflicts(a: Entry, b: Entry, starts: Starts): boolean {
  const [older, newer] = a.term < b.term ? [a, b] : [b, a];
  return older.term < newer.term && (starts.get(newer.term) as Entry).index <= older.index;
}

/**
 * A committed entry must not conflict with one that an earlier term committed. This catches a leader that has appended
 * nothing and commits its stale entries, as in Figure 8.
 */
function checkCommit({ report, entry, term }: Commit, starts: Starts, earlier: readonly Commit[]): Finding {
  if (entry === undefined) return { count: 0 };
  const lost = earlier.find((commit) => commit.entry && conflicts(entry, commit.entry, starts));
  if (lost === undefined) return { count: 0 };
  const text = `${report.node} committed entry ${entry.index} of term ${entry.term} in term ${term} ${at(report)}`;
  return lostCommitViolation(report, `${text} on a different branch of the log`, lost);
}

/**
 * The entry before a term's first one ended its leader's log, so that log must contain every earlier commit.
 * It is skipped if every link is in doubt, or the links disagree about that entry's term.
 */
function checkLinks(links: readonly Link[], starts: Starts, earlier: readonly Commit[], group: Group): Finding {
  const link = links.find(({ isInDoubt }) => !isInDoubt);
  if (link === undefined || links.some(({ previous }) => previous.term !== link.previous.term)) return { count: 0 };

  const { previous, next } = link;
  const from = (starts.get(previous.term) as Entry).index;
  const lost = earlier.find(({ entry }) => entry && (previous.term < entry.term || conflicts(previous, entry, starts)));
  if (lost === undefined) return { count: 1 };
  const log = `a log whose entries from ${from} to ${previous.index} are of term ${previous.term}`;
  return lostCommitViolation(next, `${termStartText(next, group)} ${at(next)} with ${log}`, lost);
}

export function leaderCompleteness(group: Group): Finding[] {
  const commits = commitsIn(group);
  if (commits.length === 0) return [];

  // A stale leader may lack what a later term has committed.
  const commitsBefore = (term: number): Commit[] => commits.filter((commit) => commit.term < term);
  const starts = startsIn(group);
  const links = linksIn(group);
  const linksTo = ({ index, term }: Entry) => links.filter(({ next }) => next.term === term && next.index === index);
  // A leader's log is shortest in its first report. Reversing makes that the one that stays in the map.
  const leaders = new Map(
    listing(ofLeaders(group.reports), "term", "last")
      .reverse()
      .map((report) => [read(report, "term"), report]),
  );
  const highest = new Map(commits.map((commit) => [kindOf(commit), commit]));

  return [
    ...[...leaders].map(([term, leader]) => checkLength(leader, commitsBefore(term))),
    ...[...starts].flatMap(([term, start]) => [
      checkStart(start, commitsBefore(term), group),
      checkLinks(linksTo(start), starts, commitsBefore(term), group),
    ]),
    ...[...highest.values()].map((commit) => checkCommit(commit, starts, commitsBefore(commit.term))),
  ];
}
