/**
 * Decides which alerts a fault or an outage caused.
 *
 * An *episode* is one activation of an alert: it becomes pending, may fire, and may resolve. The *control* is the same
 * run without faults. An episode's *twins* are the control's episodes with the same rule and labels.
 *
 * An alert is not attributed to a fault while a twin that fires is active. If it fires from 10 s to 60 s, and its twin
 * from 10 s to 30 s, it counts for a fault from 20 s to 50 s as having fired at 30 s. The exception is an outage that
 * the control has too.
 *
 * Episodes have times in milliseconds, and spans in nanoseconds.
 */
import { addTo } from "../../data/maps.ts";
import { minOf } from "../../data/sum.ts";
import { seriesKey } from "../series/labels.ts";
import type { Episode, Rule } from "./rules.ts";
import type { Timing } from "./timing.ts";

/** The period of a fault or an outage. */
export interface Span {
  readonly fromNs: number;
  readonly untilNs: number;
}

/** The same scenario and seed without faults. */
export interface Control {
  readonly episodes: readonly Episode[];
  readonly outages: readonly Span[];
}

export interface Circumstances {
  readonly faults: readonly Span[];
  readonly outages: readonly Span[];
  /** Undefined if the run has no faults, or cannot be repeated. */
  readonly control: Control | undefined;
  readonly timingOf: (rule: Rule) => Timing;
}

const MS = 1_000_000;

export const overlaps = (a: Span, b: Span): boolean => a.fromNs <= b.untilNs && b.fromNs <= a.untilNs;
const endMs = ({ resolvedMs }: Episode): number => resolvedMs ?? Infinity;
const isActiveAt = (episode: Episode, timeMs: number): boolean =>
  episode.pendingMs <= timeMs && timeMs < endMs(episode);

export class Credit {
  readonly #circumstances: Circumstances;
  /** By rule and labels: the control's episodes, in order of time. */
  readonly #twins = new Map<Rule, Map<string, Episode[]>>();
  readonly #firstFaultNs: number;

  constructor(circumstances: Circumstances) {
    this.#circumstances = circumstances;
    this.#firstFaultNs = minOf(circumstances.faults, ({ fromNs }) => fromNs);
    for (const episode of circumstances.control?.episodes ?? []) {
      const byLabels = this.#twins.get(episode.rule) ?? new Map<string, Episode[]>();
      const key = seriesKey(episode.labels);
      addTo(byLabels, key, episode);
      this.#twins.set(episode.rule, byLabels);
    }
  }

  /** Whether it was active during the span, or became pending while the span's data could still arrive. */
  isNear(episode: Episode, { fromNs, untilNs }: Span): boolean {
    // One more evaluation, because `rate` needs the sample after the last change.
    const graceMs = this.#circumstances.timingOf(episode.rule).delayMs + episode.rule.intervalMs;
    return episode.pendingMs * MS <= untilNs + graceMs * MS && endMs(episode) * MS > fromNs;
  }

  /** When the alert fired for this fault or outage. Undefined if it did not, or would have fired without faults too. */
  firedFor(episode: Episode, span: Span, isOutage: boolean): number | undefined {
    const { control } = this.#circumstances;
    if (episode.firedMs === null || !this.isNear(episode, span)) return undefined;

    // An outage that the workload causes is in the control too, and so are its true alerts.
    const isAlsoInControl = isOutage && control?.outages.some((outage) => overlaps(outage, span));
    if (control === undefined || isAlsoInControl) return this.#isConstant(episode) ? undefined : episode.firedMs * MS;

    const startMs = Math.max(episode.firedMs, span.fromNs / MS);
    const aloneMs = this.#aloneFromMs(episode, startMs);
    if (aloneMs >= endMs(episode)) return undefined;
    if (aloneMs <= startMs) return episode.firedMs * MS;

    // The alert outlasted its twin, so it counts as if it had fired when the twin resolved.
    const asIfLater = { ...episode, pendingMs: aloneMs - episode.rule.forMs };
    return this.isNear(asIfLater, span) ? aloneMs * MS : undefined;
  }

  /** Whether the control has the same alert when this one starts. */
  occursAnyway(episode: Episode): boolean {
    const startMs = episode.firedMs ?? episode.pendingMs;
    return this.#twinsOf(episode).some((twin) => {
      // A twin that only became pending does not explain an alert that fired.
      const getsAsFar = twin.firedMs !== null || episode.firedMs === null;
      return getsAsFar && isActiveAt(twin, startMs);
    });
  }

  /** When the control's alert that is active at `fromMs` resolves, or `fromMs` if it has none that fires. */
  #aloneFromMs(episode: Episode, fromMs: number): number {
    const twin = this.#twinsOf(episode).find(
      (candidate) => candidate.firedMs !== null && isActiveAt(candidate, fromMs),
    );
    return twin === undefined ? fromMs : endMs(twin);
  }

  #twinsOf({ rule, labels }: Episode): readonly Episode[] {
    return this.#twins.get(rule)?.get(seriesKey(labels)) ?? [];
  }

  /**
   * Whether the alert was active before the first fault and never resolved, like a watchdog or a threshold that normal
   * traffic exceeds. Such an alert must not be credited with every outage. If an outage came before any fault, the
   * alert may be about that outage, so it is constant only if it was active from time 0.
   */
  #isConstant({ pendingMs, resolvedMs }: Episode): boolean {
    if (resolvedMs !== null) return false;

    const firstFaultNs = this.#firstFaultNs;
    if (pendingMs === 0 && firstFaultNs > 0) return true;

    const firstOutageNs = this.#circumstances.outages[0]?.fromNs ?? Infinity;
    const wasHealthyUntilFault = firstFaultNs <= firstOutageNs;
    const healthyUntilNs = wasHealthyUntilFault ? firstFaultNs : 0;
    return pendingMs * MS < healthyUntilNs;
  }
}
