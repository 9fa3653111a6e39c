/**
 * Chooses the steps that explain a run, from one pass over its trace. A step is one numbered sentence. The *subject* is
 * what the steps lead to: a failure at some event, a metric, or nothing in particular. The *focus* is the one step that
 * the run is about. A *story* is a failure's whole explanation.
 *
 * `stepsOf` has three cases:
 * - a rerun has recorded the calls of the protocol's handlers (`lastCall`): the steps around those calls;
 * - the run has a failing event: the evidence for it, merged with the run's list;
 * - otherwise: the list, with the steps of the metric or the run's ending.
 *
 * The *list* (`RunSteps`) is the run's general timeline, and a `Moment` is one of its entries.
 */
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { EventLookup, type Searchable } from "../../trace/lookup.ts";
import type { ChangeStory } from "../changes.ts";
import type { ClusterAccount } from "../cluster/account.ts";
import type { DataStory } from "../data/story.ts";
import type { Headline } from "../facts/summary.ts";
import type { Moment } from "../list/moment.ts";
import { RunSteps } from "../list/run-steps.ts";
import { CourseRecorder, type MetricCourse } from "./course.ts";
import { aroundCalls } from "./of-calls.ts";
import { conflictSteps, focusOf, listedSteps } from "./of-list.ts";
import { metricSteps } from "./of-metric.ts";
import { keepsLaterSteps, ofViolation } from "./of-violation.ts";
import { Overwrites } from "./overwrites.ts";
import { Reports } from "./reports.ts";
import { endingStep, type Sources } from "./sources.ts";
import type { ClockReading, RunFacts, Side, Step, StoryRow, Suspect, ViolatedState } from "./step.ts";
import { Survey } from "./survey.ts";

export type { MetricCourse } from "./course.ts";
export type {
  MetricSubject,
  RowLine,
  RunFacts,
  Side,
  SourceFrame,
  SourceLine,
  Step,
  StepChange,
  StoryRow,
  Subject,
  Suspect,
  ViolatedState,
  ClockReading,
} from "./step.ts";

export interface Steps {
  /** A sentence, if two attempts of one request both changed the state. */
  readonly repeatedEffect?: string | undefined;
  /** What found the steps. Absent if they were chosen from the trace alone, and in traces of older versions. */
  readonly finder?: "handlers" | "change" | "services" | undefined;
  /** Set if `run` skipped the rerun that records the handlers' calls. `explain` and the replay then do it. */
  readonly isDeferred?: true | undefined;
  /** The steps, in order of time. */
  readonly steps: readonly Step[];
  /** The position of the step that the run is about; -1 if there are no steps. */
  readonly focus: number;
  /** The subject's metric over time. */
  readonly course: MetricCourse | undefined;
  readonly violated?: ViolatedState | undefined;
  /** All that the check read of the nodes that the failure needs. `violated` is the field that changed last. */
  readonly checked?: readonly ViolatedState[] | undefined;
  /** Each node's clock at the violation, if the invariant reads the time. */
  readonly clocks?: readonly ClockReading[] | undefined;
  /** The failure on one screen. Absent unless the handlers' calls were recorded, and in traces of older versions. */
  readonly rows?: readonly StoryRow[] | undefined;
  /** The steps that decided the failed check, in order of time. They are printed only for a story without rows. */
  readonly sides?: readonly Side[] | undefined;
  readonly suspect?: Suspect | undefined;
  /** Which calls were not recorded and why, as a sentence. Without any, the steps come from the trace alone. */
  readonly omitted?: string | undefined;
}

/** What a trace stores of a failure. */
export type FailureStory = Omit<Steps, "course">;

export interface Summary extends Steps {
  /** The outcome in one sentence, without a full stop. */
  readonly headline: string;
  /** The report's headline, and its other facts. Absent for services, and for traces of 0.15 and earlier. */
  readonly facts?: Headline | undefined;
  /** For a violated `converged`: a sentence about the write that explains it. The step in `focus` draws that write. */
  readonly missedWrite?: string | undefined;
  /** For a metric: the start of the headline, with its value. */
  readonly measured?: string;
  readonly verdict: "fail" | "harm" | "unknown" | "pass";
  readonly kind: RunFacts["subject"]["kind"];
  /** The story of a failed test of services. `steps` has its most important steps. */
  readonly story?: DataStory;
  /** The story of an architecture's failure. `steps` has its steps, including the violation. */
  readonly change?: ChangeStory | undefined;
  /** The account of a real cluster's failure. `steps` has its steps. */
  readonly account?: ClusterAccount;
  /** What the metric measures, the invariant demands, or the mutant does wrong. */
  readonly definitions: readonly { readonly term: string; readonly text: string }[];
}

