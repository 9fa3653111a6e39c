/**
 * Shrinking drops every check but the one that fails. This gives the result back those that hold in its run. Without
 * `progress`, for example, a "fix" that answers no write would pass a file about a stale read.
 */
import { maxOf } from "../../data/sum.ts";
import { driveNow } from "../../run/drive.ts";
import { review } from "../../run/run.ts";
import { lastingKinds } from "../../scenario/cluster/fault-list.ts";
import { demandsHarm } from "../../scenario/outcome/harm.ts";
import { promisesIn } from "../../scenario/contract/guarantees.ts";
import type { Expectation, Scenario } from "../../scenario/scenario.ts";
import { expectationName } from "../audit/audit.ts";
import { limitsLostOrDuplicatedWork } from "../hunt/as-written.ts";
import type { Failure } from "../jobs/job.ts";
import { judgeRun } from "../jobs/verdict.ts";
import { huntingOf } from "../subject.ts";
import { unlessRejected } from "../unless-rejected.ts";
import { scenarioFrom } from "./candidate.ts";
import {
  faultsOf,
  readData,
  roundUp,
  scriptOf,
  sectionOf,
  startOf,
  timeOf,
  timeText,
  without,
  writeData,
} from "./data.ts";
import type { Fields, ScenarioData } from "./data.ts";
import { isSameFailure } from "./search.ts";
import type { ShrinkOptions, Shrunk } from "./shrink.ts";
import { OBSERVERS } from "../../observe/index.ts";

const DEFAULT_STEPS = 5_000_000;

interface CheckedRun {
  /** The names of the checks that passed. */
  readonly held: readonly string[];
  readonly failures: readonly Failure[];
}

/** `original` is the text that was shrunk. Each check costs one run, because it may add final reads. */
export async function withHeldChecks(shrunk: Shrunk, original: string, options: ShrinkOptions): Promise<Shrunk> {
  const scenario = scenarioFrom(original, options.protocols);
  if (huntingOf(scenario.protocol).isAccounted !== true) return shrunk;

  const smallest = readData(shrunk.text);
  const hasLastingFault = lastingKinds(scenarioFrom(smallest, options.protocols).world).length > 0;
  const values = {
    ...promisesIn(scenario),
    ...sectionOf(readData(original), "expect"),
  };

  let data = smallest;
  for (const check of checksToRestore(scenario, hasLastingFault)) {
    if (options.isStopped?.(0) === true) break;
    const name = expectationName(check);
    const expect: Fields = sectionOf(data, "expect");
    if (name in expect) continue;

    const roomy = check.type === "progress" ? withTimeToAnswer(data, check.within, scenario, options) : data;
    const candidate = { ...roomy, expect: { ...expect, [name]: values[name] } };
    if (holdsBesideFailure(name, candidate, options)) data = candidate;
  }
  if (data === smallest) return shrunk;

  const text = writeData(data);
  return { ...shrunk, text, outcome: await options.attempt(text) };
}

/** The original's checks and guarantees that a correct design also meets in a smaller scenario. */
function checksToRestore(scenario: Scenario, hasLastingFault: boolean): Expectation[] {
  const guarantees = (scenario.promised ?? []).map(({ expectation }) => expectation);
  return [...scenario.expect, ...guarantees].filter((check) => {
    if (check.type === "invariants" || demandsHarm(check)) return false;
    if (check.type === "consistency") return true;
    // Under a fault that never ends, the right fix may be to stop answering.
    if (hasLastingFault) return false;
    // Any other limit, such as one on latency, was written for the original's workload.
    return (
      check.type !== "metric" || check.metric === "writes.lost" || limitsLostOrDuplicatedWork(check.metric, scenario)
    );
  });
}

/**
 * Lengthens a script's run, so that the deadline of `progress` passes after its last operation and its last fault. It
 * gets no longer than the original.
 */
function withTimeToAnswer(
  data: ScenarioData,
  withinNs: number,
  original: Scenario,
  { protocols }: ShrinkOptions,
): ScenarioData {
  const script = scriptOf(data);
  if (script === undefined) return data;

  const { duration, workload } = scenarioFrom(data, protocols).world;
  const faultEndsNs = faultsOf(data).map((fault) => startOf(fault) + (timeOf(fault["for"]) ?? 0));
  const lastNs = Math.max(0, ...faultEndsNs, maxOf(script, startOf));
  const deadlineNs = roundUp(lastNs + withinNs);
  const addedNs = Math.min(deadlineNs - workload.until, original.world.duration - duration);
  if (addedNs <= 0) return data;

  const longer = { ...data, duration: timeText(duration + addedNs) };
  if (data.workload?.["until"] === undefined) return longer;
  return { ...longer, workload: { ...data.workload, until: timeText(workload.until + addedNs) } };
}

function holdsBesideFailure(name: string, candidate: ScenarioData, options: ShrinkOptions): boolean {
  const { held, failures } = checksOf(candidate, options);
  const stillFails = failures.some((failure) => isSameFailure(failure, options.target));
  if (!stillFails || !held.includes(name)) return false;

  // The fix of a mutant is known, and must meet the check too.
  const settings = sectionOf(candidate, "options");
  if (settings["mutant"] === undefined) return true;
  return checksOf({ ...candidate, options: without(settings, "mutant") }, options).held.includes(name);
}

/** Runs a candidate. Both lists are empty if it has no room for one of its checks, such as no time to converge. */
function checksOf(candidate: ScenarioData, { protocols, limits = {} }: ShrinkOptions): CheckedRun {
  const scenario = unlessRejected(() => scenarioFrom(candidate, protocols));
  if (scenario === undefined) return { held: [], failures: [] };

  const driving = { mostSteps: limits.mostEvents ?? DEFAULT_STEPS };
  const { run } = driveNow(scenario, OBSERVERS, { budget: limits.budget, purpose: "control" }, driving);
  const { result } = review(run);
  const held = result.expectations.flatMap(({ name, verdict }) => (verdict === "pass" ? name : []));
  return { held, failures: judgeRun(result, scenario.protocol).failures };
}
