/**
 * Describes in sentences how one write spread between the replicas. The report, `explain` and the replay share them.
 *
 * - A *spread* follows the write, with a *lane* for each node. Its `subject` is the replica that the text is about,
 *   such as the last to get the write.
 * - The `query` says why the write is followed: for itself, for a stale read, for a replica's catch-up after a fault,
 *   or for a divergence.
 * - A lane's `holding` at some time is `own` if the node has this write, `newer` if it has a later value, and otherwise
 *   `none`. An *arrival* is a change from `none`, and an *erasure* a change back to it.
 * - An arrival's `source` is the message that carried the write, and its `message` the one that made the node apply it.
 *   They differ if the node first stored the write, and a later message *released* it. A lane's `unapplied` is a
 *   message that brought the write without effect at that time.
 * - A *defeat* is a conflict in which the write lost, or became a sibling of the `winner`. The `meeting` is where a
 *   node first had both.
 * - A message's *fate* says why it did not help, for example because its receiver was down.
 */
import type { ConflictRule } from "../../record/copies/notes.ts";
import { formatInstant } from "../../text/times.ts";
import { byCount, countOf, formatCount, formatDuration } from "../../text/units.ts";
import { commonest } from "../causes/causes.ts";
import { FATE_WORDS } from "../causes/words.ts";
import { undoClause } from "../copies.ts";
import { dropReason, lossText } from "../event.ts";
import { groupsBy } from "../figure/groups.ts";
import type { CausalOperation } from "../figure/mechanism/model.ts";
import type { Period } from "../figure/model.ts";
import { isWithinSampling } from "../list/catch-ups.ts";
import { callText, isDelta } from "../steps/calls.ts";
import { formatValue, isFlagUpdate, isSameValue, listOf } from "../value.ts";
import { arrivalOf, endsWithout, erasureOf, firstCopyOf, isOverwritable, valueAt } from "./model.ts";
import type {
  CatchUpCourse,
  Defeat,
  NodeArrival,
  ReadCourse,
  Spread,
  SpreadLane,
  SpreadMessage,
  SpreadWrite,
} from "./model.ts";

/** A longer list of nodes is replaced by its count. */
const MOST_NAMED = 3;
/** The other replicas of a catch-up are listed only up to this many. */
const MOST_OTHERS = 4;

const RULES: Readonly<Record<ConflictRule, string>> = {
  timestamp: "The later timestamp wins",
  addWins: "An add wins over a remove that has not seen it",
  removeWins: "A remove wins over any add",
};

/** A flag is a set of one element, and declares the same rules. */
const FLAG_RULES: typeof RULES = {
  timestamp: RULES.timestamp,
  addWins: "An enable wins over a concurrent disable",
  removeWins: "A disable wins over a concurrent enable",
};

/** `k2 = 12`, or `the remove of milk from list`. */
export function writeText(write: SpreadWrite): string {
  const { name, key, data } = write;
  if (name === "write") return `${key} = ${formatValue(data, 40)}`;
  if (isDelta(write)) return `${write.client}'s ${callText(write)}`;
  return name === "replace" ? `${key} = ${formatValue(Object(data)[1], 40)}` : `the ${callText(write)}`;
}

export const subjectLane = ({ lanes, subject }: Spread): SpreadLane => lanes.find(({ node }) => node === subject)!;

/** Whether `spreadTitle` is the step's title. The step of a stale read or a catch-up keeps its existing title. */
export const hasOwnTitle = ({ query }: Spread): boolean => query.type === "write" || query.type === "divergence";

/** What happened to the write, as a sentence without a full stop. */
export function spreadTitle(spread: Spread): string {
  const { lanes, defeat, query } = spread;
  const write = writeText(spread.write);
  const subject = subjectLane(spread);

  if (defeat?.areSiblings) return `${write} and ${writeText(defeat.winner)} become siblings`;
  if (defeat !== undefined) return `${write} loses to ${writeText(defeat.winner)}`;
  if (spread.read?.isWriteReplaced) return `${subject.node} has lost ${write}`;

  if (endsWithout(subject)) return lackText(spread, subject);
  if (query.type !== "write") return `${subject.node} ${arrivalText(spread, write)}`;

  // The query is about the write itself: say how far and how fast it spread.
  const replicas = lanes.filter(({ isReplica }) => isReplica);
  const timesNs = replicas.flatMap((lane) => firstCopyOf(lane)?.timeNs ?? []);
  if (timesNs.length < replicas.length) {
    return `${write} reaches ${formatCount(timesNs.length)} of ${countOf(replicas.length, "replica")}`;
  }

  const everyReplica = replicas.length === 2 ? "both" : `all ${formatCount(replicas.length)}`;
  return `${write} reaches ${everyReplica} replicas in ${formatDuration(Math.max(...timesNs) - Math.min(...timesNs))}`;
}

