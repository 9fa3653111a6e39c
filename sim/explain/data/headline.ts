/**
 * Words for a pattern: a known kind of bug, such as a lost update, that a story's steps match. Each pattern has one
 * sentence for what happened, and one for its usual fix.
 *
 * A lane is one request or job, named by a letter. A step's role is its part in the pattern, such as `read` or
 * `otherWrite`, and its site is the line of the user's code that sent it.
 *
 * The story is the explanation of a failed test of services (`story.ts`), and an exchange is a step that sends a
 * request to a server. `report.ts` prints `leadOf` above the steps, and `experimentOf` and `fixOf` below them.
 */
import { shorten, shortenAmong } from "../../text/shorten.ts";
import { formatInstant } from "../../text/times.ts";
import { countOf } from "../../text/units.ts";
import { listOf } from "../value.ts";
import { differencesText } from "./differences.ts";
import type { DataStep, DataStory, ExchangeStep, PatternName, Role, Experiment } from "./story.ts";
import { jobSentences, lastingErrorText } from "./stuck-words.ts";
import { framesText, laneLetter, replyText, roughly, siteOf } from "./words.ts";

/**
 * The steps of a pattern, by role. The type claims that all are present, but a pattern has only some. Each sentence
 * uses those that its pattern always has, and tests for any other.
 */
type Roles = { readonly [role in Role | "missing" | "response"]: ExchangeStep };

const laneName = ({ lane }: DataStep): string => (lane === undefined ? "the test" : laneLetter(lane));
const bothLanes = (a: DataStep, b: DataStep): string => [laneName(a), laneName(b)].sort().join(" and ");

/** Shortens a part of a step, and keeps what distinguishes it from that part of `other`. */
const brief = (partOf: (step: ExchangeStep) => string, step: ExchangeStep, other: ExchangeStep): string =>
  shortenAmong(partOf(step), [partOf(other)], 40);

/** What a step accessed: the path of an HTTP request, or else a name such as that of a table or a key. */
const itemOf = (step: ExchangeStep, other = step): string =>
  step.protocol === "http" ? (step.text.split(" ")[1] ?? "") : brief(({ access }) => access?.name ?? "", step, other);

/** `at shop.ts:12`. If no step has a site, it quotes the last step's statement instead. */
function where(...steps: ExchangeStep[]): string {
  const sites = [...new Set(steps.flatMap((step) => siteOf(step) ?? []))];
  return sites.length > 0 ? `at ${listOf(sites)}` : `in “${shorten(steps.at(-1)?.text ?? "", 56)}”`;
}

function resultOf({ reply }: ExchangeStep): string {
  if (reply === undefined) return "";
  return reply.type === "status" ? reply.body : replyText(reply);
}

function readText(step: ExchangeStep, other = step): string {
  const { reply } = step;
  const item = itemOf(step, other);
  if (reply === undefined) return item;
  if (reply.type === "rows" && reply.count === 0) return `no rows of ${item}`;
  const value = brief(resultOf, step, other);
  return reply.type === "rows" ? value : `${item} = ${value}`;
}

function assignmentsOf(step: ExchangeStep): string {
  const name = (column: string): string => (step.protocol === "sql" ? column : itemOf(step));
  const values = Object.entries(step.access?.values ?? {}).map(([column, value]) => `${name(column)} = ${value}`);
  return values.join(", ");
}

const writtenText = (step: ExchangeStep, other = step): string =>
  brief(assignmentsOf, step, other) || itemOf(step, other);

/** `both read x at f:1`, or what each did if that differs. */
function pairText(verb: string, textOf: typeof itemOf, a: ExchangeStep, b: ExchangeStep): string {
  const text = textOf(a, b);
  if (text !== textOf(b, a)) return `${verb} ${text} and ${textOf(b, a)} ${where(a, b)}`;
  // A step keeps only the start of a very long value, so two that look equal may differ.
  return `both ${verb} ${text.endsWith("…") ? itemOf(a) : text} ${where(a, b)}`;
}

