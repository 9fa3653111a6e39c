import { gistOf, templateOf, wordsOfMessage } from "../../explain/free-text.ts";
import type { ExpectationResult, RunResult, ViolationResult } from "../../scenario/outcome/result.ts";
import type { Failure } from "../jobs/job.ts";

/** Every way in which a run failed: the invariants that broke, in the order in which they did, then other expectations. */
export function failuresOf(result: RunResult): Failure[] {
  const invariants = result.expectations.some(({ name, verdict }) => name === "invariants" && verdict === "fail");
  const broken = invariants ? result.violations.map(ofViolation) : [];
  const failed = result.expectations
    .filter(({ name, verdict }) => verdict === "fail" && !(name === "invariants" && broken.length > 0))
    .map((one) => ({ ...ofExpectation(one), ...(one.cannotStart && { cannotStart: true as const }), ...wordsOfTest(result, one.name) }));
  return [...broken, ...failed];
}

function wordsOfTest({ services }: RunResult, name: string): Pick<Failure, "words"> {
  const thrown = services?.failures.find((one) => one.name === name);
  return thrown === undefined ? {} : { words: wordsOfMessage(thrown.message) };
}

/** A protocol's author wrote the message, so it is all there is to go by. Exceptions differ only after their name. */
function ofViolation({ invariant: name, message, event }: ViolationResult): Failure {
  const symptom = name === "handlers return" ? templateOf(message) : gistOf(message);
  return { name, message, shape: `${name}: ${templateOf(message)}`, symptom, event };
}

function ofExpectation({ name, detail, anomaly, place, symptom, event = -1 }: ExpectationResult): Failure {
  const shape = [name, anomaly, place && `(${place})`].filter(Boolean).join(": ");
  return { name, message: detail, shape, symptom: anomaly ?? place ?? symptom ?? "", event };
}
