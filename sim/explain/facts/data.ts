/** The facts about harm to data: their figures and their wording. */
import { byCount, countOf, formatCount } from "../../text/units.ts";
import { lossClause, type LossFigures } from "../copies.ts";
import { staleAgeText } from "../disruptions.ts";
import { countedIn } from "../free-text.ts";
import { namesOf, qualifierText, stateText, were, type ClusterState, type Qualifier } from "./state.ts";

export interface LostWrites {
  readonly count: number;
  /** The most common way, if the replicas' states show it. */
  readonly loss?: LossFigures;
  /** When they were acknowledged. */
  readonly state?: ClusterState;
  /** Only each key's last write could be checked. */
  readonly isLowerBound?: true;
}

export const lostClause = ({ count, isLowerBound }: LostWrites): string =>
  `${isLowerBound ? "at least " : ""}${countOf(count, "acknowledged write")} ${were(count)} lost`;

export function lostText(fact: LostWrites): string {
  const { count, loss, state, isLowerBound } = fact;
  const lost = lostClause(fact) + (isLowerBound ? " (only each key's last write is checked)" : "");
  if (loss !== undefined) {
    const writes = loss.count < count ? `${formatCount(loss.count)} of them` : byCount(count, "it", "them");
    return `${lost}: ${lossClause(loss, writes)}`;
  }
  if (state === undefined || state.count !== undefined) return lost;
  return `${lost}. ${count === 1 ? "It was" : "They were"} acknowledged${stateText(state).slice(1)}`;
}

export interface Share {
  readonly count: number;
  readonly of: number;
}

export const appliedTwiceText = ({ count, of }: Share): string =>
  `${formatCount(count)} of ${countOf(of, "update")} ${were(count)} applied twice`;

export const differingText = ({
  count,
  nodes,
}: {
  readonly count: number;
  readonly nodes: readonly string[];
}): string => `${namesOf(nodes, {}, "replica")} ${were(count)} still behind at the end`;

export interface StaleReads extends Share {
  readonly ageNs: number;
  /** A read may have missed more than its value shows. */
  readonly isLowerBound?: true;
  /** A rerun without faults is about as stale. */
  readonly isUsual?: true;
  /** The figures of that rerun, if it had stale reads. Traces of 0.16 lack them. */
  readonly withoutFaults?: { readonly count: number; readonly ageNs: number };
  /** For a store, which gets no rerun: the same figures for the reads that were sent before the first fault. */
  readonly beforeFaults?: Share;
  readonly state?: ClusterState;
  readonly qualifier?: Qualifier;
}

const ageText = ({ ageNs, isLowerBound }: StaleReads): string => staleAgeText(ageNs, isLowerBound === true);

const atLeast = ({ isLowerBound }: StaleReads): string => (isLowerBound ? "at least " : "");

/** Where reads are stale without faults too, a lower bound or a smaller count says nothing. */
function statesOnlyAge({ count, isLowerBound, withoutFaults }: StaleReads): boolean {
  return withoutFaults !== undefined && (isLowerBound === true || count < withoutFaults.count);
}

/** Their age decides whether they qualify a pass, so the verdict has it too. */
export function staleClause(fact: StaleReads): string {
  if (statesOnlyAge(fact)) return `reads were stale, ${ageText(fact)}`;
  return `${atLeast(fact)}${countOf(fact.count, "read")} ${were(fact.count)} stale, ${ageText(fact)}`;
}

export function staleText(fact: StaleReads): string {
  const { count, of, isUsual, withoutFaults, beforeFaults, state, qualifier } = fact;
  const reads = `${atLeast(fact)}${formatCount(count)} of ${countOf(of, "read")} ${were(count)} stale`;
  const context = stateText(state) + qualifierText(qualifier);
  if (beforeFaults !== undefined) {
    const earlier = `${formatCount(beforeFaults.count)} of ${formatCount(beforeFaults.of)}`;
    return `${reads}, ${ageText(fact)}${context}. Before any fault: ${earlier}`;
  }
  if (withoutFaults === undefined) {
    return `${reads}${isUsual ? " (about the same without faults)" : ""}, ${ageText(fact)}${context}`;
  }

  const usualAge = ageText({ ...fact, ...withoutFaults });
  if (statesOnlyAge(fact)) {
    return `${staleClause(fact)}${stateText(state, "mostly")}${qualifierText(qualifier)}. Without faults: ${usualAge}`;
  }
  return `${reads}, ${ageText(fact)}${context}. Without faults: ${formatCount(withoutFaults.count)}, ${usualAge}`;
}

interface Staleness {
  readonly staleReadsRule?: string;
  readonly staleReadsAllowed?: string;
  readonly metrics: { readonly [name: string]: number | null };
}

/** For `--verbose`: what the settings do not guarantee. Undefined if the run had stale reads, which say more. */
export function staleReadsText({ staleReadsRule, staleReadsAllowed, metrics }: Staleness): string | undefined {
  const clause = staleReadsRule ?? staleReadsAllowed;
  return clause && !metrics["staleness.share"] ? `stale reads are possible (${clause})` : undefined;
}

/** Events that the protocol declares to be harm. */
export interface DeclaredHarm {
  readonly count: number;
  readonly metric: string;
  /** The protocol's description of the metric. */
  readonly summary?: string | undefined;
}

export function declaredClause({ count, metric, summary = "" }: DeclaredHarm): string {
  const { things, that } = countedIn(summary) ?? {};
  if (that !== undefined && count > 1) return `${formatCount(count)} ${things} ${that}`;
  return `\`${metric}.count\` was ${formatCount(count)}`;
}

/** If the clause has only the metric's name, this adds what the metric counts. */
export function declaredText(fact: DeclaredHarm): string {
  const { things, that } = countedIn(fact.summary ?? "") ?? {};
  const clause = declaredClause(fact);
  if (things === undefined) return clause;
  if (that === undefined) return `${clause} (${things})`;
  return fact.count > 1 ? clause : `${clause} (${things} that ${that})`;
}

export interface OverwrittenWrites {
  readonly count: number;
  /** The count in a rerun without faults, unless that is 0. */
  readonly withoutFaults?: number;
}

export function overwrittenText({ count, withoutFaults }: OverwrittenWrites): string {
  const replaced = `${countOf(count, "write")} ${were(count)} replaced by later writes`;
  const usual = withoutFaults === undefined ? "" : `. Without faults: ${formatCount(withoutFaults)}`;
  return `${replaced} that had not seen ${byCount(count, "it", "them")}${usual}`;
}

export const siblingsText = ({ count }: { readonly count: number }): string =>
  `a read returned up to ${formatCount(count)} concurrent values`;
