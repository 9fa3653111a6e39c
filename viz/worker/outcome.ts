/**
 * Turns a run's result into what the page shows of it: each check with its status, the metrics with their units, the
 * bottleneck, and the scenario's `question` or `incident`, if it has one. Only the worker imports this.
 *
 * That needs a few parts of the scenario. If the scenario cannot be loaded, they are read from its plain YAML.
 */
import { parse } from "yaml";
import { bottleneckText, isBusy } from "../../sim/explain/utilization.ts";
import { withBounds } from "../../sim/metrics/bounds.ts";
import { declareMetrics, formatMeasured, metricInfo, shownUnit } from "../../sim/metrics/index.ts";
import { showsProblem } from "../../sim/scenario/outcome/harm.ts";
import type { Override } from "../../sim/scenario/reading/overrides.ts";
import { withAnswer } from "../../sim/scenario/outcome/question.ts";
import type { ExpectationResult, RunResult } from "../../sim/result/result.ts";
import type { Incident, Scenario } from "../../sim/scenario/scenario.ts";
import { flowText } from "../../sim/scenario/reading/written.ts";
import type { TraceHeader } from "../../sim/trace/event.ts";
import type { Measurement, OutageShown, RunOutcome, Status } from "../model/narrative/outcome.ts";
import { isKnown, scenarioFrom } from "../workerRun.ts";

/** The parts of a scenario that an outcome needs. */
interface ScenarioClaims extends Pick<Scenario, "expect" | "question"> {
  readonly incident?: IncidentFacts | undefined;
}

/** A real outage that the scenario reproduces. `cured`, the scenario with its fix, is not needed here. */
type IncidentFacts = Omit<Incident, "cured">;

type Mapping = { readonly [key: string]: unknown };

/** For a trace, which may be old, or come from a protocol that this page cannot load. */
export function outcomeOfTrace(header: TraceHeader, result: RunResult): RunOutcome {
  const { protocol, scenario: name, seed, source } = header;
  try {
    if (isKnown(protocol)) return outcomeOf(scenarioFrom(source, { name, seed }), result);
  } catch {
    // This version rejects the scenario, but its trace still has to open.
  }

  declareUnits(result);
  return outcomeOf(claimsInYaml(source), result);
}

export function outcomeOf({ expect, question, incident }: ScenarioClaims, result: RunResult): RunOutcome {
  // Results written before `harm` existed do not have the flag, so the scenario is consulted as well.
  const expectedProblems = expect.filter(showsProblem).map(checkNameOf);
  const checks = result.expectations.map((check) => ({
    name: check.name,
    status: statusOf(check, expectedProblems.includes(check.name)),
    detail: check.detail,
    finding: check.finding ?? check.detail,
    comparison: check.limit?.comparison,
    event: check.event,
    atNs: check.atNs,
  }));

  const answer = question && withAnswer(result, question).question?.answer;
  const bottlenecks = result.utilization?.filter(isBusy).map(bottleneckText) ?? [];
  return {
    checks,
    metrics: measurementsOf(result),
    bottleneck: bottlenecks.join(", then ") || undefined,
    question: question && { asks: question.asks, answer: answer ?? "", change: settingsText(question.change) },
    outage: incident && outageOf(incident),
  };
}

function checkNameOf(expectation: Scenario["expect"][number]): string {
  if (expectation.type === "metric") return expectation.metric;
  if (expectation.type === "consistency") return expectation.level;
  return expectation.type;
}

/** If a check expects a problem, such as `linearizable: false`, a pass means `harm`, and a failure means `absent`. */
function statusOf({ verdict, harm, event }: ExpectationResult, expectsProblem: boolean): Status {
  if (verdict === "unknown") return "unknown";
  if (verdict === "fail") return expectsProblem ? "absent" : "fail";

  const showsHarm = harm === true || expectsProblem || event !== undefined;
  return showsHarm ? "harm" : "pass";
}

