/**
 * Follows a write forwards: for each replica, the message that brought it, or those that carried it and were lost.
 *
 *     n1  ●━━━━━━━━━━━━━━━━━━   the origin, which stored it first
 *     n2   ╲──●━━━━━━━━━━━━━━   its arrival, on a message from n1
 *     n3   ╲─✗ · · · · · · ·    the subject, whose message was lost
 *
 * `trail.ts` collects the evidence, and `lane.ts` makes each node's lane of it. This file chooses the lanes, the
 * subject and the period to show.
 */
import { fateOf } from "../../explain/causes/causes.ts";
import type { Period } from "../../explain/figure/model.ts";
import { arrivalOf, defeatMessages, endsWithout, firstCopyOf, winnersMessages } from "../../explain/spread/model.ts";
import type {
  Defeat,
  NodeArrival,
  ReadCourse,
  Spread,
  SpreadChange,
  SpreadLane,
  SpreadMessage,
  SpreadQuery,
  SpreadWrite,
} from "../../explain/spread/model.ts";
import { identityOf, type Write } from "../../record/copies/writes.ts";
import { formatValue } from "../../explain/value.ts";
import { plain } from "../calls/changes.ts";
import type { FoundDefeat } from "./defeat.ts";
import type { WriteHistory } from "./history.ts";
import { holdingsOf, originOf, valueIn, type HoldingChange } from "./holdings.ts";
import { laneOf } from "./lane.ts";
import { sourceOf } from "./source.ts";
import { describeMessage, messageBehind, trailOf, type Trail } from "./trail.ts";

const LONGEST_ENTRY = 80;

/** What a question about a write adds to its spread. */
interface FollowOptions {
  /** The one to explain. */
  readonly replica?: string;
  /** Left out for a write that a replica waited for. That is about the wait, whatever happens to the write later. */
  readonly defeat?: FoundDefeat | undefined;
  readonly read?: ReadCourse;
}

/** Undefined if the history does not show where the write was, or it has one replica. */
export function followWrite(
  history: WriteHistory,
  write: Write,
  query: SpreadQuery,
  { replica, defeat: found, read }: FollowOptions = {},
): Spread | undefined {
  const changes = holdingsOf(history, write);
  if (changes === undefined || changes.length === 0) return undefined;

  const trail = trailOf(history, write, changes);
  const lanesByNode = history.scenario.world.nodes.map((_, node) => laneOf(trail, node));
  const replicas = lanesByNode.filter(({ isReplica }) => isReplica).sort((a, b) => reachedAt(a) - reachedAt(b));
  const subject = replica ? replicas.find(({ node }) => node === replica) : worstOff(replicas);
  if (subject === undefined || replicas.length < 2) return undefined;

  const defeat = found && describeDefeat(trail, replicas, found);
  const messages = [...replicas.flatMap(mainMessagesOf), ...(defeat ? defeatMessages(defeat) : [])];
  const senders = [...messages, ...(read?.responses ?? [])].map(({ from }) => from);
  const involved = [...senders, read?.responder, defeat?.meeting?.node];
  const relays = lanesByNode.filter((lane) => !lane.isReplica && involved.includes(lane.node));
  const period = periodOf(trail, replicas, messages, defeat);
  const lanes = [...relays, ...replicas].map((lane) => ({
    ...lane,
    // Unless another write defeats it, being overwritten is no part of its spread.
    changes: defeat ? lane.changes.map(withoutRivalMessage) : withoutOverwrites(withSkippedValues(trail, lane)),
  }));

  const subjectNode = lanesByNode.indexOf(subject);
  const isLeftWithout = endsWithout(subject);
  return {
    query,
    write: describeWrite(history, write),
    lanes,
    subject: subject.node,
    later: isLeftWithout ? laterWritesLacked(trail, subjectNode) : undefined,
    overtaking: isLeftWithout ? overtakingMessages(trail, subjectNode, subject) : [],
    defeat,
    read,
    ...period,
  };
}

/** The replicas that end without a write. Undefined if all do, or the history does not show where the write was. */
export function endsLacking(history: WriteHistory, write: Write): number[] | undefined {
  const changes = holdingsOf(history, write) ?? [];
  const lastHoldings = new Map(changes.map(({ node, holding }) => [node, holding]));

  const replicas = [...history.scenario.world.nodes.keys()].filter((node) => history.isReplicaOf(node, write.key));
  const lacking = replicas.filter((node) => (lastHoldings.get(node) ?? "none") === "none");
  return lacking.length < replicas.length ? lacking : undefined;
}

