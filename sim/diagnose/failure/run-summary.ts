/**
 * Summarizes a finished run, for `explain` and the replay. The summary is about one subject (`run-subject.ts`), such as
 * the invariant that was violated. It has a heading (`summary-words.ts`), and the steps that lead to the subject.
 *
 * The steps come from the first of these sources that applies:
 *
 * 1. an explanation that the trace stores, or that the caller passes;
 * 2. for a run that is too long to read, only the failure itself;
 * 3. the analysis of an architecture's change, or of services;
 * 4. the trace's events.
 */
import { summaryOfFacts, type FactSummary, type Headline } from "../../explain/facts/summary.ts";
import { stepsOfChange } from "../../explain/changes.ts";
import {
  stepsOf,
  type FailureStory,
  type MetricSubject,
  type RunFacts,
  type Subject,
  type Summary,
} from "../../explain/steps/index.ts";
import { outagesOf } from "../../explain/wait.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { isProgram, ownOperationsOf } from "../../runtime/program.ts";
import type { RunResult } from "../../result/result.ts";
import type { Searchable } from "../../trace/lookup.ts";
import { missedWriteIn } from "../../observe/replicas/lost-writes/missed-write.ts";
import { declarationsOf } from "../../run/declarations.ts";
import { metricFor, measuredText, metricOf } from "./metric-subject.ts";
import { subjectOf, type RunSubject } from "./run-subject.ts";
import { definitionsOf, endingOf, headlineOf, phraseOf } from "./summary-words.ts";

export interface SummaryOptions {
  /** Undefined if it cannot be loaded. Its events then appear by their names. */
  readonly protocol: AnyProtocol | undefined;
  readonly protocolOptions?: unknown;
  /** The events that invoked the operations of a violated level's counterexample. */
  counterexample(level: string): readonly number[];
  /** A longer run is not read, and its only step is its failure. */
  readonly mostEvents?: number;
  readonly lastCall?: RunFacts["lastCall"];
  readonly findConflict?: RunFacts["findConflict"];
  readonly findCatchUps?: RunFacts["findCatchUps"];
  /** In place of the one that the trace stores. */
  readonly explanation?: FailureStory | undefined;
}

/** The caller supplies the steps of services, so that a protocol's run does not load their analysis. */
export function summaryOfRun(
  trace: Searchable,
  result: RunResult,
  options: SummaryOptions & Pick<RunFacts, "statements">,
  servicesSteps?: (subject: Subject) => Pick<Summary, "steps" | "focus" | "course"> | undefined,
): Summary {
  const { protocol, mostEvents = Infinity, lastCall } = options;
  const about = subjectOf(result);
  const { subject } = about;
  const metric = metricToShow(about, result, protocol);
  const stored = options.explanation ?? (trace.footer.story as FailureStory | undefined);
  const heading = headingOf(about, metric, result, protocol, stored?.omitted);

  if (stored !== undefined && stored.steps.length > 0) return { ...heading, ...stored, course: undefined };
  if (trace.footer.events > mostEvents) return { ...heading, ...onlyTheFailure(about, result) };

  const analysis = changeSteps(result, subject) ?? servicesSteps?.(subject);
  if (analysis !== undefined) return { ...heading, finder: result.services ? "services" : "change", ...analysis };

  const facts: RunFacts = {
    subject: subject.kind === "level" ? withExample(about, trace, result, options) : subject,
    lastCall,
    statements: options.statements,
    findConflict: options.findConflict,
    findCatchUps: options.findCatchUps,
    metric,
    ending: subject.kind === "metric" && metric !== undefined ? metric.sentence : endingOf(subject, result),
    result: { ...result, outages: outagesOf(trace) },
    declarations: protocol
      ? declarationsOf(protocol, options.protocolOptions)
      : { showsNewEvents: !result.services && !trace.header.architecture },
    words: protocol?.words ?? {},
    metrics: protocol === undefined ? {} : metricsConfigOf(protocol),
  };
  return { ...heading, ...stepsOf(trace, facts, result.virtualTimeNs) };
}

/** What the report, the replay and `explain` open with. Undefined for a result without facts. */
export function reportSummary(result: RunResult, protocol: AnyProtocol | undefined): FactSummary | undefined {
  if (result.facts === undefined) return undefined;
  const { subject, expectation } = subjectOf(result);
  if (subject.kind === "none") return summaryOfFacts(result);

  const metric = expectation && metricFor(expectation, result, protocol);
  return summaryOfFacts(result, { name: subject.name, sentence: headlineOf(subject, metric, result) });
}