/**
 * Whether a time is that of the catch-up's step, within the precision of sampling. The text then does not repeat it.
 */
const isAtStepTime = ({ query }: Spread, timeNs: number): boolean =>
  query.type === "catchUp" && isWithinSampling(query, timeNs);

/** ` at 2s`, unless that is the step's time. */
const whenText = (spread: Spread, timeNs: number): string =>
  isAtStepTime(spread, timeNs) ? "" : ` at ${formatInstant(timeNs)}`;

/** `c1's read k1 → 3, from n2, misses k1 = 4, which was acknowledged at 2s, 800ms before the read began` */
export function missText({ read: readCourse, write }: Spread, read: CausalOperation | undefined): string | undefined {
  if (readCourse === undefined || read === undefined) return undefined;
  const age = `${formatInstant(write.ackNs)}, ${formatDuration(read.sentNs - write.ackNs)} before the read began`;
  const result = `${read.client}'s ${read.text}, from ${readCourse.responder}`;
  return `${result}, misses ${writeText(write)}, which was acknowledged at ${age}`;
}

const namesText = (names: readonly string[]): string =>
  names.length > MOST_NAMED ? countOf(names.length, "node") : listOf(names.toSorted());

/** Sentences on which nodes the read's result came from, and which replicas had the write at that time. */
function readTexts({ lanes, write }: Spread, { responder, repliedNs, responses, holders }: ReadCourse): string[] {
  const sources = [...new Set(responses.map(({ from }) => from))];
  const replicas = lanes.filter(({ isReplica }) => isReplica).map(({ node }) => node);
  const hasReplica = [responder, ...sources].some((node) => replicas.includes(node));

  const texts: string[] = [];
  if (sources.length > 0) texts.push(`${responder} answered after a response from ${namesText(sources)}`);
  if (!hasReplica) texts.push(`No replica of ${write.key} took part`);
  if (holders.length === 0) return [...texts, "No replica had applied the write then"];

  const holderLanes = lanes.filter(({ node }) => holders.includes(node));
  const includesReply = ({ fromNs, untilNs }: Period): boolean => fromNs <= repliedNs && repliedNs < untilNs;
  const wereDown = holderLanes.every(({ downtimes }) => downtimes.some(includesReply));
  const showsNewerValue = (lane: SpreadLane): boolean => {
    const firstCopy = firstCopyOf(lane);
    return firstCopy === undefined || valueAt(lane, repliedNs) !== valueAt(lane, firstCopy.timeNs);
  };

  const only = holders.length < replicas.length && holders.length <= MOST_NAMED ? "Only " : "";
  const held = isOverwritable(write) && holderLanes.some(showsNewerValue) ? "it or a newer value" : "it";
  const downNote = wereDown ? `, and ${byCount(holders.length, "was", "were")} down` : "";
  return [...texts, `${only}${namesText(holders)} had ${held} then${downNote}`];
}

/** For a read whose subject took no part in it: when the write reached the node that answered, or else the subject. */
function responderArrivalText(spread: Spread, { responder }: ReadCourse): string {
  const hasArrived = spread.lanes.some((lane) => lane.node === responder && arrivalOf(lane) !== undefined);
  return spreadTitle(hasArrived ? { ...spread, subject: responder } : spread);
}

