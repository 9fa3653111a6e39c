/**
 * How long the queues before busy nodes were. The figures are of the messages that had to wait: of the others, which
 * found the node idle, the trace says nothing.
 */
import type { TraceEvent } from "../trace/event.ts";
import { Histogram } from "./histogram.ts";
import type { MetricInfo, MetricValues } from "./metric.ts";
import { percentileValues } from "./percentiles.ts";

const length = (which: string): MetricInfo => ({ unit: "number", summary: `The length of a busy node's inbox each time a message joins it: ${which}.` });

export const inboxMetrics: Readonly<Record<string, MetricInfo>> = {
  "inbox.mean": length("the mean"),
  "inbox.p99": length("the 99th percentile"),
  "inbox.max": length("the maximum"),
};

export class Inbox {
  #lengths = new Histogram();

  arrive(event: TraceEvent): void {
    this.#lengths.add(event.queue);
  }

  report(values: MetricValues, percentiles: readonly string[] = []): void {
    Object.assign(values, percentileValues("inbox", this.#lengths, percentiles));
    values["inbox.mean"] = this.#lengths.mean;
    values["inbox.p99"] = this.#lengths.percentile(990);
    values["inbox.max"] = this.#lengths.max;
  }
}
