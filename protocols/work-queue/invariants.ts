/**
 * The safety properties of the queue, the dead-letter queue and the store. The first node is the queue. The last is
 * the store, which also has the dead-letter queue. A lease's `ended` is 0 while it is active, and its token is both
 * its receipt handle and its fencing token.
 *
 * To *settle* a job is to remove it from the queue, as completed or as dead-lettered (`isDead`). A *redrive* moves a
 * dead-lettered job back. The store's `effects` are the jobs' results, and its `fences` the highest tokens that it has
 * seen, by job or, in a FIFO queue, by key.
 *
 * A node's *incarnation* changes when it restarts. `map.changes(earlier)` lists the entries that differ, each with its
 * `before` and `after`, which are undefined for an added and a deleted entry.
 */
import type { Breach, Invariant, NodeId, View } from "../../sim/protocol.ts";
import { fenceOf, firstOf, inFlight, keyOf } from "./rules.ts";
import type { State } from "./state.ts";

/** Returns a message if a state change is wrong. `other` is the store's state for the queue, and the reverse. */
type Check = (current: State, before: State, other: State | undefined) => string | undefined;

/**
 * Builds an invariant that checks each state change of the queue or of the store. The change at a restart is skipped,
 * because a restart discards unsaved changes. The memory has each node's last incarnation.
 */
function changeInvariant(
  role: "queue" | "store",
  name: string,
  summary: string,
  check: Check,
): Invariant<State, { [node: NodeId]: number }> {
  return {
    name,
    summary,
    begin: () => ({}),
    onChange(incarnations, node, view: View<State>): Breach | undefined {
      const isSameIncarnation = incarnations[node] === view.incarnation(node);
      incarnations[node] = view.incarnation(node);

      const queueNode = view.nodes[0] as NodeId;
      const storeNode = view.nodes.at(-1) as NodeId;
      const checked = role === "queue" ? queueNode : storeNode;
      const other = role === "queue" ? storeNode : queueNode;
      const current = view.shown(node);
      const before = view.before(node);
      if (!isSameIncarnation || node !== checked || current === undefined || before === undefined) return undefined;

      const message = check(current, before, view.shown(other));
      return message === undefined ? undefined : { message, nodes: [node] };
    },
  };
}

const exclusiveLease = changeInvariant(
  "queue",
  "one worker at a time",
  "A job is not leased to another worker until its current lease has expired or been released.",
  ({ leases }, before) => {
    for (const [name, { until, ended, token }] of Object.entries(leases)) {
      if (ended !== 0 && ended < until) return `lease ${token} on job ${name} was ended before it expired`;
      const previous = before.leases[name];
      if (previous !== undefined && previous.token !== token && previous.ended === 0) {
        return `job ${name} was delivered while lease ${previous.token} was still active`;
      }
    }
    return undefined;
  },
);

const latestReceipt = changeInvariant(
  "queue",
  "only its holder settles a job",
  "Only the most recent receipt handle can delete a job.",
  ({ settled }, before) => {
    for (const { key, after } of settled.changes(before.settled)) {
      const latest = before.leases[key]?.token;
      if (after !== undefined && after.token !== latest) {
        return `job ${key} was deleted with lease ${after.token}, but its latest lease was ${latest ?? "none"}`;
      }
    }
    return undefined;
  },
);

const noLostJob = changeInvariant(
  "queue",
  "no job vanishes",
  "A job leaves the queue only when it has completed or the dead-letter queue has stored it.",
  ({ jobs, settled }, before, store) => {
    const lost = jobs.changes(before.jobs).find(({ key, after }) => {
      if (after !== undefined) return false;
      const hasCompleted = settled.get(key)?.isDead === false;
      return !hasCompleted && store?.dead.has(key) !== true;
    });
    return lost && `job ${lost.key} left the queue without completing and is not in the dead-letter queue`;
  },
);

/** Whether the queue has dead-lettered the job with this token and has not taken it back. */
function isDeadLettered(queue: State, name: string, token: number): boolean {
  // `deadLettering` has the jobs that the dead-letter queue has not acknowledged yet.
  if (queue.deadLettering.includes(name)) return queue.leases[name]?.token === token;
  const settlement = queue.settled.get(name);
  return settlement?.isDead === true && settlement.token === token;
}

