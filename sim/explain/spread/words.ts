/** A write's spread in sentences, which the report, `explain` and the replay's heading share. */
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

const MOST_NAMED = 3;
/** Of the other replicas in a catch-up. */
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

/** A stale read and a catch-up are about one replica, and their steps keep their own titles. */
export const hasOwnTitle = ({ query }: Spread): boolean => query.type === "write" || query.type === "divergence";

/** Without a full stop. */
export function spreadTitle(spread: Spread): string {
  const { lanes, defeat, query } = spread;
  const write = writeText(spread.write);
  const subject = subjectLane(spread);
  if (defeat?.areSiblings) return `${write} and ${writeText(defeat.winner)} become siblings`;
  if (defeat !== undefined) return `${write} loses to ${writeText(defeat.winner)}`;
  if (spread.read?.isWriteReplaced) return `${subject.node} has lost ${write}`;
  if (endsWithout(subject)) return lackText(spread, subject);
  if (query.type !== "write") return `${subject.node} ${arrivalText(spread, write)}`;
  const replicas = lanes.filter(({ isReplica }) => isReplica);
  const timesNs = replicas.flatMap((lane) => firstCopyOf(lane)?.timeNs ?? []);
  if (timesNs.length < replicas.length)
    return `${write} reaches ${formatCount(timesNs.length)} of ${countOf(replicas.length, "replica")}`;
  const all = replicas.length === 2 ? "both" : `all ${formatCount(replicas.length)}`;
  return `${write} reaches ${all} replicas in ${formatDuration(Math.max(...timesNs) - Math.min(...timesNs))}`;
}

/** Whether an arrival is at the time of a catch-up's step, which is then not given a second time. */
const isAtStepTime = ({ query }: Spread, timeNs: number): boolean =>
  query.type === "catchUp" && isWithinSampling(query, timeNs);

/** ` at 2s`, unless that is the step's time. */
const whenText = (spread: Spread, timeNs: number): string =>
  isAtStepTime(spread, timeNs) ? "" : ` at ${formatInstant(timeNs)}`;

/** `c1's read k1 → 3, from n2, misses k1 = 4, which was acknowledged at 2s, 800ms before the read began` */
export function missText({ read: course, write }: Spread, read: CausalOperation | undefined): string | undefined {
  if (course === undefined || read === undefined) return undefined;
  const age = `${formatInstant(write.ackNs)}, ${formatDuration(read.sentNs - write.ackNs)} before the read began`;
  const result = `${read.client}'s ${read.text}, from ${course.responder}`;
  return `${result}, misses ${writeText(write)}, which was acknowledged at ${age}`;
}

const namesText = (names: readonly string[]): string =>
  names.length > MOST_NAMED ? countOf(names.length, "node") : listOf(names.toSorted());

/** Which nodes the read's result came from, and where the write was then. */
function readTexts({ lanes, write }: Spread, { responder, repliedNs, responses, holders }: ReadCourse): string[] {
  const sources = [...new Set(responses.map(({ from }) => from))];
  const replicas = lanes.filter(({ isReplica }) => isReplica).map(({ node }) => node);
  const hasReplica = [responder, ...sources].some((node) => replicas.includes(node));
  const texts: string[] = [];
  if (sources.length > 0) texts.push(`${responder} answered after a response from ${namesText(sources)}`);
  if (!hasReplica) texts.push(`No replica of ${write.key} took part`);
  if (holders.length === 0) return [...texts, "No replica had the write then"];

  const holding = lanes.filter(({ node }) => holders.includes(node));
  const isWithin = ({ fromNs, untilNs }: Period): boolean => fromNs <= repliedNs && repliedNs < untilNs;
  const areDown = holding.every(({ downtimes }) => downtimes.some(isWithin));
  const hasNewer = holding.some(({ changes, values }) => {
    const shown = valueAt({ values }, repliedNs);
    const stored = firstCopyOf({ changes });
    return isOverwritable(write) && (stored === undefined || shown !== valueAt({ values }, stored.timeNs));
  });
  const down = areDown ? `, and ${byCount(holders.length, "was", "were")} down` : "";
  const only = holders.length < replicas.length && holders.length <= MOST_NAMED ? "Only " : "";
  return [...texts, `${only}${namesText(holders)} had ${hasNewer ? "it or a newer value" : "it"} then${down}`];
}

