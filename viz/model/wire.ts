/** What the page and its worker say to each other. Everything here survives a structured clone. */
import type { Mentions } from "../../sim/explain/free-text.ts";
import type { PartitionOverview } from "../drawing/partitions.ts";
import type { Graph } from "../drawing/graph.ts";
import type { WorkflowOverview } from "../drawing/workflows.ts";
import type { EventKind, TraceEvent } from "../../sim/trace/event.ts";
import type { Compared } from "../compare/data.ts";
import type { FindAnswers, FindQuestion } from "../find/wire.ts";
import type { Backlogs } from "../drawing/backlogs.ts";
import type { Drawing } from "../drawing/data.ts";
import type { HistoryData } from "../history/data.ts";
import type { CarriedModule } from "./navigation/carried.ts";
import type { RunData } from "./indexing/indexer.ts";
import type { Rows } from "./rows.ts";
import type { TraceFile } from "./indexing/served.ts";
import type { Table } from "../displays/display.ts";
import type { Votes } from "../drawing/votes.ts";
import type { StepAnswer } from "../step/wire.ts";
import type { Mechanism, MechanismQuery } from "../../sim/explain/figure/mechanism/model.ts";
import type { ValueSpan } from "../drawing/laneValues.ts";

/** Page to worker. Answers carry the ticket of what they answer. */
export type Ask =
  | { readonly type: "open"; readonly trace: TraceFile; readonly modules?: readonly CarriedModule[] }
  | { readonly type: "run"; readonly scenario: string; readonly source: string; readonly seed: number | undefined; readonly modules?: readonly CarriedModule[] }
  /** Asked of a worker that does nothing else. */
  | { readonly type: "compare"; readonly a: TraceFile; readonly b: TraceFile }
  | { readonly type: "rows"; readonly ticket: number; readonly pages: readonly number[] }
  | { readonly type: "shown"; readonly ticket: number; readonly want: Want }
  | { readonly type: "details"; readonly ticket: number; readonly event: number }
  | { readonly type: "sentences"; readonly ticket: number; readonly events: readonly number[] }
  | { readonly type: "step"; readonly ticket: number; readonly event: number; readonly hasSource: boolean;
      readonly modules: readonly CarriedModule[] }
  | { readonly type: "grants"; readonly ticket: number; readonly events: readonly number[] }
  | { readonly type: "history"; readonly ticket: number }
  | { readonly type: "mechanism"; readonly ticket: number; readonly query: MechanismQuery }
  | { readonly type: "values"; readonly ticket: number; readonly key: string }
  | { readonly type: "find"; readonly ticket: number; readonly question: FindQuestion }
  | { readonly type: "changed"; readonly ticket: number; /** Undefined: the scenario as it is. */ readonly change: Change | undefined };

/** Worker to page. */
export type Answer =
  | { readonly type: "progress"; readonly events: number; readonly share: number }
  | { readonly type: "opened"; readonly data: RunData; /** Of a run that was made here: its trace file. */ readonly trace:
      Blob | Uint8Array<ArrayBuffer> | undefined }
  | { readonly type: "failed"; readonly title: string; readonly message: string; /** Of the question that will have no answer. */ readonly unanswered?: number }
  | { readonly type: "compared"; readonly compared: Compared }
  | { readonly type: "rows"; readonly ticket: number; readonly rows: readonly Rows[] }
  | { readonly type: "shown"; readonly ticket: number; readonly shown: Shown }
  | { readonly type: "details"; readonly ticket: number; readonly details: Details | undefined }
  | { readonly type: "sentences"; readonly ticket: number; readonly sentences: readonly string[] }
  | { readonly type: "step"; readonly ticket: number; readonly step: StepAnswer }
  | { readonly type: "grants"; readonly ticket: number; readonly grants: readonly (boolean | undefined)[] }
  | { readonly type: "history"; readonly ticket: number; readonly history: HistoryData | string }
  | { readonly type: "mechanism"; readonly ticket: number; readonly mechanism: Mechanism | undefined }
  | { readonly type: "values"; readonly ticket: number; readonly values: readonly ValueSpan[] }
  | { readonly type: "find"; readonly ticket: number; readonly found: FindAnswers[keyof FindAnswers] }
  | { readonly type: "changed"; readonly ticket: number; readonly changed: Changed };

/** What is to be different in another run of the same scenario; `name` says it in a few words. */
export type Change =
  | { readonly type: "luck"; readonly name: string; readonly fromNs: number; readonly seed: number }
  /** One more fault, as a scenario writes it. */
  | { readonly type: "fault"; readonly name: string; readonly fault: string }
  /** Another value of an option of the protocol, from the beginning. */
  | { readonly type: "option"; readonly name: string; readonly path: string; readonly value: string }
  /** One of the remedies that the protocol declares, by its name. */
  | { readonly type: "remedy"; readonly name: string }
  /** The fix of an outage, or the change of a question. */
  | { readonly type: "fix"; readonly name: string }
  /** Services without the scenario's faults. */
  | { readonly type: "faultless"; readonly name: string }
  /** The protocol without its mutant. */
  | { readonly type: "unmutated"; readonly name: string };

/** An option that the protocol declares. */
export interface OptionShown {
  /** `preVote`; of a protocol's part `config.preVote`. */
  readonly path: string;
  /** As a scenario writes it. */
  readonly value: string;
  /** All values that it may have, where they are few. */
  readonly of: readonly string[] | undefined;
  readonly summary: string;
}

export interface MutantShown {
  readonly name: string;
  readonly summary: string;
  /** The scenario is written to catch it. */
  readonly isNamed: boolean;
}

