/**
 * Chooses the calls and the changes of state that the rows of a failure's explanation show. The entry point is
 * `focusOf`. It works from the recorded calls alone, and needs no declared event, name or fixed version of the
 * protocol.
 *
 * - A *call* is one recorded run of a handler. Its `hook` is the kind of handler, and its `owner` the node and part
 *   whose state it has. A *write* is a call's change of one entry of that state.
 * - The *slice* has the calls that the failure depends on (`slice.needs`). `rootOf` is the first call in the chain of
 *   messages that led to a call, such as a client's request or a timer.
 * - A *decider* is a call with the writes or outputs that made the check fail. The *suspect* is the call that most
 *   likely has the bug.
 * - `start` is where the search began: the fields that the check `read`, the two conflicting calls (`sides`), the calls
 *   that wrote values in the invariant's memory (`remembered`), and those that replied to the counterexample's last two
 *   operations (`answers`).
 * - A *stall* is a run that stops making progress. A *turn* is one call of a loop that keeps running, such as a
 *   timer's.
 * - A *divergence* is a failure in which the replicas end with different data.
 *
 * The *central* calls decided the failed check. `writers.ts` orders the other needed calls by their distance from them.
 */
import { groupBy } from "../../../data/group-by.ts";
import { equal, type AnyProtocol } from "../../../protocol.ts";
import { outside } from "../../../protocol/parts.ts";
import { shownBy, type State } from "../../../runtime/snapshot.ts";
import { answeredBy, refusedBy, type Failure, type Start } from "../handlers/start.ts";
import { codeOf, outputsOf, type Call } from "../handlers/calls.ts";
import { carries, type Decider } from "../handlers/deciding.ts";
import type { LostMessages } from "../handlers/losses.ts";
import type { Stall } from "../handlers/stall.ts";
import type { Messages } from "../handlers/messages.ts";
import { addTo, rootOf, type Slice } from "../handlers/slice.ts";
import { deltaOf, writesBetween, type Write } from "../handlers/writes.ts";
import { acceptsRequest } from "../handlers/stuck.ts";
import { pathOf, withEntry } from "../handlers/entries.ts";
import type { Times } from "./times.ts";
import { isSetback, onlyTracksRequest } from "./values.ts";
import { nearestFirst, senderOf } from "./writers.ts";

/** What the search for the failure's causes found. */
export interface Findings {
  readonly failure: Failure;
  readonly slice: Slice;
  readonly start: Start;
  readonly deciders: readonly Decider[];
  readonly suspect: { readonly call: Call } | undefined;
  /** For a check at the end of the run: one turn of each loop that was running, the first in a stall. */
  readonly turns: readonly Call[];
  readonly stuck: readonly string[];
  /** The deliveries and timers that did nothing on the `stuck` nodes. */
  readonly ignored: readonly Call[];
  readonly stall: Stall | undefined;
  readonly losses: readonly LostMessages[];
  readonly times: Times;
}

export interface Focus {
  /** The call that failed the check. There is none if time alone did, or the end of the run. */
  readonly violating: Call | undefined;
  /** The calls that decided the check, or one round of a stall, and the suspect. */
  readonly central: ReadonlySet<Call>;
  /** The calls of that round that refuse a request. */
  readonly refusals: readonly Call[];
  /** The calls that received and answered the failure's operations, with both attempts of one that ran twice. */
  readonly ofClients: ReadonlySet<Call>;
  /** The calls that the failure depends on, the nearest first. */
  readonly writers: ReadonlySet<Call>;
  /** The calls whose inputs may show the bug. */
  readonly detailed: ReadonlySet<Call>;
  /** The changes without which the check would pass. */
  readonly decisive: ReadonlySet<Write>;
  /** The changes that the check can see. */
  readonly checked: ReadonlySet<Write>;
  /** `checked` and `decisive`, and the changes that decided the central calls. */
  readonly shown: ReadonlySet<Write>;
  /** The changes that decided any needed call. */
  readonly deciding: ReadonlySet<Write>;
  /** Whether a change removes the value of an operation in the counterexample. */
  readonly removesUpdate: (write: Write) => boolean;
}

/** The most calls of a stall's round that are shown. `explain` lists the others. */
const MOST_TURNS = 10;
/** So many of the first and of the last changes of an entry are undone, to learn whether the check sees it. */
const SAMPLES = 6;

