/** The metrics that a protocol declares, as series of the process that emits their events. */
import type { EventMetric, Observation, Observer } from "../../protocol/metric.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { DeclaredMetrics } from "../declared.ts";
import { declaredFamilies, snakeCase, type Family } from "./families.ts";
import type { Target } from "./target.ts";

type Fields = { readonly [field: string]: unknown };

/** Events with further label values are left out, in case a label is a record's id. */
const MOST_LABEL_SETS = 500;

interface Exposed {
  readonly metric: EventMetric;
  readonly family: Family;
  /** By label values: the target that reported last. */
  readonly reporters: Map<string, Target>;
}

export class ProtocolSeries {
  readonly #byEvent = new Map<string, Exposed[]>();
  readonly #memories = new Map<Observer, unknown>();
  /** No process knows a derived metric, so the simulator itself exposes it. */
  readonly #simulator: Target;
  readonly #endpointNames: readonly string[];

  constructor(declared: DeclaredMetrics | undefined, simulator: Target, endpointNames: readonly string[]) {
    this.#simulator = simulator;
    this.#endpointNames = endpointNames;
    for (const [metric, family] of declaredFamilies(declared)) {
      const { event, derivedBy } = metric;
      this.#byEvent.set(event, [...(this.#byEvent.get(event) ?? []), { metric, family, reporters: new Map() }]);
      if (derivedBy !== undefined && !this.#memories.has(derivedBy)) this.#memories.set(derivedBy, derivedBy.begin());
    }
    this.boot(simulator);
  }

  /** Counters without labels start at 0, so that `increase` sees their first event. */
  boot(target: Target): void {
    for (const { metric, family } of [...this.#byEvent.values()].flat()) {
      const isHere = (metric.derivedBy !== undefined) === (target === this.#simulator);
      if (isHere && family.type === "counter" && metric.by === undefined) target.of(family);
    }
  }

  emit(event: TraceEvent, target: Target): void {
    this.#record(event.name, event.data, target);
    for (const [{ onEvent }, memory] of this.#memories)
      if (Object.hasOwn(onEvent, event.name))
        this.#derive(event, (at) => onEvent[event.name]?.(memory, event.data, at));
  }

  crash(event: TraceEvent): void {
    for (const [observer, memory] of this.#memories) this.#derive(event, (at) => observer.onCrash?.(memory, at));
  }

  #derive({ node, time }: TraceEvent, handle: (at: Observation) => void): void {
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
      const amount = metric.field === undefined ? 1 : fields[metric.field];
      if (typeof amount !== "number" || !Number.isFinite(amount)) continue;
      const labels = Object.fromEntries((metric.by ?? []).map((name) => [snakeCase(name), labelValue(fields[name])]));
      const key = Object.values(labels).join("\0");
      const previous = reporters.get(key);
      if (previous === undefined && reporters.size === MOST_LABEL_SETS) continue;
      if (metric.gauge === "shared" && previous !== target) previous?.remove(family, labels);
      reporters.set(key, target);
      const value = metric.field !== undefined && metric.unit === "duration" ? amount / 1e9 : amount;
      const instrument = target.of(family, labels);
      if (family.type === "counter") instrument.add(value);
      else if (family.type === "gauge") instrument.set(value);
      else instrument.observe(value);
    }
  }
}

const labelValue = (value: unknown): string => (typeof value === "object" || value === undefined ? "" : String(value));
