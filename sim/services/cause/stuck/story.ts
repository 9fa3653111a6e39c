/** The steps of a stuck job or a lasting error, with a lane for each process. */
import type { Exchange, Work } from "../../../explain/data/exchange.ts";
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

function lanesOf(steps: readonly Exchange[], { recording }: Focus): Map<Exchange, Work> {
  const lanes = new Map<string, Work>();
  const laneOf = (step: Exchange): Work => {
    const { work, client, sent } = step;
    if (work.kind !== "job") return work;
    const key = `${client} ${endOfSender(step, recording)?.event}`;
    if (!lanes.has(key)) lanes.set(key, { kind: "job", node: client, start: sent, exchanges: [], waits: [] });
    return lanes.get(key) as Work;
  };
  return new Map(steps.map((step) => [step, laneOf(step)]));
}

/** The job's last takes and writes. */
function contextOf({ trail: { steps, takes } }: Unfinished): Exchange[] {
  const writes = steps.filter((one) => (hasWritten(one) || hasGoneWrong(one)) && !takes.includes(one));
  const distinct = new Map(writes.map((one) => [`${one.client} ${one.text}`, one]));
  return [...takes.slice(-MAX_TAKES), ...inOrder([...distinct.values()]).slice(-MAX_WRITES)];
}

/** To answer the test, a service may also read other jobs. */
const isAbout = (read: DataStep, job: Unfinished | undefined): boolean =>
  read.type === "exchange" && (read.isIndirect !== true || read.text.includes(job?.trail.id ?? ""));

export function stuckStory(focus: Focus, job: Unfinished | undefined, error: FoundError | undefined): DataStory {
  const { recording } = focus;
  const followed = job && followJob(job, focus);
  const { holder, consumers, blockers } = followed?.facts ?? {};
  const mentioned = [...(followed?.steps ?? []), ...(error?.steps ?? [])];
  const shown = inOrder([...new Set([...mentioned, ...(job ? contextOf(job) : [])])]);
  const holders = [holder, ...(blockers?.first ?? []).map((one) => one.holder)];
  const blamed = [...holders.flatMap((one) => [one?.end, one?.fault]), consumers?.fault, error?.facts.fault];
  const isBlamed = (name: string, ns: number): boolean => blamed.some((one) => one?.name === name && one.atNs === ns);
  // The queue's server may have lost the job.
  const { enqueue } = job?.trail ?? {};
  const restart = recording.faults.find(
    (one) =>
      enqueue &&
      one.losesData !== undefined &&
      one.from.event > executedAt(enqueue).event &&
      affects(one, [enqueue.server], recording),
  );
  const faults = recording.faults.filter((one) => one === restart || isBlamed(one.name, one.from.timeNs));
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
  return renumbered({
    ...(error && { lastingError: error.facts }),
    ...(followed && { job: followed.facts }),
    items: focus.namedItems.slice(0, 4),
    lanes: teller.works.map((work) => teller.laneOf(work)),
    steps,
  });
}
