/**
 * Chooses the suspects: the few requests and jobs that a failure's story shows, and the faults that affected them.
 *
 * They start as the works of a pattern's match or, without one, as the writers that score best against the assertion.
 * Unless the match suffices, other work that overwrote or overtook their data is added. Landmarks are single steps of
 * any work that are shown too, such as the first read after a restart.
 *
 * A story is the diagram that explains a failure. A `Work` is a call of the test, a request or a job, and has one lane
 * (column) there. Its steps are exchanges: requests that it sent, with their replies. The `Focus` has what the
 * assertion read. The reader is the work whose result failed the assertion. The entry point is `suspectsOf`.
 */
import { maxOf } from "../../../data/sum.ts";
import { endpointName } from "../../../explain/names.ts";
import {
  isWrite,
  itemOf,
  overlaps,
  writesOf,
  type Access,
  type Exchange,
  type Work,
  type Fault,
} from "../../../explain/data/exchange.ts";
import { isOpaque } from "../../../wire/opaque.ts";
import { ancestryOf, IDENTIFIER, replyValues, treeOf, type Focus } from "./focus.ts";
import { overwrittenIn } from "./overwritten.ts";
import type { Match } from "./patterns/match.ts";
import type { LoggedError } from "./recorder.ts";
import { tokensIn } from "./tokens.ts";
import { trailOf } from "./trails.ts";

export interface Suspects {
  readonly match: Match | undefined;
  readonly works: readonly Work[];
  /** Steps that show what became of the data. Each has the work whose lane shows it. */
  readonly landmarks: ReadonlyMap<Exchange, Work>;
  readonly faults: readonly Fault[];
  /** The match is enough to show the bug. */
  readonly isNarrow?: boolean;
}

const MAX_WORKS = 3;
const MAX_LANDMARKS = 3;
const MAX_LANES = 6;
const MAX_CANDIDATES = 200;

const spans = new WeakMap<Work, readonly [number, number]>();

/** The times of its start and of its last activity. */
export function spanOf(work: Work): readonly [number, number] {
  const { start, end, exchanges, abandoned, interruption } = work;
  if (!spans.has(work)) {
    const moments = [
      end ?? abandoned ?? interruption,
      ...exchanges.flatMap(({ sent, replied, received }) => [sent, replied, received]),
    ];
    spans.set(work, [start.timeNs, maxOf(moments, (moment) => moment?.timeNs ?? 0, start.timeNs)]);
  }
  return spans.get(work) as readonly [number, number];
}

/** A traceback is recorded once its program has stopped printing, which may be after the response. */
export const LOG_DELAY_NS = 50e6;

export function isDuring({ node, timeNs }: LoggedError, work: Work): boolean {
  const [fromNs, untilNs] = spanOf(work);
  return node === work.node && fromNs <= timeNs && timeNs <= untilNs + LOG_DELAY_NS;
}

export function areConcurrent(a: Work, b: Work): boolean {
  const [fromA, untilA] = spanOf(a);
  const [fromB, untilB] = spanOf(b);
  return fromA <= untilB && fromB <= untilA;
}

/** Whether it got no reply, an error, or a status of 5xx. */
export function hasGoneWrong({ reply, received, isOneWay }: Exchange): boolean {
  if (received === undefined && isOneWay !== true) return true;
  return reply?.type === "error" || (reply?.type === "status" && reply.status >= 500);
}

/** Whether a query returned rows while `writer` had an uncommitted write to the same data, which it could not see. */
export function hasMissed({ accesses, reply, arrived, replied }: Exchange, writer: Work): boolean {
  if (reply?.type !== "rows" || reply.count <= 0) return false;

  const isRead = (written: Access): boolean => accesses.some((access) => !isWrite(access) && overlaps(written, access));
  return writer.exchanges.some((write) => {
    const ranEarlier = (write.replied?.event ?? Infinity) < (arrived?.event ?? -1);
    const committedLater = (replied?.event ?? Infinity) < (write.applied?.event ?? -1);
    return ranEarlier && committedLater && writesOf(write).some(isRead);
  });
}

/**
 * The work whose result failed the assertion. For `client`, that is the handler of the call's last request, or the call
 * itself if it made none. For `always`, it is the work that asserted. `setup` and `check` have none.
 */
function readerOf({ failed, failure }: Focus): Work | undefined {
  if (failure.name !== "client") return failure.name === "always" ? failed : undefined;
  return failed?.exchanges.findLast(({ handler }) => handler !== undefined)?.handler ?? failed;
}

/**
 * Returns a function that scores how well some work fits the assertion and the work that has been chosen so far. The
 * score is its relevance, which is over 4 for each identifier that it shares with the assertion's message, plus points
 * for each sign of involvement. A request that wrote what was read (1), got an error (1.5) and has steps (0.5) gets 3
 * points, so it ranks below one that has the message's `order-7`.
 */
