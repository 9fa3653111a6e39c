/**
 * The first step of finding a failure's causes: choose the handler calls to start from.
 *
 * A *call* is one recorded run of a handler, and a *write* is its change of one entry of the state. The *slice*
 * (`slice.ts`) is the set of calls that the failure depends on, found by following causes backwards from the calls
 * that this file *marks*. `slice.need(call)` marks one: either all that it did (`isWhole`), or only some of its
 * `writes`.
 *
 * What is marked depends on the failed check (`Subject`):
 * - an invariant: the call in which it failed, and the writers of the fields and the memory that it read. Its
 *   *memory* is what it keeps between events, such as the leader of each term;
 * - a schedule's assertion: the last change of the asserted field;
 * - a consistency level: the calls that handled the counterexample's operations;
 * - convergence: also the writers of the entries in which the replicas differ.
 *
 * A *stall* is a failed `progress` check. A *turn* is one call of a loop that keeps running, such as a timer's. A
 * field of a nested protocol (a *part*) has a prefixed name, which `outside` builds and `insideOf` splits.
 */
import type { Subject, ViolatedState } from "../../../explain/steps/index.ts";
import { equal, type AnyProtocol } from "../../../protocol.ts";
import { insideOf, outside } from "../../../protocol/parts.ts";
import type { State } from "../../../runtime/snapshot.ts";
import type { EventLookup } from "../../../trace/lookup.ts";
import type { FailedAssertion } from "../../../world/schedule/obstacle.ts";
import type { ViolationReads } from "./violation-reads.ts";
import { effectsOf, outputsOf, type Call, type Guard, type Recording } from "./calls.ts";
import { withoutReorderings } from "./loops.ts";
import type { Slice } from "./slice.ts";
import { firstRound, stallOf, stallStartOf } from "./stall.ts";
import type { Written } from "./history.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { deltaOf, writesBetween, type Write } from "./writes.ts";
import { addTokens } from "./tokens.ts";
import { contains, isTable, pathOf } from "./entries.ts";

/** A failure with its recorded calls, from `recordFailure`. */
export interface Failure {
  readonly subject: Subject;
  readonly scenario: Scenario;
  readonly protocol: AnyProtocol;
  /** How many steps of the simulator's queue the run took. */
  readonly steps: number;
  /** Whether the run's first calls were not recorded. */
  readonly isPartial: boolean;
  /** Up to the failure. */
  readonly calls: readonly Call[];
  readonly earlierTimers: Recording["earlierTimers"];
  readonly events: EventLookup;
  readonly invariant: ViolationReads;
  /** The counterexample's operations. The one that cannot be explained comes last. */
  readonly operations: readonly number[];
  /** Whether the check ran at the end of the run, and not in a call. */
  readonly isAtEnd: boolean;
  /** The first failed assertion of a schedule. */
  readonly assertion?: FailedAssertion | undefined;
  readonly guard: Guard | undefined;
}

/** How many of the last-read writers of an invariant's memory to mark. A scan of it stops at the conflicting entry. */
const MOST_SOURCES = 6;
/**
 * How many recent changes are marked, in one entry's history or in a field whose entries the violation does not name.
 */
const LAST_CHANGES = 8;

export interface Start {
  /** The fields that the check read. */
  readonly read: readonly ViolatedState[];
  /** At most two calls that conflict, such as the two that made n1 and n2 leaders of the same term. */
  readonly sides: readonly Call[];
  /** The call in which an invariant failed. */
  readonly last?: Call | undefined;
  /** The calls that wrote the entries of its memory that the invariant read, the likeliest cause first. */
  readonly remembered?: readonly Call[];
  /** The last changes of what the replicas differ in, or of what a schedule asserts. */
  readonly written?: readonly Written[];
  /** The calls that answered a counterexample's last two operations. */
  readonly answers?: readonly Call[];
}

/** Marks the first calls in `slice`, and returns those that the explanation is built around. */
export function markStart(failure: Failure, slice: Slice): Start {
  const { kind, name } = failure.subject;
  if (kind === "violation") return markViolation(failure, slice);
  if (name === "schedule" && failure.assertion) return markAssertion(failure.assertion, failure.calls, slice);

  markOperations(failure, slice);
  // In a stall, a reply that eventually came shows the recovery and not the cause, so no call is singled out.
  if (stallStartOf(failure.subject) !== undefined) return { read: [], sides: [] };

  const writers: Written[] = [];
  const read = name === "converged" || name === "eventual" ? markDivergence(failure, slice, writers) : [];
  const answers = [...new Set(failure.operations)].flatMap((operation) => answerTo(operation, failure) ?? []);

  writers.sort((a, b) => a.call.index - b.call.index);
  const lastWriterByNode = new Map(writers.map(({ call }) => [call.node, call]));
  const checksHistory = kind === "level" && read.length === 0;
  const sides = [...new Set(checksHistory ? answers : lastWriterByNode.values())].slice(-2);
  const written = writers.filter(({ call }) => sides.includes(call));
  return { read, sides, answers: checksHistory ? sides : [], written };
}

