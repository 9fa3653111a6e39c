/** The outages of a run so far, and the waits for failovers that are too short to be listed. */
import { Fates } from "../fates/fates.ts";
import type { RunRecord } from "../../record/record.ts";
import { isUnserved, type FateRules } from "../fates/record.ts";
import { failoverWaits } from "./failover-waits.ts";
import { findOutages } from "./find.ts";
import { outagesFrom, overlapOf, type Outage } from "./outage.ts";

export class Downtime {
  readonly fates: Fates;
  /** These two include the warm-up: a fault in it still has its cost, and an alert on it is no false alarm. */
  allOutages: readonly Outage[];
  readonly allWaits: readonly Outage[];
  readonly #warmupEndNs: number;

  constructor(record: RunRecord, rules: FateRules, warmupEndNs: number, nowNs: number) {
    this.fates = new Fates(record, rules, nowNs);
    this.#warmupEndNs = warmupEndNs;
    this.allOutages = findOutages(this.fates, nowNs);
    this.allWaits = failoverWaits(this.fates).filter(
      (wait) => !this.allOutages.some((outage) => overlapOf(outage, wait)),
    );
  }

  /** After the warm-up, as are the next two. */
  get outages(): readonly Outage[] {
    return outagesFrom(this.allOutages, this.#warmupEndNs, this.fates.floors);
  }

  get waits(): readonly Outage[] {
    return outagesFrom(this.allWaits, this.#warmupEndNs, this.fates.floors);
  }

  get unserved(): number {
    return this.fates.log.rowsBetween(this.#warmupEndNs).filter((row) => isUnserved(this.fates.of(row))).length;
  }
}

/** What `unavailable.total` and the cost of a fault add up. */
export const outagesOrWaits = (outages: readonly Outage[], waits: readonly Outage[]): readonly Outage[] =>
  outages.length > 0 ? outages : waits;