/** The sentences of a stale read or a catch-up, whose step has its own title. */
export function followedText(spread: Spread): string {
  const { read, catchUp, subject, defeat, lanes } = spread;
  const title = spreadTitle(spread);
  if (read?.isWriteReplaced) return `${title}. ${spreadDetail(spread)}`;

  if (read !== undefined && defeat === undefined) {
    const readSentences = asSentences(readTexts(spread, read));
    const sources = [read.responder, ...read.responses.map(({ from }) => from)];
    const subjectTookPart = lanes.some(({ node }) => node === subject && sources.includes(node));
    if (subjectTookPart) return `${readSentences} ${title}. ${spreadDetail(spread)}`.trim();
    return `${readSentences} ${asSentences([responderArrivalText(spread, read)])}`.trim();
  }

  if (catchUp === undefined) return `${title}. ${spreadDetail(spread)}`.trim();

  // A counter gets many equal increments (`isDelta`), so the time of the acknowledgement identifies this one.
  const isAmbiguous = isDelta(spread.write) && spread.write.ackNs < Infinity;
  const write = writeText(spread.write) + (isAmbiguous ? `, acknowledged at ${formatInstant(spread.write.ackNs)}` : "");
  const arrival = `It ${arrivalText(spread, "that")}`;
  const parts = [
    asSentences([`${subject} lacked ${write}`, arrival]),
    spreadDetail(spread),
    asSentences(catchUpTexts(spread, catchUp)),
  ];
  return parts.filter(Boolean).join(" ");
}

/** Sentences on the rest of a catch-up: the subject's other writes, and the other replicas. */
function catchUpTexts(spread: Spread, { earlier, later, others }: CatchUpCourse): string[] {
  const texts: string[] = [];
  if (later !== undefined) texts.push(`Its catch-up ends with ${writeText(later.write)}${originText(later)}`);

  const received = earlier.filter(({ source }) => source !== undefined);
  if (received[0] !== undefined) {
    const senders = namesText([...new Set(received.map(({ source }) => source!.from))]);
    const when = whenText(spread, received[0].timeNs);
    const firstApplied = when === "" ? "" : `, and applied the first${when}`;
    texts.push(`${spread.subject} got other writes from ${senders}${firstApplied}`);
  }

  const otherArrivals = others.map(({ node, timeNs, message, source }) => {
    const sender = message === undefined ? "a client" : source?.from;
    const origin = sender === undefined ? "" : ` (last write from ${sender})`;
    return node + whenText(spread, timeNs) + origin;
  });
  if (otherArrivals.length > 0 && otherArrivals.length <= MOST_OTHERS) {
    texts.push(`Also caught up: ${otherArrivals.join(", ")}`);
  }
  return texts;
}

/** Joins the texts that are present, each with a full stop. */
const asSentences = (texts: readonly (string | false | undefined)[]): string =>
  texts.flatMap((text) => (text ? `${text}.` : [])).join(" ");

/** The title for a replica that ends the run without the write. */
function lackText({ write, later, query, lanes }: Spread, lane: SpreadLane): string {
  const { length: otherCount } = lanes.filter((other) => other !== lane && other.isReplica && endsWithout(other));
  if (otherCount > 0) return `${lane.node} and ${countOf(otherCount, "other replica")} end without ${writeText(write)}`;

  const erasure = erasureOf(lane);
  if (erasure !== undefined) return `${lane.node} loses ${writeText(write)} at ${formatInstant(erasure.timeNs)}`;
  if (query.type !== "divergence") return `${lane.node} still lacks ${writeText(write)} when the run ends`;

  const neverApplies = `${lane.node} never applies ${writeText(write)}`;
  if (later === undefined || later.count === 0) return neverApplies;

  const { count, isAll, hasOtherKeys } = later;
  const everyLaterWrite = count === 1 ? "the write after it" : `any of the ${formatCount(count)} writes after it`;
  const laterWrites = isAll ? everyLaterWrite : countOf(count, "later write");
  return `${neverApplies}, or ${laterWrites}${hasOtherKeys ? " (counting all keys)" : ""}`;
}

type Delivery = Partial<Pick<NodeArrival, "message" | "source">>;

/** Whether the write came in one message, and was applied only when another arrived. */
const isReleased = ({ message, source }: Delivery): boolean => message?.events[0] !== source?.events[0];

/** `, in the Put message from n1`. It names the message that carried the write, never one that only released it. */
function sourceText(delivery: Delivery): string {
  const { source } = delivery;
  if (source === undefined) return "";

  const message = `${source.name} message from ${source.from}`;
  return isReleased(delivery) ? `, from an earlier ${message}` : `, in the ${message}`;
}

const originText = (delivery: Delivery): string => (delivery.message ? sourceText(delivery) : ", from a client");

/**
 * How the subject got the write, without the subject's name: `gets k1 = 1 at 2s, in the Put message from n1`, or
 * `skips k1 = 1, and gets the newer k1 = 2 …`. `write` is the text that stands for the write.
 */
