/** Chooses the few steps that show what happened in a run, and why. */
import type { Trace } from "../../trace/decode.ts";
import { EventLookup } from "../../trace/lookup.ts";
import { alertSteps, clusterSteps, outageSteps } from "./clients.ts";
import { CourseRecorder, courseSteps, type MetricCourse } from "./course.ts";
import { diskSteps, faultSteps, restartSteps } from "./faults.ts";
import { Reports } from "./reports.ts";
import { chooseSteps, WEIGHT, type Candidate, type RunFacts, type Step } from "./step.ts";
import { Survey, type Report } from "./survey.ts";
import { causeSteps, operationSteps } from "./violation.ts";

export type { MetricCourse } from "./course.ts";
export type { Limit, MetricSubject, RunFacts, Step, Subject } from "./step.ts";

export interface Steps {
  /** In order of time. */
  readonly steps: readonly Step[];
  /** The position of the step that the run is about; -1 if there are no steps. */
  readonly focus: number;
  readonly course: MetricCourse | undefined;
}

export interface Summary extends Steps {
  /** The outcome in one sentence, without a full stop. */
  readonly headline: string;
  readonly verdict: "fail" | "harm" | "unknown" | "pass";
  readonly kind: RunFacts["subject"]["kind"];
  /** What the metric measures, the invariant demands, or the mutant does wrong. */
  readonly definitions: readonly { readonly term: string; readonly text: string }[];
}

interface Sources {
  readonly facts: RunFacts;
  readonly survey: Survey;
  readonly reports: Reports;
  readonly events: EventLookup;
}

export function stepsOf(trace: Trace, facts: RunFacts, endNs: number): Steps {
  const survey = new Survey(trace.header, facts);
  const recorder = facts.metric && new CourseRecorder(facts.metric, trace.header, endNs, facts);
  trace.forEach({
    event: (event) => void (survey.event(event), recorder?.event(event)),
    annotation: (annotation) => survey.annotation(annotation),
  });
  const course = recorder?.finish();
  const sources = { facts, survey, reports: new Reports(survey, facts), events: new EventLookup(trace) };
  const { kind, event } = facts.subject;
  const isViolation = kind !== "metric" && kind !== "none" && event !== undefined;
  const chosen = chooseSteps(isViolation ? ofViolation(event, sources) : ofRun(course, sources));
  // A fault is where a story starts, so the replay opens on it only if nothing came of it.
  const rank = (step: Candidate): number => step.weight - (step.kind === "fault" ? 60 : step.kind === "recovery" ? 30 : 0);
  const ranks = chosen.map(rank);
  const steps = chosen.map(({ weight: _, ...step }) => step);
  return { steps, focus: ranks.indexOf(Math.max(...ranks)), course };
}

function ofViolation(event: number, sources: Sources): Candidate[] {
  const { facts, survey, reports, events } = sources;
  const { message, kind, isExpected, invocations = [] } = facts.subject;
  const operations = operationSteps(facts.subject, survey, events);
  // A sentence about operations repeats their steps. Its times are in the steps too.
  const text = message.replace(operations.length > 0 ? / at \d[\d.]*[mµun]?s\b|\.$/g : /\.$/, "");
  const failure: Candidate = { event, timeNs: survey.times[event] ?? 0, kind: "harm", text, weight: WEIGHT.subject + 9 };
  const last = operations.find((step) => step.event === event && / returns /.test(step.text) && kind === "level");
  const mentions = kind === "level" ? [] : reports.mentioning(message, event);
  const isBeforeFaults = isExpected && [...survey.faults.values()].every(({ start }) => start.id > event);
  const lighter = (step: Candidate): Candidate => ({ ...step, weight: Math.min(step.weight, WEIGHT.filler) });
  const causes = invocations.length > 0 ? [] : causeSteps(event, survey, events, facts.words);
  const hasOperations = operations.length > 0;
  const notable = reports.notable(event).map(({ step }) => ({ ...step, weight: step.weight - (hasOperations ? 8 : 0) }));
  return [
    last === undefined ? failure : { ...failure, text: `${last.text}. ${text}` },
    ...operations.map((step) => (step.event === event && last === undefined ? { ...step, event: invocationOf(step, sources) } : step)),
    ...mentions,
    ...(mentions.length > 1 || kind === "check" ? causes.map(lighter) : causes),
    ...(kind === "level" ? [] : reports.lastOutput(message, event)),
    ...notable,
    ...faultSteps(survey, isBeforeFaults ? Infinity : event, isBeforeFaults ? undefined : event),
    ...restartSteps(survey, event, true),
    ...diskSteps(survey, event, events),
    ...clusterSteps(survey, event, event, true).filter((step) => step.event !== event),
    ...(kind === "check" ? outageSteps(facts, WEIGHT.effect) : []),
  ];
}

