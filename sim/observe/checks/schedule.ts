/**
 * Two observers of a run. `observeSchedule` reports whether the run followed its explicit schedule, and whether the
 * schedule's assertions held. `observePins` reports the items of the scenario's `timing` ("pins") that were never used.
 *
 * An explicit schedule lists a run's steps, such as "deliver this message" or "fire that timer". The world's `Stepper`
 * executes them, and skips a step that is not possible. The reason is that step's *obstacle*.
 */
import { remark } from "../../explain/remarks/remark.ts";
import type { ExpectationResult } from "../../result/result.ts";
import { countOf } from "../../text/units.ts";
import { STEP_NS, type ScheduleStep } from "../../world/schedule/step.ts";
import type { Stepper } from "../../world/schedule/stepper.ts";
import type { Run } from "../../run/run.ts";
import { assertionText, obstacleText, writtenStep } from "./rules/schedule-words.ts";
import type { Observer } from "../../run/observer.ts";
import { longestTime } from "../../scenario/contract/guarantees.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import type { Repeat } from "../../run/observer.ts";

const isFollowed = ({ obstacles, failedAssertions }: Stepper): boolean =>
  obstacles.size + failedAssertions.length === 0;

/**
 * Clocks stand still in an explicit schedule, so a step that depends on elapsed time may be impossible. To find out,
 * this reruns the schedule with an `advance` step before each timer: first for all clocks, then only for the clock of
 * the timer's node. Returns the text of the step that made the schedule work, or undefined if neither did.
 */
function missingAdvance({ scenario }: Run, steps: readonly ScheduleStep[], repeat: Repeat): string | undefined {
  const { protocol, world } = scenario;
  // Advance by the protocol's failover time if it has one, and otherwise by its longest delay.
  const byNs = protocol.preset?.failover(world.options) ?? longestTime(protocol, world.options);
  if (byNs === 0) return undefined;

  for (const isOneClock of [false, true]) {
    const schedule = steps.flatMap((step): ScheduleStep[] => {
      if (step.type !== "timer") return [step];
      return [{ type: "advance", byNs, node: isOneClock ? step.node : undefined, picks: [], syncs: 0 }, step];
    });
    const duration = world.duration + (schedule.length - steps.length) * STEP_NS;

    const { seen: wasFollowed, result } = repeat(
      { ...scenario, world: { ...world, schedule, duration } },
      {},
      (rerun) => {
        while (rerun.advance(Infinity));
        // The callback's value comes back as `seen`.
        return isFollowed(rerun.world.stepper!);
      },
    );
    if (wasFollowed && result.violations.length === 0) {
      return `{ advance: ${formatDuration(byNs)}${isOneClock ? ", node: ITS_NODE" : ""} }`;
    }
  }
  return undefined;
}

/** If the schedule was not followed, a rerun shows whether the stopped clocks are the cause. */
export function observeSchedule(run: Run): Observer | undefined {
  const steps = run.scenario.world.schedule;
  if (steps === undefined) return undefined;

  let workingAdvance: string | undefined;
  return {
    // This hook may rerun the scenario, through `repeat`.
    baseline(repeat) {
      if (run.options.purpose === "report" && run.isOver && !isFollowed(run.world.stepper!)) {
        workingAdvance = missingAdvance(run, steps, repeat);
      }
    },
    checks: () => ({ expectations: judgeSchedule(run, steps) }),
    remarks() {
      const [first, ...later] = run.world.stepper!.obstacles;
      const clockRemarks = workingAdvance === undefined ? [] : [remark("meaning.stoppedClock", workingAdvance)];
      if (first === undefined) return clockRemarks;

      const [index, obstacle] = first;
      const reason = `${writtenStep(steps[index]!)}: ${obstacleText(obstacle, steps[index]!)}`;
      return [
        remark("schedule.incomplete", "", { skipped: later.length + 1, steps: steps.length }),
        remark("schedule.skipped", "", { step: index + 1, later: later.length, reason }),
        ...clockRemarks,
      ];
    },
  };
}

/**
 * A skipped step makes the verdict unknown, because the run did not test the case that the user described. A saved
 * counterexample (`writtenBy`) is exempt: it is meant to diverge after a fix.
 */
function judgeSchedule({ world, scenario }: Run, steps: readonly ScheduleStep[]): ExpectationResult[] {
  const stepper = world.stepper!;
  const assertions = judgeAssertions(stepper, steps);
  const [first] = stepper.skipped;
  const hasFailed = stepper.failedAssertions.length > 0;
  if (first === undefined || hasFailed || scenario.writtenBy !== undefined) return assertions;

  const skipped = `${stepper.skipped.length} of its ${countOf(steps.length, "step")}`;
  const detail =
    `The schedule skipped ${skipped}, first step ${first + 1}, so the run is not the one that it describes. ` +
    "Correct that step, or set `writtenBy` if this is a saved counterexample.";
  return [{ name: "schedule", verdict: "unknown", detail }];
}

function judgeAssertions(
  { failedAssertions, checkedAssertions }: Stepper,
  steps: readonly ScheduleStep[],
): ExpectationResult[] {
  const count = steps.filter(({ type }) => type === "assert").length;
  if (count === 0) return [];

  const base = { name: "schedule", examined: { count: checkedAssertions, noun: "assertion" } };
  const [failed] = failedAssertions;
  if (failed !== undefined) {
    const line = steps[failed.index]!.written?.line;
    const detail = `The assertion of step ${failed.index + 1}${line === undefined ? "" : ` (line ${line})`} failed: ${assertionText(failed)}.`;
    // Each step of a schedule takes `STEP_NS` of virtual time.
    return [{ ...base, verdict: "fail", detail, event: failed.event, atNs: (failed.index + 1) * STEP_NS }];
  }

  if (checkedAssertions === count) {
    return [{ ...base, verdict: "pass", detail: `${countOf(count, "assertion")} held.` }];
  }
  return [
    { ...base, verdict: "unknown", detail: `The run ended before ${countOf(count - checkedAssertions, "assertion")}.` },
  ];
}

export function observePins(run: Run): Observer | undefined {
  const pins = run.scenario.world.timing;
  if (pins === undefined) return undefined;
  return {
    remarks() {
      const { timing, now } = run.world;
      // A pin applies within a window of time. If the run stopped before that ended, the pin might yet have been used.
      const unused = pins.filter((pin) => {
        const wasStillOpen = run.isStopped && pin.untilNs >= now;
        return timing?.used.has(pin) === false && !wasStillOpen;
      });
      const [first, ...others] = unused;
      if (first === undefined || !run.isOver) return [];

      const { subject, fromNs, untilNs } = first;
      return [
        remark("timing.unused", "", {
          item: pins.indexOf(first) + 1,
          ...subject,
          fromNs,
          untilNs,
          others: others.length,
        }),
      ];
    },
  };
}
