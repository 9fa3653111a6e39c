/** How soon clients got on. Not a fold over events: whoever checks progress sets it. */
import type { MetricInfo } from "./metric.ts";

export const progressMetrics = {
  "recovery.time": {
    unit: "duration",
    isHarmful: true,
    summary: "The time from the end of the last fault, or the start of a permanent one, until every active client has completed a new operation, and every kind of operation that the fault held up has completed again.",
  },
} as const satisfies Record<string, MetricInfo>;
