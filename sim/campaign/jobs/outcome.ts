/** Runs one scenario of a campaign, and reduces its result to what the campaign counts. */
import { OBSERVERS } from "../../observe/index.ts";
import { observeMetrics } from "../../observe/metrics.ts";
import type { AnyProtocol, Mutant } from "../../protocol.ts";
import type { RunResult } from "../../result/result.ts";
import { driveNow, type Guard } from "../../run/drive.ts";
import { placeOf } from "../../run/driving/whereabouts.ts";
import { review, type Run, type RunOptions, type RunOutcome } from "../../run/run.ts";
import { isProgram } from "../../runtime/program.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { Registry } from "../../scenario/load.ts";
import { huntChecksWork } from "../../scenario/protocol/added-guarantees.ts";
import type { Diagnostic } from "../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Recipes } from "../arbitraries/recipes.ts";
import { ConsumerWaits } from "../assess/consumers.ts";
import { effectOf } from "../assess/effect.ts";
import { endOnceRecovered } from "../assess/recovered.ts";
import { expectationName } from "../audit/audit.ts";
import { watchMutant } from "../audit/deeds.ts";
import { watchRules } from "../audit/rules.ts";
import { gapsOfRun } from "../checks/account.ts";
import { judgeQuestionRun } from "../checks/question.ts";
import { madeChecks } from "../checks/written.ts";
import { Coverage } from "../coverage/coverage.ts";
import { namedKeys } from "../coverage/covered.ts";
import { hadOnlyFixedFaults } from "../fixed-faults.ts";
import { judgeWritten, planFor } from "../hunt/as-written.ts";
import { TimerWatch, type Watched } from "../long-faults/timers.ts";
import { huntingOf } from "../subject.ts";
import type { Generation } from "../swarm/generate.ts";
import { statedIn } from "../swarm/plan.ts";
import { hasReadClock } from "../swarm/profile.ts";
import { usageOf } from "../swarm/untested.ts";
import { collect } from "../sweep/collect.ts";
import { metricOf } from "../sweep/names.ts";
import type { RunProgress } from "./executor.ts";
import { gradedOutages, verdictInCampaign } from "./graded-outages.ts";
import type { CampaignPlan, Job, Outcome } from "./job.ts";
import { countedRemarks } from "./remarks.ts";
import { isCutOff, judgeRun } from "./verdict.ts";

/** What a job needs besides its plan. Unlike the plan, it is not sent to workers or written to a journal. */
export interface Means {
  readonly protocols: Registry;
  readonly guard?: Guard | undefined;
  /** The CPU time that a hundred thousand steps of a run may take. Default: no limit. */
  readonly patienceMs?: number | undefined;
  /** True: the outcome does not say which rules were called, which saves time. */
  readonly skipsRules?: boolean;
  /** True: the protocol comes from a user's test, so a job throws its errors and freezes messages. */
  readonly isTest?: boolean;
  /** Set in a property, whose seeds choose among the test's cluster sizes and options. */
  readonly recipes?: Recipes | undefined;
  /** Called now and then during a run. */
  readonly onProgress?: ((progress: RunProgress) => void) | undefined;
  /** The place in the user's module that caused an error, if it has one. */
  readonly locate?: ((error: unknown) => readonly Diagnostic[] | undefined) | undefined;
}

/** All that the work for one seed needs. */
export interface SeedContext extends Means {
  readonly plan: CampaignPlan;
  readonly job: Job;
}

/** A run's outcome, with what the proposers need. Those further fields are not stored. */
export interface RunSummary extends Omit<Outcome, "index" | "seed"> {
  /** The run's scenario, and the timers that it set and fired. */
  readonly watched?: Watched | undefined;
  /** The invariants that were first violated at the run's last instant. */
  readonly violatedAtEnd?: readonly string[] | undefined;
  /** Set if the protocol serves only after a long timer: the change that puts a run on that timescale. */
  readonly slowStart?: Partial<Generation> | undefined;
}

/** The outcome of no run. */
export const NOTHING: RunSummary = {
  kind: "pass",
  digest: "",
  events: 0,
  virtualNs: 0,
  failures: [],
  faults: {},
  covered: [],
  metrics: {},
};

