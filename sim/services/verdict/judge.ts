/**
 * Watches a run of services, and puts its verdict together. Events fill a `ServicesFacts`, which `finish` completes.
 * `judge` derives the results from those facts alone. `control` then makes the reruns that confirm or excuse a result,
 * and `explain` those that find a failure's cause.
 *
 * A judgement has the results of the expectations, and those that were skipped (`notAsked`). Harm is a problem that no
 * expectation covers, which is reported beside a pass. A search is a run of which a hunt mainly needs the verdict, so
 * it may end as soon as that is certain. The overtime is the time that is added to wait for a recovery. An account is
 * the explanation of a failure in terms of a cluster's replicas. Notes are what the processes and the test have
 * reported.
 */
import { ClusterRecorder } from "../../explain/cluster/recorder.ts";
import { formatDuration } from "../../explain/index.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { measureBrokered, type Measured } from "../../metrics/brokered.ts";
import { judgeAnswers } from "../../observe/checks/rules/answers.ts";
import type { FaultLog } from "../../run/fault-log.ts";
import type { Run, RunOptions } from "../../run/run.ts";
import type { Judgement } from "../../run/observer.ts";
import type { Judge, RunFacts, Verdicts } from "../../observe/judge.ts";
import type { EndState } from "../../observe/warnings/unchecked.ts";
import { verdictOf } from "../../scenario/outcome/expectations.ts";
import type { ExpectationResult, RunResult, UncheckedHarm } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { DEFECTS, realInstances } from "../../scenario/services/config.ts";
import { plainText } from "../../scenario/services/describe.ts";
import type { ServicesResult } from "../../result/services.ts";
import { RAFT } from "../../scenario/services/state.ts";
import { SOMETIMES, type Annotation, type TraceEvent, type TraceSink } from "../../trace/event.ts";
import { outsiders } from "../../world/endpoints.ts";
import { DataRecorder } from "../cause/data/recorder.ts";
import { stockInstances } from "../cause/data/stock-servers.ts";
import { clusterAccount, mayHaveAccount } from "../cause/reruns/cluster-account.ts";
import { withClusterStacks } from "../cause/reruns/cluster-stacks.ts";
import { withCauses } from "../cause/causes.ts";
import { isLeaderPolled, polledLeader } from "../state/verdict.ts";
import { namedAssertions } from "./assertions.ts";
import { busyLoopRemarks, busyLoopText } from "./busy-loops.ts";
import { withControls } from "./controls.ts";
import { withLaterEnding } from "./later-ending.ts";
import { excuseOptionalActions } from "./optional-actions.ts";
import { withAdviceOnFakes } from "./silent-clients.ts";
import { MAX_LINE_LENGTH, placeIn, summaryOf } from "./error-summary.ts";
import { ServicesFacts } from "./facts.ts";
import { FinalReads } from "./final-reads.ts";
import { hangOf } from "./hang.ts";
import { MISCONFIGURED, untestedRestarts } from "./hidden-outages.ts";
import { withLossCount } from "./lost-data.ts";
import { harmToServices } from "./oversights.ts";
import { defectsIn } from "./program-errors.ts";
import { RecoveryOvertime } from "./recovery/overtime.ts";
import { judgeRecovery } from "./recovery/verdict.ts";
import { statementsOf } from "./statements.ts";
import { unknownLeader } from "./store.ts";
import { commonErrors, type Call } from "./test-calls.ts";
import { judgeServices } from "./test.ts";
import { warningsOf, FUTURE_DATE } from "./warnings.ts";
import { abandonedServices, brokenSpares } from "./idle-parts.ts";

/**
 * Whether the scenario expects nothing beyond its test and invariants. Then nothing after a passed `check` can change
 * the verdict or the coverage.
 */
export function checksOnlyTest({ expect, sometimes = [], stop, monitoring, world }: Scenario): boolean {
  const hasOthers = sometimes.length > 0 || (stop ?? monitoring ?? world.workload.final) !== undefined;
  return !hasOthers && expect.every(({ type }) => type === "invariants");
}

