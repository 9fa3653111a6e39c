/**
 * Finds what a timer, an operation or the operations of a disruption were waiting for. A disruption is a period in
 * which operations were slow or failed.
 *
 * The cause is a timeout, a missing message, a slow hop, an election whose replies were late, or a split vote. A hop
 * is one step in a chain of causes: a message in flight, or a wait within a node. Elections are referred to by their
 * index in `trace.elections`, which lists both starts and wins.
 *
 * Every event has a `cause`: the id of the input whose handler produced it. A timer's cause is the event that set it.
 * `pathTo` follows causes backwards, so a path starts with the latest event. A missing message is one that had not been
 * handled when the wait ended, and its `fate` says why, such as `lost` or `late`.
 */
import { groupBy } from "../../data/group-by.ts";
import { sum } from "../../data/sum.ts";
import type { Cause, SlowHop, Timeout } from "../../record/causes.ts";
import { partOf } from "../../record/leaders.ts";
import {
  absenceOf,
  awaited,
  commonest,
  fateOf,
  heldUp,
  hopsOf,
  isQueued,
  mainMissing,
  missingAround,
  missingIn,
  namesOf,
  pathTo,
} from "./causes.ts";
import type { Hop, Missing } from "./causes.ts";
import { REDIRECT, type CausalEvent, type CausalTrace, type ElectionEvent } from "./trace.ts";

/** How many of a disruption's operations are examined. */
const SAMPLES = 9;
/** Besides the longest hop, another is named only if it takes at least this share of its operation's time. */
const LONG_HOP = 0.25;
/** A cause names at most this many hops. */
const MOST_HOPS = 2;
/** If an operation has more attempts than this, only the longest are examined. */
const MOST_ATTEMPTS = 16;
/** How far the list of elections is searched, in each direction, for those that compete with one. */
const MOST_RIVALS = 200;

/** A cause, with the events that a drawing needs. */
export interface FoundCause {
  readonly cause: Cause;
  /** The timer that ended the wait. */
  readonly timer?: CausalEvent;
  readonly missing?: readonly Missing[];
  /** The hops of a slow operation, as in its cause. */
  readonly hops?: readonly Hop[];
  /** The handlers that started the elections. */
  readonly rounds?: readonly number[];
  /** For a split vote: the wait that started the election. */
  readonly earlier?: Cause;
}

/** The cause of the wait that ended with an event, or of an invocation's wait. Undefined if nothing was waited for. */
export function causeAt(trace: CausalTrace, id: number): FoundCause | undefined {
  const event = trace.at(id);
  if (event === undefined) return undefined;
  if (event.kind === "invoke") return causeOfOperation(trace, event) ?? causeOfDeadline(trace, event);

  const index = trace.elections.findIndex((election) => election.id === id && !election.isWon);
  const electionCause = index < 0 ? undefined : causeOfElection(trace, index);
  const wait = causeOfEvent(trace, event);
  if (electionCause?.cause.type === "splitVote") return { ...wait, ...electionCause, earlier: wait?.cause };
  return electionCause ?? wait;
}

/** For an operation that a node answered when its own timer fired, as a coordinator does if a vote is missing. */
function causeOfDeadline(trace: CausalTrace, invoke: CausalEvent): FoundCause | undefined {
  // `courseOf` gives an operation's attempts and the event that ended it.
  const timer = pathTo(trace, trace.courseOf(invoke).end?.id ?? invoke.id).at(-1)!;
  const isOfOperation = timer.kind === "timer" && trace.at(timer.cause)?.operation === invoke.operation;
  return isOfOperation && !trace.isClient(timer.node) ? causeOfEvent(trace, timer) : undefined;
}

/** The timeout that led to an event. Only a timer of the event's node counts. */
function causeOfEvent(trace: CausalTrace, { id, node }: CausalEvent): FoundCause | undefined {
  const path = pathTo(trace, id);
  const timer = path.at(-1)!;
  const found = timer.kind === "timer" && timer.node === node ? timeoutOf(trace, timer) : undefined;
  if (found === undefined) return undefined;

  const { timeout, missing } = found;
  // A periodic timer, such as a heartbeat, was not waiting for anything: it only sent the message whose reply led to
  // the event. It counts only if a message was late for it.
  const isPeriodic = trace.at(timer.cause)!.name === timer.name && path.some(({ kind }) => kind === "deliver");
  if (isPeriodic && timeout.missing?.fate !== "late") return undefined;
  return { cause: { type: "timeout", event: id, ...timeout }, timer, missing };
}

