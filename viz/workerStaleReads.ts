/** Finds the reads that `staleness.share` counts. Only the worker imports this. */
import { recognise } from "../sim/check/models/recognise.ts";
import type { Invocation } from "../sim/metrics/metric.ts";
import { Updates } from "../sim/metrics/staleness/updates.ts";
import type { Trace } from "../sim/trace/decode.ts";
import { eventsOf, modelOfRun } from "./workerHistory.ts";

/** The events at which they completed. */
export function staleReadsIn(trace: Trace): Set<number> {
  const updates = new Updates({ model: modelOfRun(trace, []).model ?? recognise(eventsOf(trace)) });
  const [pending, found] = [new Map<number, Invocation>(), new Set<number>()];
  trace.forEach({
    annotation() {},
    event(event) {
      if (event.kind === "invoke") {
        pending.set(event.operation, { event: event.id, timeNs: event.time });
        updates.invoke(event);
      }
      const invocation = ["ok", "fail", "info"].includes(event.kind) ? pending.get(event.operation) : undefined;
      if (invocation === undefined) return;
      pending.delete(event.operation);
      if (updates.end(event, invocation)?.versions) found.add(event.id);
    },
  });
  return found;
}
