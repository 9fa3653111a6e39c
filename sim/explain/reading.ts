/** Indexes a trace in one pass, for queries about causes. */
import type { Trace } from "../trace/decode.ts";
import type { TraceHeader, TraceSink } from "../trace/event.ts";
import { EventLookup } from "../trace/lookup.ts";
import { pathTo } from "./causes/causes.ts";
import { CausalTraces } from "./causes/traces.ts";
import { describeEvent, type Words } from "./event.ts";
import { MOST_MOMENTS, withinLimit, type Moment } from "./list/moment.ts";
import { outageMoments, RunSteps } from "./list/run-steps.ts";
import type { Timeline } from "./meaning.ts";
import { recordedOutages, Waits } from "./wait.ts";
import { type Broken, type ReadRun, type Told, wayTo } from "./way.ts";
import type { WorkloadOptions } from "./workload.ts";

/** An indexed trace. `moments` are the main steps of the run's timeline, without single operations. */
export interface Reading extends ReadRun {
  readonly header: TraceHeader;
  readonly events: EventLookup;
  readonly waits: Waits;
  readonly timeline: Timeline | undefined;
  readonly moments: readonly Moment[];
}

/** The protocol's declarations that affect how its trace is described. */
type Declared = Pick<WorkloadOptions, "refusals"> & {
  readonly timeline?: Timeline | undefined;
  readonly words?: object | undefined;
};

export function readThrough(trace: Trace, { words = {}, refusals, timeline }: Declared): Reading {
  const { header } = trace;
  const workload = { names: header, refusals, outages: recordedOutages(trace) };
  const waits = new Waits(workload);
  const list = new RunSteps(header, { timeline }, { hasDetails: false });
  const readers: readonly TraceSink[] = [waits, list];

  trace.forEach({
    event: (event) => {
      for (const sink of readers) sink.event(event);
    },
    annotation: (annotation) => list.annotation(annotation),
  });

  const events = new EventLookup(trace);
  const steps = list.soFar(outageMoments(waits.outages)).filter(({ effect }) => effect !== "operation");
  const { moments } = withinLimit(steps, MOST_MOMENTS);
  return { header, words: words as Words, timeline, causes: new CausalTraces(trace), waits, events, moments };
}

/** How many causes are followed back. Beyond that, nearly every event is a cause. */
const MOST_CAUSES = 12;

/**
 * The events that may have decided a failure (its turning points), in time order: the run's main steps, the path from a
 * fault, and the last causes. `broken` is the failure, and each `Told` is an event with its sentence.
 */
export function turnsBefore(broken: Broken, run: Reading): readonly Told[] {
  const stepsByEvent = new Map<number, Told>();
  const addIfNew = (step: Told): void => {
    if (!stepsByEvent.has(step.event)) stepsByEvent.set(step.event, step);
  };

  for (const { event, timeNs, text, kind } of run.moments) if (kind !== "violation") addIfNew({ event, timeNs, text });
  for (const step of wayTo(broken, run).slice(0, -1)) addIfNew(step);

  // This path continues past timers, because the event that set a timer may have decided the failure too.
  const causes = pathTo(run.events, broken.event ?? -1, MOST_CAUSES + 1, () => false).slice(1);
  for (const event of causes) {
    addIfNew({ event: event.id, timeNs: event.time, text: describeEvent(event, run.header, run.words) });
  }
  return [...stepsByEvent.values()].sort((a, b) => a.event - b.event);
}
