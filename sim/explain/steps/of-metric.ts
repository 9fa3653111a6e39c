/**
 * The steps that a run's timeline (its list) gets if the run is about a metric: where the metric crossed its limit, or
 * first counted an event. Its course is its value over time. A report is an event that a node emitted.
 */
import { formatCount } from "../../text/units.ts";
import { courseSteps, type MetricCourse } from "./course.ts";
import type { Sources } from "./sources.ts";
import type { Step } from "./step.ts";
import type { Report } from "./survey.ts";

/** The first step shows the metric best. A metric of outages gets none, because the list has those. */
export function metricSteps(course: MetricCourse | undefined, sources: Sources): Step[] {
  const { facts, survey, reports, events } = sources;
  const { metric, subject } = facts;
  if (metric === undefined || /^(unavailable\.|availability|recovery)/.test(metric.name)) return [];

  const first = firstCounted(sources);
  if (first !== undefined) {
    const countNote = metric.value > 1 ? ` (the first of ${formatCount(metric.value)})` : "";
    return [reports.stepOf(first, countNote, "harm"), ...reports.historyOf(first)];
  }

  // A total that stays too low has no worst moment.
  const isTotal = course?.type === "total";
  const hasWorstMoment = course !== undefined && !(isTotal && metric.isHarmHigh === false);
  const ofCourse = hasWorstMoment ? courseSteps(course, survey, metric.isHarmHigh ?? true) : [];
  if (isTotal && metric.isCounted && ofCourse[0] !== undefined) {
    ofCourse[0] = { ...ofCourse[0], text: `by now, ${metric.sentence}` };
  }

  // A failed expectation knows the exact event, where the course has only its interval.
  const worst = events.at(subject.event ?? -1);
  if (worst === undefined) return ofCourse;
  const [peak, ...others] = ofCourse;
  const isPeakElsewhere = peak !== undefined && Math.abs(peak.timeNs - worst.time) > course!.everyNs;
  if (isPeakElsewhere) return ofCourse;

  const text = peak?.text ?? subject.message.replace(/\.$/, "");
  const report = survey.reports.find((candidate) => candidate.event === worst.id);
  return [
    { event: worst.id, timeNs: worst.time, kind: "harm", text },
    ...others,
    ...(report ? reports.historyOf(report) : []),
  ];
}

/** The first event that a declared metric counts, such as `NAME.count`. Undefined for other metrics. */
function firstCounted({ facts: { metric, metrics }, survey }: Sources): Report | undefined {
  const { emitted, faults } = survey;
  // `NAME` in `NAME.count` or `NAME(…).falseAlarms`.
  const [, family] = /^([^(]+)(?:\(.*\))?\.(?:count|falseAlarms)$/.exec(metric?.name ?? "") ?? [];
  if (family === undefined) return undefined;

  if (metrics.declared !== undefined) {
    const { event = "", detects = "" } = metrics.declared[family] ?? {};
    const reports = emitted.get(event);
    if (metric?.name.endsWith(".count")) return reports?.[0];

    // A false alarm names a node that no fault affected.
    const faultedNodes = [...faults.values()].flatMap(({ start }) => Object(start.data).nodes ?? []);
    return reports?.find(({ data }) => !faultedNodes.includes(Object(data)[detects]));
  }

  // Without the protocol's declarations: an event of that name, or else the only one that occurred exactly that often.
  const equallyFrequent = [...emitted.values()].filter(({ length }) => length === metric?.value);
  return emitted.get(family)?.[0] ?? (equallyFrequent.length === 1 ? equallyFrequent[0]![0] : undefined);
}
