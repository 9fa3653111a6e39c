import { exceptionTemplateOf, gistOf, templateOf, wordsOfMessage } from "../../explain/free-text.ts";
import type { ExpectationResult, RunResult, ViolationResult } from "../../result/result.ts";
import { unknownFieldMessage } from "../../scenario/outcome/invariant-gaps.ts";
import type { Failure } from "../jobs/job.ts";
import { huntingOf } from "../subject.ts";

/** Every way in which a run failed: the invariants that broke, in the order in which they did, then other expectations. */
export function failuresOf(result: RunResult, protocol: object): Failure[] {
  const invariants = result.expectations.some(({ name, verdict }) => name === "invariants" && verdict === "fail");
  const broken = invariants ? result.violations.map((violation) => ofViolation(violation, result)) : [];
  const failed = result.expectations
    .filter(({ name, verdict }) => verdict === "fail" && !(name === "invariants" && broken.length > 0))
    .map((one) => ({ ...ofExpectation(one), ...huntingOf(protocol).wordsOfFailure?.(result, one.name) }));
  return [...broken, ...failed];
}

/** A protocol's author wrote the message, so it is all there is to go by. */
function ofViolation(violation: ViolationResult, { ownInvariants, protocol }: RunResult): Failure {
  const { invariant: name, message, event } = violation;
  if (name === "handlers return") return ofException(violation);
  const failure = { name, message, shape: `${name}: ${templateOf(message)}`, symptom: gistOf(message), event };
  const inputError = unknownFieldMessage(violation, ownInvariants, protocol);
  return inputError === undefined ? failure : { ...failure, inputError };
}

/** One line is one failure. A helper such as `assert` throws for many reasons, so shrinking keeps the text too. */
function ofException({ invariant: name, message, place, event }: ViolationResult): Failure {
  const symptom = exceptionTemplateOf(message);
  const thrown = place !== undefined && { place, words: wordsOfMessage(symptom) };
  return { name, message, shape: `${name}: ${place ?? symptom}`, symptom, ...thrown, event };
}

function ofExpectation({ name, detail, anomaly, place, symptom, cannotStart, event = -1 }: ExpectationResult): Failure {
  const shape = [name, anomaly, place && `(${place})`].filter(Boolean).join(": ");
  const failure = { name, message: detail, shape, symptom: anomaly ?? place ?? symptom ?? "", event };
  return cannotStart ? { ...failure, cannotStart: true } : failure;
}