function arrivalText(spread: Spread, write: string): string {
  const lane = subjectLane(spread);
  const arrival = arrivalOf(lane);
  if (arrival === undefined) return `keeps a newer value than ${write}`;

  const when = whenText(spread, arrival.timeNs);
  const { message } = arrival;
  if (arrival.holding === "newer" && spread.write.name === "add") {
    const element = formatValue(spread.write.data, 40);
    return `skips ${write}, and gets a newer state without ${element}${when}${sourceText(arrival)}`;
  }
  if (arrival.holding === "newer") {
    const value = valueAt(lane, arrival.timeNs);
    const newer = value === undefined ? "a newer value" : `the newer ${spread.write.key} = ${value}`;
    const origin = arrival.isByClient ? ", from a client" : sourceText(arrival);
    return `skips ${write}, and gets ${newer}${when}${origin}`;
  }

  const wasAppliedOnArrival = lane.unapplied === undefined && !isReleased(arrival);
  if (wasAppliedOnArrival) return `gets ${write}${when}${sourceText(arrival)}`;

  const trigger = message ? `, when ${message.name} from ${message.from} arrives` : "";
  return `applies ${write}${when}${trigger}`;
}

/** The sentences below the title. */
export function spreadDetail(spread: Spread): string {
  const { defeat, query } = spread;
  const lane = subjectLane(spread);
  if (spread.read?.isWriteReplaced) return `Its ${spread.write.key} had a newer version, without that update.`;

  if (defeat !== undefined) return asSentences(defeatTexts(spread, defeat));

  return asSentences([
    query.type === "write" && lastArrivalText(spread, lane),
    erasureText(lane),
    lostText(spread, lane) ?? lostElsewhereText(spread),
    ...otherLossTexts(lane),
    unappliedText(lane),
    ...spread.lanes.map((holder) => hintText(holder, lane)),
    query.type === "write" && messageTypesText(spread),
    overtakingText(spread, lane),
  ]);
}

/** The title and its reason, as one sentence without a full stop. */
export function spreadSentence(spread: Spread): string {
  const lane = subjectLane(spread);
  const reason = erasureText(lane) ?? unappliedText(lane) ?? lostText(spread, lane);
  return reason === undefined ? spreadTitle(spread) : `${spreadTitle(spread)}: ${reason}`;
}

/** Sentences on a conflict: where the two writes were stored, which rule decided it, and where they met. */
function defeatTexts(spread: Spread, defeat: Defeat): (string | undefined)[] {
  const { winner, areSiblings, rule, entries, meeting } = defeat;
  const stores = storesText(spread, defeat);
  if (areSiblings) {
    const place = `They first meet on ${meeting!.node} at ${formatInstant(meeting!.timeNs)}`;
    const values = `${originText(meeting!)}${outcomeText(spread, meeting!)}`;
    return [stores, "Neither write had seen the other, so both are kept", place + values];
  }

  const rules = isFlagUpdate(winner.name) ? FLAG_RULES : RULES;
  const outcome = meeting && winnersEffectText(spread, winner, meeting);
  const texts = [stores];
  if (rule === "timestamp") texts.push(rules[rule] + orderText(spread, defeat));
  else if (rule !== undefined) texts.push(rules[rule]);
  else if (outcome) texts.push("Neither node had seen the other's update");

  if (entries) texts.push(`The replicas prefer the entry ${entries[1]} to ${entries[0]}`);
  if (meeting?.message) {
    texts.push(`${meeting.node} gets the winner at ${formatInstant(meeting.timeNs)}${sourceText(meeting)}${outcome}`);
  }
  return texts;
}

/**
 * A clause on why the winner has the later timestamp although it was stored first. Empty if none is needed or known.
 */
function orderText({ write, lanes }: Spread, { winner, timeNs, cause }: Defeat): string {
  if (cause !== undefined && cause.by !== "timestamp") return `, and ${undoClause(cause)}`;

  const wasStoredFirst = lanes.every((lane) => timeNs < (firstCopyOf(lane)?.timeNs ?? Infinity));
  return wasStoredFirst && winner.id > write.id ? `, and ${writeText(winner)} began later` : "";
}

/** What the winner did to a set or a flag. Empty for a register, whose value is simply the winner's. */
function winnersEffectText(spread: Spread, { name, key, data }: SpreadWrite, meeting: NodeArrival): string {
  if (isFlagUpdate(name)) return outcomeText(spread, meeting);

  const isOfSameElement = name !== spread.write.name && isSameValue(data, spread.write.data);
  if (!isOfSameElement || (name !== "add" && name !== "remove")) return "";
  return `, and its ${key} then ${name === "add" ? "contains" : "lacks"} ${formatValue(data, 40)}`;
}