/**
 * Whether nothing after one final read of each key can change the verdict or the coverage. False for a queue or a log,
 * which takes an unknown number of reads.
 */
export function checksOnlyHistory({ expect, sometimes = [], stop, monitoring, world, deployment }: Scenario): boolean {
  const { final, servers } = world.workload;
  if (servers === undefined || final === undefined || final.drains || final.f === "poll") return false;
  const hasOthers = sometimes.length > 0 || (stop ?? monitoring) !== undefined;

  // A Raft cluster runs on until it is at rest, so a panic during its recovery is still seen.
  const isRaft = String(deployment?.invariants) === RAFT;
  const others = expect.filter(
    (expectation) => !(isRaft && expectation.type === "metric" && expectation.metric === DEFECTS),
  );
  return !hasOthers && others.every(({ type }) => type === "invariants" || type === "consistency");
}

const isServed = ({ outcome }: Call): boolean => outcome === "ok";

export class ServicesJudge implements Judge, TraceSink {
  readonly takesAnnotations = "lines";
  readonly shiftsTimes = true;
  readonly sinks = [this];
  readonly voters: Judge["voters"];
  /** Set if a failure is to be explained. */
  readonly tracer: DataRecorder | undefined;
  readonly #run: Run;
  readonly #faults: FaultLog;
  readonly facts: ServicesFacts;
  /** Whether the run may end once `check` has passed, and whether it may once the final reads are complete. */
  readonly #isSearching: boolean;
  readonly #endsAfterReads: boolean;
  readonly #finalReads: FinalReads | undefined;
  readonly #cluster: ClusterRecorder | undefined;
  readonly #overtime: RecoveryOvertime | undefined;
  readonly #options: RunOptions;
  /** The harm that reruns have found in services and instances that the run left idle. */
  readonly #idle: UncheckedHarm[] = [];
  #nowNs = 0;
  /** The input of `judge`, for judging again once a control has excused a failure. */
  #judged: RunFacts | undefined;

  constructor(run: Run, { explains = false, ...options }: RunOptions, faults: FaultLog) {
    const { scenario } = run;
    const names = { nodes: scenario.world.nodes, clients: outsiders(scenario.world) };
    this.#run = run;
    this.#faults = faults;
    this.facts = new ServicesFacts(scenario, explains);
    this.#isSearching = options.isSearching === true && checksOnlyTest(scenario);
    this.#endsAfterReads = options.isSearching === true && options.purpose === "search" && checksOnlyHistory(scenario);
    this.#options = options;

    this.voters = scenario.deployment?.cluster?.instances;
    if (explains) this.tracer = new DataRecorder(names, stockInstances(scenario.deployment));
    if ((options.purpose !== "search" || options.keepsAccount) && mayHaveAccount(scenario)) {
      this.#cluster = new ClusterRecorder(names, scenario.world.workload.clients);
    }
    if (this.facts.hasOperations) this.#finalReads = new FinalReads(scenario);
    if (this.facts.waitsForRecovery) this.#overtime = new RecoveryOvertime(this.facts, faults, options.addsCalls);
  }