/** Marks the last change of the asserted field, and the node's last call, which may have failed to change it. */
function markAssertion({ node, mismatch }: FailedAssertion, calls: readonly Call[], slice: Slice): Start {
  const read = { node, field: mismatch?.path.split(".")[0] ?? "" };
  const lastChange = calls.findLast((call) => changesField(call, read));
  const lastCall = calls.findLast((call) => call.node === node);
  const sides = [...new Set([lastChange, lastCall])].filter((call) => call !== undefined);
  for (const call of sides) slice.need(call).isWhole = true;

  const writes = lastChange?.writes.filter((write) => changesField({ ...lastChange, writes: [write] }, read)) ?? [];
  return {
    read: mismatch === undefined ? [] : [read],
    sides,
    written: writes.map((write) => ({ call: lastChange!, write })),
  };
}

const changesField = ({ node, part, writes }: Call, state: ViolatedState): boolean =>
  node === state.node && writes.some(({ field }) => state.field === (part ? outside(part, field) : field));

/** The events that wrote the memory that the check read. Those of an entry that the violation names come last. */
function memorySources({ invariant, subject }: Failure): number[] {
  const named = invariant.memory.filter(({ key }) => subject.mentions?.names.includes(String(key)));
  const writers = [...invariant.memory, ...named].map(({ writer }) => writer);
  return [...new Set(writers.reverse())].slice(0, MOST_SOURCES).reverse();
}

/** Whether a write is to an entry whose key the violation's message names. The name of a node does not count. */
const isNamedBy = ({ subject, calls }: Failure, { segments }: Write): boolean =>
  segments.some(
    ({ name, isKey }) => isKey && subject.mentions?.names.includes(name) && !calls[0]!.nodes.includes(name),
  );

/**
 * Marks the last writers of the fields that the invariant read. `last` is the call in which it failed. Returns the
 * calls of other nodes that last wrote the same entries as `last`, such as the same log index.
 */
function markFields(failure: Failure, read: readonly ViolatedState[], last: Call | undefined, slice: Slice): Call[] {
  const isAlsoWrittenByLast = (write: Write): boolean =>
    last?.writes.some((lastWrite) => pathOf(lastWrite) === pathOf(write)) === true;
  const otherWriters = read.flatMap(({ node, field }) => {
    const inside = insideOf(failure.protocol.parts, field);
    const latest = slice
      .historiesOf(`${node}/${inside?.part ?? ""}`, inside?.name ?? field)
      .map((history) => history.at(-1)!);
    const named = latest.filter(({ write }) => isNamedBy(failure, write));
    const shared = latest.filter(({ call, write }) => call.node !== last?.node && isAlsoWrittenByLast(write));
    const relevant = named.length > 0 ? named : latest.slice(-LAST_CHANGES);
    for (const { call, write } of [...relevant, ...shared]) slice.need(call).writes.add(write);
    return shared.map(({ call }) => call);
  });
  return otherWriters.sort((a, b) => a.index - b.index);
}

/** Marks the call in which an invariant failed, and looks for the earlier call that it conflicts with. */
function markViolation(failure: Failure, slice: Slice): Start {
  const { subject, calls, invariant, isAtEnd } = failure;
  const { nodes = [], event = -1 } = subject;
  const read = [...invariant.fields].flatMap(([node, fields]) => Object.keys(fields).map((field) => ({ node, field })));

  // Marks the calls of an event, and returns the one that changed what the check read.
  const markEvent = (id: number): Call[] => {
    const didSomething = (call: Call): boolean =>
      call.thrown !== undefined || call.writes.length + outputsOf(call).length > 0;
    const activeCalls = slice.callsBehind(id).filter((call, position) => position === 0 || didSomething(call));
    for (const call of activeCalls) slice.need(call).isWhole = true;
    const writer = activeCalls.findLast(
      (call) => call.thrown !== undefined || read.some((state) => changesField(call, state)),
    );
    return writer === undefined ? activeCalls.slice(-1) : [writer];
  };

  const [last] = isAtEnd ? [] : markEvent(event);
  // Collect the candidates for the call that conflicts with `last`. The best ones come last.
  // `deciding` has the events that last changed the fields that were read. `overwritten` has those that set what
  // the invariant read of the node's previous state.
  const fieldWriters = [...invariant.deciding.flatMap(markEvent), ...markFields(failure, read, last, slice)];
  const remembered = memorySources(failure).flatMap(markEvent);
  const hasOnlyLast = [...fieldWriters, ...remembered].every((call) => call === last);
  if (hasOnlyLast) remembered.push(...invariant.overwritten.flatMap(markEvent));
  const others = [...fieldWriters, ...remembered].filter((call) => call !== last);

  // Each node that the violation names gets at least one call. It may have none yet, because `inspect` may show a field
  // under another name, and a check of events reads no field.
  for (const node of nodes) {
    const writingCalls = calls.filter((call) => call.node === node && call.writes.length > 0);
    const writer =
      writingCalls.findLast(({ writes }) => writes.some((write) => isNamedBy(failure, write))) ?? writingCalls.at(-1);
    if (writer === undefined || writingCalls.some((call) => slice.needs.has(call))) continue;
    slice.need(writer).isWhole = true;
    others.unshift(writer);
  }

  const sides = [...new Set([...(last ? [last] : []), ...others.reverse()])].slice(0, 2);
  return { read, sides, last, remembered: remembered.filter((call) => call !== last).reverse() };
}