/** For example, "A and B both read x = 1 at f:1, then both wrote x = 2 at f:2." Differing values follow that order. */
function raceText({ read, write, otherRead, otherWrite }: Roles, verb: string, textOf = itemOf): string {
  const isSameRead = readText(read, otherRead) === readText(otherRead, read);
  const [first, second] =
    isSameRead && laneName(write) < laneName(otherWrite) ? [write, otherWrite] : [otherWrite, write];
  const reads = pairText("read", readText, otherRead, read);
  return `${laneName(first)} and ${laneName(second)} ${reads}, then ${pairText(verb, textOf, first, second)}.`;
}

/** Whether a step permanently takes a broker's message: its delivery, or the commit of its offset. */
const consumes = ({ protocol, access }: ExchangeStep): boolean =>
  /^(amqp|nats)$/.test(protocol) ? access?.verb === "take" : protocol === "kafka" && access?.verb === "set";

/** A lane did only part of its work: its next write failed (the role `failed`) or never completed (`missing`). */
function partialText({ write, failed, missing, end }: Partial<Roles>): string {
  const second = (failed ?? missing) as ExchangeStep;
  let outcome = failed ? "did not take effect" : "never completed";
  if (failed?.fate === "unanswered" && failed.protocol !== "sql") outcome = "got no reply";

  // A `missing` step is taken from another request that did complete, so its statement is only an example.
  const place = (failed ?? siteOf(second)) ? ` ${where(second)}` : `, such as “${shorten(second.text, 56)}”,`;
  const secondOutcome = `write${place} ${outcome}.`;

  if (write === undefined) {
    return `Acknowledged before the write: ${laneName(second)} responded with success, but its ${secondOutcome}`;
  }
  if (end !== undefined && end.fate === undefined && consumes(write)) {
    return `Acknowledged before the write: ${laneName(second)} acknowledged its message ${where(end)}, but its ${secondOutcome}`;
  }

  const first = `${write.access?.verb === "take" ? "took an item from" : "wrote"} ${itemOf(write)} ${where(write)}`;
  return `One of two writes: ${laneName(second)} ${first}, but its next ${secondOutcome}`;
}

function earlyAckText({ end, failed, missing }: Pick<Roles, "end"> & Partial<Roles>): string {
  const ack = `${laneName(end)} acknowledged its message${siteOf(end) ? ` ${where(end)}` : ""}`;
  // The client may have buffered an early acknowledgement, or the program may have ignored the write's error.
  const start =
    failed && failed.order < end.order
      ? `Acknowledged without the write: ${ack}`
      : `Acknowledged before the write: ${ack} first`;
  const result = "so the broker never delivered the message again.";
  const place = missing && (siteOf(missing) ? ` ${where(missing)}` : `, such as “${shorten(missing.text, 56)}”,`);
  const outcome = failed ? `${where(failed)} did not take effect` : "never completed";
  return `${start}, ${result} Its write${place ?? ""} ${outcome}.`;
}

/** A clause for a retry or a duplicate whose second write has a newly generated value. Empty if it has none. */
function newValueText({ write, otherWrite }: Roles): string {
  if (write.idempotencyKey !== otherWrite.idempotencyKey) return " with a new Idempotency-Key";
  return write.isVariant === true ? " with a newly generated value" : "";
}

function retryText(roles: Roles): string {
  const { write, otherWrite } = roles;
  // A service or a Redis script may have deduplicated the second attempt, which its reply would not show.
  const isOpaque = /^(http|grpc|tcp)$/.test(write.protocol) || /^(EVAL|FCALL)/.test(write.text);
  const repeated = isOpaque ? "but the server ran both attempts" : "but both attempts took effect";
  const isUnanswered = [write, otherWrite].some(({ fate }) => fate === "unanswered");
  const effect = isUnanswered ? "although the first attempt had reached the server" : repeated;
  return `Retry after a lost reply: ${laneName(write)} got no confirmation of its write ${where(otherWrite)} and sent it again${newValueText(roles)}, ${effect}.`;
}

