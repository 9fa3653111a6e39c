/**
 * Finds the blockers of a job that no worker took: other jobs of its queue that were taken and never finished. If the
 * queue keeps an order or limits the jobs in progress, they keep later jobs waiting. A take is the step that hands
 * a job to a worker, and a job is unfinished if it lacks a write that a finished one has.
 *
 * For example, the assertion misses `job-9`, which waits behind `job-8`, whose worker was killed after the take. A
 * `Trail` has all steps (requests) of one job. `finished` is the trail of a job that ran to its end, for comparison.
 */
import type { Exchange } from "../../../explain/data/exchange.ts";
import type { Focus } from "../data/focus.ts";
import { tokensIn } from "../data/tokens.ts";
import { endOfSender, executedAt, hasWritten, kindOf } from "./steps.ts";
import { isBackground, peersOf, trailOf, type Trail } from "./trail.ts";
import { MIN_AGE_NS, missingWrite, type NamedJob } from "./unfinished.ts";

export interface TakenJob {
  readonly trail: Trail;
  readonly take: Exchange;
  /** The write of a finished job that it lacks. */
  readonly missing: Exchange | undefined;
}

/** How many other jobs are examined. Each needs a pass over all steps. */
const MAX_PEERS = 200;

/** The writes to the queue's server, other than those that queued the job or handed it out. */
const bookkeepingOf = ({ steps, takes, enqueue }: Trail): Exchange[] =>
  steps.filter((step) => {
    const queuesOrHandsOut = step === enqueue || takes.includes(step);
    return step.server === enqueue.server && !queuesOrHandsOut && hasWritten(step);
  });

/**
 * The write of the finished job that this one lacks. The release is the finished job's last write to the queue, such as
 * an acknowledgement, and a job that has made it lacks nothing. Otherwise this is the job's effect (its real work), or
 * the release if the effect is there.
 */
function lackingWrite(trail: Trail, finished: Trail, focus: Focus): Exchange | undefined {
  const release = bookkeepingOf(finished).findLast(({ order }) => order > (finished.takes[0]?.order ?? Infinity));
  const countIn = (job: Trail): number =>
    bookkeepingOf(job).filter((step) => kindOf(step) === kindOf(release as Exchange)).length;
  if (release !== undefined && countIn(trail) >= countIn(finished)) return undefined;

  const effect = missingWrite(trail, finished, focus);
  // The finished job may have been retried, and so have had its effect twice.
  const hasEffect = trail.steps.some((step) => effect && kindOf(step) === kindOf(effect) && hasWritten(step));
  return hasEffect ? release : (effect ?? release);
}

/** The job as one that was taken and left unfinished. Undefined if no worker took it, or it finished or still may. */
export function asTaken(trail: Trail, finished: Trail | undefined, focus: Focus): TakenJob | undefined {
  const take = trail.takes.at(-1);
  if (take === undefined) return undefined;
  // `end` is set if the worker's process ended after the take.
  const end = endOfSender(take, focus.recording);
  if (end === undefined && focus.failure.atNs - executedAt(take).timeNs < MIN_AGE_NS) return undefined;

  const missing = finished && lackingWrite(trail, finished, focus);
  // With no finished job to compare, only the end of its process shows that a job was abandoned.
  const isAbandoned = end !== undefined && bookkeepingOf(trail).every(({ order }) => order < take.order);
  const isUnfinished = finished ? missing !== undefined : isAbandoned;
  return isUnfinished ? { trail, take, missing } : undefined;
}

/** The ids of the queue's other jobs. If there are too many, those that were sent closest to the job or to a fault. */
function nearestPeers({ trail, steps }: NamedJob, { recording }: Focus): string[] {
  const peers = peersOf(trail, steps);
  if (peers.length <= MAX_PEERS) return peers;

  const times = [trail.enqueue.sent, ...recording.faults.map(({ from }) => from)].map(({ timeNs }) => timeNs);
  const distances = new Map<string, number>();
  for (const { values, sent } of steps) {
    const distance = Math.min(...times.map((ns) => Math.abs(ns - sent.timeNs)));
    for (const token of tokensIn(values)) distances.set(token, Math.min(distance, distances.get(token) ?? Infinity));
  }
  return peers.sort((a, b) => (distances.get(a) ?? 0) - (distances.get(b) ?? 0)).slice(0, MAX_PEERS);
}

/** The job's blockers. Those that have the most values in common with it, such as its type or group, come first. */
export function blockersOf(job: NamedJob & { readonly finished?: Trail }, focus: Focus): TakenJob[] {
  const { trail, finished, steps } = job;
  if (trail.takes.length > 0 || !steps.some(isBackground)) return [];

  const jobTokens = new Set(tokensIn(trail.enqueue.values));
  const likeness = ({ trail: { enqueue } }: TakenJob): number =>
    new Set(tokensIn(enqueue.values).filter((token) => jobTokens.has(token))).size;
  return nearestPeers(job, focus)
    .flatMap((id) => trailOf(id, steps) ?? [])
    .filter(({ enqueue }) => enqueue.server === trail.enqueue.server)
    .flatMap((peer) => asTaken(peer, finished, focus) ?? [])
    .sort((a, b) => likeness(b) - likeness(a) || a.take.order - b.take.order);
}
