/**
 * After a pass, tests whether each of the user's invariants could have failed. It records some runs, and calls the
 * invariant on copies of their states that are damaged on purpose. Each such call is a *trial* (`trials.ts`), and an
 * invariant *rejects* a state when it reports a violation.
 *
 * The result is a remark on each invariant that never rejects, or that has a blind spot (`blind-spots.ts`), such as a
 * misspelled field.
 *
 * The limits count steps and trials, so the result is the same on any machine. The time limits only stop an invariant
 * that does not return.
 */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { BlindSpot, FieldValues } from "../../explain/remarks/untested-checks.ts";
import { withoutConsole } from "../../platform/console.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { watchdog } from "../../campaign/workers/watchdog.ts";
import type { Invariant } from "../../protocol.ts";
import { isUsersCheck } from "../../protocol/invariants/check-record.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { hiddenViolation, rejectingOnlyWith, suspectedSpots, unlistedFields } from "./blind-spots.ts";
import { recordCalls, type RecordedCall } from "./recording.ts";
import { Trials } from "./trials.ts";

/** Runs are recorded one by one, until every check has rejected something, and has no suspected blind spot. */
const MOST_RUNS = 20;
/** The budget of steps for all recorded runs together. */
const MOST_STEPS = 400_000;
/** The further budget for confirming, in every run, what a remark says of a field's values. */
const CONFIRMING = { steps: 3_000_000, stepsPerRun: 300_000 };
const TRIALS_PER_BATCH = 100;
/** There is one batch after each run, and the rest after the last. */
const BATCHES = 30;
/** The trials that test whether a string which no run had would change the invariant's result. */
const WORD_TRIALS = 600;
const RECORDING_LIMIT_MS = 30_000;
const BATCH_LIMIT_MS = 10_000;

/** The user's invariants, except those that declare `mayNeverFail`. */
export function probedChecks({ protocol, invariants, deployment }: Scenario): Invariant[] {
  if (invariants !== "on" || deployment !== undefined || isAsyncNode(protocol)) return [];
  return (protocol.invariants ?? []).filter((invariant) => isUsersCheck(invariant) && invariant.mayNeverFail !== true);
}

/** Runs the user's code without console output. Undefined if it throws, or does not end in time. */
function tryWithin<Result>(limitMs: number, action: () => Result): Result | undefined {
  try {
    return withoutConsole(() => watchdog(limitMs)(action));
  } catch {
    return undefined;
  }
}

/** `runs` is how many runs passed, and `scenarioAt` gives the scenario of each. */
export function probeChecks(scenarioAt: (index: number) => Scenario, runs: number): Remark[] {
  const runsToRecord = Math.min(runs, MOST_RUNS);
  const first = tryWithin(RECORDING_LIMIT_MS, () => scenarioAt(0));
  let undecided = (first === undefined ? [] : probedChecks(first)).map((invariant) => new Trials(invariant));
  const aborted: Trials[] = [];
  const wholeRuns = new Set<number>();

  for (let batch = 0; batch < BATCHES && undecided.length > 0; batch += 1) {
    const checks = undecided.map(({ invariant }) => invariant);
    const scenario = (): Scenario => (batch === 0 ? first! : scenarioAt(batch));
    const maxSteps = Math.ceil(MOST_STEPS / runsToRecord);
    const record = () => recordCalls(scenario(), checks, maxSteps);
    const recordsRun = batch < runsToRecord;
    const { calls = [], isWhole = false } = (recordsRun ? tryWithin(RECORDING_LIMIT_MS, record) : undefined) ?? {};
    if (isWhole) wholeRuns.add(batch);

    for (const trials of undecided) {
      const hasFinished = runBatch(trials, calls);
      if (!hasFinished) aborted.push(trials);
      // The invariant reads a changing field that its `fields` omits. Look for a violation that this has hidden.
      else if (recordsRun && unlistedFields(trials).length > 0) {
        trials.hidden ??= tryWithin(RECORDING_LIMIT_MS, () => hiddenViolation(trials, scenario(), maxSteps));
      }
    }
    undecided = undecided.filter((trials) => !aborted.includes(trials) && needsMoreTrials(trials));
  }

  const otherRuns = [...Array(runs).keys()].filter((index) => !wholeRuns.has(index));
  const isSampled = !confirmValues(undecided, otherRuns, scenarioAt);
  return [
    ...undecided.flatMap((trials) => remarksOn(trials, isSampled)),
    ...aborted.map(({ invariant }) => remark("checks.unprobed", invariant.name)),
  ];
}

/** Whether the trials ended in time. */
function runBatch(trials: Trials, calls: readonly RecordedCall[], count = TRIALS_PER_BATCH): boolean {
  const run = (): true => {
    trials.add(calls);
    withoutMachine(() => trials.readEvents(calls));
    withoutMachine(() => trials.run(count));
    return true;
  };
  return tryWithin(BATCH_LIMIT_MS, run) === true;
}

/**
 * "`bucket` was always empty" must be true of every run, and not only of those that were sampled. So this records the
 * others, and adds to the trials each run that has a new value. Returns whether the budget covered them all.
 */
function confirmValues(undecided: readonly Trials[], runs: number[], scenarioAt: (index: number) => Scenario): boolean {
  let stepsLeft = CONFIRMING.steps;
  let hasSeenAll = true;
  for (const index of runs) {
    const open = undecided.filter((trials) => needsMoreTrials(trials) && trials.fields.some(isDescribed));
    if (open.length === 0) break;
    if (stepsLeft <= 0) return false;

    const checks = open.map(({ invariant }) => invariant);
    const run = tryWithin(RECORDING_LIMIT_MS, () => recordCalls(scenarioAt(index), checks, CONFIRMING.stepsPerRun));
    if (run === undefined) return false;
    stepsLeft -= run.steps;
    hasSeenAll &&= run.isWhole;
    for (const trials of open) if (trials.hasNewValues(run.calls)) runBatch(trials, run.calls, WORD_TRIALS);
  }
  return hasSeenAll;
}

const isDescribed = ({ values, isEmpty }: FieldValues): boolean => values !== undefined || isEmpty === true;

const needsMoreTrials = (trials: Trials): boolean =>
  !trials.hasRejected || suspectedSpots(trials).length + unlistedFields(trials).length > 0;

/** At most one remark: the first confirmed blind spot, or else that the invariant cannot fail. */
function remarksOn(trials: Trials, isSampled: boolean): Remark[] {
  const { invariant, fields, hasRejected, isConclusive } = trials;
  const isConfirmed = (spot: BlindSpot): boolean => {
    if (spot.type === "unlisted") return true;

    // The remark on a check that cannot fail already names an event's missing field.
    const cannotFail = isConclusive && !hasRejected;
    if (spot.type === "absent") return spot.event === undefined || !cannotFail;

    if (!hasRejected) return false;
    if (spot.type === "filter") return true;

    // A `word` spot: it compares a field with a string that never occurred. Test whether that string would matter.
    const renamed = trials.with(rejectingOnlyWith(invariant, spot));
    tryWithin(BATCH_LIMIT_MS, () => withoutMachine(() => renamed.run(WORD_TRIALS)));
    return renamed.hasRejected;
  };

  const sample = isSampled && { isSampled };
  const spot = suspectedSpots(trials).find(isConfirmed);
  if (spot !== undefined) return [remark("checks.blindSpot", invariant.name, { spot, ...sample })];
  return isConclusive && !hasRejected ? [remark("checks.cannotFail", invariant.name, { fields, ...sample })] : [];
}
