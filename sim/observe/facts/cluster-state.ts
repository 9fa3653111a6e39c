/**
 * Chooses the "while …" of a fact: the conditions that most of its operations met at the same time.
 *
 *     n1 is down      |-------------------|
 *     n2 is paused          |------------------|
 *     operations       a--    b--  c--  d--
 *
 * The largest group of operations that met the same is b, c and d. Its fullest state has both conditions, and more than
 * half of the operations met that: "3 of them while n1 was down, and n2 was paused".
 */
import { countBelow } from "../../data/count-below.ts";
import { groupBy } from "../../data/group-by.ts";
import { sum } from "../../data/sum.ts";
import type { ClusterState, Condition } from "../../explain/facts/state.ts";
import { overlapOf } from "../../metrics/outages/outage.ts";
import type { Span } from "../../metrics/window.ts";

/** A condition, from `fromNs` until just before `untilNs`. */
export interface ConditionSpan {
  readonly condition: Condition;
  /** The id of the fault that began it, or -1. */
  readonly fault: number;
  readonly fromNs: number;
  untilNs: number;
}

export interface OutageStart extends Span {
  readonly outage?: Span;
}

/** Conditions that held at the same time, by `keyOf`, the earliest first. */
type State = ReadonlyMap<string, Condition>;

/** Periods that met the same states. */
interface Group {
  readonly count: number;
  readonly states: readonly State[];
}

/**
 * The conditions that the most periods met at once, if more than half did. With `start`, those that held in that
 * time instead, or those that held for most of `start.outage` if they are more. `needed` has the ids of the faults that
 * reruns found necessary, and leaves out other types.
 */
export function commonState(
  spans: readonly ConditionSpan[],
  periods: readonly Span[],
  needed?: readonly number[],
  start?: OutageStart,
): ClusterState | undefined {
  const relevant = withoutUnneededTypes(spans, needed).toSorted((a, b) => a.fromNs - b.fromNs);
  const groups = groupsOf(periods, relevant);
  const [largestGroup] = groups.toSorted((a, b) => b.count - a.count);

  const candidates = start ? statesDuring(start, relevant) : (largestGroup?.states ?? []);
  const lasting = start?.outage ? [lastingState(start.outage, relevant)] : [];
  const [fullest] = [...candidates, ...lasting].toSorted((a, b) => b.size - a.size);
  if (fullest === undefined || fullest.size === 0) return undefined;

  // A state without any needed fault would pass for the cause, which reruns found elsewhere.
  if (needed?.length) {
    const hasNeededFault = spans.some(
      ({ fault, condition }) => needed.includes(fault) && fullest.has(keyOf(condition)),
    );
    if (!hasNeededFault) return undefined;
  }

  const conditions = [...fullest.values()].filter((condition) => !isImpliedIn(fullest, condition));
  const meeting = groups.filter(({ states }) => states.some((state) => hasAll(state, conditions)));
  const count = sum(meeting.map((group) => group.count));
  if (!start && count <= periods.length / 2) return undefined;
  return count < periods.length ? { conditions, count } : { conditions };
}

/** By type and not by fault: with three nodes down, "while two were down" would be too little, although two suffice. */
function withoutUnneededTypes(spans: readonly ConditionSpan[], needed?: readonly number[]): readonly ConditionSpan[] {
  if (needed === undefined) return spans;

  const neededSpans = spans.filter(({ fault }) => needed.includes(fault));
  const neededTypes = new Set(neededSpans.map(({ condition }) => condition.type));
  // No rerun can rule out a crash that no fault caused.
  return spans.filter(({ fault, condition }) => fault < 0 || neededTypes.has(condition.type));
}

/** Periods between the same changes meet the same conditions, so one of each group is enough. `spans` are by start. */
function groupsOf(periods: readonly Span[], spans: readonly ConditionSpan[]): Group[] {
  const startsNs = spans.map(({ fromNs }) => fromNs);
  const endsNs = spans.map(({ untilNs }) => untilNs).sort((a, b) => a - b);
  const alike = groupBy(periods, ({ fromNs, untilNs }) => {
    const begunByItsEnd = countBelow(startsNs, untilNs + 1);
    const endedByItsStart = countBelow(endsNs, fromNs + 1);
    return `${begunByItsEnd} ${endedByItsStart}`;
  });
  return [...alike.values()].map((members) => ({ count: members.length, states: statesDuring(members[0]!, spans) }));
}

/** The state at the start of a period, and whenever a condition begins in it. An end only makes a state smaller. */
function statesDuring(period: Span, spans: readonly ConditionSpan[]): State[] {
  const overlapping = spans.filter(({ fromNs, untilNs }) => fromNs <= period.untilNs && period.fromNs < untilNs);
  const instantsNs = new Set(overlapping.map(({ fromNs }) => Math.max(fromNs, period.fromNs)));
  return [...instantsNs].map((instantNs) => stateAt(instantNs, overlapping));
}

/** The conditions that held for more than half of a period. All of them include its middle. */
function lastingState(period: Span, spans: readonly ConditionSpan[]): State {
  const halfNs = (period.untilNs - period.fromNs) / 2;
  const lasting = spans.filter((span) => overlapOf(span, period) > halfNs);
  return stateAt(period.fromNs + halfNs, lasting);
}

function stateAt(instantNs: number, spans: readonly ConditionSpan[]): State {
  const state = new Map<string, Condition>();
  for (const { condition, fromNs, untilNs } of spans) {
    if (fromNs <= instantNs && instantNs < untilNs) state.set(keyOf(condition), condition);
  }
  return state;
}

const keyOf = ({ type, nodes, others }: Condition): string => `${type} ${nodes} ${others}`;

const hasAll = (state: State, conditions: readonly Condition[]): boolean =>
  conditions.every((condition) => state.has(keyOf(condition)) || isImpliedIn(state, condition));

const isImpliedIn = (state: State, narrow: Condition): boolean =>
  [...state.values()].some((wide) => implies(wide, narrow));

/** A fault on n2 adds nothing to one of the same kind on all nodes, and they share a clause. */
function implies(wide: Condition, narrow: Condition): boolean {
  if (wide.type !== narrow.type) return false;
  // Each partition or cut link gets a separate clause.
  if (wide.others !== undefined || narrow.others !== undefined) return false;

  const isSmaller = narrow.nodes.length > 0 && narrow.nodes.length < wide.nodes.length;
  return isSmaller && narrow.nodes.every((node) => wide.nodes.includes(node));
}