/** What a timer was waiting for: the messages that were missing when it fired, or a peer that had stopped. */
function timeoutOf(trace: CausalTrace, timer: CausalEvent): { timeout: Timeout; missing: Missing[] } | undefined {
  const setter = trace.at(timer.cause);
  if (setter === undefined || setter.time === timer.time) return undefined;

  const wait = { node: trace.nameOf(timer.node), timer: timer.name, waitedNs: timer.time - setter.time };
  const withMissing = (missing: Missing[], extra?: Pick<Timeout, "heard">) => ({
    timeout: { ...wait, ...extra, missing: absenceOf(trace, mainMissing(missing), timer.time) },
    missing,
  });

  // Suppose that a heartbeat set an election timer. The next heartbeat from that peer would have reset it, so look for
  // later ones that were delayed or lost, or else for a crash or a pause of the peer. `heard` is the one that arrived.
  const isFromPeer = setter.kind === "deliver" && setter.peer !== setter.node && !trace.isClient(setter.peer);
  const sent = isFromPeer ? hopsOf(pathTo(trace, setter.id))[0] : undefined;
  if (sent !== undefined) {
    const heard = { name: setter.name, from: trace.nameOf(setter.peer) };
    const later = trace.sendsBetween(sent.from.id, timer.id, setter.peer, setter.node);
    const successors = heldUp(trace, later, timer.id).filter(({ send }) => send.name === setter.name);
    if (successors.length > 0) return withMissing(successors, { heard });
    const stop = trace.stops.find(({ node, id }) => node === setter.peer && id > sent.from.id && id < timer.id)?.kind;
    if (stop === "crash" || stop === "pause") return { timeout: { ...wait, heard: { ...heard, stop } }, missing: [] };
  }

  const missing = missingIn(trace, setter.id, timer.id, timer.node);
  return missing.length === 0 ? undefined : withMissing(missing);
}

/** The later elections that start in the same part of the protocol, until the next win. */
function startsAfter({ elections }: CausalTrace, index: number): ElectionEvent[] {
  const later = elections
    .slice(index + 1, index + MOST_RIVALS)
    .filter((election) => partOf(election.name) === partOf(elections[index]!.name));
  const win = later.findIndex(({ isWon }) => isWon);
  return win < 0 ? later : later.slice(0, win);
}

/** Whether an election failed: before any node won, its candidate started again, or an election of another term began. */
function hasFailed(trace: CausalTrace, index: number): boolean {
  const { isWon, node, term } = trace.elections[index]!;
  const winner = trace.elections.slice(index + 1, index + MOST_RIVALS).find((election) => election.isWon);
  if (isWon || (term !== undefined && winner?.term === term)) return false;
  return startsAfter(trace, index).some((election) => election.node === node || election.term !== term);
}

/** Whether this event starts an election that no node wins. */
export function startsLostElection(trace: CausalTrace, id: number): boolean {
  const index = trace.elections.findIndex((election) => election.id === id);
  return index >= 0 && hasFailed(trace, index);
}

/** The id of the event that ends an election for its candidate: its next start, or any win. Infinity if none does. */
export function endOfElection({ elections }: CausalTrace, id: number): number {
  const index = elections.findIndex((election) => election.id === id);
  const { name, node } = elections[index]!;
  const later = elections.slice(index + 1).filter((election) => partOf(election.name) === partOf(name));
  return later.find((election) => election.isWon || election.node === node)?.id ?? Infinity;
}

