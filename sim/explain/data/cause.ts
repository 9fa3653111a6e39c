/** Finds the story of a failure: by a pattern, by the requests that hang, or by the data that the assertion read. */
import { testMatches, type Finding, type Rerun } from "./experiments.ts";
import { Focus, type FailedAssertion } from "./focus.ts";
import { hangOf, suspectsOfErrors, suspectsOfHang, type Hang } from "./hangs.ts";
import { matchesIn } from "./patterns/index.ts";
import type { Recording } from "./recorder.ts";
import { heaviest, type DataStep, type DataStory } from "./story.ts";
import { suspectsOf } from "./suspects.ts";
import { Teller } from "./teller.ts";

const MAX_STEPS = 30;

/** Undefined if no request or job touched anything that the assertion read. Without `rerun`, no pattern is named. */
export function storyOf(recording: Recording, failure: FailedAssertion, rerun?: Rerun): DataStory | undefined {
  const focus = new Focus(recording, failure);
  return storyFrom(focus, testMatches(matchesIn(focus), focus, rerun));
}

export function storyFrom(focus: Focus, finding: Finding | undefined): DataStory | undefined {
  const pattern = finding?.experiment && finding.match.name;
  const hang = pattern === undefined ? hangOf(focus) : undefined;
  // If the test's request is the only one that hangs, other requests' data may say why.
  const isQueued = hang !== undefined && hang.requests.length > 1;
  const isNarrow = pattern !== undefined || finding?.repeats !== undefined;
  const suspects = isQueued ? suspectsOfHang(hang, focus) : suspectsOf(focus, finding?.match, isNarrow);
  const story = told(new Teller(focus, suspects, pattern), focus, hang);
  if (story === undefined || finding === undefined || isQueued) return story;
  const { experiment, repeats } = finding;
  return pattern && experiment ? { pattern, experiment, ...story } : { ...story, ...(repeats && { repeats }) };
}

/** For calls that stopped succeeding, with no assertion to go by. `errorsFromNs` is when they began to fail. */
export function storyOfStall(recording: Recording, endNs: number, errorsFromNs?: number): DataStory | undefined {
  const focus = new Focus(recording, { name: "", node: "", atNs: endNs, message: "" });
  const hang = hangOf(focus);
  if (hang !== undefined) return told(new Teller(focus, suspectsOfHang(hang, focus)), focus, hang);
  return errorsFromNs === undefined ? undefined : told(new Teller(focus, suspectsOfErrors(errorsFromNs, focus)), focus);
}

function told(teller: Teller, focus: Focus, hang?: Hang): DataStory | undefined {
  const [{ failure }, { works }] = [focus, teller];
  const stuck = hang === undefined ? [] : teller.stuckSteps(hang);
  const own = [...works.flatMap((work, lane) => teller.laneSteps(work, lane)), ...stuck].filter(
    ({ weight, timeNs }) => weight > 0 && timeNs <= failure.atNs,
  );
  if (own.length === 0) return undefined;
  const steps = [
    ...own,
    ...teller.faultSteps(),
    ...teller.leaderSteps(),
    ...teller.errorSteps(),
    ...teller.missingSteps(own),
    ...teller.readSteps(),
  ];
  // A real program's file operation has the last event before it.
  const orderOf = (step: DataStep): number =>
    step.type === "exchange" ? step.order : step.type === "response" && step.mark ? -1 : Number.MAX_SAFE_INTEGER;
  const byMark = (a: DataStep, b: DataStep): number =>
    a.mark && a.mark.node === b.mark?.node && [a.type, b.type].includes("wait") ? a.mark.index - b.mark.index : 0;
  // Redis answers a blocked read just before the write that ends its wait.
  const waited = (step: DataStep): number =>
    Number(step.type === "exchange" && step.protocol === "redis" && /^B[LRZ]|\bBLOCK \d/.test(step.text));
  const byWait = (a: DataStep, b: DataStep): number =>
    "server" in a && "server" in b && a.server === b.server && a.lane !== b.lane ? waited(a) - waited(b) : 0;
  steps.sort(
    (a, b) => a.timeNs - b.timeNs || byWait(a, b) || byMark(a, b) || a.event - b.event || orderOf(a) - orderOf(b),
  );
  const lanes = works.map((work) => teller.laneOf(work));
  const story = { items: focus.namedItems.slice(0, 4), lanes, steps: heaviest(steps, MAX_STEPS) };
  if (hang === undefined || stuck.length === 0) return story;
  const { requests, idleNs } = hang;
  return { ...story, hang: { node: teller.name(requests[0]?.node ?? 0), requests: requests.length, idleNs } };
}
