/**
 * The checks of the *live cluster*, an interactive run without an end. Their verdicts can be read at any time.
 * `milestones` records lost writes and overdue convergence, even after the replicas no longer show them.
 *
 * They replace a normal run's observers, and use the same checks of invariants and histories. But they have their own
 * rules for how long to wait before a missing write or a difference between replicas is a failure.
 *
 * The caller gives `sinks` and `worldOptions` to the world, calls `sample` at each `nextSampleNs`, and calls
 * `beforeAction` before each action of the user. It reads verdicts from `invariants`, `level`, `loss`,
 * `convergenceVerdict` and `work`.
 *
 * An acknowledged write is *missing* if the replicas do not show it now, and *lost* if it is still missing after the
 * cluster has recovered. Convergence is *overdue* if the replicas differ for longer than the protocol guarantees.
 */
import type { HistoryEvent } from "../../../check/history.ts";
import type { Verdict, VerdictKind } from "../../../check/verdict.ts";
import { sumBy } from "../../../data/sum.ts";
import { ms, seconds } from "../../../kernel/time.ts";
import { isReadOnly } from "../../../metrics/operations.ts";
import { endedAs, type WorkBalance } from "../../../metrics/work/balance.ts";
import { withoutMachine } from "../../../platform/guard.ts";
import { judgeInvariants } from "../../../scenario/outcome/expectations.ts";
import type { ExpectationResult } from "../../../result/result.ts";
import { guaranteedChecksIn, usualPromises } from "../../../scenario/contract/guarantees.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { formatTime } from "../../../text/units.ts";
import type { TraceEvent, TraceSink } from "../../../trace/event.ts";
import { outsiders } from "../../../world/endpoints.ts";
import type { World, WorldOptions } from "../../../world/world.ts";
import { notAskedAtEnd, quietTimeOf } from "./calm.ts";
import { convergenceOf, type ConvergenceCheck } from "./convergence.ts";
import { checkHistory, countLostWrites } from "./history-checks.ts";
import { InterimHarm } from "./interim-harm.ts";
import { ArchitectureChecks } from "../../architecture/architecture-checks.ts";
import { invariantFacts } from "./invariant-facts.ts";
import { FaultLog } from "../../../run/fault-log.ts";
import { HistoryLog } from "../../../run/logs.ts";
import { shownBy } from "../../replicas/node-views.ts";
import { RunWork } from "./work.ts";

/** The checker's budget. It keeps a hard history from freezing the caller, and the verdict is then unknown. */
const BUDGET = 50_000;
/** How long after the last fault a missing write counts as lost. Consensus has to replay its log first. */
const RECOVERY_NS = { consensus: seconds(2), others: ms(300) };
/** A sample reads the whole history, so the interval grows by `ns` for every `events` events in it. */
const SAMPLING = { ns: ms(100), events: 50 };
/** From this many events on, lost writes are counted less often. */
const LONG_HISTORY = 400;

/** `converged` is recorded only if the replicas had differed under a fault, or were `overdue`. */
export type Milestone =
  | { readonly type: "lost"; readonly atNs: number; readonly count: number }
  | { readonly type: "overdue" | "converged"; readonly atNs: number };

export function workVerdict(balance: WorkBalance): VerdictKind {
  if (endedAs(balance, "lost") > 0) return "fail";
  return balance.completed === balance.accepted ? "pass" : "unknown";
}

export class InterimChecks implements TraceSink {
  /** As a sink, it ignores sends, deliveries, timers and syncs. */
  readonly takesRoutine = false;
  readonly sinks: readonly TraceSink[];
  readonly worldOptions: WorldOptions;
  /** Counts the events that the protocol's metrics declare harmful, such as duplicates. */
  readonly harm: InterimHarm;
  readonly milestones: Milestone[] = [];
  /** The ids of the `invoke` events at which the replicas had converged. */
  readonly invokedInAgreement = new Set<number>();
  /** Undefined unless the protocol guarantees convergence. */
  readonly convergence: ConvergenceCheck | undefined;
  readonly convergesWithinNs: number;
  /** The checks that an architecture declares. As a sink they follow the run, and `invariants` evaluates them. */
  readonly follows: ArchitectureChecks;
  /** The caller runs the world to this time, and then calls `sample`. */
  nextSampleNs = SAMPLING.ns;
  historyLength = 0;
  /** Only a completion can violate a level, or acknowledge a write. */
  completions = 0;
  readonly #scenario: Scenario;
  readonly #world: () => World;
  readonly #log: HistoryLog;
  readonly #faults = new FaultLog();
  readonly #work: RunWork;
  #history: readonly HistoryEvent[] = [];
  #isFaultActive = false;
  /** The latest start or end of a fault, other than clock skew. */
  #faultNs = 0;
  /** The latest invocation or completion of an update. */
  #updateNs = 0;
  /** The latest invocation of any operation. */
  #invokeNs = 0;
  /** The number of missing writes at the last sample. */
  #missing = 0;
  /** The last result of `missingWrites`. */
  #counted: { readonly atNs: number; readonly missing: number | null } | undefined;
  /** Whether the replicas have differed under a fault, or for too long, since they last agreed. */
  #difference: "none" | "fault" | "overdue" = "none";

