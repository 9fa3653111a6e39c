/**
 * Explains a protocol's failure by the calls of its handlers. A call is one execution of one handler, such as n2's
 * `onMessage` for one `Accept`. `failure.ts` has rerun the scenario and recorded them. From there:
 *
 * 1. `sliceFailure` (`selection.ts`) finds the calls that the failure depends on, which are its "slice", and the suspect:
 *    the first call in which a version of the protocol that passes acts differently.
 * 2. `selectCalls`, in the same file, folds repeated calls and drops routine ones. `losses.ts` adds the senders of
 *    lost messages.
 * 3. `stepsOf` (`steps.ts`) words the rest as steps, among the run's faults and operations.
 * 4. `rowsOf` (`../rows`) chooses a few calls for the short form of the explanation.
 */
import type { LostChange, TracedStory } from "../../../explain/lost-changes.ts";
import type { Side, SourceLine, Step, ViolatedState } from "../../../explain/steps/index.ts";
import { recordOf } from "../../../protocol/invariants/check-record.ts";
import type { Alternative } from "../alternatives.ts";
import { pinnedFaults } from "../pinned-faults.ts";
import { rowsOf } from "../rows/index.ts";
import { timesIn } from "../rows/times.ts";
import { isLost, type Call } from "./calls.ts";
import type { Decider } from "./deciding.ts";
import { Lines, placeOf, type FramesOf } from "./lines.ts";
import { lostMessagesOf, markSends } from "./losses.ts";
import { Messages } from "./messages.ts";
import { repeatedEffectOf } from "./repeated-effect.ts";
import { renamed, withPart } from "./shown.ts";
import type { Slice } from "./slice.ts";
import { stallOf } from "./stall.ts";
import type { Failure } from "./start.ts";
import { suspectOf, type Divergence } from "./suspect.ts";
import { changeText } from "./values.ts";
import { briefInputText, outputText, type StoryWording } from "./words.ts";
import { pinSteps } from "./pins.ts";
import { selectCalls, sliceFailure } from "./selection.ts";
import { checkedValues, isCall, stepsOf } from "./steps.ts";

export interface SourceFinders {
  readonly framesOf?: FramesOf | undefined;
  /** Where the user's module defines a rule. */
  readonly lineOfRule?: ((name: string, rule: object) => SourceLine | undefined) | undefined;
}

/** `traceSteps` are the steps that the trace alone shows, such as faults and operations, with the failure last. */
export function explainCalls(
  failure: Failure,
  traceSteps: readonly Step[],
  alternatives: readonly Alternative[],
  finders: SourceFinders,
): TracedStory {
  const { calls, events, protocol, guard = (act) => act() } = failure;
  const sliced = sliceFailure(failure, alternatives);
  const { slice, start, deciders, divergence } = sliced;
  const { shown: needed, loops, timers } = selectCalls(failure, sliced);

  const stall = stallOf(failure);
  const failureStep = { ...statingViolation(traceSteps.at(-1)!, failure), details: checkedValues(failure) };
  const lastEvent = failure.isAtEnd ? events.count : failureStep.event;
  const losses = lostMessagesOf(failure, slice, stall?.lastEvent ?? lastEvent);
  markSends(losses, slice);
  const shown = [...new Set([...needed, ...losses.map(({ sender }) => sender)])].sort((a, b) => a.index - b.index);

  // Merge the calls with the other steps, in order of time. A pinned fault delays or loses one message or sync.
  const earlierSteps = stepsBeforeFailure(traceSteps, failure);
  const pins = pinnedFaults(failure.scenario);
  const earlierItems = [...shown, ...pinSteps(pins, failure, lastEvent), ...earlierSteps];
  const items = [...earlierItems.sort((a, b) => a.event - b.event), failureStep];

  const positions = positionsOfCalls(items);
  const messages = new Messages(
    events,
    slice,
    calls[0]?.event ?? 0,
    Math.max(failureStep.event, stall?.lastEvent ?? 0),
  );
  const wording = { protocol, events, slice, messages, positions, timers, lines: new Lines(finders.framesOf) };
  const steps = stepsOf(items, calls, loops, wording);
  const suspect = divergence && describeSuspect(divergence, positions.get(divergence.call)!, steps, finders);

  const pinsWithoutLoss = pins.filter(({ isLost }) => !isLost);
  const faults = [...earlierSteps.filter(isFault), ...pinSteps(pinsWithoutLoss, failure, lastEvent)];
  const times = timesIn(calls);
  const repeated = repeatedEffectOf(failure, slice);
  const findings = { ...sliced, failure, stall, losses, times, suspect: divergence, attempts: repeated?.calls ?? [] };
  return {
    finder: "handlers",
    steps,
    rows: guard(() => rowsOf(findings, faults, steps, wording)),
    focus: steps.length - 1,
    violated: fieldToBlame(start.read, steps, failure),
    checked: start.read,
    clocks: failure.invariant.clocks,
    sides: deciders.flatMap((decider) => sideOf(decider, wording) ?? []).sort((a, b) => a.step - b.step),
    suspect,
    repeatedEffect: repeated?.text,
    neededLosses: neededLosses(failure, slice),
  };
}

