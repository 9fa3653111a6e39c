/** Separates an outage that a fault caused from an overload that surrounds it. */
import { sumBy } from "../data/sum.ts";
import { overlapOf, type Outage } from "../metrics/outages/outage.ts";
import { SATURATION_STEP_NS, type Utilization } from "../metrics/utilization.ts";
import { formatDuration } from "../text/units.ts";

interface FaultOutage {
  readonly fromNs: number;
  readonly untilNs: number | null;
  readonly unavailableNs: number | null;
}

/** `500ms, then 6.5s under overload`. Undefined if no resource was saturated before the fault or after it. */
export function overloadText(
  { fromNs, untilNs, unavailableNs }: FaultOutage,
  outages: readonly Outage[],
  resources: readonly Utilization[],
): string | undefined {
  if (!unavailableNs) return undefined;
  const saturated = resources.flatMap((resource) => resource.saturated ?? []);
  const wasOverloaded = saturated.some(
    (period) => period.fromNs + SATURATION_STEP_NS <= fromNs && fromNs <= period.untilNs,
  );

  // The rest of an outage that outlasted the fault counts as overload if resources were saturated for half of it.
  const endNs = untilNs ?? Infinity;
  const outageAtEnd = outages.find((period) => period.fromNs <= endNs && endNs < period.untilNs);
  const after = { fromNs: endNs, untilNs: outageAtEnd?.untilNs ?? endNs };
  const afterNs = outageAtEnd ? Math.min(unavailableNs, after.untilNs - endNs) : 0;
  const saturatedNs = sumBy(saturated, (period) => overlapOf(period, after));
  if (afterNs >= SATURATION_STEP_NS && 2 * saturatedNs >= afterNs) {
    const during = formatDuration(unavailableNs - afterNs);
    return `${during}, then ${formatDuration(afterNs)} under ${wasOverloaded ? "an earlier " : ""}overload`;
  }

  return wasOverloaded ? `${formatDuration(unavailableNs)}, under an earlier overload` : undefined;
}
