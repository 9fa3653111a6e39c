/**
 * Turns a run's disruptions into lines of its timeline. A disruption is what clients or consumers saw between two
 * changes of the faults (`metrics/disruptions`). The report and the replay share this wording. A line has up to three
 * parts:
 *
 * 1. the symptom, such as "3 of 40 reads are stale";
 * 2. for unserved operations, the reason that the nodes' state showed;
 * 3. which faults it needs, if control runs were made: reruns that each leave out one fault.
 */
import { hasEffect } from "../faults/kinds.ts";
import type { Disruption } from "../metrics/disruptions/disruption.ts";
import type { FateNotes, FateRules } from "../metrics/fates/record.ts";
import type { LeaderGap } from "../metrics/leader-gap.ts";
import { floorsFor, lengthOf } from "../metrics/outages/outage.ts";
import { formatInstant } from "../text/times.ts";
import { byCount, countOf, formatCount, formatDuration, formatRatio } from "../text/units.ts";
import { causeText } from "./causes/words.ts";
import type { Fact } from "./facts/kinds.ts";
import { gapReason } from "./leader-gaps.ts";
import { faultNoun } from "./links.ts";
import type { Moment } from "./list/moment.ts";
import { errorsText, harmedIn, operations, unservedText, type Unserved } from "./unserved.ts";
import { listOf } from "./value.ts";

/** The fields of a run's result that the wording needs. */
export interface DisruptionFacts {
  readonly disruptions?: readonly Disruption[] | undefined;
  readonly faults: readonly {
    readonly name: string;
    readonly fault: string;
    readonly fromNs: number;
    readonly untilNs?: number | null;
    readonly nodes?: readonly string[];
    readonly isCutLink?: true;
  }[];
  readonly lowerBounds?: { readonly [metric: string]: unknown } | undefined;
  readonly fates?: ({ readonly rules: FateRules } & Partial<FateNotes>) | undefined;
  readonly understatesStaleness?: true;
  /** The error of all refusals in the run, if they have only one. */
  readonly refusalErrors?: readonly string[];
  readonly leaderGaps?: readonly LeaderGap[] | undefined;
  readonly facts?: readonly Fact[] | undefined;
  readonly work?: readonly unknown[] | undefined;
  /** Set for `--verbose` and the replay. */
  readonly hasDetails?: boolean;
}

type DisruptionOf<Type extends Disruption["type"]> = Extract<Disruption, { type: Type }>;

/** A busy consumer declines to dequeue. The balance of its work shows whether that is harm. */
export const isBusyConsumer = (operation: string, { work = [] }: Pick<DisruptionFacts, "work">): boolean =>
  operation === "dequeue" && work.length > 0;

/** The worst first. Undefined for services other than a store, and for a trace of 0.13 or earlier. */
export function disruptionMoments(facts: DisruptionFacts, isScript = false): Moment[] | undefined {
  if (facts.disruptions === undefined) return undefined;

  const shown = facts.disruptions.filter((disruption) => deservesLine(disruption, facts, isScript));
  shown.sort((a, b) => severityOf(b) - severityOf(a));
  return shown.map((disruption) => timelineItemOf(disruption, facts, isScript));
}

function deservesLine(disruption: Disruption, facts: DisruptionFacts, isScript: boolean): boolean {
  // Work that needs no fault to be late is a backlog, which the balance of the work shows.
  if (disruption.type === "work") return disruption.needs?.length !== 0;
  if (!isScript) return true;

  // A script shows each operation's result, so a line must add something to that.
  if (disruption.type === "unserved") return reasonOf(disruption, facts) !== undefined;
  return disruption.type === "lost" || disruption.type === "stale";
}