export interface ScenarioText {
  readonly name: string;
  readonly source: string;
}

export interface BranchText extends ScenarioText {
  /** Set if the change needs a longer run: the unchanged scenario, lengthened alike. The change is compared with it. */
  readonly baseline?: ScenarioText;
  /** Set if the workload of both is longer too: when the original one ended. */
  readonly originalUntilNs?: number | undefined;
}

/** The scenario, or why there is none; of one that was not changed, also what could be set otherwise. */
export type Changed = (BranchText & { readonly mutant?: string | undefined;
  readonly mutants?: readonly MutantShown[];
  /** The changes of configuration that one click tries. */
  readonly settings?: readonly { readonly title: string; readonly below: string; readonly change: Change }[];
  readonly options?: readonly OptionShown[]; readonly hasSchedule?: boolean; readonly isForCommandLine?: boolean }) | { readonly problem: string };

export type Top = number | "tail" | "parting";

/** Which part of what the nodes show is looked at; the rest stays in the worker. */
export interface Want {
  readonly event: number;
  /** The field that the state panel has open. */
  readonly field: string | undefined;
  /** Of a log: the first row in view, or the tail, or where the logs part (the tail where they do not); and how many rows. */
  readonly top: Top;
  readonly rows: number;
  /** The node that the inspector has open. */
  readonly node: number | undefined;
  /** Where replicas are drawn: the key whose copies are; undefined: one of which nodes have different ones. */
  readonly key?: string | undefined;
  /** The sentence of the violation or step at this event. A log opens on the entries that it names. */
  readonly evidence?: Mentions | undefined;
  /** The step that is playing. A log keeps the rows that it has at that step. */
  readonly held?: Pick<Want, "event" | "evidence"> | undefined;
  /** The endpoints that are down after a crash. */
  readonly crashed?: readonly number[];
}

/** A value that is too large to be sent along with every moment: its size instead. */
export type Summary = { readonly type: "log"; readonly length: number } | { readonly type: "record"; readonly size: number };

export interface FieldShown {
  readonly name: string;
  /** A scalar or an array; of a log or a record, its summary. */
  readonly value: unknown;
  readonly summary: Summary | undefined;
  /** The event at which it came to this value; -1 in a live cluster, which does not record that. */
  readonly since: number;
}

/** What the nodes show after an event. */
export interface Shown {
  readonly event: number;
  /** By node. */
  readonly nodes: readonly (readonly FieldShown[])[];
  /** The open field, by node: a log's rows in view, or a record; undefined where the node shows none. */
  readonly open: { readonly field: string; readonly top: number; /** Of logs: the row at which they part. */ readonly parting: number | undefined; /** The rows that the evidence names. */ readonly named: readonly number[]; readonly of: readonly OpenField[];
    /** If each key has its own replicas: by key and node, whether the node is one. */
    readonly replicas?: ReadonlyMap<string, readonly boolean[]> } | undefined;
  /** Set if the event erased a difference between the logs: the nodes are then shown as they were just before it. */
  readonly isBefore?: boolean;
  /** The open node, in full. */
  readonly node: readonly FieldShown[] | undefined;
  /** What the nodes hold, where their protocol says how that is drawn. */
  readonly drawing?: Drawing | undefined;
  /** Of an architecture. */
  readonly backlogs?: Backlogs | undefined;
  /** By node. */
  readonly votes?: readonly Votes[];
  /** What the protocol's display adds to the open tab. */
  readonly tables?: readonly Table[] | undefined;
  readonly note?: string;
  /** These only while their tab is open. `clients` is in the order of the header's clients. */
  readonly partitions?: PartitionOverview;
  readonly graph?: Graph;
  readonly workflows?: WorkflowOverview;
  readonly clients?: readonly (readonly FieldShown[])[];
}

export type OpenField =
  | { readonly type: "log"; readonly length: number; readonly base?: number; readonly entries: readonly unknown[] }
  | { readonly type: "record"; readonly record: { readonly [key: string]: unknown } }
  | { readonly type: "none" };

/** An event in one line, to be linked to. */
export interface Mention {
  readonly event: number;
  readonly kind: EventKind;
  readonly timeNs: number;
  readonly sentence: string;
}

/** A line for people, said by a node. */
export interface LogLine {
  readonly event: number;
  readonly node: number;
  readonly level: string;
  readonly text: string;
  readonly fields: unknown;
}

/** What an event changed in what a node shows. */
export interface FieldDifference {
  readonly node: number;
  readonly field: string;
  readonly before: unknown;
  readonly after: unknown;
  /** Of a log: how many entries were cut off, and those that were appended. */
  readonly log: { readonly cut: number; readonly length: number; readonly appended: readonly unknown[] } | undefined;
}

/** Everything about one event. */
export interface Details {
  readonly event: TraceEvent;
  readonly sentence: string;
  /** What the kind means, as the schema says. */
  readonly means: string;
  readonly cause: Mention | undefined;
  /** The first few that it caused, and how many there are. */
  readonly effects: readonly Mention[];
  readonly effectCount: number;
  readonly changes: readonly FieldDifference[];
  readonly lines: readonly LogLine[];
  /** The operation that it serves: how it began, and how it ended where it did. */
  readonly operation: { readonly begin: Mention; readonly end: Mention | undefined } | undefined;
  /** The message's other end: where a send arrives, or where what arrives was sent. */
  readonly counterpart: Mention | undefined;
  /** What a message carries, where this event itself does not say. */
  readonly contents: unknown;
}