  start(): void {
    const { world } = this.#run;
    this.facts.notes = world.supervisor.notes;
    world.supervisor.onNote = (note) => {
      if (note.type === "flood" && note.isPastLimit) this.#run.giveUp(busyLoopText(note, this.#faults.results()));
    };
    world.supervisor.isSearching = this.#isSearching;
    if (this.#endsAfterReads) world.supervisor.hasFinalReads = () => this.#finalReads?.isComplete === true;
    this.#overtime?.attach(world);
  }

  event(event: TraceEvent): void {
    const { logs, notes, lifetimes, traffic } = this.facts;
    if (event.time > this.#nowNs) logs.keepBefore(notes);
    this.#nowNs = event.time;
    if (event.kind === "invoke") logs.onCall();
    lifetimes.event(event);
    traffic.event(event);
    this.#finalReads?.event(event);
    this.tracer?.event(event);
    this.#cluster?.event(event);
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "log" || annotation.level === SOMETIMES) return;
    const node = this.facts.traffic.names[annotation.node] as string;
    this.facts.hasLoggedFutureDate ||= FUTURE_DATE.test(annotation.text);
    const ellipsis = annotation.text.length > MAX_LINE_LENGTH ? "…" : "";
    const line = { node, atNs: this.#nowNs, text: plainText(annotation.text.slice(0, MAX_LINE_LENGTH)) + ellipsis };
    this.facts.logs.add(line);
    if (!this.facts.isCluster && MISCONFIGURED.test(line.text)) this.facts.complaints.push(line);
  }

  finish(isComplete: boolean): Measured {
    const { facts } = this;
    const faults = this.#faults.results();
    facts.finish(faults, isComplete, this.#overtime?.added[0]?.fromNs);
    facts.logs.keepBefore(facts.notes);
    const crashes = facts.exits.filter(({ isCrash }) => isCrash);
    const { values, lowerBounds } = measureBrokered(facts.notesOf("requests")[0]?.messages ?? [], this.#run.world.now);
    const ofProcesses = { "process.crashes": crashes.length, "process.defects": defectsIn(facts.errors) };
    return { values: { ...values, ...ofProcesses }, lowerBounds };
  }

  judge(runFacts: RunFacts): Judgement {
    const {
      own: scenarioResults,
      facts: { metrics },
      tallies,
      operations,
    } = runFacts;
    this.#judged = runFacts;

    const { model, expect } = this.#run.scenario;
    const data = { model, operations, settledNs: this.#faults.lastEndNs };
    const results = judgeServices(this.facts, withLossCount(scenarioResults, data), metrics);
    const judged = expect.map(
      (expectation, index) => [expectation, scenarioResults[index] as ExpectationResult] as const,
    );

    // A pass becomes unknown if no operation of some kind completed.
    const context = { hasDefaultExpectations: true, isSavedUnderFaults: false };
    const nothingCompleted =
      this.#finalReads && verdictOf(results) === "pass" && judgeAnswers(metrics, tallies, judged, context);
    const recovery = this.#overtime && judgeRecovery(this.facts, this.#overtime);
    const expectations = [
      ...results,
      ...(nothingCompleted ? [nothingCompleted] : []),
      ...(recovery?.expectations ?? []),
    ];
    return { expectations, notAsked: recovery?.notAsked ?? [] };
  }

  control(firstJudgement: Judgement): Judgement {
    const run = this.#run;
    const { facts } = this;
    const { purpose, findsHarm } = this.#options;
    const isSearch = purpose === "search";
    const current = this.#judged && excuseOptionalActions(run, facts) ? this.judge(this.#judged) : firstJudgement;
    const judgement = withAdviceOnFakes(withControls(withLaterEnding(current, run, facts), run, facts), facts);

    if (verdictOf(judgement.expectations) !== "pass" || !facts.isComplete || facts.isCluster) return judgement;
    if (!isSearch || findsHarm) this.#idle.push(...abandonedServices(run, facts));
    // Most runs leave some instance unused, and a hunt reaches it with other seeds.
    if (!isSearch && run.scenario.experiment === undefined) this.#idle.push(...brokenSpares(run, facts));
    return judgement;
  }

  readonly convergence = () => this.#finalReads?.verdict();
  readonly harm = (endState: EndState) => harmToServices(this.facts, endState, this.#idle);
  readonly explain = (result: RunResult) =>
    this.tracer
      ? withClusterStacks(withCauses(result, this.#run, this.tracer, this.facts), this.#run, this.facts)
      : result;

  remarks(): Remark[] {
    const { delayNs } = this.#run.world.postponement;
    const { hasLeader, client } = this.#run.scenario.deployment?.cluster ?? {};
    let cause = hasLeader === true ? "the first leader" : "`setup`";
    if (client?.probes === true) cause = "the first write";
    const what = `the workload, the faults and the end of the run were postponed by ${formatDuration(delayNs)}`;
    return [
      ...warningsOf(this.facts),
      ...busyLoopRemarks(this.facts),
      ...(delayNs > 0 ? [remark("services.note", "startup", `${what}, to wait for startup and ${cause}`)] : []),
      ...unknownLeader(this.facts).map((text) => remark("services.warning", "no leader", text)),
      ...polledLeader(this.facts).map((text) => remark("services.note", "leader", text)),
      ...untestedRestarts(this.facts).map((text) => remark("services.note", "restarts", text)),
    ];
  }

  report(verdicts: Verdicts): Partial<RunResult> {
    const recoveryCalls = this.#overtime?.added.length;
    return {
      services: this.#result(verdicts, this.#run.world.postponement.delayNs),
      ...(recoveryCalls && { recoveryCalls }),
    };
  }

  #result(verdicts: Verdicts, delayNs: number): ServicesResult {
    const facts = this.facts;
    const { scenario, notes, calls, traffic, failedRestarts, errors } = facts;
    const account = this.#cluster && clusterAccount(this.#cluster, facts, verdicts);
    const last = facts.checks.at(-1);
    const programs = realInstances(scenario.deployment);
    const failures = facts.failures.map((note) => {
      const { stage: name, node, atNs, message, stack } = note;
      const down = facts.downAt(atNs).map((instance) => ({ node: instance.node, sinceNs: instance.life.untilNs }));
      return { name, node, atNs, message, stack, logs: facts.logs.before(note), ...(down.length > 0 && { down }) };
    });

    const warnings = warningsOf(facts).map(({ kind, subject: key, text }) =>
      kind === "services.warning" ? { text, key } : { text },
    );
    const actions = facts.notesOf("action").map(({ name, failure }) => ({ name, hasSucceeded: !failure }));
    const pendingCalls = calls.all.filter(({ outcome }) => outcome === "pending").length;
    const isUnserved = calls.failMostlyWithoutFault || (calls.all.length > 0 && !calls.all.some(isServed));
    const flood = facts.notesOf("flood").find(({ isPastLimit }) => isPastLimit);
    const hangAtNs = hangOf({ ...verdicts, notes, calls, traffic, failures, failedRestarts });

    return {
      folder: scenario.deployment?.folder ?? ".",
      ...(programs.length > 0 && { realInstances: programs, ...(facts.isComplete && hangAtNs && { hangAtNs }) }),
      ...(warnings.length > 0 && { warnings }),
      unsettled: [...new Set(facts.notesOf("unsettled").map(({ place }) => place))],
      ...(actions.length > 0 && { actions }),
      exits: facts.exits,
      ...(failedRestarts.length > 0 && { failedRestarts }),
      ...(errors.length > 0 && { programErrors: errors }),
      failures,
      ...(isUnserved && facts.logs.duringCalls.length > 0 && { logs: facts.logs.duringCalls }),
      ...(account && { account }),
      ...(isLeaderPolled(facts) && { isLeaderPolled: true }),
      ...(flood && { busyInstance: flood.node }),
      ...(pendingCalls > 0 && { pendingCalls }),
      errors: commonErrors(calls.all).map((error) => ({ message: summaryOf(error), count: error.count })),
      delayNs,
      ...namedAssertions(notes),
      assertions: facts.clientAssertions + (last?.type === "passed" ? last.assertions : 0),
      caught: [...new Set(facts.caught.map(({ stack }) => placeIn(stack) ?? "an unknown place"))],
      faultFreeCalls: calls.faultFree.length - calls.faultFreeFailures.length,
      faultsDuringCalls: calls.faultsDuringCalls,
      statements: statementsOf(facts.requests, scenario, delayNs),
    };
  }
}
