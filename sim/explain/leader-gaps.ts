/** Wording for why no leader was elected. */
import type { GapPhase, LeaderGap } from "../metrics/leader-gap.ts";
import { lengthOf, overlapOf } from "../metrics/outages/outage.ts";
import { formatInstant } from "../text/times.ts";
import { byCount, countOf, formatDuration } from "../text/units.ts";
import { listOf } from "./value.ts";

const MOST_EXPLAINED = 3;
const MOST_CANDIDATES = 4;
/** A phase with a smaller share of its gap explains nothing. */
const MIN_SHARE = 0.03;

const LOSSES = {
  down: "went down",
  paused: "was paused",
  partitioned: "lost contact with its quorum",
  steppedDown: "stepped down",
} as const;

type Period = Pick<LeaderGap, "fromNs" | "untilNs">;

const longestFirst = <One extends Period>(periods: readonly One[]): One[] =>
  periods.toSorted((a, b) => lengthOf(b) - lengthOf(a));
const leaderOf = ({ part }: LeaderGap): string => (part === "" ? "leader" : `leader of ${part}`);

/** The longest, in order of time. */
export const mainGaps = (gaps: readonly LeaderGap[] = []): LeaderGap[] =>
  longestFirst(gaps)
    .slice(0, MOST_EXPLAINED)
    .sort((a, b) => a.fromNs - b.fromNs);

export function gapTitle(gap: LeaderGap): string {
  const until = gap.isOpen ? "the end" : formatInstant(gap.untilNs);
  return `Why no ${leaderOf(gap)} was elected from ${formatInstant(gap.fromNs)} to ${until}`;
}

/** A few words, for the figure. */
export function gapLabel(gap: LeaderGap): string {
  const { cause } = longestFirst(gap.phases)[0]!;
  const wait = "timer" in cause && cause.timer !== undefined ? ": waiting for a timeout" : ": no candidate";
  const why = { declared: "", noQuorum: ": no quorum", noCandidate: wait, elections: ": no winner" }[cause.type];
  return `no new ${leaderOf(gap)} for ${formatDuration(lengthOf(gap))}${why}`;
}

/** Full sentences. */
export function gapText(gap: LeaderGap): string {
  const { lost, successor, phases } = gap;
  const shown = phases.filter((phase) => lengthOf(phase) >= MIN_SHARE * lengthOf(gap));
  const ending = successor === lost?.node ? "led again" : "took over";
  return [
    lost && `${lost.node} ${LOSSES[lost.how]}.`,
    ...shown.map((phase, at) => `${at > 0 ? `From ${formatInstant(phase.fromNs)}: ` : ""}${causeText(phase)}`),
    successor !== undefined && `Then ${successor} ${ending}.`,
  ]
    .filter(Boolean)
    .join(" ");
}

/** Why operations waited during this period, if a long gap covers most of it. Without details, only a declared reason. */
export function gapReason(
  gaps: readonly LeaderGap[],
  period: Period,
  leastNs: number,
  hasDetails = true,
): string | undefined {
  const gap = gaps.find((one) => one.part === "" && 2 * overlapOf(one, period) > lengthOf(period));
  if (gap === undefined || lengthOf(gap) < leastNs) return undefined;
  const [phase] = gap.phases.toSorted((a, b) => overlapOf(b, period) - overlapOf(a, period));
  if (!hasDetails && phase?.cause.type !== "declared") return undefined;
  const fact = gap.isOpen ? "No leader is elected." : `There is no working leader until ${formatInstant(gap.untilNs)}.`;
  // Split and denied votes are as often a symptom, such as of a stalled disk.
  return phase === undefined || phase.cause.type === "elections" ? fact : `${fact} ${causeText(phase)}`;
}

function causeText({ cause }: GapPhase): string {
  switch (cause.type) {
    case "declared":
      return cause.text;
    case "noQuorum": {
      const { largest, needed, voters } = cause;
      if (voters === 0) return "No voter was running.";
      const quorum = needed === Math.floor(voters / 2) + 1 ? "majority" : "quorum";
      return `No ${quorum} was reachable. It takes ${needed} of ${voters} voters, and no node reached more than ${largest}.`;
    }
    case "noCandidate":
      if (cause.timer !== undefined)
        return `The first candidate, ${cause.node}, waited for its “${cause.timer}” timer.`;
      return `No node that could win was a candidate${cause.node === undefined ? "" : `, until ${cause.node} became one`}.`;
    case "elections":
      return electionsText(cause);
  }
}

/** What the steps around it do not show: all but the waits for a candidate. Full sentences, or "". */
export const gapObstacles = (gap: LeaderGap): string =>
  gap.phases
    .filter((phase) => phase.cause.type !== "noCandidate" && lengthOf(phase) >= MIN_SHARE * lengthOf(gap))
    .filter(({ cause }) => cause.type !== "elections" || cause.splitTerms + cause.staleLogs + cause.deniedPreVotes > 0)
    .map(causeText)
    .join(" ");

function electionsText(cause: Extract<GapPhase["cause"], { readonly type: "elections" }>): string {
  const { candidates, started, splitTerms, staleLogs, staleCandidates = [], deniedPreVotes } = cause;
  const named = (nodes: readonly string[]): string =>
    nodes.length > MOST_CANDIDATES ? countOf(nodes.length, "node") : listOf(nodes);
  const stale = staleCandidates.length === 0 ? "a candidate" : named(staleCandidates);
  const were = (count: number, noun: string): string => `${countOf(count, noun)} ${byCount(count, "was", "were")}`;
  const attempts = started > 0 ? `started ${countOf(started, "candidacy", "candidacies")}` : "requested votes";
  return [
    candidates.length === 0
      ? deniedPreVotes > 0 && "No node got past the pre-vote."
      : `${named(candidates)} ${attempts}.`,
    splitTerms > 0 && `The vote was split between several candidates in ${countOf(splitTerms, "term")}.`,
    staleLogs > 0 &&
      `${were(staleLogs, "vote")} denied to ${stale}, whose ${staleCandidates.length > 1 ? "logs were" : "log was"} stale.`,
    deniedPreVotes > 0 && `${were(deniedPreVotes, "pre-vote")} denied, by voters with a newer log or a recent leader.`,
  ]
    .filter(Boolean)
    .join(" ");
}
