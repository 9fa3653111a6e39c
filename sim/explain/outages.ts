/**
 * Wording for outages, shared by the report, the post-mortem and the replay.
 *
 * An outage's `scope` says what was not served: `all` operations, `writes`, `reads`, those of a `client`, or `some`
 * share of them. Its symptom is the phrase for that, such as "no write succeeds". An outage is *uniform* if the symptom
 * lasted throughout, and the text otherwise calls it a disruption. `silenceNs` is the longest time within a partial
 * outage in which no operation at all succeeded.
 *
 * A fact is a finding in the report's summary, whose first sentence is the headline. `longestNs` is the longest stretch
 * of an outage in which its symptom lasted without a break.
 */
import { lengthOf, overlapOf, type Outage } from "../metrics/outages/outage.ts";
import { formatInstant } from "../text/times.ts";
import { byCount, countOf, formatCount, formatDuration } from "../text/units.ts";
import type { Fact } from "./facts/kinds.ts";
import { listOf } from "./value.ts";

type Tense = "present" | "past";

/** The summary's fact about the run's longest outage of this scope, if that outage overlaps `period`. */
export function outageFactIn(
  period: Pick<Outage, "fromNs" | "untilNs">,
  scope: Outage["scope"],
  facts: readonly Fact[] = [],
) {
  for (const fact of facts) {
    if (fact.kind !== "outage" || fact.scope !== scope || fact.fromNs === undefined) continue;
    const span = { fromNs: fact.fromNs, untilNs: fact.fromNs + fact.lengthNs };
    if (overlapOf(span, period) > 0) return { ...fact, ...span };
  }
  return undefined;
}

/**
 * Gives an outage the length that the headline states, so that a reader does not see two lengths for it. They differ
 * because a listed outage starts with the first operation that was not served, and the headline's metric,
 * `unavailable.longest`, with the last success before that.
 */
export function withStatedLength(outage: Outage, facts: readonly Fact[] | undefined): Outage {
  const totalFact = outage.silenceNs === undefined ? undefined : outageFactIn(outage, "all", facts);
  const stated = { ...outage, ...(totalFact && { silenceNs: totalFact.lengthNs }) };

  const fact = outageFactIn(outage, outage.scope, facts);
  if (fact === undefined) return stated;
  const period = isUniform(outage) && { fromNs: fact.fromNs, untilNs: fact.untilNs };
  return { ...stated, ...period, longestNs: fact.lengthNs };
}

/** `no write succeeds`, `2 clients complete no operation` */
export function outageSymptom(
  { scope, clients = 1, share = 1, isOnlyDelay }: Outage,
  tense: Tense = "present",
): string {
  const isPast = tense === "past";
  if (scope === "some") {
    const operations = `${Math.round(share * 100)}% of operations`;
    if (isOnlyDelay) return `${operations} ${isPast ? "were" : "are"} delayed`;
    return `${operations} ${isPast ? "failed or were too slow" : "fail or are too slow"}`;
  }
  if (scope === "client") {
    if (clients === 1) return `one client ${isPast ? "completed" : "completes"} no operation`;
    return `${clients} clients ${isPast ? "completed" : "complete"} no operation`;
  }

  // oxlint-disable-next-line id-denylist -- `all` is the stored name of a scope.
  const noun = { all: "operation", writes: "write", reads: "read" }[scope];
  return `no ${noun} ${isPast ? "succeeded" : "succeeds"}`;
}

/** Whether the symptom lasted without a break for at least 95% of the outage. */
const isUniform = (outage: Outage): boolean => outage.longestNs >= 0.95 * lengthOf(outage);

/** `no write succeeded after 2.000s`, for an outage that never ended. */
export function openOutageText(outage: Outage): string {
  const symptom = outageSymptom(outage, "past");
  const start = formatInstant(outage.fromNs);

  // The last few operations succeeded, but too few to show a recovery.
  if (outage.servedLast !== undefined) {
    return `${symptom} for ${formatDuration(outage.longestNs)} after ${start}${endingText(outage)}`;
  }
  if (outage.scope === "some" || isUniform(outage)) return `${symptom} after ${start}`;
  return `${symptom} for up to ${formatDuration(outage.longestNs)} at a time after ${start}`;
}

