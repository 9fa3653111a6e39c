/**
 * Wording for why no leader was elected. A gap is a period without a working leader. It consists of phases, each with
 * one cause: no quorum, no candidate, elections without a winner, or a reason that the protocol declares.
 *
 * For example: "n1 went down. The first candidate, n2, waited for its “election” timer. Then n2 took over."
 */
import type { GapPhase, LeaderGap } from "../metrics/leader-gap.ts";
import { lengthOf, overlapOf } from "../metrics/outages/outage.ts";
import { formatInstant } from "../text/times.ts";
import { byCount, countOf, formatDuration } from "../text/units.ts";
import { listOf } from "./value.ts";

const MOST_EXPLAINED = 3;
const MOST_CANDIDATES = 4;
/** A phase that takes a smaller share of its gap is not mentioned. */
const MIN_SHARE = 0.03;

const LOSSES = {
  down: "went down",
  paused: "was paused",
  partitioned: "lost contact with its quorum",
  steppedDown: "stepped down",
} as const;

type Period = Pick<LeaderGap, "fromNs" | "untilNs">;

const longestFirst = <Item extends Period>(periods: readonly Item[]): Item[] =>
  periods.toSorted((a, b) => lengthOf(b) - lengthOf(a));

/** `part` names the component of the system that has this leader. It is "" for the protocol's own leader. */
const leaderOf = ({ part }: LeaderGap): string => (part === "" ? "leader" : `leader of ${part}`);

/** The few longest gaps, in order of time. */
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

/** The whole gap in full sentences: how the leader was lost, the cause of each phase, and which node led next. */
export function gapText(gap: LeaderGap): string {
  const { lost, successor, phases } = gap;
  const mainPhases = phases.filter((phase) => lengthOf(phase) >= MIN_SHARE * lengthOf(gap));
  const phaseTexts = mainPhases.map((phase, index) =>
    index === 0 ? causeText(phase) : `From ${formatInstant(phase.fromNs)}: ${causeText(phase)}`,
  );

  const opening = lost && `${lost.node} ${LOSSES[lost.how]}.`;
  const verb = successor === lost?.node ? "led again" : "took over";
  const ending = successor !== undefined && `Then ${successor} ${verb}.`;
  return [opening, ...phaseTexts, ending].filter(Boolean).join(" ");
}

/**
 * Explains why operations waited during `period`. Undefined unless a gap of the protocol's own leader covers more
 * than half of the period, and lasts at least `minGapNs`. The cause is taken from the phase that overlaps the
 * period most. A brief report (`hasDetails` is false) gets a text only if the protocol declares that cause.
 */
export function gapReason(
  gaps: readonly LeaderGap[],
  period: Period,
  minGapNs: number,
  hasDetails = true,
): string | undefined {
  const gap = gaps.find((candidate) => candidate.part === "" && 2 * overlapOf(candidate, period) > lengthOf(period));
  if (gap === undefined || lengthOf(gap) < minGapNs) return undefined;

  const [phase] = gap.phases.toSorted((a, b) => overlapOf(b, period) - overlapOf(a, period));
  if (!hasDetails && phase?.cause.type !== "declared") return undefined;

  const fact = gap.isOpen ? "No leader is elected." : `There is no working leader until ${formatInstant(gap.untilNs)}.`;
  // Split and denied votes are left out: they are often only a symptom, for example of a stalled disk.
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
      if (cause.timer !== undefined) {
        return `The first candidate, ${cause.node}, waited for its “${cause.timer}” timer.`;
      }
      return `No node that could win was a candidate${cause.node === undefined ? "" : `, until ${cause.node} became one`}.`;
    case "elections":
      return electionsText(cause);
  }
}

/**
 * What prevented an election, as a detail for one step of an explanation: a missing quorum, split or denied votes,
 * or a declared reason. Waiting for a candidate is left out. Returns full sentences, or "".
 */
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

  const sentences: string[] = [];
  if (candidates.length > 0) {
    const attempts = started > 0 ? `started ${countOf(started, "candidacy", "candidacies")}` : "requested votes";
    sentences.push(`${named(candidates)} ${attempts}.`);
  } else if (deniedPreVotes > 0) sentences.push("No node got past the pre-vote.");

  if (splitTerms > 0) {
    sentences.push(`The vote was split between several candidates in ${countOf(splitTerms, "term")}.`);
  }
  if (staleLogs > 0) {
    const logsWere = staleCandidates.length > 1 ? "logs were" : "log was";
    sentences.push(`${were(staleLogs, "vote")} denied to ${stale}, whose ${logsWere} stale.`);
  }
  if (deniedPreVotes > 0) {
    sentences.push(`${were(deniedPreVotes, "pre-vote")} denied, by voters with a newer log or a recent leader.`);
  }
  return sentences.join(" ");
}
