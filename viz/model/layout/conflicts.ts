/**
 * Finds the log entries to mark as conflicting: those that differ from the committed entry at their position, or from
 * the newest leader's. The entry that most nodes have may still be the one that is overwritten: see Raft's Figure 8.
 *
 * `variants` numbers the distinct entries at one position from 0: for the entries A, A, B it gives 0, 0, 1. A `Span` is
 * a period in which a node has one role and term, and its `from` is an event number.
 */
import type { Span } from "../narrative/story.ts";
import type { Run } from "../run.ts";
import type { OpenField } from "../wire.ts";
import { termOf, variants } from "./entries.ts";
import { isLeading } from "./roles.ts";

export interface Leader {
  readonly node: number;
  /** -1 if the protocol shows none. */
  readonly term: number;
}

/** Whether the node became a leader in this span. One that restarts or resumes with its old role and term did not. */
const isPromotion = ({ role, term }: Span, before: Span | undefined): boolean =>
  isLeading(role) && (before?.role !== role || before.term !== term);

/** The periods in which a node became the leader of the log in this field. */
function leadersOf({ story, partitionLeaders }: Run, field: string): (Leader & { readonly from: number })[] {
  // In a protocol that is composed of parts, a field is named `part/field`, and each part has its own leaders.
  const isLogOfPart = field.includes("/");
  if (isLogOfPart) return story.partLeaders.filter(({ part }) => field.startsWith(`${part}/`));

  const promotions = story.spans.flatMap((spans) => spans.filter((span, at) => isPromotion(span, spans[at - 1])));
  const ofPartition = partitionLeaders.filter(({ label }) => label.split(", ").includes(field));
  return [...promotions, ...ofPartition.map((span) => ({ ...span, term: -1 }))];
}

/** The leader of the highest term so far, even if it has since crashed or stepped down. */
export function newestLeader(run: Run, field: string, event: number): Leader | undefined {
  const earlier = leadersOf(run, field).filter(({ from }) => from <= event);
  return earlier.sort((a, b) => a.term - b.term || a.from - b.from).at(-1);
}

export interface LogRows {
  /** Each node's log. */
  readonly of: readonly OpenField[];
  /** The position of the first entry in each of them. */
  readonly top: number;
  /** The position at which the logs diverge, if they do. */
  readonly parting: number | undefined;
}

/**
 * By node: whether its entry differs from the one that was committed first, which has the lowest term. Undefined if no
 * node considers its entry here committed. `commits` has each node's commit index.
 */
export function conflictsWithCommitted(
  position: number,
  entries: readonly unknown[],
  commits: readonly unknown[],
): boolean[] | undefined {
  const committers = [...entries.keys()].filter((node) => entries[node] != null && Number(commits[node]) > position);
  const [first] = committers.sort((a, b) => termOf(entries[a]) - termOf(entries[b]));
  if (first === undefined) return undefined;

  const variant = variants(entries.map((entry) => entry ?? undefined));
  return entries.map((entry, node) => entry != null && variant[node] !== variant[first]);
}

/**
 * By node: whether its entry at this position conflicts with the leader's log. Without a leader's entry to compare
 * with, no entry is preferred, and all are marked if any two disagree.
 */
export function conflictsAt(position: number, { of, top, parting }: LogRows, leader: Leader | undefined): boolean[] {
  const entries = of.map((log) => {
    if (log.type !== "log") return undefined;
    return log.entries[position - top] ?? undefined;
  });
  const variant = variants(entries);
  const leaderLog = leader && of[leader.node];

  return entries.map((entry, node) => {
    if (entry === undefined) return false;
    if (leader !== undefined && entries[leader.node] !== undefined) return variant[node] !== variant[leader.node];

    const isPastLeaderLog = leader !== undefined && leaderLog?.type === "log" && position >= leaderLog.length;
    if (!isPastLeaderLog) return variant.some((variantNumber) => variantNumber > 0);

    // The leader's log ends before this position. It will overwrite an entry here that has a lower term than its own.
    // Without terms, every entry from the point of divergence on is marked.
    const hasTerms = termOf(entry) >= 0 && leader.term >= 0;
    return hasTerms ? termOf(entry) < leader.term : position >= (parting ?? Infinity);
  });
}
