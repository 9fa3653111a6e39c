/**
 * Finds a service that runs but does not respond, and the work that may hold what it waits for. There are two kinds of
 * hang: requests that have been open for as long as a timeout, and a restarted process that refuses connections.
 * The suspects are the first waiting requests, and either the transactions that lock their rows or an earlier request
 * that failed and may have leaked a lock.
 *
 * `hangOf` detects the hang, and `suspectsOfHang` chooses the works (requests and jobs) that its explanation shows.
 * A work's `interruption` is the crash or kill of its process. Only a crash or kill sets a fault's `losesData`.
 */
import { faultRecord } from "../../../faults/kinds.ts";
import { endpointName } from "../../../explain/names.ts";
import { overlaps, writesOf, type Exchange, type Work, type Fault } from "../../../explain/data/exchange.ts";
import { isTimeout } from "../../verdict/waits.ts";
import { treeOf, type Focus } from "./focus.ts";
import { faultsOn, hasGoneWrong, type Suspects } from "./suspects.ts";

export interface Hang {
  readonly node: number;
  /** The open requests, the oldest first. Empty if the service has restarted and got no request since. */
  readonly requests: readonly Work[];
  /** When its process got its first request. Its threads were idle until then. */
  readonly idleNs?: number;
  /** Without requests: when the fault that ended its process was over. */
  readonly restartNs?: number;
}

const MAX_WAITERS = 2;
/** So many requests before the first that hangs are searched for one that may have kept a lock. */
const MAX_PREDECESSORS = 3;

const endOf = ({ end, abandoned, interruption }: Work): number =>
  Math.min(...[end, abandoned, interruption].map((moment) => moment?.timeNs ?? Infinity));

/** Whether a fault of this kind is still active if no event has ended it. A repair, such as `heal`, is not. */
function isPermanent(name: string): boolean {
  const { isMomentary, effect } = faultRecord(name) ?? {};
  return isMomentary !== true && effect !== "repair" && name !== "deploy";
}

/** The open requests of the service that hangs. A proxy only waits for the service behind it, so it is skipped. */
function waitingRequests({ recording: { works }, failure: { atNs }, failed }: Focus): Hang | undefined {
  const isOpen = (work: Work): boolean => work.kind === "request" && work.start.timeNs < atNs && endOf(work) > atNs;
  const open = works.filter(isOpen);
  const oldestOn = (work: Work | undefined): Work | undefined => open.find(({ node }) => node === work?.node);

  // Take the node of the test's last open request, and that node's oldest request. If that waits for another service,
  // follow it to the innermost open request, and take the oldest on that node.
  const lastRequestOfTest = open.findLast((work) => failed === undefined || treeOf(failed).includes(work));
  const outer = oldestOn(lastRequestOfTest);
  const oldest = oldestOn(outer && treeOf(outer).findLast(isOpen));
  if (oldest === undefined || !isTimeout(oldest.start.timeNs, atNs)) return undefined;

  // The works of one process share its interruption, or have none.
  const { node, interruption } = oldest;
  const isOfSameProcess = (work: Work): boolean =>
    work.node === node && work.interruption?.event === interruption?.event;
  const first = works.find((work) => work.kind === "request" && isOfSameProcess(work)) ?? oldest;
  return { node, requests: open.filter((work) => work.node === node), idleNs: first.start.timeNs };
}

/** An instance that served requests until a fault ended its process, and has refused connections ever since. */
function silentRestart({ recording, failure: { atNs }, failed, reads }: Focus): Hang | undefined {
  const { works, faults, names, resets } = recording;
  const last = works.findLast(({ kind, start }) => kind === "request" && start.timeNs <= atNs);
  if (last?.interruption === undefined) return undefined;

  const hasTestGotReply = reads.some(({ received }) => received !== undefined);
  if (hasTestGotReply) return undefined;

  const name = endpointName(last.node, names);
  const crash = faults.findLast(({ losesData, nodes }) => losesData !== undefined && nodes.includes(name));
  const restartNs = crash?.until?.timeNs;
  if (restartNs === undefined) return undefined;

  const sinceNs = failed?.start.timeNs ?? 0;
  const refusalsNs = resets?.get(last.node)?.filter((ns) => sinceNs <= ns && ns <= atNs);
  const keepsRefusing = refusalsNs?.some((ns) => isTimeout(restartNs, ns));
  if (!keepsRefusing) return undefined;
  return { node: last.node, requests: [], restartNs };
}

