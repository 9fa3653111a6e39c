/**
 * Orders a history's events by time. Equal times prove no order, so intervals are closed, as in Porcupine: at one
 * instant, invocations precede other processes' completions. Each process keeps its own order.
 *
 * No single order does both if two processes each complete an operation and invoke the next at the same instant: one of
 * them must go first. Such a tie is *crossing*. It is broken by the clients' names, so that the order of lines does not
 * matter, and a violation counts only if it remains after {@link withTiesOverlapping}.
 */
import type { HistoryEvent, Operation } from "../history.ts";
import type { Recording } from "./format.ts";

type TimedEvent = Pick<HistoryEvent, "process" | "client" | "time"> & {
  readonly isInvocation: boolean;
  readonly position: number;
};

/** Where only operations were kept, the events of failed ones are missing. */
function timedEventsOf({ history, operations }: Recording): TimedEvent[] {
  if (operations === undefined) {
    return history.map(({ process, client, time, type }, position) => {
      return { process, client, time, isInvocation: type === "invoke", position };
    });
  }
  return operations.flatMap(({ process, client, invoked, invokedAt, returned, returnedAt }) => {
    const invocation = { process, client, time: invokedAt, isInvocation: true, position: invoked };
    const completion = { process, client, time: returnedAt, isInvocation: false, position: returned };
    return returned === Infinity ? [invocation] : [invocation, completion];
  });
}

/** The events of each instant, in the order of their lines. */
function* instantsOf(recording: Recording): Generator<TimedEvent[]> {
  const events = timedEventsOf(recording).sort((a, b) => a.time - b.time || a.position - b.position);
  for (let from = 0, until = 0; from < events.length; from = until) {
    while (events[until]?.time === events[from]!.time) until += 1;
    yield events.slice(from, until);
  }
}

/** Splits an instant into the invocations that can go first, the completions that can go last, and the rest. */
function phasesOf(instant: readonly TimedEvent[]) {
  const lastOf = new Map(instant.map((event) => [event.process, event]));
  const firstOf = new Map(instant.toReversed().map((event) => [event.process, event]));
  const isOpening = (event: TimedEvent): boolean => event.isInvocation && firstOf.get(event.process) === event;
  const isClosing = (event: TimedEvent): boolean => !event.isInvocation && lastOf.get(event.process) === event;

  const sorted = instant.toSorted(byClient);
  const chained = sorted.filter((event) => !isOpening(event) && !isClosing(event));
  const isCrossing = chained.some(({ process }) => process !== chained[0]!.process);
  return { ordered: [...sorted.filter(isOpening), ...chained, ...sorted.filter(isClosing)], isCrossing };
}

function byClient(a: TimedEvent, b: TimedEvent): number {
  if (a.client === b.client) return a.process - b.process;
  return a.client < b.client ? -1 : 1;
}

export function inOrder(recording: Recording): Recording {
  const order: number[] = [];
  let hasCrossingTies = false;
  for (const instant of instantsOf(recording)) {
    const { ordered, isCrossing } = instant.length > 1 ? phasesOf(instant) : { ordered: instant, isCrossing: false };
    for (const { position } of ordered) order.push(position);
    hasCrossingTies ||= isCrossing;
  }
  return { ...reordered(recording, order), ...(hasCrossingTies && { hasCrossingTies }) };
}

/** The same history, in which all operations that meet in a crossing tie overlap, even those of one process. */
export function withTiesOverlapping(recording: Recording): Recording {
  const order = [...instantsOf(recording)].flatMap((instant) => {
    if (!phasesOf(instant).isCrossing) return instant;
    return instant.toSorted((a, b) => Number(b.isInvocation) - Number(a.isInvocation));
  });
  const positions = order.map(({ position }) => position);
  return reordered({ ...recording, history: withProcessPerOperation(recording.history) }, positions);
}

/** A process cannot have two operations open. Sessions are unaffected, because they go by `client`. */
function withProcessPerOperation(history: readonly HistoryEvent[]): HistoryEvent[] {
  const invokedAt = new Map<number, number>();
  return history.map((event, position) => {
    if (event.type === "invoke") invokedAt.set(event.process, position);
    return { ...event, process: invokedAt.get(event.process) ?? position };
  });
}

/** `order` has the events' old positions. The lines of events that it leaves out go last. */
function reordered(recording: Recording, order: readonly number[]): Recording {
  const { history, operations, lines } = recording;
  const newPositions = new Int32Array(lines.length).fill(-1);
  order.forEach((position, newPosition) => (newPositions[position] = newPosition));

  return {
    ...recording,
    history: operations === undefined ? order.map((position) => history[position]!) : history,
    ...(operations !== undefined && { operations: moved(operations, newPositions) }),
    lines: [
      ...order.map((position) => lines[position]!),
      ...lines.filter((_, position) => newPositions[position]! < 0),
    ],
  };
}

function moved(operations: readonly Operation[], newPositions: Int32Array): Operation[] {
  return operations
    .map((operation) => ({
      ...operation,
      invoked: newPositions[operation.invoked]!,
      returned: newPositions[operation.returned] ?? Infinity,
    }))
    .sort((a, b) => a.invoked - b.invoked)
    .map((operation, index) => ({ ...operation, index }));
}
