/** The writes that decided a failed check: with one of them undone, the check or the call that failed acts otherwise. */
import { equal } from "../../../protocol.ts";
import { outside } from "../../../protocol/parts.ts";
import { repeatCall } from "../../calls/repeat.ts";
import { shownBy, type State } from "../../../runtime/snapshot.ts";
import { codeOf, isRestart, outputsOf, type Call, type HandlerEffect } from "./calls.ts";
import { rootOf, type Slice } from "./slice.ts";
import { asksFor, lastThat, type Written } from "./history.ts";
import { answeredBy, type Failure, type Start } from "./start.ts";
import { deltaOf, type Write } from "./writes.ts";
import { entryAt, isTable, pathOf, withEntry } from "./entries.ts";

/** A call, and what the check saw of it. */
export interface Decider {
  readonly call: Call;
  readonly writes: readonly Write[];
  readonly outputs: readonly HandlerEffect[];
}

const MOST_DECIDERS = 4;
/** The maximum number of entries that are undone on each node. The most recently changed come first. */
const MOST_ENTRIES = 200;

/** The most direct come first. The slice must be closed. */
export function decidersOf(failure: Failure, slice: Slice, start: Start): Decider[] {
  const all =
    failure.subject.kind === "violation"
      ? ofViolation(failure, slice, start)
      : [...(start.written ?? []).map(asDecider), ...ofHistory(failure, slice, start.answers ?? [])];
  const found = all.filter(({ writes, outputs }) => writes.length + outputs.length > 0);
  return [...new Set(found.map(({ call }) => call))].slice(0, MOST_DECIDERS).map((call) => {
    const own = found.filter((one) => one.call === call);
    return {
      call,
      writes: [...new Set(own.flatMap(({ writes }) => writes))],
      outputs: [...new Set(own.flatMap(({ outputs }) => outputs))],
    };
  });
}

const asDecider = ({ call, write }: Written): Decider => ({ call, writes: [write], outputs: [] });

function ofViolation(failure: Failure, slice: Slice, { last, remembered = [] }: Start): Decider[] {
  if (last?.thrown !== undefined) return writesBehind(last, slice).map(asDecider);
  const { onEvent = {}, onReply } = failure.protocol.invariants?.find((one) => one.name === failure.subject.name) ?? {};
  const checkedOutputs = ({ effects, part }: Call): HandlerEffect[] =>
    effects.filter(({ method, args: [name] }) =>
      method === "emit" ? name in onEvent || outside(part ?? "", name) in onEvent : method === "reply" && onReply,
    );
  const written = writesBehindCheck(failure, slice);
  // An earlier call got into the check's memory as the failing one did.
  const paths = new Set(written.map(({ write }) => pathOf(write)));
  const earlier = remembered.map((call) => {
    const writes = call.writes.filter((write) => paths.has(pathOf(write)));
    return { call, writes, outputs: writes.length > 0 ? [] : checkedOutputs(call) };
  });
  const outputs = last === undefined || written.some(({ call }) => call === last) ? [] : checkedOutputs(last);
  if (outputs.length === 0) return [...written.map(asDecider), ...earlier];
  const behind = writesBehind(last!, slice).slice(0, 1);
  return [{ call: last!, writes: [], outputs }, ...written.map(asDecider), ...earlier, ...behind.map(asDecider)];
}

/** The earlier writes without which a call acts differently: first the entries that it asks for, and then the latest. */
function writesBehind(call: Call, slice: Slice): Written[] {
  const { deciding, causes } = slice.need(call);
  const isAsked = ({ write }: Written): number => Number(asksFor(call, write));
  return [...causes]
    .flatMap((cause) => cause.writes.filter((one) => deciding.includes(one)).map((write) => ({ call: cause, write })))
    .sort((a, b) => isAsked(b) - isAsked(a) || b.call.index - a.call.index);
}

