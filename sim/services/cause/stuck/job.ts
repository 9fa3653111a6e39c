/**
 * Collects the facts about an unfinished job: which worker took it last, what became of that process or connection, and
 * its last write. A take is the step that hands the job to a worker, and the holder is the process that then has it.
 * If no worker took it, the facts say what the consumers were doing, and which other jobs may block it.
 *
 * A job's `trail` has all its steps (requests), from the `enqueue` on. `finished` is the trail of a comparable job that
 * ran to its end, and `missing` is a write that it made and this job lacks. A sighting is a request of background work
 * that has the job's id, although no take was found. The entry point is `followJob`.
 */
import type { Exchange, Fault } from "../../../explain/data/exchange.ts";
import type { Blocker, Consumers, Holder, StuckJob, Take } from "../../../explain/data/stuck.ts";
import { replyText } from "../../../explain/data/words.ts";
import { endpointName } from "../../../explain/names.ts";
import { isOpaque } from "../../../wire/opaque.ts";
import { isReceive } from "../../../wire/operation.ts";
import { contradictionsOf, mayRemove } from "../contradictions.ts";
import { replyValues, type Focus } from "../data/focus.ts";
import { meet } from "../data/patterns/match.ts";
import type { Recording } from "../data/recorder.ts";
import { hasGoneWrong } from "../data/suspects.ts";
import { tokensIn } from "../data/tokens.ts";
import { blockersOf, type TakenJob } from "./blockers.ts";
import { pollingFor, type Polling } from "./consumers.ts";
import { affects, endOfSender, errorOf, faultFact, hasWritten, stepFact } from "./steps.ts";
import { hasAny, isName, peersOf, type Trail } from "./trail.ts";
import type { Unfinished } from "./unfinished.ts";

export interface FollowedJob {
  readonly facts: StuckJob;
  /** The steps that the facts mention. */
  readonly steps: readonly Exchange[];
}

/**
 * Finds a take that returned only a key of the job, and not its id. Some queues first hand out a key, such as a group,
 * and then that key's next job. The key must come from the test, and the reply must name no other job.
 */
function sharedTake({ trail, steps }: Unfinished, focus: Focus): { step: Exchange; sharedKey: string } | undefined {
  const keys = tokensIn(trail.enqueue.values).filter(
    (token) => isName(token) && focus.authorOf(token)?.kind === "call",
  );
  const peers = new Set(peersOf(trail, steps));
  for (const step of steps.slice(steps.indexOf(trail.enqueue)).filter(isReceive).reverse()) {
    const returned = tokensIn(replyValues(step));
    const sharedKey = keys.find((key) => returned.includes(key) && !tokensIn(step.values).includes(key));
    if (sharedKey !== undefined && !returned.some((token) => peers.has(token))) return { step, sharedKey };
  }
  return undefined;
}

type HeldJob = Pick<TakenJob, "trail" | "missing">;

/**
 * For the process that got the job by the step `held`: the fault that ended it (`end`), the first other fault that hit
 * it (`fault`), its last step for the job (`last`), and when it ended or else the assertion failed (`untilNs`).
 */
export function faultsOnHolder(held: Exchange, { trail, missing }: HeldJob, { recording, failure }: Focus) {
  const ended = endOfSender(held, recording);
  const end = ended !== undefined && ended.timeNs <= failure.atNs ? ended : undefined;

  // Steps belong to the same process if it has the same end. After a restart, the node's process has another.
  const holderSteps = trail.steps.filter(
    (step) => step.client === held.client && endOfSender(step, recording) === ended,
  );
  const isProgress = (step: Exchange): boolean => {
    if (step.order <= held.order || trail.takes.includes(step)) return false;
    return step.server === held.server || hasGoneWrong(step);
  };
  const last = holderSteps.findLast(isProgress) ?? held;

  const untilNs = end?.timeNs ?? failure.atNs;
  const isDuring = ({ from, until = from }: Fault): boolean =>
    from.timeNs < untilNs && until.timeNs >= last.sent.timeNs;
  const nodes = [held.client, last.server, (missing ?? last).server];
  const fault = recording.faults.find(
    (candidate) => candidate !== end?.fault && isDuring(candidate) && affects(candidate, nodes, recording),
  );
  return { end: end?.fault, fault, last, untilNs };
}

