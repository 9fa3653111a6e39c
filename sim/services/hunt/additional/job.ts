/**
 * Some seeds have an additional run: with an outage that outlasts a timer, with a fault in a late recovery, or with
 * resets at a `reliable` service. The choice depends only on the seed and its usual run, so it is the same in every
 * worker and shard.
 *
 * `additionalRun` is called with the result of the seed's usual run. If that passed and the budget allows it, it
 * chooses faults from that run's profile, proposes them, and confirms any failure.
 */
import { withGaps } from "../../../campaign/checks/account.ts";
import type { Result } from "../../../campaign/jobs/branches.ts";
import type { CampaignPlan } from "../../../campaign/jobs/job.ts";
import { ifValid, isUnrestricted } from "../../../campaign/long-faults/scenarios.ts";
import { faultsOf, readData, writeData } from "../../../campaign/shrink/data.ts";
import { hasOtherMessage } from "../../../campaign/shrink/message.ts";
import { NOTHING, type SeedContext } from "../../../campaign/jobs/outcome.ts";
import { scenarioOf } from "../../../campaign/jobs/scenario.ts";
import type { Effort, Proposal, Proposals, Proposer, Turn } from "../../../campaign/search/proposer.ts";
import { time } from "../../../campaign/swarm/data.ts";
import { NS_PER_MS, seconds } from "../../../kernel/time.ts";
import { load } from "../../../scenario/load.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { ABOUT_STATE } from "../../../scenario/services/state.ts";
import { searchPlan, stageOf } from "../search.ts";
import { chooseFaults, MAX_TIMER_NS, type AddedFaults } from "./faults.ts";
import { canRest, checksFor, lengthened, timesOf } from "./lengthen.ts";
import type { RunProfile } from "./profile.ts";
import { failedRestart } from "./restarts.ts";

/** The events of additional runs, for each event of the usual runs. At 0.5 they would be a third of the hunt. */
const BUDGET = 0.38;
/** Loading a scenario and starting its services cost at least as much as this many events. */
const SETUP_EVENTS = 2_000;
/** A run is aborted at so many times its estimated events. */
const MAX_OVERRUN = 10;
/**
 * The fractional parts of its multiples spread more evenly than random numbers, so a short hunt keeps the budget too.
 */
const GOLDEN_RATIO = 0.618_033_988_75;
/**
 * The least time that is added to confirm a failure. `fetch` and Redis give up on a dead connection after 5
 * minutes.
 */
const CONFIRMATION_MS = 400_000;
/** More time cannot undo these failures. */
const IMMEDIATE: readonly string[] = ["client", "always", ...ABOUT_STATE];

/** The scenario's key that rules out additional runs, if it has one. `luck` is the key for reseeding. */
export function restrictionIn({ text }: CampaignPlan): string | undefined {
  const data = readData(text);
  if (faultsOf(data).some((fault) => "random" in fault && !isUnrestricted(fault))) return "random";
  return ["stop", "luck", "schedule", "timing", "alerts", "slo"].find((key) => key in data);
}

/** What the additional run will cost: the usual run's events, plus those of the added idle time. */
function estimatedEvents(usual: Result, { scenario, idleEventsPerSecond }: RunProfile, added: AddedFaults): number {
  const { workload, duration } = scenario.world;
  const { untilNs, settledNs, durationNs } = timesOf(scenario, added);
  const runsToEnd = usual.virtualNs >= duration || workload.final !== undefined;
  const addedNs = runsToEnd ? durationNs - duration : settledNs - workload.until;

  // A call may start a program, which takes long and has few events. So if the workload cannot pause during the outage
  // (`canRest`), the whole cost grows with the workload's length.
  const callsFactor = canRest(workload) ? 1 : untilNs / workload.until;
  return callsFactor * (SETUP_EVENTS + usual.events) + (idleEventsPerSecond * addedNs) / seconds(1);
}