export const isDivergence = ({ subject: { name } }: Failure): boolean => name === "converged" || name === "eventual";

const isRequest = ({ hook }: Call): boolean => hook === "onRequest";

export function focusOf(findings: Findings, messages: Messages): Focus {
  const { slice, deciders } = findings;
  const checked = checkedWrites(findings);
  const central = centralCalls(findings, checked);
  const refusals = findings.stall ? [...central].filter((call) => refusedBy(call).length > 0) : [];
  const failing = failingCalls(findings, central, refusals);
  const writers = nearestFirst(failing, [...central], slice);

  const decisive = new Set(deciders.flatMap(({ writes }) => writes));
  const readByFailing = failing.flatMap((call) => slice.needs.get(call)?.deciding ?? []);
  const shown = new Set([...checked, ...decisive, ...readByFailing]);

  const ofClients = clientCalls(findings, checked);
  const detailed = detailedCalls(findings, { central, refusals, shown }, messages);
  const deciding = new Set([...slice.needs.values()].flatMap((need) => need.deciding));
  const { last, answers } = findings.start;
  const changesChecked = last?.writes.some((write) => checked.has(write));
  const hasActed = changesChecked || last?.thrown !== undefined || deciders.some(({ call }) => call === last);
  const violating = hasActed ? last : answers?.at(-1);
  const removesUpdate = updateTest(findings.failure, "removed");
  return {
    violating,
    central,
    refusals,
    ofClients,
    writers,
    detailed,
    decisive,
    checked,
    shown,
    deciding,
    removesUpdate,
  };
}

/**
 * Where the search for writers starts: the call that failed the check, or else what the stuck nodes refused or ignored.
 * The rest of a stall's round may be healthy.
 */
function failingCalls({ start, ignored }: Findings, central: ReadonlySet<Call>, refusals: readonly Call[]): Call[] {
  const last = start.last ?? start.answers?.at(-1);
  if (last !== undefined) return [last];
  if (refusals.length > 0) return [...refusals];
  return ignored.length > 0 ? [...ignored] : [...central];
}

function clientCalls({ failure, slice, start }: Findings, checked: ReadonlySet<Write>): Set<Call> {
  const { calls, operations } = failure;
  const isOperation = (call: Call): boolean => {
    const handled = call.hook === "onOperation" ? [call.input[0].operation] : answeredBy(call);
    return !isDivergence(failure) && handled.some((operation) => operations.includes(operation));
  };
  const isCommand = ({ hook, writes }: Call): boolean =>
    hook === "onCommand" && writes.some((write) => checked.has(write));
  // An answer may come from the exchange of another request, which the reader would otherwise never see.
  const answeredRequests = (start.answers ?? []).map((call) => rootOf(call, slice)).filter(isRequest);

  const handling = calls.filter((call) => isOperation(call) || isCommand(call));
  const unused = unusedCopy(failure, start.answers?.at(-1));
  return new Set([...handling, ...answeredRequests, ...unused, ...attemptsOnSeveralNodes(calls, slice)]);
}

/**
 * The call in which the node that gave the wrong response first stored one of the counterexample's updates. A stale read
 * does not depend on it, yet it decides whether the update was missing or overlooked.
 */
function unusedCopy(failure: Failure, answer: Call | undefined): Call[] {
  if (answer === undefined) return [];

  const storesUpdate = updateTest(failure, "added");
  const earlier = failure.calls.filter(({ node, index }) => node === answer.node && index < answer.index);
  return earlier.filter(({ writes }) => writes.some(storesUpdate)).slice(0, 1);
}

/** Whether a write adds, or removes, the value of an operation in the counterexample. */
function updateTest({ calls, operations }: Failure, side: "added" | "removed"): (write: Write) => boolean {
  const updates = calls
    .flatMap(({ hook, input }) => (hook === "onRequest" || hook === "onOperation" ? input[0] : []))
    .filter(({ operation, value }) => operations.includes(operation) && value != null);

  return (write) => {
    const isUnderKey = (key: string): boolean => write.segments.some(({ name }) => name === key);
    return (
      updates.some((update) => carries(deltaOf(write)[side], update, isUnderKey(update.key))) &&
      !onlyTracksRequest(write)
    );
  };
}