function timelineItemOf(disruption: Disruption, facts: DisruptionFacts, isScript: boolean): Moment {
  // Between the steps of a script nothing is sent, so the length of an outage says little.
  const described = isScript && disruption.type === "unserved" ? { ...disruption, outages: [] } : disruption;
  return {
    timeNs: disruption.fromNs,
    event: disruption.event,
    kind: "outage",
    isAtTime: true,
    isDetail: isDetail(disruption, facts),
    severity: severityOf(disruption),
    clause: clauseOf(disruption, facts),
    text: disruptionText(described, facts),
    effect: effectOf(disruption),
    ...outageStartNote(described),
  };
}

/** A disruption begins with a change of the faults, but its outage may have begun before that change. */
function outageStartNote(disruption: Disruption): Pick<Moment, "details"> {
  const outage = disruption.type === "unserved" ? disruption.outages[0] : undefined;
  if (outage === undefined || disruption.fromNs - outage.fromNs <= (outage.resolutionNs ?? 0)) return {};
  return { details: [`The outage began earlier, at ${formatInstant(outage.fromNs, [disruption.fromNs])}.`] };
}

/** Whether the default report leaves it out, because its summary says as much. */
function isDetail(disruption: Disruption, facts: DisruptionFacts): boolean {
  if (disruption.type === "stale") return disruption.isUsual === true;
  if (disruption.type === "served") return !disruption.dropsNothing;
  if (disruption.type !== "refused") return disruption.type === "work";
  return disruption.refusals?.every(({ operation }) => isBusyConsumer(operation, facts)) ?? false;
}

/** Lost writes come first, then outages by their length, then other unserved operations by their number. */
function severityOf(disruption: Disruption): number {
  if (disruption.type === "lost") return Number.MAX_SAFE_INTEGER;
  if (disruption.type === "unserved") return Math.max(harmedIn(disruption) + 1, ...disruption.outages.map(lengthOf));
  return disruption.type === "served" ? 0 : 1;
}

/** `harm` marks a disruption that is less than an outage. */
function effectOf(disruption: Disruption): Moment["effect"] {
  if (disruption.type === "served") return "served";
  const isOutage = disruption.type === "unserved" && disruption.outages.length > 0;
  return isOutage ? undefined : "harm";
}

/** A harm to a single operation can be appended to that operation's own line, in place of a separate one. */
function clauseOf(disruption: Disruption, facts: DisruptionFacts): string | undefined {
  if (disruption.type === "lost" && disruption.count === 1) return "; this write is later lost";
  if (disruption.type === "stale" && disruption.stale === 1) {
    return `: ${disruptionText({ ...disruption, reads: 1 }, facts)}`;
  }
  return undefined;
}

/** The whole line. Like every line of the timeline, it lacks the last full stop. */
export function disruptionText(disruption: Disruption, facts: DisruptionFacts): string {
  let text = symptomText(disruption, facts);

  // It follows as a clause, because it is a state of the cluster and need not hold for every operation.
  const reason = disruption.type === "unserved" ? reasonOf(disruption, facts) : undefined;
  if (reason !== undefined) text += `; ${asClause(reason)}`;

  return showsControlRuns(disruption, facts) ? `${text}. ${controlRunsText(disruption.needs!, facts)}` : text;
}

/** Without its last full stop. Its first word may be a name, which keeps its capital. */
const asClause = (sentences: string): string =>
  sentences
    .replace(/^(A|An|The|No|Too|Only|Its|All|Each|Every|There)(?= )/, (word) => word.toLowerCase())
    .replace(/\.$/, "");

// Part 1: the symptom.

function symptomText(disruption: Disruption, facts: DisruptionFacts): string {
  switch (disruption.type) {
    case "unserved":
      return unservedText(disruption, floorsFor(facts.fates?.rules.timeoutNs), facts.hasDetails, facts.facts);
    case "slower":
      return slowerText(disruption);
    case "stale":
      return staleText(disruption, facts);
    case "refused":
      return refusedText(disruption, facts);
    case "lost":
      return lostText(disruption);
    case "work":
      return lateWorkText(disruption);
    case "served":
      return servedText(disruption, facts);
  }
}

