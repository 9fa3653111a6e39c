import type { TracedStory } from "../explain/lost-changes.ts";
import type { RunResult } from "../result/result.ts";
import type { TraceSink } from "../trace/event.ts";
import type { WorldOptions } from "../world/world.ts";
import type { Run } from "./run.ts";
import type { Scenario } from "../scenario/scenario.ts";

/** Runs the nodes outside the simulator. */
export interface RunHost {
  readonly createNode: NonNullable<WorldOptions["createNode"]>;
  /** The host's warnings, which are read when the run ends. */
  readonly warnings: readonly string[];
}

/**
 * Why a run is made. That decides which observers watch it (`observe/index.ts`), and never what happens in it.
 *
 * - report: a user reads its result, so it also finds the reasons for what happened;
 * - search: only its verdict matters, so it is lean (`lean.ts`);
 * - measurement: it is one of many runs, whose metrics and digests are collected;
 * - control: it repeats another run, often with one change, so that the two can be compared.
 */
export type Purpose = "report" | "search" | "measurement" | "control";

export interface RunOptions {
  readonly purpose: Purpose;
  /** Receives the trace's bytes as they are produced. Without it, no trace is written, but the digest is the same. */
  readonly write?: ((bytes: Uint8Array) => void) | undefined;
  /** Additional observers of the events. */
  readonly sinks?: readonly TraceSink[] | undefined;
  /**
   * Whether the outcome has the clients' history. Default: only for a report. Without it, the history is kept only if
   * a check needs it, and the run's memory grows only with the protocol's state and the updates that staleness needs.
   */
  readonly returnsHistory?: boolean | undefined;
  /** The number of configurations that each consistency check may explore. */
  readonly budget?: number | undefined;
  /** Consistency levels to check, whether or not the scenario expects them. */
  readonly levels?: readonly string[] | undefined;
  /** Metrics for which the result's `caveats` say what they leave out. */
  readonly measure?: readonly string[] | undefined;
  /** True: the caller evaluates what the scenario's own invariants examined, over many runs. */
  readonly poolsEvidence?: boolean | undefined;
  /** True: `convergence.time` is measured whatever it costs, as it is when the scenario expects convergence. */
  readonly measuresConvergence?: boolean | undefined;
  /** True: the caller compares availability, so a run in which no guarantee can be checked is not unknown. */
  readonly testsSurvival?: boolean | undefined;
  /** True: the outcome says whether a backlog grew. */
  readonly measuresBacklog?: boolean | undefined;
  /** If true, the digest is a checksum, and neither the sizes of messages nor the replicas' lag are measured. */
  readonly isClientsOnly?: boolean | undefined;
  /** True: even in a lean run, a cluster's failure gets its `account`, and an architecture's its story. */
  readonly keepsAccount?: boolean | undefined;
  /**
   * If true, a run with `services` that checks only its test ends once `check` passes, and retries `check` less often.
   */
  readonly isSearching?: boolean | undefined;
  /** True: the harm that no expectation covers is found even in a run that is lean, or returns no history. */
  readonly findsHarm?: boolean | undefined;
  /** False: messages and state are not frozen, so a handler that modifies them in place is not detected. */
  readonly strict?: boolean | undefined;
  /** True: a hunt chose its faults and its workload, so the warnings about those are left out. */
  readonly isGenerated?: boolean | undefined;
  readonly host?: RunHost | undefined;
  /** Receives every random sample that a scenario's `timing` can pin. */
  readonly onSample?: WorldOptions["onSample"];
  readonly tracer?: WorldOptions["tracer"];
  readonly programs?: WorldOptions["programs"];
  /** True: a failure of services gets a `story`. Tracing their code makes the run slower. */
  readonly explains?: boolean | undefined;
  /** Returns true to end the longer run that shows whether services recover, as when a hunt's time has run out. */
  readonly isOutOfTime?: (() => boolean) | undefined;
  /** True: if several faults may have done some harm, control runs decide which did. */
  readonly runsControls?: boolean | undefined;
  /** Makes a control run under the caller's guard. Returns undefined if it did not end within `mostSteps`. */
  readonly control?:
    | ((scenario: Scenario, mostSteps: number, measure?: readonly string[]) => Run | undefined)
    | undefined;
  /** `review` calls it for the story of a protocol's failure, which the trace then stores. */
  readonly story?: ((run: Run, result: RunResult) => TracedStory | undefined) | undefined;
  /** If true, calls always follow the workload, and then the run ends. The reruns that decide `recovers` use this. */
  readonly addsCalls?: boolean | undefined;
}
