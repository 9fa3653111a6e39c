/** The tasks of the workers that hold no run. Each does one at a time. All types here survive a structured clone. */
import type { Outcome } from "../../sim/campaign/jobs/job.ts";
import type { Trouble } from "../../sim/campaign/hunt/trouble.ts";
import type { Told } from "../../sim/explain/way.ts";
import type { Diagnostic } from "../../sim/scenario/reading/diagnostics.ts";
import type { RunResult } from "../../sim/result/result.ts";
import type { ExperimentDone, ExperimentTask } from "../experiment/wire.ts";
import type { CarriedModule } from "../model/navigation/carried.ts";
import type { FixedOutcome } from "../model/narrative/outcome.ts";
import type { ScenarioText } from "../model/wire.ts";

export type Task = ScenarioTask | ExperimentTask;

export type ScenarioTask =
  /** Reads a scenario as the command line does. */
  | { readonly type: "read"; readonly scenario: ScenarioText }
  /** Lists the completions at an offset in the scenario's text. */
  | { readonly type: "complete"; readonly scenario: ScenarioText; readonly at: number }
  /** Adds random faults, as `splitbrain hunt` does, and asks for what the protocol promises. */
  | { readonly type: "storm"; readonly scenario: ScenarioText }
  /** Runs an outage with its fix, or a question with its change. `verify`: first checks that `result` is reproducible. */
  | { readonly type: "fix"; readonly scenario: ScenarioText; readonly result: RunResult; readonly verify: boolean }
  /** Describes the bundled protocols, for the search on the start page. */
  | { readonly type: "protocols"; readonly scenario?: undefined }
  /** Runs the scenario with a seed. */
  | {
      readonly type: "seed";
      readonly scenario: ScenarioText;
      readonly seed: number;
      readonly isStorm?: boolean;
      readonly index?: number;
    }
  /** Makes the ledger of a finished hunt, as `splitbrain hunt` does. */
  | {
      readonly type: "ledger";
      readonly scenario: ScenarioText;
      readonly outcomes: readonly Outcome[];
      readonly isStorm: boolean;
    }
  /** Runs the scenario, and finds the problem to explain. */
  | { readonly type: "trouble"; readonly scenario: ScenarioText }
  /** Runs the scenario with another seed from `fromNs` on, to see whether the problem recurs. */
  | {
      readonly type: "again";
      readonly scenario: ScenarioText;
      readonly failed: Failed;
      readonly fromNs: number;
      readonly seed: number;
    };

/** A run, and what was wrong with it. */
export interface Failed {
  readonly trouble: Trouble;
  readonly before: RunResult;
  /** The turning points that may have caused the problem. */
  readonly turns: readonly Told[];
}

export interface Read {
  /** The scenario's name, or undefined if the scenario is invalid. */
  readonly name: string | undefined;
  readonly mistakes: readonly Diagnostic[];
  /** The scenario passes only if a violation or a loss occurs. */
  readonly expectsHarm?: boolean;
}

export interface Completion {
  readonly name: string;
  readonly summary: string;
}

/** The completions of the word between the offsets `from` and `to`. */
export interface Completions {
  readonly from: number;
  readonly to: number;
  /** The text to insert after the chosen name. */
  readonly after: string;
  readonly list: readonly Completion[];
}

/** The result of each type of task. */
export interface Done extends ExperimentDone {
  readonly read: Read;
  readonly complete: Completions | undefined;
  /** A string explains why the scenario has no room for random faults. */
  readonly storm: ScenarioText | string;
  /** A text explains why there is no second run. */
  readonly fix: FixedOutcome | string;
  /** By protocol: its summary, and the systems and settings that it resembles. */
  readonly protocols: { readonly [protocol: string]: string };
  readonly seed: Outcome;
  /** Why the absence of failures means nothing, in sentences. */
  readonly ledger: readonly string[];
  /** A string explains why there is no problem to explain. */
  readonly trouble: Failed | string;
  /** Whether the problem recurred, or undefined if that is unknown. */
  readonly again: boolean | undefined;
}

/** A message from the page to a worker. */
export interface TaskAsk<Asked extends Task = Task> {
  readonly type: "task";
  readonly task: Asked;
  /** Protocols and models that came with the page. */
  readonly modules: readonly CarriedModule[];
}

/** A message from a worker to the page. */
export type TaskAnswer =
  | { readonly type: "done"; readonly done: Done[Task["type"]] }
  | { readonly type: "broken"; readonly message: string };
