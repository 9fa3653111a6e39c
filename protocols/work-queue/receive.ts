/**
 * ReceiveMessage: the queue leases a visible job to a worker, waits for one (long polling), or responds that it has
 * none. Each worker numbers its receives, and has at most one waiting in `polls`. `lastReceive` has the last one that
 * the queue responded to.
 *
 * A receive's `key` is the one key that it takes jobs from, or null for any. A lease's `token` is its fencing token,
 * which rises with every lease.
 */
import { headsOf } from "./heads.ts";
import { firstOf, inFlight, numberOf } from "./rules.ts";
import type { Job, Lease, Node, Of, Receive, State } from "./state.ts";

const workerOf = ({ client, worker }: Receive): string => `${client} ${worker}`;
const idOf = (receive: Receive): string => `${workerOf(receive)} ${receive.id}`;

export function onDequeue(
  state: State,
  { worker, id, key, wait, max }: Of<"Dequeue">,
  client: string,
  ctx: Node,
): void {
  const receive = { client, worker, id, key, ...(max !== undefined && { max }) };
  const receiveId = idOf(receive);

  // A retried or duplicated request must not lease a second job, which no worker would be waiting for.
  const leased = inFlight(state).filter((name) => state.leases[name]!.receive === receiveId);
  if (leased.length > 0) return respond(state, receive, leased, ctx);
  // A receive that already had a response gets Empty. One that is already waiting, or was superseded, is ignored.
  if (id <= (state.lastReceive.get(workerOf(receive)) ?? 0)) return respondEmpty(state, receive, ctx);
  if (state.polls.some((poll) => workerOf(poll) === workerOf(receive) && poll.id >= id)) return;

  removePoll(state, workerOf(receive), ctx);
  if (tryDeliver(state, receive, ctx)) return;
  if (wait === 0) return respondEmpty(state, receive, ctx);
  state.polls = [...state.polls, receive];
  ctx.setTimer("poll", wait, workerOf(receive));
}

/** A long poll has waited for its full time. */
export function onPollTimeout(state: State, ctx: Node, worker: string): void {
  const receive = state.polls.find((poll) => workerOf(poll) === worker) as Receive;
  removePoll(state, worker, ctx);
  if (!tryDeliver(state, receive, ctx)) respondEmpty(state, receive, ctx);
}

/**
 * Called whenever a job may have become visible. A timer of 0 makes ending a lease and granting the next separate
 * steps.
 */
export function wakeLongPolls(state: State, ctx: Node): void {
  if (state.polls.length > 0 && state.jobs.size > inFlight(state).length) ctx.setTimer("wake", 0);
}

export function serveLongPolls(state: State, ctx: Node): void {
  const emptyKeys = new Set<string | null>();
  for (const poll of state.polls) {
    if (emptyKeys.has(poll.key)) continue;
    if (tryDeliver(state, poll, ctx)) removePoll(state, workerOf(poll), ctx);
    else emptyKeys.add(poll.key);
  }
}

function removePoll(state: State, worker: string, ctx: Node): void {
  if (!state.polls.some((poll) => workerOf(poll) === worker)) return;
  state.polls = state.polls.filter((poll) => workerOf(poll) !== worker);
  ctx.cancelTimer("poll", worker);
}

/** The oldest visible job of the key, or of any key. */
function nextJob(state: State, key: string | null, ctx: Node): string | undefined {
  if (key !== null) return ctx.rules.next(state, key, ctx.now, ctx.options) ?? undefined;

  let oldest: string | undefined;
  // The keys in order of their oldest job, each with that job's number. Older jobs have lower numbers.
  for (const [number, candidateKey] of headsOf(state).keys) {
    if (oldest !== undefined && numberOf(oldest) < number) break; // The remaining keys have only newer jobs.
    const name = ctx.rules.next(state, candidateKey, ctx.now, ctx.options);
    if (name && (oldest === undefined || numberOf(name) < numberOf(oldest))) oldest = name;
  }
  return oldest;
}

function tryDeliver(state: State, receive: Receive, ctx: Node): boolean {
  const names: string[] = [];
  while (names.length < (receive.max ?? 1)) {
    const name = nextJob(state, receive.key, ctx);
    if (name === undefined) break;
    grantLease(state, name, receive, ctx);
    names.push(name);
  }
  if (names.length > 0) respond(state, receive, names, ctx);
  return names.length > 0;
}

function grantLease(state: State, name: string, receive: Receive, ctx: Node): void {
  state.lastToken += 1;
  state.leases[name] = {
    token: state.lastToken,
    until: ctx.now + ctx.options.lease,
    ended: 0,
    by: receive.client,
    receive: idOf(receive),
    isCounted: false,
  };
  if (ctx.options.limitCounts === "receives") countAttempt(state, name);
}

/** Counts the job's current lease towards the dead-letter limit, at most once. */
export function countAttempt(state: State, name: string): void {
  const job = state.jobs.get(name) as Job;
  const lease = state.leases[name] as Lease;
  if (lease.isCounted) return;
  state.leases[name] = { ...lease, isCounted: true };
  state.jobs = state.jobs.set(name, { ...job, attemptsLeft: job.attemptsLeft - 1 });
}

function markAnswered(state: State, receive: Receive): void {
  const worker = workerOf(receive);
  if (receive.id > (state.lastReceive.get(worker) ?? 0)) state.lastReceive = state.lastReceive.set(worker, receive.id);
}

function respond(state: State, receive: Receive, names: readonly string[], ctx: Node): void {
  const { client, worker, id } = receive;
  const [held, ...more] = names.map((name) => {
    const { value, schema } = state.jobs.get(name) as Job;
    return { name, token: state.leases[name]!.token, value, schema };
  });
  markAnswered(state, receive);
  ctx.persist(); // Before the response: a token that is reused after a crash would defeat fencing.
  ctx.send(client, { type: "Leased", worker, id, held: held!, ...(more.length > 0 && { more }) });
}

function respondEmpty(state: State, receive: Receive, ctx: Node): void {
  const { client, worker, id, key } = receive;
  const isDrained = key === null ? state.jobs.size === 0 : firstOf(state, key) === undefined;
  markAnswered(state, receive);
  ctx.send(client, { type: "Empty", worker, id, isDrained });
}
