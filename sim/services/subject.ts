/**
 * Connects services to the generic code for runs, hunts and shrinking. That code calls a `Subject` for whatever depends
 * on the kind of system under test, and `servicesSubject` is the one for scenarios with services. A campaign is a
 * series of runs, such as a hunt.
 *
 * When a run ends, `ServicesFacts` collects what was observed, and `Judge.judge` turns that into results without
 * another run. `review` then calls `Judge.control` and `Judge.explain`, which repeat the run with changes, for example
 * without faults, to confirm a result and find its cause. `Run.finish`, which ends a rerun, omits that step.
 */
import type { Outcome, CampaignPlan } from "../campaign/jobs/job.ts";
import type { Subject } from "../campaign/subject.ts";
import { wordsOfMessage } from "../explain/free-text.ts";
import { appliesTo, remark, type Remark } from "../explain/remarks/remark.ts";
import type { RunResult } from "../result/result.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { DEFECTS } from "../scenario/services/config.ts";
import { secretValuesOf } from "../scenario/services/secrets.ts";
import { servicesProposer } from "./hunt/additional/job.ts";
import { Profiler } from "./hunt/additional/profile.ts";
import { searchFaults } from "./hunt/search.ts";
import { statementsCovered } from "./hunt/statements.ts";
import { targetsCovered } from "./hunt/targets.ts";
import { servicesShrinking } from "./shrink/services.ts";
import { findingsOf } from "./verdict/findings.ts";
import { checksOnlyHistory, checksOnlyTest, ServicesJudge } from "./verdict/judge.ts";
import { whyMissed } from "./verdict/store.ts";
import { hasRealPrograms } from "../scenario/services/real-programs.ts";

declare module "../campaign/jobs/job.ts" {
  interface CampaignPlan {
    /** Set if the services have a cluster, whose faults are generated from each run's seed. */
    readonly cluster?: Parameters<typeof searchFaults>[1];
    /** Set if the hunt chooses the faults. */
    readonly search?: Parameters<typeof searchFaults>[0];
  }
}

/**
 * The expectations that are unknown if a process, a health check, a job or the test's `setup` did not start or
 * finish.
 */
const STARTUP = ["startup", "health", "jobs", "setup"];

/**
 * The remarks (warnings and notes for the report) that a campaign keeps from one run.
 *
 * A scenario that runs as written keeps every remark but its summary. Two kinds of run keep only the remarks about harm
 * and those that apply to generated runs, because a random fault without effect is not worth a remark:
 *
 * - a run to which the hunt added faults;
 * - a run of a scenario with random faults, in which no fault took effect.
 */
function remarksOf(result: RunResult, { world, random }: Scenario, plan?: CampaignPlan): Remark[] {
  // Faults that are listed beyond the scenario's own were added by the hunt.
  const listedCount = world.faults.filter((_, at) => random?.isGenerated[at] !== true).length;
  const hasFaultsFromHunt = plan?.search ? listedCount > plan.search.ownFaults.length : plan?.cluster !== undefined;
  const hasEffectiveFault = (): boolean => result.faults.some(({ did: tookEffect }) => tookEffect);
  const keepsEveryRemark = !hasFaultsFromHunt && (random === undefined || hasEffectiveFault());

  const others = (result.remarks ?? []).filter((entry) => {
    // Summary remarks are for one run's report. A campaign counts the findings below.
    if (entry.kind === "services.summary") return false;
    return keepsEveryRemark || entry.severity === "harm" || appliesTo("generated", entry);
  });
  return [...findingsOf(result.services!).map(({ key, text }) => remark("services.warning", key, text)), ...others];
}

/** What a campaign keeps of one run: what was checked, which faults and statements were covered, and counts. */
function outcomeOf(result: RunResult, scenario: Scenario): Partial<Outcome> {
  const { verdict, expectations, faults, metrics, recoveryCalls, services } = result as Required<RunResult>;
  const { assertions, faultsDuringCalls, namedAssertions, statements = [] } = services;
  // A call of `client` that throws may never have reached a service.
  const calls = { invoked: metrics["operations.invoked"] ?? 0, answered: metrics["operations.ok"] ?? 0 };
  const hasNotStarted = expectations.some(({ verdict: found, name }) => found === "unknown" && STARTUP.includes(name));

  return {
    // A test's exports, and with them what is checked, are known only once it has run.
    checked: expectations.filter((expectation) => expectation.verdict !== "unknown").map(({ name }) => name),
    covered: [...targetsCovered(faults, scenario.deployment?.services), ...statementsCovered(statements)],
    operations: { ...calls, assertions, faultsDuringCalls, ...(recoveryCalls && { recoveryCalls }) },
    ...(verdict === "pass" && services.failedRestarts && { hasFailedRestart: true }),
    ...(services.actions && { actions: services.actions }),
    ...(namedAssertions !== undefined && { assertions: namedAssertions }),
    ...(verdict === "unknown" && !result.interrupted && hasNotStarted && { hasNotStarted }),
  };
}

export const servicesSubject: Subject = {
  running: {
    // A hunt's runs compute their digest too, so that repeating a failure can show that it is deterministic.
    keepsDigest: true,
    isNative: hasRealPrograms,
    // What a report's facts can rest on: the clients' history at most, and never the replicas' states.
    factBasis: ({ deployment }) => (deployment?.cluster?.hasOperations === true ? "history" : "none"),
    // Explains why a fault on `leader` affected no instance.
    whyMissed,
    secretsOf: secretValuesOf,
    judge: (...given) => new ServicesJudge(...given),
  },
  hunting: {
    // The seeds that test whether a failure needs its faults. They are few, as real programs are slow.
    faultFreeSeeds: 3,
    keptMetrics: ["writes.lost", DEFECTS],
    faultsFor: ({ search, cluster }, seed) => searchFaults(search, cluster, seed),
    // A lean run observes less than one that is to be reported.
    isSameWhenLean: (scenario) => !checksOnlyTest(scenario) && !checksOnlyHistory(scenario),
    busyNodeOf: ({ services }) => services?.busyInstance,
    delayNsOf: ({ services }) => services?.delayNs,
    // The words of the test's error message, which shrinking tries to preserve.
    wordsOfFailure({ services }, name) {
      const thrown = services?.failures.find((failure) => failure.name === name);
      return thrown === undefined ? {} : { words: wordsOfMessage(thrown.message) };
    },
    profiler: (scenario) => new Profiler(scenario),
    proposer: servicesProposer,
    proposerFields: ["profile", "hasFailedRestart"],
    outcomeOf,
    remarksOf,
  },
  shrinking: servicesShrinking,
};
