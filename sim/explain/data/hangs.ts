/** The requests that a running service leaves without a response, and the work that may have kept what they wait for. */
import { faultRecord } from "../../faults/kinds.ts";
import { overlaps, writesOf, type Exchange, type Work } from "./exchange.ts";
import { treeOf, type Focus } from "./focus.ts";
import type { Fault } from "./recorder.ts";
import { faultsOn, hasGoneWrong, type Suspects } from "./suspects.ts";

export interface Hang {
  /** All of one instance, the oldest first. */
  readonly requests: readonly Work[];
  /** When that process got its first request. Its threads were idle until then. */
  readonly idleNs: number;
}

/** A younger request may only be slow. */
const LEAST_WAIT_NS = 500e6;
const MAX_WAITERS = 2;
/** So many requests before the first that hangs are searched for one that may have kept a lock. */
const MAX_PREDECESSORS = 3;

const endOf = ({ end, abandoned, interruption }: Work): number =>
  Math.min(...[end, abandoned, interruption].map((moment) => moment?.timeNs ?? Infinity));

/** For a fault that no event ends. */
function lasts(name: string): boolean {
  const { isMomentary, effect } = faultRecord(name) ?? {};
  return isMomentary !== true && effect !== "repair" && name !== "deploy";
}

/** Undefined while a fault is active, which explains the wait. A proxy only waits for the service behind it. */
export function hangOf({ recording, failure: { atNs }, failed }: Focus): Hang | undefined {
  const { faults, works } = recording;
  const isActive = ({ name, from, until }: Fault): boolean =>
    from.timeNs <= atNs && (until === undefined ? lasts(name) : atNs < until.timeNs);
  if (faults.some(isActive)) return undefined;
  const isOpen = (work: Work): boolean => work.kind === "request" && work.start.timeNs < atNs && endOf(work) > atNs;
  const open = works.filter((work) => isOpen(work) && !treeOf(work).slice(1).some(isOpen));
  const latest = open.findLast((work) => failed === undefined || treeOf(failed).includes(work));
  const requests = open.filter(({ node }) => node === latest?.node);
  const [oldest] = requests;
  if (oldest === undefined || atNs - oldest.start.timeNs < LEAST_WAIT_NS) return undefined;
  const isOfProcess = ({ kind, node, interruption }: Work): boolean =>
    kind === "request" && node === oldest.node && interruption?.event === oldest.interruption?.event;
  return { requests, idleNs: (works.find(isOfProcess) ?? oldest).start.timeNs };
}

/** Whether it locked rows in a transaction that never ended. */
function keepsLock(one: Exchange): boolean {
  if (one.protocol !== "sql" || one.replied === undefined || one.reply?.type === "error") return false;
  if (writesOf(one).length > 0) return one.applied === undefined && one.isRolledBack !== true;
  const isEnd = ({ order, shape, replied }: Exchange): boolean =>
    order > one.order && replied !== undefined && /^(commit|rollback)\b/.test(shape);
  return / for (no key )?update\b/.test(one.shape) && !one.work.exchanges.some(isEnd);
}

/** The last statement that kept a lock on rows for which the request waits. */
function blockerOf(request: Work, works: readonly Work[]): Exchange | undefined {
  const waiting = request.exchanges.find(({ arrived, replied }) => arrived !== undefined && replied === undefined);
  if (waiting === undefined) return undefined;
  const blocks = (one: Exchange): boolean =>
    one.server === waiting.server &&
    one.order < waiting.order &&
    keepsLock(one) &&
    one.accesses.some((held) => waiting.accesses.some((wanted) => overlaps(held, wanted)));
  return works.flatMap((work) => (work === request ? [] : work.exchanges)).findLast(blocks);
}

function hasFailed({ request, exchanges, abandoned }: Work): boolean {
  const isRefused = request?.reply?.type === "status" && request.reply.status >= 400;
  return isRefused || abandoned !== undefined || exchanges.some(hasGoneWrong);
}

/** An error path often forgets to release a lock, or to return a connection to its pool. */
function leakerBefore({ node, start }: Work, works: readonly Work[]): Work | undefined {
  return works
    .filter((work) => work.kind === "request" && work.node === node && work.start.event < start.event)
    .filter(({ end, abandoned }) => (end ?? abandoned) !== undefined)
    .slice(-MAX_PREDECESSORS)
    .findLast(hasFailed);
}

const asSuspects = (works: readonly Work[], focus: Focus, steps: readonly Exchange[] = []): Suspects => ({
  match: undefined,
  works,
  landmarks: new Map(steps.map((one) => [one, one.work])),
  faults: faultsOn(works, focus),
});

/** Later requests only queue behind the first ones. */
export function suspectsOfHang({ requests }: Hang, focus: Focus): Suspects {
  const isBegun = ({ exchanges, waits, thread }: Work): boolean => exchanges.length + waits.length > 0 || !!thread;
  const waiters = requests.filter((work, at) => at === 0 || isBegun(work)).slice(0, MAX_WAITERS);
  const blockers = waiters.flatMap((request) => blockerOf(request, focus.works) ?? []);
  const holders = blockers.map(({ work }) => work);
  const leaker = holders.length > 0 ? undefined : leakerBefore(waiters[0] as Work, focus.works);
  return asSuspects([...new Set([...holders, ...(leaker ? [leaker] : []), ...waiters])], focus, blockers);
}

/** For a service that responds with errors for good: the first and the last request that failed since `fromNs`. */
export function suspectsOfErrors(fromNs: number, focus: Focus): Suspects {
  const isFailure = (work: Work): boolean =>
    work.request !== undefined && endOf(work) >= fromNs && endOf(work) < Infinity && hasFailed(work);
  const failures = focus.works.filter((work) => isFailure(work) && !treeOf(work).slice(1).some(isFailure));
  return asSuspects([...new Set([...failures.slice(0, 1), ...failures.slice(-1)])], focus);
}