/** Where and when each of the two writes was first stored, the earlier one first. */
function storesText({ write, lanes }: Spread, defeat: Defeat): string {
  const copies = lanes.flatMap((lane) => {
    const copy = firstCopyOf(lane);
    return copy === undefined ? [] : { write, node: lane.node, timeNs: copy.timeNs };
  });
  const origin = copies.toSorted((a, b) => a.timeNs - b.timeNs).slice(0, 1);

  const stores = [...origin, { ...defeat, write: defeat.winner }].sort((a, b) => a.timeNs - b.timeNs);
  const texts = stores.map(
    (store) => `${store.node} stored ${writeText(store.write)} at ${formatInstant(store.timeNs)}`,
  );
  return texts.join(", and ") + (origin.length === 0 ? `. No replica stored ${writeText(write)}` : "");
}

/** `. Its k1 is then [4, 7]` */
function outcomeText({ write, lanes }: Spread, { node, timeNs }: NodeArrival): string {
  const lane = lanes.find((candidate) => candidate.node === node);
  const value = lane && valueAt(lane, timeNs);
  return value === undefined ? "" : `. Its ${write.key} is then ${value}`;
}

/** When and how the subject, as the last replica, got the write. Undefined if it ends without the write. */
function lastArrivalText(spread: Spread, lane: SpreadLane): string | undefined {
  if (endsWithout(lane)) return undefined;

  const arrival = arrivalOf(lane);
  const isPlainArrival = arrival?.holding === "own" && !lane.unapplied && !erasureOf(lane);
  if (!isPlainArrival) return `${lane.node} ${arrivalText(spread, "it")}`;
  return `${lane.node} is last, at ${formatInstant(arrival.timeNs)}${sourceText(arrival)}`;
}

/** How a node lost the write after it had it: in a crash, or when it handled some input. */
function erasureText(lane: SpreadLane): string | undefined {
  const erasure = erasureOf(lane);
  if (erasure === undefined) return undefined;

  const { timeNs, message } = erasure;
  const held = lane.changes[lane.changes.indexOf(erasure) - 1]!.holding === "own" ? "it" : "a newer value";
  const crash = lane.downtimes.find(({ fromNs, untilNs }) => fromNs <= timeNs && timeNs <= untilNs);
  if (crash !== undefined) {
    return `${lane.node} had applied ${held} before it crashed at ${formatInstant(crash.fromNs)}`;
  }

  const trigger = message ? `${message.name} from ${message.from} arrived at ` : "";
  return `${lane.node} had ${held} until ${trigger}${formatInstant(timeNs)}`;
}

/** `dropped: packet loss` */
export const fateText = ({ dropped, fate }: SpreadMessage): string =>
  dropped === undefined ? FATE_WORDS[fate!] : lossText(dropped);

export const lossOf = (message: SpreadMessage): string => `${message.name} ${fateText(message)}`;

/** The largest group of a lane's lost messages that have the same type and fate. */
export const mainLost = ({ lost }: SpreadLane): SpreadMessage[] => commonest(lost, lossOf);

/** A sentence on the messages of `mainLost`, which could have brought the write to this lane's node. */
function lostText({ write, subject, lanes }: Spread, lane: SpreadLane): string | undefined {
  const alike = mainLost(lane);
  const [first] = alike;
  if (first === undefined) return undefined;

  const from = namesText([...new Set(alike.map((message) => message.from))]);
  const { name, fate, dropped, fromNs, untilNs } = first;
  const why = dropped === undefined ? "" : ` (${dropReason(dropped)})`;
  const outcome = dropped === undefined ? FATE_WORDS[fate!] : "dropped";
  const messages = alike.length > 1 ? `${formatCount(alike.length)} ${name} messages` : `1 ${name} message`;
  const were = byCount(alike.length, "was", "were");

  // After a sentence about a newer value, "it" would seem to be that value.
  const isSkipped = arrivalOf(lanes.find(({ node }) => node === subject)!)?.holding === "newer";
  const writeReference = isSkipped ? writeText(write) : "it";

  // The write cannot be found in the messages' contents, so all that is known is that their senders had it.
  if (!lane.areCarriers) {
    const held = isOverwritable(write) ? `${writeReference} or a newer value` : writeReference;
    return `${messages} to ${lane.node} from ${from}, which had ${held}, ${were} ${outcome}${why}`;
  }

  // A message with a later state may include the write without showing it, so the count is a lower bound.
  if (alike.length > 1) {
    return `${from} sent ${writeReference} to ${lane.node} in at least ${messages}, which were ${outcome}${why}`;
  }

  const to = lane.node === subject ? "" : ` to ${lane.node}`;
  if (dropped === undefined) {
    return `${from} sent ${writeReference}${to} at ${formatInstant(fromNs)} in ${messages}, which was ${outcome}`;
  }
  return `${from} sent ${writeReference}${to} in ${messages}, which was dropped at ${formatInstant(untilNs)}${why}`;
}

