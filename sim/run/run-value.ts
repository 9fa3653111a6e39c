/**
 * The types of what the library's `run` returns. They differ only in `metric`, and must fit the programs of every
 * release: a result that was loaded from JSON has no `metric`, and a fresh one always has it.
 */
import type { HistoryEvent } from "../check/history.ts";
import type { RunResult } from "../scenario/outcome/result.ts";
import type { MetricName, ProtocolChoice } from "../scenario/typed/define.ts";

interface RunData extends Omit<RunResult, "files" | "wallTimeMs"> {
  readonly history: readonly HistoryEvent[];
}

interface Measured<Name> {
  /**
   * A metric by its name in `expect`, with durations in nanoseconds. Null if there was nothing to measure, or if it had
   * not ended. Throws a RangeError for an unknown name. For a period or percentile that it lacks, the run is repeated.
   */
  metric(name: Name): number | null;
}

interface MaybeMeasured {
  /**
   * `metric(name: string): number | null`, as in {@link MeasuredRun}. Every result of `run` has it, and one that was
   * loaded from JSON does not. Only `any` lets a member be both optional and callable.
   */
  metric?: any;
}

interface MeasuredByAnyName {
  /**
   * A metric by its name in `expect`, with durations in nanoseconds, or null if there was nothing to measure. A direct
   * call needs no check for null. Passed as a function, as in `names.map(result.metric)`, it has the second signature.
   */
  metric(name: string): any;
  metric(name: string): number | null;
}

type IsAny<Type> = 0 extends 1 & Type ? true : false;
type MembersOf<Origin> = RunData & (IsAny<Origin> extends true ? MaybeMeasured : MeasuredByAnyName);

/**
 * An optional member does not fit a required one, yet `let result = run(…)` must accept a `RunValue`. So both are one
 * generic type, which the compiler compares by its argument alone, and `any` fits every argument.
 */
type RunOf<in out Origin> = { [Member in keyof MembersOf<Origin>]: MembersOf<Origin>[Member] };

// The tuple keeps the compiler from treating this name as a new alias, which it would compare member by member.
/** One run: its result, as `splitbrain run --json` prints it, and what the clients saw. */
export type RunValue = [RunOf<any>][0];

/** The result of a scenario whose metrics the compiler knows. If it knows none, any {@link RunValue} fits. */
export type MeasuredRun<Name = string> = RunData & (string extends Name ? MaybeMeasured : Measured<Name>);

/** `IsDefined` is unknown in `ReturnType<typeof run>`, which stays as loose as a `RunValue`. */
export type ResultOfRun<Chosen extends ProtocolChoice, IsDefined> = ProtocolChoice extends Chosen
  ? unknown extends IsDefined
    ? RunValue
    : RunOf<"fresh">
  : MeasuredRun<MetricName<Chosen>>;