function scorerOf(focus: Focus): (work: Work, chosen: readonly Work[]) => number {
  const { failed, reads, failure } = focus;
  const failedWorks = failed === undefined || failure.name === "check" ? [] : treeOf(failed);
  const reader = readerOf(focus);
  const readerResponse = reader?.request && replyValues(reader.request).join();
  const readAccesses = reads.flatMap(({ accesses }) => accesses);
  const wasRead = (write: Access): boolean => readAccesses.some((read) => overlaps(write, read));

  const isOverwrite = (step: Exchange): boolean =>
    step.applied !== undefined && writesOf(step).some((write) => write.verb === "set" && wasRead(write));
  // The last write decided what the assertion saw, and the one before it may have been lost.
  const overwriters = focus.writers
    .flatMap(({ exchanges }) => exchanges.filter(isOverwrite))
    .filter(({ work, sent }) => focus.mayConcern(work) && sent.timeNs <= failure.atNs)
    .sort((a, b) => (a.applied?.event ?? 0) - (b.applied?.event ?? 0))
    .slice(-2)
    .map(({ work }) => work);

  return (work, chosen) => {
    const { request, exchanges, waits } = work;
    const gaveSameAnswer = readerResponse && request && replyValues(request).join() === readerResponse;
    const wroteReadData = exchanges.some((step) => writesOf(step).some(wasRead));
    const hadError = exchanges.some(hasGoneWrong) || (request && hasGoneWrong(request));
    const overlapsChosen = chosen.some((other) => areConcurrent(other, work));
    const missedChosenWrite = chosen.some((other) => exchanges.some((read) => hasMissed(read, other)));

    let score = focus.relevanceOf(work);
    if (failedWorks.includes(work)) score += 3;
    if (gaveSameAnswer) score += 3;
    if (wroteReadData) score += 1;
    if (hadError) score += 1.5;
    if (overwriters.includes(work)) score += 1.5;
    if (work.interruption !== undefined) score += 0.5;
    if (exchanges.length + waits.length > 0) score += 0.5;
    if (overlapsChosen) score += 1;
    if (missedChosenWrite) score += 2;
    // Later work wins a tie.
    return score + work.start.timeNs / (failure.atNs + 1) / 10;
  };
}

/** Two requests for different items can affect each other through shared data, or through their process's memory. */
function mayInterfere(a: Work, b: Work): boolean {
  const stored = ({ exchanges }: Work): Access[] =>
    exchanges.flatMap(({ accesses }) => accesses.filter(({ store }) => store !== "service"));
  const conflict = (access: Access, other: Access): boolean =>
    overlaps(access, other) && (isWrite(access) || isWrite(other));
  if (stored(a).some((access) => stored(b).some((other) => conflict(access, other)))) return true;

  const callsService = ({ exchanges }: Work): boolean => exchanges.some(({ handler }) => handler);
  return a.node === b.node && !callsService(a) && !callsService(b);
}

/**
 * The work that wrote the read data with an id from the message, even if it got no reply. Empty if there are too
 * many.
 */
function directWriters(focus: Focus): Work[] {
  const works = focus.writers.filter(
    ({ kind, exchanges }) => kind !== "call" && exchanges.some((step) => focus.writes(step) && focus.names(step)),
  );
  return works.length < MAX_WORKS ? works : [];
}

/** A request that does nothing but respond is shown as its caller's step, unless the caller is the test. */
function shownAs(work: Work): Work {
  const caller = work.request?.work;
  const onlyResponds = work.exchanges.length + work.waits.length === 0;
  return onlyResponds && caller !== undefined && caller.kind !== "call" ? caller : work;
}

