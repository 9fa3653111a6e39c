/** What a run leaves, as `run --json` prints it (version 1; fields are only ever added). */
import type { GapReason } from "../explain/remarks/checks.ts";
import type { Configuration } from "./configuration.ts";
import type { ChangeStory } from "../explain/changes.ts";
import type { Fact } from "../explain/facts/kinds.ts";
import type { LostChange } from "../explain/lost-changes.ts";
import type { Remark } from "../explain/remarks/remark.ts";
import type { Limit } from "../explain/steps/step.ts";
import type { Brief, VerdictKind } from "../check/verdict.ts";
import type { AlertGrades } from "../metrics/alerts/grade.ts";
import type { SloResult } from "../metrics/alerts/metrics.ts";
import type { FateNotes } from "../metrics/fates/record.ts";
import type { Impact } from "../metrics/impact/record.ts";
import type { Cost, Course, Series } from "../metrics/index.ts";
import type { Outage } from "../metrics/outages/outage.ts";
import type { SliceResult } from "../metrics/slices.ts";
import type { Span } from "../metrics/window.ts";
import type { WorkBalance } from "../metrics/work/balance.ts";
import type { ServicesResult } from "./services.ts";
import type { InvariantEvidence } from "../runtime/invariants/evidence.ts";
import type { LeaderGap } from "../metrics/leader-gap.ts";
import type { Leaderless } from "../metrics/leaderless.ts";
import type { Utilization } from "../metrics/utilization.ts";
import type { PendingCounts } from "../metrics/pending.ts";
import type { Conditions } from "../record/conditions.ts";
import type { Disruption } from "../metrics/disruptions/disruption.ts";

export const RESULT_REVISION = 2;

