/**
 * What crossed the borders of zones and regions: what a cloud's bill counts by the gigabyte. It is counted when it is
 * sent, whether or not it arrives, between all that stand in a zone, clients included.
 */
import { regionOf } from "../kernel/region.ts";
import type { TraceEvent } from "../trace/event.ts";
import type { MetricInfo, MetricValues } from "./metric.ts";
import { ratio } from "./metric.ts";
import type { Usage } from "./window.ts";

export const trafficMetrics = {
  "bytes.crossZone": { unit: "bytes", summary: "Bytes sent between zones, including traffic between regions and traffic of clients that are placed in a zone." },
  "bytes.crossZone.perOperation": { unit: "bytes", summary: "Bytes sent between zones per completed operation." },
  "bytes.crossRegion": { unit: "bytes", summary: "Bytes sent between regions, including traffic of clients that are placed in a zone." },
  "bytes.crossRegion.perOperation": { unit: "bytes", summary: "Bytes sent between regions per completed operation." },
} as const satisfies Record<string, MetricInfo>;

const BETWEEN_ZONES = 1;
const BETWEEN_REGIONS = 2;

export class Traffic {
  /** Bytes from zone to zone, those from region to region among them. */
  crossZone = 0;
  crossRegion = 0;
  readonly #zones: readonly string[];
  /** By sender and receiver: which border lies between them. Empty where nobody stands in a zone. */
  readonly #borders: Uint8Array;

  /** `zones`: of each endpoint, "" for one in none. */
  constructor(zones: readonly string[], regions?: readonly string[]) {
    const isUsed = zones.some((zone) => zone !== "");
    this.#zones = zones;
    const bordersFrom = (from: string): number[] => zones.map((to) => borderOf(from, to, regions));
    this.#borders = Uint8Array.from(isUsed ? zones.flatMap(bordersFrom) : []);
  }

  get isMeasured(): boolean {
    return this.#borders.length > 0;
  }

  send(event: TraceEvent): void {
    if (this.#borders.length === 0) return;
    const border = this.#borders[event.node * this.#zones.length + event.peer];
    if (border === BETWEEN_ZONES || border === BETWEEN_REGIONS) this.crossZone += event.bytes;
    if (border === BETWEEN_REGIONS) this.crossRegion += event.bytes;
  }

  report(values: MetricValues, used: Usage): void {
    const isMeasured = this.isMeasured;
    values["bytes.crossZone"] = isMeasured ? this.crossZone : null;
    values["bytes.crossZone.perOperation"] = isMeasured ? ratio(used.crossZone, used.completed) : null;
    values["bytes.crossRegion"] = isMeasured ? this.crossRegion : null;
    values["bytes.crossRegion.perOperation"] = isMeasured ? ratio(used.crossRegion, used.completed) : null;
  }
}

function borderOf(from: string, to: string, regions: readonly string[] | undefined): number {
  if (from === "" || to === "" || from === to) return 0;
  return regionOf(from, regions) === regionOf(to, regions) ? BETWEEN_ZONES : BETWEEN_REGIONS;
}
