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
import { callText } from "../steps/calls.ts";
import { formatValue, listOf } from "../value.ts";
import { arrivalOf, endsWithout, erasureOf, firstCopyOf } from "./model.ts";
import type { Defeat, Spread, SpreadLane, SpreadMessage, SpreadWrite } from "./model.ts";

const MOST_NAMED = 3;

const RULES: Readonly<Record<ConflictRule, string>> = {
  timestamp: "The later timestamp wins",
  addWins: "An add wins over a remove that has not seen it",
  removeWins: "A remove wins over any add",
};

/** `k2 = 12`, or `the remove of milk from list`. */
export function writeText(write: SpreadWrite): string {
  const { name, key, data } = write;
  if (name === "write") return `${key} = ${formatValue(data, 40)}`;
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
  if (defeat !== undefined) return `${write} loses to ${writeText(defeat.winner)}`;
  if (endsWithout(subject)) return lackText(spread, subject);
  // The report's time of a catch-up may come from samples, and then differs slightly from that of the arrival.
  if (query.type !== "write") return `${subject.node} ${arrivalText(subject, write, query.type !== "catchUp")}`;
  const replicas = lanes.filter(({ isReplica }) => isReplica);
  const timesNs = replicas.flatMap((lane) => firstCopyOf(lane)?.timeNs ?? []);
  if (timesNs.length < replicas.length)
    return `${write} reaches ${formatCount(timesNs.length)} of ${countOf(replicas.length, "replica")}`;
  const all = replicas.length === 2 ? "both" : `all ${formatCount(replicas.length)}`;
  return `${write} reaches ${all} replicas in ${formatDuration(Math.max(...timesNs) - Math.min(...timesNs))}`;
}

/** `c1's read k1 = 3 at n2 misses k1 = 4, which was acknowledged at 2s`. `operations`: the read, and that write. */
export function missText(spread: Spread, [read, write]: readonly CausalOperation[]): string | undefined {
  if (spread.query.type !== "read" || read === undefined || write === undefined) return undefined;
  const answer = `${read.client}'s ${read.text}, from ${spread.subject} at ${formatInstant(read.endNs)}`;
  return `${answer}, misses ${writeText(spread.write)}, which was acknowledged at ${formatInstant(write.endNs)}`;
}

function lackText({ write, later, query, lanes }: Spread, lane: SpreadLane): string {
  const { length: others } = lanes.filter((one) => one !== lane && one.isReplica && endsWithout(one));
  if (others > 0) return `${lane.node} and ${countOf(others, "other replica")} end without ${writeText(write)}`;
  const erasure = erasureOf(lane);
  if (erasure !== undefined) return `${lane.node} loses ${writeText(write)} at ${formatInstant(erasure.timeNs)}`;
  if (query.type !== "divergence") return `${lane.node} still lacks ${writeText(write)} when the run ends`;
  const { count = 0, isAll = false } = later ?? {};
  const all = count === 1 ? "the write after it" : `any of the ${formatCount(count)} writes after it`;
  const rest = count === 0 ? "" : `, or ${isAll ? all : countOf(count, "later write")}`;
  return `${lane.node} never applies ${writeText(write)}${rest}`;
}

const byText = (message: SpreadMessage | undefined): string =>
  message === undefined ? "" : `, by ${message.name} from ${message.from}`;

/** `gets k1 = 1 at 2s, by Put from n1` */
function arrivalText(lane: SpreadLane, write: string, hasTime = true): string {
  const arrival = arrivalOf(lane);
  if (arrival === undefined) return `keeps a version that replaces ${write}`;
  const what = arrival.holding === "own" ? write : `a version that replaces ${write}`;
  const when = hasTime ? ` at ${formatInstant(arrival.timeNs)}` : "";
  if (arrival.holding === "newer" && arrival.isByClient) {
    return `gets ${what}${when}, from a client`;
  }
  if (lane.unapplied === undefined) return `gets ${what}${when}${byText(arrival.message)}`;
  const { message } = arrival;
  return `applies ${what}${when}${message ? `, on ${message.name} from ${message.from}` : ""}`;
}

/** The sentences below the title. */
export function spreadDetail(spread: Spread): string {
  const { defeat, query } = spread;
  const lane = subjectLane(spread);
  const sentences =
    defeat !== undefined
      ? defeatTexts(defeat)
      : [
          query.type === "write" && lastText(lane),
          erasureText(lane),
          lostText(lane),
          unappliedText(lane),
          ...spread.lanes.map((holder) => hintText(holder, lane)),
          query.type === "write" && meansText(spread),
          overtakingText(spread, lane),
        ];
  return sentences.flatMap((text) => (text ? `${text}.` : [])).join(" ");
}

/** The title and its reason, as one sentence without a full stop. */
export function spreadSentence(spread: Spread): string {
  const lane = subjectLane(spread);
  const reason = erasureText(lane) ?? unappliedText(lane) ?? lostText(lane);
  return reason === undefined ? spreadTitle(spread) : `${spreadTitle(spread)}: ${reason}`;
}

function defeatTexts({ winner, node, timeNs, rule, cause, message }: Defeat): (string | undefined)[] {
  const why = cause === undefined || cause.by === "timestamp" ? "" : `, and ${undoClause(cause)}`;
  return [
    `${node} stored ${writeText(winner)} at ${formatInstant(timeNs)}`,
    rule && `${RULES[rule]}${why}`,
    message && `${message.to} gets the winner at ${formatInstant(message.untilNs)}${byText(message)}`,
  ];
}

function lastText(lane: SpreadLane): string | undefined {
  const arrival = arrivalOf(lane);
  if (endsWithout(lane)) return undefined;
  if (arrival?.holding !== "own" || lane.unapplied || erasureOf(lane)) return `${lane.node} ${arrivalText(lane, "it")}`;
  return `${lane.node} is last, at ${formatInstant(arrival.timeNs)}${byText(arrival.message)}`;
}

function erasureText(lane: SpreadLane): string | undefined {
  const erasure = erasureOf(lane);
  if (erasure === undefined) return undefined;
  const { timeNs, message } = erasure;
  const what = lane.changes[lane.changes.indexOf(erasure) - 1]!.holding === "own" ? "it" : "a newer version";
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

function lostText(lane: SpreadLane): string | undefined {
  const alike = mainLost(lane);
  const [first] = alike;
  if (first === undefined) return undefined;
  const senders = [...new Set(alike.map(({ from }) => from))].sort();
  const from = senders.length > MOST_NAMED ? countOf(senders.length, "node") : listOf(senders);
  const { name, text, fate, dropped, fromNs, untilNs } = first;
  const why = dropped === undefined ? "" : ` (${dropReason(dropped)})`;
  const outcome = dropped === undefined ? FATE_WORDS[fate!] : "dropped";
  const messages = alike.length > 1 ? `${formatCount(alike.length)} ${name} messages` : `1 ${name} message`;
  const were = byCount(alike.length, "was", "were");
  if (!lane.areCarriers) return `${messages} to ${lane.node} from ${from}, which had it, ${were} ${outcome}${why}`;
  if (alike.length > 1) return `${messages} with it from ${from} to ${lane.node} were ${outcome}${why}`;
  if (dropped === undefined) return `${from} sent it at ${formatInstant(fromNs)} in “${text}”, which was ${outcome}`;
  return `${from} sent it in “${text}”, which was dropped at ${formatInstant(untilNs)}${why}`;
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
