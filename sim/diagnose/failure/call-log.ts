/**
 * Describes every handler's call in a period of any run, in the words of the report's "What happened". A trace does not
 * have the calls, so this reruns the scenario.
 */
import { withoutConsole } from "../../platform/console.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import { commandOf } from "../../runtime/process.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Trace } from "../../trace/decode.ts";
import { EventLookup } from "../../trace/lookup.ts";
import { obstacleText, assertionText, writtenStep } from "../../observe/checks/rules/schedule-words.ts";
import { STEP_NS } from "../../world/schedule/step.ts";
import type { World } from "../../world/world.ts";
import { record, type Guard } from "./handlers/calls.ts";
import { windowOf } from "./handlers/failure.ts";
import { Messages } from "./handlers/messages.ts";
import { addTo, Slice } from "./handlers/slice.ts";
import { inputText } from "./handlers/words.ts";
import { detailsOf } from "./handlers/details.ts";

export interface LoggedCall {
  /** What follows the node's name. */
  readonly text: string;
  readonly details: readonly string[];
}

export interface CallLog {
  /** By the event that they handled. */
  readonly calls: ReadonlyMap<number, readonly (LoggedCall & { readonly node: string })[]>;
  /** Those of an explicit schedule. */
  readonly steps: readonly (LoggedCall & { readonly timeNs: number })[];
  /** Set if the calls from this time on were too many to record. */
  readonly truncatedAtNs: number | undefined;
}

/** Ends a rerun of changed code that would go on for much longer than the trace. */
const STEPS_PER_EVENT = 20;

export const hasHandlers = ({ deployment, protocol }: Scenario): boolean =>
  deployment === undefined && !isAsyncNode(protocol) && commandOf(protocol) === undefined;

/** Undefined if the rerun differs from the trace. */
export function callLogOf(
  scenario: Scenario,
  trace: Trace,
  sinceNs: number,
  untilNs: number,
  guard: Guard,
): CallLog | undefined {
  const events = new EventLookup(trace, 16);
  const from = firstAt(sinceNs, events);
  const end = firstAt(untilNs + 1, events);

  // A first rerun records nothing. It confirms the digest, and measures the states.
  const rerun = (options: Partial<Parameters<typeof record>[1]>) =>
    withoutConsole(() => record(scenario, { maxSteps: STEPS_PER_EVENT * (events.count + 1_000), guard, ...options }));
  const { result, world } = rerun({ from: Infinity, run: { purpose: "report", returnsHistory: false, write() {} } });
  if (result.digest !== trace.footer.digest) return undefined;

  const until = Math.min(end, from + windowOf(world));
  // A restart is compared with the node's last call, which may be earlier.
  const { calls } = rerun({ from: from - windowOf(world), until: until + 1 });
  const slice = new Slice(calls, events);
  const messages = new Messages(events, slice, from, until + windowOf(world));
  const wording = { protocol: scenario.protocol, events, slice, messages, positions: new Map() };

  const byEvent = new Map<number, (LoggedCall & { node: string })[]>();
  for (const call of calls.filter(({ event }) => event >= from && event < until)) {
    const text = inputText(call, wording).slice(call.node.length + 1);
    addTo(byEvent, call.event, { node: call.node, text, details: detailsOf(call, undefined, wording) });
  }
  return { calls: byEvent, steps: stepsOf(world), truncatedAtNs: until < end ? events.at(until)!.time : undefined };
}

/** The id of the first event at or after this time. */
function firstAt(timeNs: number, events: EventLookup): number {
  let low = 0;
  for (let high = events.count; low < high;) {
    const middle = Math.floor((low + high) / 2);
    if (events.at(middle)!.time < timeNs) low = middle + 1;
    else high = middle;
  }
  return low;
}

function stepsOf({ config: { schedule = [] }, stepper }: World): CallLog["steps"] {
  return schedule.map((step, index) => {
    const obstacle = stepper!.obstacles.get(index);
    const details = [
      ...(obstacle === undefined ? [] : [`not possible: ${obstacleText(obstacle, step)}`]),
      ...stepper!.failedAssertions
        .filter((assertion) => assertion.index === index)
        .map((assertion) => `failed: ${assertionText(assertion)}`),
    ];
    return { timeNs: (index + 1) * STEP_NS, text: `step ${index + 1}, ${writtenStep(step)}`, details };
  });
}