const noLostRedrive = changeInvariant(
  "store",
  "a redrive loses no job",
  "A job leaves the dead-letter queue only after the queue has taken it back.",
  ({ dead }, before, queue) => {
    for (const { key, before: letter, after } of dead.changes(before.dead)) {
      const wasDeleted = after === undefined && letter !== undefined;
      if (wasDeleted && queue !== undefined && isDeadLettered(queue, key, letter.token)) {
        return `job ${key} was deleted from the dead-letter queue, but the queue had not taken it back`;
      }
    }
    return undefined;
  },
);

const attemptLimit = changeInvariant(
  "queue",
  "every job has its chances",
  "A job is dead-lettered after exactly `limit` unsuccessful attempts.",
  ({ jobs, deadLettering }, before) => {
    const early = deadLettering.find((name) => jobs.get(name)!.attemptsLeft > 0);
    if (early !== undefined) return `job ${early} was dead-lettered before it reached the attempt limit`;
    const late = jobs.changes(before.jobs).find(({ after }) => after !== undefined && after.attemptsLeft < 0);
    return late && `job ${late.key} was attempted more often than the limit allows`;
  },
);

const fifoOrder = changeInvariant(
  "queue",
  "jobs of a key in their order",
  "In a FIFO queue, a job is delivered only if it is the oldest of its key and no other job of that key is in flight.",
  (current, before) => {
    if (!current.isOrdered) return undefined;
    for (const [name, { token }] of Object.entries(current.leases)) {
      if (before.leases[name]?.token === token) continue;
      const first = firstOf(current, keyOf(name)) ?? name;
      if (first !== name) return `job ${name} was delivered while the earlier job ${first} was still in the queue`;
      const other = inFlight(current).find((job) => job !== name && keyOf(job) === keyOf(name));
      if (other !== undefined) return `job ${name} was delivered while job ${other} was in flight`;
    }
    return undefined;
  },
);

/**
 * Without heartbeats and fencing, a worker may start a job whose lease has already ended. Its write is then an ordinary
 * duplicate delivery, and is exempt. `unleased` has the tokens of such leases, and `boot` is the store's incarnation.
 */
const noStaleWrite: Invariant<State, { boot: number; unleased: Set<number> }> = {
  name: "old leases write nothing",
  summary:
    "After the store has seen a fencing token, it accepts no write with a lower one. Without `fencing` and `renew`, a job that starts after its lease has ended is exempt.",
  begin: () => ({ boot: 0, unleased: new Set() }),
  onEvent: { "sb_job.unleased": ({ unleased }, _queue, { token }) => void unleased.add(token) },
  onChange(memory, node, view) {
    if (node !== view.nodes.at(-1)) return undefined;
    const isSameIncarnation = memory.boot === view.incarnation(node);
    memory.boot = view.incarnation(node);
    const current = view.shown(node);
    const before = view.before(node);
    if (!isSameIncarnation || current === undefined || before === undefined) return undefined;

    for (const { key, after } of current.effects.changes(before.effects)) {
      const seen = before.fences.get(fenceOf(key, current.isOrdered)) ?? 0;
      if (after === undefined || after.token >= seen || memory.unleased.has(after.token)) continue;
      const message = `job ${key} was written with fencing token ${after.token} after the store had seen token ${seen}`;
      return { message, nodes: [node] };
    }
    return undefined;
  },
};

/** The queue's state and the store's. They are the same in a cluster of one node. */
type Pair = { readonly queue: State; readonly store: State };

/**
 * Builds an invariant that checks a job against both nodes' states. It checks a job when it is settled, and all jobs
 * after a restart, because the restarted node may have lost something that the other relies on.
 */