/** Without a pattern: the request whose response failed the assertion, and the writers that fit it best. */
function likeliestWorks(focus: Focus): Work[] {
  const reader = readerOf(focus);
  const scoreOf = scorerOf(focus);
  const chosen = [...new Set([...(reader ? [reader] : []), ...directWriters(focus)])];

  // The candidates: work that may concern the message's identifiers, and work that ran at the same time.
  const withIdentifier = focus.works.filter((work) => focus.relevanceOf(work) >= IDENTIFIER);
  const fitting = [...new Set([...focus.writers, ...withIdentifier])];
  const inServices = fitting.filter(({ kind }) => kind !== "call");
  const shown = (inServices.length > 0 ? inServices : fitting).map(shownAs);
  const concerned = shown
    .filter((work) => focus.mayConcern(work) && !focus.areOtherRows(work.exchanges))
    .slice(-MAX_CANDIDATES);
  const concurrent = shown
    .filter((work) => concerned.some((other) => areConcurrent(other, work)))
    .slice(-MAX_CANDIDATES);
  const candidates = [...new Set([...concerned, ...concurrent])];
  // If nothing is chosen yet, work that overlaps another candidate gets an extra point.
  const overlapping = new Set(
    chosen.length > 0 ? [] : candidates.filter((a) => candidates.some((b) => a !== b && areConcurrent(a, b))),
  );

  // Each round adds the best remaining candidate.
  const interferes = (work: Work): boolean =>
    chosen.some((other) => areConcurrent(other, work) && mayInterfere(other, work));
  const isRelated = (work: Work): boolean => focus.mayConcern(work) || (chosen.length < 2 && interferes(work));
  let minScore = -Infinity;
  while (chosen.length < MAX_WORKS) {
    const rest = candidates.filter((work) => !chosen.includes(work) && isRelated(work));
    const scored = rest.map((work) => ({ work, score: scoreOf(work, chosen) + (overlapping.has(work) ? 1 : 0) }));
    const [best] = scored.sort((a, b) => b.score - a.score);
    if (best === undefined || best.score < minScore) break;

    chosen.push(best.work);
    // A third one must fit nearly as well as the second.
    if (chosen.length > 1) minScore = best.score - 0.5;
  }
  return chosen;
}

const ENDS_PROCESS = new Set(["crash", "kill", "stop", "deploy", "exit"]);

/**
 * The faults that were active on the works' machines while they ran, and later ones that may have erased their
 * writes.
 */
export function faultsOn(works: readonly Work[], { recording: { faults, names }, failure, reads }: Focus): Fault[] {
  return faults.filter(({ name, nodes, from, until }) =>
    works.some((work) => {
      const [fromNs, untilNs] = spanOf(work);
      const servers = [...work.exchanges, ...reads].map(({ server }) => server);
      const refusers = work.waits.flatMap(({ refusedBy }) => refusedBy ?? []);
      const involved = [...ancestryOf(work).map(({ node }) => node), ...servers, ...refusers];
      const isTarget = nodes.length === 0 || involved.some((node) => nodes.includes(endpointName(node, names)));

      const lastNs = ENDS_PROCESS.has(name) ? failure.atNs : untilNs;
      const isInTime = from.timeNs <= lastNs && (until?.timeNs ?? Infinity) >= fromNs;
      return isTarget && isInTime;
    }),
  );
}

/** The first steps with which a restarted process came back to the data of work that it had done or begun. */
function recoveryOf({ node, interruption, exchanges }: Work, focus: Focus): Exchange[] {
  if (interruption === undefined) return [];

  const items = new Set(exchanges.flatMap(writesOf).map(itemOf));
  const isOnItems = ({ accesses, replied }: Exchange): boolean =>
    replied !== undefined && accesses.some((access) => items.has(itemOf(access)));
  const isRestarted = (work: Work): boolean => {
    const isBackgroundJob = work.kind === "job" && work.delivery === undefined;
    return isBackgroundJob && work.node === node && work.start.event > interruption.event;
  };
  const steps = focus.works.find((work) => isRestarted(work) && work.exchanges.some(isOnItems))?.exchanges ?? [];

  // The usual poll says nothing about the restart.
  const isUsual = exchanges.some(({ text }) => text === steps.find(isOnItems)?.text);
  return isUsual ? [] : steps.filter(isOnItems).slice(0, MAX_LANDMARKS);
}

/** For work that writes files: the last write of its node before the restart that began its process. */
function lastWriteBefore({ node, start, exchanges }: Work, focus: Focus): Exchange | undefined {
  const isFileWrite = ({ protocol, shape }: Exchange): boolean => protocol === "file" && shape === "write";
  if (!exchanges.some(isFileWrite)) return undefined;
  return focus.works
    .filter((work) => work.node === node && (work.interruption?.event ?? Infinity) < start.event)
    .flatMap((work) => work.exchanges.filter(isFileWrite))
    .sort((a, b) => a.order - b.order)
    .at(-1);
}

/**
 * Other work that later changed the data that `works` wrote. It returns at most two: the last that a crash interrupted,
 * and the last that overwrote or deleted the data.
 */