/** The service that hangs at the failure, if any. There is none while a fault is active, which explains the wait. */
export function hangOf(focus: Focus): Hang | undefined {
  const { atNs } = focus.failure;
  const isActive = ({ name, from, until }: Fault): boolean => {
    if (from.timeNs > atNs) return false;
    return until === undefined ? isPermanent(name) : atNs < until.timeNs;
  };
  if (focus.recording.faults.some(isActive)) return undefined;
  return waitingRequests(focus) ?? silentRestart(focus);
}

/** Whether the statement locked rows in a transaction that never ended. */
function keepsLock(step: Exchange): boolean {
  if (step.protocol !== "sql" || step.replied === undefined || step.reply?.type === "error") return false;
  if (writesOf(step).length > 0) return step.applied === undefined && step.isRolledBack !== true;

  const isEnd = ({ order, shape, replied }: Exchange): boolean =>
    order > step.order && replied !== undefined && /^(commit|rollback)\b/.test(shape);
  const locksRows = / for (no key )?update\b/.test(step.shape);
  return locksRows && !step.work.exchanges.some(isEnd);
}

/** The last statement that kept a lock on rows for which the request waits. */
function blockerOf(request: Work, works: readonly Work[]): Exchange | undefined {
  const waiting = request.exchanges.find(({ arrived, replied }) => arrived !== undefined && replied === undefined);
  if (waiting === undefined) return undefined;

  const blocks = (step: Exchange): boolean => {
    const isEarlierOnServer = step.server === waiting.server && step.order < waiting.order;
    if (!isEarlierOnServer || !keepsLock(step)) return false;
    return step.accesses.some((held) => waiting.accesses.some((wanted) => overlaps(held, wanted)));
  };
  return works.flatMap((work) => (work === request ? [] : work.exchanges)).findLast(blocks);
}

function hasFailed({ request, exchanges, abandoned }: Work): boolean {
  const isRefused = request?.reply?.type === "status" && request.reply.status >= 400;
  return isRefused || abandoned !== undefined || exchanges.some(hasGoneWrong);
}

/** A recent request that failed: an error path often forgets to release a lock, or to return a pooled connection. */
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
  landmarks: new Map(steps.map((step) => [step, step.work])),
  faults: faultsOn(works, focus),
});

/** The first job and the last work with which the old process wrote files, and the first work of the new process. */
function aroundRestart({ node, restartNs = 0 }: Hang, { works }: Focus): Work[] {
  const nodeWorks = works.filter((work) => work.node === node && work.exchanges.length > 0);
  const isWrite = ({ protocol, applied }: Exchange): boolean => protocol === "file" && applied !== undefined;
  const writers = nodeWorks.filter(({ start, exchanges }) => start.timeNs < restartNs && exchanges.some(isWrite));

  const lastWriter = writers.at(-1);
  const crashEvent = lastWriter?.interruption?.event;
  const firstJob = writers.find(({ kind, interruption }) => kind === "job" && interruption?.event === crashEvent);
  const next = nodeWorks.find((work) => work.start.timeNs >= restartNs);
  return [...new Set([firstJob, lastWriter, next].filter((work) => work !== undefined))];
}

/** Only the first waiting requests are shown, because later ones queue behind them. */
export function suspectsOfHang(hang: Hang, focus: Focus): Suspects {
  const { requests } = hang;
  if (requests.length === 0) return asSuspects(aroundRestart(hang, focus), focus);

  // A request has begun if it took a step, waited for something, or got a thread. Otherwise it is only queued.
  const hasBegun = ({ exchanges, waits, thread }: Work): boolean => exchanges.length + waits.length > 0 || !!thread;
  const waiters = requests.filter((work, index) => index === 0 || hasBegun(work)).slice(0, MAX_WAITERS);

  const blockers = waiters.flatMap((request) => blockerOf(request, focus.works) ?? []);
  const holders = blockers.map(({ work }) => work);
  const leaker = holders.length > 0 ? undefined : leakerBefore(waiters[0] as Work, focus.works);
  return asSuspects([...new Set([...holders, ...(leaker ? [leaker] : []), ...waiters])], focus, blockers);
}

/** For a service that keeps responding with errors: the first and the last request that failed since `fromNs`. */
export function suspectsOfErrors(fromNs: number, focus: Focus): Suspects {
  const hasEndedSince = (work: Work): boolean => endOf(work) >= fromNs && endOf(work) < Infinity;
  const isFailure = (work: Work): boolean => work.request !== undefined && hasEndedSince(work) && hasFailed(work);
  // A request that only passes on the failure of another is left out.
  const failures = focus.works.filter((work) => isFailure(work) && !treeOf(work).slice(1).some(isFailure));
  return asSuspects([...new Set([...failures.slice(0, 1), ...failures.slice(-1)])], focus);
}
