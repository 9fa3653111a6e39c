/** Finds a request that took effect twice. A second acknowledgement does not show that, so this reads the states. */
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

/** The request that started the chain of messages which led to this call. */
function requestBehind(call: Call, slice: Slice): Request[] {
  const { hook, input } = rootOf(call, slice);
  return hook === "onRequest" ? [input[0]] : [];
}

const holds = (stored: unknown, value: unknown): boolean =>
  equal(stored, value) || (isTable(stored) && !isRequest(stored) && equal(stored["value"], value));

function appliedIn(call: Call, { protocol, subject: { key } }: Failure, slice: Slice): AppliedAttempt[] {
  const code = codeOf(protocol, call);
  return call.writes.flatMap(({ field, segments }) => {
    const at = segments.findIndex(({ name }) => name === key);
    if (at < 0) return [];
    const data = code.replicated ? [...replicatedFields(code, call.after)] : code.durable;
    if (data?.includes(field) === false) return [];
    const entry = { field, segments: segments.slice(0, at + 1) };
    const stores = ({ f, value }: Request): boolean =>
      f === "write" && holds(entryAt(call.after, entry), value) && !holds(entryAt(call.before, entry), value);
    const own = acknowledgedBy(call).filter((one) => one.key === key && one.value !== null);
    const request =
      [...own, ...requestBehind(call, slice)].find((one) => one.key === key && stores(one)) ??
      // Any other update has no value to recognize, so only a call that applies it on receipt counts.
      own.find((one) => one.f !== "write" && one === call.input[0]);
    return request === undefined ? [] : { request, call, entry };
  });
}

/** In the order in which the attempts took effect, which need not be the order in which they were sent. */
export function repeatedEffectText(failure: Failure, slice: Slice): string | undefined {
  const { calls, events } = failure;
  const applied = calls.flatMap((call) => appliedIn(call, failure, slice));
  const isRepeat = (first: AppliedAttempt, second: AppliedAttempt): boolean => {
    if (first.request.operation !== second.request.operation || first.request.attempt === second.request.attempt)
      return false;
    if (first.entry.field !== second.entry.field || first.call.index >= second.call.index) return false;
    const between = calls.slice(first.call.index, second.call.index);
    if (
      between.some(
        (call) =>
          call.owner === first.call.owner &&
          call.writes.some((write) => write.field === first.entry.field && isLost(write, call)),
      )
    )
      return false;
    if (first.request.f !== "write") return first.call.owner === second.call.owner;
    // Storing a value again is harmless, unless another write came in between.
    return applied.some(
      ({ call, request }) =>
        request.operation !== first.request.operation && call.owner === first.call.owner && between.includes(call),
    );
  };
  const textOf = ({ request, call, entry }: AppliedAttempt): string =>
    `attempt ${request.attempt} changed ${pathOf(entry)} on ${call.node} at ${formatInstant(events.at(call.event)!.time)}`;
  for (const second of applied.filter(({ call }) => slice.needs.has(call))) {
    const first = applied.find((one) => isRepeat(one, second));
    if (first !== undefined)
      return `${requestText(first.request)} took effect twice: ${textOf(first)}, and then ${textOf(second)}`;
  }
  return undefined;
}
