/**
 * Chooses the subject of a run: the one thing that its summary and its explanation are about. A failure comes before a
 * problem that the scenario expects, and an invariant before an expectation. The kinds of subject are:
 *
 * - "violation": an invariant;
 * - "level": a consistency level, such as `linearizable`;
 * - "metric": an expectation on a metric;
 * - "check": any other expectation, such as `converged`;
 * - "none": the run has nothing to show.
 */
import { mentionsIn } from "../../explain/free-text.ts";
import type { Subject } from "../../explain/steps/index.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { ExpectationResult, RunResult } from "../../result/result.ts";
import { metricOf } from "./metric-subject.ts";

export interface RunSubject {
  readonly subject: Subject;
  /** Unset for the kinds "violation" and "none". */
  readonly expectation?: ExpectationResult;
}

export function subjectOf(result: RunResult): RunSubject {
  const { expectations, violations } = result;
  const failed = expectations.filter(({ verdict }) => verdict === "fail");

  const [violation] = violations;
  const isViolationExpected = expectations.find(({ name }) => name === "invariants")?.verdict !== "fail";
  if (violation !== undefined && (!isViolationExpected || failed.length === 0)) {
    const { invariant: name, message, event, nodes } = violation;
    const mentions = mentionsIn(message);
    return { subject: { kind: "violation", name, message, mentions, event, nodes, isExpected: isViolationExpected } };
  }

  const candidates = failed.length > 0 ? failed : expectations.filter(showsExpectedProblem);
  const expectation = candidates.find(({ event }) => event !== undefined) ?? candidates[0];
  if (expectation === undefined) return { subject: { kind: "none", name: "", message: "", isExpected: false } };
  return { subject: subjectOfExpectation(expectation, result), expectation };
}

function showsExpectedProblem({ verdict, harm, event }: ExpectationResult): boolean {
  return verdict === "pass" && (Boolean(harm) || event !== undefined);
}

function subjectOfExpectation(expectation: ExpectationResult, result: RunResult): Subject {
  const { name, event, brief, key, anomaly, symptom, transactions } = expectation;
  const serviceFailure = result.services?.failures.find((failure) => failure.name === name);
  return {
    kind: kindOf(expectation, result),
    name,
    message: expectation.finding ?? expectation.detail,
    event,
    isExpected: expectation.verdict === "pass",
    brief,
    key,
    anomaly,
    symptom,
    transactions,
    mentions: serviceFailure && mentionsIn(serviceFailure.message),
  };
}

function kindOf({ name, event }: ExpectationResult, result: RunResult): "metric" | "level" | "check" {
  if (metricOf(name, result)) return "metric";
  return isLevel(name) && event !== undefined ? "level" : "check";
}
