/**
 * The range of time that shows a step of a run's summary. A "harm" is a period in which clients suffered: a disruption
 * or an outage.
 */
import type { Period } from "../../../sim/explain/figure/model.ts";
import type { Step } from "../../../sim/explain/steps/index.ts";
import type { Run } from "../run.ts";

/** The duration of a fault or a harm, or the leaderless gap of an election. Undefined for a step that is an instant. */
export function periodOfStep(run: Run, { kind, event, timeNs }: Step): Period | undefined {
  // A step at the run's last event is shown with the whole run.
  if (event === run.count - 1) return { fromNs: 0, untilNs: run.endNs };

  const { faults, result } = run.story;
  const fault = faults.find(({ begin, end }) => begin === event || end === event);

  // A disruption ends when its last operation is sent, and its outage only with the next success.
  const disruptions = (result?.disruptions ?? []).map((disruption) => {
    const outageEndNs = disruption.type === "unserved" ? disruption.outages[0]?.untilNs : undefined;
    return { fromNs: disruption.fromNs, untilNs: Math.max(disruption.untilNs, outageEndNs ?? 0) };
  });
  const harms = [...disruptions, ...(result?.outages ?? [])];

  let period: Period | undefined;
  if (fault !== undefined && kind !== "harm") {
    period = { fromNs: run.timeOf(fault.begin), untilNs: run.timeOf(Math.min(fault.end, run.count - 1)) };
  } else {
    // Prefer a harm that begins at this step. Otherwise take the harm or leaderless gap that contains the step.
    const candidates = kind === "harm" ? harms : (result?.leaderGaps ?? []);
    period = harms.find(({ fromNs }) => fromNs === timeNs);
    period ??= candidates.find(({ fromNs, untilNs }) => fromNs <= timeNs && timeNs <= untilNs);
  }
  return period && period.untilNs > period.fromNs ? period : undefined;
}

/**
 * The first harm that follows a fault, together with the latest fault before it. For a crash at 2 s and an outage
 * from 3 s to 5 s, that is 2 s to 5 s. In a run without faults, it is simply the first harm.
 */
export function firstHarmOf(run: Run): Period | undefined {
  const steps = run.story.summary?.steps ?? [];
  const faults = steps.filter(({ kind }) => kind === "fault");
  const firstFaultNs = faults[0]?.timeNs ?? 0;

  for (const step of steps.filter(({ kind, timeNs }) => kind === "harm" && timeNs >= firstFaultNs)) {
    const period = periodOfStep(run, step);
    const fromNs = faults.findLast(({ timeNs }) => timeNs <= step.timeNs)?.timeNs ?? Infinity;
    if (period !== undefined) return { fromNs: Math.min(fromNs, period.fromNs), untilNs: period.untilNs };
  }
  return undefined;
}