/** The event at which a node first had the write, or else got a newer version. */
function reachedAt(lane: SpreadLane): number {
  const change = firstCopyOf(lane) ?? arrivalOf(lane);
  return change?.event ?? Number.MAX_SAFE_INTEGER;
}

/** A replica that ends without the write, or else the last to get it. */
const worstOff = (replicas: readonly SpreadLane[]): SpreadLane | undefined =>
  replicas.find(endsWithout) ?? replicas.findLast((lane) => arrivalOf(lane) !== undefined) ?? replicas.at(-1);

/** Those that changed what the node held, and the first that was lost. */
const mainMessagesOf = ({ changes, lost }: SpreadLane): SpreadMessage[] =>
  [...changes.flatMap(({ message, source }) => [message, source]), lost[0]].filter((message) => message !== undefined);

/** A message that replaces a defeated write may bring a third write. The defeat has those of the winner. */
const withoutRivalMessage = (change: SpreadChange): SpreadChange =>
  change.holding === "newer" ? { ...change, message: undefined, source: undefined } : change;

/**
 * A version vector also counts a sibling that was replaced, or an element that was removed, before it arrived. Its
 * replica never had that value.
 */
function withSkippedValues({ history, write }: Trail, lane: SpreadLane): readonly SpreadChange[] {
  const { model, world } = history.scenario;
  const isInList = model === "mv-register" ? write.f !== "delete" : write.f === "add";
  if (!isInList) return lane.changes;

  const node = world.nodes.indexOf(lane.node);
  const states = history.states.get(write.key)?.filter((state) => state.node === node);
  return lane.changes.map((change) => {
    // An element that comes and goes in one message leaves the value as it was.
    const state = states?.findLast(({ event }) => event <= change.event);
    const values = state && valueIn(state.entry, history);
    const isSkipped = Array.isArray(values) && !values.map(identityOf).includes(write.value);
    return change.holding === "own" && isSkipped ? { ...change, holding: "newer" } : change;
  });
}

function withoutOverwrites(changes: readonly SpreadChange[]): SpreadChange[] {
  const isOverwrite = (at: number): boolean => changes[at]!.holding === "newer" && changes[at - 1]?.holding === "own";
  return changes.filter((_, at) => !isOverwrite(at));
}

/** From the first copy or message, but not before the invocation or the winner, until the last change. */
function periodOf(
  { history: { trace }, origin, invocation }: Trail,
  replicas: readonly SpreadLane[],
  messages: readonly SpreadMessage[],
  defeat: Defeat | undefined,
): Period {
  const startsNs = messages.map((message) => message.fromNs);
  if (origin !== undefined) startsNs.push(origin.timeNs);
  const winnerStartsNs = defeat ? winnersMessages(defeat).map((message) => message.fromNs) : [];
  const earliestNs = Math.min(invocation.time, defeat?.timeNs ?? Infinity, ...winnerStartsNs);
  if (defeat !== undefined) startsNs.push(defeat.timeNs);
  const fromNs = startsNs.length === 0 ? invocation.time : Math.max(Math.min(...startsNs), earliestNs);

  const endsNs = [fromNs + 1];
  for (const lane of replicas) {
    // A defeat ends when the replicas that had the write give it up.
    const hadWrite = firstCopyOf(lane) !== undefined;
    if (defeat !== undefined && !hadWrite) continue;
    const lastShown = defeat ? lane.changes.at(-1) : arrivalOf(lane);
    if (lastShown !== undefined) endsNs.push(lastShown.timeNs);
  }
  if (defeat?.meeting !== undefined) endsNs.push(defeat.meeting.timeNs);
  if (defeat !== undefined) endsNs.push(...defeatMessages(defeat).map((message) => message.untilNs));
  // Only the end of the run shows that a replica never got it.
  if (replicas.some(endsWithout)) endsNs.push(trace.at(trace.last)!.time);
  return { fromNs, untilNs: Math.max(...endsNs) };
}

