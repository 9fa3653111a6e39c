/** Marks the calls at which the slice starts: those behind what the failed check read. */
import type { Subject, ViolatedState } from "../../../explain/steps/index.ts";
import { equal, type AnyProtocol } from "../../../protocol.ts";
import { insideOf, outside } from "../../../protocol/parts.ts";
import type { State } from "../../../runtime/snapshot.ts";
import type { EventLookup } from "../../../trace/lookup.ts";
import type { FailedAssertion } from "../../../world/schedule/obstacle.ts";
import type { ViolationReads } from "./violation-reads.ts";
import { effectsOf, outputsOf, type Call, type Guard } from "./calls.ts";
import { withoutReorderings } from "./loops.ts";
import type { Slice } from "./slice.ts";
import { firstRound, stallOf, stallStartOf } from "./stall.ts";
import type { Written } from "./history.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { deltaOf, writesBetween, type Write } from "./writes.ts";
import { addTokens } from "./tokens.ts";
import { contains, isTable, pathOf } from "./entries.ts";

export interface Failure {
  readonly subject: Subject;
  readonly scenario: Scenario;
  readonly protocol: AnyProtocol;
  /** How many the run took in the simulator's queue. */
  readonly steps: number;
  /** Whether the run's first calls were not recorded. */
  readonly isPartial: boolean;
  /** Up to the failure. */
  readonly calls: readonly Call[];
  readonly events: EventLookup;
  readonly invariant: ViolationReads;
  /** Those of the counterexample, the one that cannot be explained last. */
  readonly operations: readonly number[];
  /** Whether the check ran at the end of the run, and not in a call. */
  readonly isAtEnd: boolean;
  /** The first of a schedule. */
  readonly assertion?: FailedAssertion | undefined;
  readonly guard: Guard | undefined;
}

/** A check that scans its memory reads every entry, and stops at the conflict. */
const MOST_SOURCES = 6;
/**
 * How many recent changes are marked, in one entry's history or in a field whose entries the violation does not name.
 */
const LAST_CHANGES = 8;

export interface Start {
  /** The fields that the check read. */
  readonly read: readonly ViolatedState[];
  /** At most two calls that conflict. */
  readonly sides: readonly Call[];
  /** The call in which an invariant failed. */
  readonly last?: Call | undefined;
  /** The calls that set what it remembered, the most likely first. */
  readonly remembered?: readonly Call[];
  /** The last changes of what the replicas differ in, or of what a schedule asserts. */
  readonly written?: readonly Written[];
  /** The calls that answered a counterexample's last two operations. */
  readonly answers?: readonly Call[];
}

export function markStart(failure: Failure, slice: Slice): Start {
  const { kind, name } = failure.subject;
  if (kind === "violation") return markViolation(failure, slice);
  if (name === "schedule" && failure.assertion) return markAssertion(failure.assertion, failure.calls, slice);
  markOperations(failure, slice);
  // A late answer shows the recovery, and not the stall.
  if (stallStartOf(failure.subject) !== undefined) return { read: [], sides: [] };
  const writers: Written[] = [];
  const read = name === "converged" || name === "eventual" ? markDivergence(failure, slice, writers) : [];
  const answers = [...new Set(failure.operations)].flatMap(
    (operation) => failure.calls.findLast((call) => answeredBy(call).includes(operation)) ?? [],
  );
  const lastOfEach = new Map(writers.sort((a, b) => a.call.index - b.call.index).map(({ call }) => [call.node, call]));
  const isHistory = kind === "level" && read.length === 0;
  const sides = [...new Set(isHistory ? answers : lastOfEach.values())].slice(-2);
  return { read, sides, answers: isHistory ? sides : [], written: writers.filter(({ call }) => sides.includes(call)) };
}

/** Marks the last change of the asserted field, and the node's last call, which may have failed to change it. */
function markAssertion({ node, mismatch }: FailedAssertion, calls: readonly Call[], slice: Slice): Start {
  const read = { node, field: mismatch?.path.split(".")[0] ?? "" };
  const last = [calls.findLast((call) => changes(call, read)), calls.findLast((call) => call.node === node)];
  const sides = [...new Set(last.flatMap((call) => call ?? []))];
  for (const call of sides) slice.need(call).isWhole = true;
  const [call] = last;
  const writes = call?.writes.filter((write) => changes({ ...call, writes: [write] }, read)) ?? [];
  return {
    read: mismatch === undefined ? [] : [read],
    sides,
    written: writes.map((write) => ({ call: call!, write })),
  };
}

