/**
 * After a pass: could each of the user's invariants have failed? It is tried on damaged copies of the runs' states.
 * The limits count steps and trials, so the result is the same on any machine, unless the check does not return.
 */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { BlindSpot } from "../../explain/remarks/untested-checks.ts";
import { withoutConsole } from "../../platform/console.ts";
import { restoreMachine, withoutMachine } from "../../platform/guard.ts";
import { withTimeLimit } from "../../platform/machine.ts";
import type { Invariant } from "../../protocol.ts";
import { isUsersCheck } from "../../protocol/invariants/check-record.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { hiddenViolation, rejectingOnlyWith, suspectedSpots, unlistedFields } from "./blind-spots.ts";
import { recordCalls } from "./recording.ts";
import { Trials } from "./trials.ts";

/** Runs are recorded one by one, until every check has rejected something, and has no suspected blind spot. */
const MOST_RUNS = 20;
/** The budget of steps for all recorded runs together. */
const MOST_STEPS = 400_000;
const TRIALS_PER_BATCH = 100;
/** There is one batch after each run, and the rest after the last. */
const BATCHES = 30;
/** To confirm that a word which no run had would make a difference. */
const WORD_TRIALS = 600;
const RECORDING_LIMIT_MS = 30_000;
const BATCH_LIMIT_MS = 10_000;

export function probedChecks({ protocol, invariants, deployment }: Scenario): Invariant[] {
  if (invariants !== "on" || deployment !== undefined || isAsyncNode(protocol)) return [];
  return (protocol.invariants ?? []).filter((one) => isUsersCheck(one) && one.mayNeverFail !== true);
}

/** Undefined if it throws, or does not end in time. */
function attempt<Result>(limitMs: number, act: () => Result): Result | undefined {
  try {
    return withoutConsole(() =>
      withTimeLimit(limitMs, act, () => {
        restoreMachine();
        throw new RangeError("the time limit has passed");
      }),
    );
  } catch {
    return undefined;
  }
}

/** `scenarioAt` gives the scenario of each of the `runs` that passed. Its invariants are called many times. */
export function probeChecks(scenarioAt: (index: number) => Scenario, runs: number): Remark[] {
  const recorded = Math.min(runs, MOST_RUNS);
  const first = attempt(RECORDING_LIMIT_MS, () => scenarioAt(0));
  let open = (first === undefined ? [] : probedChecks(first)).map((invariant) => new Trials(invariant));
  const stalled: Trials[] = [];
  for (let batch = 0; batch < BATCHES && open.length > 0; batch += 1) {
    const checks = open.map(({ invariant }) => invariant);
    const scenario = (): Scenario => (batch === 0 ? first! : scenarioAt(batch));
    const maxSteps = Math.ceil(MOST_STEPS / recorded);
    const record = () => recordCalls(scenario(), checks, maxSteps);
    const calls = batch < recorded ? (attempt(RECORDING_LIMIT_MS, record) ?? []) : [];
    for (const trials of open) {
      const run = (): true => {
        trials.add(calls);
        withoutMachine(() => trials.readEvents(calls));
        withoutMachine(() => trials.run(TRIALS_PER_BATCH));
        return true;
      };
      if (attempt(BATCH_LIMIT_MS, run) === undefined) stalled.push(trials);
      else if (batch < recorded && unlistedFields(trials).length > 0)
        trials.hidden ??= attempt(RECORDING_LIMIT_MS, () => hiddenViolation(trials, scenario(), maxSteps));
    }
    const isOpen = (trials: Trials): boolean =>
      !trials.hasRejected || suspectedSpots(trials).length + unlistedFields(trials).length > 0;
    open = open.filter((trials) => !stalled.includes(trials) && isOpen(trials));
  }
  return [...open.flatMap(remarksOn), ...stalled.map(({ invariant }) => remark("checks.unprobed", invariant.name))];
}

/** At most one. A missing field comes first, because it is the most specific cause. */
function remarksOn(trials: Trials): Remark[] {
  const { invariant, fields, hasRejected, isConclusive } = trials;
  const isConfirmed = (spot: BlindSpot): boolean => {
    if (spot.type === "unlisted") return true;
    // The remark on a check that cannot fail already names an event's missing field.
    if (spot.type === "absent") return spot.event === undefined || hasRejected || !isConclusive;
    if (!hasRejected || spot.type === "filter") return hasRejected;
    const renamed = trials.with(rejectingOnlyWith(invariant, spot));
    attempt(BATCH_LIMIT_MS, () => withoutMachine(() => renamed.run(WORD_TRIALS)));
    return renamed.hasRejected;
  };
  const spot = suspectedSpots(trials).find(isConfirmed);
  if (spot !== undefined) return [remark("checks.blindSpot", invariant.name, { spot })];
  return isConclusive && !hasRejected ? [remark("checks.cannotFail", invariant.name, { fields })] : [];
}
