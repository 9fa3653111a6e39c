/**
 * Finds the story of a failure: a diagram with one lane for each request or job, and the steps that it took.
 *
 * `chooseMatch` looks for a known bug pattern, which is named only if an experiment (a rerun) supports it. Without
 * one, the story shows a job that never finished, the requests that hang, or the work that wrote what the assertion
 * read. `buildStory` then merges the steps of the chosen work in time order.
 *
 * - work: a call of the test, a request that a service handles, or a background job. Each has a lane (a column).
 * - focus: what the failed assertion read. Its subjects are the ids in the assertion's message, such as `order-7`.
 * - match: steps that meet the conditions of a pattern, such as a lost update. A finding is a match with its
 *   experiment, if it has one. A rival is a second match that explains the failure as well.
 * - suspects: the works that the story shows. A `Teller` turns them into lanes and steps.
 * - A fault whose number (`fault`) is negative was not injected: a program exited by itself.
 */
import type { Work } from "../../../explain/data/exchange.ts";
import { testOverlap, type Finding, type Rerun } from "./experiments.ts";
import { ancestryOf, Focus, type FailedAssertion } from "./focus.ts";
import { hangOf, suspectsOfErrors, suspectsOfHang, type Hang } from "./hangs.ts";
import { linkedSuspects } from "./links.ts";
import type { Recording } from "./recorder.ts";
import { jointStory, type PatternStory } from "./rivals.ts";
import { withoutEmptyLanes } from "./roots.ts";
import { heaviest, type DataStep, type DataStory } from "../../../explain/data/story.ts";
import { areConcurrent, suspectsOf } from "./suspects.ts";
import { Teller } from "./teller.ts";
import { lastingError } from "../stuck/errors.ts";
import { followJob } from "../stuck/job.ts";
import { stuckStory } from "../stuck/story.ts";
import { unfinishedJob, type Unfinished } from "../stuck/unfinished.ts";
import { chooseMatch, type Choice } from "../values/choice.ts";
import { factsOf, subjectsOf } from "../values/compare.ts";
import { isReceive } from "../../../wire/operation.ts";
import type { Match } from "./patterns/match.ts";

const MAX_STEPS = 30;
const MAX_REPEATS = 2;

/** Undefined if no request, value or experiment links any step to the failure. Without `rerun`, no pattern is named. */
export function storyOf(recording: Recording, failure: FailedAssertion, rerun?: Rerun): DataStory | undefined {
  const focus = new Focus(recording, failure);
  const faultFree = faultFreeOnce(recording, rerun);
  const choice = chooseMatch(focus, rerun, () => faultFree().passed);
  const story = storyOfChoice(choice, focus, faultFree, rerun);
  const differences = factsOf(choice.wrong);
  return story && { ...story, ...(differences.length > 0 && { differences }) };
}

/** If the message has no id and no pattern is named, the wrong values select the steps. */
function refocused(focus: Focus, { finding, wrong }: Choice): Focus {
  const ids = subjectsOf(wrong);
  const isNeeded = finding?.experiment === undefined && focus.subjects.length === 0 && ids.length > 0;
  return isNeeded ? new Focus(focus.recording, focus.failure, ids) : focus;
}

/** For two patterns that both fit: one story with the steps of both. */
function storyOfRivals(first: Match, second: Match, focus: Focus): DataStory | undefined {
  const [firstStory, secondStory] = [first, second].map((match): PatternStory | undefined => {
    // `true` narrows the suspects to the match's own work.
    const teller = new Teller(focus, suspectsOf(focus, match, true), match.name);
    const story = buildStory(teller, focus);
    return story && { pattern: match.name, story, works: teller.works };
  });
  return firstStory && secondStory && jointStory([firstStory, secondStory]);
}

/**
 * Decides between the story of the chosen match and that of a job that never finished. An unfinished job is looked for
 * if there is neither a pattern nor a hang, or if the pattern is a repeat or a partial write (see `concernsJob`).
 */
