/** What the figure of a run shows, as plain data. Times are nanoseconds. */
import type { Fact } from "../facts/kinds.ts";
import type { Headline } from "../facts/summary.ts";
import type { OperationFate } from "../../metrics/fates/record.ts";
import type { Impact } from "../../metrics/impact/record.ts";
import type { LeaderGap } from "../../metrics/leader-gap.ts";
import type { Outage } from "../../metrics/outages/outage.ts";
import { unknownOutcomeOf } from "../../record/outcomes.ts";
import type { Step } from "../steps/step.ts";

/** How an operation is drawn. Where operations overlap, the later kind is shown. */
export const marks = [
  "served",
  "pending",
  "refused",
  "delayed",
  "waiting",
  "unknown",
  "timedOut",
  "failed",
  "stale",
  "discarded",
  "duplicated",
  "lost",
] as const;
export type Mark = (typeof marks)[number];
export type MarkCounts = Readonly<Record<Mark, number>>;

export const markLabels: Readonly<Record<Mark, string>> = {
  served: "served",
  pending: "in flight at the end",
  refused: "refused",
  delayed: "delayed",
  waiting: "still waiting at the end",
  unknown: "with an unknown outcome",
  timedOut: "timed out",
  failed: "failed",
  stale: "stale",
  discarded: "discarded in a conflict",
  duplicated: "duplicated",
  lost: "acknowledged, then lost",
};

const WORK_LABELS: Partial<typeof markLabels> = {
  served: "completed",
  delayed: "late",
  refused: "canceled",
  pending: "open at the end",
  lost: "lost",
};
export const workLabel = (mark: Mark): string => WORK_LABELS[mark] ?? mark;
export const fateLabel = ({ mark, account }: FigureOperation): string => (account ? workLabel(mark) : markLabels[mark]);

/** Those of the operations that got neither a result nor an error. */
export const unansweredMarks: readonly Mark[] = ["timedOut", "unknown", "waiting"];

/** The worst first. */
export const harmfulMarks: readonly Mark[] = [
  "lost",
  "discarded",
  "stale",
  "failed",
  ...unansweredMarks,
  "delayed",
  "refused",
];

export function markOf({ fate, error, isLost, discarded, stale }: OperationFate): Mark {
  if (isLost) return "lost";
  if (discarded !== undefined) return "discarded";
  if (stale !== undefined) return "stale";
  if (fate === "inFlight") return "pending";
  const outcome = unknownOutcomeOf(error ?? "timeout");
  if (outcome === "pending") return "waiting";
  if (fate === "timedOut") return outcome;
  return fate === "served" && error !== undefined ? "refused" : fate;
}

export interface Period {
  readonly fromNs: number;
  readonly untilNs: number;
  /** Its ends on an axis that counts events. */
  readonly events?: readonly [first: number, last: number];
}

export interface LabelledPeriod extends Period {
  readonly text: string;
  /** Replaces a text that does not fit. */
  readonly short?: string;
}

/** A period in which a node or a client had one role or value, or did not run. */
export interface RoleSpan extends Period {
  readonly node: string;
  readonly type:
    | "leads"
    | "candidate"
    | "follows"
    | "owns"
    | "rebalances"
    | "down"
    | "paused"
    | "holds"
    | "stale"
    | "differs"
    | "hint"
    | "suspect"
    | "dead";
  readonly term?: number | undefined;
  /** Such as `primary`, or `leader, term 2`. */
  readonly label: string;
  /** The event that ended it, if it ended because the running node took another role. */
  readonly stepDown?: number;
  /** It leads partitions, as other nodes may at the same time. */
  readonly isOfPartitions?: true;
}

export interface FigureFault extends LabelledPeriod {
  /** Its words on the lanes. */
  readonly look?: { readonly words: string; readonly at: readonly string[] } | undefined;
  readonly event?: number;
  /** Those that it affects. Absent if it has no effect. */
  readonly nodes?: readonly string[] | undefined;
  /** The nodes on each side of a partition. */
  readonly sides?: readonly (readonly string[])[] | undefined;
}

/** A node's report that it dropped data, or its crash. */
export interface DataLoss {
  readonly timeNs: number;
  readonly node: string;
  readonly text: string;
  readonly isCrash: boolean;
}

