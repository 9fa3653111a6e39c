/**
 * Finds the calls that decided a failed check. A write is deciding if, with it undone, the check passes or the call
 * that failed acts differently. An output is deciding if the check looked at it: a checked event or reply, or a
 * response in the counterexample of a history.
 *
 * A call is one recorded run of a handler, and its `owner` is the node and part whose state it has. A write is its
 * change of one entry of that state. The slice (`slice.ts`) has the calls that the failure depends on, and `Start`
 * (`start.ts`) those at which that search began. A history's counterexample is typically a write, and then a read that
 * misses it.
 *
 * In `Start`, `last` is the call at which the check failed, `remembered` has the earlier calls whose data the invariant
 * had stored in its memory, and `answers` has the calls that responded to the counterexample's operations.
 * `outside(part, name)` is the name of a part's event or field in the whole protocol.
 */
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

/** Returns a few deciders, the most direct first. The slice must be closed: all its dependencies have been added. */
export function decidersOf(failure: Failure, slice: Slice, start: Start): Decider[] {
  const candidates =
    failure.subject.kind === "violation"
      ? violationDeciders(failure, slice, start)
      : [...(start.written ?? []).map(asDecider), ...historyDeciders(failure, slice, start.answers ?? [])];
  const found = candidates.filter(({ writes, outputs }) => writes.length + outputs.length > 0);

  // Merge the entries of each call.
  return [...new Set(found.map(({ call }) => call))].slice(0, MOST_DECIDERS).map((call) => {
    const ofCall = found.filter((decider) => decider.call === call);
    return {
      call,
      writes: [...new Set(ofCall.flatMap(({ writes }) => writes))],
      outputs: [...new Set(ofCall.flatMap(({ outputs }) => outputs))],
    };
  });
}

const asDecider = ({ call, write }: Written): Decider => ({ call, writes: [write], outputs: [] });

function violationDeciders(failure: Failure, slice: Slice, { last, remembered = [] }: Start): Decider[] {
  if (last?.thrown !== undefined) return writesBehind(last, slice).map(asDecider);

  const { onEvent = {}, onReply } =
    failure.protocol.invariants?.find(({ name }) => name === failure.subject.name) ?? {};
  const checkedOutputs = ({ effects, part }: Call): HandlerEffect[] =>
    effects.filter(({ method, args: [name] }) => {
      if (method === "emit") return name in onEvent || outside(part ?? "", name) in onEvent;
      return method === "reply" && onReply;
    });

  const checkWrites = writesBehindCheck(failure, slice);
  // Of each earlier call that the invariant remembered, keep the writes to the same paths as the deciding writes. If it
  // has none, the invariant must have seen its outputs.
  const paths = new Set(checkWrites.map(({ write }) => pathOf(write)));
  const earlier = remembered.map((call) => {
    const writes = call.writes.filter((write) => paths.has(pathOf(write)));
    return { call, writes, outputs: writes.length > 0 ? [] : checkedOutputs(call) };
  });

  const lastWrote = checkWrites.some(({ call }) => call === last);
  const outputs = last === undefined || lastWrote ? [] : checkedOutputs(last);
  if (outputs.length === 0) return [...checkWrites.map(asDecider), ...earlier];

  // The check failed on an output of the last call, so add the most direct write behind that call.
  const behind = writesBehind(last!, slice).slice(0, 1);
  return [{ call: last!, writes: [], outputs }, ...checkWrites.map(asDecider), ...earlier, ...behind.map(asDecider)];
}

/**
 * The earlier writes without which a call acts differently. The entries that the call's input names come first, and
 * then the latest writes.
 */
function writesBehind(call: Call, slice: Slice): Written[] {
  const { deciding, causes } = slice.need(call);
  const isAsked = ({ write }: Written): number => Number(asksFor(call, write));
  return [...causes]
    .flatMap((cause) =>
      cause.writes.filter((write) => deciding.includes(write)).map((write) => ({ call: cause, write })),
    )
    .sort((a, b) => isAsked(b) - isAsked(a) || b.call.index - a.call.index);
}