/** A predicate's message only lists what it read, and the replay may show no more than a step's first clause. */
function statingViolation(step: Step, { subject, protocol }: Failure): Step {
  const invariant = protocol.invariants?.find(({ name }) => name === subject.name);
  const isPredicate = subject.kind === "violation" && invariant && recordOf(invariant).predicate !== undefined;
  return isPredicate ? { ...step, text: `“${subject.name}” is violated: ${step.text}` } : step;
}

/** For each restart that the failure needs: its crash, and the lost fields that the failure depends on. */
function neededLosses({ calls, events }: Failure, slice: Slice): LostChange[] {
  return calls.flatMap((call) => {
    const need = slice.needs.get(call);
    const lost = call.writes.filter((write) => (need?.isWhole || need?.writes.has(write)) && isLost(write, call));
    const fields = lost.map(({ field }) => withPart(call, field));
    return fields.length === 0 ? [] : { node: call.node, timeNs: crashTimeBefore(call, events), fields };
  });
}

function crashTimeBefore(restart: Call, events: Failure["events"]): number {
  const { node, time } = events.at(restart.event)!;
  for (let id = restart.event; id >= 0; id -= 1) {
    const event = events.at(id)!;
    if (event.kind === "crash" && event.node === node) return event.time;
  }
  return time;
}

const isFault = ({ kind }: Step): boolean => kind === "fault" || kind === "recovery";

/** Without the failure itself, and without the crash that is part of a handler's exception. */
function stepsBeforeFailure(traceSteps: readonly Step[], { calls, events, subject }: Failure): Step[] {
  const steps = traceSteps.slice(0, -1);
  const throwingCall = subject.kind === "violation" ? calls.findLast((call) => call.thrown !== undefined) : undefined;
  if (throwingCall === undefined) return steps;

  const isCrashWithoutFault = (id: number): boolean => {
    const event = events.at(id);
    return event?.kind === "crash" && event.fault < 0;
  };
  return steps.filter(({ event }) => !(event > throwingCall.event && isCrashWithoutFault(event)));
}

function positionsOfCalls(items: readonly (Call | Step)[]): Map<Call, number> {
  const positions = new Map<Call, number>();
  for (const [position, item] of items.entries()) {
    if (isCall(item)) positions.set(item, position);
  }
  return positions;
}

/** Cites the line where the versions diverge, or else the handler's own. The step's line may be in a helper that both share. */
function describeSuspect(divergence: Divergence, position: number, steps: readonly Step[], finders: SourceFinders) {
  const { framesOf, lineOfRule } = finders;
  const step = steps[position]!;
  const { call, stack, replacedHandler } = divergence;
  const definition = replacedHandler && lineOfRule?.(call.entry || call.hook, replacedHandler);
  const frame = stack ? framesOf?.(stack).at(-1) : step.stack?.[0];
  const place = placeOf(definition ?? frame, stack) ?? step.place;
  return suspectOf(divergence, position, place, lineOfRule);
}

/** A side is a step that decided the failed check, such as each of two elections in one term. Undefined if it is not shown. */
function sideOf({ call, writes, outputs }: Decider, wording: StoryWording): Side | undefined {
  const step = wording.positions.get(call);
  const changes = writes.map((write) => changeText(renamed(wording.protocol, call, write)));
  const outcomes = [...outputs.map((effect) => outputText(call, effect, wording)), ...changes];
  const place = wording.lines.of(call).placeOf(outputs[0] ?? writes[0]!);
  const text = [briefInputText(call, wording), ...outcomes].join("; ");
  return step === undefined ? undefined : { step, text, ...(place && { place }) };
}

/**
 * The last field to change among those that the check read, or else the first that it read. If it read none: the last
 * changed field that has the failure's key, or else the last changed field.
 */
function fieldToBlame(checked: readonly ViolatedState[], steps: readonly Step[], { subject }: Failure) {
  const latestFirst = steps
    .toReversed()
    .flatMap(({ changes = [], node }) => changes.map(({ field, path }) => ({ node: node!, field, path })));
  const wasChecked = (change: ViolatedState): boolean =>
    checked.some(({ node, field }) => node === change.node && field === change.field);

  const blamed =
    latestFirst.find(wasChecked) ??
    checked[0] ??
    latestFirst.find(({ path }) => path.includes(`[${subject.key}]`)) ??
    latestFirst[0];
  return blamed && { node: blamed.node, field: blamed.field };
}
