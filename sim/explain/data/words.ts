/**
 * Words the steps of a failure of services, for its report.
 *
 * A *lane* is one request or background job, named by a letter. An *exchange* is a step in which it sends a request to
 * a server and gets a reply. Its *fate* is what went wrong with that, if anything.
 *
 * A step's `frames` are `file:line` in the user's code, the innermost first. The first `helpers` of them are in shared
 * helper functions, and the next one is the step's *site*.
 */
import { describeLostFiles } from "../disks.ts";
import { describeFault } from "../fault.ts";
import { shorten, shortenAmong } from "../../text/shorten.ts";
import { countOf, formatDuration } from "../../text/units.ts";
import { formatInstant } from "../../text/times.ts";
import type { Reply } from "./exchange.ts";
import type { DataStep, ExchangeStep, Lane } from "./story.ts";

export const laneLetter = (lane: number): string => String.fromCharCode(65 + lane);

export function laneText(lane: Lane): string {
  if (lane.published === undefined) return workText(lane);
  const { by, atNs, attempt } = lane.published;
  const what = attempt === 1 ? "published" : `delivery ${attempt} of a message published`;
  return `${workText(lane)} (${what} by ${by} at ${formatInstant(atNs)})`;
}

function workText({ kind, node, request }: Lane): string {
  if (request !== undefined) return `${request} on ${node}`;
  if (kind === "check" || kind === "setup") return `the test's ${kind}`;
  return kind === "call" ? `a call of the test on ${node}` : `background work on ${node}`;
}

/** A result as rows: `balance = 0`, `no rows`, `1 row`. */
export function replyText(reply: Reply): string {
  if (reply.type === "error") return `error: ${reply.message}`;
  if (reply.type === "value") return reply.value === "" ? '""' : (reply.value ?? "nil");
  if (reply.type === "status") return `${reply.status} ${reply.body}`.trim();
  if (reply.type === "done") return reply.count === undefined ? "" : countOf(reply.count, "row");
  const { columns, rows, count } = reply;
  if (count === 0) return "no rows";

  const cell = (value: string | null, column: number): string => {
    const name = columns[column];
    // `?column?` is PostgreSQL's name for an unnamed column.
    const isUnnamed = name === undefined || name === "?column?";
    return `${isUnnamed ? "" : `${name} = `}${value ?? "NULL"}`;
  };
  const shown = rows.map((row) => row.map(cell).join(", ")).join("; ");
  return count === 1 ? shown : `${countOf(count, "row")}: ${shown}${count > rows.length ? "; …" : ""}`;
}

const FATES = {
  pending: "no reply before the failure",
  undelivered: "never arrived",
  unanswered: "no reply",
  unconfirmed: "committed, but no reply was sent",
  replyLost: "reply never received",
  rolledBack: "rolled back",
  uncommitted: "never committed",
} as const;

/** A faster reply is not worth a remark. */
const SLOW_NS = 100_000_000;

/** What became of an exchange, apart from its result. */
export function fateText({ fate, sentNs, timeNs, receivedNs = timeNs, committedNs = timeNs }: ExchangeStep): string {
  const isDelayed = timeNs - sentNs > SLOW_NS;
  const delay = isDelayed ? `sent ${roughly(timeNs - sentNs)} earlier` : "";
  const late = receivedNs - timeNs > SLOW_NS ? `reply took ${roughly(receivedNs - timeNs)}` : "";
  const commit = committedNs - timeNs > SLOW_NS ? `committed ${roughly(committedNs - timeNs)} later` : "";
  return [delay, fate === undefined ? late : FATES[fate], commit].filter(Boolean).join(", ");
}

/** A duration with two significant digits, or three from 100 s on. */
export const roughly = (ns: number): string => formatDuration(Number(ns.toPrecision(ns < 1e11 ? 2 : 3)));

const FAULTS: { readonly [name: string]: string } = {
  crash: "crashes",
  kill: "is killed",
  stop: "is stopped",
  deploy: "is redeployed",
  exit: "exits",
  pause: "is paused",
  isolate: "is isolated",
};

function faultText(step: DataStep & { type: "fault" }): string {
  const { name, nodes, data, timeNs, untilNs = timeNs, losesData, lostFiles } = step;
  const length = untilNs > timeNs && losesData === undefined ? ` for ${roughly(untilNs - timeNs)}` : "";

  // `lostFiles` is undefined if it is not known which files were affected, and empty if none was.
  let loss = losesData === true ? ", and loses its memory" : "";
  if (losesData === true && lostFiles?.length !== 0) {
    loss += ` and ${lostFiles === undefined ? "all that it has not synced" : describeLostFiles(lostFiles)}`;
  }

  if (Object.hasOwn(FAULTS, name) && nodes.length === 1) return `${nodes[0]} ${FAULTS[name]}${length}${loss}`;
  if (data !== undefined && !Object.hasOwn(FAULTS, name)) return describeFault(name, data) + (length && `,${length}`);
  return `fault: ${name} ${nodes.join(", ")}`.trim() + length + loss;
}

function waitText({ timeNs, untilNs, isDescheduled }: DataStep & { type: "wait" }): string {
  if (isDescheduled !== true) return `waits ${roughly(untilNs - timeNs)}`;
  return untilNs > timeNs
    ? `is descheduled for ${roughly(untilNs - timeNs)}`
    : "continues after another thread has run";
}

