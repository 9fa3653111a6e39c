/** When a metric passed its limit. An expectation reports the worst moment, which can be much later. */
import type { Trouble } from "../../campaign/hunt/trouble.ts";
import type { ExpectationResult } from "../../result/result.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { Evidence } from "./evidence.node.ts";
import type { Rerun } from "../../diagnose/rerun.ts";

/** The events that carry a measurement, so that a path can lead to them. */
const MEASURING = new Set(["emit", "ok", "fail", "info"]);
/** Alerts are graded with hindsight, and an outage's symptom is its start. */
const KEEPS_ITS_TIME = /^(alerts|unavailable)\./;

/**
 * The failure as of the first event at which its expectation fails, found by bisecting runs that end early. For a
 * metric that can recover, such as a percentile, this is one of the times at which it passed the limit.
 */
export async function firstCrossing(
  trouble: Trouble,
  { events }: Evidence,
  rerun: Rerun | undefined,
): Promise<Trouble> {
  const expectation = rerun?.scenario.expect.find(
    (expected) => expected.type === "metric" && expected.metric === trouble.name,
  );
  if (rerun === undefined || expectation?.type !== "metric" || KEEPS_ITS_TIME.test(trouble.name)) return trouble;
  const eventAt = (id: number): TraceEvent => events.at(id) as TraceEvent;

  let low = 0;
  let high = events.count - 1;
  // The results at the latest event that did not fail, and at the earliest one that did.
  let before: ExpectationResult | undefined;
  let after: ExpectationResult | undefined;
  while (low < high && !rerun.isInterrupted) {
    const middle = (low + high) >> 1;
    const result = await rerun.judgedAt(expectation, eventAt(middle).time);
    if (result?.verdict === "fail") {
      high = middle;
      after = result;
    } else {
      low = middle + 1;
      before = result;
    }
  }

  // It is a crossing only if the expectation held before, or had no verdict yet and is not a minimum.
  // A count that must reach a minimum is too low from the start.
  const hasHeld = before?.verdict === "pass" || (before !== undefined && !expectation.comparison.startsWith(">"));
  if (after === undefined || !hasHeld) return trouble;

  // Choose the event to blame: the one that the failing result names, if it is at this time, or else the first
  // measurement at this time, or else the original one.
  const atNs = eventAt(high).time;
  let id = high;
  while (events.at(id)?.time === atNs && !MEASURING.has(eventAt(id).kind)) id += 1;
  let event = events.at(id)?.time === atNs ? id : trouble.event;
  if (after.atNs === atNs) event = after.event;

  // The expectation's detail would describe the end of the shortened rerun as the end of the run.
  return {
    ...trouble,
    atNs,
    event,
    message: `${trouble.name} first crosses its limit (expected ${expectation.text}).`,
  };
}
