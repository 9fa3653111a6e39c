/**
 * Verdicts on histories, ours or anybody's: needs no simulator, in Node and in the browser. What is true of each level is in
 * known-levels.ts, the models are in models/, the formats in import/; each is a file of its own.
 */
import { beginReading as begin, type ReadOptions, type Recording } from "./import/index.ts";
import { recognise } from "./models/recognise.ts";

export { CheckError } from "./check-error.ts";
export { check, type CheckOptions, mustJudge, noteModel } from "./check.ts";
export { Convergence } from "./convergence.ts";
export { HistoryError, formatHistory, operationsOf } from "./history.ts";
export type { HistoryEvent, HistoryProblem, Operation } from "./history.ts";
export { type ReadOptions, type Recording, formatAliases, formats, isBinaryHistory, isSessionLog, together } from "./import/index.ts";
export { fits, isolationLevels, knownLevel, knownLevels, levels, levelsFor, type Shows } from "./known-levels.ts";
export { implies } from "./lattice.ts";
export { anyModelOf, models, modelOf } from "./models/index.ts";
export type { Model } from "./models/model.ts";
export { defineModel, type ModelDefinition, ModelError } from "./models/own.ts";
export { judgedOf, transactionModels } from "./transactional.ts";
export { forbids } from "./transactions/anomalies.ts";
export { anomaliesOf, type GraphOptions, judgeByGraph, judgeListAppend } from "./transactions/judge.ts";
export { type LegalOrder, type Reason, type Verdict, type VerdictKind, worst } from "./verdict.ts";
export { type Verification, verify } from "./verify/verify.ts";
export { judgedTransactions } from "./transactions/told-apart.ts";
export { transactionsOf } from "./transactions/transaction.ts";
export { verifyBag } from "./messages/verify-bag.ts";
export { verifyMessages } from "./messages/verify.ts";
export { verifyTransactions } from "./transactions/verify.ts";
export { jsonText, parseJson } from "./whole.ts";
export { verifyBank } from "./transactions/verify-bank.ts";

/** Takes a history in chunks, and gives its recording at the end. */
export interface HistoryReading {
  push(chunk: string): void;
  end(): Recording;
}

/**
 * Begins to read a history, recognised by its content unless `format` says what it is. A binary one comes as a
 * text, too, in which each character is a byte. Both `push` and `end` throw a {@link HistoryError} with every mistake and its place.
 */
export function beginReading(options: ReadOptions = {}): HistoryReading {
  const reading = begin(options);
  return {
    push: (chunk) => reading.push(chunk),
    end() {
      const recording = reading.end();
      return { ...recording, model: recording.model ?? recognise(recording.operations ?? recording.history, recording.functions) };
    },
  };
}

/** Reads a history that is there as a whole, as {@link beginReading} does. */
export function readHistory(text: string, options: ReadOptions = {}): Recording {
  const reading = beginReading(options);
  reading.push(text);
  return reading.end();
}