function duplicateText(roles: Roles): string {
  const { write, otherWrite, missing, guard } = roles;
  const reason = guard
    ? ` ${laneName(guard)} went on although its write ${where(guard)} had changed no row.`
    : missing && ` ${laneName(missing)} never completed its next step ${where(missing)}.`;
  const differenceText = newValueText(roles) && `, ${laneName(write)}${newValueText(roles)}`;
  return `Duplicate work: ${bothLanes(write, otherWrite)} both made the same write ${where(otherWrite, write)}${differenceText}.${reason ?? ""}`;
}

/** What happened, for each pattern. The roles `other…` belong to the competing request, or to the other attempt. */
const SENTENCES: { readonly [name in PatternName]: (roles: Roles) => string } = {
  "lost-update": (roles) => {
    const { read, write, otherRead, otherWrite } = roles;
    if (otherRead !== undefined) return `Lost update: ${raceText(roles, "wrote", writtenText)}`;
    return `Lost update: ${laneName(read)} read ${readText(read)} ${where(read)}, ${laneName(otherWrite)} changed it ${where(otherWrite)}, and ${laneName(write)} then wrote ${writtenText(write)} ${where(write)}.`;
  },
  "check-then-insert": ({ read, write, otherRead, otherWrite }) =>
    `Check-then-insert: ${bothLanes(write, otherWrite)} both found nothing in ${itemOf(read)} ${where(otherRead, read)}, then both added to it ${where(otherWrite, write)}.`,
  "check-then-act": (roles) => `Check-then-act race: ${raceText(roles, "changed")}`,
  "write-skew": (roles) => `Write skew: ${raceText(roles, "wrote to")} Neither saw the other's write.`,
  "stale-cache": ({ read, write, otherWrite, invalidation }) =>
    `Stale cache fill: ${laneName(read)} read ${readText(read)} ${where(read)}. ${laneName(otherWrite)} changed it ${where(otherWrite)} and the cache ${where(invalidation)}, and then ${laneName(write)} cached its old value ${where(write)}.`,
  "expired-lock": ({ lock, otherLock, write }) =>
    `Write after a lock expired: ${laneName(lock)} took ${itemOf(lock)} for ${roughly(lock.lockNs ?? 0)} ${where(lock)}, but wrote ${itemOf(write)} ${where(write)} ${roughly(write.timeNs - lock.timeNs)} later, after ${laneName(otherLock)} had taken the lock.`,
  "shared-transaction": ({ write, end }) =>
    `Shared transaction: ${laneName(write)}'s write ${where(write)} ran on a connection whose transaction ${laneName(end)} ${write.fate === "rolledBack" ? "rolled back" : "committed"} ${where(end)}.`,
  "outside-transaction": ({ write, failed }) =>
    `Write outside its transaction: ${laneName(write)} wrote ${itemOf(write)} at ${framesText(write)} on another connection, so that stayed when its transaction, which wrote ${itemOf(failed)} ${where(failed)}, ${failed.fate === "rolledBack" ? "was rolled back" : "did not commit"}.`,
  "skipped-row": ({ read, otherWrite }) =>
    `Cursor skipped a row: ${laneName(read)} read ${itemOf(read)} ${where(read)} before the row that ${laneName(otherWrite)} had inserted ${where(otherWrite)} was committed. Later reads began further on, and never returned it.`,
  retry: retryText,
  duplicate: duplicateText,
  "stale-message": ({ write, otherWrite }) =>
    `Older message overwrites a newer one: ${laneName(write)}'s message was published before ${laneName(otherWrite)}'s, but ` +
    `${laneName(write)} wrote ${itemOf(write)} last${siteOf(write) ? `, ${where(write)}` : ""}.`,
  "early-ack": earlyAckText,
  "partial-write": partialText,
  "unsynced-write": ({ write, sync }) =>
    sync === undefined
      ? `Missing fsync: ${laneName(write)} changed ${itemOf(write)} ${where(write)}, and nothing synced that before ${write.client} crashed.`
      : `Write after the last fsync: ${laneName(write)} changed ${itemOf(write)} ${where(write)} after an fsync had begun ${where(sync)}, and no other followed before ${write.client} crashed.`,
  "memory-only": ({ response }) =>
    `Acknowledged from memory: ${laneName(response)} responded with success ${where(response)} before it had written to any file or server, and its process then died.`,
  "unsynced-response": ({ response }) =>
    `Acknowledged without an fsync: ${laneName(response)} responded with success, but a crash then undid changes to files that were not synced.`,
  "unsynced-rename": ({ response, write }) =>
    `Rename lost in a crash: ${laneName(response)} responded with success, but the crash undid ${write ? `its rename ${where(write)}` : "the replacement of a file"}, because the folder was not synced.`,
  overwrite: ({ write }) =>
    `File rewritten in place: ${laneName(write)} truncated ${itemOf(write)} ${where(write)}, and ${write.client} crashed before the new contents were synced.`,
  "lost-write": ({ write }) =>
    `Acknowledged write lost: ${write.server} confirmed ${laneName(write)}'s write ${where(write)}, then crashed, and the assertion did not find it.`,
  "failover-loss": ({ read, otherWrite }) =>
    `Write lost in a failover: ${otherWrite.server} confirmed ${laneName(otherWrite)}'s write ${where(otherWrite)}, but ${read.server} replaced it as the primary, and did not have that write ${where(read)}.`,
  "replica-lag": ({ read, otherWrite }) =>
    `Stale replica: ${laneName(otherWrite)} wrote ${itemOf(otherWrite)} on ${otherWrite.server} ${where(otherWrite)}, and ${laneName(read)} then read from ${read.server} ${where(read)}, which did not have it yet.`,
};