/** The outcome of a job whose run left nothing to check. */
export function withoutResult(
  { index, seed }: Job,
  known: Pick<Outcome, "kind" | "message" | "hang" | "diagnostics">,
): Outcome {
  return { index, seed, ...NOTHING, ...known };
}

export const FULL_RUN: RunOptions = { purpose: "measurement" };

/** A user's module is always frozen: it may modify a sent message on a path that only one run reaches. */
export const leanOptions = ({ plan, isTest = false }: SeedContext): RunOptions => ({
  purpose: "search",
  strict: isTest || (plan.module ?? plan.invariants) !== undefined,
  isSearching: true,
});

export function runScenario(seed: SeedContext, scenario: Scenario, options: RunOptions): RunSummary {
  const { plan, job } = seed;
  const hunting = huntingOf(scenario.protocol);

  const coverage = new Coverage(scenario.world.nodes.length, isProgram(scenario.protocol.client));
  const timers = plan.measure === undefined && hunting.isAccounted ? new TimerWatch(plan, scenario) : undefined;
  const needsProfile = plan.longFaults !== undefined && !job.isAsWritten && !job.recorded;
  const profiler = needsProfile ? hunting.profiler?.(scenario) : undefined;
  const sinks = plan.assesses ? [new ConsumerWaits(scenario)] : [coverage, timers, profiler].filter((sink) => !!sink);

  const protocol = seed.skipsRules ? scenario.protocol : watchedProtocol(scenario, seed.protocols, coverage);
  const { run, whereabouts } = drive(seed, { ...scenario, protocol }, { ...options, sinks });
  const reviewed = review(run);
  const finished = plan.question ? judgeQuestionRun(plan.question, job, reviewed) : reviewed;

  const { result } = finished;
  const verdict = verdictFields(scenario, result, whereabouts.busiest, run);
  const { covered = [], ...ofSubject } = hunting.outcomeOf?.(result, scenario) ?? {};
  const isJudgedAsWritten = job.isAsWritten && plan.written && !isCutOff(result);
  return {
    ...verdict,
    ...coverageFields(run, result, coverage, covered),
    ...figureFields(seed, run, finished),
    ...checkFields(seed, run, reviewed, result),
    ...(timers && { ...timers.reach(result), watched: timers.watched(hasReadClock(run)) }),
    violatedAtEnd: result.violations.flatMap(({ invariant, atNs }) => (atNs < result.virtualTimeNs ? [] : invariant)),
    ...ofSubject,
    ...profiler?.finish(run, result),
    ...(isJudgedAsWritten && judgeWritten(plan.written!, scenario, result, verdict.failures)),
  };
}

/** Counts the rules that the protocol calls, and where a mutant's code takes effect. */
function watchedProtocol({ protocol, protocolName, mutant }: Scenario, registry: Registry, coverage: Coverage) {
  const correct = registry[protocolName];
  const injected = mutant === undefined ? undefined : (correct?.mutants?.[mutant] as Mutant | undefined);
  const watched: AnyProtocol =
    correct && injected ? watchMutant(protocol, correct, injected, () => coverage.act()) : protocol;
  return watchRules(watched, (rule) => coverage.call(rule));
}

function drive({ plan, job, guard, patienceMs, onProgress }: SeedContext, scenario: Scenario, given: RunOptions) {
  const measure = plan.measure?.concat(plan.alsoMeasure ?? []);
  const options = {
    ...given,
    poolsEvidence: measure === undefined,
    isGenerated: planFor(plan, job).swarm !== undefined,
    testsSurvival: plan.testsSurvival,
    budget: plan.budget,
    measure: measure?.map(metricOf),
    returnsHistory: measure?.some((name) => name === "writes.lost" || name === "writes.discarded") === true,
    levels: measure?.filter(isLevel),
    measuresConvergence: measure?.some((name) => name.startsWith("convergence.time")),
  };
  const limits = { mostSteps: plan.mostEvents, guard, patienceMs, cutoff: plan.assesses && endOnceRecovered(scenario) };

  const report = ({ virtualTimeNs, world }: Run): void =>
    onProgress?.({ virtualNs: virtualTimeNs, hasStarted: world.supervisor.hasStarted });
  const driven = driveNow(scenario, OBSERVERS, options, limits, report);
  report(driven.run);
  return driven;
}

type Busiest = ReturnType<typeof driveNow>["whereabouts"]["busiest"];

