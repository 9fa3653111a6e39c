/**
 * Finds an operation that took effect twice, through two of its attempts. A second acknowledgement does not show that,
 * so this looks in the states for the changes that each attempt made to the failure's key.
 *
 * For example, a client retries `write x=1`. The first attempt is applied, then another client's `write x=2`, and then
 * the second attempt.
 *
 * A `Call` is one recorded run of a handler, and its `owner` is the node and part whose state it has. Its `writes` each
 * change one `field` of that state, at the path `segments`. `slice.needs` has the calls that the failure depends on.
 */
import { equal, type Request } from "../../../protocol.ts";
import { formatInstant } from "../../../text/times.ts";
import { codeOf, effectsOf, isLost, type Call } from "./calls.ts";
import { objectsIn } from "./origins.ts";
import type { Slice } from "./slice.ts";
import { replicatedFields, type Failure } from "./start.ts";
import { isRequest, requestText } from "./values.ts";
import { entryAt, isTable, pathOf, type Entry } from "./entries.ts";
import { deltaOf } from "./writes.ts";

/** A change of a key's entry on behalf of one attempt. */
interface AppliedAttempt {
  readonly request: Request;
  readonly call: Call;
  readonly entry: Entry;
}

const acknowledgedBy = (call: Call): Request[] =>
  effectsOf(call, "reply").flatMap(([request, { type }]) => (type === "ok" ? request : []));

/**
 * The requests that a call may be carrying out, the nearest first. They are followed backwards through the messages that
 * led to the call, and through a timer with a key, such as the one that resends a single operation's messages. Each call
 * on the way has either received a request, or may have taken one out of its state, where it had waited in a queue.
 */
function* requestsBehind(last: Call, slice: Slice): Generator<Request> {
  for (let call: Call | undefined = last; call !== undefined; call = slice.originOf(call)?.call) {
    if (call.hook === "onRequest") yield call.input[0];
    yield* call.writes.flatMap((write) => objectsIn(deltaOf(write).removed)).filter(isRequest);

    const continuesExchange = call.hook === "onTimer" ? call.input[0] : ["onMessage", "onSynced"].includes(call.hook);
    if (!continuesExchange) return;
  }
}

function storedBy(call: Call, isStored: (request: Request) => boolean, slice: Slice): Request | undefined {
  for (const request of requestsBehind(call, slice)) if (isStored(request)) return request;
  return undefined;
}

/** Whether an entry is the value, or a record with it. A stored request does not count: it is not applied yet. */
const hasValue = (stored: unknown, value: unknown): boolean =>
  equal(stored, value) || (isTable(stored) && !isRequest(stored) && equal(stored["value"], value));

/** The changes that a call made to the key's data, each with the request that caused it. */
function appliedIn(call: Call, { protocol, subject: { key } }: Failure, slice: Slice): AppliedAttempt[] {
  const code = codeOf(protocol, call);
  return call.writes.flatMap(({ field, segments }) => {
    const keyDepth = segments.findIndex(({ name }) => name === key);
    if (keyDepth < 0) return [];
    // Only data counts: the fields that `replicated` reads, or else the durable ones. Without either, all fields do.
    const dataFields = code.replicated ? [...replicatedFields(code, call.after)] : code.durable;
    if (dataFields !== undefined && !dataFields.includes(field)) return [];

    const entry = { field, segments: segments.slice(0, keyDepth + 1) };
    const isStored = ({ f, key: written, value }: Request): boolean =>
      f === "write" &&
      written === key &&
      hasValue(entryAt(call.after, entry), value) &&
      !hasValue(entryAt(call.before, entry), value);
    const acknowledged = acknowledgedBy(call).filter((request) => request.key === key && request.value !== null);
    const write = acknowledged.find(isStored) ?? storedBy(call, isStored, slice);
    // A write is recognized by its value. Any other update, such as an increment, counts only if this call both
    // received and acknowledged it.
    const request = write ?? acknowledged.find((update) => update.f !== "write" && update === call.input[0]);
    return request === undefined ? [] : { request, call, entry };
  });
}

/**
 * Describes a repeated effect that the failure needs, if possible of one of its own operations. `calls` are those that
 * received and applied the two attempts. The attempts are named in the order in which they took
 * effect, which need not be the order in which they were sent.
 */
export function repeatedEffectOf(failure: Failure, slice: Slice): { text: string; calls: Call[] } | undefined {
  const { calls, events, operations } = failure;
  const applied = calls.flatMap((call) => appliedIn(call, failure, slice));

  const isRepeat = (first: AppliedAttempt, second: AppliedAttempt): boolean => {
    const isSameOperation = first.request.operation === second.request.operation;
    if (!isSameOperation || first.request.attempt === second.request.attempt) return false;
    if (first.entry.field !== second.entry.field || first.call.index >= second.call.index) return false;

    // If a crash took the field in between, the second attempt only restores the first effect.
    const between = calls.slice(first.call.index, second.call.index);
    const isOnFirstNode = (call: Call): boolean => call.owner === first.call.owner;
    const losesField = (call: Call): boolean =>
      call.writes.some((write) => write.field === first.entry.field && isLost(write, call));
    if (between.some((call) => isOnFirstNode(call) && losesField(call))) return false;

    // An update other than a write is repeated if the same node applies it twice.
    if (first.request.f !== "write") return isOnFirstNode(second.call);
    // Storing a value again is harmless, unless it overwrites another update that came in between.
    const overwritten = entryAt(second.call.before, second.entry);
    return applied.some(({ call, request }) => {
      const isOverwritten = request.f !== "write" || hasValue(overwritten, request.value);
      return (
        request.operation !== first.request.operation && isOverwritten && isOnFirstNode(call) && between.includes(call)
      );
    });
  };

  const textOf = ({ request, call, entry }: AppliedAttempt): string =>
    `attempt ${request.attempt} changed ${pathOf(entry)} on ${call.node} at ${formatInstant(events.at(call.event)!.time)}`;

  const arrivalOf = ({ request }: AppliedAttempt): Call[] =>
    calls.filter(({ hook, input }) => hook === "onRequest" && equal(input[0], request)).slice(0, 1);

  const isOfFailure = ({ request }: AppliedAttempt): number => Number(operations.includes(request.operation));
  const needed = applied.filter(({ call }) => slice.needs.has(call));
  for (const second of needed.sort((a, b) => isOfFailure(b) - isOfFailure(a))) {
    const first = applied.find((attempt) => isRepeat(attempt, second));
    if (first === undefined) continue;

    return {
      text: `${requestText(first.request)} took effect twice: ${textOf(first)}, and then ${textOf(second)}`,
      calls: [second.call, first.call, ...arrivalOf(second), ...arrivalOf(first)],
    };
  }
  return undefined;
}
