/**
 * Grades a run's alerts against its outages and faults. An outage is caught if an alert fired because of it. Otherwise it
 * is missed, unless a rule was still pending or could not fire here. An alert that belongs to no outage is a false alarm.
 *
 * An *episode* is one activation of an alert: it becomes pending, may fire, and may resolve. `Credit` decides whether
 * an episode fired because of a fault or outage, by comparing it with the same run without faults.
 */
import { maxOf } from "../../data/sum.ts";
import { Credit, overlaps, type Circumstances, type Span } from "./credit.ts";
import type { Disruption, Symptom } from "./impact.ts";
import type { Episode } from "./rules.ts";

export interface FiredAlert {
  readonly name: string;
  readonly labels: { readonly [name: string]: string };
  readonly summary?: string | undefined;
  readonly pendingNs: number;
  readonly firedNs: number;
  /** Null if it was still firing at the end of the run. */
  readonly resolvedNs: number | null;
  /** It belongs to no outage. */
  readonly isFalseAlarm: boolean;
  /** It also fires in the same run without faults. */
  readonly firesWithoutFaults?: true | undefined;
}

/** The first alert for an outage or fault, and how long after the start it fired: 0 if it was firing already. */
export interface Detection {
  readonly alert: string;
  readonly afterNs: number;
}

export interface GradedOutage {
  readonly fromNs: number;
  readonly untilNs: number;
  readonly event: number;
  readonly symptoms: readonly Symptom[];
  /** Null if no alert caught it. */
  readonly detection: Detection | null;
  /** For a missed outage: a rule that became pending, but did not stay so for its `for`. */
  readonly pending?: string | undefined;
  /** For a missed outage: a rule that was firing, but would have fired without the outage's fault too. */
  readonly unrelated?: string | undefined;
  /** For a missed outage: a rule that fired only because the system recovered. */
  readonly onRecovery?: string | undefined;
  /** Set if it is neither caught nor missed: the rules that might have caught it, and why that is unknown. */
  readonly unknown?:
    | { readonly reason: "cannot fire" | "still pending"; readonly rules: readonly string[] }
    | undefined;
}

/** An alerting rule that cannot fire in this run. */
export interface BlindRule {
  readonly name: string;
  /** The metrics or series that it reads and the run does not have. */
  readonly lacks: readonly string[];
  /** For a rule that was skipped: what is not supported. */
  readonly unsupported?: string | undefined;
}

export interface GradedFault {
  /** Its position in the result's `faults`. */
  readonly fault: number;
  readonly fromNs: number;
  readonly detection: Detection | null;
}

export interface AlertGrades {
  readonly scrapeIntervalNs: number;
  readonly minOutageNs: number;
  /** The names of the alerting rules. */
  readonly rules: readonly string[];
  /** How many alerting rules can fire, and those that cannot. Results of older releases lack both. */
  readonly canFire?: number | undefined;
  readonly blind?: readonly BlindRule[] | undefined;
  /** What ranges and offsets find before the run, if some rule has any. */
  readonly before?: "steady" | "empty" | undefined;
  readonly fired: readonly FiredAlert[];
  readonly outages: readonly GradedOutage[];
  readonly faults: readonly GradedFault[];
}

export interface FaultSpan extends Span {
  readonly fault: number;
}

export interface Observed extends Circumstances {
  readonly episodes: readonly Episode[];
  readonly outages: readonly Disruption[];
  readonly faults: readonly FaultSpan[];
  /** The names of the rules that cannot fire, but might have caught this outage in production. */
  mightCatch(outage: Span): readonly string[];
  /** Whether the alert would not have started if the outage had gone on. */
  needsRecovery(episode: Episode, outage: Span): boolean;
}

const MS = 1_000_000;
/** An outage starts with its first failed operation, which can have been in flight when the fault began. */
const IN_FLIGHT_NS = 1_000 * MS;

export const isMissed = ({ detection, unknown }: GradedOutage): boolean => detection === null && unknown === undefined;

interface Firing {
  readonly episode: Episode;
  readonly atNs: number;
}

const detectionOf = (firing: Firing | undefined, { fromNs }: Span): Detection | null =>
  firing === undefined ? null : { alert: firing.episode.rule.name, afterNs: Math.max(0, firing.atNs - fromNs) };

