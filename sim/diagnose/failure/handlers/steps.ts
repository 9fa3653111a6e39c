/** Turns the calls that an explanation shows into its steps: each with its text, its changes, its causes and its line. */
import { mentionsOf } from "../../../explain/steps/calls.ts";
import type { Step } from "../../../explain/steps/index.ts";
import { effectsOf, type Call } from "./calls.ts";
import type { Loop } from "./loops.ts";
import type { Slice } from "./slice.ts";
import type { Failure } from "./start.ts";
import { changeOf, entryText, narrowed } from "./values.ts";
import { inputPhrase, inputText, type StoryWording } from "./words.ts";
import { detailsOf } from "./details.ts";

export const isCall = (item: Call | Step): item is Call => "hook" in item;

/**
 * `items` has the shown calls and the other steps in order, with the failure last. Each call, and the failure, counts
 * those of `allCalls` that were skipped since the previous shown call.
 */
export function stepsOf(
  items: readonly (Call | Step)[],
  allCalls: readonly Call[],
  loops: ReadonlyMap<Call, Loop>,
  wording: StoryWording,
): Step[] {
  // A timer that only sends is mentioned where its message arrives, so it does not count as skipped.
  const mentionedTimers = new Set(wording.timers.values());
  const calls = allCalls.filter((call) => !mentionedTimers.has(call));

  const steps: Step[] = [];
  let nextIndex = 0;
  for (const [position, item] of items.entries()) {
    if (isCall(item)) {
      const skipped = countSkipped(calls, nextIndex, item.index, wording.slice);
      steps.push({ ...stepOf(item, wording), details: detailsOf(item, loops.get(item), wording), ...skipped });
      nextIndex = item.index + 1;
    } else if (position === items.length - 1) {
      steps.push({ ...item, ...countSkipped(calls, nextIndex, Infinity, wording.slice) });
    } else {
      steps.push(item);
    }
  }
  return steps;
}

/** Counts the calls from the index `from` up to `until`. Those that the failure needs were folded into loops. */
function countSkipped(calls: readonly Call[], from: number, until: number, slice: Slice): Pick<Step, "skipped"> {
  const skipped = calls.filter(({ index }) => index >= from && index < until);
  if (skipped.length === 0) return {};

  const folded = skipped.filter((call) => slice.needs.has(call)).length;
  return { skipped: { unneeded: skipped.length - folded, folded } };
}

function stepOf(call: Call, wording: StoryWording): Step {
  const { slice, lines, timers, events, positions } = wording;
  const need = slice.need(call);
  const { stack, place } = lines.of(call).main(need);

  // A timer without a step passes its causes on to the call that receives its message.
  const timer = timers.get(call);
  const causes = new Set([...need.causes, ...(timer ? slice.need(timer).causes : [])]);
  const neededWritesFirst = call.writes.toSorted((a, b) => Number(need.writes.has(b)) - Number(need.writes.has(a)));
  const phrase = inputPhrase(call, wording);

  return {
    event: call.event,
    timeNs: events.at(call.event)!.time,
    kind: "event",
    text: inputText(call, wording),
    brief: { needed: phrase, fuller: phrase },
    ...mentionedBy(call),
    node: call.node,
    handler: call.name,
    changes: neededWritesFirst.map((write) => changeOf(write, call, wording.protocol)),
    causes: [...causes].flatMap((cause) => positions.get(cause) ?? []).sort((a, b) => a - b),
    place,
    ...(stack.length > 0 && { stack }),
  };
}

/** The keys and values of the events that a call emitted, and of the operations that it received or answered. */
function mentionedBy(call: Call): Pick<Step, "mentions"> {
  const mentioned: { key?: string; data: unknown }[] = effectsOf(call, "emit").map(([, data]) => ({ data }));

  // Each exchange is a request, and its reply if the call made one.
  const isRequest = call.hook === "onRequest" || call.hook === "onOperation";
  const received = isRequest ? [[call.input[0]]] : [];
  for (const [request, reply] of [...received, ...effectsOf(call, "reply"), ...effectsOf(call, "complete")]) {
    mentioned.push({ key: request?.key, data: request?.value ?? null });
    mentioned.push({ key: request?.key, data: reply?.value ?? null });
  }
  return mentioned.length === 0 ? {} : { mentions: mentionsOf(...mentioned) };
}

/** The details of the failure's own step: what a violated invariant read of each node, as in `n1 has term = 3`. */
export function checkedValues({ invariant, subject }: Failure): string[] {
  const keys = new Set(subject.mentions?.names);
  return [...invariant.fields].map(([node, state]) => {
    const entries = Object.keys(state).flatMap((field) => narrowed(state, { field, segments: [] }, keys));
    return `${node} has ${entries.map((entry) => entryText(state, entry)).join(", ")}`;
  });
}
