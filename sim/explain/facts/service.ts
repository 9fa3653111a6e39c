/**
 * The facts about operations and work that were not served, or served late: their figures and their wording. A
 * `…Clause` function gives the bare finding, and a `…Text` function the full wording with its context.
 *
 * A fact is one finding in a run's summary, such as "3 of 200 writes timed out, while n1 was down". `Share` is its
 * `count` out of a total (`of`), and `state` is what was wrong with the cluster at the time.
 */
import type { Utilization } from "../../metrics/utilization.ts";
import { formatInstant } from "../../text/times.ts";
import { byCount, countOf, formatCount, formatDuration } from "../../text/units.ts";
import { operations } from "../unserved.ts";
import { resourceName } from "../utilization.ts";
import type { Share } from "./data.ts";
import { qualifierText, stateText, were, type ClusterState, type Qualifier } from "./state.ts";

/** Periods in which operations waited, and none of the scope succeeded. The figures are those of the longest. */
export interface Outages {
  readonly count: number;
  readonly scope: "all" | "writes" | "reads";
  /** Traces of 0.16 lack it. */
  readonly fromNs?: number;
  readonly lengthNs: number;
  /** The outage never ended. */
  readonly isOpen?: true;
  /** The cluster's state early in the outage, which starts at the last success and so may start just before a fault. */
  readonly state?: ClusterState;
}

export function outageClause({ scope, lengthNs, isOpen }: Outages): string {
  // oxlint-disable-next-line id-denylist -- `all` is the stored name of a scope.
  const noun = { all: "operation", writes: "write", reads: "read" }[scope];
  return `no ${noun} succeeded for ${isOpen ? "the last " : ""}${formatDuration(lengthNs)}`;
}

export function outagesText(fact: Outages): string {
  const periods = fact.scope === "all" ? "outages" : "such periods";
  const among = fact.count > 1 ? ` (the longest of ${fact.count} ${periods})` : "";
  return outageClause(fact) + among + stateText(fact.state, "initially");
}

export interface Operations extends Share {
  /** The operations' name, if they all have the same. `of` then counts only the operations with that name. */
  readonly operation?: string;
  readonly state?: ClusterState;
  readonly qualifier?: Qualifier;
}

const shareText = ({ count, of, operation = "operation" }: Operations): string =>
  `${formatCount(count)} of ${operations(of, operation)}`;

const contextText = ({ state, qualifier }: Operations): string => stateText(state) + qualifierText(qualifier);

export const unfinishedClause = (fact: Operations): string =>
  `${shareText(fact)} ${were(fact.count)} still waiting at the end`;

export const unfinishedText = (fact: Operations): string => unfinishedClause(fact) + contextText(fact);

export interface Failures extends Operations {
  /** Set if all had this outcome. */
  readonly outcome?: "failed" | "timedOut";
}

export function failedClause(fact: Failures): string {
  const verb = { failed: "failed", timedOut: "timed out", mixed: "did not succeed" }[fact.outcome ?? "mixed"];
  return `${shareText(fact)} ${verb}`;
}

export const failedText = (fact: Failures): string => failedClause(fact) + contextText(fact);

export interface Refusals extends Operations {
  readonly error: string;
  /** The protocol's sentence for the error. */
  readonly meaning?: string;
}

export function refusedText(fact: Refusals): string {
  const meaning = fact.meaning ? `. ${fact.meaning.replace(/\.$/, "")}` : "";
  return `${shareText(fact)} ${were(fact.count)} refused (${fact.error})${meaning}`;
}

export interface SlowOperations extends Operations {
  readonly slowestNs: number;
}

export const slowClause = (fact: SlowOperations): string => `${shareText(fact)} ${were(fact.count)} slow`;

export const slowText = (fact: SlowOperations): string =>
  `${slowClause(fact)} (up to ${formatDuration(fact.slowestNs)})${contextText(fact)}`;

/** A period in which one operation's median latency was `ns` instead of `beforeNs`. */
export interface Slowdown {
  /** The operations of this name in that period. */
  readonly count: number;
  readonly operation: string;
  readonly ns: number;
  readonly beforeNs: number;
  readonly state?: ClusterState;
}

export const slowerText = ({ operation, ns, beforeNs, state }: Slowdown): string =>
  `the median ${operation} took ${formatDuration(ns)} instead of ${formatDuration(beforeNs)}${stateText(state, "mostly")}`;

export interface LateWork {
  readonly count: number;
  readonly noun: string;
  readonly verb: string;
  readonly slowestNs: number;
}

export const lateText = ({ count, noun, verb, slowestNs }: LateWork): string =>
  `${countOf(count, noun)} ${verb.replace(/^were\b/, were(count))} late, after up to ${formatDuration(slowestNs)}`;

export interface Saturation extends Pick<Utilization, "resource" | "of"> {
  /** The number of saturated periods. The times are those of the longest. */
  readonly count: number;
  readonly fromNs: number;
  readonly untilNs: number;
}

export const saturatedText = (fact: Saturation): string =>
  `${resourceName(fact)} was saturated from ${formatInstant(fact.fromNs)} to ${formatInstant(fact.untilNs)}` +
  (fact.count > 1 ? ` (the longest of ${fact.count} periods)` : "");

export interface Completions {
  readonly count: number;
  readonly slowestNs: number;
  /** The run could not tell a stale read from a fresh one. */
  readonly isUnmeasured?: true;
}

/** The report's totals count the operations. They include those in flight at the end, so a count here would differ. */
export const completedText = ({ count, slowestNs, isUnmeasured }: Completions): string =>
  `${byCount(count, "An operation completed, in", "Operations completed, each within")} ${formatDuration(slowestNs)}` +
  (isUnmeasured ? ". Stale reads were not measured" : "");