/**
 * When something never happens, the cause is in what the nodes do instead. This marks and returns one turn of each
 * running loop. Each of `groups` has the turns of one loop.
 */
export function markLoops(failure: Failure, groups: readonly Call[][], slice: Slice): Call[] {
  const stall = stallOf(failure);
  const turns = stall === undefined ? lastTurnsOf(failure, groups) : firstRound(stall, groups);
  for (const turn of turns) slice.need(turn).isWhole = true;
  return turns;
}

/** The last turn of each loop that still ran in the second half of the wait. */
function lastTurnsOf({ events, subject }: Failure, groups: readonly Call[][]): Call[] {
  const timeOf = (event: number): number => events.at(event)?.time ?? 0;
  const endNs = timeOf(events.count - 1);
  const reportedNs = timeOf(subject.event ?? 0);
  // Late convergence is reported when the wait ends, and other failures when it begins.
  const isLate = subject.name === "converged" && subject.symptom === "late";
  const untilNs = isLate ? reportedNs : endNs;
  const fromNs = !isLate && reportedNs < endNs ? reportedNs : 0;

  const lastTurns = groups
    .flatMap((turns) => turns.findLast(({ event }) => timeOf(event) <= untilNs) ?? [])
    .filter(({ event }) => timeOf(event) >= (fromNs + untilNs) / 2);
  return withoutReorderings(lastTurns);
}

/** The operations that a call replied to or completed. */
export const answeredBy = (call: Pick<Call, "effects">): number[] =>
  [...effectsOf(call, "reply").filter(([, { type }]) => type !== "redirect"), ...effectsOf(call, "complete")].map(
    ([request]) => request?.operation ?? request,
  );

/** The call whose reply the client took, or else the last. After a retry or a hedged request, several nodes may reply. */
function answerTo(operation: number, { calls, events }: Failure): Call | undefined {
  const answers = calls.filter((call) => answeredBy(call).includes(operation));
  if (answers.length < 2) return answers[0];

  for (let id = answers[0]!.event; id < events.count; id += 1) {
    const event = events.at(id)!;
    const isCompletion = event.operation === operation && (event.kind === "ok" || event.kind === "fail");
    if (!isCompletion) continue;

    // A reply may wait for a sync, so its sender is known more surely than its call.
    const send = events.sendOf(events.at(event.cause)!);
    const sender = send && events.trace.header.nodes[send.node];
    return answers.findLast((call) => call.node === sender && call.event < id) ?? answers.at(-1);
  }
  return answers.at(-1);
}

/** The operations that a call failed. */
export const refusedBy = (call: Call): number[] =>
  [...effectsOf(call, "reply"), ...effectsOf(call, "complete")]
    .filter(([, { type }]) => type === "fail")
    .map(([request]) => request?.operation ?? request);

/**
 * The counterexample's operations, preceded by the write whose value the offending read returned. If a write that
 * was reported as failed matches, that one is chosen.
 */