/** How the run ended, and why it has no verdict if it has none. */
function verdictFields({ protocol }: Scenario, result: RunResult, busiest: Busiest, { world }: Run) {
  const { kind, failures } = judgeRun(result, protocol);
  const { digest, outputDigest, events, virtualTimeNs: virtualNs } = result;
  const fields = { kind, digest, events, virtualNs, failures, ...(failures[0] && outputDigest && { outputDigest }) };

  if (!isCutOff(result)) {
    if (verdictInCampaign(result) !== "unknown") return fields;

    const undecided = result.expectations.filter(({ verdict }) => verdict === "unknown");
    return { ...fields, message: undecided.map(({ name, detail }) => `${name}: ${detail}`).join(" ") };
  }

  const busyNode = huntingOf(protocol).busyNodeOf?.(result) ?? "";
  if (kind === "unknown") return { ...fields, message: `${result.givenUp}.`, hang: busyNode };

  const message = `still running ${placeOf(events, virtualNs)}${busiest.clause((node) => world.nameOf(node))}`;
  return { ...fields, message, hang: busiest.names.join() };
}

/** The faults, code paths and features that the run exercised. */
function coverageFields({ scenario, options }: Run, result: RunResult, coverage: Coverage, more: readonly string[]) {
  const reached = (result.sometimes ?? []).flatMap(({ name, reached: isReached }) => (isReached ? name : []));
  const usage = options.isGenerated ? usageOf(scenario) : [];
  const delayNs = huntingOf(scenario.protocol).delayNsOf?.(result);
  return {
    faults: coverage.faults,
    covered: [...coverage.covered, ...more, ...usage, ...namedKeys("reached", reached)].sort(),
    ...(hadOnlyFixedFaults(scenario, result.faults, delayNs) && { onlyFixedFaults: true as const }),
    ...(scenario.mutant !== undefined && { acted: coverage.acted }),
  };
}

/** The run's metrics, and its counts of operations and outages. */
function figureFields({ plan, job }: SeedContext, run: Run, finished: RunOutcome) {
  const { result } = finished;
  const invoked = result.metrics["operations.invoked"] ?? 0;
  const operations = { invoked, answered: invoked - (result.metrics["operations.info"] ?? 0) };
  const outages = gradedOutages(result);
  const counts = { operations, ...(run.options.isGenerated && operationsByKind(run)), ...(outages && { outages }) };
  if (isCutOff(result)) return { ...counts, metrics: {} };

  const hasScript = run.scenario.world.workload.script !== undefined;
  const effect = plan.assesses && { effect: effectOf(run, result) };
  return { ...collect(plan, job, finished, hasScript), ...effect, ...counts };
}

function operationsByKind(run: Run): Pick<Outcome, "operationsByKind"> {
  const tallies = [...run.observer(observeMetrics).fold.tallies];
  const byKind = tallies.map(([f, { invoked, completed }]) => [f, { invoked, answered: completed }]);
  return { operationsByKind: Object.fromEntries(byKind) };
}

/** The run's entries for the ledger: the checks that it made, and those that it dropped or relaxed. */
function checkFields({ plan, job }: SeedContext, run: Run, reviewed: RunOutcome, result: RunResult) {
  const { scenario } = run;
  const { swarm, dropped = [] } = planFor(plan, job);

  const names = swarm ? scenario.expect.map(expectationName) : result.expectations.map(({ name }) => name);
  const made = madeChecks(names, scenario, { dropped });

  // A generated run does not count its unfinished work if the user turned that check off.
  const { unfinished, ownInvariants } = result;
  const checksWork = plan.swarm !== undefined && huntChecksWork(statedIn(plan));
  const ignoresWork = unfinished !== undefined && swarm !== undefined && !checksWork;
  const ofWork = ignoresWork ? [{ name: "unfinished work", reason: "expect" } as const] : [];
  const checkGaps = gapsOfRun(run, reviewed, [...dropped, ...ofWork]);

  const remarks = countedRemarks(plan, job, scenario, result);
  return {
    checked: isCutOff(result) ? made.filter((name) => name === "invariants") : made,
    ...(checkGaps.length > 0 && { checkGaps }),
    ...(ownInvariants && { ownInvariants }),
    ...(checksWork && unfinished !== undefined && { unfinished }),
    ...(remarks.length > 0 && { remarks }),
  };
}
