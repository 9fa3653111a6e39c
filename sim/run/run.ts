import type { RunOverTime } from "../metrics/over-time.ts";
import type { HistoryEvent } from "../check/history.ts";
import type { BegunFault } from "../result/sweep-facts.ts";
import type { VerdictKind } from "../check/verdict.ts";
import type { FailureStory } from "../explain/steps/index.ts";
import type { Sample } from "../metrics/bounds.ts";
import type { MetricValues } from "../metrics/index.ts";
import type { RunEnd } from "../metrics/kinds/gaps.ts";
import { CPU_LIMIT } from "../runtime/program-settings.ts";
import { isProgram } from "../runtime/program.ts";
import type { Luck } from "../scenario/cluster/luck.ts";
import type { RunResult } from "../result/result.ts";
import type { Override } from "../scenario/reading/overrides.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { World, type WorldOptions } from "../world/world.ts";
import { lastOperationNs, type Ending } from "./ending.ts";
import { withoutMachine } from "../platform/guard.ts";
import { readsMetrics } from "./lean.ts";
import { FaultLog } from "./fault-log.ts";
import type { Backlog } from "../result/sweep-facts.ts";
import type { Observe, Observer, ObserverList, Repeat } from "./observer.ts";
import type { RunOptions } from "./options.ts";
import "./places.ts";
import { resultOf } from "./result.ts";
import { repeatIfDiverged } from "./snapshots.ts";
import { StopWatch } from "./stop.ts";
import type { Judgement } from "./observer.ts";
import { hostingOf } from "./subject.ts";
import { isClockJump } from "../world/faults/skew.ts";
import { listFaults, type ListedFault } from "../scenario/cluster/fault-list.ts";
import { groupBy } from "../data/group-by.ts";
import type { LostChange } from "../explain/lost-changes.ts";

export type { RunOptions } from "./options.ts";

export interface RunOutcome {
  /** What `run --json` prints, but for the wall time and the files. */
  readonly result: RunResult;
  readonly history: readonly HistoryEvent[];
  /** The same, one after the other: all together, those of a million operations take more memory than the run did. */
  readonly events: Iterable<HistoryEvent>;
  /** Of the levels that were asked for. */
  readonly levels: { readonly [level: string]: VerdictKind };
  readonly backlog?: Backlog;
  readonly story?: FailureStory | undefined;
  /** If a liveness check failed in a copy of the run: the settings that put the failure into the run itself. */
  readonly continuation?: readonly Override[] | undefined;
  /** In a sweep: the first faults that the scenario lists. */
  readonly begunFaults?: readonly BegunFault[];
  readonly listedFaults: readonly ListedFault[];
  /** The measurements behind a latency or a staleness, such as `latency.read.p99@eu`. */
  sampleOf(metric: string): Sample | undefined;
  /** Counts the run's bins for a sweep's figure. */
  overTime(): RunOverTime | undefined;
}

/** A run in progress. It drives a scenario's world, and calls the hooks of its observers. */
export class Run {
  readonly scenario: Scenario;
  readonly options: RunOptions;
  readonly world: World;
  /** The list that the caller passed, and those of it that watch this run. */
  readonly observerList: ObserverList;
  readonly observers: readonly Observer[];
  readonly returnsHistory: boolean;
  /** Takes a fault's number in this run. */
  readonly isClockJump = (fault: number): boolean =>
    isClockJump(this.scenario.world.faults[this.world.schedules.positions[fault] ?? -1]);
  readonly faults: FaultLog = new FaultLog(this.isClockJump);
  /** Messages and timers are not measured. */
  readonly skipsRoutine: boolean;
  /** It has a checksum in place of a trace and a digest. */
  readonly isLean: boolean;
  /** It measures enough to find the harm that no expectation covers. */
  readonly seesHarm: boolean;
  readonly #observers: ReadonlyMap<Observe, Observer | undefined>;
  readonly #stop: StopWatch | undefined;
  #isInterrupted = false;
  #givenUp: string | undefined;
  #isOver = false;
  #isEndKnown = false;
  /** Changes of luck that are still to come. */
  #lucks: readonly Luck[];

