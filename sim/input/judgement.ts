/** Checks an imported history, for both the command line and the browser. */
import {
  check,
  CheckError,
  HistoryError,
  judgedOf,
  judgedTransactions,
  modelOf,
  parseJson,
  verify,
  verifyBag,
  verifyBank,
  verifyMessages,
  verifyTransactions,
} from "../check/index.ts";
import type { HistoryProblem, Model, Operation, Recording, Verdict, Verification } from "../check/index.ts";
import { withTiesOverlapping } from "../check/import/ties.ts";
import { knownLevel } from "../check/known-levels.ts";
import { unlessNeverRead } from "../check/never-read.ts";
import { InputError, inputError } from "../scenario/reading/diagnostics.ts";
import { UsageError } from "./usage-error.ts";
import { diagnosticsOf, type LinesAt } from "./lines.ts";

export interface JudgeOptions {
  readonly model: string | undefined;
  readonly consistency: string | undefined;
  readonly format: string | undefined;
  /** Maps a harness's operation names to ours. */
  readonly rename?: ReadonlyMap<string, string> | undefined;
  readonly budget: number | undefined;
  /** The initial state, as the user typed it. */
  readonly initial?: string | undefined;
  /** Whether the verdict also lists which other levels hold. */
  readonly lattice: boolean;
  /** Whether to ignore the versions that the protocol reported. */
  readonly isBlackBox: boolean;
  readonly verify: boolean;
}

export interface JudgedHistory {
  readonly file: string;
  /** The format in which the file was read. */
  readonly format: string;
  /** Warnings about what was ignored in the file. */
  readonly warnings: readonly HistoryProblem[];
  /** The line at which the file is truncated, if it is. */
  readonly brokenOff: number | undefined;
  readonly verdict: Verdict;
  /**
   * The operations that the verdict's positions refer to. It is empty for a large history if the verdict names none.
   */
  readonly operations: readonly Operation[];
  /** The independent check of the verdict, if `verify` was set. */
  readonly verification?: Verification | undefined;
}

/** An imported history, with access to its lines for error messages. */
export interface HistoryFile {
  readonly file: string;
  readonly recording: Recording;
  readonly linesAt: LinesAt;
}

/** A custom model, and a way to report what it throws at its source line. */
interface ModelModule {
  readonly model: Model;
  locate(error: unknown): InputError;
}

type JudgeRequest = Pick<JudgeOptions, "lattice" | "isBlackBox" | "verify"> & Partial<JudgeOptions>;

/** Checks a history. Throws an InputError or a UsageError if it cannot be checked. */
export function judge(history: HistoryFile, request: JudgeRequest, customModel?: ModelModule): JudgedHistory {
  const judged = judgeAsOrdered(history, request, customModel);
  if (judged.verdict.verdict !== "fail" || !history.recording.hasCrossingTies) return judged;
  const level = knownLevel(judged.verdict.consistency);
  if (level !== undefined && level.needsTime !== true) return judged;

  // The violation may be due to the order that the import gave to equal times.
  const overlapping = { ...history, recording: withTiesOverlapping(history.recording) };
  const confirmed = judgeAsOrdered(overlapping, request, customModel);
  if (confirmed.verdict.verdict !== "pass") return confirmed;

  const { consistency, model, algorithm, operations, explored } = confirmed.verdict;
  const detail = "the verdict depends on the order of events with equal times; record them with a finer clock";
  const verdict = { verdict: "unknown", consistency, model, algorithm, operations, explored, detail } as const;
  return { ...confirmed, verdict, verification: undefined };
}

function judgeAsOrdered(
  { file, recording, linesAt }: HistoryFile,
  {
    model = recording.model,
    consistency = recording.consistency,
    budget,
    initial,
    lattice,
    isBlackBox,
    verify: isVerified,
  }: JudgeRequest,
  customModel?: ModelModule,
): JudgedHistory {
  const { lines, hasRealTime } = recording;
  // A custom model defines its own initial state.
  const recordedInitial = customModel === undefined ? recording.initial : undefined;
  const initialState = initial === undefined ? recordedInitial : typedValue(initial);
  // A test that failed to start leaves an empty history, which must not pass.
  if (lines.length === 0) throw inputError(file, "the history is empty: it contains no operations");
  try {
    const checked = check(recording.operations ?? recording.history, {
      model: customModel?.model ?? model,
      consistency,
      budget,
      lines,
      hasRealTime,
      lattice,
      failed: recording.failed,
      minimal: true,
      initial: initialState,
      ...(isBlackBox && { versions: "ignore" as const }),
    });
    const operations = recording.operations ?? judgedOf(recording.history, model, lines);
    const verdict = unlessNeverRead(checked, operations);
    return {
      file,
      format: recording.format,
      warnings: recording.warnings ?? [],
      brokenOff: recording.brokenOff,
      operations,
      verdict,
      ...(isVerified && { verification: verificationOf(verdict, operations, recording, customModel, model) }),
    };
  } catch (error) {
    if (error instanceof CheckError) throw new UsageError(error.message);
    if (!(error instanceof HistoryError)) throw customModel === undefined ? error : customModel.locate(error);
    throw new InputError(diagnosticsOf(file, error.problems, linesAt));
  }
}

/** Parses a value such as `5`, `"5"`, `[1, 2]` or `nil`. Anything else is a string, without a keyword's colon. */
function typedValue(typed: string): unknown {
  if (/^(nil|null)$/.test(typed)) return null;
  try {
    return parseJson(typed);
  } catch {
    return typed.replace(/^:/, "");
  }
}

function verificationOf(
  verdict: Verdict,
  operations: readonly Operation[],
  { history, lines }: Recording,
  customModel: ModelModule | undefined,
  model = "kv",
): Verification {
  if (customModel !== undefined) return verify(verdict, operations, customModel.model);
  if (model === "list-append" || model === "rw-register") {
    return verifyTransactions(verdict, judgedTransactions(verdict, history, model, lines));
  }
  if (model === "kafka") return verifyMessages(verdict, operations);
  if (model === "bag") return verifyBag(verdict, operations);
  return model === "bank" ? verifyBank(verdict, operations) : verify(verdict, operations, modelOf(model));
}
