import { HistoryError, type HistoryEvent, type Operation } from "../check/history.ts";
import { check } from "../check/index.ts";
import { snapshotOf, writesLost } from "../check/lost.ts";
import { resultFigures } from "./figures.ts";
import { CPU_LIMIT } from "../runtime/program-settings.ts";
import { ignoredFaults } from "./ignored.ts";
import { logsOf } from "./node-logs.ts";
import { Progress } from "../check/progress.ts";
import { transactionModels } from "../check/transactional.ts";
import type { Verdict, VerdictKind } from "../check/verdict.ts";
import { formatInstant, formatTime } from "../explain/index.ts";
import type { LowerBounds, Sample } from "../metrics/bounds.ts";
import type { Metrics } from "../metrics/index.ts";
import type { RunEnd } from "../metrics/kinds/gaps.ts";
import { ReplicationSampler } from "../metrics/replication.ts";
import { TraceEncoder } from "../trace/encode.ts";
import type { TraceSink } from "../trace/event.ts";
import { outsiders } from "../world/endpoints.ts";
import { isProgram, ownOperationsOf } from "../runtime/program.ts";
import { thrownInWords } from "../runtime/thrown.ts";
import { World } from "../world/world.ts";
import { skippedSteps } from "./answers.ts";
import { lostChangeText } from "../explain/lost-changes.ts";
import { lostChanges } from "./lost-changes.ts";
import { repeatIfDiverged } from "./snapshots.ts";
import { runningOf, type Judge, type Judgement, type Verdicts } from "./subject.ts";
import { missedFaults, unfiredFaults } from "./unfired.ts";
import { checkShown, neverDrawn } from "../scenario/protocol/drawn.ts";
import { judgeGivenUp } from "./given-up.ts";
import { judge, verdictOf, type Facts } from "../scenario/outcome/expectations.ts";
import { lastOperationNs, notAskedAtEnd, type Ending } from "./calm.ts";
import { watchLeaders } from "./cluster-view.ts";
import { convergenceOf, convergenceTime, type ConvergenceCheck } from "./convergence.ts";
import { FaultLog, HistoryLog } from "./logs.ts";
import { alertEvidence } from "./alert-evidence.ts";
import { alertMoment, Monitor, type Baseline, type Monitored } from "./monitor.ts";
import { heldBy, shownBy, shownByName } from "./node-views.ts";
import { OutputDigest } from "./output-digest.ts";
import { expectsConvergence, metricsOf } from "./measured.ts";
import { withNotes } from "./notes.ts";
import { withoutMachine } from "./guard.ts";
import { LevelVerdicts } from "./implied.ts";
import { comparedFromNs, LastWrite } from "./last-write.ts";
import { invocationsOf } from "./counterexample.ts";
import { Checksum, expectationsOf, readsMetrics } from "./lean.ts";
import type { Luck } from "../scenario/cluster/luck.ts";
import "./places.ts";
import type { ExpectationResult, NotAsked, RunResult, ViolationResult } from "../scenario/outcome/result.ts";
import { RESULT_REVISION } from "../scenario/outcome/result.ts";
import type { Scenario, Stop } from "../scenario/scenario.ts";
import { SometimesWatch } from "../scenario/outcome/sometimes.ts";
import { StopWatch } from "./stop.ts";
import { uncheckedHarm, type Aftermath } from "./unchecked.ts";
import { twinWarnings } from "./twins.ts";
import { WipeWatch } from "./wipes.ts";
import { RunWork, workResult, type WorkDone } from "./work.ts";
import { headerOf } from "./header.ts";
import { withOwnInvariants } from "./own-invariants.ts";
import type { RunOptions } from "./options.ts";

export type { RunHost, RunOptions } from "./options.ts";

export interface RunOutcome {
  /** What `run --json` prints, but for the wall time and the files. */
  readonly result: RunResult;
  readonly history: readonly HistoryEvent[];
  /** The same, one after the other: all together, those of a million operations take more memory than the run did. */
  readonly events: Iterable<HistoryEvent>;
  /** Of the levels that were asked for. */
  readonly levels: { readonly [level: string]: VerdictKind };
  /** The measurements behind a latency or a staleness, such as `latency.read.p99@eu`. */
  sampleOf(metric: string): Sample | undefined;
}