const changes = ({ node, part, writes }: Call, state: ViolatedState): boolean =>
  node === state.node && writes.some(({ field }) => state.field === (part ? outside(part, field) : field));

/** The events that wrote the memory that the check read. Those of an entry that the violation names come last. */
function memorySources({ invariant, subject }: Failure): number[] {
  const named = invariant.memory.filter(({ key }) => subject.mentions?.names.includes(String(key)));
  const writers = [...invariant.memory, ...named].map(({ writer }) => writer);
  return [...new Set(writers.reverse())].slice(0, MOST_SOURCES).reverse();
}

/** Whether it writes an entry that the violation's message names. */
const isNamedBy = ({ subject, calls }: Failure, { segments }: Write): boolean =>
  segments.some(
    ({ name, isKey }) => isKey && subject.mentions?.names.includes(name) && !calls[0]!.nodes.includes(name),
  );

/** Marks the last writers of the fields that were read. Returns the other nodes' writers of what `last` wrote. */
function markFields(failure: Failure, read: readonly ViolatedState[], last: Call | undefined, slice: Slice): Call[] {
  const isShared = (write: Write): boolean => last?.writes.some((one) => pathOf(one) === pathOf(write)) === true;
  const rivals = read.flatMap(({ node, field }) => {
    const inside = insideOf(failure.protocol.parts, field);
    const latest = slice.historiesOf(`${node}/${inside?.part ?? ""}`, inside?.name ?? field).map((all) => all.at(-1)!);
    const named = latest.filter(({ write }) => isNamedBy(failure, write));
    const shared = latest.filter(({ call, write }) => call.node !== last?.node && isShared(write));
    for (const { call, write } of [...(named.length > 0 ? named : latest.slice(-LAST_CHANGES)), ...shared])
      slice.need(call).writes.add(write);
    return shared.map(({ call }) => call);
  });
  return rivals.sort((a, b) => a.index - b.index);
}

function markViolation(failure: Failure, slice: Slice): Start {
  const { subject, calls, invariant, isAtEnd } = failure;
  const { nodes = [], event = -1 } = subject;
  const read = [...invariant.fields].flatMap(([node, fields]) => Object.keys(fields).map((field) => ({ node, field })));
  // Marks the calls of an event, and returns the one that changed what the check read.
  const mark = (id: number): Call[] => {
    const acting = slice
      .callsBehind(id)
      .filter((call, at) => at === 0 || call.thrown !== undefined || call.writes.length + outputsOf(call).length > 0);
    for (const call of acting) slice.need(call).isWhole = true;
    const writer = acting.findLast((call) => call.thrown !== undefined || read.some((one) => changes(call, one)));
    return writer === undefined ? acting.slice(-1) : [writer];
  };
  const [last] = isAtEnd ? [] : mark(event);
  // The best candidates for the other side come last.
  const ofFields = [...invariant.deciding.flatMap(mark), ...markFields(failure, read, last, slice)];
  const remembered = memorySources(failure).flatMap(mark);
  const isAlone = [...ofFields, ...remembered].every((call) => call === last);
  if (isAlone) remembered.push(...invariant.overwritten.flatMap(mark));
  const others = [...ofFields, ...remembered].filter((call) => call !== last);
  // `inspect` may show a field under another name, and a check of events reads no field.
  for (const node of nodes) {
    const own = calls.filter((call) => call.node === node && call.writes.length > 0);
    const writer = own.findLast(({ writes }) => writes.some((write) => isNamedBy(failure, write))) ?? own.at(-1);
    if (writer === undefined || own.some((call) => slice.needs.has(call))) continue;
    slice.need(writer).isWhole = true;
    others.unshift(writer);
  }
  const sides = [...new Set([...(last ? [last] : []), ...others.reverse()])].slice(0, 2);
  return { read, sides, last, remembered: remembered.filter((call) => call !== last).reverse() };
}

/** When something never happens, the cause is in what the nodes do instead: one turn of each running loop. */
export function markLoops(failure: Failure, groups: readonly Call[][], slice: Slice): Call[] {
  const stall = stallOf(failure);
  const turns = stall === undefined ? lastTurnsOf(failure, groups) : firstRound(stall, groups);
  for (const turn of turns) slice.need(turn).isWhole = true;
  return turns;
}