const IDEMPOTENT = "make the write idempotent, with a unique key that is the same for every attempt";
const ATOMIC = "decide and write in one atomic step";

/** For each pattern, the fix by the protocol of the faulty write. `none` is for no write, and `any` is the default. */
const FIXES: { readonly [name in PatternName]: { readonly [protocol: string]: string; readonly any: string } } = {
  "lost-update": {
    sql: "lock the row with SELECT … FOR UPDATE in one transaction, or compute the new value in the UPDATE",
    mongodb: "compute the new value in the update, as $inc does, or put the value that was read in its filter",
    redis: "use one atomic command such as INCRBY, a Lua script, or WATCH and MULTI",
    any: "make the write conditional on the version that was read, or let the data's owner apply the change",
  },
  "check-then-insert": {
    sql: "add a unique constraint, and insert with ON CONFLICT",
    mongodb: "add a unique index, and insert with an upsert",
    redis: "act on the result of one atomic command, such as SET NX or SADD",
    any: ATOMIC,
  },
  "check-then-act": {
    sql: "put the condition in the UPDATE and check its row count, or lock the row with SELECT … FOR UPDATE",
    redis: `${ATOMIC}, such as a Lua script, or act on the write's own result`,
    any: ATOMIC,
  },
  "write-skew": {
    sql: "use SERIALIZABLE and retry, or first lock a row that both transactions read, with FOR UPDATE",
    any: ATOMIC,
  },
  "stale-cache": { any: "fill the cache only if its version is unchanged; a short expiry only limits the damage" },
  "expired-lock": { any: "let the store check the lock's token, or a fencing token, in the same step as the write" },
  "shared-transaction": { any: "take one connection from the pool for the whole transaction, from BEGIN to COMMIT" },
  "outside-transaction": { any: "send the statement on the transaction's connection, and not through the pool" },
  "skipped-row": {
    any: "ids and timestamps do not follow commit order, so serialize the writers, or mark each row as handled",
  },
  retry: { any: IDEMPOTENT },
  duplicate: { any: `work can be repeated, so ${IDEMPOTENT}` },
  "stale-message": { any: "put a version in each message, and write only if it is newer than the stored one" },
  "early-ack": { any: "acknowledge a message only after its write has succeeded, and make that write safe to repeat" },
  "partial-write": {
    none: "await the write and check its result before you respond",
    any: "commit both together, in a transaction or through an outbox, or keep the job and make it safe to repeat",
  },
  "unsynced-write": {
    any: "call fsync on the file after the write, and on its folder after a rename, before you acknowledge it",
  },
  overwrite: { any: "write a new file, call fsync on it, rename it over the old one, and call fsync on the folder" },
  "memory-only": { any: "store the change durably before you respond, and load it again on startup" },
  "unsynced-response": { any: "call fsync on the file, and on its folder if the file is new, before you respond" },
  "unsynced-rename": { any: "after the rename, open the file's folder and call fsync on it, before you respond" },
  "lost-write": {
    sql: "use a durable table (not UNLOGGED or MEMORY), and make the server sync each commit before it replies",
    any: "make the server sync or replicate each write before it replies",
  },
  "failover-loss": { any: "replicate each write synchronously, and promote only a replica that has all of them" },
  "replica-lag": { any: "read from the primary, or wait until the replica has applied the write" },
};

