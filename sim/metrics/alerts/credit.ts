/** Decides which alerts a fault or an outage caused. Times are nanoseconds. */
import { seriesKey } from "../series/labels.ts";
import type { Episode, Rule } from "./rules.ts";
import type { Timing } from "./timing.ts";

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

export class Credit {
  readonly #circumstances: Circumstances;
  /** By rule and labels: the control's episodes, in order of time. */
  readonly #twins = new Map<Rule, Map<string, Episode[]>>();
  readonly #firstFaultNs: number;

  constructor(circumstances: Circumstances) {
    this.#circumstances = circumstances;
    this.#firstFaultNs = circumstances.faults.reduce((first, { fromNs }) => Math.min(first, fromNs), Infinity);
    for (const episode of circumstances.control?.episodes ?? []) {
      const [byLabels, key] = [
        this.#twins.get(episode.rule) ?? new Map<string, Episode[]>(),
        seriesKey(episode.labels),
      ];
      if (!byLabels.has(key)) byLabels.set(key, []);
      byLabels.get(key)!.push(episode);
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
    if (control === undefined || (isOutage && control.outages.some((outage) => overlaps(outage, span))))
      return this.#isConstant(episode) ? undefined : episode.firedMs * MS;
    const ownMs = this.#aloneFromMs(episode, Math.max(episode.firedMs, span.fromNs / MS));
    if (ownMs >= endMs(episode)) return undefined;
    if (ownMs <= Math.max(episode.firedMs, span.fromNs / MS)) return episode.firedMs * MS;
    return this.isNear({ ...episode, pendingMs: ownMs - episode.rule.forMs }, span) ? ownMs * MS : undefined;
  }

  /** Whether the control has the same alert when this one starts. */
  occursAnyway(episode: Episode): boolean {
    const startMs = episode.firedMs ?? episode.pendingMs;
    return this.#twinsOf(episode).some(
      (twin) =>
        (twin.firedMs !== null || episode.firedMs === null) && twin.pendingMs <= startMs && startMs < endMs(twin),
    );
  }

  /** The first time from `fromMs` on at which the control does not have this alert. */
  #aloneFromMs(episode: Episode, fromMs: number): number {
    const twin = this.#twinsOf(episode).find(
      (one) => one.firedMs !== null && one.pendingMs <= fromMs && fromMs < endMs(one),
    );
    return twin === undefined ? fromMs : endMs(twin);
  }

  #twinsOf({ rule, labels }: Episode): readonly Episode[] {
    return this.#twins.get(rule)?.get(seriesKey(labels)) ?? [];
  }

  /** Without a control: a watchdog, or a threshold that normal traffic exceeds, would otherwise catch every outage. */
  #isConstant({ pendingMs, resolvedMs }: Episode): boolean {
    const firstFaultNs = this.#firstFaultNs;
    const healthyUntilNs = firstFaultNs <= (this.#circumstances.outages[0]?.fromNs ?? Infinity) ? firstFaultNs : 0;
    return resolvedMs === null && (pendingMs * MS < healthyUntilNs || (pendingMs === 0 && firstFaultNs > 0));
  }
}
