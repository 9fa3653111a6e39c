/**
 * What users really experienced, taken from the events and not from scrapes. Alerts are graded against it.
 * It counts good and bad operations for the SLO, and finds the periods in which data was older than the SLO allows.
 */
import type { EventMetric } from "../../protocol/metric.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { longPollOf } from "../../trace/outage.ts";
import type { Outage } from "../outages/outage.ts";
import type { LateEndings } from "../pending.ts";
import { Workload } from "../series/requests.ts";
import type { SeriesSource } from "../series/scraper.ts";
import type { MonitoringConfig } from "./config.ts";

/** `unavailable`: no operation succeeded. `errors`, `latency`: many failed, or were slow. `freshness`: see {@link Slo}. */
export type Symptom = "unavailable" | "errors" | "latency" | "freshness";

export interface Disruption {
  readonly fromNs: number;
  untilNs: number;
  /** An event at its start, or the first that shows it. */
  readonly event: number;
  readonly symptoms: Symptom[];
}

export class Impact implements TraceSink {
  // This sink needs no sends, deliveries, timers or disk events.
  readonly takesRoutine = false;
  /** Operations that ended, and those of them that failed, timed out or were slower than the SLO allows. */
  total = 0;
  bad = 0;
  /** The outcomes of the operations that were pending when the run ended, if the simulation went on to find them. */
  lateEndings: LateEndings = new Map();
  /** The bad operations that succeeded, but too slowly. */
  #slow = 0;
  readonly #warmupEndNs: () => number;
  readonly #config: MonitoringConfig;
  readonly #workload: Workload;
  /** The metric whose events carry the data's age, if the SLO limits that. */
  readonly #freshness: EventMetric | undefined;
  /** By pending operation: how long it may block as a long poll. */
  readonly #allowedNs = new Map<number, number>();
  /** The periods in which the SLO's freshness was exceeded. */
  readonly #disruptions: Disruption[] = [];

  constructor(source: SeriesSource, config: MonitoringConfig, warmupEndNs = (): number => 0) {
    this.#warmupEndNs = warmupEndNs;
    this.#config = config;
    this.#workload = new Workload(source);
    this.#freshness = config.slo?.freshness && source.declared?.[config.slo.freshness.metric];
  }

  event(event: TraceEvent): void {
    const { kind } = event;
    if (kind === "emit") this.#emit(event);
    else if (kind === "ok" || kind === "fail" || kind === "info") this.#complete(event);
    else if (kind === "invoke" && this.#workload.invoke(event)) this.#allowedNs.set(event.operation, 0);
  }

  /**
   * Merges the clients' outages with the periods of stale data. Returns, in order, those that are long enough to need
   * an alert.
   */
  outages(ofClients: readonly Outage[]): Disruption[] {
    // A partial outage is one of latency if most of the run's bad operations were merely slow.
    const partialSymptom = this.#slow > this.bad / 2 ? "latency" : "errors";
    const outages = ofClients.map(({ fromNs, untilNs, event, scope }): Disruption => {
      return { fromNs, untilNs, event, symptoms: [scope === "all" ? "unavailable" : partialSymptom] };
    });

    const merged: Disruption[] = [];
    for (const disruption of [...outages, ...this.#disruptions].sort((a, b) => a.fromNs - b.fromNs)) {
      const last = merged.at(-1);
      if (last === undefined || disruption.fromNs > last.untilNs) merged.push(disruption);
      else extend(last, disruption.untilNs, disruption.symptoms);
    }
    return merged.filter(({ fromNs, untilNs }) => untilNs - fromNs >= this.#config.minOutageNs);
  }

  #emit(event: TraceEvent): void {
    this.#workload.emit(event);
    const poll = longPollOf(event);
    if (poll !== undefined && this.#allowedNs.has(poll.operation)) {
      this.#allowedNs.set(poll.operation, poll.dueNs - event.time);
    }

    if (event.name !== this.#freshness?.event) return;
    const ageNs = (event.data as { readonly [field: string]: unknown } | null)?.[this.#freshness.field ?? ""];
    const overNs = typeof ageNs === "number" ? ageNs - (this.#config.slo?.freshness?.withinNs ?? 0) : 0;
    // Negated, so that NaN returns too.
    if (!(overNs > 0)) return;

    // The data became too old `overNs` before this event.
    const fromNs = Math.max(0, event.time - overNs);
    const last = this.#disruptions.at(-1);
    const continuesLast = last !== undefined && last.fromNs <= fromNs && fromNs <= last.untilNs;
    if (continuesLast) extend(last, event.time, ["freshness"]);
    else this.#disruptions.push({ fromNs, untilNs: event.time, event: event.id, symptoms: ["freshness"] });
  }

  #complete(event: TraceEvent): void {
    const completion = this.#workload.complete(event);
    if (completion === undefined) return;

    // An operation that was pending at the end of the run may have a known later outcome.
    const late = this.lateEndings.get(event.operation);
    const invokedNs = event.time - completion.tookNs;
    const tookNs = (late?.timeNs ?? event.time) - invokedNs;
    const isError = late === undefined ? completion.isError : late.outcome !== "completed";
    // The time for which a long poll may block does not count as latency.
    const latencyNs = tookNs - (this.#allowedNs.get(event.operation) ?? 0);
    const isSlow = latencyNs > (this.#config.slo?.latencyNs ?? Infinity);
    this.#allowedNs.delete(event.operation);

    const isMerelyInFlight = completion.isInterrupted && late === undefined && !isSlow;
    if (invokedNs < this.#warmupEndNs() || isMerelyInFlight) return;
    this.total += 1;
    if (isError || isSlow) this.bad += 1;
    if (!isError && isSlow) this.#slow += 1;
  }
}

function extend(disruption: Disruption, untilNs: number, symptoms: readonly Symptom[]): void {
  disruption.untilNs = Math.max(disruption.untilNs, untilNs);
  for (const symptom of symptoms) if (!disruption.symptoms.includes(symptom)) disruption.symptoms.push(symptom);
}
