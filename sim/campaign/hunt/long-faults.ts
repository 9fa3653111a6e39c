/** The random faults of a hunt for missed outages. */
import { maxOf } from "../../data/sum.ts";
import type { MonitoringConfig } from "../../metrics/alerts/config.ts";
import { timingsOf } from "../../metrics/alerts/timing.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";

const MS = 1_000_000;
/** An outage is a little shorter than its fault. */
const MARGIN = 1.25;

/** From just long enough for an outage, to long enough for the slowest rule to fire. */
export function longFaults({ rules = [], minOutageNs, scrapeIntervalNs }: MonitoringConfig): string {
  const timingOf = timingsOf(rules, scrapeIntervalNs / MS);
  const leastMs = Math.ceil((MARGIN * minOutageNs) / MS);
  const mostMs = maxOf(rules, (rule) => Math.ceil(MARGIN * (rule.forMs + timingOf(rule).delayMs)), 4 * leastMs);
  return `{ random: { length: ${formatDuration(leastMs * MS)}..${formatDuration(mostMs * MS)} } }`;
}