/** The operation that completes a counterexample keeps a step beside the violation's, one event earlier. */
const invocationOf = ({ event }: Step, { events }: Sources): number => Math.max(0, events.at(event)?.cause ?? event);

function ofRun(course: MetricCourse | undefined, sources: Sources): Candidate[] {
  const { facts, survey, reports, events } = sources;
  const { subject } = facts;
  const isAboutMetric = subject.kind === "metric";
  const isAboutOutage = isAboutMetric && /^(unavailable\.|availability|recovery)/.test(subject.name);
  const ofMetric = metricSteps(course, sources, isAboutMetric && !isAboutOutage);
  const outage = facts.alerts?.outages.length ? [] : outageSteps(facts, isAboutOutage ? WEIGHT.subject + 1 : WEIGHT.topic);
  const notable = reports.notable(Infinity);
  const lead = notable[0];
  const alerts = alertSteps(facts, survey);
  const [main] = [...ofMetric, ...outage, ...alerts].filter(({ kind }) => kind === "harm").sort((a, b) => b.weight - a.weight);
  const firstFault = [...survey.faults.values()][0]?.start.id ?? 0;
  const anchor = main && (main === outage[0] ? (outage[1] ?? main).event : main.event);
  return [
    ...ofMetric,
    ...outage,
    ...alerts,
    ...notable.map(({ step }) => step),
    ...(lead === undefined || ofMetric.length > 3 ? [] : reports.historyOf(lead.report, lead.step.weight - 12).slice(0, 2)),
    ...faultSteps(survey, Infinity, anchor),
    ...restartSteps(survey, Infinity, false),
    ...diskSteps(survey, Infinity, events),
    ...clusterSteps(survey, Infinity, anchor ?? firstFault, false),
  ];
}

function metricSteps(course: MetricCourse | undefined, sources: Sources, isSubject: boolean): Candidate[] {
  const { facts, survey, reports, events } = sources;
  const { metric, subject } = facts;
  if (metric === undefined) return [];
  const weight = isSubject ? WEIGHT.subject : WEIGHT.effect;
  const first = firstCounted(sources);
  const isLowerBound = subject.kind === "metric" && !subject.isExpected && metric.limit?.comparison.startsWith(">");
  const isHarmHigh = !/^(availability|throughput)$/.test(metric.name);
  const ofCourse = course && !(isLowerBound && isHarmHigh) ? courseSteps(course, survey, isHarmHigh, weight) : [];
  if (first !== undefined)
    return [
      reports.stepOf(first, weight + 1, reports.firstOf(first), isSubject ? "harm" : "event"),
      ...reports.historyOf(first, isSubject ? WEIGHT.topic + 6 : WEIGHT.context + 4),
      ...ofCourse.filter(() => metric.value > 1).map((step) => ({ ...step, weight: step.weight - 35 })),
    ];
  // A failed expectation knows the exact event, where the course has only its interval.
  const worst = isSubject ? events.at(subject.event ?? -1) : undefined;
  const [peak, ...others] = ofCourse;
  if (worst === undefined) return ofCourse;
  const text = peak?.text ?? subject.message.replace(/\.$/, "");
  const exact: Candidate = { event: worst.id, timeNs: worst.time, kind: "harm", text, weight };
  const isNear = peak === undefined || Math.abs(peak.timeNs - worst.time) <= course!.everyNs;
  const report = survey.reports.find((one) => one.event === worst.id);
  return isNear ? [exact, ...others, ...(report ? reports.historyOf(report, WEIGHT.effect) : [])] : ofCourse;
}

/** The first event that a declared count counts. Without the protocol, it is the event that occurred exactly that often. */
function firstCounted({ facts: { metric, metrics }, survey: { emitted } }: Sources): Report | undefined {
  const [, family] = /^([^(]+)(?:\(.*\))?\.(?:count|falseAlarms)$/.exec(metric?.name ?? "") ?? [];
  if (family === undefined) return undefined;
  if (metrics.declared !== undefined) return emitted.get(metrics.declared[family]?.event ?? "")?.[0];
  const alike = [...emitted.values()].filter(({ length }) => length === metric?.value);
  return emitted.get(family)?.[0] ?? (alike.length === 1 ? alike[0]![0] : undefined);
}
