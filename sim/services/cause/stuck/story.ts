/**
 * Builds the story of a stuck job or a lasting error. It shows the steps and faults that the report's sentences
 * mention, and the job's last takes and writes. All background work of one process shares a lane.
 *
 * A story is the diagram that explains a failure, with a lane (a column) for each request or job. A take is the step
 * that hands a job to a worker, and its holder is that worker's process. A lasting error is one that requests keep
 * getting after the faults have ended. A short report shows the steps with the highest weights.
 *
 * The `Focus` has what the failed assertion read, and the run's recording. A job's `trail` has all its exchanges (each
 * a request with its reply), from the write that queued it. The `steps` of a trail, a followed job or an error are such
 * exchanges. A story's steps (`DataStep`) are what the diagram shows, and include faults.
 */
import type { Exchange, Fault, Work } from "../../../explain/data/exchange.ts";
import { ESSENTIAL, type DataStep, type DataStory } from "../../../explain/data/story.ts";
import type { Focus } from "../data/focus.ts";
import { renumbered } from "../data/roots.ts";
import { hasGoneWrong } from "../data/suspects.ts";
import { Teller } from "../data/teller.ts";
import type { FoundError } from "./errors.ts";
import { followJob } from "./job.ts";
import { affects, endOfSender, executedAt, hasWritten, inOrder } from "./steps.ts";
import type { Unfinished } from "./unfinished.ts";

const MAX_TAKES = 3;
const MAX_WRITES = 6;
/** The weight of the steps and faults that the sentences mention. */
const MENTIONED = ESSENTIAL + 10;

/** The work whose lane shows each exchange. Jobs are replaced by one stand-in for each process. */
function lanesOf(exchanges: readonly Exchange[], { recording }: Focus): Map<Exchange, Work> {
  const lanes = new Map<string, Work>();
  const laneOf = (exchange: Exchange): Work => {
    const { work, client, sent } = exchange;
    if (work.kind !== "job") return work;
    // The event that ended the sender's process distinguishes the boots of one node.
    const key = `${client} ${endOfSender(exchange, recording)?.event}`;
    if (!lanes.has(key)) lanes.set(key, { kind: "job", node: client, start: sent, exchanges: [], waits: [] });
    return lanes.get(key) as Work;
  };
  return new Map(exchanges.map((exchange) => [exchange, laneOf(exchange)]));
}

/** The job's last takes and writes. */
function contextOf({ trail: { steps, takes } }: Unfinished): Exchange[] {
  const writes = steps.filter(
    (exchange) => (hasWritten(exchange) || hasGoneWrong(exchange)) && !takes.includes(exchange),
  );
  const distinct = new Map(writes.map((exchange) => [`${exchange.client} ${exchange.text}`, exchange]));
  return [...takes.slice(-MAX_TAKES), ...inOrder([...distinct.values()]).slice(-MAX_WRITES)];
}

/** Whether one of the assertion's reads is worth showing. To answer the test, a service may also read other jobs. */
function isAbout(read: DataStep, job: Unfinished | undefined): boolean {
  if (read.type !== "exchange") return false;
  // An indirect read is one that a service made while it served the test's request.
  if (read.isIndirect !== true || job === undefined) return true;
  return read.text.includes(job.trail.id);
}

export function stuckStory(focus: Focus, job: Unfinished | undefined, error: FoundError | undefined): DataStory {
  const { recording } = focus;
  const followed = job && followJob(job, focus);
  const { holder, consumers, blockers } = followed?.facts ?? {};
  const mentioned = [...(followed?.steps ?? []), ...(error?.steps ?? [])];
  const shown = inOrder([...new Set([...mentioned, ...(job ? contextOf(job) : [])])]);

  // If no worker received the job, its blockers are other jobs of its queue that were taken and never finished.
  // `first` lists those that resemble it most.
  const holders = [holder, ...(blockers?.first ?? []).map((blocker) => blocker.holder)];
  // The faults that the report's sentences blame.
  const blamed = [...holders.flatMap((other) => [other?.end, other?.fault]), consumers?.fault, error?.facts.fault];
  const isBlamed = (name: string, ns: number): boolean =>
    blamed.some((fault) => fault?.name === name && fault.atNs === ns);

  // A crash or kill of the queue's server after the enqueue may have lost the job. Only those set `losesData`.
  const { enqueue } = job?.trail ?? {};
  const mayHaveLostJob = (fault: Fault): boolean => {
    if (enqueue === undefined || fault.losesData === undefined) return false;
    return fault.from.event > executedAt(enqueue).event && affects(fault, [enqueue.server], recording);
  };
  const restart = recording.faults.find(mayHaveLostJob);
  const faults = recording.faults.filter((fault) => fault === restart || isBlamed(fault.name, fault.from.timeNs));

  // The `Teller` turns works and faults into the story's steps. `landmarks` are the steps to show, with their lanes.
  const teller = new Teller(focus, { match: undefined, works: [], landmarks: lanesOf(shown, focus), faults });
  const isMentioned = (step: DataStep): boolean =>
    step.type === "fault"
      ? isBlamed(step.name, step.timeNs)
      : mentioned.some(({ order }) => "order" in step && order === step.order);
  const rankOf = (step: DataStep): number =>
    step.type === "exchange" ? shown.findIndex(({ order }) => order === step.order) : shown.length;

  const steps = [
    ...teller.works.flatMap((work, lane) => teller.laneSteps(work, lane)),
    ...teller.faultSteps(),
    ...(holder?.error === undefined ? [] : teller.errorSteps()),
    ...teller
      .readSteps()
      .filter((step) => isAbout(step, job))
      .slice(-1),
  ]
    .map((step) => (isMentioned(step) ? { ...step, weight: MENTIONED } : step))
    .sort((a, b) => a.timeNs - b.timeNs || rankOf(a) - rankOf(b));
  // `renumbered` drops the lanes without steps, and orders the others by their first step.
  return renumbered({
    ...(error && { lastingError: error.facts }),
    ...(followed && { job: followed.facts }),
    items: focus.namedItems.slice(0, 4),
    lanes: teller.works.map((work) => teller.laneOf(work)),
    steps,
  });
}