/** The sentences of a stale read or a catch-up, whose step has its own title. */
export function followedText(spread: Spread): string {
  const { read, catchUp, subject, defeat, lanes } = spread;
  const title = spreadTitle(spread);
  const sources = [read?.responder, ...(read?.responses.map(({ from }) => from) ?? [])];
  if (read?.isWriteReplaced) return `${title}. ${spreadDetail(spread)}`;
  if (read !== undefined && defeat === undefined) {
    const before = asSentences(readTexts(spread, read));
    const isAboutSubject = lanes.some(({ node }) => node === subject && sources.includes(node));
    return isAboutSubject ? `${before} ${title}. ${spreadDetail(spread)}`.trim() : before;
  }
  if (catchUp === undefined) return `${title}. ${spreadDetail(spread)}`.trim();

  // A counter gets many equal updates.
  const isAmbiguous = isDelta(spread.write) && spread.write.ackNs < Infinity;
  const write = writeText(spread.write) + (isAmbiguous ? `, acknowledged at ${formatInstant(spread.write.ackNs)}` : "");
  const lack = catchUp.isLast ? `The last write that ${subject} lacked is ${write}` : `${subject} lacked ${write}`;
  const arrival = `It ${arrivalText(spread, "that")}`;
  const parts = [asSentences([lack, arrival]), spreadDetail(spread), asSentences(catchUpTexts(spread, catchUp))];
  return parts.filter(Boolean).join(" ");
}

function catchUpTexts(spread: Spread, { earlier, later, others }: CatchUpCourse): string[] {
  const texts: string[] = [];
  if (later !== undefined) texts.push(`Its catch-up ends with another write${originText(later)}`);

  const received = earlier.filter(({ source }) => source !== undefined);
  if (received[0] !== undefined) {
    const senders = namesText([...new Set(received.map(({ source }) => source!.from))]);
    const when = whenText(spread, received[0].timeNs);
    texts.push(`${spread.subject} got other writes from ${senders}${when && `, and applied the first${when}`}`);
  }

  const ends = others.map(({ node, timeNs, message, source }) => {
    const sender = message === undefined ? "a client" : source?.from;
    return `${node}${whenText(spread, timeNs)}${sender === undefined ? "" : ` (last write from ${sender})`}`;
  });
  if (ends.length > 0 && ends.length <= MOST_OTHERS) texts.push(`Also caught up: ${ends.join(", ")}`);
  return texts;
}

const asSentences = (texts: readonly (string | false | undefined)[]): string =>
  texts.flatMap((text) => (text ? `${text}.` : [])).join(" ");

function lackText({ write, later, query, lanes }: Spread, lane: SpreadLane): string {
  const { length: others } = lanes.filter((one) => one !== lane && one.isReplica && endsWithout(one));
  if (others > 0) return `${lane.node} and ${countOf(others, "other replica")} end without ${writeText(write)}`;
  const erasure = erasureOf(lane);
  if (erasure !== undefined) return `${lane.node} loses ${writeText(write)} at ${formatInstant(erasure.timeNs)}`;
  if (query.type !== "divergence") return `${lane.node} still lacks ${writeText(write)} when the run ends`;
  const { count = 0, isAll = false } = later ?? {};
  const all = count === 1 ? "the write after it" : `any of the ${formatCount(count)} writes after it`;
  const keys = later?.hasOtherKeys ? " (counting all keys)" : "";
  const rest = count === 0 ? "" : `, or ${isAll ? all : countOf(count, "later write")}${keys}`;
  return `${lane.node} never applies ${writeText(write)}${rest}`;
}

type Delivery = Partial<Pick<NodeArrival, "message" | "source">>;

const isReleased = ({ message, source }: Delivery): boolean => message?.events[0] !== source?.events[0];

/** Names the message that had the write, and never one that only released it. */
function byText(delivery: Delivery): string {
  const { source } = delivery;
  if (source === undefined) return "";

  const message = `${source.name} message from ${source.from}`;
  return isReleased(delivery) ? `, from an earlier ${message}` : `, in the ${message}`;
}

const originText = (delivery: Delivery): string => (delivery.message ? byText(delivery) : ", from a client");

/** Of the subject: `gets k1 = 1 at 2s, in the Put message from n1`, or `skips k1 = 1, and gets the newer k1 = 2 …` */
function arrivalText(spread: Spread, write: string): string {
  const lane = subjectLane(spread);
  const arrival = arrivalOf(lane);
  if (arrival === undefined) return `keeps a newer value than ${write}`;

  const when = whenText(spread, arrival.timeNs);
  const { message } = arrival;
  if (arrival.holding === "newer" && spread.write.name === "add") {
    const element = formatValue(spread.write.data, 40);
    return `skips ${write}, and gets a newer state without ${element}${when}${byText(arrival)}`;
  }
  if (arrival.holding === "newer") {
    const value = valueAt(lane, arrival.timeNs);
    const newer = value === undefined ? "a newer value" : `the newer ${spread.write.key} = ${value}`;
    return `skips ${write}, and gets ${newer}${when}${arrival.isByClient ? originText({}) : byText(arrival)}`;
  }
  if (lane.unapplied === undefined && !isReleased(arrival)) return `gets ${write}${when}${byText(arrival)}`;
  return `applies ${write}${when}${message ? `, when ${message.name} from ${message.from} arrives` : ""}`;
}