export function grade(observed: Observed): Pick<AlertGrades, "fired" | "outages" | "faults"> {
  const { episodes, outages, faults } = observed;
  const credit = new Credit(observed);
  const fired = episodes.filter(({ firedMs }) => firedMs !== null).sort((a, b) => a.firedMs! - b.firedMs!);
  const firingsFor = (span: Span, isOutage: boolean): Firing[] =>
    fired
      .flatMap((episode) => {
        const atNs = credit.firedFor(episode, span, isOutage);
        return atNs === undefined ? [] : { episode, atNs };
      })
      .sort((a, b) => a.atNs - b.atNs);

  // The episodes that fired for some outage, and those of them that count as catching one.
  const related = new Set<Episode>();
  const catching = new Set<Episode>();

  const gradeOutage = (outage: Disruption): GradedOutage => {
    const firings = firingsFor(outage, /* isOutage */ true);
    const faultStartNs = triggerNs(outage, faults);
    // An alert counts if it fired after the outage's fault began. So does one that caught an earlier outage and is
    // still firing, because that incident is still open.
    const caused = firings.filter(({ episode, atNs }) => atNs >= faultStartNs || catching.has(episode));
    // Skip the alerts that fired only because the system recovered. That test is slow, so stop at the first real one.
    const first = caused.findIndex(({ episode }) => !observed.needsRecovery(episode, outage));
    const detections = first < 0 ? [] : caused.slice(first);

    for (const { episode } of firings) related.add(episode);
    for (const { episode } of detections) catching.add(episode);
    return {
      ...outage,
      detection: detectionOf(detections[0], outage),
      ...(detections.length === 0 && whyUncaught(outage, observed, credit, caused[0]?.episode.rule.name)),
    };
  };

  const gradeFault = ({ fault, fromNs, untilNs }: FaultSpan): GradedFault => {
    // An outage can outlast the fault that caused it.
    const outlasting = outages.find((outage) => outage.fromNs <= untilNs && outage.untilNs > untilNs);
    const span = { fromNs, untilNs: outlasting?.untilNs ?? untilNs };
    const firings = firingsFor(span, /* isOutage */ false);
    // An alert that fired before the fault counts only if it caught an outage.
    const first = firings.find(({ atNs }) => atNs >= fromNs) ?? firings.find(({ episode }) => catching.has(episode));
    return { fault, fromNs, detection: detectionOf(first, span) };
  };

  // Outages are graded first, because that fills `related` and `catching`.
  const graded = outages.map(gradeOutage);
  return {
    fired: fired.map((episode) => firedAlert(episode, !related.has(episode), credit.occursAnyway(episode))),
    outages: graded,
    faults: faults.map(gradeFault),
  };
}

/**
 * The start of the last fault that was active when the outage began, but no later than the outage's start. 0 without
 * such a fault. An alert that fired earlier was not caused by it.
 */
function triggerNs({ fromNs }: Span, faults: readonly Span[]): number {
  const active = faults.filter((fault) => overlaps(fault, { fromNs, untilNs: fromNs + IN_FLIGHT_NS }));
  const lastNs = maxOf(active, (fault) => fault.fromNs, 0);
  return Math.min(lastNs, fromNs);
}

/**
 * Why no alert caught an outage, as fields of its grade. `onRecovery`: a rule that fired only because of the
 * recovery.
 */
function whyUncaught(
  outage: Span,
  observed: Observed,
  credit: Credit,
  onRecovery: string | undefined,
): Pick<GradedOutage, "pending" | "unrelated" | "onRecovery" | "unknown"> {
  const near = observed.episodes.filter((episode) => credit.isNear(episode, outage));
  const pending = near.filter((episode) => episode.firedMs === null && !credit.occursAnyway(episode));
  const undecided = [...new Set(pending.filter(({ resolvedMs }) => resolvedMs === null).map(({ rule }) => rule.name))];
  if (undecided.length > 0) return { unknown: { reason: "still pending", rules: undecided } };

  const rules = observed.mightCatch(outage);
  const unrelated = near.find(({ firedMs }) => firedMs !== null)?.rule.name;
  return {
    ...(pending[0] !== undefined && { pending: pending[0].rule.name }),
    ...(onRecovery !== undefined && { onRecovery }),
    ...(onRecovery === undefined && unrelated !== undefined && { unrelated }),
    ...(rules.length > 0 && { unknown: { reason: "cannot fire", rules } }),
  };
}

function firedAlert(
  { rule, labels, summary, pendingMs, firedMs, resolvedMs }: Episode,
  isFalseAlarm: boolean,
  firesWithoutFaults: boolean,
): FiredAlert {
  return {
    name: rule.name,
    labels: Object.fromEntries(labels),
    ...(summary !== undefined && { summary }),
    pendingNs: pendingMs * MS,
    firedNs: firedMs! * MS,
    resolvedNs: resolvedMs === null ? null : resolvedMs * MS,
    isFalseAlarm,
    ...(firesWithoutFaults && { firesWithoutFaults }),
  };
}
