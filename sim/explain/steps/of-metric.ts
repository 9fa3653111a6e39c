/**
 * Extra steps for a run's timeline, if the explanation is about a metric: where the metric crossed its limit, or
 * first counted an event. The metric's *course* is its value over time, in intervals of `everyNs`. A *report* is an
 * event that a node emitted, and `reports.historyOf` gives the steps that led to one. A step of kind "harm" marks
 * the problem.
 */
import { formatCount } from "../../text/units.ts";
import { courseSteps, type MetricCourse } from "./course.ts";
import type { Sources } from "./sources.ts";
import type { Step } from "./step.ts";
import type { Report } from "./survey.ts";

/** The most telling step comes first. A metric of outages gets none, because the timeline shows outages already. */
export function metricSteps(course: MetricCourse | undefined, sources: Sources): Step[] {
  const { facts, survey, reports, events } = sources;
  const { metric, subject } = facts;
  if (metric === undefined || /^(unavailable\.|availability|recovery)/.test(metric.name)) return [];

  const first = firstCounted(sources);
  if (first !== undefined) {
    const countNote = metric.value > 1 ? ` (the first of ${formatCount(metric.value)})` : "";
    return [reports.stepOf(first, countNote, "harm"), ...reports.historyOf(first)];
  }

  // If a total is too low (`isHarmHigh` is false), no single moment is to blame.
  const isTotal = course?.type === "total";
  const hasWorstMoment = course !== undefined && !(isTotal && metric.isHarmHigh === false);
  const stepsOfCourse = hasWorstMoment ? courseSteps(course, survey, metric.isHarmHigh ?? true) : [];
  if (isTotal && metric.isCounted && stepsOfCourse[0] !== undefined) {
    stepsOfCourse[0] = { ...stepsOfCourse[0], text: `by now, ${metric.sentence}` };
  }

  // The course locates the peak only to an interval. If a failed expectation names an event near it, use that
  // event.
  const reportedEvent = events.at(subject.event ?? -1);
  if (reportedEvent === undefined) return stepsOfCourse;
  const [peak, ...others] = stepsOfCourse;
  const isPeakElsewhere = peak !== undefined && Math.abs(peak.timeNs - reportedEvent.time) > course!.everyNs;
  if (isPeakElsewhere) return stepsOfCourse;

  const text = peak?.text ?? subject.message.replace(/\.$/, "");
  const report = survey.reports.find((candidate) => candidate.event === reportedEvent.id);
  return [
    { event: reportedEvent.id, timeNs: reportedEvent.time, kind: "harm", text },
    ...others,
    ...(report ? reports.historyOf(report) : []),
  ];
}

/** The first event that a declared metric counts, such as `NAME.count`. Undefined for other metrics. */
function firstCounted({ facts: { metric, metrics }, survey }: Sources): Report | undefined {
  const { emitted, faults } = survey;
  // `NAME` in `NAME.count` or `NAME(…).falseAlarms`.
  const [, declaredName] = /^([^(]+)(?:\(.*\))?\.(?:count|falseAlarms)$/.exec(metric?.name ?? "") ?? [];
  if (declaredName === undefined) return undefined;

  if (metrics.declared !== undefined) {
    const { event = "", detects = "" } = metrics.declared[declaredName] ?? {};
    const reports = emitted.get(event);
    if (metric?.name.endsWith(".count")) return reports?.[0];

    // A false alarm accuses a node that no fault affected. `detects` is the event's field that names the node.
    const faultedNodes = [...faults.values()].flatMap(({ start }) => Object(start.data).nodes ?? []);
    return reports?.find(({ data }) => !faultedNodes.includes(Object(data)[detects]));
  }

  // Without the protocol's declarations: an event of that name, or else the only one that occurred exactly that often.
  const equallyFrequent = [...emitted.values()].filter(({ length }) => length === metric?.value);
  return emitted.get(declaredName)?.[0] ?? (equallyFrequent.length === 1 ? equallyFrequent[0]![0] : undefined);
}