function storyOfChoice(
  choice: Choice,
  originalFocus: Focus,
  faultFree: FaultFree,
  rerun?: Rerun,
): DataStory | undefined {
  const { finding, rival, wrong } = choice;
  const { recording } = originalFocus;
  if (finding !== undefined && rival !== undefined) return storyOfRivals(finding.match, rival, originalFocus);

  const focus = refocused(originalFocus, choice);
  // Undefined unless an experiment supports the match.
  const pattern = finding?.experiment && finding.match.name;
  const isRepeat = pattern === "duplicate" || pattern === "retry";
  const mayBeStuck = pattern === undefined ? hangOf(focus) === undefined : isRepeat || pattern === "partial-write";

  // `wrong` has the values that differ from a passing rerun. A job that never finished cannot explain an extra or a
  // repeated value, so in that case their ids are not used to look for one.
  const hasSurplus = wrong.some(({ fact }) => fact.type === "extra" || fact.type === "repeated");
  const jobFocus = hasSurplus ? originalFocus : focus;
  const unfinished = mayBeStuck ? unfinishedJob(jobFocus, () => faultFree().passed) : undefined;
  // If the test fails the same way without faults, the job's story would blame faults that make no difference.
  const job = unfinished && faultFree().outcome !== "same" ? unfinished : undefined;
  if (job) {
    const keepsPattern = pattern && concernsJob(finding.match, job, focus);
    // `lastingError` is an error that keeps failing the test's calls. With `true`, any request that used to work
    // counts.
    if (!keepsPattern) return stuckStory(focus, job, lastingError(focus, true));
  }

  const story = storyFrom(focus, finding, rerun);
  if (story === undefined) return undefined;
  if (job && !isRepeat) return { ...story, job: followJob(job, focus).facts };
  if (story.experiment !== undefined) return story;

  const error = story.hang === undefined ? lastingError(focus, false) : undefined;
  return withoutBystanders({ ...(error && { lastingError: error.facts }), ...story }, recording, faultFree);
}

/**
 * Whether the pattern is still worth naming, given an unfinished job. Postponing a fault also lets stuck work finish,
 * so that experiment alone does not support a repeat or a partial write.
 *
 * `job.missing` is the write that the job never made. A repeat is named only if the assertion did not read that write's
 * data. A partial write is named if the assertion read the lost step's data, or if its first write was not a job's.
 */
function concernsJob({ name, roles, missing }: Match, job: Unfinished, focus: Focus): boolean {
  if (name !== "partial-write") return !focus.writes(job.missing);

  const lostStep = roles.failed ?? missing;
  if (lostStep === undefined || isReceive(lostStep)) return false;
  return focus.writes(lostStep) || roles.write?.work.kind !== "job";
}

/** The outcome of a rerun without faults, and its recording if it passed. */
type FaultFree = () => { readonly outcome: ReturnType<Rerun>; readonly passed?: Recording | undefined };

/** The rerun without faults, which is made when it is first needed. */
function faultFreeOnce({ faults }: Recording, rerun: Rerun | undefined): FaultFree {
  let cached: ReturnType<FaultFree> | undefined;
  return () => {
    if (rerun === undefined || faults.every(({ fault }) => fault < 0)) return { outcome: "unknown" };
    if (cached !== undefined) return cached;

    let recorded: Recording | undefined;
    const onRecorded = (recording: Recording): void => {
      recorded = recording;
    };
    const outcome = rerun({ delayNs: 0, isFaultFree: true, onRecorded });
    cached = { outcome, passed: outcome === "passed" ? recorded : undefined };
    return cached;
  };
}

