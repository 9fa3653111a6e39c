/**
 * Reruns a failing run, and records each handler call in a window before the failure, for the analysis of its
 * causes. Positions and limits count trace events and not wall time, so the result is the same on every machine.
 *
 * `Subject` is the failed check. Its `kind` is "violation" for an invariant, "level" for a consistency level such
 * as linearizability, and "check" for other expectations. A stall is a failed `progress` check.
 */
import type { Subject } from "../../../explain/steps/index.ts";
import type { Run } from "../../../run/run.ts";
import type { RunResult } from "../../../result/result.ts";
import { readTrace, type Trace } from "../../../trace/decode.ts";
import { EventLookup } from "../../../trace/lookup.ts";
import { record, type Call, type Guard } from "./calls.ts";
import { stallStartOf } from "./stall.ts";
import { answeredBy, operationsOf, type Failure } from "./start.ts";
import { ViolationReads } from "./violation-reads.ts";
import { isTable } from "./entries.ts";

/** Calls are recorded for at most this many events before the failure. The rerun stops this many events after it. */
const WINDOW = 20_000;
/** The most values to copy in all. Recording a call copies its node's state, so a large state shortens the window. */
const MOST_COPIED = 8_000_000;

/** Whether the check failed at the end of the run. Consistency levels and schedule assertions fail at an event. */
const isAtEndOf = (result: RunResult, { kind, name }: Subject): boolean =>
  kind === "violation" ? result.violations[0]!.atNs === result.virtualTimeNs : kind !== "level" && name !== "schedule";

/** The event at which a check failed, or the end of the run. */
export const reportedIn = (result: RunResult, subject: Subject): number =>
  isAtEndOf(result, subject) ? result.events : subject.event!;

/** Returns the recorded calls, with what is needed to analyse them. Undefined if the rerun goes differently. */
export function recordFailure(run: Run, result: RunResult, subject: Subject, guard?: Guard): Failure | undefined {
  const { scenario, world } = run;
  const { protocol } = scenario;
  const window = windowOf(world);
  const stallStart = stallStartOf(subject);
  // For a stall, the window is centred on the stall's start.
  const reported = Math.min(reportedIn(result, subject), (stallStart ?? Infinity) + Math.ceil(window / 2));
  // Notes what the violated invariant reads.
  const invariant = new ViolationReads(subject);
  const chunks: Uint8Array[] = [];

  // A later operation of the counterexample may complete after the reported one.
  const lastWanted = subject.kind === "level" ? reported + window / 10 : reported;
  const recording = record(
    { ...scenario, protocol: invariant.instrument(protocol), expect: [], promised: undefined },
    {
      from: Math.floor(reported - window),
      until: reported + WINDOW,
      maxSteps: world.steps() + 1,
      guard,
      wants: (event) => event <= lastWanted,
      run: {
        purpose: "report",
        returnsHistory: false,
        write: (bytes) => void chunks.push(bytes.slice()),
        sinks: [invariant],
      },
    },
  );

  // The second argument is the number of decoded blocks to cache.
  const events = new EventLookup(traceOf(chunks), 16);
  const { atNs } = result.violations[0] ?? result.expectations.find(({ name }) => name === subject.name) ?? {};
  // A rerun that stopped early has no final digest, so the time of the failure's event is compared instead.
  const reachedEnd = recording.result.events < reported + WINDOW;
  const isSameRun = reachedEnd
    ? recording.result.digest === result.digest
    : events.at(stallStart ?? reported)?.time === atNs;
  if (!isSameRun) return undefined;

  const operations = subject.kind === "violation" ? [] : operationsOf(subject, recording.calls, events);
  // A call can violate an invariant in the run's last instant, and other calls may follow it there.
  const isAtEnd = isAtEndOf(result, subject) && !invariant.hasFailedEarly;
  const lastEvent = invariant.hasFailedEarly ? subject.event! : reported;
  const isRelevant = (call: Call): boolean =>
    call.event <= lastEvent || answeredBy(call).some((operation) => operations.includes(operation));
  const calls = recording.calls.slice(0, recording.calls.findLastIndex(isRelevant) + 1);
  const { earlierTimers } = recording;
  const rerun = { scenario, steps: world.steps(), isPartial: reported > window, earlierTimers, guard };
  const assertion = world.stepper?.failedAssertions[0];
  return { subject, protocol, calls, events, invariant, operations, isAtEnd, assertion, ...rerun };
}

/** For how many events the calls are recorded. */
export function windowOf(world: Run["world"]): number {
  const size = Math.max(...world.nodes.map((_, at) => sizeOf(world.processOf(at)?.acting?.state)));
  return Math.min(WINDOW, Math.ceil(MOST_COPIED / size));
}

/** The number of values that copying `value` creates. A `Log` or a `SortedMap` is not copied, and counts as one. */
function sizeOf(value: unknown): number {
  if (!Array.isArray(value) && !isTable(value)) return 1;
  return Object.values(value).reduce<number>((sum, inner) => sum + sizeOf(inner), 1);
}

function traceOf(chunks: readonly Uint8Array[]): Trace {
  const bytes = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, offset);
    offset += chunk.length;
  }
  return readTrace(bytes);
}