/** The latest first. The check sees a state through `inspect`, so any field may count. */
function writesBehindCheck({ calls, protocol, invariant }: Failure, slice: Slice): Written[] {
  const { fields, passesWith } = invariant;
  if (passesWith === undefined) return [];
  const latest = new Map(
    calls.filter(({ node, isClient }) => !isClient && fields.has(node)).map((one) => [one.owner, one]),
  );
  const found = [...latest.values()].flatMap((final) => {
    const { node, owner, part, after } = final;
    const read = fields.get(node)!;
    const changedIn = (state: State): State => {
      const shown = Object.entries(shownBy(codeOf(protocol, final), state));
      const named = shown.map(([field, value]) => [part === undefined ? field : outside(part, field), value] as const);
      return Object.fromEntries(named.filter(([field, value]) => field in read && !equal(value, read[field])));
    };
    const decides = ({ write }: Written): boolean => {
      if (equal(entryAt(after, write), write.before)) return false;
      try {
        const changed = changedIn(withEntry(after, write, write.before));
        return Object.keys(changed).length > 0 && passesWith(node, changed);
      } catch {
        return false; // The entry belongs with another one, such as an index with its log.
      }
    };
    return Object.keys(after)
      .flatMap((field) => slice.historiesOf(owner, field))
      .sort((a, b) => a.at(-1)!.call.index - b.at(-1)!.call.index)
      .slice(-MOST_ENTRIES)
      .flatMap((history) => lastThat(decides, history) ?? []);
  });
  return found.sort((a, b) => b.call.index - a.call.index);
}

/** The last two responses, where the value of the first was lost, and what let the node of the second serve it. */
function ofHistory({ operations, calls }: Failure, slice: Slice, answers: readonly Call[]): Decider[] {
  const responses = answers.map((call) => ({
    call,
    writes: [],
    outputs: outputsOf(call).filter((one) => answeredBy({ effects: [one] }).some((id) => operations.includes(id))),
  }));
  const requestsOf = (answer: Call | undefined): Call[] => {
    const operation = answer && operations.findLast((id) => answeredBy(answer).includes(id));
    return calls.filter(
      ({ hook, input }) => (hook === "onRequest" || hook === "onOperation") && input[0].operation === operation,
    );
  };
  const [update] = requestsOf(answers.at(-2));
  const reading = [...requestsOf(answers.at(-1)).filter((call) => slice.needs.has(call)), ...answers.slice(-1)];
  const lost = update === undefined ? [] : lossesOf(update.input[0], slice).slice(0, 1);
  return [...responses, ...[...lost, ...rolesOf(reading, slice)].map(asDecider)];
}

/** Whether `data` has an update's value. `isOfKey`: it is stored under the update's key. */
export function carries(data: unknown, update: { key: string; value: unknown }, isOfKey: boolean): boolean {
  if (isOfKey && equal(data, update.value)) return true;
  if (Array.isArray(data)) return data.some((item) => carries(item, update, isOfKey));
  if (!isTable(data)) return false;
  const hasKey = isOfKey || data["key"] === update.key;
  return Object.entries(data).some(([name, inner]) =>
    carries(inner, update, name === update.key || (hasKey && name === "value")),
  );
}

/** The needed writes that remove an update's value from a node, the latest first. */
function lossesOf(update: { key: string; value: unknown; operation: number }, slice: Slice): Written[] {
  if (update.value == null) return [];
  const removes = (write: Write): boolean => {
    const names = write.segments.map(({ name }) => name);
    const isOfKey = names.at(-1) === update.key || (names.at(-1) === "value" && names.includes(update.key));
    const { added, removed } = deltaOf(write);
    return carries(removed, update, isOfKey) && !carries(added, update, isOfKey);
  };
  return [...slice.needs]
    .filter(([call]) => !answeredBy(call).includes(update.operation))
    .flatMap(([call, { writes }]) =>
      (isRestart(call) ? call.writes : [...writes]).filter(removes).map((write) => ({ call, write })),
    )
    .sort((a, b) => b.call.index - a.call.index);
}

/** Without the values, so that another result of a read is the same response. */
const kindsOfOutputs = (call: Pick<Call, "effects">): string =>
  String([...new Set(outputsOf(call).map(({ method, args }) => `${method} ${args[1]?.type}`))]);

/** The writes of the last call before an operation without which its node would not have served it, such as an election. */
function rolesOf(reading: readonly Call[], slice: Slice): Written[] {
  const found = reading.flatMap((call) =>
    writesBehind(call, slice).filter(({ call: writer, write }) => {
      if (reading.includes(rootOf(writer, slice))) return false;
      const again = repeatCall(call, withEntry(call.booted, write, write.before));
      return again.error === undefined && kindsOfOutputs(again) !== kindsOfOutputs(call);
    }),
  );
  const latest = Math.max(...found.map(({ call }) => call.index));
  return found.filter(({ call }) => call.index === latest);
}