type Seen = Pick<Aftermath, "facts" | "work" | "faults"> & { monitored: Monitored | undefined; notAskedAtEnd: readonly NotAsked[] };

/** A run under way: a scenario's world, with those who watch it. */
export class Run {
  readonly scenario: Scenario;
  readonly world: World;
  readonly #options: RunOptions;
  readonly #encoder: TraceEncoder | Checksum;
  readonly #metrics: Metrics;
  readonly #history: HistoryLog | undefined;
  /** What it comes to, while the run is judged. */
  #operations: readonly Operation[] | undefined;
  readonly #faults: FaultLog = new FaultLog((id) => this.scenario.world.faults[this.world.schedules.positions[id] ?? -1]);
  readonly #replication = new ReplicationSampler();
  readonly #lastWrite: LastWrite;
  readonly #progress: Progress;
  readonly #convergence: ConvergenceCheck;
  readonly #stop: StopWatch | undefined;
  readonly #sometimes: SometimesWatch | undefined;
  readonly monitor: Monitor | undefined;
  readonly subject: Judge;
  readonly #levels: LevelVerdicts;
  readonly #work: RunWork;
  readonly #wipes: WipeWatch | undefined;
  readonly #output: OutputDigest | undefined;
  #isInterrupted = false;
  #givenUp: string | undefined;
  #isOver = false;
  #isEndKnown = false;
  /** Changes of luck that are still to come. */
  #lucks: readonly Luck[];

