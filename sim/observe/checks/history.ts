/**
 * Records the history, which is every operation that the clients invoked, with its result. Two things are computed
 * from it:
 *
 * - a verdict for each consistency level, such as `linearizable`, when it is first asked for;
 * - the metric `writes.lost`, by comparing the acknowledged writes with the nodes' final state and the final reads. The
 *   record of copies (see ../replication/copies.ts) can show more lost writes.
 */
import { isEventual } from "../../check/eventual.ts";
import type { HistoryEvent, Operation } from "../../check/history.ts";
import { isRegister, snapshotOf, type Wipe } from "../../check/lost.ts";
import { polledSends } from "../../check/messages/lost.ts";
import { transactionModels } from "../../check/transactional.ts";
import type { Verdict } from "../../check/verdict.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceSink } from "../../trace/event.ts";
import { outsiders } from "../../world/endpoints.ts";
import { invocationsOf } from "./rules/counterexample.ts";
import { checkHistory, countLostWrites } from "./rules/history-checks.ts";
import { LevelVerdicts } from "./rules/implied.ts";
import type { Healed } from "../cluster/liveness/healing.ts";
import type { Unrecovered } from "./recovery.ts";
import { canCopy, inSlices } from "./rules/continuation.ts";
import { LateDelivery, mayStillDeliver } from "./rules/late-delivery.ts";
import { LateFinalReads } from "./rules/late-final-reads.ts";
import { expectationsOf } from "../../run/lean.ts";
import { HistoryLog } from "../../run/logs.ts";
import { withoutWritesInFlight } from "../replicas/lost-writes/in-flight.ts";
import { withGoneWrites } from "../replicas/lost-writes/lost-writes.ts";
import { logsOf } from "../replicas/lost-writes/node-logs.ts";
import { heldBy, replicaHasElement } from "../replicas/node-views.ts";
import { routesFor } from "../../run/request-routes.ts";
import type { Run, RunOutcome } from "../../run/run.ts";
import { WipeWatch } from "../replicas/lost-writes/wipes.ts";
import { observeCopies } from "../replicas/copies.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";
import { observeProgress } from "./progress.ts";
import type { Repeat } from "../../run/observer.ts";

const DELIVERED = "delivered";

export const observeHistory = (run: Run): HistoryObserver => new HistoryObserver(run);

class HistoryObserver implements Observer {
  readonly sinks: readonly TraceSink[];
  readonly levels: LevelVerdicts;
  /** Undefined if nothing needs the history. */
  readonly log: HistoryLog | undefined;
  /** `writes.lost`, once the run has ended. Null if it is unknown. */
  lost: number | null = null;
  /** The events that invoked those writes, if they can be identified. */
  lostWrites: readonly number[] = [];

  readonly #run: Run;
  readonly #expectsLostWrites: boolean;
  /** Repeats the run with final reads after its end, for a scenario that has too few. */
  readonly #finalReads: LateFinalReads;
  /** Continues the run until `delivered` has a verdict. `needsLateDelivery` is false once that has been decided. */
  #lateDelivery: LateDelivery | undefined;
  #needsLateDelivery: boolean;
  readonly #checksDelivery: boolean;
  /** Notes what the nodes held when a fault wiped a disk. */
  readonly #wipeWatch: WipeWatch | undefined;
  /** Cached while the run is checked. */
  #operations: readonly Operation[] | undefined;
  /** Only the last write to each register could be looked for. */
  #checksLastWrites = false;
  /** The lost writes that only an inherited `copies` shows. They get a note, and are not in `lost`. */
  #uncountedLosses = 0;