export interface RunResult {
  readonly version: 1;
  /** Earlier results lack it, and have an expectation's facts only in its `detail`. */
  readonly revision?: typeof RESULT_REVISION | undefined;
  readonly scenario: string;
  readonly protocol: string;
  readonly mutant?: string | undefined;
  readonly seed: number;
  /** Set if the nodes were real processes. The seed then does not reproduce the run, and times are wall-clock times. */
  readonly host?: "real" | undefined;
  readonly verdict: VerdictKind;
  /** 64 bits as 16 hexadecimal digits. */
  readonly digest: string;
  /** With real programs: the same for the lines that the nodes logged. */
  readonly outputDigest?: string | undefined;
  readonly events: number;
  readonly virtualTime: string;
  readonly virtualTimeNs: number;
  readonly wallTimeMs: number;
  /** With real programs: the CPU time of the simulator and of every process that it started. */
  readonly cpuTimeMs?: number | undefined;
  readonly interrupted?: boolean | undefined;
  /** Why it was ended before its time: it took more events or memory than it may. */
  readonly givenUp?: string | undefined;
  /** The event at which it ended before its duration, as its scenario asks. */
  readonly stopped?: string | undefined;
  readonly expectations: readonly ExpectationResult[];
  /** For a preset and for Kafka: the settings, and where they came from. */
  readonly configuration?: Configuration | undefined;
  /** What qualifies the verdict, the most serious first. `unchecked`, `warnings` and `notes` are derived from it. */
  readonly remarks?: readonly Remark[] | undefined;
  /** Set if the run passed with harm that no expectation covers. The most serious comes first. */
  readonly unchecked?: readonly UncheckedHarm[] | undefined;
  /** What became of the work that the protocol declares. */
  readonly work?: readonly WorkBalance[] | undefined;
  /** Why the run does not show that this work gets done. */
  readonly unfinished?: string | undefined;
  /** The guarantees and `onEnd` invariants that this run could not test. They do not count in the verdict. */
  readonly notAsked?: readonly NotAsked[] | undefined;
  /** For a final check that failed after the end of the run: the `--set` values of a run whose trace shows it. */
  readonly evidenceSettings?: readonly string[] | undefined;
  /** What the scenario's `sometimes` names, and whether this run came by it. It does not count in the verdict: a campaign's runs reach it together. */
  readonly sometimes?: readonly { readonly name: string; readonly reached: boolean }[] | undefined;
  /** What looks wrong in the protocol and changes nothing, such as a field that nobody reads. */
  readonly warnings?: readonly string[] | undefined;
  /** Set if a run of a user's module failed after such a crash. Also among the warnings. */
  readonly lostChanges?: readonly LostChange[] | undefined;
  /** A counter's total or an add-wins set can hide which updates a read missed, so `staleness.*` may be too low. */
  readonly understatesStaleness?: true;
  /** Why the run's settings allow stale reads, as a clause. Absent if they do not, or if no client read. */
  readonly staleReadsAllowed?: string;
  /** The same in short, if the reason is that quorums need not overlap: `R + W is not above N`. */
  readonly staleReadsRule?: string;
  /** The state of the cluster that no operation shows. The runs of hunts and sweeps lack it. */
  readonly conditions?: Conditions | undefined;
  /** The names of the faults with `every`. */
  readonly recurringFaults?: readonly string[];
  /** Limits of the protocol's model that affect this run. */
  readonly notes?: readonly string[] | undefined;
  readonly violations: readonly ViolationResult[];
  /** What each of the scenario's own invariants examined. */
  readonly ownInvariants?: readonly InvariantEvidence[] | undefined;
  /** If an architecture violated `follows` or a level: the handlers and calls of the change that went wrong. */
  readonly changeStory?: ChangeStory | undefined;
  /** What an architecture's handlers threw, the most frequent first. */
  readonly handlerErrors?: readonly HandlerErrors[] | undefined;
  /** Set if the scenario has `services`. */
  readonly services?: ServicesResult | undefined;
  /** How many of the operations were added after the workload, to wait for a recovery. */
  readonly recoveryCalls?: number;
  readonly faults: readonly FaultResult[];
  /** What the faults did. Results of earlier versions lack it, and so do most runs of hunts and sweeps. */
  readonly impact?: Impact | undefined;
  /** In order of time, including partial ones. Results of earlier versions lack them. */
  readonly outages?: readonly Outage[] | undefined;
  /** Facts about single operations. The runs of hunts and sweeps lack them. */
  readonly fates?: FateNotes | undefined;
  /** What clients and consumers saw, in order of time. A result has them if it has `facts`. */
  readonly disruptions?: readonly Disruption[] | undefined;
  /** What a report states, the most important first. Hunts, sweeps and services other than a store lack them. */
  readonly facts?: readonly Fact[] | undefined;
  /** Why no leader was elected. The runs of hunts and sweeps lack them. */
  readonly leaderGaps?: readonly LeaderGap[] | undefined;
  /** Where the scenario asks for a random schedule: its whole list of faults as it was drawn. In their place it gives the same digest. */
  readonly schedule?: readonly object[] | undefined;
  /** By name; durations in nanoseconds under a name that ends in `Ns`; null where nothing was measured. */
  readonly metrics: { readonly [name: string]: number | null };
  /** By metric whose value is only a lower bound, named as in `expect`: the reason, as a clause. */
  readonly lowerBounds?: { readonly [name: string]: string } | undefined;
  /** The lower bounds of the metrics that are null because nothing finished, such as `convergence.timeNs`. */
  readonly atLeast?: { readonly [key: string]: number } | undefined;
  /** The periods without a leader. Set if an expectation limits an election time. */
  readonly leaderless?: readonly Leaderless[] | undefined;
  /** What rates and costs cover: the workload, without its warm-up. Results of earlier versions lack it. */
  readonly window?: Span | undefined;
  /** Set if `writes.lost` could check only the last write of each key. */
  readonly checksLastWrites?: true | undefined;
  /** The busiest CPU, disk and link, if the scenario limits them. The bottleneck comes first. */
  readonly utilization?: readonly Utilization[] | undefined;
  /** Set if operations were pending at the end. */
  readonly pending?: PendingCounts | undefined;
  /** Their figures are among the metrics, as in `availability@europe` and `latency.p50@europeNs`. */
  readonly slices?: readonly SliceResult[] | undefined;
  /** By metric that a question's answer quotes or a sweep measures: what its figure leaves out. */
  readonly caveats?: { readonly [name: string]: { readonly text: string; readonly isLowerBound: boolean } } | undefined;
  /** Of each metric that the protocol declares: how it went over the run, the greatest of each part. */
  readonly courses?: { readonly [name: string]: Course } | undefined;
  /** The same for each combination of labels, of the metrics that have labels. */
  readonly series?: readonly Series[] | undefined;
  /** The alerts that fired, and which outages and faults they caught. */
  readonly alerts?: AlertGrades | undefined;
  readonly slo?: SloResult | undefined;
  /** The public outage that the scenario stands for, with the report's figures by metric. */
  readonly incident?: { readonly date: string; readonly source: string; readonly note?: string; readonly fitted?: { readonly [metric: string]: string }; readonly differences?: string; readonly reported: { readonly [metric: string]: number } } | undefined;
  /** What the scenario answers, and what the answer is with other settings. */
  readonly question?: { readonly asks: string; readonly answer: string; readonly change?: { readonly [path: string]: string }; readonly changed?: string } | undefined;
  /** The same run with the cure. The worse verdict of both is this result's. */
  readonly cured?: RunResult | undefined;
  /** The bill, where the scenario gives prices. */
  readonly cost?: Cost | undefined;
  readonly files: { readonly trace?: string | undefined; readonly history?: string | undefined; readonly scenario?: string | undefined; readonly schedule?: string | undefined };
}