export function operationsOf(
  { invocations = [], event = -1 }: Subject,
  calls: readonly Call[],
  events: EventLookup,
): number[] {
  const listed = (invocations.length > 0 ? invocations : [event]).map((id) => events.at(id)?.operation ?? -1);
  const { key, data = null } = events.at(event) ?? {};
  // The strings and numbers ("tokens") in the read's result. A starting depth of -4 searches 4 levels deeper than
  // usual.
  const returned = addTokens(data, new Set(), -4);

  const refused = new Set(calls.flatMap(refusedBy));
  const requests = calls.flatMap(({ hook, input }) => (hook === "onRequest" || hook === "onOperation" ? input[0] : []));
  const isReturned = (value: unknown): boolean => {
    const tokens = [...addTokens(value, new Set())].filter((token) => /\d/.test(token));
    return tokens.length > 0 && tokens.every((token) => returned.has(token));
  };

  const isOfKey = (requestKey = ""): boolean => requestKey === "" || requestKey === key || returned.has(requestKey);
  const failedWrite = requests.find(
    (request) => refused.has(request.operation) && isOfKey(request.key) && isReturned(request.value),
  );
  const source =
    failedWrite ?? requests.findLast((request) => data !== null && request.key === key && equal(request.value, data));
  return [source?.operation ?? -1, ...listed].filter((operation) => operation >= 0);
}

/** Marks the calls that received, stored and answered the counterexample's operations. */
function markOperations(failure: Failure, slice: Slice): void {
  const { operations, calls, subject } = failure;
  const isRequest = ({ hook, input }: Call): boolean =>
    (hook === "onRequest" || hook === "onOperation") && operations.includes(input[0].operation);
  const requests = calls.filter(isRequest);
  const updates = requests.map(({ input }) => input[0]).filter(({ value }) => value != null);
  // Whether a write stores the value of one of those updates under its key.
  const stores = (write: Write): boolean =>
    updates.some(({ key, value }) => {
      const stored = [deltaOf(write).added].flat().map((item) => (isTable(item) ? item["value"] : item));
      return write.segments.at(-1)?.name === key && stored.some((item) => equal(item, value));
    });

  const lastEvent = stallOf(failure)?.lastEvent ?? Infinity;
  for (const call of calls.filter(({ event }) => event <= lastEvent)) {
    const isRedirect = effectsOf(call, "reply").some(([, { type }]) => type === "redirect");
    const isAnswer = answeredBy(call).some((operation) => operations.includes(operation));
    if (isAnswer || (isRequest(call) && !isRedirect)) slice.need(call).isWhole = true;
    if (subject.kind === "level") for (const write of call.writes.filter(stores)) slice.need(call).writes.add(write);
  }
}

/** Marks the writers of the entries in which the replicas differ at the end, and adds them to `writers`. */
function markDivergence({ protocol, calls }: Failure, slice: Slice, writers: Written[]): ViolatedState[] {
  // The last call of each replica has its final state.
  const replicas = [...new Map(calls.filter(({ isClient }) => !isClient).map((call) => [call.owner, call])).values()];
  return replicas.flatMap(({ owner, node, part, after }) => {
    const differences = replicas
      .filter((other) => other.part === part)
      .flatMap((other) => replicatedDifferences(protocol.parts?.[part ?? ""] ?? protocol, other.after, after));
    return [...new Set(differences.map(({ field }) => field))].map((field) => {
      const differs = (write: Write): boolean =>
        differences.some((difference) => contains(difference, write) || contains(write, difference));
      const changes = slice
        .historiesOf(owner, field)
        .flat()
        .filter(({ write }) => differs(write));
      for (const change of changes.slice(-LAST_CHANGES)) {
        slice.need(change.call).isWhole = true;
        writers.push(change);
      }
      return { node, field: part === undefined ? field : outside(part, field) };
    });
  });
}

/**
 * The entries in which two replicas' data differs. The protocol's `replicated` extracts that data from a state. It
 * may also read fields that are not data, such as the role. Those are recognized by swapping the field between the
 * two states: if neither result changes, the field is left out.
 */
function replicatedDifferences(code: AnyProtocol, other: State, state: State): Write[] {
  const [theirs, ours] = [other, state].map((state) => code.replicated?.(state));
  if (theirs === undefined || ours === undefined || equal(theirs, ours)) return [];

  const isData = (field: string): boolean => {
    try {
      const mixed = code.replicated!({ ...state, [field]: other[field] });
      return !equal(mixed, ours) || !equal(code.replicated!({ ...other, [field]: state[field] }), theirs);
    } catch {
      return true; // Exchanging the field alone made a state invalid, as with an index without its log.
    }
  };

  const read = [...replicatedFields(code, state)];
  const fields = read.some(isData) ? read.filter(isData) : read;
  return writesBetween(other, state, new Set()).filter(({ field }) => fields.includes(field));
}

/** The fields of a state that the protocol's `replicated` reads. */
export function replicatedFields({ replicated }: AnyProtocol, state: State): Set<string> {
  const fields = new Set<string>();
  replicated?.(new Proxy(state, { get: (_, field: string) => fields.add(field) && state[field] }));
  return fields;
}