/** For each operation that several nodes carried out, each node's first attempt, if the failure depends on it. */
function attemptsOnSeveralNodes(calls: readonly Call[], slice: Slice): Call[] {
  const carriesOut = (call: Call): boolean =>
    acceptsRequest(call) && slice.needs.has(call) && call.writes.length > 0 && refusedBy(call).length === 0;

  return [...groupBy(calls.filter(carriesOut), ({ input }) => input[0].operation).values()].flatMap((attempts) => {
    const byNode = [...groupBy(attempts, ({ node }) => node).values()].map((ofNode) => ofNode[0]!);
    const isRepeated = new Set(byNode.map(({ input }) => input[0].attempt)).size > 1;
    return isRepeated ? byNode : [];
  });
}

/** The calls whose inputs may show the bug. */
function detailedCalls(
  { failure, slice, start, suspect, stall, ignored }: Findings,
  { central, refusals, shown }: Pick<Focus, "central" | "refusals" | "shown">,
  messages: Messages,
): Set<Call> {
  const hasShownSetback = ({ writes }: Call): boolean => writes.some((write) => shown.has(write) && isSetback(write));
  const setbacks = [...central].filter(hasShownSetback);
  if (suspect !== undefined) return new Set([suspect.call, ...setbacks]);

  // The two calls that conflict, each with the call that sent its message.
  const sides = failure.isAtEnd ? [] : (start.answers?.slice(-1) ?? start.sides);
  const lastHops = sides.flatMap((call) => withSender(call, slice));

  // In a stall, the reason why a call changes nothing is in the state that it read.
  const hasIdleCause = stall !== undefined && refusals.length === 0;
  const idle = hasIdleCause ? [...central].filter(({ writes }) => writes.length === 0).reverse() : [];

  const detailed = [...lastHops, ...ignored, ...idle, ...setbacks];
  return new Set([...detailed, ...detailed.flatMap((call) => overtakenBy(call, failure.calls, messages))]);
}

/**
 * The calls that the explanation is about. In a stall, one round of it. In a divergence, the suspect alone or, without
 * one, the start of the disagreement and only the last decider, because replicas' last writes are usually correct.
 * Otherwise the deciders and the sides. The suspect is always included.
 */
function centralCalls(findings: Findings, checked: ReadonlySet<Write>): Set<Call> {
  const { failure, start, deciders, suspect, stall, turns } = findings;
  if (stall !== undefined) return new Set([...distinctTurns(turns), ...(suspect ? [suspect.call] : [])]);

  const deciding = deciders.map(({ call }) => call).sort((a, b) => a.index - b.index);
  if (!isDivergence(failure)) {
    const remembered = start.remembered?.slice(0, 1) ?? [];
    return new Set([...deciding, ...start.sides, ...remembered, ...(suspect ? [suspect.call] : [])]);
  }

  const diverging = [...startOfDisagreement(failure, checked), ...deciding.slice(-1)];
  return new Set(suspect ? [suspect.call] : diverging);
}

/**
 * Keeps the first of the turns in which a handler changes the same fields and sends the same messages, on whichever
 * node. All requests count as one handler, so a read and a write that are refused alike are shown once.
 */
function distinctTurns(turns: readonly Call[]): Call[] {
  const alike = groupBy(turns, (call) => {
    const outputs = outputsOf(call).map(({ method, args }) => `${method} ${args[1]?.type}`);
    const handler = isRequest(call) ? `${call.part} request` : call.name;
    return [handler, ...new Set(call.writes.map(({ field }) => field)), ...new Set(outputs)].join();
  });
  return [...alike.values()].map((calls) => calls[0]!).slice(0, MOST_TURNS);
}

/**
 * The later call whose message this call's message overtook, if it changed anything. The slice may lack that call if it
 * only restores a value, yet its lateness is often the bug.
 */
function overtakenBy(call: Call, calls: readonly Call[], messages: Messages): Call[] {
  if (messages.arrivalOf(call).overtakes === undefined) return [];
  const isOvertaken = (other: Call): boolean =>
    // For a message's handler, `input[1]` is the sender.
    other.node === call.node && other.input[1] === call.input[1] && messages.arrivalOf(other).overtakenBy !== undefined;
  const late = calls.slice(call.index + 1).find(isOvertaken);
  return late !== undefined && late.writes.length > 0 ? [late] : [];
}

