/** Counts the events that a protocol's metrics call harm, such as duplicates, while a world is still running. */
import { Declared } from "../../../metrics/declared.ts";
import { kindOf } from "../../../metrics/kinds/kind.ts";
import type { EventMetric } from "../../../protocol/metric.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { TraceEvent, TraceSink } from "../../../trace/event.ts";
import { outsiders } from "../../../world/endpoints.ts";

export interface Harm {
  readonly name: string;
  readonly metric: EventMetric;
  readonly count: number;
}

export class InterimHarm implements TraceSink {
  readonly takesRoutine = false;
  readonly #metrics: readonly (readonly [string, EventMetric])[];
  readonly #declared: Declared;

  constructor({ protocol, world }: Scenario) {
    this.#metrics = Object.entries(protocol.metrics ?? {}).filter(
      ([, metric]) => metric.harm === true && metric.detects === undefined && kindOf(metric) !== "gauge",
    );
    this.#declared = new Declared(Object.fromEntries(this.#metrics), world.duration, world.nodes, outsiders(world));
  }

  event(event: TraceEvent): void {
    if (this.#metrics.length === 0 || (event.kind !== "emit" && event.kind !== "crash")) return;
    if (event.kind === "emit") this.#declared.emit(event);
    else this.#declared.follow("crash", event);
  }

  found(): Harm[] {
    return this.#metrics.flatMap(([name, metric]) => {
      const count = this.#declared.countOf(name);
      return count === 0 ? [] : [{ name, metric, count }];
    });
  }
}