/**
 * The writes that make the invariant fail on a node's final state, the latest first. Each is found by undoing one write
 * and checking again (`passesWith`). The check sees a state through `inspect`, so a write to any field may count.
 */
function writesBehindCheck({ calls, protocol, invariant }: Failure, slice: Slice): Written[] {
  const { fields, passesWith } = invariant;
  if (passesWith === undefined) return [];

  const checkedCalls = calls.filter(({ node, isClient }) => !isClient && fields.has(node));
  const latest = new Map(checkedCalls.map((call) => [call.owner, call]));
  const found = [...latest.values()].flatMap((final) => {
    const { node, owner, part, after } = final;
    const checkedFields = fields.get(node)!;
    // The fields that the check read, and that have another value in this state.
    const checkedChangesIn = (state: State): State => {
      const shown = Object.entries(shownBy(codeOf(protocol, final), state));
      const named = shown.map(([field, value]) => [part === undefined ? field : outside(part, field), value] as const);
      return Object.fromEntries(
        named.filter(([field, value]) => field in checkedFields && !equal(value, checkedFields[field])),
      );
    };

    const decides = ({ write }: Written): boolean => {
      if (equal(entryAt(after, write), write.before)) return false;
      try {
        const changed = checkedChangesIn(withEntry(after, write, write.before));
        return Object.keys(changed).length > 0 && passesWith(node, changed);
      } catch {
        return false; // Undoing the entry alone made the state invalid, as with an index without its log.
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

/**
 * For a failed check of the history: the last two responses, the write that lost the value of the first operation, and
 * the writes that let a node serve the second.
 */
function historyDeciders({ operations, calls }: Failure, slice: Slice, answers: readonly Call[]): Decider[] {
  const responses = answers.map((call) => ({
    call,
    writes: [],
    outputs: outputsOf(call).filter((output) =>
      answeredBy({ effects: [output] }).some((id) => operations.includes(id)),
    ),
  }));
  const requestsOf = (answer: Call | undefined): Call[] => {
    const operation = answer && operations.findLast((id) => answeredBy(answer).includes(id));
    return calls.filter(
      ({ hook, input }) => (hook === "onRequest" || hook === "onOperation") && input[0].operation === operation,
    );
  };

  // The first operation is the update, and the second the read.
  const [update] = requestsOf(answers.at(-2));
  const reading = [...requestsOf(answers.at(-1)).filter((call) => slice.needs.has(call)), ...answers.slice(-1)];
  const lost = update === undefined ? [] : lossesOf(update.input[0], slice).slice(0, 1);
  return [...responses, ...[...lost, ...writesEnabling(reading, slice)].map(asDecider)];
}

/**
 * Whether `data` contains an update's value under its key, as `{ k1: 5 }` and `{ key: "k1", value: 5 }` do for k1 = 5.
 * `isOfKey` says that `data` itself is stored under that key.
 */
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

/** The types of a call's outputs. It omits their values, so a read with another result counts as the same response. */
const kindsOfOutputs = (call: Pick<Call, "effects">): string =>
  String([...new Set(outputsOf(call).map(({ method, args }) => `${method} ${args[1]?.type}`))]);

/**
 * The earlier writes without which the node would not have served the operation, such as those of an election. Only the
 * latest call's are returned. `reading` are the calls that served it.
 */
function writesEnabling(reading: readonly Call[], slice: Slice): Written[] {
  const found = reading.flatMap((call) =>
    writesBehind(call, slice).filter(({ call: writer, write }) => {
      // Skip a write that the read's own calls led to. `rootOf` is the call at the start of the writer's chain of
      // inputs.
      if (reading.includes(rootOf(writer, slice))) return false;
      const again = repeatCall(call, withEntry(call.booted, write, write.before));
      return again.error === undefined && kindsOfOutputs(again) !== kindsOfOutputs(call);
    }),
  );
  const latest = Math.max(...found.map(({ call }) => call.index));
  return found.filter(({ call }) => call.index === latest);
}