/** A call, and the call that sent its message. A timer that sent it is left out, because the call's row names it. */
function withSender(call: Call, slice: Slice): Call[] {
  const sender = senderOf(call, slice);
  return sender === undefined || sender.hook === "onTimer" ? [call] : [call, sender];
}

/**
 * The writes that the failed check can see. Writes are grouped by kind of entry, and a group counts if undoing one of
 * its first or last few writes changes what the check reads.
 *
 * A check of the history or of events reads no state. A group then counts if one of its writes is a decider's, or
 * stores the value of an operation in the counterexample.
 */
function checkedWrites({ failure, start, deciders }: Findings): Set<Write> {
  const { calls, protocol } = failure;
  const writesByEntry = new Map<string, { readonly call: Call; readonly write: Write }[]>();
  for (const call of calls.filter(({ isClient }) => !isClient)) {
    for (const write of call.writes) addTo(writesByEntry, `${call.part} ${pathOf(write, "")}`, { call, write });
  }

  const storesUpdate = updateTest(failure, "added");
  const deciding = new Set(deciders.flatMap(({ writes }) => writes));

  const viewOf = (call: Call, state: State): unknown =>
    isDivergence(failure) ? codeOf(protocol, call).replicated?.(state) : fieldsRead(start, protocol, call, state);
  const isSeen = (call: Call, write: Write): boolean => {
    try {
      return !equal(viewOf(call, call.after), viewOf(call, withEntry(call.after, write, write.before)));
    } catch {
      return true; // Undoing the entry alone made the state invalid, as with an index without its log.
    }
  };

  const readsState = start.read.length > 0 || isDivergence(failure);
  const checked = [...writesByEntry.values()].filter((changes) => {
    if (!readsState) return changes.some(({ write }) => deciding.has(write) || storesUpdate(write));
    const firstAndLast = [...changes.slice(0, SAMPLES), ...changes.slice(SAMPLES).slice(-SAMPLES)];
    return firstAndLast.some(({ call, write }) => isSeen(call, write));
  });
  return new Set(checked.flat().map(({ write }) => write));
}

/** The fields of `state` that the check read, as it sees them. */
function fieldsRead({ read }: Start, protocol: AnyProtocol, call: Call, state: State): unknown {
  const isRead = (name: string): boolean =>
    read.some(({ field }) => field === (call.part === undefined ? name : outside(call.part, name)));
  return Object.entries(shownBy(codeOf(protocol, call), state)).filter(([name]) => isRead(name));
}

/** The call that began the longest disagreement of the replicas on one entry. Empty if they never disagreed. */
function startOfDisagreement({ calls, protocol, events }: Failure, checked: ReadonlySet<Write>): Call[] {
  const replicaData = new Map<string, { readonly part: string | undefined; readonly state: State }>();
  const disagreedSince = new Map<string, Call>();
  const spans: { readonly call: Call; readonly lengthNs: number }[] = [];
  const endSpan = (entry: string, event: number): void => {
    const call = disagreedSince.get(entry)!;
    spans.push({ call, lengthNs: events.at(event)!.time - events.at(call.event)!.time });
    disagreedSince.delete(entry);
  };

  for (const call of calls.filter(({ isClient }) => !isClient)) {
    const hasChanged = call.writes.some((write) => checked.has(write));
    if (!hasChanged && replicaData.has(call.owner)) continue;
    replicaData.set(call.owner, { part: call.part, state: { data: codeOf(protocol, call).replicated?.(call.after) } });
    if (!hasChanged) continue;

    const [first, ...others] = [...replicaData.values()].filter(
      ({ part, state }) => part === call.part && state["data"] !== undefined,
    );
    const differences = others.flatMap((other) => writesBetween(first!.state, other.state, new Set()));
    const entries = new Set(differences.map(({ segments }) => `${call.part} ${segments[0]?.name}`));
    for (const entry of entries) {
      if (!disagreedSince.has(entry)) disagreedSince.set(entry, call);
    }
    for (const [entry, { part }] of disagreedSince) {
      const agreesAgain = part === call.part && !entries.has(entry);
      if (agreesAgain) endSpan(entry, call.event);
    }
  }

  for (const entry of disagreedSince.keys()) endSpan(entry, events.count - 1);
  return spans
    .sort((a, b) => b.lengthNs - a.lengthNs)
    .slice(0, 1)
    .map(({ call }) => call);
}
