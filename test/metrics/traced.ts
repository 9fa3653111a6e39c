import { run } from "../runs.ts";
import type { TraceEvent } from "../../sim/trace/event.ts";
import { scenarioOf } from "../alerts/scenario.ts";

/** Runs a scenario and keeps its events, so that a test can count in them what a metric claims. */
export function traced(text: string) {
  const events: TraceEvent[] = [];
  const { result } = run(scenarioOf(text), { sinks: [{ event: (event) => void events.push({ ...event }) }] });
  const named = (name: string, kind = "emit") =>
    events
      .filter((event) => event.kind === kind && event.name === name)
      .map((event) => ({ ...event, data: event.data as any }));
  return { result, metrics: result.metrics, events, named };
}