/** `held` is the step with which the process got the job. */
function holderOf(held: Exchange, job: HeldJob, focus: Focus): Holder {
  const { recording } = focus;
  const { names, closes, errors } = recording;
  const { end, fault, last, untilNs } = faultsOnHolder(held, job, focus);

  const close = closes?.get(last.connection ?? -1);
  const isClosedByServer = close?.isByServer === true;
  const isClosed = fault && isClosedByServer && fault.from.timeNs <= close.timeNs && close.timeNs < untilNs;
  const logged = errors.find(
    ({ node, timeNs }) => node === held.client && last.sent.timeNs <= timeNs && timeNs <= untilNs,
  );
  const error = errorOf(last);
  const hasLastFailed = last !== held && hasGoneWrong(last);

  return {
    node: endpointName(held.client, names),
    ...(end && { end: faultFact(end) }),
    ...(hasLastFailed && { failed: { ...stepFact(last, recording), ...(error && { error }) } }),
    ...(fault && { fault: faultFact(fault) }),
    ...(isClosed && { closed: { server: endpointName(last.server, names), atNs: close.timeNs } }),
    ...(logged && { error: logged.message }),
  };
}

/** Set if a poll returned the job. Workers may see a job and skip it, as when a dead process still has its lease. */
function listingOf({ state, requests }: Polling, { steps, ids }: Trail, recording: Recording): Consumers["listed"] {
  // A request may have the id as its cursor, so only the reply counts.
  const poll = requests.find((step) => hasAny(replyValues(step), ids) && step.received !== undefined);
  if (state !== "asking" || poll === undefined) return undefined;

  const next = steps.find((step) => step.client === poll.client && step.order > poll.order);
  return next?.reply === undefined ? {} : { attempt: { ...stepFact(next, recording), reply: replyText(next.reply) } };
}

function consumersOf(polling: Polling, trail: Trail, recording: Recording): Consumers {
  const { state, requests, fault } = polling;
  const listed = listingOf(polling, trail, recording);
  return {
    state,
    nodes: requests.map(({ client }) => endpointName(client, recording.names)).sort(),
    request: stepFact(requests.at(-1) as Exchange, recording),
    ...(listed && { listed }),
    ...(fault && { fault: faultFact(fault) }),
  };
}

function takeOf(step: Exchange, { trail }: HeldJob, recording: Recording): Take {
  const lostBefore = trail.takes.filter((take) => take !== step && take.received === undefined).length;
  return { ...stepFact(step, recording), isReceived: step.received !== undefined, lostBefore };
}

const MAX_BLOCKERS = 3;
/** How many steps of a worker are shown from its first sighting of the job. */
const MAX_SEQUEL = 3;

const blockerOf = (job: TakenJob, focus: Focus): Blocker => ({
  id: job.trail.id,
  take: takeOf(job.take, job, focus.recording),
  holder: holderOf(job.take, job, focus),
  ...(job.missing && { missing: stepFact(job.missing, focus.recording) }),
});

/** The job's last known write at the queue's server, and the last there to the data that the test read. */
function lastWritesOf({ trail, missing }: Unfinished, take: Exchange | undefined, focus: Focus) {
  // A Redis channel stores nothing.
  const writes = trail.steps.filter((step) => hasWritten(step) && !step.shape.startsWith("PUBLISH "));
  const { server } = take ?? trail.enqueue;
  const stored = writes.filter(
    (step) => step.server === server && (step.protocol === "sql" || !trail.takes.includes(step)),
  );
  const lastWrite = stored.at(-1) ?? trail.enqueue;

  const toReadData = stored.filter((step) => focus.writes(step));
  const visible =
    toReadData.findLast((step) => meet(step.accesses, missing.accesses)) ?? toReadData.at(-1) ?? lastWrite;
  return { lastWrite, visible };
}

