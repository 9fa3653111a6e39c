/**
 * The trail of a job: all its steps, from the write that queued it. A step belongs to the job if it has the job's
 * id, or something that the queue gave the job: another id (an alias), the serial number of its row, or a
 * delivery's receipt. The takes are those of its steps that handed it to a worker.
 *
 * For `job-7` in a SQL queue, the trail may be `INSERT … 'job-7'` (the enqueue), a claim that returns it as row 12 (a
 * take), and `UPDATE … WHERE id = 12`, which has only the serial number. A step is one request with its reply. Its kind
 * (`kindOf`) ignores its values.
 */
import type { Exchange } from "../../../explain/data/exchange.ts";
import { isOpaque } from "../../../wire/opaque.ts";
import { isReceive } from "../../../wire/operation.ts";
import { ancestryOf, replyValues, tokensOf } from "../data/focus.ts";
import { isIdentifier, tokensIn } from "../data/tokens.ts";
import { hasWritten, kindOf } from "./steps.ts";

export interface Trail {
  readonly id: string;
  /** With those that the queue gave it. */
  readonly ids: readonly string[];
  readonly enqueue: Exchange;
  readonly steps: readonly Exchange[];
  /** The steps that handed the job to a worker. */
  readonly takes: readonly Exchange[];
}

/** Such as `job-7` or a UUID, but no amount or time. */
export const isName = (token: string): boolean => isIdentifier(token) && !/^[\d.]+Z?$|^\d{4}-\d\d-\d\d/.test(token);

/** Whether a job sent it, directly or through requests, rather than the test. */
export const isBackground = ({ work }: Exchange): boolean => ancestryOf(work).at(-1)?.kind === "job";

/** Whether one of the ids is a token of the texts. The search for a substring comes first because it is cheaper. */
export const hasAny = (texts: readonly string[], ids: readonly string[]): boolean =>
  ids.some((id) => texts.some((text) => text.includes(id)) && tokensIn(texts).includes(id));

/** The values by which it selects rows or keys. */
const keysOf = ({ accesses }: Exchange): string[] =>
  accesses.flatMap(({ name, where }) => [name, ...Object.values(where)]).flatMap((key) => key.split(/[:/]/));

/** The other jobs that one statement queues, such as `job-8` beside `job-7`. */
function siblingsIn({ values }: Exchange, id: string): string[] {
  const formOf = (token: string): string => token.replace(/\d+/g, "0");
  return tokensIn(values).filter((token) => token !== id && formOf(token) === formOf(id));
}

/**
 * Other ids of the job, such as a UUID that a queue library gave it. An alias first appears in the enqueue, no other
 * job has it, and the enqueue or a worker uses it as a key.
 */
function aliasesOf(enqueue: Exchange, id: string, allSteps: readonly Exchange[]): string[] {
  const kind = kindOf(enqueue);
  const isEarlier = ({ work, replied }: Exchange): boolean =>
    work !== enqueue.work && (replied?.timeNs ?? Infinity) < enqueue.sent.timeNs;
  const queuesOtherJob = (step: Exchange): boolean =>
    step.client === enqueue.client && kindOf(step) === kind && !hasAny(step.values, [id]);
  const others = allSteps.filter((step) => isEarlier(step) || queuesOtherJob(step));

  const isKey = (token: string): boolean =>
    keysOf(enqueue).includes(token) || allSteps.some((step) => step.values.includes(token) && isBackground(step));
  const siblings = new Set(siblingsIn(enqueue, id));
  return [...new Set(tokensOf(enqueue))]
    .filter((token) => isName(token) && !siblings.has(token))
    .filter((token) => isKey(token) && !others.some(({ values }) => hasAny(values, [token])));
}

/** The job's rows in a reply, each as "TABLE ID", such as "jobs 12". A serial number is unique only in its table. */
function rowsOf({ reply, accesses, values }: Exchange, ids: readonly string[]): string[] {
  if (reply?.type !== "rows" || !reply.columns.includes("id")) return [];
  const jobRows = reply.rows.filter((row) => hasAny([...row.map(String), ...(reply.count === 1 ? values : [])], ids));
  return jobRows.map((row) => `${accesses[0]?.name} ${row[reply.columns.indexOf("id")]}`);
}