const untilText = ({ untilNs }: Disruption): string => `until ${formatInstant(untilNs)}`;

function slowerText({ medians }: DisruptionOf<"slower">): string {
  const phrases = medians.map(
    ({ operation, ns, beforeNs }) =>
      `the median ${operation} takes ${formatDuration(ns)} (before: ${formatDuration(beforeNs)})`,
  );
  return listOf(phrases);
}

function staleText(disruption: DisruptionOf<"stale">, facts: DisruptionFacts): string {
  const { stale, reads, ageNs } = disruption;
  const isCountLowerBound = facts.lowerBounds?.["staleness.share"] !== undefined;
  const isAgeLowerBound = isCountLowerBound || facts.understatesStaleness === true;
  const baseline = staleBaselineText(disruption, facts, isAgeLowerBound);

  if (reads === 1) {
    return `a stale read, ${formatDuration(ageNs)}${isAgeLowerBound ? " or more" : ""} behind${baseline}`;
  }

  const atLeast = isCountLowerBound ? "at least " : "";
  // The period runs from one stale read to another, so "2 of 2" would say nothing about their share.
  const staleReads = reads === 2 ? countOf(stale, "read") : `${formatCount(stale)} of ${countOf(reads, "read")}`;
  const share = `${staleReads} ${byCount(stale, "is", "are")} stale`;
  // If reads are stale without faults too, their number may be the same, and only their age differs.
  const showsAge = facts.hasDetails || Boolean(disruption.withoutFaults?.count);
  const age = showsAge ? `, ${staleAgeText(ageNs, isAgeLowerBound)}` : "";
  const until = hasUsualStaleReads(disruption) ? "" : `${untilText(disruption)}, `;
  return `${until}${atLeast}${share}${age}${baseline}`;
}

/** The last stale read may then be an ordinary one, which does not show when the fault's effect ended. */
const hasUsualStaleReads = ({ withoutFaults, isUsual, shareBefore }: DisruptionOf<"stale">): boolean =>
  withoutFaults === undefined ? isUsual === true || Boolean(shareBefore) : withoutFaults.count > 0;

/** How stale the reads are without faults, in parentheses. It can be empty. */
function staleBaselineText(
  disruption: DisruptionOf<"stale">,
  { hasDetails, lowerBounds }: DisruptionFacts,
  isBound: boolean,
): string {
  const { withoutFaults, isUsual, shareBefore, readsBefore } = disruption;
  if (withoutFaults?.count) {
    // Two lower bounds do not show which run had more stale reads.
    const count = lowerBounds?.["staleness.share"] === undefined ? `${formatCount(withoutFaults.count)}, ` : "";
    return ` (without faults: ${count}${staleAgeText(withoutFaults.ageNs, isBound)})`;
  }

  // The library makes no rerun, and traces of 0.16 and earlier do not have its count.
  if (withoutFaults === undefined && isUsual) return " (about the same without faults)";
  if (withoutFaults === undefined && shareBefore) return ` (before any fault: ${formatRatio(shareBefore)})`;
  return hasDetails && readsBefore ? ` (before any fault: 0 of ${formatCount(readsBefore)})` : "";
}

export const staleAgeText = (ageNs: number, isBound: boolean): string =>
  isBound ? `some by ${formatDuration(ageNs)} or more` : `by up to ${formatDuration(ageNs)}`;

function refusedText(disruption: DisruptionOf<"refused">, { refusalErrors = [] }: DisruptionFacts): string {
  // Traces of 0.14 have only the total.
  const byOperation = disruption.refusals ?? [{ ...disruption, operation: "operation" }];
  const shares = byOperation.map(
    ({ operation, refused, sent }) => `${formatCount(refused)} of ${operations(sent, operation)}`,
  );
  const verb = byCount(disruption.refused, "is", "are");
  const text = `${listOf(shares)} ${verb} refused${errorsText(refusalErrors)}`;
  return disruption.untilNs > disruption.fromNs ? `${untilText(disruption)}, ${text}` : text;
}

