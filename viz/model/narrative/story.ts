/**
 * What a run comes to, beside its events: who played which role when, which faults were under way, what was broken. Small,
 * so it is kept as plain objects.
 */
import type { StepStack } from "../../../sim/explain/data/source.ts";
import type { RunFigure } from "../../../sim/explain/figure/model.ts";
import type { Mentions } from "../../../sim/explain/free-text.ts";
import type { SideCatchUp } from "../../../sim/explain/list/catch-ups.ts";
import type { RemarkLine } from "../../../sim/explain/remarks/words.ts";
import type { Summary } from "../../../sim/explain/steps/index.ts";
import type { RunOutcome } from "./outcome.ts";
import type { TraceFooter, TraceHeader } from "../../../sim/trace/event.ts";
import type { RunResult } from "../../../sim/result/result.ts";
import type { FaultData } from "../../../sim/record/faults.ts";

export type NodeStatus = "up" | "down" | "paused";

/** A stretch in which a node's status, role and term stayed the same: from one event up to, and without, another. */
export interface Span {
  readonly node: number;
  readonly from: number;
  readonly until: number;
  readonly status: NodeStatus;
  /** As the node shows it, or showed it when it went down; empty where it shows none. */
  readonly role: string;
  /** -1 where it shows none. */
  readonly term: number;
  /** The protocol's word for a term, if it has another. */
  readonly termName?: string;
  /** The same for its role. */
  readonly roleName?: string;
  /** Of a node that is down because it is no part of the cluster. */
  readonly away?: "not joined" | "left";
  /** Of the protocol, once the node has started after an upgrade. */
  readonly version?: number;
  /** Where role and term are those of a part of the protocol: that part. */
  readonly part?: string;
}

/** What a node's status is called. */
export function statusWords(span: Span | undefined): string {
  return span === undefined || span.status === "down" ? (span?.away ?? "down") : span.status;
}

/** One occurrence of a fault. */
export interface FaultSpan {
  /** The fault's number in the run. */
  readonly fault: number;
  readonly kind: string;
  /** The scenario's name for it, or the kind. */
  readonly name: string;
  readonly begin: number;
  /** The event at which it ended, or NEVER. */
  readonly end: number;
  readonly did: boolean;
  /** What its event carries. */
  readonly data?: FaultData;
  /** Endpoints that it struck, by number. */
  readonly nodes: readonly number[];
  /** Of a cut: its groups; nodes that it leaves alone are groups of one. */
  readonly groups: readonly (readonly number[])[];
  /** Directed links that it cuts. */
  readonly cuts: readonly (readonly [from: number, to: number])[];
}

/** A broken invariant or expectation, at the event at which it shows. */
export interface Trouble {
  readonly type: "violation" | "expectation";
  readonly event: number;
  readonly title: string;
  readonly message: string;
  /** The message without times. */
  readonly caption: string;
  readonly mentions: Mentions;
  readonly nodes: readonly string[];
  /** The scenario asked for it: a weakness that was to show. */
  readonly expected: boolean;
}

export interface RunSummary extends Summary {
  /** The mutant that the scenario catches, in a run without a mutant. */
  readonly absentBug?: { readonly name: string; readonly summary: string } | undefined;
  /** Those that have steps, if the run could be repeated. */
  readonly catchUps?: readonly SideCatchUp[] | undefined;
  /** Those that the headline does not state. */
  readonly remarks: readonly RemarkLine[];
  /** The scenario's description or settings, and the definitions. */
  readonly notes: Summary["definitions"];
  /** By metric: what it counts, such as `records`. */
  readonly units: { readonly [metric: string]: string };
}

/** A message, or a note on a lifeline. A note's ends are equal, and -1 if it concerns the whole cluster. */
export interface SequenceRow {
  readonly type: "message" | "lost" | "note" | "fault" | "wait" | "fold";
  readonly event: number;
  /** The event that sent the message, or the fault that caused the note. */
  readonly sent?: number;
  readonly timeNs: number;
  readonly from: number;
  readonly to: number;
  readonly label: string;
  /** What the event changed in its node's state. */
  readonly change: string;
  /** Its position among the summary's steps, or -1. */
  readonly step?: number;
  /** Its first lines in the user's code, as text. */
  readonly place?: string;
  readonly stack?: StepStack | undefined;
  /** The position, among the user's frames, of the first that is not in a shared helper. */
  readonly site?: number | undefined;
  /** Why the stack has no line of the user's code. */
  readonly noLine?: string | undefined;
  /** The instance that took the step. */
  readonly instance?: string | undefined;
}

export interface Lifeline {
  readonly name: string;
  readonly detail: string;
  /** The full name, if it is a protocol's node. */
  readonly node?: string;
}

export interface ZoneLatency {
  readonly a: string;
  readonly b: string;
  /** One way. */
  readonly medianNs: number;
}

/** The rest of what the page knows of a run. */
export interface Story {
  readonly header: TraceHeader;
  readonly digest: string;
  readonly complete: boolean;
  /** Of a trace that was cut short: where, in one sentence. */
  readonly cutShort: string | undefined;
  readonly result: RunResult | undefined;
  /** Added by the worker if the run has a result. */
  readonly outcome?: RunOutcome | undefined;
  readonly summary?: RunSummary | undefined;
  /** Added by the worker if the run has a violation. */
  readonly sequence?: readonly SequenceRow[] | undefined;
  /** For each of the summary's steps, its line in the source, such as `paxos.ts:71`. */
  readonly places?: readonly (string | undefined)[] | undefined;
  /** The sequence's `from` and `to` are positions in this list. */
  readonly lifelines?: readonly Lifeline[] | undefined;
  /** Frequent types of message that are not part of the sequence's story. */
  readonly routine?: readonly string[] | undefined;
  /** Added by the worker if the scenario sets latencies between a few zones. */
  readonly zoneLatencies?: readonly ZoneLatency[] | undefined;
  /** Added by the worker, unless the trace is too long to read through. */
  readonly figure?: RunFigure | undefined;
  /** Added by the worker if there are any: the events at which stale reads completed. */
  readonly staleReads?: ReadonlySet<number> | undefined;
  /** By node, in order of time. */
  readonly spans: readonly (readonly Span[])[];
  readonly faults: readonly FaultSpan[];
  readonly troubles: readonly Trouble[];
  /** Events at which a node became leader. */
  readonly elections: readonly number[];
  /** Who led a part of the protocol when, and the events at which they began to. */
  readonly partLeaders: readonly Span[];
  readonly partElections: readonly number[];
  /** By node: its spans in the first part in which it has a role. Empty if there is none. */
  readonly partSpans: readonly (readonly Span[])[];
  /** The event after which two nodes first hold different entries at the same place of their logs. */
  readonly divergence: number | undefined;
  /** Events at which a node stopped or started after its first boot. */
  readonly stops: readonly number[];
  /** Message types, the most frequent first, with how often each was sent. */
  readonly messageTypes: readonly { readonly name: string; readonly count: number }[];
  /** Fields that nodes show, in the order in which they first did. */
  readonly fields: readonly { readonly name: string; readonly shape: "scalar" | "record" | "log" }[];
  /** Half of the messages that arrive are under way for at most this long, in nanoseconds. */
  readonly typicalFlightNs: number;
}

/** How a trace ends, as far as its replay is concerned. */
export type Ending = Pick<TraceFooter, "digest" | "complete" | "result"> & { readonly cutShort?: string | undefined };

/** How an operation ended. */
export const outcomes = ["pending", "ok", "fail", "info", "mismatch"] as const;
export type Outcome = (typeof outcomes)[number];