export interface ExpectationResult {
  readonly name: string;
  readonly verdict: VerdictKind;
  readonly detail: string;
  /** What the check examined. */
  readonly examined?: { readonly count: number; readonly noun: string } | undefined;
  /** It passed, but the run shows harm that it does not cover. Also among the run's warnings. */
  readonly warning?: string | undefined;
  /** The expectation demands harm, such as `linearizable: false`, and that harm occurred. It passed, but is not good news. */
  readonly harm?: true | undefined;
  /** The value that met the limit, as text, if only an outage in the warm-up did. `metrics` leaves the warm-up out. */
  readonly withWarmup?: string;
  /** A violation's sentence by itself, if `detail` also says that it was expected, or lacks the metric's name. */
  readonly finding?: string | undefined;
  readonly brief?: Brief | undefined;
  /** For `converged`: a sentence about the write that a replica missed or got late. Only a run with a report has it. */
  readonly missedWrite?: string | undefined;
  /** Of a metric that was measured. */
  readonly limit?: Limit | undefined;
  /** The key that a violation is about. */
  readonly key?: string | undefined;
  /** The transactions that `detail` names: 7 for `T7`. */
  readonly transactions?: readonly number[] | undefined;
  /**
   * How it failed: `diverged`, `late`, the kind of operation that no order explains, such as `read`, or `absent` if an
   * expected violation did not occur.
   */
  readonly symptom?: string | undefined;
  /** A test's command failed before any fault, and none contacted a service. */
  readonly cannotStart?: true | undefined;
  /** The anomaly that `detail` describes, such as `G-single`. */
  readonly anomaly?: string | undefined;
  /** Where a test of services threw, as `file:line`. */
  readonly place?: string | undefined;
  /** The trace event that a failure points to. */
  readonly event?: number | undefined;
  readonly atNs?: number | undefined;
}

export interface HandlerErrors {
  readonly service: string;
  readonly handler: string;
  readonly error: string;
  readonly count: number;
}

export interface UncheckedHarm {
  /** The expectation or metric that would cover it. */
  readonly name: string;
  /** A clause, such as "46 acknowledged writes were lost". */
  readonly text: string;
}

/** A promise that was not held against a run, and why. */
export interface NotAsked {
  readonly name: string;
  readonly reason: string;
  /** The reason as a hunt counts it, such as `tolerance` if too few members were left. */
  readonly kind?: GapReason;
}

export interface ViolationResult {
  readonly invariant: string;
  readonly at: string;
  readonly atNs: number;
  readonly nodes: readonly string[];
  readonly message: string;
  readonly event: number;
  /** For an exception in a handler: where it was thrown, such as `my-protocol.ts:11`. */
  readonly place?: string | undefined;
}

export interface FaultResult {
  readonly name: string;
  readonly fault: string;
  readonly fromNs: number;
  /** Null where it lasted to the end of the run. */
  readonly untilNs: number | null;
  readonly nodes: readonly string[];
  /** Of a `block`: the receivers. `nodes` are the senders. */
  readonly to?: readonly string[];
  /** Of a `flaky`: it drops every message on a link. */
  readonly isCutLink?: true;
  /** Of an `action`: which of the test's actions it ran. */
  readonly action?: string;
  /** False where it found nobody to strike, or changed nothing. */
  readonly did: boolean;
  /** Of a command: what it was given. `nodes` says who was asked first. */
  readonly command?: unknown;
  /** Of a command that has ended: who answered and what, at `untilNs`; null where nobody did in its time. */
  readonly answer?: { readonly by: string; readonly type: "ok" | "fail"; readonly value?: unknown; readonly error?: string } | null;
  /** From its beginning until the cluster showed that it noticed, such as by an election; null where it never did. */
  readonly detectionNs: number | null;
  /** The outages that started before the next fault after its end; null where nobody asked for anything. */
  readonly unavailableNs: number | null;
  /** From its beginning until that was over for good; 0 where clients always got answers, null where it was not over. */
  readonly recoveryNs: number | null;
}

/** `api-1, api-2`, or for a `block`, `api-1 → db`. */
export const targetsOf = ({ nodes, to }: Pick<FaultResult, "nodes" | "to">): string =>
  `${nodes.join(", ")}${to === undefined ? "" : ` → ${to.join(", ")}`}`;