  /** Throws a ForbiddenError where the protocol reaches for the machine at its boot, and an InputError where it is to be drawn by what no node shows. */
  constructor(scenario: Scenario, options: RunOptions = {}) {
    const { world: config, protocol } = scenario;
    this.scenario = scenario;
    this.#options = options;
    this.#lucks = scenario.luck ?? [];
    const skipsRoutine = options.lean === true && !readsMetrics(scenario);
    const isLean = skipsRoutine && !runningOf(protocol).keepsDigest;
    this.#encoder = isLean ? new Checksum() : new TraceEncoder({ ...headerOf(scenario), ...(options.host && { host: "real" }) }, options.write);
    const delayNs = (): number => (this.world as World | undefined)?.postponement.delayNs ?? 0;
    this.#metrics = metricsOf(scenario, isLean && options.findsHarm !== true, skipsRoutine, delayNs);
    const asked = expectationsOf(scenario);
    const levels = [...asked.flatMap((one) => (one.type === "consistency" ? [one.level] : [])), ...(options.levels ?? [])];
    this.#levels = new LevelVerdicts(levels, (level) => this.#check(level));
    const countsLostWrites = options.findsHarm === true || asked.some((one) => one.type === "metric" && one.metric === "writes.lost");
    const isHistoryKept = options.history !== false || levels.length > 0 || countsLostWrites;
    this.#history = isHistoryKept ? new HistoryLog(config.nodes.length, outsiders(config)) : undefined;
    this.#progress = new Progress({ refusals: protocol.refusals, ownOperations: ownOperationsOf(protocol), outside: config.nodes.length + config.workload.clients });
    this.#lastWrite = new LastWrite(config);
    const { stop } = scenario;
    // What a protocol says at its boot is heard before there is a world to interrupt.
    this.#stop = stop && new StopWatch(stop, () => (this.world as World | undefined)?.interrupt());
    this.#sometimes = scenario.sometimes && new SometimesWatch();
    this.monitor = scenario.monitoring && new Monitor(scenario, scenario.monitoring);
    this.subject = runningOf(protocol).judge(this, options, this.#faults);
    this.#work = new RunWork(scenario);
    const held = (): unknown[] | undefined => heldBy(this.world)?.map(snapshotOf);
    const losesDisks = config.faults.some(({ params }) => Object(params).lose === "disk");
    this.#wipes = isHistoryKept && losesDisks ? new WipeWatch(config.nodes.length, held) : undefined;
    const optional = (sink: TraceSink | undefined): TraceSink[] => (sink === undefined ? [] : [sink]);
    const sinks = [...optional(this.#stop), this.#encoder, this.#metrics, ...optional(this.#history), this.#faults, this.#lastWrite, this.#progress, ...this.#work.sinks, ...optional(this.#sometimes), ...this.subject.sinks, ...(this.monitor?.sinks ?? []), ...(options.sinks ?? [])];
    this.#output = !isLean && options.host === undefined && runningOf(protocol).isNative(scenario) ? new OutputDigest() : undefined;
    sinks.push(...optional(this.#wipes), ...optional(this.#output));
    const { convergence, told } = convergenceOf(protocol, config.nodes.length, this.#drainedNs);
    this.#convergence = convergence;
    const isCompared = !isLean || options.findsHarm === true || asked.some(({ type }) => type === "converged");
    const watched = { ...told, replicatedFromNs: isCompared ? comparedFromNs(config, options.measuresConvergence === true || expectsConvergence(scenario)) : Infinity };
    const onMeasure = (world: World): number => (skipsRoutine ? Infinity : this.#replication.sample(world.now, shownByName(world)));
    this.world = withoutMachine(() => new World(config, protocol, { sinks, ...watched, onSample: options.onSample, tracer: options.tracer ?? this.subject.tracer, programs: { cpuLimitMs: Reflect.get(protocol, CPU_LIMIT), ...options.programs }, onMeasure, strict: options.strict !== false, createNode: options.host?.createNode, invariants: scenario.invariants === "on" }));
    this.subject.start?.();
    if (!skipsRoutine) watchLeaders(this.#metrics.elections, this.world, this.subject.voters);
    checkShown(scenario, () => shownBy(this.world));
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
    if (this.#isOver || this.#isInterrupted) return false;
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
    return !this.#isOver && !this.#isInterrupted;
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
    const { judgement, resultOf } = this.judge(this.end());
    return this.close(resultOf(judgement));
  }

  /** Returns the invariants that its end cannot decide. */
  end(): readonly NotAsked[] {
    const interrupted = !this.#isOver;
    const settledNs = Math.max(lastOperationNs(this.scenario.world.workload), this.#faults.lastEndNs);
    const notAsked = this.scenario.invariants === "on" ? notAskedAtEnd(this.scenario.protocol, { ...this.#ending, settledNs }) : [];
    if (notAsked.length === 0 && this.scenario.invariants === "on") withoutMachine(() => this.world.watch.onEnd(this.world.events - 1, this.world.now));
    withoutMachine(() => this.world.finish(interrupted ? "interrupted" : this.#isStopped ? "stop" : "duration"));
    for (const node of this.world.nodes) node.seal();
    return notAsked;
  }

  close(result: RunResult): RunOutcome {
    const interrupted = !this.#isOver;
    this.#encoder.finish(result, !interrupted);
    const levels = Object.fromEntries((this.#options.levels ?? []).map((level) => [level, interrupted ? "unknown" : this.#levels.of(level).verdict]));
    this.#operations = undefined;
    const seen = this.#options.history === false ? undefined : this.#history;
    const sampleOf = this.#metrics.sampleOf.bind(this.#metrics);
    const outcome = { result, levels, sampleOf, events: seen ?? [], get history() { return seen?.events ?? []; } };
    // The outcomes of two identical runs must compare as equal, and two functions never do.
    return Object.defineProperty(outcome, "sampleOf", { enumerable: false });
  }

  get #ending(): Ending {
    const settledNs = Math.max(this.scenario.world.workload.until + this.world.supervisor.delayNs, this.#faults.lastEndNs);
    return { lasting: this.#faults.lasting, settledNs, endNs: this.world.now, isCutShort: !this.#isOver || this.#isStopped || this.world.stepper !== undefined };
  }

  get #runEnd(): RunEnd {
    const endNs = this.world.now;
    const { protocol } = this.scenario;
    const { options, workload } = this.scenario.world;
    const runsAlone = workload.clients === 0 && protocol.hasOwnLoad?.(options) === true;
    const servesClients = !runsAlone && (isProgram(protocol.client) || Object.keys(protocol.onRequest).length > 0);
    const isFaultActive = this.#faults.lasting.length > 0 || this.world.nodes.some(({ isHalted }) => isHalted) || this.#faults.lastEndNs === endNs;
    return { endNs, workloadEndNs: Math.min(endNs, lastOperationNs(workload) + this.world.supervisor.delayNs), isFaultActive, servesClients };
  }

  /** What this run alone shows. A control may change the judgement before it becomes a result. */
  judge(notAskedAtEnd: readonly NotAsked[], baseline?: Baseline) {
    const endNs = this.world.now;
    const settledNs = Math.max(this.#lastWrite.endedNs(endNs), this.#faults.lastChangeNs);
    this.#setFinalMetrics(settledNs);
    const faults = this.#faults.results((fault) => this.#metrics.faultCost(fault));
    const monitored = this.monitor?.finish(endNs, faults, this.#metrics.outages(), baseline);
    const { values: counted, bounds } = this.#metrics.figures();
    const measured = { ...counted, ...this.#replication.values(), ...monitored?.values };
    const work = this.#work.finish(this.#runEnd, measured);
    const facts = this.#facts(settledNs, work, monitored?.result.alerts, bounds);
    const seen = { facts, work, faults, monitored, notAskedAtEnd };
    const resultOf = (judgement: Judgement): RunResult =>
      withNotes(withOwnInvariants(this.#result(judgement, seen), this.world.watch.evidence), this.scenario);
    return { judgement: this.#judgeExpectations(facts, work), resultOf };
  }

  #result({ expectations, notAsked }: Judgement, { facts, work, faults, monitored, notAskedAtEnd }: Seen): RunResult {
    const [{ scenario, world }, endNs, interrupted] = [this, this.world.now, !this.#isOver];
    const lost = verdictOf(expectations) === "fail" ? lostChanges(world, scenario) : [];
    const ofSystem = [...expectations.flatMap(({ warning }) => warning ?? []), ...(scenario.warnings ?? []), ...(this.#options.host?.warnings ?? []), ...this.subject.warnings(), ...this.#metrics.warnings(), ...(monitored?.warnings ?? [])];
    const warnings = this.#options.isGenerated ? ofSystem : [...ofSystem, ...missedFaults(faults, scenario), ...lost.map(lostChangeText), ...(interrupted ? [] : [...twinWarnings(world), ...ignoredFaults(world, scenario), ...unfiredFaults(world.schedules.unstarted, scenario, endNs)]), ...skippedSteps(world.stepper?.skipped ?? []), ...neverDrawn(scenario, () => shownBy(world))];
    return {
      version: 1,
      revision: RESULT_REVISION,
      scenario: scenario.name,
      protocol: scenario.protocolName,
      mutant: scenario.mutant,
      seed: scenario.world.seed,
      ...(this.#options.host && { host: "real" }),
      verdict: verdictOf(expectations),
      digest: this.#encoder.digest(),
      ...(this.#output && { outputDigest: this.#output.hex() }),
      events: world.events,
      virtualTime: formatTime(endNs),
      virtualTimeNs: endNs,
      wallTimeMs: 0,
      ...(this.#givenUp !== undefined ? { givenUp: this.#givenUp } : interrupted && { interrupted }),
      ...(this.#isStopped && { stopped: (scenario.stop as Stop).event }),
      expectations, ...this.#unchecked({ expectations, work, facts, faults }), ...workResult(work),
      ...(notAsked.length + notAskedAtEnd.length > 0 && { notAsked: [...notAsked, ...notAskedAtEnd] }),
      ...(warnings.length > 0 && { warnings }),
      ...(lost.length > 0 && { lostChanges: lost }),
      ...(this.#sometimes !== undefined && { sometimes: this.#sometimes.results(scenario.sometimes ?? [], facts) }),
      violations: this.#violations(),
      ...this.subject.report?.(this.#verdicts(expectations)),
      faults,
      outages: this.#metrics.outages(),
      ...(scenario.random !== undefined && { schedule: scenario.random.schedule }),
      ...resultFigures(scenario, facts, this.#metrics, this.#options.measure), ...this.#timeSeries(), ...monitored?.result,
      cost: this.#metrics.cost(),
      files: {},
    };
  }

  #verdicts(expectations: readonly ExpectationResult[]): Verdicts {
    const counterexample = (level: string): number[] =>
      invocationsOf(this.#levels.of(level), this.#history?.events ?? [], this.scenario.model);
    return { expectations, counterexample, endNs: this.world.now };
  }

  #facts(settledNs: number, { values, undone, balances }: WorkDone, alerts: RunResult["alerts"], lowerBounds: LowerBounds): Facts {
    const { scenario, world } = this;
    const [endNs, end] = [world.now, { ...this.#runEnd, undone, work: balances.map(({ name }) => name) }];
    return {
      invariants: scenario.protocol.invariants?.length ?? 0,
      ownInvariants: this.#options.poolsEvidence === true ? [] : world.watch.evidence,
      violations: world.watch.violations,
      check: (level) => this.#levels.of(level),
      convergence: (withinNs) => this.subject.convergence?.() ?? this.#judgeConvergence(settledNs, withinNs),
      progress: (withinNs) => this.#progress.verdict(withinNs, endNs, (endpoint) => world.nameOf(endpoint), formatInstant),
      metrics: values,
      lowerBounds,
      evidenceOf: (claim) => alertEvidence(claim.metric, alerts) ?? this.#metrics.evidence(claim, end, this.#replication.evidence(claim, end)),
      momentOf: (metric) => alertMoment(metric, alerts) ?? this.#metrics.momentOf(metric),
    };
  }

  /** A lean run has no metrics to show harm. */
  #unchecked(judged: Pick<Aftermath, "expectations" | "work" | "facts" | "faults">): Pick<RunResult, "unchecked"> {
    const { scenario, world } = this;
    const isBlind = this.#encoder instanceof Checksum && this.#options.findsHarm !== true;
    if (verdictOf(judged.expectations) !== "pass" || isBlind) return {};
    const [observed, isEveryNodeDown] = [this.#metrics.observed(this.#runEnd), world.nodes.every(({ isUp }) => !isUp)];
    const [wipes, ending] = [this.#wipes?.wipes ?? [], this.#ending];
    const unchecked = uncheckedHarm({ ...judged, scenario, observed, ending, isEveryNodeDown, wipes }, this.subject);
    return unchecked.length === 0 ? {} : { unchecked };
  }

  #setFinalMetrics(settledNs: number): void {
    const isTooEarly = this.#isStopped && this.world.now < settledNs;
    const converged = convergenceTime(this.#convergence, settledNs, Math.min(this.world.now, this.#drainedNs));
    if (!isTooEarly) this.#metrics.set("convergence.time", ...converged);
    const recovery = this.#progress.recovery();
    this.#metrics.set("recovery.time", recovery?.ns ?? null, recovery?.unfinished);
    this.#metrics.set("twins.equivocations", this.world.post.equivocations?.count ?? null);
    this.#metrics.set("writes.lost", this.#writesLost());
    const own = this.subject.finish?.(this.#isOver && !this.#isStopped);
    for (const name of ["process.crashes", "process.defects"]) this.#metrics.set(name, own?.[name] ?? null);
  }

  /** Whether it had faults, and its times can be compared with those of a run that has none. */
  get hasBaseline(): boolean {
    const isRepeatable = this.#options.host === undefined && !this.#isInterrupted && this.scenario.world.schedule === undefined;
    return isRepeatable && !this.subject.shiftsTimes && this.#faults.results().some(({ did }) => did);
  }

  #timeSeries(): Pick<RunResult, "courses" | "series"> {
    const [courses, series] = [this.#metrics.courses(this.#runEnd), this.#metrics.series()];
    return { ...(Object.keys(courses).length > 0 && { courses }), ...(series.length > 0 && { series }) };
  }

  /** Of a run that was cut off nobody knows what would have been left; and where no history is kept, what was acknowledged. */
  #writesLost(): number | null {
    if (this.#history === undefined || this.#isInterrupted) return null;
    const { model } = this.scenario;
    try {
      const merges = this.scenario.protocol.promises?.["converged"] !== undefined;
      const left = { held: heldBy(this.world), logs: logsOf(this.world), merges, wipes: this.#wipes?.wipes };
      return writesLost(this.#seen, model, { ...left, settledNs: this.#faults.lastChangeNs });
    } catch (error) {
      if (typeof model === "object") return null; // A custom model that throws is reported by the checks that use it.
      throw error;
    }
  }

  #judgeExpectations(facts: Facts, work: WorkDone): Judgement {
    const { expect, promised = [], stop } = this.scenario;
    if (this.#givenUp !== undefined) return { expectations: judgeGivenUp([...expect, ...promised.map(({ expectation }) => expectation)], facts), notAsked: [] };
    const own = judge(expect, facts);
    const stoppedBy = this.#isStopped ? stop?.event : undefined;
    const seen = { tallies: this.#metrics.tallies, operations: () => this.#history?.operations() ?? [] };
    return this.subject.judge({ ...seen, own, facts, work, stoppedBy, ending: this.#ending, end: this.#runEnd });
  }

  /** Its event has come, and it ended before its duration. */
  get #isStopped(): boolean {
    return !this.#isInterrupted && this.#stop?.endNs !== undefined && this.world.now < this.world.endNs;
  }

  /** From here on a last look takes out what is left, and nodes differ once more. */
  get #drainedNs(): number {
    const { final } = this.scenario.world.workload;
    return final?.drains === true ? final.at : Infinity;
  }

  #judgeConvergence(settledNs: number, withinNs: number): Verdict {
    const endNs = Math.min(this.world.now, this.#drainedNs);
    const verdict = this.#convergence.verdict(settledNs, withinNs, endNs, this.scenario.world.nodes, formatInstant);
    // An event-triggered fault can end so late that the run does not reach the deadline. Parsing cannot rule that out.
    const endedTooLate = verdict.verdict === "fail" && this.#faults.lastEndNs === settledNs && this.world.now < settledNs + withinNs;
    if (!endedTooLate && (!this.#isStopped || endNs >= settledNs + withinNs)) return verdict;
    const { failure: _, ...rest } = verdict;
    return { ...rest, verdict: "unknown", detail: `the run stopped at ${formatInstant(endNs)}, less than ${formatTime(withinNs)} after the last write or fault` };
  }

  /** What the clients saw: as operations, which take less memory than events, wherever single ones are judged. */
  get #seen(): readonly HistoryEvent[] | readonly Operation[] {
    const { model } = this.scenario;
    const isOfEvents = model === undefined || (typeof model === "string" && Object.hasOwn(transactionModels, model));
    if (isOfEvents) return this.#history?.events ?? [];
    return (this.#operations ??= this.#history?.operations() ?? []);
  }

  #check(level: string): Verdict {
    const { model } = this.scenario;
    try {
      return check(this.#seen, { consistency: level, failed: this.#metrics.failed, hasIdleClients: this.#progress.clients < this.scenario.world.workload.clients, ...(model !== undefined && { model }), ...(this.#options.budget !== undefined && { budget: this.#options.budget }) });
    } catch (error) {
      const unjudged = { verdict: "unknown", consistency: level, algorithm: "", operations: this.operations, explored: 0 } as const;
      // What clients were answered fits no operation of the model: nobody can say what it means.
      if (error instanceof HistoryError) return { ...unjudged, model: nameOf(model), detail: `the history cannot be checked: ${error.problems[0]?.message ?? error.message}` };
      if (typeof model !== "object") throw error;
      return { ...unjudged, model: model.name, detail: `the model ${model.name} threw ${thrownInWords(error)}` };
    }
  }

  #violations(): ViolationResult[] {
    return this.world.watch.violations.map(({ invariant, time, nodes, message, event }) => ({ invariant, at: formatTime(time), atNs: time, nodes, message, event }));
  }
}

const nameOf = (model: Scenario["model"]): string => (typeof model === "object" ? model.name : (model ?? ""));

/** Runs a changed scenario, for a control or a cause. `seen` is what `advance` returns. It gets no review of its own. */
export function rerun<Seen>(scenario: Scenario, options: RunOptions, advance: (run: Run) => Seen) {
  return repeatIfDiverged(() => {
    const other = new Run(scenario, { history: false, ...options });
    return { seen: advance(other), result: other.finish().result };
  });
}

/** Like `Run.finish`, with the steps that need other runs: the baseline of alerts, then controls, then causes. */
export function review(run: Run): RunOutcome {
  const notAsked = run.end();
  const { judgement, resultOf } = run.judge(notAsked, run.monitor?.baseline(run, rerun));
  const result = resultOf(run.subject.control?.(judgement) ?? judgement);
  return run.close(run.subject.explain?.(result) ?? result);
}

/** One run from its beginning to its end. */
export function run(scenario: Scenario, options: RunOptions = {}): RunOutcome {
  const whole = new Run(scenario, options);
  while (whole.advance(Infinity));
  return review(whole);
}