/** Hides the injected faults if the test fails with the same message without them. A program's own crash stays. */
function withoutBystanders(story: DataStory, { faults }: Recording, faultFree: FaultFree): DataStory {
  const isInjected = ({ type, event }: DataStep): boolean =>
    type === "fault" && faults.some(({ fault, from }) => fault >= 0 && from.event === event);
  if (!story.steps.some(isInjected) || faultFree().outcome !== "same") return story;
  return { ...story, steps: story.steps.filter((step) => !isInjected(step)) };
}

/** The story of a match. Without a named pattern it may be that of a hang, or of the likeliest writers. */
export function storyFrom(focus: Focus, finding: Finding | undefined, rerun?: Rerun): DataStory | undefined {
  const pattern = finding?.experiment && finding.match.name;
  const hang = pattern === undefined ? hangOf(focus) : undefined;
  // If the test's request is the only one that hangs, other requests' data may say why.
  if (hang !== undefined && hang.requests.length !== 1) return storyOfHang(hang, focus);

  const isNarrow = pattern !== undefined || finding?.repeats !== undefined;
  const suspects = suspectsOf(focus, finding?.match, isNarrow);
  const teller = new Teller(focus, suspects, pattern);
  const story = buildStory(teller, focus, hang);
  const { experiment, repeats } = finding ?? {};
  if (story && pattern && experiment) return { pattern, experiment, ...story };

  const shouldTestOverlap = story && rerun && finding === undefined;
  const tested = shouldTestOverlap ? withOverlap(story, teller.works, focus, rerun) : story;

  // Without other evidence, the suspects must be linked to the failure by their data.
  const evidence = tested?.experiment ?? hang ?? repeats;
  const linked = evidence ? suspects : linkedSuspects(suspects, focus);
  if (linked === undefined) return undefined;
  const shown = linked === suspects ? tested : buildStory(new Teller(focus, linked), focus);
  return shown && withoutEmptyLanes({ ...shown, ...(repeats && { repeats }) });
}

/** Reruns with the first two overlapping requests in sequence. If the failure needs the overlap, marks their lanes. */
function withOverlap(story: DataStory, works: readonly Work[], focus: Focus, rerun: Rerun): DataStory {
  const requests = works.filter(
    ({ kind }, index) => kind === "request" && story.steps.some(({ lane }) => lane === index),
  );
  // Two requests that serve the same call of the test, or the same job, do not count as a race.
  const areRivals = (a: Work, b: Work): boolean => areConcurrent(a, b) && ancestryOf(a).at(-1) !== ancestryOf(b).at(-1);
  const [pair] = requests.flatMap((earlier, index) => {
    const rivals = requests.slice(index + 1).filter((later) => areRivals(earlier, later));
    return rivals.map((later) => [earlier, later]);
  });
  if (pair === undefined) return story;

  const experiment = testOverlap(pair, focus, rerun);
  if (experiment === undefined) return story;

  const isRacing = (lane: number): boolean => pair.includes(works[lane] as Work);
  return {
    ...story,
    experiment,
    lanes: story.lanes.map((lane, index) => ({ ...lane, ...(isRacing(index) && { isRacing: true }) })),
  };
}

function storyOfHang(hang: Hang, focus: Focus): DataStory | undefined {
  const story = buildStory(new Teller(focus, suspectsOfHang(hang, focus)), focus, hang);
  if (story === undefined) return undefined;
  if (story.hang === undefined || story.lanes.length > 0) return withoutEmptyLanes(story);

  // A process that has done nothing since its start still needs a column.
  const steps = story.steps.map((step) => (step.type === "stuck" ? { ...step, lane: 0 } : step));
  return { ...story, steps, lanes: [{ kind: "job", node: story.hang.node }] };
}

