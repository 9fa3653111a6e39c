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
import { rootOf, type Slice } from "./slice.ts";
import { replicatedFields, type Failure } from "./start.ts";
import { isRequest, requestText } from "./values.ts";
import { entryAt, isTable, pathOf, type Entry } from "./entries.ts";

/** A change of a key's entry on behalf of one attempt. */
interface AppliedAttempt {
  readonly request: Request;
  readonly call: Call;
  readonly entry: Entry;
}

const acknowledgedBy = (call: Call): Request[] =>
  effectsOf(call, "reply").flatMap(([request, { type }]) => (type === "ok" ? request : []));

/**
 * The client's request, if one started the chain of messages that led to this call. The chain continues through a timer
 * with a key, such as the one that resends a single operation's messages.
 */
function requestBehind(call: Call, slice: Slice): Request[] {
  let root = rootOf(call, slice);
  while (root.hook === "onTimer" && root.input[0]) {
    const setter = slice.originOf(root)?.call;
    if (setter === undefined) break;
    root = rootOf(setter, slice);
  }
  return root.hook === "onRequest" ? [root.input[0]] : [];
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
    const isStored = ({ f, value }: Request): boolean =>
      f === "write" && hasValue(entryAt(call.after, entry), value) && !hasValue(entryAt(call.before, entry), value);
    const acknowledged = acknowledgedBy(call).filter((request) => request.key === key && request.value !== null);
    const write = [...acknowledged, ...requestBehind(call, slice)].find(
      (request) => request.key === key && isStored(request),
    );
    // A write is recognized by its value. Any other update, such as an increment, counts only if this call both
    // received and acknowledged it.
    const request = write ?? acknowledged.find((update) => update.f !== "write" && update === call.input[0]);
    return request === undefined ? [] : { request, call, entry };
  });
}

/**
 * Describes the first repeated effect that the failure needs. The attempts are named in the order in which they took
 * effect, which need not be the order in which they were sent.
 */
export function repeatedEffectText(failure: Failure, slice: Slice): string | undefined {
  const { calls, events } = failure;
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
    // Storing a value again is harmless, unless another write came in between.
    return applied.some(
      ({ call, request }) =>
        request.operation !== first.request.operation && isOnFirstNode(call) && between.includes(call),
    );
  };

  const textOf = ({ request, call, entry }: AppliedAttempt): string =>
    `attempt ${request.attempt} changed ${pathOf(entry)} on ${call.node} at ${formatInstant(events.at(call.event)!.time)}`;

  for (const second of applied.filter(({ call }) => slice.needs.has(call))) {
    const first = applied.find((attempt) => isRepeat(attempt, second));
    if (first !== undefined) {
      return `${requestText(first.request)} took effect twice: ${textOf(first)}, and then ${textOf(second)}`;
    }
  }
  return undefined;
}