function lostText(disruption: DisruptionOf<"lost">): string {
  const { nodes, count } = disruption;
  const acknowledger = nodes.length === 1 ? nodes[0]! : "the cluster";
  const text = `${acknowledger} acknowledges ${countOf(count, "write")} that ${byCount(count, "is", "are")} later lost`;
  return count > 1 ? `${untilText(disruption)}, ${text}` : text;
}

function lateWorkText({ count, noun, verb, slowestNs }: DisruptionOf<"work">): string {
  const presentTense = verb.replace(/^were\b/, byCount(count, "is", "are"));
  return `${countOf(count, noun)} ${presentTense} late, after up to ${formatDuration(slowestNs)}`;
}

function servedText({ dropsNothing, fromNs, sent, slowestNs }: DisruptionOf<"served">, facts: DisruptionFacts): string {
  if (dropsNothing) {
    const isPartition = facts.faults.some((fault) => fault.fromNs === fromNs && hasEffect(fault.fault, "partition"));
    const links = isPartition ? "the partition" : "these links (`nodes` leaves out those of clients)";
    return `no message crosses ${links}`;
  }

  const completions = byCount(sent, "operation completes in", `${formatCount(sent)} operations complete, each within`);
  return `the next ${completions} ${formatDuration(slowestNs)}`;
}

// Part 2: the reason.

/** Full sentences: what the nodes' state showed while the operations waited. The protocol's own reasons come first. */
function reasonOf(
  disruption: Unserved,
  { leaderGaps = [], fates, hasDetails = false }: DisruptionFacts,
): string | undefined {
  const { declared, reason, cause, fromNs, untilNs, slowestNs } = disruption;
  if (declared === undefined) return reason?.type === "declared" && !reason.isExample ? reason.text : undefined;

  // A reason that few of the operations met would read as the reason for all.
  const [mostCommon] = declared;
  if (mostCommon !== undefined && mostCommon.count > harmedIn(disruption) / 2) return mostCommon.text;

  const waiting = { fromNs, untilNs: Math.max(untilNs, fromNs + slowestNs) };
  const leaderGap = gapReason(leaderGaps, waiting, floorsFor(fates?.rules.timeoutNs).partialNs, hasDetails);
  if (leaderGap !== undefined) return leaderGap;

  return hasDetails && cause?.type === "slow" ? causeText(cause, true) : undefined;
}

// Part 3: the control runs.

/** The default report mentions control runs only if they rule out an active fault, or in a script. */
function showsControlRuns(
  { needs, type, fromNs }: Disruption,
  { faults, fates, hasDetails }: DisruptionFacts,
): boolean {
  if (needs === undefined) return false;
  if (needs.length === 0) return type === "unserved" && hasDetails === true;
  if (hasDetails || fates?.rules.isScript) return true;

  return faults.some((fault, position) => {
    const wasActive = fault.fromNs <= fromNs && fromNs < (fault.untilNs ?? Infinity);
    return wasActive && !needs.includes(position);
  });
}

/** `needs` has positions in `faults`. */
function controlRunsText(needs: readonly number[], { faults }: DisruptionFacts): string {
  if (needs.length === 0) return "Removing any one fault does not prevent this";
  return `Reruns show that this needs ${listOf(needs.map((position) => faultText(position, faults)))}`;
}

/** Such as "the crash", and its time. Its nodes are added if another fault has the same name and time. */
function faultText(position: number, faults: DisruptionFacts["faults"]): string {
  const { name, fault: kind, fromNs, nodes = [], isCutLink } = faults[position]!;
  const title = name === kind ? `the ${faultNoun(kind, isCutLink)}` : `“${name}”`;

  const namesakes = faults.filter((other) => other.name === name && other.fromNs === fromNs);
  const where = namesakes.length > 1 && nodes.length > 0 ? ` on ${listOf(nodes)}` : "";
  return `${title}${where} at ${formatInstant(fromNs)}`;
}