/** The calls of SQL functions to which a worker passes the serial number that `take` returned with the job. */
function callsWithRowOf(take: Exchange, ids: readonly string[], allSteps: readonly Exchange[]): Exchange[] {
  const { reply, client, server, order } = take;
  if (reply?.type !== "rows" || !isBackground(take)) return [];

  const column = reply.columns.includes("id")
    ? reply.columns.indexOf("id")
    : reply.columns.findIndex((name) => name.endsWith("_id"));
  const serial = reply.rows.find((row) => hasAny(row.map(String), ids))?.[column];
  if (serial == null) return [];

  const calls = allSteps.filter(
    (step) => step.client === client && step.server === server && step.values.includes(serial) && isOpaque(step),
  );

  // The number may also be a constant, such as the id with which the worker asks for jobs.
  const isPoll = (step: Exchange): boolean => step.shape === take.shape;
  if (!calls.some((step) => step.order < order || isPoll(step))) return calls;

  // For example, worker 3 polls with `fetch_job(3)` and gets job 3, so `heartbeat(3)` may mean either.
  // It is ambiguous, so a call counts only if the same parameter has other values elsewhere that no poll sends.
  const constants = new Set(
    allSteps.filter(isPoll).flatMap((step) => step.values.map((value) => `${step.client} ${value}`)),
  );
  const takesOtherJobs = (call: Exchange): boolean => {
    const position = call.values.indexOf(serial);
    return allSteps.some(({ shape, values, client: caller }) => {
      if (shape !== call.shape || values[position] === serial) return false;
      return !constants.has(`${caller} ${values[position]}`);
    });
  };
  return calls.filter((step) => step.order > order && !isPoll(step) && takesOtherJobs(step));
}

/**
 * The steps that handed the job to a worker. A receive, such as a pop, always does. A background step whose reply has
 * the job, although its request did not name it (`namesJob`), may have only listed it. Such a step counts if it also
 * writes, as `UPDATE … RETURNING` does, or if the job's next step is a write by the same client.
 */
function takesIn(steps: readonly Exchange[], namesJob: (step: Exchange) => boolean): Exchange[] {
  // The kinds of request that have returned the job on each connection, since the last write that named it.
  const listed = new Set<string>();
  return steps.filter((step, index) => {
    if (isReceive(step)) return step.replied !== undefined;
    if (namesJob(step) && hasWritten(step)) listed.clear();
    if (namesJob(step) || !isBackground(step)) return false;

    const key = `${step.connection} ${kindOf(step)}`;
    const isRepeat = listed.has(key) && step.protocol !== "sql";
    listed.add(key);
    if (hasWritten(step) || step.protocol === "http") return !isRepeat;

    const next = steps.find((other, later) => later > index && (hasWritten(other) || !namesJob(other)));
    return next?.client === step.client && hasWritten(next);
  });
}

/** The trail of the job with this id. `allSteps` are in the order of execution. Undefined if nothing stored the id. */
export function trailOf(id: string, allSteps: readonly Exchange[]): Trail | undefined {
  // A request's write may get the id from the server, in its reply.
  const stores = (step: Exchange): boolean => {
    if (!hasWritten(step)) return false;
    return hasAny(step.values, [id]) || (!isBackground(step) && hasAny(replyValues(step), [id]));
  };
  const enqueue = allSteps.find(stores);
  if (enqueue === undefined) return undefined;

  const ids = [id, ...aliasesOf(enqueue, id, allSteps)];
  const named = new Set(allSteps.filter((step) => hasAny([...step.values, ...replyValues(step)], ids)));
  const rows = new Set([...named].flatMap((step) => rowsOf(step, ids)));
  const receipts = new Set(
    [...named].flatMap(({ deliveries = [] }) => {
      const ofJob = deliveries.length === 1 ? deliveries : deliveries.filter(({ body }) => hasAny([body], ids));
      return ofJob.flatMap(({ receipt }) => receipt ?? []);
    }),
  );
  const calls = new Set([...named].flatMap((step) => callsWithRowOf(step, ids, allSteps)));

  // A step can also refer to the job without its id: by its row's serial number, or by acknowledging its delivery.
  const selects = (step: Exchange): boolean =>
    calls.has(step) ||
    step.accesses.some(({ name, where }) => rows.has(`${name} ${where["id"]}`)) ||
    (step.acks ?? []).some(({ receipt }) => receipts.has(receipt));

  // If the enqueue has the id as a whole value, a row that has it only inside a longer text is another job's, such as
  // a child's.
  const isExact = (step: Exchange): boolean =>
    [...step.values, ...replyValues(step)].some((text) => ids.includes(text));
  const isIdAColumnValue = enqueue.protocol === "sql" && enqueue.values.includes(id);
  const isOfJob = (step: Exchange): boolean => {
    const needsExactId = isIdAColumnValue && step.server === enqueue.server;
    const hasId = named.has(step) && (!needsExactId || isExact(step));
    return hasId || selects(step);
  };

  const steps = allSteps.filter((step) => isOfJob(step) && (step === enqueue || step.work.kind !== "call"));
  const takes = takesIn(steps, (step) => hasAny(step.values, ids) || selects(step));
  return { id, ids, enqueue, steps, takes };
}

/** The ids of the other jobs that the same statement queued. */
export function peersOf({ id, enqueue }: Trail, allSteps: readonly Exchange[]): string[] {
  const position = tokensOf(enqueue).indexOf(id);
  const alike = allSteps.filter((step) => kindOf(step) === kindOf(enqueue) && hasWritten(step));
  const ids = [...alike.flatMap((step) => tokensOf(step)[position] ?? []), ...siblingsIn(enqueue, id)];
  return [...new Set(ids)].filter((token) => token !== id && isName(token));
}