function lastTurnsOf({ events, subject }: Failure, groups: readonly Call[][]): Call[] {
  const timeOf = (event: number): number => events.at(event)?.time ?? 0;
  const endNs = timeOf(events.count - 1);
  const reportedNs = timeOf(subject.event ?? 0);
  // Late convergence is reported when the wait ends, and other failures when it begins.
  const isLate = subject.name === "converged" && subject.symptom === "late";
  const [fromNs, untilNs] = isLate ? [0, reportedNs] : [reportedNs < endNs ? reportedNs : 0, endNs];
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

/** The operations that a call failed. */
export const refusedBy = (call: Call): number[] =>
  [...effectsOf(call, "reply"), ...effectsOf(call, "complete")]
    .filter(([, { type }]) => type === "fail")
    .map(([request]) => request?.operation ?? request);

/** The counterexample's operations, after a write whose value one of them returned. A write that failed is preferred. */
export function operationsOf(
  { invocations = [], event = -1 }: Subject,
  calls: readonly Call[],
  events: EventLookup,
): number[] {
  const listed = (invocations.length > 0 ? invocations : [event]).map((id) => events.at(id)?.operation ?? -1);
  const { key, data = null } = events.at(event) ?? {};
  const returned = addTokens(data, new Set(), -4);
  const refused = new Set(calls.flatMap(refusedBy));
  const requests = calls.flatMap(({ hook, input }) => (hook === "onRequest" || hook === "onOperation" ? input[0] : []));
  const isReturned = (value: unknown): boolean => {
    const tokens = [...addTokens(value, new Set())].filter((token) => /\d/.test(token));
    return tokens.length > 0 && tokens.every((token) => returned.has(token));
  };
  const isOfKey = (own = ""): boolean => own === "" || own === key || returned.has(own);
  const source =
    requests.find((one) => refused.has(one.operation) && isOfKey(one.key) && isReturned(one.value)) ??
    requests.findLast((one) => data !== null && one.key === key && equal(one.value, data));
  return [source?.operation ?? -1, ...listed].filter((operation) => operation >= 0);
}

/** Marks the calls that received, stored and answered the counterexample's operations. */
function markOperations(failure: Failure, slice: Slice): void {
  const { operations, calls, subject } = failure;
  const isRequest = ({ hook, input }: Call): boolean =>
    (hook === "onRequest" || hook === "onOperation") && operations.includes(input[0].operation);
  const requests = calls.filter(isRequest);
  const updates = requests.map(({ input }) => input[0]).filter(({ value }) => value != null);
  const stores = (write: Write): boolean =>
    updates.some(({ key, value }) => {
      const stored = [deltaOf(write).added].flat().map((one) => (isTable(one) ? one["value"] : one));
      return write.segments.at(-1)?.name === key && stored.some((one) => equal(one, value));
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
  const replicas = [...new Map(calls.filter(({ isClient }) => !isClient).map((call) => [call.owner, call])).values()];
  return replicas.flatMap(({ owner, node, part, after }) => {
    const differences = replicas
      .filter((other) => other.part === part)
      .flatMap((other) => replicatedDifferences(protocol.parts?.[part ?? ""] ?? protocol, other.after, after));
    return [...new Set(differences.map(({ field }) => field))].map((field) => {
      const differs = (write: Write): boolean =>
        differences.some((one) => contains(one, write) || contains(write, one));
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

/** Leaves out a field that `replicated` only consults, such as a role: exchanging it changes no result. */
function replicatedDifferences(code: AnyProtocol, other: State, own: State): Write[] {
  const [theirs, ours] = [other, own].map((state) => code.replicated?.(state));
  if (theirs === undefined || ours === undefined || equal(theirs, ours)) return [];
  const isData = (field: string): boolean => {
    try {
      const mixed = code.replicated!({ ...own, [field]: other[field] });
      return !equal(mixed, ours) || !equal(code.replicated!({ ...other, [field]: own[field] }), theirs);
    } catch {
      return true; // The field belongs with another one, such as an index with its log.
    }
  };
  const read = [...replicatedFields(code, own)];
  const fields = read.some(isData) ? read.filter(isData) : read;
  return writesBetween(other, own, new Set()).filter(({ field }) => fields.includes(field));
}

export function replicatedFields({ replicated }: AnyProtocol, state: State): Set<string> {
  const fields = new Set<string>();
  replicated?.(new Proxy(state, { get: (_, field: string) => fields.add(field) && state[field] }));
  return fields;
}