  constructor(scenario: Scenario, world: () => World) {
    const { protocol, world: config } = scenario;
    this.#scenario = scenario;
    this.#world = world;
    this.#log = new HistoryLog(config.nodes.length, outsiders(config));
    this.#work = new RunWork(scenario);
    this.harm = new InterimHarm(scenario);
    this.follows = new ArchitectureChecks(scenario);
    this.sinks = [this.#log, this.#faults, ...this.#work.sinks, this.harm, this.follows, this];

    const [converged] = guaranteedChecksIn(scenario).flatMap((check) =>
      check.type === "converged" && check.holds ? check : [],
    );
    const checker = converged ? convergenceOf(protocol, config.nodes.length, Infinity) : undefined;
    this.convergence = checker?.convergence;
    this.convergesWithinNs = converged?.within ?? Infinity;
    // `checker.told` is a set of world options: the callbacks that report the replicas' contents to the checker.
    this.worldOptions = checker === undefined ? {} : { ...checker.told, replicatedFromNs: 0 };
  }

  event({ kind, name, time, id }: TraceEvent): void {
    if (kind === "invoke" || kind === "ok" || kind === "fail" || kind === "info") {
      this.historyLength += 1;
      if (kind === "invoke") this.#invokeNs = time;
      else this.completions += 1;
      if (!isReadOnly(name)) this.#updateNs = time;
      if (kind === "invoke" && this.convergence?.isDiverged === false) this.invokedInAgreement.add(id);
    } else if ((kind === "fault" || kind === "faultEnd") && name !== "skew") {
      this.#faultNs = time;
      this.#isFaultActive = this.#faults.lasting.some((fault) => fault !== "skew");
    }
  }

  get history(): readonly HistoryEvent[] {
    if (this.#history.length !== this.historyLength) this.#history = [...this.#log];
    return this.#history;
  }

  /**
   * The verdict on the invariants. An architecture's end-of-run checks (`follows`) are evaluated as if the run ended
   * now, so they are unknown during operations and faults. The `true` passed to `judgeInvariants` means that the
   * invariants are expected to hold.
   */
  invariants(): ExpectationResult {
    const world = this.#world();
    const { protocol, world: config } = this.#scenario;
    const settledNs = Math.max(this.#invokeNs, this.#faults.lastEndNs);
    const ending = { lasting: this.#faults.lasting, settledNs, endNs: world.now, isCutShort: false };
    const quietNs = quietTimeOf(protocol, config.options);

    // The end-of-run invariants are skipped until the cluster has been quiet for long enough.
    if (notAskedAtEnd(protocol, config.options, ending).length > 0) {
      const reason = `it needs ${formatTime(quietNs)} without operations or faults`;
      return judgeInvariants(true, invariantFacts(world, this.follows, reason));
    }

    const undecided = withoutMachine(() => this.follows.examine(world, settledNs, quietNs));
    const facts = invariantFacts(world, this.follows, undecided[0]?.reason);
    const names = this.follows.names.filter((name) => !undecided.some((skipped) => skipped.name === name));
    const atEnd = withoutMachine(() => world.watch.previewEnd(names, world.events - 1, settledNs + quietNs));
    return judgeInvariants(true, { ...facts, violations: [...facts.violations, ...atEnd] });
  }

  /** The verdict on one consistency level. */
  level(consistency: string, history = this.history): Verdict {
    return checkHistory(this.#world(), this.#scenario, history, { consistency, budget: BUDGET });
  }

  /** What `writes.lost` would be if the run ended now. In a long history, a count of 0 is reused for one interval. */
  missingWrites(): number | null {
    const world = this.#world();
    const isRecent = this.#counted?.missing === 0 && world.now - this.#counted.atNs < SAMPLING.ns;
    if (isRecent && this.historyLength > LONG_HISTORY) return 0;

    const missing = countLostWrites(world, this.#scenario, this.history, { settledNs: world.now });
    this.#counted = { atNs: world.now, missing };
    return missing;
  }

  /** `lost` includes earlier losses that the replicas do not show now. A missing write is unknown until recovery. */
  loss(): { readonly verdict: VerdictKind; readonly lost: number; readonly missing: number | null } {
    const missing = this.missingWrites();
    const earlier = sumBy(this.milestones, (milestone) => (milestone.type === "lost" ? milestone.count : 0));
    const lost = Math.max(earlier, missing && this.hasRecovered ? missing : 0);

    if (lost > 0) return { verdict: "fail", lost, missing };
    return { verdict: missing === 0 ? "pass" : "unknown", lost, missing };
  }

  get convergenceVerdict(): VerdictKind {
    if (this.convergence?.isDiverged === false) return "pass";
    return this.isConvergenceOverdue ? "fail" : "unknown";
  }

  work(): WorkBalance[] {
    return this.#work.sinks.flatMap((watch) => watch.balance(this.#world().now, this.#isFaultActive) ?? []);
  }

  /** False while a write that seems lost may be on a crashed node, or about to be recovered. */
  get hasRecovered(): boolean {
    const world = this.#world();
    const isConsensus = usualPromises(world.protocol)["linearizable"] === true;
    const recoveryNs = isConsensus ? RECOVERY_NS.consensus : RECOVERY_NS.others;
    if (this.#isDisturbed || world.now - this.#faultNs < recoveryNs) return false;

    // A protocol with elections, recognized by a `term` and a `role` in its nodes' states, also needs a leader.
    const voters: readonly { role?: unknown }[] = shownBy(world).filter((shown) => "term" in shown && "role" in shown);
    return voters.length === 0 || voters.some(({ role }) => role === "leader" || role === "primary");
  }

  get isConvergenceOverdue(): boolean {
    const quietNs = this.#world().now - Math.max(this.#faults.lastChangeNs, this.#faultNs, this.#updateNs);
    return this.convergence?.isDiverged === true && !this.#isDisturbed && quietNs > this.convergesWithinNs;
  }

  /**
   * Updates `milestones` and sets `nextSampleNs`. Its times depend only on the run, so a repeated run has the same
   * ones.
   */
  sample(): void {
    const atNs = this.#world().now;
    // A workflow may sleep for a month, so the interval also grows with every minute.
    const minutes = Math.floor(atNs / seconds(60));
    this.nextSampleNs = atNs + SAMPLING.ns * (1 + minutes + Math.floor(this.historyLength / SAMPLING.events));
    this.#sampleLoss(atNs);
    this.#sampleConvergence(atNs);
  }

  /** Samples before the user's next action, since a write may overwrite the evidence of a loss. */
  beforeAction(): void {
    if (this.historyLength < LONG_HISTORY) this.#sampleLoss(this.#world().now);
  }

  #sampleLoss(atNs: number): void {
    if (this.#updateNs === 0 || !this.hasRecovered) return;

    this.#counted = undefined;
    const missing = this.missingWrites() ?? this.#missing;
    if (missing > this.#missing) this.milestones.push({ type: "lost", atNs, count: missing - this.#missing });
    this.#missing = missing;
  }

  #sampleConvergence(atNs: number): void {
    if (this.convergence === undefined) return;
    const { convergedAt, isDiverged } = this.convergence;

    if (this.isConvergenceOverdue && this.#difference !== "overdue") {
      this.#difference = "overdue";
      this.milestones.push({ type: "overdue", atNs });
    } else if (isDiverged && this.#isDisturbed && this.#difference === "none") {
      this.#difference = "fault";
    } else if (convergedAt !== null && this.#difference !== "none") {
      this.#difference = "none";
      if (!this.#isDisturbed) this.milestones.push({ type: "converged", atNs: convergedAt });
    }
  }

  get #isDisturbed(): boolean {
    return this.#isFaultActive || this.hasStoppedNode;
  }

  get hasStoppedNode(): boolean {
    const world = this.#world();
    return world.present.some((node) => !world.node(node).isRunning);
  }
}