/** Runs `base` with the added faults. Undefined if that is rejected, or reaches something that is not simulated. */
function* runWith(
  { plan, protocols }: SeedContext,
  base: Scenario,
  added: AddedFaults,
  form: Pick<Proposal, "isFull" | "mostEvents">,
): Proposals<Result | undefined> {
  const text = writeData(lengthened(base, added));
  const scenario = () => ifValid(() => load({ text, file: plan.file, protocols }));
  const run = yield { ...form, scenario, ignoresErrors: true };
  return run && withGaps(run, checksFor(base, added).gaps);
}

/**
 * Returns the result that counts for the failure `found`. It is a failure only if much more time does not end it,
 * and if the longer run alone, with no fault but a `heal`, does not cause it.
 */
function* confirmed(
  seed: SeedContext,
  base: Scenario,
  added: AddedFaults,
  found: Result,
): Proposals<Result | undefined> {
  const first = found.failures[0]!;

  const timersMs = found.profile!.timers.map(({ delayNs }) => (delayNs > MAX_TIMER_NS ? 0 : delayNs / NS_PER_MS));
  const { settledNs, durationNs } = timesOf(base, added);
  const moreMs = Math.max(CONFIRMATION_MS, 2 * Math.max(...timersMs));
  const prolonged = { ...added, recoveryMs: Math.ceil((durationNs - settledNs) / NS_PER_MS + moreMs) };
  const prolongedResult = IMMEDIATE.includes(first.name) ? found : yield* runWith(seed, base, prolonged, {});
  if (prolongedResult?.kind !== "fail") return prolongedResult;

  if (added.name === "longFaults") {
    const control = yield* runWith(seed, base, { ...added, faults: [{ at: time(added.endMs), heal: "all" }] }, {});
    if (control?.kind === "fail") return { ...control, kind: "unknown" };
  }

  // Report the shorter run if it fails as the prolonged one does. `isFull` observes everything that a report needs.
  const isSame =
    prolongedResult.failures[0]!.shape === first.shape && !hasOtherMessage(prolongedResult.failures[0]!, first);
  return yield* runWith(seed, base, isSame ? added : prolonged, { isFull: true });
}

export const servicesProposer: Proposer = {
  *propose(turn) {
    const additional = turn.seed.plan.longFaults === undefined ? {} : yield* additionalRun(turn);
    return additional.counted?.run.kind === "fail" ? [additional] : [additional, yield* failedRestart(turn)];
  },
};

/**
 * Decides whether the seed gets an additional run, and proposes it. With a BUDGET of 0.38, a run that costs twice as much
 * as the usual one is taken by 19% of the seeds. No run is taken by more than 38%.
 */
function* additionalRun({ seed, ownRun: { profile, ...usual } }: Turn): Proposals<Effort> {
  const { plan, job, protocols } = seed;
  // A number from 0 to 1 that stands in for a random sample.
  const sample = (job.seed * GOLDEN_RATIO) % 1;
  if (profile === undefined || usual.kind !== "pass") return {};
  if (sample >= BUDGET || restrictionIn(plan) !== undefined) return {};

  const ownFaults = faultsOf(readData(plan.text)).filter((fault) => !("random" in fault));
  const search = plan.search ?? searchPlan(profile.scenario, { ownFaults, calmSeed: 0, startsCalm: false });
  if (search === undefined) return {};

  const added = chooseFaults(stageOf(search, `${job.seed}/campaign/additional`), profile, job.seed);
  const events = estimatedEvents(usual, profile, added);
  const relativeCost = events / (SETUP_EVENTS + usual.events);
  // The first seeds get no costly run: one that costs 5 usual runs needs a seed of at least 9.
  if (sample * relativeCost >= BUDGET || 2 * relativeCost > job.seed + 1) return {};

  // A late recovery repeats the profiled run, with its faults. The others start from the scenario's own faults.
  const base =
    added.name === "lateRecovery"
      ? profile.scenario
      : ifValid(() => scenarioOf(plan, job, protocols, [{ path: "faults", value: JSON.stringify(ownFaults) }]));
  if (base === undefined) return {};

  const found = yield* runWith(seed, base, added, { mostEvents: MAX_OVERRUN * events });
  const run = found?.kind === "fail" ? yield* confirmed(seed, base, added, found) : found;
  const { name, cause } = added;
  return { counted: { run: run ?? { ...NOTHING, kind: "error" }, as: { name, cause, sharesTimers: true } } };
}