/** The sentences below the title. */
export function spreadDetail(spread: Spread): string {
  const { defeat, query } = spread;
  const lane = subjectLane(spread);
  if (spread.read?.isWriteReplaced) return `Its ${spread.write.key} had a newer version, without that update.`;

  const sentences =
    defeat !== undefined
      ? defeatTexts(spread, defeat)
      : [
          query.type === "write" && lastText(spread, lane),
          erasureText(lane),
          lostText(spread, lane) ?? lostElsewhereText(spread),
          ...otherLossTexts(lane),
          unappliedText(lane),
          ...spread.lanes.map((holder) => hintText(holder, lane)),
          query.type === "write" && meansText(spread),
          overtakingText(spread, lane),
        ];
  return asSentences(sentences);
}

/** The title and its reason, as one sentence without a full stop. */
export function spreadSentence(spread: Spread): string {
  const lane = subjectLane(spread);
  const reason = erasureText(lane) ?? unappliedText(lane) ?? lostText(spread, lane);
  return reason === undefined ? spreadTitle(spread) : `${spreadTitle(spread)}: ${reason}`;
}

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
  return [
    stores,
    rule && `${rules[rule]}${rule === "timestamp" ? orderText(spread, defeat) : ""}`,
    rule === undefined && outcome ? "Neither node had seen the other's update" : undefined,
    entries && `The replicas prefer the entry ${entries[1]} to ${entries[0]}`,
    meeting?.message &&
      `${meeting.node} gets the winner at ${formatInstant(meeting.timeNs)}${byText(meeting)}${outcome}`,
  ];
}

/** Why the winner has the later timestamp, although it was stored first. */
function orderText({ write, lanes }: Spread, { winner, timeNs, cause }: Defeat): string {
  if (cause !== undefined && cause.by !== "timestamp") return `, and ${undoClause(cause)}`;

  const wasStoredFirst = lanes.every((lane) => timeNs < (firstCopyOf(lane)?.timeNs ?? Infinity));
  return wasStoredFirst && winner.id > write.id ? `, and ${writeText(winner)} began later` : "";
}

/** A register's value is the winner, so only that of a set or a flag says more. */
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

function lastText(spread: Spread, lane: SpreadLane): string | undefined {
  const arrival = arrivalOf(lane);
  if (endsWithout(lane)) return undefined;
  if (arrival?.holding !== "own" || lane.unapplied || erasureOf(lane))
    return `${lane.node} ${arrivalText(spread, "it")}`;
  return `${lane.node} is last, at ${formatInstant(arrival.timeNs)}${byText(arrival)}`;
}

function erasureText(lane: SpreadLane): string | undefined {
  const erasure = erasureOf(lane);
  if (erasure === undefined) return undefined;
  const { timeNs, message } = erasure;
  const what = lane.changes[lane.changes.indexOf(erasure) - 1]!.holding === "own" ? "it" : "a newer value";
  const crash = lane.downtimes.find(({ fromNs, untilNs }) => fromNs <= timeNs && timeNs <= untilNs);
  if (crash !== undefined) return `${lane.node} had ${what} until it crashed at ${formatInstant(crash.fromNs)}`;
  return `${lane.node} had ${what} until ${message ? `${message.name} from ${message.from} arrived at ` : ""}${formatInstant(timeNs)}`;
}

/** `dropped: packet loss` */
export const fateText = ({ dropped, fate }: SpreadMessage): string =>
  dropped === undefined ? FATE_WORDS[fate!] : lossText(dropped);

export const lossOf = (message: SpreadMessage): string => `${message.name} ${fateText(message)}`;

/** The most that have one type and fate. */
export const mainLost = ({ lost }: SpreadLane): SpreadMessage[] => commonest(lost, lossOf);