/** The facts that the report states about the job, and the steps to show with them. */
export function followJob(job: Unfinished, focus: Focus): FollowedJob {
  const { trail, finished, missing } = job;
  const { recording } = focus;
  const shared = trail.takes.length === 0 ? sharedTake(job, focus) : undefined;
  const take = trail.takes.at(-1) ?? shared?.step;
  const { lastWrite, visible } = lastWritesOf(job, take, focus);
  // Without a queue, the process that accepted the job runs it.
  const accepted = finished.takes.length === 0 && lastWrite.client === missing.client ? lastWrite : undefined;

  const polling = pollingFor(job, focus);
  const { sightings, undecoded, possibleWrites, elsewhere } = contradictionsOf(job, lastWrite);
  const sighted = trail.takes.length === 0 ? sightings : [];
  // A reader of a log gets each entry once, whereas a listing returns it again and again.
  const delivered =
    sighted.length === 1 ? sighted.find((step) => step.received && step.client === missing.client) : undefined;
  // The step by which some process got the job.
  const held = take ?? accepted ?? delivered;
  // If even the finished job shows no take, the lack of one proves nothing.
  const isTakeUnknown = trail.takes.length === 0 && (sighted.length > 0 || finished.takes.length === 0);
  const possibleWrite = possibleWrites.findLast((step) => trail.steps.includes(step)) ?? possibleWrites[0];
  const allBlockers = blockersOf(job, focus);
  const blockers = allBlockers.slice(0, MAX_BLOCKERS);

  const facts: StuckJob = {
    id: trail.id,
    ...(take && { take: { ...takeOf(take, job, recording), ...(shared && { sharedKey: shared.sharedKey }) } }),
    ...(held && { holder: holderOf(held, job, focus) }),
    ...(allBlockers.length > 0 && {
      blockers: { count: allBlockers.length, first: blockers.map((blocker) => blockerOf(blocker, focus)) },
    }),
    ...(polling && { consumers: consumersOf(polling, trail, recording) }),
    ...(isTakeUnknown && { isTakeUnknown }),
    ...(sighted[0] && { sighting: stepFact(sighted[0], recording) }),
    lastWrite: stepFact(lastWrite, recording),
    ...(isOpaque(lastWrite) && { isLastWriteOpaque: true }),
    ...(possibleWrite && { possibleWrite: stepFact(possibleWrite, recording) }),
    ...(elsewhere.length > 0 && { isWrittenElsewhere: true }),
    ...(undecoded[0] && { undecoded: { count: undecoded.length, first: stepFact(undecoded[0], recording) } }),
    ...(visible !== lastWrite && { visibleWrite: stepFact(visible, recording) }),
    // The counterpart has the same id only if it is this job in the rerun without faults.
    missing: { ...stepFact(missing, recording), source: finished.id === trail.id ? "rerun" : "peer" },
  };

  // `asking` means that the consumers still poll.
  const lastPolls = polling === undefined || polling.state === "asking" ? [] : polling.requests.slice(-2);
  const ofBlockers = blockers.flatMap((blocker) => [
    blocker.take,
    blocker.trail.steps.findLast(hasWritten) ?? blocker.take,
  ]);
  // What a worker did right after it saw the job, such as saving its offset, may be why it never came back to it.
  const [sighting] = sighted;
  const afterSighting =
    sighting?.work.exchanges.filter(({ order }) => order >= sighting.order).slice(0, MAX_SEQUEL) ?? [];
  const removal = possibleWrites.filter((step) => mayRemove(step, lastWrite)).slice(0, 1);
  const mainSteps = [trail.enqueue, ...(take ? [take] : []), visible, lastWrite, ...removal];
  return {
    facts,
    steps: [...mainSteps, ...afterSighting, ...sighted.slice(-1), ...elsewhere.slice(-1), ...lastPolls, ...ofBlockers],
  };
}