/** For a request without a response, a node that gets no request, or threads that wait. */
function stuckText({ node, timeNs, sinceNs, threads, call }: DataStep & { type: "stuck" }): string {
  const where = call === undefined ? "" : ` in ${shorten(call, 50)}`;
  if (sinceNs !== undefined) {
    return `has not responded after ${roughly(timeNs - sinceNs)}${where && `, and is${where}`}`;
  }
  if (threads === undefined) return `${node} still gets no request`;
  const subject = countOf(threads.count, threads.areGoroutines ? "goroutine" : "thread");
  return `${subject} of ${node} ${threads.count === 1 ? "waits" : "wait"}${where}`;
}

/**
 * A step as two texts: what was done, and what came of it. An HTTP, gRPC or TCP exchange always names its server, and a
 * statement or command does with `withServer`. A long reply is shortened with regard to the replies of `others`.
 */
export function stepParts(
  step: DataStep,
  withServer = false,
  others: readonly DataStep[] = [],
): readonly [action: string, outcome: string] {
  if (step.type === "fault") return [faultText(step), ""];
  if (step.type === "leader") return [`${step.node} becomes the leader`, ""];
  if (step.type === "error") return [`${step.node} logs ${step.message}`, ""];
  if (step.type === "wait") return [waitText(step), ""];
  if (step.type === "refused" && step.isAttempt === true) {
    return [`tries to connect to ${step.server}`, "(no connection)"];
  }
  if (step.type === "refused") return [`gets an error, because ${step.server} refuses the connection`, ""];
  if (step.type === "stuck") return [stuckText(step), ""];
  if (step.type === "suspended") return ["starts to wait, and gets no further", ""];
  if (step.type === "missing") return [`never completes its next step, like another request's ${step.text}`, ""];
  if (step.type === "response") return [`responds ${replyText(step.reply)}`, step.isLost ? "(never received)" : ""];

  // The step is an exchange.
  const { protocol, server, text, reply, servedAt } = step;
  const namesServer = /^(http|grpc|tcp)$/.test(protocol) || (withServer && protocol !== "file");
  const remarks = [
    step.idempotencyKey !== undefined && `Idempotency-Key ${step.idempotencyKey}`,
    fateText(step),
    step.unseenLane !== undefined && `before ${laneLetter(step.unseenLane)} committed`,
    step.isGuessed === true && "its request is inferred",
    servedAt !== undefined && `from ${servedAt}`,
  ]
    .filter(Boolean)
    .join(", ");

  const replies = others.flatMap((other) => (other.type === "exchange" && other.reply ? replyText(other.reply) : []));
  const result = reply === undefined ? "" : shortenAmong(replyText(reply), replies, 70);
  const outcome = `${result && `→ ${result}`} ${remarks && `(${remarks})`}`.trim();
  return [namesServer ? `${server}: ${text}` : text, outcome];
}

/** The write that a read saw. One that is among `shown` is named by its lane. Empty if none is known. */
export function seenText(step: DataStep, shown: readonly DataStep[]): string {
  if (step.type !== "exchange" || step.saw === undefined) return "";
  const { order, text, client, atNs, isOfSetup, place } = step.saw;

  const lane = shown.find((other) => other.type === "exchange" && other.order === order)?.lane;
  if (lane !== undefined) return `saw ${laneLetter(lane)}'s write at ${formatInstant(atNs)}`;
  const by = isOfSetup === true ? "the test's setup" : `${client} at ${formatInstant(atNs)}`;
  return `saw “${shorten(text, 60)}”, by ${by}${place === undefined ? "" : ` (${place})`}`;
}

export const withSeen = (text: string, step: DataStep, shown: readonly DataStep[]): string =>
  [text, seenText(step, shown)].filter(Boolean).join("; ");

/** The prefix "the test reads", for a read that the test's assertion used, which has no lane. Otherwise empty. */
export function readerOf(step: DataStep): string {
  if (step.type !== "exchange" || step.lane !== undefined) return "";
  return step.isIndirect === true ? `for the test, ${step.client} reads ` : "the test reads ";
}

/** The first line that is not in a shared helper. */
export const siteOf = ({ frames, helpers = 0 }: DataStep): string | undefined => frames[helpers];

const fileOf = (frame: string | undefined): string | undefined => frame?.replace(/:\d+$/, "");

/**
 * The frames to show. Without helpers, the site and its caller. With helpers, the outermost helper and the site. That
 * site is often a small wrapper, so its caller follows if it is in the same file.
 */
function briefFrames(frames: readonly string[], helpers: number): readonly string[] {
  const hasCaller = helpers > 0 && fileOf(frames[helpers + 1]) === fileOf(frames[helpers]);
  const start = Math.max(0, helpers - 1);
  const end = Math.max(2, helpers + (hasCaller ? 2 : 1));
  return frames.slice(start, end);
}

/** `db.js:4 ← api.js:15 ← api.js:28`: each line is called from the next. A folder is not repeated. */
export function framesText({ frames, helpers = 0 }: DataStep): string {
  const shown = briefFrames(frames, helpers);
  const folder = shown[0]?.replace(/[^/]*$/, "") ?? "";
  return shown
    .map((frame, index) => (index > 0 && frame.startsWith(folder) ? frame.slice(folder.length) : frame))
    .join(" ← ");
}
