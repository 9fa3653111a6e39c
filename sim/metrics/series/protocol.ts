/**
 * Exposes the metrics that a protocol declares as Prometheus series. Each metric counts or measures one emitted event.
 *
 * A `Target` is a process that Prometheus scrapes, and `target.of(family, labels)` returns one of its series,
 * creating it at 0. A metric belongs to the process that emits its event. If an observer derives the event from
 * others (`derivedBy`), no process knows it, so it belongs to the simulator's own target.
 */
import type { EventMetric, Observation, Observer } from "../../protocol/metric.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { DeclaredMetrics } from "../declared.ts";
import { declaredFamilies, snakeCase, type Family } from "./families.ts";
import type { Target } from "./target.ts";

type Fields = { readonly [field: string]: unknown };

/** A metric gets at most this many combinations of label values, in case a label is a record's id. */
const MOST_LABEL_SETS = 500;

interface Exposed {
  readonly metric: EventMetric;
  readonly family: Family;
  /** By label values: the target that reported last. */
  readonly reporters: Map<string, Target>;
}

export class ProtocolSeries {
  readonly #byEvent = new Map<string, Exposed[]>();
  /** The state of each observer, which its `begin` returned. */
  readonly #observerStates = new Map<Observer, unknown>();
  readonly #simulator: Target;
  readonly #endpointNames: readonly string[];

  constructor(declared: DeclaredMetrics | undefined, simulator: Target, endpointNames: readonly string[]) {
    this.#simulator = simulator;
    this.#endpointNames = endpointNames;
    for (const [metric, family] of declaredFamilies(declared)) {
      const { event, derivedBy } = metric;
      this.#byEvent.set(event, [...(this.#byEvent.get(event) ?? []), { metric, family, reporters: new Map() }]);
      if (derivedBy !== undefined && !this.#observerStates.has(derivedBy)) {
        this.#observerStates.set(derivedBy, derivedBy.begin());
      }
    }
    this.boot(simulator);
  }

  /** Creates a new target's counters without labels at 0, so that PromQL's `increase` sees their first event. */
  boot(target: Target): void {
    for (const { metric, family } of [...this.#byEvent.values()].flat()) {
      const isDerived = metric.derivedBy !== undefined;
      const belongsToTarget = isDerived === (target === this.#simulator);
      const isPlainCounter = family.type === "counter" && metric.by === undefined;
      if (belongsToTarget && isPlainCounter) target.of(family);
    }
  }

  /** Records an event that `target` emitted, and passes it to the observers that derive other events from it. */
  emit(event: TraceEvent, target: Target): void {
    this.#record(event.name, event.data, target);
    for (const [{ onEvent }, state] of this.#observerStates) {
      if (Object.hasOwn(onEvent, event.name)) {
        this.#derive(event, (observation) => onEvent[event.name]?.(state, event.data, observation));
      }
    }
  }

  crash(event: TraceEvent): void {
    for (const [observer, state] of this.#observerStates) {
      this.#derive(event, (observation) => observer.onCrash?.(state, observation));
    }
  }

  /** Calls an observer's handler, and records the events that it emits. */
  #derive({ node, time }: TraceEvent, handle: (observation: Observation) => void): void {
    try {
      const emit: Observation["emit"] = (name, fields) => this.#record(name, fields, this.#simulator);
      handle({ timeNs: time, source: node, sourceName: this.#endpointNames[node], emit });
    } catch {
      // The run's own metrics use the same observer, and warn that it threw.
    }
  }

  #record(event: string, data: unknown, target: Target): void {
    for (const { metric, family, reporters } of this.#byEvent.get(event) ?? []) {
      const fields = (data ?? {}) as Fields;
      // A metric takes its amount from a `field` of the event, or else counts events. `by` names its labels' fields.
      const amount = metric.field === undefined ? 1 : fields[metric.field];
      if (typeof amount !== "number" || !Number.isFinite(amount)) continue;

      const labels = Object.fromEntries((metric.by ?? []).map((name) => [snakeCase(name), labelValue(fields[name])]));
      const key = Object.values(labels).join("\0");
      const previous = reporters.get(key);
      if (previous === undefined && reporters.size === MOST_LABEL_SETS) continue;
      // A shared gauge has one value for the cluster, so only its latest reporter exposes it.
      if (metric.gauge === "shared" && previous !== target) previous?.remove(family, labels);
      reporters.set(key, target);

      // Prometheus durations are in seconds.
      const value = metric.field !== undefined && metric.unit === "duration" ? amount / 1e9 : amount;
      const instrument = target.of(family, labels);
      if (family.type === "counter") instrument.add(value);
      else if (family.type === "gauge") instrument.set(value);
      else instrument.observe(value);
    }
  }
}

const labelValue = (value: unknown): string => (typeof value === "object" || value === undefined ? "" : String(value));
