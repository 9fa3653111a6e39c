/**
 * Some seeds have an additional run: with an outage that outlasts a timer, with a fault in a late recovery, or with
 * resets at a `reliable` service. The seed and its own run decide, so the choice is the same in every worker and shard.
 */
import { withGaps } from "../../../campaign/checks/account.ts";
import type { Result } from "../../../campaign/jobs/branches.ts";
import type { CampaignPlan } from "../../../campaign/jobs/job.ts";
import { ifValid, isUnrestricted } from "../../../campaign/long-faults/scenarios.ts";
import { faultsOf, readData, writeData } from "../../../campaign/shrink/data.ts";
import { hasOtherMessage } from "../../../campaign/shrink/message.ts";
import { attempt } from "../../../campaign/search/attempt.ts";
import { fold, NOTHING } from "../../../campaign/search/fold.ts";
import type { RunForm, SearchRow, SeedRuns } from "../../../campaign/search/search.ts";
import { time } from "../../../campaign/swarm/data.ts";
import { NS_PER_MS, seconds } from "../../../kernel/time.ts";
import { load } from "../../../scenario/load.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { ABOUT_STATE } from "../../../scenario/services/state.ts";
import { searchPlan, stageOf } from "../search.ts";
import { chooseFaults, MAX_TIMER_NS, type AddedFaults } from "./faults.ts";
import { canRest, checksFor, lengthened, timesOf } from "./lengthen.ts";
import type { RunProfile } from "./profile.ts";

/** The events of these runs, for each event of the seeds' own. At 0.5 they would be a third of the hunt. */
const BUDGET = 0.38;
/** Loading a scenario and starting its services cost at least as much as this many events. */
const SETUP_EVENTS = 2_000;
/** A run is aborted at so many times its estimated events. */
const MAX_OVERRUN = 10;
/** Its multiples spread more evenly than random numbers, so that a short hunt keeps to the budget too. */
const GOLDEN_RATIO = 0.618_033_988_75;
/** Longer than the 5 minutes after which `fetch` and Redis give up on a dead connection. */
const PATIENCE_MS = 400_000;
/** More time cannot undo these failures. */
const IMMEDIATE: readonly string[] = ["client", "always", ...ABOUT_STATE];

/** The setting of the user's that rules out additional runs. */
export function restrictionIn({ text }: CampaignPlan): string | undefined {
  const data = readData(text);
  if (faultsOf(data).some((fault) => "random" in fault && !isUnrestricted(fault))) return "random";
  return ["stop", "luck", "schedule", "timing", "alerts", "slo"].find((key) => key in data);
}

function estimatedEvents(own: Result, { scenario, idleEventsPerSecond }: RunProfile, added: AddedFaults): number {
  const { workload, duration } = scenario.world;
  const { untilNs, settledNs, durationNs } = timesOf(scenario, added);
  const isToEnd = own.virtualNs >= duration || workload.final !== undefined;
  const addedNs = isToEnd ? durationNs - duration : settledNs - workload.until;
  // A call may start a program, which takes long and has few events, so the whole cost grows with the calls.
  const calls = canRest(workload) ? 1 : untilNs / workload.until;
  return calls * (SETUP_EVENTS + own.events) + (idleEventsPerSecond * addedNs) / seconds(1);
}

/** Undefined if it is rejected, or reaches something that is not simulated. The seed keeps its verdict. */
function runWith(runs: SeedRuns, base: Scenario, added: AddedFaults, form: RunForm): Result | undefined {
  const text = writeData(lengthened(base, added));
  const scenario = ifValid(() => load({ text, file: runs.plan.file, protocols: runs.protocols }));
  try {
    const outcome = attempt(runs, (isQuick) => (isQuick ? undefined : scenario), form);
    return outcome && withGaps(outcome, checksFor(base, added).gaps);
  } catch {
    return undefined;
  }
}

/** A failure counts only if much more time does not end it, and if the longer run alone does not cause it. */
function confirmed(runs: SeedRuns, base: Scenario, added: AddedFaults, found: Result): Result | undefined {
  const first = found.failures[0]!;
  const timersMs = found.profile!.timers.map(({ delayNs }) => (delayNs > MAX_TIMER_NS ? 0 : delayNs / NS_PER_MS));
  const { settledNs, durationNs } = timesOf(base, added);
  const moreMs = Math.max(PATIENCE_MS, 2 * Math.max(...timersMs));
  const patient = { ...added, recoveryMs: Math.ceil((durationNs - settledNs) / NS_PER_MS + moreMs) };
  const later = IMMEDIATE.includes(first.name) ? found : runWith(runs, base, patient, {});
  if (later?.kind !== "fail") return later;
  if (added.name === "longFaults") {
    const control = runWith(runs, base, { ...added, faults: [{ at: time(added.endMs), heal: "all" }] }, {});
    if (control?.kind === "fail") return { ...control, kind: "unknown" };
  }
  const isSame = later.failures[0]!.shape === first.shape && !hasOtherMessage(later.failures[0]!, first);
  return runWith(runs, base, isSame ? added : patient, { isFull: true });
}

function combined(own: Result, given: Result | undefined, { name, cause }: AddedFaults): Result {
  const { profile: _, ...run }: Result = given ?? { ...NOTHING, kind: "error" };
  return fold(own, run, { name, cause, sharesTimers: true });
}

export const searches: readonly SearchRow[] = [
  { name: "longFaults", search: { applies: ({ plan }) => plan.longFaults !== undefined, run: withAdditionalRun } },
];

/** A seed takes the run with the probability at which its expected cost is within the budget. */
function withAdditionalRun(runs: SeedRuns, { profile, ...own }: Result): Result {
  const { plan, job } = runs;
  const share = (job.seed * GOLDEN_RATIO) % 1;
  if (profile === undefined || own.kind !== "pass" || share >= BUDGET || restrictionIn(plan) !== undefined) return own;
  const ownFaults = faultsOf(readData(plan.text)).filter((fault) => !("random" in fault));
  const search = plan.search ?? searchPlan(profile.scenario, { ownFaults, calmSeed: 0, startsCalm: false });
  if (search === undefined) return own;
  const added = chooseFaults(stageOf(search, `${job.seed}/campaign/additional`), profile, job.seed);
  const events = estimatedEvents(own, profile, added);
  const cost = events / (SETUP_EVENTS + own.events);
  // A costly run also waits until the seeds before it have paid for it.
  if (share * cost >= BUDGET || 2 * cost > job.seed + 1) return own;
  const base =
    added.name === "lateRecovery"
      ? profile.scenario
      : ifValid(() => runs.scenarioWith([{ path: "faults", value: JSON.stringify(ownFaults) }]));
  if (base === undefined) return own;
  const found = runWith(runs, base, added, { mostEvents: MAX_OVERRUN * events });
  return combined(own, found?.kind === "fail" ? confirmed(runs, base, added, found) : found, added);
}