/** For calls that stopped succeeding, with no assertion to go by. `errorsFromNs` is when they began to fail. */
export function storyOfStall(recording: Recording, endNs: number, errorsFromNs?: number): DataStory | undefined {
  const focus = new Focus(recording, { name: "", node: "", atNs: endNs, message: "" });
  const hang = hangOf(focus);
  if (hang !== undefined) return storyOfHang(hang, focus);
  if (errorsFromNs === undefined) return undefined;

  const error = lastingError(focus, true);
  // If a service makes up the error itself, its own steps say more than the test's requests.
  if (error?.steps.some(({ handler }) => handler === undefined)) return stuckStory(focus, undefined, error);

  const story = buildStory(new Teller(focus, suspectsOfErrors(errorsFromNs, focus)), focus);
  return story && { ...(error && { lastingError: error.facts }), ...story };
}

/** Keeps each step `MAX_REPEATS` times in a lane. A request that hangs may be in a loop, whose first rounds suffice. */
function withoutRepeats(steps: readonly DataStep[]): DataStep[] {
  const counts = new Map<string, number>();
  return steps.filter((step) => {
    const key = `${step.lane} ${"text" in step ? step.text : step.type}`;
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return count <= MAX_REPEATS;
  });
}

/**
 * Orders steps by time, and those of one instant by what is known about their causal order. Each tie-breaker returns 0
 * if it does not apply.
 */
function compareSteps(a: DataStep, b: DataStep): number {
  return a.timeNs - b.timeNs || blockedReadsLast(a, b) || byMark(a, b) || a.event - b.event || orderOf(a) - orderOf(b);
}

/** Redis replies to a blocked read just before it replies to the write that ended the wait. */
function blockedReadsLast(a: DataStep, b: DataStep): number {
  const shareServer = "server" in a && "server" in b && a.server === b.server;
  if (!shareServer || a.lane === b.lane) return 0;
  return Number(isBlockingRead(a)) - Number(isBlockingRead(b));
}

/** Such as `BLPOP`, `BRPOP`, `BZPOPMIN` or `XREAD BLOCK 1000`. */
const isBlockingRead = (step: DataStep): boolean =>
  step.type === "exchange" && step.protocol === "redis" && /^B[LRZ]|\bBLOCK \d/.test(step.text);

/** Orders a wait and another step of the same real program. A `mark` records a system call, and `index` its order. */
function byMark(a: DataStep, b: DataStep): number {
  if (!a.mark || a.mark.node !== b.mark?.node) return 0;
  return a.type === "wait" || b.type === "wait" ? a.mark.index - b.mark.index : 0;
}

/** Orders the steps of one event. A real program's file operation has the id of the last event before it. */
function orderOf(step: DataStep): number {
  if (step.type === "exchange") return step.order;
  return step.type === "response" && step.mark ? -1 : Number.MAX_SAFE_INTEGER;
}

/** Merges the lanes' steps with faults, errors and the assertion's reads. Undefined if the lanes have no steps. */
function buildStory(teller: Teller, focus: Focus, hang?: Hang): DataStory | undefined {
  const { failure } = focus;
  const { works } = teller;
  const stuck = hang === undefined ? [] : teller.stuckSteps(hang);
  const taken = works.flatMap((work, lane) => teller.laneSteps(work, lane));
  const laneSteps = [...(hang === undefined ? taken : withoutRepeats(taken)), ...stuck];
  const shownSteps = laneSteps.filter(({ weight, timeNs }) => weight > 0 && timeNs <= failure.atNs);
  if (shownSteps.length === 0) return undefined;

  const steps = [
    ...shownSteps,
    ...teller.faultSteps(),
    ...teller.leaderSteps(),
    ...teller.errorSteps(),
    ...teller.missingSteps(shownSteps),
    ...teller.readSteps(),
  ];
  steps.sort(compareSteps);

  const lanes = works.map((work) => teller.laneOf(work));
  const story = { items: focus.namedItems.slice(0, 4), lanes, steps: heaviest(steps, MAX_STEPS) };
  if (hang === undefined || stuck.length === 0) return story;
  return { ...story, hang: { ...hang, node: teller.name(hang.node), requests: hang.requests.length } };
}