  /** Throws a ForbiddenError where the protocol reaches for the machine at its boot, and an InputError where it is to be drawn by what no node shows. */
  constructor(scenario: Scenario, observerList: ObserverList, options: RunOptions) {
    const { world: config, protocol, stop } = scenario;
    this.scenario = scenario;
    this.options = options;
    this.observerList = observerList;
    this.returnsHistory = options.returnsHistory ?? options.purpose === "report";
    this.#lucks = scenario.luck ?? [];
    this.skipsRoutine = options.purpose === "search" && !readsMetrics(scenario);
    this.isLean = this.skipsRoutine && !hostingOf(protocol).keepsDigest;
    this.seesHarm = !this.isLean || options.findsHarm === true;
    // What a protocol says at its boot is heard before there is a world to interrupt.
    this.#stop = stop && new StopWatch(stop, () => (this.world as World | undefined)?.interrupt());
    const serving = observerList.filter(({ purposes }) => purposes.includes(options.purpose));
    this.#observers = new Map(serving.map(({ observe }) => [observe, observe(this)]));
    this.observers = [...this.#observers.values()].filter((one) => one !== undefined);
    const sinks = [this.#stop, ...this.observers.flatMap((one) => one.sinks), this.faults, ...(options.sinks ?? [])];
    const worldOptions: WorldOptions = {
      sinks: sinks.filter((sink) => sink !== undefined),
      onSample: options.onSample,
      programs: { cpuLimitMs: Reflect.get(protocol, CPU_LIMIT), ...options.programs },
      strict: options.strict !== false,
      createNode: options.host?.createNode,
    };
    for (const observer of this.observers) Object.assign(worldOptions, observer.worldOptions);
    const observed = this.observers.find((one) => one.protocol !== undefined)?.protocol ?? protocol;
    this.world = withoutMachine(() => new World(config, observed, worldOptions));
    for (const observer of this.observers) observer.start?.();
  }

  /** What an entry of the list returned for this run. Undefined if it does not serve the run's purpose. */
  observer<Own extends Observer | undefined>(observe: Observe<Own>): Own {
    return this.#observers.get(observe) as Own;
  }

  get virtualTimeNs(): number {
    return this.world.now;
  }

  get durationNs(): number {
    return this.world.endNs;
  }

  get events(): number {
    return this.world.events;
  }

  get operations(): number {
    return this.world.operations;
  }

  /** Runs on through so many steps of the queue, at most to `untilNs`; true while there is more. */
  advance(maxSteps: number, untilNs = Infinity): boolean {
    if (this.#isInterrupted) return false;
    if (this.#isOver) return this.#followUp(maxSteps);
    const [luck] = this.#lucks;
    const isLuckToCome = luck !== undefined && luck.fromNs < this.#endNs;
    const targetNs = isLuckToCome ? luck.fromNs : this.#endNs;
    const arrived = withoutMachine(() => this.world.runUntil(Math.min(targetNs, untilNs), maxSteps)) && targetNs <= untilNs;
    if (isLuckToCome && arrived) {
      this.world.streams.renew(luck.seed);
      this.#lucks = this.#lucks.slice(1);
      return this.advance(maxSteps, untilNs);
    }
    // A late setup has postponed the end.
    if (arrived && targetNs < this.#endNs) return this.advance(maxSteps, untilNs);
    // The event at which the run ends interrupts it, and may leave some time.
    this.#isOver = arrived || this.world.now === this.#stop?.endNs || this.world.supervisor.hasConcluded;
    if (!this.#isOver && !this.#isInterrupted && this.#isJustKnown()) return this.advance(maxSteps, untilNs);
    return !this.#isInterrupted && (!this.#isOver || this.#followUp(maxSteps));
  }

  /** This is part of `advance` because it may call handlers, which the caller's watchdog must cover. */
  #followUp(maxSteps: number): boolean {
    return this.observers.some((observer) => observer.followUp?.(maxSteps));
  }

  /** Virtual time at which it ends, as far as it is known. */
  get #endNs(): number {
    return Math.min(this.world.endNs, this.#stop?.endNs ?? Infinity);
  }

  /** True once: when the run has gone on to the event at which it is to end. */
  #isJustKnown(): boolean {
    if (this.#stop?.endNs === undefined || this.#isEndKnown) return false;
    return (this.#isEndKnown = true);
  }

  /** Ends the run where it is. What was done is kept and judged. */
  interrupt(): void {
    this.#isInterrupted = true;
    this.world.interrupt();
  }

  /** Ends the run before its duration, because nothing is left to do. It is judged as a complete run. */
  conclude(): void {
    this.#isOver ||= !this.#isInterrupted;
  }

  /** Ends the run where it is, because it took more than it may. Its end is not judged, which may take as much again. */
  giveUp(why: string): void {
    this.#givenUp = why;
    this.interrupt();
  }

  /** Ends the run, judges what it left, and closes the trace. It starts no other run: for a verdict, use `review`. */
  finish(): RunOutcome {
    this.end();
    return this.close(resultOf(this, this.judge()));
  }

  end(): void {
    for (const observer of this.observers) observer.beforeEnd?.();
    withoutMachine(() => this.world.finish(!this.#isOver ? "interrupted" : this.isStopped ? "stop" : "duration"));
    for (const node of this.world.nodes) node.seal();
  }

  /** What this run alone shows. A control may change the judgement before it becomes a result. */
  judge(): Judgement {
    for (const observer of this.observers) observer.end?.();
    const figures: MetricValues = {};
    for (const observer of this.observers) Object.assign(figures, observer.figures?.(figures));
    let all: Judgement = { expectations: [], notAsked: [] };
    for (const observer of this.observers) {
      const { expectations = [], notAsked = [] } = observer.checks?.(figures, all) ?? {};
      all = { expectations: [...all.expectations, ...expectations], notAsked: [...all.notAsked, ...notAsked] };
    }
    return all;
  }

  close(result: RunResult, story?: FailureStory): RunOutcome {
    const outcome = { result, ...(story && { story }) };
    Object.defineProperty(outcome, "listedFaults", { get: () => this.listedFaults });
    for (const observer of this.observers)
      Object.defineProperties(outcome, Object.getOwnPropertyDescriptors(observer.close?.(result, story) ?? {}));
    return outcome as RunOutcome;
  }

  /** It has reached its duration, or the event at which it stops. */
  get isOver(): boolean {
    return this.#isOver;
  }

  get isInterrupted(): boolean {
    return this.#isInterrupted;
  }

  /** Why it was aborted. */
  get givenUp(): string | undefined {
    return this.#givenUp;
  }

  /** Its event has come, and it ended before its duration. */
  get isStopped(): boolean {
    return !this.#isInterrupted && this.#stop?.endNs !== undefined && this.world.now < this.world.endNs;
  }

  /** The scenario's faults, with their occurrences so far. */
  get listedFaults(): ListedFault[] {
    return listFaults(this.scenario.world, groupBy(this.faults.all, ({ id }) => this.world.schedules.positions[id]!));
  }

  get ending(): Ending {
    const { world, faults } = this;
    const settledNs = Math.max(this.scenario.world.workload.until + world.supervisor.delayNs, faults.lastEndNs);
    const isCutShort = !this.#isOver || this.isStopped || world.stepper !== undefined;
    return { lasting: faults.lasting, settledNs, endNs: world.now, isCutShort };
  }

  get runEnd(): RunEnd {
    const { world, faults } = this;
    const endNs = world.now;
    const { protocol } = this.scenario;
    const { options, workload } = this.scenario.world;
    const runsAlone = workload.clients === 0 && protocol.hasOwnLoad?.(options) === true;
    const servesClients = !runsAlone && (isProgram(protocol.client) || Object.keys(protocol.onRequest).length > 0);
    const isFaultActive =
      faults.lasting.length > 0 || world.nodes.some(({ isHalted }) => isHalted) || faults.lastEndNs === endNs;
    const workloadEndNs = Math.min(endNs, lastOperationNs(workload) + world.supervisor.delayNs);
    return { endNs, workloadEndNs, isFaultActive, servesClients };
  }
}

/** Runs a changed scenario, for a control or a cause. `seen` is what `advance` returns. It gets no review of its own. */
export function rerun<Seen>(
  scenario: Scenario,
  observerList: ObserverList,
  options: Partial<RunOptions>,
  advance: (run: Run) => Seen,
) {
  return repeatIfDiverged(() => {
    const other = new Run(scenario, observerList, { purpose: "control", ...options });
    return { seen: advance(other), result: other.finish().result };
  });
}

/** The same run from its start, without observers or invariants, for a copy of its world at an earlier moment. */
export function bareRun({ scenario, options: { purpose, strict = true } }: Run): Run {
  const observe = () => ({ worldOptions: { watches: false, invariants: false } });
  return new Run(scenario, [{ observe, purposes: [purpose] }], { purpose, strict });
}

/** Like `Run.finish`, with the steps that need other runs: the baseline of alerts, then controls, then causes. */
export function review(run: Run): RunOutcome {
  const { observers } = run;
  run.end();
  const repeat: Repeat = (scenario, options, advance) => rerun(scenario, run.observerList, options, advance);
  for (const observer of observers) observer.baseline?.(repeat);
  const judgement = observers.reduce((given, observer) => observer.control?.(given) ?? given, run.judge());
  const result = observers.reduce((given, observer) => observer.explain?.(given) ?? given, resultOf(run, judgement));
  if (run.options.story === undefined) return run.close(result);

  const withLosses = (losses: readonly LostChange[]): RunResult =>
    observers.reduce((given, observer) => observer.afterStory?.(given, losses) ?? given, result);
  const found = run.options.story(run, result);
  if (found === undefined) return run.close(withLosses([]));

  const { neededLosses = [], ...story } = found;
  return run.close(withLosses(neededLosses), story);
}