function disturbersOf(works: readonly Work[], focus: Focus): Work[] {
  const writes = works.flatMap(({ exchanges }) => exchanges.filter((step) => step.applied !== undefined));
  const named = writes.filter((write) => focus.names(write));
  const written = named.length > 0 ? named : writes;
  const changesWritten = (access: Access, later: Exchange): boolean =>
    written.some((write) => write.order < later.order && writesOf(write).some((other) => overlaps(access, other)));
  const changesOf = (work: Work): Access[] =>
    work.exchanges.flatMap((later) =>
      later.applied === undefined ? [] : writesOf(later).filter((access) => changesWritten(access, later)),
    );

  const others = focus.writers.filter((work) => !works.includes(work)).slice(-MAX_CANDIDATES);
  const interrupted = others.findLast((work) => work.interruption && !work.end && changesOf(work).length > 0);
  const replacing = others.findLast((work) => changesOf(work).some(({ verb }) => verb === "set" || verb === "delete"));
  // A test that read nothing cannot have seen a later change.
  return [interrupted, focus.items.length > 0 ? replacing : undefined].filter((work) => work !== undefined);
}

/**
 * The last other work whose write overtook a request of `works`. For example, the server replies to `GET order-7`, then
 * runs `SET order-7`, and the reply to the SET arrives first.
 */
function overtakerOf(works: readonly Work[], focus: Focus): Work[] {
  const idsOf = ({ values }: Exchange): string[] => tokensIn(values).filter((token) => /\d/.test(token));
  const overtakes = (write: Exchange, read: Exchange): boolean => {
    if (write.server !== read.server || write.text === read.text) return false;
    const ranLater = (read.replied?.event ?? Infinity) < (write.applied?.event ?? -1);
    const returnedFirst = (write.received?.event ?? Infinity) < (read.received?.event ?? -1);
    return ranLater && returnedFirst;
  };

  const reads = works.flatMap(({ exchanges }) => exchanges).slice(-MAX_CANDIDATES);
  const isOvertaking = (write: Exchange): boolean =>
    reads.some((read) => overtakes(write, read) && idsOf(write).some((id) => idsOf(read).includes(id)));
  const others = focus.writers.filter((work) => work.kind !== "call" && !works.includes(work)).slice(-MAX_CANDIDATES);
  return others.filter(({ exchanges }) => exchanges.some(isOvertaking)).slice(-1);
}

/** The works of the match, and the one whose result failed the assertion unless one of them serves it. */
function withReader({ works }: Match, focus: Focus): readonly Work[] {
  const reader = readerOf(focus);
  const isShown = reader === undefined || works.some((work) => ancestryOf(work).includes(reader));
  return isShown ? works : [...works, reader];
}

/** Other work that affected the data of the first suspects. */
function worksAround(first: readonly Work[], match: Match | undefined, focus: Focus): Work[] {
  if (match !== undefined) return [...disturbersOf(first, focus), ...directWriters(focus)];
  return [...overwrittenIn(first, focus), ...disturbersOf(first, focus), ...overtakerOf(first, focus)];
}

/**
 * The suspects for a match, or for a failure without one. `isNarrow` leaves out the other work that affected their
 * data, which matters only while the bug has no name.
 */
export function suspectsOf(focus: Focus, match: Match | undefined, isNarrow = false): Suspects {
  const first = match === undefined ? likeliestWorks(focus) : withReader(match, focus);
  const others = isNarrow ? [] : worksAround(first, match, focus);
  const works = [...new Set([...first, ...others])].slice(0, MAX_WORKS + 1);

  const stepsAroundRestart = (work: Work): Exchange[] => {
    if (!isNarrow) return [...recoveryOf(work, focus), lastWriteBefore(work, focus) ?? []].flat();
    if (match?.name === "stale-message" || work.kind !== "job") return [];

    const isOfFiles = match?.roles.write?.protocol === "file";
    // A library's scripts all name the queue's keys, so the first after a restart need not concern this job.
    const steps = recoveryOf(work, focus).filter((step) => !isOpaque(step));
    return steps.filter((step) => isOfFiles || step.protocol !== "file");
  };
  const restartSteps = works.map(stepsAroundRestart).find(({ length }) => length > 0) ?? [];

  const landmarks = withLanes([...(isNarrow ? [] : trailOf(works, focus)), ...restartSteps], works);
  return {
    match,
    works,
    landmarks,
    isNarrow,
    faults: faultsOn([...works, ...[...landmarks.keys()].map(({ work }) => work)], focus),
  };
}

/** Gives each step a lane. The rounds of one loop share one. Steps that would need too many lanes are left out. */
function withLanes(steps: readonly Exchange[], works: readonly Work[]): Map<Exchange, Work> {
  const lanes = [...works];
  const placed = new Map<Exchange, Work>();
  for (const step of steps) {
    const { work } = step;
    const lane = lanes.includes(work) ? work : (lanes.find(({ loop }) => loop && loop === work.loop) ?? work);
    if (!lanes.includes(lane) && lanes.length < MAX_LANES) lanes.push(lane);
    if (lanes.includes(lane)) placed.set(step, lane);
  }
  return placed;
}