export interface DescribedOperation extends OperationFate {
  /** Such as `write k3 17`. */
  readonly text: string;
  readonly value?: number;
  /** The value is the size of the collection that it read. */
  readonly isSize?: true;
}

export interface FigureOperation extends DescribedOperation {
  readonly mark: Mark;
  /** Its position among the figure's rows, or -1 if it is not part of the workload. */
  readonly row: number;
  /** The write that a stale read missed, or the one that won the conflict. */
  readonly related?: DescribedOperation | undefined;
  /** For an item of work: what happened to it. */
  readonly account?: [label: string, text: string][];
}

export interface KeyValues {
  readonly key: string;
  readonly unit: string;
  readonly sides: readonly { readonly label: string; readonly reads: readonly FigureOperation[] }[];
  readonly written: { readonly label: string; readonly values: (readonly [timeNs: number, number])[] } | undefined;
}

export interface FigureStep extends Pick<Step, "event" | "timeNs" | "kind" | "text"> {
  readonly node?: string | undefined;
}

/** The parts of a run's result that the figure needs. */
export interface FigureResult {
  readonly facts?: readonly Fact[] | undefined;
  readonly impact?: Impact | undefined;
  readonly outages?: readonly Outage[] | undefined;
  readonly leaderGaps?: readonly LeaderGap[] | undefined;
  readonly metrics?: { readonly [name: string]: number | null };
  readonly lowerBounds?: { readonly [metric: string]: unknown } | undefined;
}

/** What was read from a run. */
export interface FigureFacts {
  readonly endNs: number;
  readonly spans: readonly RoleSpan[];
  readonly faults: readonly FigureFault[];
  readonly losses: readonly DataLoss[];
  readonly steps: readonly FigureStep[];
  readonly operations: readonly DescribedOperation[];
  readonly model?: string | undefined;
  readonly work?: { readonly noun: string; readonly items: readonly FigureOperation[] } | undefined;
  /** By error: what the protocol means by that refusal. */
  readonly refusals?: { readonly [error: string]: string } | undefined;
  /** The message whose handler violated the first invariant. */
  readonly trigger?: { readonly node: string; readonly from: string; readonly type: string } | undefined;
  /** The operations have only their times and outcomes, because the trace was too long to read. */
  readonly isOutline?: true | undefined;
}

export interface RunFigure extends FigureFacts {
  readonly scenario: string;
  readonly protocol: string;
  readonly seed: number;
  readonly nodes: readonly string[];
  readonly roles?: readonly string[] | undefined;
  /** The verdict in a sentence, and whether it is a failure or a violation. */
  readonly headline: string;
  readonly hasFinding: boolean;
  /** The report's summary, and its facts. Undefined for a part of a run, for services, and for traces before 0.16. */
  readonly stated?: (Headline & { readonly facts: readonly Fact[] }) | undefined;
  /** If an invariant, a level or a check is violated: how, in full sentences. */
  readonly violation: string | undefined;
  readonly rows: readonly { readonly label: string; readonly counts: MarkCounts }[];
  /**
   * The operations to draw. A long run has a sample that covers each row, period and latency, but the counts include
   * all.
   */
  readonly operations: readonly FigureOperation[];
  /** For a short range. Empty for an outline. */
  readonly unsampled: readonly FigureOperation[];
  /** The powers of ten around all latencies. */
  readonly decades: readonly [low: number, high: number];
  readonly values: KeyValues | undefined;
  readonly counts: MarkCounts;
  /** The events at which all stale reads completed, in order. */
  readonly staleEvents: readonly number[];
  /** More reads may have been stale than the history shows, and each by more. */
  readonly isStalenessBound: boolean;
  /** The metric `writes.lost`, which also counts the writes that cannot be identified. */
  readonly lostWrites: number;
  /** By the name of the operation: the median latency of those that were served. */
  readonly medians: readonly { readonly name: string; readonly ns: number }[];
  /** The longest first. */
  readonly outages: readonly Outage[];
  readonly leaderGaps: readonly LeaderGap[];
  readonly impact: Impact | undefined;
  /** When the replicas had caught up after the last fault. */
  readonly caughtUpNs: number | undefined;
}

/** An operation that takes no time still needs a place on a logarithmic scale. */
export const plottedLatency = ({ sentNs, endNs }: OperationFate): number => Math.max(1_000, endNs - sentNs || 0);