/** The steps of a run, and its metric over time if it has one. */
export function stepsOf(trace: Searchable, facts: RunFacts, endNs: number): Steps {
  const { header } = trace;
  const { subject, result, lastCall } = facts;
  const survey = new Survey(header, facts);
  const courseRecorder = facts.metric && new CourseRecorder(facts.metric, header, endNs, facts);
  const events = new EventLookup(trace);
  const invocations = (subject.invocations ?? []).flatMap((id) => events.at(id) ?? []);
  // Follows the replicas' values for the keys of the counterexample's operations.
  const overwrites = new Overwrites(header, invocations);

  const failureEvent = subject.kind === "metric" || subject.kind === "none" ? undefined : subject.event;
  const endsAtFailure = failureEvent !== undefined && subject.name !== "converged" && !keepsLaterSteps(subject);
  const timeline = new RunSteps(header, facts.declarations, {
    isScript: result.fates?.rules.isScript,
    keepsRepeats: endsAtFailure,
  });

  // Read the trace. The list is not needed if a rerun recorded the handlers' calls.
  const sinks: TraceSink[] = [survey, overwrites];
  if (lastCall === undefined) sinks.push(endsAtFailure ? untilFailure(timeline, failureEvent, invocations) : timeline);
  if (courseRecorder) sinks.push(courseRecorder);
  trace.forEach({
    event: (event) => sinks.forEach((sink) => sink.event(event)),
    annotation: (annotation) => sinks.forEach((sink) => sink.annotation?.(annotation)),
  });
  const course = courseRecorder?.finish();
  const sources = { facts, survey, reports: new Reports(survey, facts), events };

  if (lastCall !== undefined) {
    const steps = aroundCalls(lastCall, overwrites.steps(), sources);
    return { steps, focus: steps.length - 1, course };
  }
  if (failureEvent !== undefined) {
    const steps = ofViolation(failureEvent, timeline.finish(result), overwrites.steps(), sources);
    return { ...arranged(steps, steps[0]), course };
  }
  return { ...stepsWithoutFailure(timeline, course, sources), course };
}

/** For a run without a failing event: its list, with the steps of its metric or else with its ending. */
function stepsWithoutFailure(
  timeline: RunSteps,
  course: MetricCourse | undefined,
  sources: Sources,
): Omit<Steps, "course"> {
  const { facts } = sources;
  const { subject, result } = facts;
  const metricEvidence = subject.kind === "metric" ? metricSteps(course, sources) : [];

  // The first event that the metric counts already has a step in `metricEvidence`, so the list need not repeat it.
  const repeatsEvidence = ({ kind, event }: Moment): boolean => kind === "node" && event === metricEvidence[0]?.event;
  const moments = timeline.finish({ ...result, catchUps: facts.findCatchUps?.() });
  const listed = listedSteps(moments, sources).filter(({ moment }) => moment.effect || !repeatsEvidence(moment));

  const endingKind = subject.kind === "none" ? "recovery" : "harm";
  const ending = metricEvidence.length > 0 ? [] : endingStep(sources, endingKind);

  // The candidates for the focus, of which the most specific wins.
  const loss = subject.name === "writes.lost" ? listed.find(({ moment }) => moment.effect === "loss") : undefined;
  const mayFocusOnList = listed.some(({ step }) => step.kind === "harm") || subject.kind === "none";
  const listFocus = mayFocusOnList ? focusOf(listed) : undefined;
  const focus = loss?.step ?? metricEvidence[0] ?? listFocus ?? ending[0];

  return arranged([...metricEvidence, ...conflictSteps(sources), ...listed.map(({ step }) => step), ...ending], focus);
}

/**
 * Passes events on only until the failure has happened and its operations have ended. The list merges related events
 * into one step, which would otherwise include later ones.
 */
function untilFailure(timeline: RunSteps, failureEvent: number, invocations: readonly TraceEvent[]): TraceSink {
  const pending = new Set(invocations.map(({ operation }) => operation));
  let untilNs = Infinity;
  let isOver = false;

  return {
    event(event) {
      const { id, kind, time, operation } = event;
      isOver = time > untilNs;
      if (isOver) return;

      if (kind === "ok" || kind === "fail" || kind === "info") pending.delete(operation);
      if (id >= failureEvent && pending.size === 0) untilNs = time;
      timeline.event(event);
    },
    annotation(annotation) {
      if (!isOver) timeline.annotation(annotation);
    },
  };
}

/**
 * Removes duplicates, and sorts the steps by time. Two steps are duplicates if they have the same event and one's text
 * starts with the other's. Of those, the focus stays, or else the longer one, or else the first.
 */
function arranged(candidates: readonly Step[], focus: Step | undefined): Omit<Steps, "course"> {
  const replaces = (other: Step, step: Step): boolean => {
    if (other === step || other.event !== step.event) return false;
    if (step === focus) return false;
    if (other === focus) return other.text.startsWith(step.text) || step.text.startsWith(other.text);
    if (other.text === step.text) return candidates.indexOf(other) < candidates.indexOf(step);
    return other.text.startsWith(step.text);
  };
  const steps = candidates.filter((step) => !candidates.some((other) => replaces(other, step)));

  // The focus comes last among the steps of its event.
  steps.sort((a, b) => a.timeNs - b.timeNs || a.event - b.event || Number(a === focus) - Number(b === focus));
  return { steps, focus: focus === undefined ? steps.length - 1 : steps.indexOf(focus) };
}