const STORES = {
  table: "the table",
  key: "the key",
  queue: "the queue",
  file: "the file",
  service: "the service",
} as const;

/**
 * A sentence for two requests in one process that were waiting at the same line at the same time. That suggests a race
 * on the process's memory. Undefined if there is no such pair, or if the requests used a store.
 */
function overlapText({ steps, lanes, items }: DataStory): string | undefined {
  if (items.some(({ store }) => store !== "service")) return undefined;

  const precedesResponse = (step: DataStep, index: number): boolean =>
    !steps.slice(0, index).some(({ type, lane }) => type === "response" && lane === step.lane);
  const racing = steps.filter(
    (step, index) => precedesResponse(step, index) && lanes[step.lane ?? -1]?.isRacing === true,
  );
  const pauses = racing.flatMap((step): { step: DataStep; fromNs: number; untilNs: number }[] => {
    if (step.type === "wait") return [{ step, fromNs: step.timeNs, untilNs: step.untilNs }];
    return step.type === "exchange" ? [{ step, fromNs: step.sentNs, untilNs: step.receivedNs ?? step.timeNs }] : [];
  });

  const nodeOf = ({ lane = -1 }: DataStep): string | undefined => lanes[lane]?.node;
  for (const [index, { step, fromNs, untilNs }] of pauses.entries()) {
    if (siteOf(step) === undefined || nodeOf(step) === undefined) continue;

    const isAtSameSite = (other: DataStep): boolean =>
      other.lane !== step.lane && nodeOf(other) === nodeOf(step) && siteOf(other) === siteOf(step);
    const overlapping = pauses.slice(index + 1).filter((pause) => pause.fromNs < untilNs && fromNs < pause.untilNs);
    const otherPause = overlapping.find((pause) => isAtSameSite(pause.step));
    if (otherPause !== undefined) {
      return `${bothLanes(step, otherPause.step)} were both waiting at ${siteOf(step)} at the same time.`;
    }
  }
  return undefined;
}

/** For a story that two patterns fit: an introduction, and a numbered sentence for each. */
function rivalsText(patterns: readonly PatternName[], steps: readonly DataStep[]): string[] {
  const sentences = patterns.map((pattern, index) => {
    const roles = steps.flatMap((step) => (step.roleIn?.[pattern] ? [[step.roleIn[pattern], step] as const] : []));
    return `(${index + 1}) ${SENTENCES[pattern](Object.fromEntries(roles) as Roles)}`;
  });
  return ["Two explanations fit, and the reruns cannot show which of them fails the test.", ...sentences];
}