function jobInvariant(
  name: string,
  summary: string,
  check: (job: string, pair: Pair) => string | undefined,
): Invariant<State, { [node: NodeId]: number }> {
  return {
    name,
    summary,
    begin: () => ({}),
    onChange(incarnations, node, { nodes, shown, before, incarnation }) {
      const isRestart = incarnations[node] !== incarnation(node);
      incarnations[node] = incarnation(node);
      const queue = shown(nodes[0] as NodeId);
      const store = shown(nodes.at(-1) as NodeId);
      if (queue === undefined || store === undefined) return undefined;
      if (!isRestart && node !== nodes[0]) return undefined;

      const jobs = isRestart
        ? [...queue.accepted.values(), ...store.effects.keys()]
        : queue.settled.changes(before(node)!.settled).map(({ key }) => key);
      const message = jobs.map((job) => check(job, { queue, store })).find((text) => text !== undefined);
      return message === undefined ? undefined : { message, nodes: [node] };
    },
  };
}

const completedJobHasEffect = jobInvariant(
  "a completed job has its effect",
  "A job is deleted as completed only after the store has its result, and the store keeps that result.",
  (job, { queue, store }) => {
    const hasCompleted = queue.settled.get(job)?.isDead === false;
    if (!hasCompleted || store.effects.has(job)) return undefined;
    return `job ${job} was deleted as completed, but the store does not have its result`;
  },
);

const restartKeepsJobs = jobInvariant(
  "a restart loses no job",
  "After a restart, every accepted job is in the queue, has completed, or is in the dead-letter queue.",
  (job, { queue, store }) =>
    queue.jobs.has(job) || queue.settled.get(job)?.isDead === false || store.dead.has(job)
      ? undefined
      : `job ${job} has not completed, but it is in neither the queue nor the dead-letter queue`,
);

const oneJobPerSend: Invariant<State> = {
  name: "one job per send",
  summary: "Each send creates one job with a new name, however often it is retried.",
  fields: ["accepted", "lastJob"],
  begin: () => ({}),
  onChange(_memory, node, { shown }) {
    const { accepted, lastJob } = shown(node)!;
    if (accepted.size === lastJob) return undefined;
    return { message: `the queue has numbered ${lastJob} jobs for ${accepted.size} sends`, nodes: [node] };
  },
};

const tokensIncrease = changeInvariant(
  "queue",
  "fencing tokens increase",
  "A new lease has a higher token than the job's previous lease, and than any that the store has seen for the job.",
  (current, before, store) => {
    if (current.lastToken === before.lastToken && current.leases === before.leases) return undefined;
    for (const [name, { token, receive }] of Object.entries(current.leases)) {
      const previous = before.leases[name];
      // An ended lease that reappears with the same token for another receive request is a new lease with a reused
      // token.
      const isSameLease = previous?.token === token && (previous.receive === receive || previous.ended === 0);
      if (isSameLease) continue;

      const used = Math.max(previous?.token ?? 0, store?.fences.get(fenceOf(name, current.isOrdered)) ?? 0);
      if (token <= used) return `job ${name} was leased with token ${token} after token ${used} had been used`;
    }
    return undefined;
  },
);

const attemptsAreCounted = changeInvariant(
  "queue",
  "each attempt counts once",
  "A lease uses up one of the job's attempts when it is renewed or fails, and never more than one.",
  ({ jobs, leases }, before) => {
    for (const [name, { token, until, ended, isCounted }] of Object.entries(leases)) {
      const job = jobs.get(name);
      const earlier = before.jobs.get(name);
      const previous = before.leases[name];
      if (job === undefined || earlier === undefined) continue;

      const isSameLease = previous?.token === token;
      const wasRenewed = isSameLease && ended === 0 && until !== previous.until;
      // A failure changes the job's backoff.
      const hasFailed = job.backoff !== earlier.backoff;
      const wasAlreadyCounted = isSameLease && previous.isCounted;
      const mustCount = isCounted || wasRenewed || hasFailed;

      const expected = mustCount && !wasAlreadyCounted ? 1 : 0;
      const used = earlier.attemptsLeft - job.attemptsLeft;
      if (used !== expected) return `lease ${token} used up ${used} attempts of job ${name} instead of ${expected}`;
    }
    return undefined;
  },
);

export const invariants = [
  exclusiveLease,
  latestReceipt,
  noLostJob,
  noLostRedrive,
  attemptLimit,
  fifoOrder,
  noStaleWrite,
  completedJobHasEffect,
  restartKeepsJobs,
  oneJobPerSend,
  tokensIncrease,
  attemptsAreCounted,
];