function lostText({ write, subject, lanes }: Spread, lane: SpreadLane): string | undefined {
  const alike = mainLost(lane);
  const [first] = alike;
  if (first === undefined) return undefined;
  const from = namesText([...new Set(alike.map((message) => message.from))]);
  const { name, text, fate, dropped, fromNs, untilNs } = first;
  const why = dropped === undefined ? "" : ` (${dropReason(dropped)})`;
  const outcome = dropped === undefined ? FATE_WORDS[fate!] : "dropped";
  const messages = alike.length > 1 ? `${formatCount(alike.length)} ${name} messages` : `1 ${name} message`;
  const were = byCount(alike.length, "was", "were");
  // After a sentence about a newer value, "it" would seem to be that value.
  const isSkipped = arrivalOf(lanes.find(({ node }) => node === subject)!)?.holding === "newer";
  const it = isSkipped ? writeText(write) : "it";
  const held = isOverwritable(write) ? `${it} or a newer value` : it;
  if (!lane.areCarriers) return `${messages} to ${lane.node} from ${from}, which had ${held}, ${were} ${outcome}${why}`;
  // A message with a later state may include the write without showing it, so the count is a lower bound.
  if (alike.length > 1)
    return `${from} sent ${it} to ${lane.node} in at least ${messages}, which were ${outcome}${why}`;
  const to = lane.node === subject ? "" : ` to ${lane.node}`;
  if (dropped === undefined)
    return `${from} sent ${it}${to} at ${formatInstant(fromNs)} in “${text}”, which was ${outcome}`;
  return `${from} sent ${it}${to} in “${text}”, which was dropped at ${formatInstant(untilNs)}${why}`;
}

/** A sentence for each cause of delay that `lostText` does not name, such as a partition after a packet loss. */
function otherLossTexts(lane: SpreadLane): string[] {
  const [named] = mainLost(lane);
  if (named === undefined) return [];

  const others = [...lane.lost, ...lane.alsoLost].filter((message) => fateText(message) !== fateText(named));
  return groupsBy(others, fateText).map(([, alike]) => {
    const { fate, dropped } = alike[0]!;
    const from = namesText([...new Set(alike.map((message) => message.from))]);
    const messages = `${countOf(alike.length, "other message")} to ${lane.node} from ${from}`;
    const outcome = dropped === undefined ? FATE_WORDS[fate!] : `dropped (${dropReason(dropped)})`;
    return `${messages}, which had it or a later update, ${byCount(alike.length, "was", "were")} ${outcome}`;
  });
}

/** A replica that lost no message may have waited for a peer that did, as in a ring. */
function lostElsewhereText(spread: Spread): string | undefined {
  const sender = arrivalOf(subjectLane(spread))?.message?.from;
  const hasLostIt = ({ lost }: SpreadLane): boolean => lost.some(({ fromNs }) => fromNs < spread.read!.repliedNs);
  if (spread.read === undefined || spread.read.holders.includes(sender ?? "")) return undefined;

  const lane = spread.lanes.find(hasLostIt);
  return lane && lostText(spread, lane);
}

const unappliedText = ({ node, unapplied }: SpreadLane): string | undefined =>
  unapplied &&
  `${node} received it at ${formatInstant(unapplied.untilNs)}, in ${unapplied.name} from ${unapplied.from}, and did not apply it then`;

function hintText({ node, hints: [hint], downtimes }: SpreadLane, subject: SpreadLane): string | undefined {
  if (hint === undefined || arrivalOf(subject)?.message?.from !== node) return undefined;
  const down = downtimes.find(({ fromNs }) => hint.fromNs <= fromNs && fromNs < arrivalOf(subject)!.timeNs);
  const gap = down ? `, and was down from ${formatInstant(down.fromNs)} to ${formatInstant(down.untilNs)}` : "";
  return `${node} stored a hint at ${formatInstant(hint.fromNs)}${gap}`;
}

/** Which types of message brought it, if several did and the drawing has too many arrows to count. */
function meansText({ lanes }: Spread): string | undefined {
  const messages = lanes.flatMap((lane) => (lane.unapplied ? [] : (firstCopyOf(lane)?.message ?? [])));
  const [first, ...others] = groupsBy(messages, ({ name }) => name).sort((a, b) => b[1].length - a[1].length);
  if (others.length === 0 || messages.length <= MOST_NAMED) return undefined;
  const rest = others.map(([name, alike]) => `${name} to ${formatCount(alike.length)}`);
  return listOf([`${first![0]} brought it to ${countOf(first![1].length, "replica")}`, ...rest]);
}

function overtakingText({ overtaking }: Spread, { node, unapplied }: SpreadLane): string | undefined {
  const [first] = overtaking;
  if (first === undefined) return undefined;
  if (unapplied === undefined) return `${node} received ${countOf(overtaking.length, `later ${first.name} message`)}`;
  return `“${first.text}” was sent later and arrived earlier, at ${formatInstant(first.untilNs)}`;
}
