/** The jobs of a queue that were taken and never finished. With ordering or a limit, they keep later jobs waiting. */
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

/** Each takes a pass over all steps. */
const MAX_PEERS = 200;

/** The writes to the queue's server, other than those that queued the job or handed it out. */
const bookkeepingOf = ({ steps, takes, enqueue }: Trail): Exchange[] =>
  steps.filter((one) => one.server === enqueue.server && one !== enqueue && hasWritten(one) && !takes.includes(one));

/** A job may have had its effect, and still lack the write that releases it. */
function lackingWrite(trail: Trail, finished: Trail, focus: Focus): Exchange | undefined {
  const release = bookkeepingOf(finished).findLast(({ order }) => order > (finished.takes[0]?.order ?? Infinity));
  const countIn = (one: Trail): number =>
    bookkeepingOf(one).filter((step) => kindOf(step) === kindOf(release as Exchange)).length;
  if (release !== undefined && countIn(trail) >= countIn(finished)) return undefined;
  const effect = missingWrite(trail, finished, focus);
  // The finished job may have been retried, and so have had its effect twice.
  const hasEffect = trail.steps.some((one) => effect && kindOf(one) === kindOf(effect) && hasWritten(one));
  return hasEffect ? release : (effect ?? release);
}

/** Undefined if no worker took it, if it finished, or if it may still be in progress. */
export function asTaken(trail: Trail, finished: Trail | undefined, focus: Focus): TakenJob | undefined {
  const take = trail.takes.at(-1);
  if (take === undefined) return undefined;
  const end = endOfSender(take, focus.recording);
  if (end === undefined && focus.failure.atNs - executedAt(take).timeNs < MIN_AGE_NS) return undefined;
  const missing = finished && lackingWrite(trail, finished, focus);
  // With no finished job to compare, only the end of its process shows that a job was abandoned.
  const isAbandoned = end !== undefined && bookkeepingOf(trail).every(({ order }) => order < take.order);
  return (finished ? missing !== undefined : isAbandoned) ? { trail, take, missing } : undefined;
}

/** Those that were queued closest to the job or to a fault, if there are too many. */
function nearestPeers({ trail, all }: NamedJob, { recording }: Focus): string[] {
  const peers = peersOf(trail, all);
  if (peers.length <= MAX_PEERS) return peers;
  const times = [trail.enqueue.sent, ...recording.faults.map(({ from }) => from)].map(({ timeNs }) => timeNs);
  const distances = new Map<string, number>();
  for (const { values, sent } of all) {
    const distance = Math.min(...times.map((ns) => Math.abs(ns - sent.timeNs)));
    for (const token of tokensIn(values)) distances.set(token, Math.min(distance, distances.get(token) ?? Infinity));
  }
  return peers.sort((a, b) => (distances.get(a) ?? 0) - (distances.get(b) ?? 0)).slice(0, MAX_PEERS);
}

/** Those that have the most values in common with the job, such as its type or group, come first. */
export function blockersOf(job: NamedJob & { readonly finished?: Trail }, focus: Focus): TakenJob[] {
  const { trail, finished, all } = job;
  if (trail.takes.length > 0 || !all.some(isBackground)) return [];
  const own = new Set(tokensIn(trail.enqueue.values));
  const likeness = ({ trail: { enqueue } }: TakenJob): number =>
    new Set(tokensIn(enqueue.values).filter((token) => own.has(token))).size;
  return nearestPeers(job, focus)
    .flatMap((id) => trailOf(id, all) ?? [])
    .filter(({ enqueue }) => enqueue.server === trail.enqueue.server)
    .flatMap((peer) => asTaken(peer, finished, focus) ?? [])
    .sort((a, b) => likeness(b) - likeness(a) || a.take.order - b.take.order);
}
