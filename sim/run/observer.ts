/** What a run asks of its observers. */
import type { VerdictKind } from "../check/verdict.ts";
import type { Remark } from "../explain/remarks/remark.ts";
import type { MetricValues } from "../metrics/index.ts";
import type { AnyProtocol } from "../protocol.ts";
import type { ExpectationResult, NotAsked, RunResult } from "../result/result.ts";
import type { TraceSink } from "../trace/event.ts";
import type { WorldOptions } from "../world/world.ts";
import type { Purpose, RunOptions } from "./options.ts";
import type { Run, RunOutcome } from "./run.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { LostChange } from "../explain/lost-changes.ts";

export type Judgement = { readonly expectations: readonly ExpectationResult[]; readonly notAsked: readonly NotAsked[] };

/** `rerun`, with the observers of the run that is being reviewed. */
export type Repeat = <Seen>(
  scenario: Scenario,
  options: Partial<RunOptions>,
  advance: (run: Run) => Seen,
) => { seen: Seen; result: RunResult };

export interface JudgedRun extends Judgement {
  readonly verdict: VerdictKind;
}

/**
 * The hooks are in the order of their calls, and every observer finishes one before the next starts. Only `baseline`,
 * `control` and `explain` may start runs of other scenarios, and only `review` calls them.
 */
export interface Observer {
  readonly sinks?: readonly TraceSink[];
  /** Runs in place of the scenario's. At most one observer has it. */
  readonly protocol?: AnyProtocol;
  readonly worldOptions?: Omit<WorldOptions, "sinks">;
  /** The world exists, and its nodes have booted. */
  start?(): void;
  /**
   * Called once the run is over, and must not change the world. Takes up to `maxSteps` steps, and returns whether more
   * remain.
   */
  followUp?(maxSteps: number): boolean;
  /** The last chance to add to the trace. */
  beforeEnd?(): void;
  baseline?(repeat: Repeat): void;
  /** There are no more events. */
  end?(): void;
  /** `earlier` has the figures of the observers before it in the list. */
  figures?(earlier: MetricValues): MetricValues;
  /** Its own checks, which follow `earlier`. */
  checks?(figures: MetricValues, earlier: Judgement): Partial<Judgement>;
  control?(judgement: Judgement): Judgement;
  /** Its fields of the result. */
  report?(judged: JudgedRun): Partial<RunResult>;
  remarks?(result: RunResult): readonly Remark[];
  explain?(result: RunResult): RunResult;
  /** Called if a story of the failure was looked for. `neededLosses`: the unpersisted changes that the story needs. */
  afterStory?(result: RunResult, neededLosses: readonly LostChange[]): RunResult;
  /** Returns what it adds to the outcome. Getters stay lazy. */
  close?(result: RunResult, story: RunOutcome["story"]): Partial<RunOutcome> | void;
}

/** Undefined if the scenario does not need it. `run.world` and `run.observer` are available from `start` on. */
export type Observe<Own extends Observer | undefined = Observer | undefined> = (run: Run) => Own;

/** The observers that a caller passes to a run. The run starts those that serve its purpose, in this order. */
export type ObserverList = readonly { readonly observe: Observe; readonly purposes: readonly Purpose[] }[];