function measurementsOf(result: RunResult): RunOutcome["metrics"] {
  const { lowerBounds = {} } = result;
  const measurements: [string, Measurement][] = [];
  for (const [key, value] of Object.entries(withBounds(result) ?? {})) {
    // In a result, the key of a duration ends in `Ns`.
    const name = key.replace(/Ns$/, "");
    const unit = shownUnit(name) ?? (name === key ? "number" : "duration");
    const isLowerBound = Object.hasOwn(lowerBounds, name);
    measurements.push([name, { value, unit, better: betterDirection(name), ...(isLowerBound && { isLowerBound }) }]);
  }
  return Object.fromEntries(measurements);
}

function betterDirection(metric: string): Measurement["better"] {
  const info = metricInfo(metric);
  if (info?.isWelcome === true) return "higher";
  return info?.isHarmful === true ? "lower" : undefined;
}

function outageOf({ date, source, note, reported, cure, fitted = {}, differences }: IncidentFacts): OutageShown {
  const texts = Object.entries(reported).map(([name, value]) => [
    name,
    typeof value === "number" ? formatMeasured(name, value) : String(value),
  ]);
  return { date, source, note, reported: Object.fromEntries(texts), fitted, differences, change: settingsText(cure) };
}

/** `options.preVote: true, nodes: 5` */
function settingsText(settings: readonly Override[] = []): string {
  const unquoted = (value: string): string => value.replace(/^"(.*)"$/, "$1");
  return settings.map(({ path, value }) => `${path}: ${unquoted(value)}`).join(", ");
}

// The rest is for a scenario that cannot be loaded.

/** The result's time series (`courses`) record the unit of each metric that its protocol declared. */
function declareUnits({ courses = {} }: RunResult): void {
  for (const [name, { unit }] of Object.entries(courses)) {
    declareMetrics({ [name]: { event: name, field: "value", unit: unit === "money" ? "number" : unit, summary: "" } });
  }
}

/** Reads the scenario as plain YAML, because it cannot be validated without its protocol. */
function claimsInYaml(source: string): ScenarioClaims {
  const file = mappingOf(plainData(source));
  const question = mappingOf(file["question"]);
  const incident = mappingOf(file["incident"]);

  // Only the checks that expect a problem matter, and of those only the name.
  const negated = Object.entries(mappingOf(file["expect"])).filter(([, holds]) => holds === false);
  return {
    expect: negated.map(([level]) => ({ type: "consistency", level, holds: false })),
    ...("asks" in question && { question: readQuestion(question) }),
    ...("cure" in incident && { incident: readIncident(incident) }),
  };
}

function readQuestion({ asks, answer, change }: Mapping): NonNullable<Scenario["question"]> {
  return { asks: textOf(asks), answer: textOf(answer), change: settingsOf(change) };
}

function readIncident({ date, source, reported, fitted, differences, cure }: Mapping): IncidentFacts {
  const { note, ...reportedMetrics } = mappingOf(reported);
  return {
    date: textOf(date),
    source: textOf(source),
    ...(typeof note === "string" && { note }),
    reported: reportedMetrics as Incident["reported"],
    fitted: mappingOf(fitted) as Incident["fitted"],
    differences: textOf(differences) || undefined,
    cure: settingsOf(cure),
  };
}

/** Parses YAML. Undefined if it is invalid. */
export function plainData(source: string): unknown {
  try {
    return parse(source, { logLevel: "error" });
  } catch {
    return undefined;
  }
}

/** The value if it is an object, and otherwise an empty one. */
export const mappingOf = (value: unknown): Mapping =>
  typeof value === "object" && value !== null ? (value as Mapping) : {};

const textOf = (value: unknown): string => (typeof value === "string" ? value : "");

const settingsOf = (value: unknown): Override[] =>
  Object.entries(mappingOf(value)).map(([path, setting]) => ({ path, value: flowText(setting) }));