/** For an election that failed: replies that were too late for its candidate's timer, or else a split vote. */
function causeOfElection(trace: CausalTrace, index: number): FoundCause | undefined {
  if (!hasFailed(trace, index)) return undefined;

  const start = trace.elections[index]!;
  const next = startsAfter(trace, index).find(({ node }) => node === start.node);
  const timer = next && pathTo(trace, next.id).at(-1);
  const restartedOnTimer = timer?.kind === "timer" && timer.node === start.node && timer.id > start.id;
  if (restartedOnTimer) {
    const missing = missingIn(trace, start.cause, timer.id, start.node);
    const late = mainMissing(missing.filter(({ fate }) => fate === "late"));
    const wait = { node: trace.nameOf(start.node), timer: timer.name, waitedNs: timer.time - start.time };
    if (late.length > 0) {
      const timeout = { ...wait, missing: absenceOf(trace, late, timer.time) };
      const cause = { type: "lateElection", event: start.id, timeout } as const;
      return { cause, timer: { ...timer, cause: start.cause }, missing: late, rounds: [start.cause, next!.cause] };
    }
  }

  const rivals = trace.elections
    .slice(Math.max(0, index - MOST_RIVALS), index + MOST_RIVALS)
    .filter(({ name, term }) => name === start.name && term === start.term && term !== undefined);
  // Candidates that never answer each other, as in a partition or with stalled disks, have not split a vote.
  const repliedInTime = ({ node }: CausalEvent): boolean =>
    trace.effectsOf(start.cause).some((request) => {
      if (request.kind !== "send" || request.peer !== node) return false;
      const end = trace.endOf(request);
      if (end === undefined) return false;

      const reply = trace.effectsOf(end.id).find(({ kind, peer }) => kind === "send" && peer === start.node);
      return reply !== undefined && fateOf(trace, reply, next?.id ?? Infinity) === undefined;
    });
  if (!rivals.some((rival) => rival.node !== start.node && repliedInTime(rival))) return undefined;

  const candidates = namesOf(
    trace,
    rivals.map(({ node }) => node),
  );
  return { cause: { type: "splitVote", event: start.id, candidates }, rounds: rivals.map(({ cause }) => cause) };
}

/**
 * A piece of an operation's time: a hop, or the wait after one attempt. Pieces with the same `key` have the same cause,
 * and the key "" means no known cause.
 */
interface TimePiece {
  readonly key: string;
  readonly ns: number;
  readonly hop?: Hop;
  readonly missing?: Missing[];
  readonly untilNs?: number;
}

/**
 * Divides an operation's time into pieces: the hops that led to its end, as far back as the client last waited, and
 * before them one wait for each attempt.
 */
function timePiecesOf(trace: CausalTrace, invoke: CausalEvent, attempts: CausalEvent[], end: CausalEvent): TimePiece[] {
  const pathHops = hopsOf(pathTo(trace, end.id));
  // The path may go back to another operation's request, if that started the replication round which completed this
  // one. Keep only the hops after that point, after the invocation, and after the client's last wait.
  const isOtherRequest = ({ node, operation }: CausalEvent): boolean =>
    trace.isClient(node) && operation !== invoke.operation && (node !== invoke.node || attempts.length > 0);
  const firstForeign = pathHops.findIndex(({ from, to, isMessage }) => {
    if (from.id < invoke.id) return true;
    return isMessage ? isOtherRequest(from) : to.node === invoke.node;
  });
  const hops = firstForeign < 0 ? pathHops : pathHops.slice(0, firstForeign);

  const pathStart = hops.at(-1)?.from ?? end;
  const waits = attempts
    .filter(({ time }) => time < pathStart.time)
    .map((send, index, earlier) => ({ send, until: earlier[index + 1] ?? pathStart }))
    .sort((a, b) => b.until.time - b.send.time - (a.until.time - a.send.time))
    .slice(0, MOST_ATTEMPTS);

  return [
    ...hops.map((hop) => ({ key: keyOfHop(trace, hop), ns: hop.to.time - hop.from.time, hop })),
    ...waits.map(({ send, until }) => {
      const missing = mainMissing(missingAfter(trace, send, until.id));
      const [first] = missing;
      // The key omits the type of message where that varies: a stalled connection delays every type, and a client's
      // requests are named after its operations.
      const omitsType = first?.fate === "retransmitted" || first?.send === send;
      const type = omitsType ? "" : first?.send.name;
      const key = first === undefined ? "" : type + first.fate;
      return { key, ns: until.time - send.time, missing, untilNs: until.time };
    }),
  ];
}

/** Why a hop took time, as the key of a `TimePiece`. */
function keyOfHop(trace: CausalTrace, { from, to, isMessage }: Hop): string {
  if (isMessage) return trace.isRetransmitted(from, to.id) ? "retransmitted" : "flight";
  if (trace.pausesWithin(from.node, from.time, to.time)) return "";
  const writes = [from, ...trace.effectsOf(from.id)].some(({ kind }) => kind === "persist" || kind === "write");
  return writes || (to.kind === "send" && trace.isHeldBySync(to)) ? "sync" : "";
}

