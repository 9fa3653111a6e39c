/**
 * Controls: reruns that confirm or excuse a result, mostly that of `recovers` (calls succeed again after the last
 * fault). A test can also stop succeeding by itself, for example once its tickets are sold out, and only a run without
 * faults shows that. A judgement's `notAsked` lists the expectations that were skipped, each with the reason. A
 * suite is a test with a `client` command and no `check`.
 */
import { advanceToEnd, withoutFaults } from "../../run/rerun.ts";
import { rerun, type Run, type RunOptions } from "../../run/run.ts";
import type { Judgement } from "../../run/observer.ts";
import { verdictOf } from "../../scenario/outcome/expectations.ts";
import type { ExpectationResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { RECOVERS } from "../../scenario/services/config.ts";
import { ABOUT_STATE } from "../../scenario/services/state.ts";
import type { ServicesFacts } from "./facts.ts";
import { WRONG_REPLIES, lacksLaterCall } from "./recovery/verdict.ts";
import { isSuite, REPEAT } from "./test-commands.ts";
import { OBSERVERS } from "../../observe/index.ts";

/** Runs a variant of the original's scenario to its end, and returns its results and the supervisor's notes. */
export function controlRun(original: Run, scenario: Scenario, options: Partial<RunOptions>) {
  const { snapshots, onSavedBoot } = original.world.supervisor.programs ?? {};
  const programs = { snapshots, onSavedBoot };
  const { result, seen: notes } = rerun(scenario, OBSERVERS, { isSearching: true, ...options, programs }, (run) => {
    advanceToEnd(run, Infinity);
    return run.world.supervisor.notes;
  });
  return { expectations: result.expectations, notes };
}

/** The result of one expectation in another run. */
const resultIn = (original: Run, scenario: Scenario, options: Partial<RunOptions>, wanted: string) =>
  controlRun(original, scenario, options).expectations.find(({ name }) => name === wanted);

/** `recovers` in a run that makes further calls after its workload, and checks nothing else. */
function withFurtherCalls(original: Run, scenario: Scenario): ExpectationResult | undefined {
  const world = { ...scenario.world, workload: { ...scenario.world.workload, final: undefined } };
  const unchecked = { ...scenario, world, expect: [], sometimes: undefined, monitoring: undefined, stop: undefined };
  return resultIn(original, unchecked, { purpose: "search", addsCalls: true }, RECOVERS);
}

/** A run without faults has a result for `recovers` only if a further call succeeded. */
function succeedsWithoutFaults(original: Run): boolean {
  const { options, workload } = original.scenario.world;
  const faultFree = withoutFaults(original.scenario, { options: { ...options, checkFromNs: workload.until } });
  return withFurtherCalls(original, faultFree) !== undefined;
}

/**
 * If `recovers` was skipped because no call followed the last fault, a second run makes such calls. In the run itself,
 * they could change what `check` counts, or overwrite the fault's damage.
 */
function withLaterCall(judgement: Judgement, original: Run, facts: ServicesFacts): Judgement {
  const isOpen = judgement.notAsked.length > 0 && verdictOf(judgement.expectations) !== "fail" && lacksLaterCall(facts);
  const found = isOpen ? withFurtherCalls(original, original.scenario) : undefined;
  if (found === undefined) return judgement;

  const detail = `${found.detail} The workload made no call after the last fault, so a second run did.`;
  const result = { name: RECOVERS, verdict: found.verdict, detail };
  const more = found.verdict === "fail" ? { symptom: "later calls" } : found.examined && { examined: found.examined };
  return { expectations: [...judgement.expectations, { ...result, ...more }], notAsked: [] };
}

/** Returns the judgement as the controls correct it, with the failure that explains the most first. */
export function withControls(judgement: Judgement, original: Run, facts: ServicesFacts): Judgement {
  const { expectations, notAsked } = withLaterCall(judgement, original, facts);
  const failed = (wanted: string) => expectations.find(({ name, verdict }) => name === wanted && verdict === "fail");
  // A failure after faults shows nothing if repeating the suite is enough to cause one.
  const isInDoubt = isSuite(facts) && failed("check") && facts.calls.firstFaultNs !== Infinity;
  const repeat = isInDoubt && resultIn(original, withoutFaults(original.scenario), {}, REPEAT);
  const results = repeat
    ? [repeat, ...expectations.filter(({ name }) => !/^(client|check)$/.test(name))]
    : expectations;

  const recovery = failed(RECOVERS);
  if (recovery === undefined) return { expectations: results, notAsked };

  const others = results.filter((result) => result !== recovery);
  const reason = "the last calls also fail in a run without faults";
  if (!succeedsWithoutFaults(original)) return { expectations: others, notAsked: [{ name: RECOVERS, reason }] };

  // A stuck service comes first, because it explains the other failures. Wrong replies or a wrong state say more.
  const known = others.filter(({ verdict }) => verdict !== "unknown");
  const isSecondary = recovery.symptom === WRONG_REPLIES || ABOUT_STATE.some(failed);
  return { expectations: isSecondary ? [...known, recovery] : [recovery, ...known], notAsked };
}