/** `no write succeeds for 2m`, or `disruption of 53s: no operation succeeds for up to 1.6s at a time` */
export function outageText(outage: Outage, tense: Tense = "present"): string {
  const { scope, longestNs, clients = 1 } = outage;
  const length = formatDuration(lengthOf(outage));
  const symptom = outageSymptom(outage, tense);
  const ending = endingText(outage);
  const place = placeText(outage);
  const silence = innerSilenceText(outage, tense);
  if (isUniform(outage)) return `${symptom} for ${clients > 1 ? "up to " : ""}${length}${place}${ending}${silence}`;

  const longest = formatDuration(longestNs);
  const duration = scope === "some" ? longest : `up to ${longest} at a time`;
  return `disruption of ${length}${ending}: ${symptom} for ${duration}${place}${silence}`;
}

/** `no write succeeds for 2m`: only the longest stretch of the symptom, without the disruption's total length. */
export function silenceText(outage: Outage): string {
  const longest = formatDuration(outage.longestNs);
  const length = isUniform(outage) && (outage.clients ?? 1) === 1 ? longest : `up to ${longest} at a time`;
  return `${outageSymptom(outage)} for ${length}${endingText(outage)}${innerSilenceText(outage, "present")}`;
}

/** A clause on an outage that lasted until the end. Empty for one that ended. */
function endingText({ isOpen, isOnlyDelay, servedLast }: Outage): string {
  if (!isOpen) return "";
  if (servedLast !== undefined) {
    return `, recovery unconfirmed (the last ${servedLast === 1 ? "one" : servedLast} succeeded)`;
  }
  return isOnlyDelay ? ", until the workload's end" : ", without recovery";
}

/** A clause on the time in which a partial outage was total, which its symptom alone would hide. */
function innerSilenceText(outage: Outage, tense: Tense): string {
  if (outage.silenceNs === undefined) return "";
  const symptom = outageSymptom({ ...outage, scope: "all" }, tense);
  return `, including ${formatDuration(outage.silenceNs)} in which ${symptom}`;
}

const MOST_PLACES = 4;
const MIN_REASON_SHARE = 0.5;

/** ` (partitions orders-0 and orders-2)` */
function placeText({ place }: Outage): string {
  if (place === undefined) return "";
  const { type, names } = place;
  const shown = names.length <= MOST_PLACES ? names : [...names.slice(0, 3), `${names.length - 3} more`];
  const noun = `${type}${byCount(names.length, "", "s")}`;
  const prefixes = {
    node: "those first sent to",
    zone: `clients in ${noun}`,
    client: noun,
    key: noun,
    partition: noun,
  };
  return ` (${prefixes[type]} ${listOf(shown)})`;
}

/** The outage's reason, in full sentences. Undefined unless one reason applies to more than half of the outage. */
const reasonText = ({ reason }: Outage): string | undefined =>
  reason !== undefined && reason.share > MIN_REASON_SHARE ? reason.text : undefined;

/** {@link outageText}, followed by its reason. */
export function explainedOutageText(outage: Outage): string {
  const reason = reasonText(outage);
  return reason === undefined ? outageText(outage) : `${outageText(outage)}. ${reason.replace(/\.$/, "")}`;
}

/** The first argument, a metric's name as in `relapseText`, is not used. */
export const delaysText = (_: string, { downNs, workloadNs }: { downNs: number; workloadNs: number }): string =>
  `operations were delayed for ${formatDuration(downNs)} of a ${formatDuration(workloadNs)} workload`;

/** For an outage that returned after the metric had counted a recovery. */
export const relapseText = (
  metric: string,
  { unserved, sent, fromNs, untilNs }: Record<"unserved" | "sent" | "fromNs" | "untilNs", number>,
): string =>
  `${metric} ended at ${formatInstant(fromNs)}, and ${formatCount(unserved)} of the ${countOf(sent, "operation")} ` +
  `sent from then until ${formatInstant(untilNs)} failed or ${byCount(unserved, "was", "were")} too slow`;