const asParagraph = ({ headline, rest }: FactSummary): Headline => ({ text: headline.join(". "), rest });

/** The subject's metric. A run without a subject shows the first metric that it has an expectation on. */
function metricToShow({ subject, expectation }: RunSubject, result: RunResult, protocol: AnyProtocol | undefined) {
  const shown = subject.kind === "none" ? result.expectations.find(({ name }) => metricOf(name, result)) : expectation;
  return shown && metricFor(shown, result, protocol);
}

/** Everything but the steps. `omitted` is what a stored explanation says about steps that it lacks. */
function headingOf(
  { subject, expectation }: RunSubject,
  metric: MetricSubject | undefined,
  result: RunResult,
  protocol: AnyProtocol | undefined,
  omitted: string | undefined,
) {
  const definitions = definitionsOf(subject, result, protocol);
  if (omitted !== undefined) definitions.push({ term: "Steps", text: omitted });

  const summary = reportSummary(result, protocol);
  return {
    headline: headlineOf(subject, metric, result),
    facts: summary && asParagraph(summary),
    ...(subject.kind === "metric" && metric !== undefined && { measured: measuredText(metric) }),
    verdict: shownVerdict(subject, result),
    kind: subject.kind,
    ...(expectation?.missedWrite !== undefined && { missedWrite: expectation.missedWrite }),
    ...(result.changeStory && { change: result.changeStory }),
    definitions,
    ...(omitted !== undefined && { omitted }),
  } as const;
}

/** "harm" is a pass with a problem: one that the scenario expects, or one that no expectation covers. */
function shownVerdict({ kind, isExpected }: Subject, { verdict, unchecked }: RunResult): Summary["verdict"] {
  if (kind !== "none") return isExpected ? "harm" : "fail";
  if (verdict !== "pass") return "unknown";
  return unchecked === undefined ? "pass" : "harm";
}

function onlyTheFailure({ subject, expectation }: RunSubject, result: RunResult) {
  const { event, message: text } = subject;
  const timeNs = result.violations[0]?.atNs ?? expectation?.atNs ?? 0;
  const steps = event === undefined ? [] : [{ event, timeNs, kind: "harm", text } as const];
  return { steps, focus: steps.length - 1, course: undefined };
}

/** The steps of an architecture's run follow the change that went wrong. Undefined if no change explains the subject. */
export function changeSteps({ changeStory, violations, expectations }: RunResult, { name, event, message }: Subject) {
  if (changeStory === undefined || changeStory.check !== name) return undefined;

  const violation = violations.find(({ invariant }) => invariant === name);
  const { atNs = 0 } = violation ?? expectations.find((expectation) => expectation.name === name)!;
  return { ...stepsOfChange(changeStory, { event: event ?? 0, atNs, message: phraseOf(message) }), course: undefined };
}

/** Adds to a violated consistency level the operations that show the violation. */
function withExample(about: RunSubject, trace: Searchable, result: RunResult, options: SummaryOptions) {
  const { subject } = about;
  const { counterexample, lastCall } = options;

  // A read that misses a write across a partition is a better example than a violation that needed no fault.
  const wantsBetterExample = lastCall === undefined && isExpectedBeforeAllFaults(about, result);
  const missedWrite = wantsBetterExample ? missedWriteIn(trace) : undefined;
  return { ...subject, ...(missedWrite ?? { invocations: counterexample(subject.name) }) };
}

function isExpectedBeforeAllFaults({ subject, expectation }: RunSubject, { faults }: RunResult): boolean {
  if (subject.name !== "linearizable" || !subject.isExpected) return false;

  const violatedAtNs = expectation?.atNs ?? Infinity;
  return faults.length > 0 && faults.every(({ fromNs }) => fromNs > violatedAtNs);
}

function metricsConfigOf(protocol: AnyProtocol): RunFacts["metrics"] {
  return {
    declared: protocol.metrics,
    refusals: protocol.refusals,
    model: typeof protocol.model === "string" ? protocol.model : undefined,
    hasPrograms: isProgram(protocol.client),
    ownOperations: ownOperationsOf(protocol),
  };
}