/** A sentence for each cause of delay that `lostText` does not name, such as a partition after a packet loss. */
function otherLossTexts(lane: SpreadLane): string[] {
  const [named] = mainLost(lane);
  if (named === undefined) return [];

  const others = [...lane.lost, ...lane.alsoLost].filter((message) => fateText(message) !== fateText(named));
  return groupsBy(others, fateText).map(([, sameFate]) => {
    const { fate, dropped } = sameFate[0]!;
    const from = namesText([...new Set(sameFate.map((message) => message.from))]);
    const messages = `${countOf(sameFate.length, "other message")} to ${lane.node} from ${from}`;
    const outcome = dropped === undefined ? FATE_WORDS[fate!] : `dropped (${dropReason(dropped)})`;
    return `${messages}, which had it or a later update, ${byCount(sameFate.length, "was", "were")} ${outcome}`;
  });
}

/** For a stale read: a replica that lost no message may have waited for a peer that did, as in a ring. */
function lostElsewhereText(spread: Spread): string | undefined {
  const { read, lanes } = spread;
  const sender = arrivalOf(subjectLane(spread))?.message?.from;
  if (read === undefined || read.holders.includes(sender ?? "")) return undefined;

  const lane = lanes.find(({ lost }) => lost.some(({ fromNs }) => fromNs < read.repliedNs));
  return lane && lostText(spread, lane);
}

const unappliedText = ({ node, unapplied }: SpreadLane): string | undefined =>
  unapplied &&
  `${node} received it at ${formatInstant(unapplied.untilNs)}, in ${unapplied.name} from ${unapplied.from}, and did not apply it then`;

/**
 * Hinted handoff: if this node stored the write for the subject (a hint) and delivered it later, says when it stored
 * it, and whether it was down in between.
 */
function hintText({ node, hints: [hint], downtimes }: SpreadLane, subject: SpreadLane): string | undefined {
  const arrival = arrivalOf(subject);
  if (hint === undefined || arrival?.message?.from !== node) return undefined;

  const downtime = downtimes.find(({ fromNs }) => hint.fromNs <= fromNs && fromNs < arrival.timeNs);
  const downNote = downtime
    ? `, and was down from ${formatInstant(downtime.fromNs)} to ${formatInstant(downtime.untilNs)}`
    : "";
  return `${node} stored a hint at ${formatInstant(hint.fromNs)}${downNote}`;
}

/** Which types of message brought it, if several did and the drawing has too many arrows to count. */
function messageTypesText({ lanes }: Spread): string | undefined {
  const messages = lanes.filter(({ unapplied }) => !unapplied).flatMap((lane) => firstCopyOf(lane)?.message ?? []);
  const [first, ...others] = groupsBy(messages, ({ name }) => name).sort((a, b) => b[1].length - a[1].length);
  if (others.length === 0 || messages.length <= MOST_NAMED) return undefined;

  const otherTexts = others.map(([name, alike]) => `${name} to ${formatCount(alike.length)}`);
  return listOf([`${first![0]} brought it to ${countOf(first![1].length, "replica")}`, ...otherTexts]);
}

/** The later messages that arrived before the one with the write. */
function overtakingText({ overtaking }: Spread, { node, unapplied }: SpreadLane): string | undefined {
  const [first] = overtaking;
  if (first === undefined) return undefined;
  if (unapplied === undefined) return `${node} received ${countOf(overtaking.length, `later ${first.name} message`)}`;
  return `“${first.text}” was sent later and arrived earlier, at ${formatInstant(first.untilNs)}`;
}