export function describeWrite(history: WriteHistory, { id, ackNs }: Write): SpreadWrite {
  const { node, name, key, data } = history.invocations.get(id)!;
  return { id, client: history.nameOf(node), name, key, data: plain(data), ackNs };
}

function describeDefeat(trail: Trail, replicas: readonly SpreadLane[], found: FoundDefeat): Defeat {
  const { history } = trail;
  const { winner, origin, areSiblings, rule, cause, meeting } = found;
  const winnersChanges = holdingsOf(history, winner)!;
  const winnersTrail = trailOf(history, winner, winnersChanges);
  const placeOf = ({ node, event, timeNs }: NonNullable<FoundDefeat["meeting"]>): NodeArrival => {
    // Siblings may also meet where the other one arrives.
    const isOfWinner = !areSiblings || winnersChanges.some((change) => change.event === event);
    const source = sourceOf(isOfWinner ? winnersTrail : trail, event);
    return { node: history.trace.nameOf(node), timeNs, message: messageBehind(history, event), source };
  };

  const stores = winnersChanges.filter(({ holding }) => holding === "own");
  return {
    winner: describeWrite(history, winner),
    node: history.trace.nameOf(origin.node),
    timeNs: origin.timeNs,
    areSiblings,
    rule,
    cause,
    entries: rule === undefined && !areSiblings ? entriesOf(trail, origin) : undefined,
    meeting: meeting && placeOf(meeting),
    stores: stores.map(placeOf),
    ignored: replicas.flatMap((lane) => ignoredMessage(trail, lane) ?? []),
  };
}

/** Undefined unless both entries have more than their values, such as a timestamp. */
function entriesOf({ history, write, origin }: Trail, winnersOrigin: HoldingChange): Defeat["entries"] {
  const states = history.states.get(write.key);
  const [loser, winner] = [origin, winnersOrigin].map((change) => states?.find(({ event }) => event === change?.event));
  const isRecord = (entry: unknown): boolean => Object(entry) === entry && !Array.isArray(entry);
  if (!isRecord(loser?.entry) || !isRecord(winner?.entry)) return undefined;
  return [formatValue(loser!.entry, LONGEST_ENTRY), formatValue(winner!.entry, LONGEST_ENTRY)];
}

/** The first message with the write that reached a replica which never stored it. */
function ignoredMessage({ history, sends, carries }: Trail, lane: SpreadLane): SpreadMessage | undefined {
  if (firstCopyOf(lane) !== undefined) return undefined;

  const { trace } = history;
  const toLane = sends.filter(({ node, peer }) => node !== peer && trace.nameOf(peer) === lane.node);
  const arrived = toLane.find((send) => carries(send) && fateOf(trace, send, trace.last) === undefined);
  return arrived && describeMessage(history, arrived);
}

/** Tells a replica that skipped one write from one that got nothing more. */
function laterWritesLacked({ history, write, origin }: Trail, node: number): Spread["later"] {
  const firstStored = origin?.event ?? write.id;
  const isLater = (other: Write): boolean => {
    if (other === write || other.ack <= firstStored || !history.isReplicaOf(node, other.key)) return false;
    const otherOrigin = originOf(holdingsOf(history, other));
    // Without a known copy, only an acknowledgement shows that it took effect.
    return otherOrigin === undefined ? other.ack < Infinity : otherOrigin.event > firstStored;
  };

  const later = history.writes.filter(isLater);
  const lacked = later.filter((other) => endsLacking(history, other)?.includes(node));
  const hasOtherKeys = lacked.some(({ key }) => key !== write.key);
  return { count: lacked.length, isAll: lacked.length === later.length, hasOtherKeys };
}

/** Messages of the same type as the one that a node missed, which were sent after it and arrived without it. */
function overtakingMessages({ history, sends }: Trail, node: number, lane: SpreadLane): SpreadMessage[] {
  const missed = lane.unapplied ?? lane.lost[0];
  if (missed === undefined) return [];

  const [sent, ended] = missed.events;
  const until = missed.fate === undefined ? ended : history.trace.last;
  const sentLater = sends.filter(({ id, name, peer }) => peer === node && name === missed.name && id > sent);
  const arrived = sentLater.filter((send) => fateOf(history.trace, send, until) === undefined);
  return arrived.map((send) => describeMessage(history, send));
}