/** The paragraphs that precede the steps: the cause if one is known, and then the values that were wrong. */
export function leadOf(story: DataStory): string[] {
  const { differences, pattern, job, lastingError, hang } = story;
  const values = differences === undefined ? [] : [differencesText(differences)];
  const hasCause = pattern ?? job ?? lastingError ?? hang;
  return hasCause ? [...causeOf(story), ...values] : [...values, ...causeOf(story)];
}

/** Sentences on the cause: two rival patterns, one pattern, a stuck job, or an error that lasts. */
function causeOf(story: DataStory): string[] {
  const { pattern, possiblePatterns, lastingError, job } = story;
  if (possiblePatterns !== undefined) return rivalsText(possiblePatterns, story.steps);
  const stuck = [...(lastingError ? [lastingErrorText(lastingError)] : []), ...(job ? jobSentences(job) : [])];
  return pattern === undefined && stuck.length > 0 ? stuck : [openingOf(story), ...stuck];
}

export const headlineOf = (story: DataStory): string => leadOf(story).join(" ");

/** The pattern's sentence, or else that of a hang, or else what is known about the last requests. */
function openingOf(story: DataStory): string {
  const { pattern, steps, items, hang } = story;
  // If several steps have one role, the one with the highest weight is sorted last, so `fromEntries` keeps it.
  const roles = steps
    .toSorted((a, b) => a.weight - b.weight)
    .map((step) => [step.type === "exchange" ? step.role : step.type, step] as const);
  if (pattern !== undefined) return SENTENCES[pattern](Object.fromEntries(roles) as Roles);

  if (hang?.restartNs !== undefined) {
    return `No request has reached ${hang.node} since its restart at ${formatInstant(hang.restartNs)}.`;
  }
  if (hang !== undefined) {
    return `${hang.node} is running and no fault is active, but ${countOf(hang.requests, "request")} to it got no response.`;
  }

  const read = listOf(items.map(({ store, name }) => `${STORES[store]} ${shorten(name, 40)}`));
  const used = items.length === 0 ? "" : ` The test's last requests used ${read}.`;
  return `${overlapText(story) ?? "These steps preceded the failure."}${used}`;
}

const CHANGES: { readonly [type in Experiment["type"]]: string } = {
  sequence: "these steps run in sequence",
  postponed: "the fault comes after these steps",
  withheld: "the write does not arrive before the fault",
  lossless: "the crash keeps all that was written to files",
};

/** Describes the *experiment*: a rerun that removes the suspected cause, and passes. Or it says why there is none. */
export function experimentOf({ experiment, repeats, lanes }: DataStory): string | undefined {
  if (repeats !== undefined) {
    return `${countOf(repeats, "other request")} overlapped in the same way, so a rerun cannot test these alone. \`splitbrain shrink\` leaves one pair.`;
  }
  if (experiment === undefined) return undefined;

  const { type, delayNs } = experiment;
  const control =
    type === "lossless" ? "" : `. It still fails if an unrelated message is delayed as much (${roughly(delayNs)})`;
  const racing = lanes.flatMap(({ isRacing }, lane) => (isRacing === true ? laneLetter(lane) : []));
  return `A rerun passes if ${racing.length > 0 ? `${listOf(racing)} run in sequence` : CHANGES[type]}${control}.`;
}

/** The usual fix for the pattern. A few roles call for a more specific one. Undefined without a pattern. */
export function fixOf({ pattern, steps }: DataStory): string | undefined {
  const write = steps.find((step): step is ExchangeStep => step.type === "exchange" && step.role === "write");
  const has = (role: Role): boolean => steps.some((step) => step.type === "exchange" && step.role === role);
  if (has("watch")) {
    return "read the key after WATCH, and again in every attempt, because WATCH covers no earlier read.";
  }
  if (pattern === "partial-write" && write !== undefined && consumes(write)) {
    return "acknowledge a message, or commit its offset, only after its work is done, and make that safe to repeat.";
  }
  if (has("guard")) return "check how many rows the statement changed, and stop if it changed none.";
  return pattern && `${FIXES[pattern][write?.protocol ?? "none"] ?? FIXES[pattern].any}.`;
}