/** The messages that kept an attempt from completing before the event `until`: the attempt itself, or those it led to. */
function missingAfter(trace: CausalTrace, attempt: CausalEvent, until: number): Missing[] {
  const fate = fateOf(trace, attempt, until);
  if (fate !== undefined) return [{ send: attempt, fate }];

  const arrival = trace.endOf(attempt)!;
  const isRedirected = trace.effectsOf(arrival.id).some(({ reason }) => reason === REDIRECT);
  if (isRedirected) return [];

  const { missing, held, messages } = awaited(trace, arrival.id, until, attempt.peer);
  // A request that has led to no message is queued behind its node's own exchanges, as in a batch.
  return messages + held.length > 0 ? missing : missingAround(trace, arrival.id, until, attempt.peer);
}

/** The cause that covers more than half of an operation's time, if one does. */
function causeOfOperation(trace: CausalTrace, invoke: CausalEvent): (FoundCause & TimePiece) | undefined {
  const { attempts, end = trace.at(trace.last)! } = trace.courseOf(invoke);
  const ns = end.time - invoke.time;
  const hasEnded = end.operation === invoke.operation && end.node === invoke.node;
  // An operation that never ended gets an end just after the trace's last event.
  const pieces = timePiecesOf(trace, invoke, attempts, hasEnded ? end : { ...end, id: trace.last + 1 });

  const piecesByCause = [...groupBy(pieces, ({ key }) => key).values()];
  const main = piecesByCause.find((sameCause) => 2 * sum(sameCause.map((part) => part.ns)) > ns);
  const [longest, ...others] = main?.sort((a, b) => b.ns - a.ns) ?? [];
  if (longest === undefined || longest.key === "") return undefined;
  // The round trip of a quick refusal is not a wait.
  if (longest.key === "flight" && end.kind !== "ok") return undefined;

  const { key, missing, untilNs = 0 } = longest;
  if (missing !== undefined) {
    const cause = { type: "missing", event: invoke.id, missing: absenceOf(trace, missing, untilNs) } as const;
    return { key, ns, cause, missing: main!.flatMap((part) => part.missing ?? []) };
  }

  const hops = [longest, ...others.filter((part) => part.ns >= LONG_HOP * ns)]
    .flatMap(({ hop }) => hop ?? [])
    .slice(0, MOST_HOPS);
  const messageName = (send: CausalEvent): string =>
    send.node === invoke.node && send.name === invoke.name ? "request" : send.name;
  const slow = hops.map(({ from, to, isMessage }): SlowHop => ({
    name: isMessage ? messageName(from) : "",
    from: trace.nameOf(from.node),
    to: trace.nameOf(to.node),
    ns: to.time - from.time,
    isSync: !isMessage,
    isRetransmitted: key === "retransmitted",
    isQueued: isMessage && isQueued(trace, from),
  }));
  return { key, ns, cause: { type: "slow", event: invoke.id, hops: slow }, hops };
}

/**
 * Examines an evenly spaced sample of the operations. If more than half have the same cause, returns that of the
 * slowest of them. `invokes` are the ids of their invocations, in order.
 */
export function causeOfOperations(trace: CausalTrace, invokes: readonly number[]): Cause | undefined {
  const length = Math.min(SAMPLES, invokes.length);
  const sample = Array.from({ length }, (_, index) =>
    trace.at(invokes[Math.floor(((index + 0.5) * invokes.length) / length)]!),
  );

  const found = sample.flatMap((invoke) => (invoke && causeOfOperation(trace, invoke)) ?? []);
  const alike = commonest(found, ({ key }) => key);
  return 2 * alike.length > length ? alike.sort((a, b) => b.ns - a.ns)[0]!.cause : undefined;
}

/** The cause of the first failed election of the candidate that failed most often in a period, with the count of failures. */
export function causeOfElections(trace: CausalTrace, fromNs: number, untilNs: number): Cause | undefined {
  const { elections } = trace;
  const failed = [...elections.keys()].filter(
    (index) => elections[index]!.time >= fromNs && elections[index]!.time <= untilNs && hasFailed(trace, index),
  );

  const [first] = commonest(failed, (at) => elections[at]!.node);
  const cause = first === undefined ? undefined : causeOfElection(trace, first)?.cause;
  if (cause?.type !== "lateElection" && cause?.type !== "splitVote") return undefined;

  // The failed elections of one term count once.
  const distinctFailures = new Set(failed.map((index) => elections[index]!.term ?? elections[index]));
  return { ...cause, failed: distinctFailures.size };
}