  constructor(run: Run) {
    const { scenario, options } = run;
    const config = scenario.world;
    const expectations = expectationsOf(scenario);
    const expectedLevels = expectations.flatMap((expected) => (expected.type === "consistency" ? expected.level : []));
    const expectedMetrics = expectations.flatMap((expected) => (expected.type === "metric" ? expected.metric : []));
    const levels = [...expectedLevels, ...(options.levels ?? [])];

    this.#run = run;
    this.#expectsLostWrites = expectedMetrics.includes("writes.lost");
    this.#checksDelivery = levels.includes(DELIVERED) && config.workload.final !== undefined;
    this.#needsLateDelivery = this.#checksDelivery;
    this.#finalReads = new LateFinalReads(run, () => this.log?.operations() ?? []);
    this.levels = new LevelVerdicts(levels, (level) => this.#verdictOn(level));

    const isReturned = run.returnsHistory;
    const countsLostWrites =
      options.findsHarm === true || expectedMetrics.some((metric) => needsLostWrites(metric, scenario));
    if (isReturned || levels.length > 0 || countsLostWrites) {
      // Routes say which nodes got each request. A counter's sum shows a loss only if repeated requests do not explain it.
      // A set's removal is undone only if its replica had seen the addition.
      const needsRoutes = isReturned || levels.length > 0 || countsByRoutes(scenario);
      const routes = needsRoutes ? routesFor(scenario.model, config.nodes) : undefined;
      if (routes !== undefined && countsByRoutes(scenario) && options.host === undefined) {
        routes.hasElement = (node, key, element) => replicaHasElement(run.world, node, key, element);
      }
      this.log = new HistoryLog(config.nodes.length, outsiders(config), routes);

      const losesDisks = config.faults.some(({ params }) => Object(params).lose === "disk");
      if (losesDisks) this.#wipeWatch = new WipeWatch(config.nodes.length, () => heldBy(run.world)?.map(snapshotOf));
    }
    this.sinks = [this.log, this.#wipeWatch].filter((sink) => sink !== undefined);
  }

  get wipes(): readonly Wipe[] {
    return this.#wipeWatch?.wipes ?? [];
  }

  followUp(maxSteps: number): boolean {
    if (this.#needsLateDelivery) this.#lateDelivery = this.#startLateDelivery();
    this.#needsLateDelivery = false;
    return this.#lateDelivery?.advance(maxSteps) ?? false;
  }

  /** Undefined if the run cannot be continued, or its own history decides. */
  #startLateDelivery(): LateDelivery | undefined {
    const { scenario, world } = this.#run;
    if (!canCopy(this.#run)) return undefined;

    const check = (operations: readonly Operation[]): Verdict => this.#check(DELIVERED, operations);
    const inRun = check(this.log!.operations());
    // A message that was polled may since have been lost from the log, which only a final read shows.
    const lacksFinalReads = scenario.world.workload.final!.isAfterRun === true;
    return lacksFinalReads || mayStillDeliver(inRun) ? new LateDelivery(world, this.log!, check, inRun) : undefined;
  }

  /** Undefined unless the run checks `delivered`, and that may be violated. */
  unrecovered(): Unrecovered | undefined {
    if (!this.#checksDelivery) return undefined;
    const inRun = this.#check(DELIVERED, this.log!.operations());
    const { verdict } = this.#lateDelivery?.verdict(inRun) ?? inRun;
    return verdict === "pass" ? undefined : { withinNs: 0, continueIn: (healed) => this.#deliverIn(healed, inRun) };
  }

  *#deliverIn({ world, patienceNs }: Healed, inRun: Verdict): ReturnType<Unrecovered["continueIn"]> {
    const check = (operations: readonly Operation[]): Verdict => this.#check(DELIVERED, operations);
    const late = new LateDelivery(world, this.log!, check, inRun, patienceNs);
    yield* inSlices((maxSteps) => late.advance(maxSteps));

    const verdict = late.verdict(inRun);
    if (verdict.verdict !== "fail") return verdict.verdict === "pass" ? undefined : "undecided";
    if (late.isUnfinished) return "undecided";

    // The healed copy has events that the trace lacks.
    const event = Math.min(verdict.failure!.event, this.#run.world.events - 1);
    return { verdict: { ...verdict, failure: { ...verdict.failure!, event } }, overtimeNs: patienceNs };
  }

  baseline(repeat: Repeat): void {
    this.#finalReads.repeat = repeat;
  }

  end(): void {
    const { scenario, world } = this.#run;
    const counted = { count: this.#countLostWrites(), ids: this.lostWrites };
    const { count, ids } = withoutWritesInFlight(counted, world, () => this.log?.operations() ?? []);
    this.lost = count;
    this.lostWrites = ids;

    const copies = this.#run.observer(observeCopies);
    const hasReliableCopies = copies?.findings !== undefined && !copies.isInherited;
    const isCountOfRegisters = this.lost !== null && isRegister(scenario.model);
    this.#checksLastWrites = isCountOfRegisters && !hasReliableCopies && logsOf(world) === undefined;
    this.#run.observer(observeMetrics).fold.set("writes.lost", this.lost);
  }

  report(): Partial<RunResult> {
    return this.#checksLastWrites ? { checksLastWrites: true } : {};
  }

  remarks(): Remark[] {
    return this.#uncountedLosses > 0 ? [remark("copies.inherited", "", { count: this.#uncountedLosses })] : [];
  }

  /** The events that invoked the operations of a violated level's counterexample. */
  counterexample(level: string): number[] {
    return invocationsOf(this.levels.of(level), this.log?.events ?? [], this.#run.scenario.model);
  }

  close(): Partial<RunOutcome> {
    const { options, isOver } = this.#run;
    const verdicts = (options.levels ?? []).map((level) => [level, isOver ? this.levels.of(level).verdict : "unknown"]);
    this.#operations = undefined;

    const log = this.#run.returnsHistory ? this.log : undefined;
    return {
      levels: Object.fromEntries(verdicts),
      events: log ?? [],
      get history() {
        return log?.events ?? [];
      },
    };
  }

  /** Operations take less memory than events, but the checkers of transactions need events. */
  get #historyForChecker(): readonly HistoryEvent[] | readonly Operation[] {
    const { model } = this.#run.scenario;
    const needsEvents = model === undefined || (typeof model === "string" && Object.hasOwn(transactionModels, model));
    if (needsEvents) return this.log?.events ?? [];

    this.#operations ??= this.log?.operations() ?? [];
    return this.#operations;
  }

  /** An eventual level needs final reads. */
  #verdictOn(level: string): Verdict {
    if (isEventual(level)) return this.#finalReads.verdict((operations) => this.#check(level, operations));
    const verdict = this.#check(level);
    return level === DELIVERED ? (this.#lateDelivery?.verdict(verdict) ?? verdict) : verdict;
  }

  #check(consistency: string, history?: readonly Operation[]): Verdict {
    const run = this.#run;
    const { budget } = run.options;
    return checkHistory(run.world, run.scenario, history ?? this.#historyForChecker, {
      consistency,
      failed: run.observer(observeMetrics).fold.failed,
      hasIdleClients: run.observer(observeProgress).hasIdleClients(),
      ...(budget !== undefined && { budget }),
    });
  }

  /** Also sets `lostWrites`. Unknown without the history, or if the run was interrupted. */
  #countLostWrites(): number | null {
    const { scenario, isInterrupted } = this.#run;
    if (this.log === undefined || isInterrupted) return null;

    const { count, found } = this.#lostByHistory();
    if (!count) return this.#addLossesOfCopies(count, []);

    const consumed = scenario.model === "kafka" ? this.#consumedBeforeExpiry([...found]) : [];
    for (const send of consumed) found.delete(send);
    return this.#addLossesOfCopies(count - consumed.length, [...found]);
  }

  /** `found` has the writes behind the count, as far as they can be identified. */
  #lostByHistory(): { count: number | null; found: Set<Operation> } {
    const { scenario, world, faults } = this.#run;
    const found = new Set<Operation>();
    const ending = { wipes: this.#wipeWatch?.wipes, settledNs: faults.lastChangeNs, found };
    const count = countLostWrites(world, scenario, this.#historyForChecker, ending);

    // If the scenario expects a count that the run does not give, final reads are added.
    const needsReads = count === null && this.#expectsLostWrites;
    const longer = this.#lateDelivery?.addedReads ?? (needsReads ? this.#finalReads.added() : undefined);
    if (longer === undefined) return { count, found };

    // Only the reads count then, because the nodes are as the run left them, while the history goes on.
    found.clear();
    const byReadsOnly = { ...ending, held: undefined, logs: undefined, unapplied: undefined, settledNs: longer.atNs };
    return { count: countLostWrites(world, scenario, longer.operations, byReadsOnly), found };
  }

  /** A final reader misses the records that retention has deleted. Those that a consumer had read are not lost. */
  #consumedBeforeExpiry(missing: readonly Operation[]): Operation[] {
    const copies = this.#run.observer(observeCopies);
    if (copies?.findings === undefined) return [];

    const { findings, record } = copies;
    const writeById = new Map(record.writes.acknowledged.map((write) => [write.id, write]));
    const expired = missing.filter(({ invokeEvent }) => {
      const write = writeById.get(invokeEvent);
      return write !== undefined && findings.lossOf(write)?.how === "expired";
    });
    return polledSends(this.#operations ?? this.log!.operations(), expired);
  }

  /** Adds the lost writes that only the record of copies shows, unless its hook is inherited. Returns the new count. */
  #addLossesOfCopies(count: number | null, found: readonly Operation[]): number | null {
    const copies = this.#run.observer(observeCopies);
    const goneFromCopies = [...(copies?.findings?.lost.keys() ?? [])];
    const combined = withGoneWrites(count, found, goneFromCopies);

    const isRaisedByInheritedHook = combined.count !== count && copies!.isInherited;
    const counted = isRaisedByInheritedHook ? withGoneWrites(count, found, []) : combined;
    this.#uncountedLosses = (combined.count ?? 0) - (counted.count ?? 0);
    this.lostWrites = counted.ids;
    return counted.count;
  }
}

/** For a multi-value register, `writes.discarded` is derived from the lost writes. */
function needsLostWrites(metric: string, { model }: Scenario): boolean {
  return metric === "writes.lost" || (metric === "writes.discarded" && model === "mv-register");
}

function countsByRoutes({ model, protocol }: Scenario): boolean {
  const isSet = model === "set" || model === "2p-set";
  return model === "counter" || (isSet && protocol.onRequest?.["remove"] !== undefined);
}
