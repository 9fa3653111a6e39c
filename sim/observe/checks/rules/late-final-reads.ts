/**
 * Adds final reads to a scenario that has none, or too few. A final read reads a written key after the workload ends.
 *
 * Reads inside the run would change its metrics and its other checks. So the run is repeated without its checks, and
 * continues past its end to make the reads. Only the history of that longer run is used.
 *
 * `verdict` is the entry point. The scenario's "own" final reads are those of `workload.final`, and a final reader is a
 * client whose name starts with `FINAL`. `f` is the name of the operation that reads a key.
 */
import type { Operation } from "../../../check/history.ts";
import type { Verdict } from "../../../check/verdict.ts";
import { countOf, formatInstant } from "../../../explain/index.ts";
import { seconds } from "../../../kernel/time.ts";
import { isReadOnly } from "../../../metrics/operations.ts";
import { withoutMachine } from "../../../platform/guard.ts";
import { FINAL } from "../../../runtime/program.ts";
import { guaranteedChecksIn } from "../../../scenario/contract/guarantees.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { finalAfter, readOperationOf } from "../../../scenario/workload/final.ts";
import type { FaultConfig, FinalConfig, WorldConfig } from "../../../world/config.ts";
import { outsiders } from "../../../world/endpoints.ts";
import { expectationsOf } from "../../../run/lean.ts";
import { HistoryLog } from "../../../run/logs.ts";
import { routesFor } from "../../../run/request-routes.ts";
import { advanceToEnd } from "../../../run/rerun.ts";
import type { Run } from "../../../run/run.ts";
import { runningOf } from "../../judge.ts";
import type { Repeat } from "../../../run/observer.ts";

/**
 * The longer run may take ten times the original's events plus this many. It needs a limit, as it may never go quiet.
 */
const SPARE_STEPS = 1_000_000;
/** The longer run gets one more second for every so many keys to read. */
const KEYS_PER_SECOND = 100;

interface AddedReads {
  /** The history of the longer run. */
  readonly operations: readonly Operation[];
  readonly atNs: number;
}

export class LateFinalReads {
  readonly #run: Run;
  readonly #runOperations: () => readonly Operation[];
  /** Runs a changed scenario. It is set only while a finished run is reviewed, so a rerun adds no reads itself. */
  repeat: Repeat | undefined;
  #added: AddedReads | undefined;

  constructor(run: Run, runOperations: () => readonly Operation[]) {
    this.#runOperations = runOperations;
    this.#run = run;
  }

  /**
   * The history with the added reads, computed once. Undefined if the run cannot be repeated with reads, or its own
   * final reads cover the written keys.
   */
  added(): AddedReads | undefined {
    const { scenario, options, isOver, isStopped } = this.#run;
    const f = this.#readOperation;
    if (this.#added !== undefined) return this.#added;
    if (f === undefined || this.repeat === undefined) return undefined;
    // `host` is set for a run outside the simulator.
    const canRepeat = options.host === undefined && isOver && !isStopped;
    if (!canRepeat) return undefined;
    if (scenario.world.workload.final !== undefined && !this.#lacksKeys) return undefined;

    const config = configWithFinalReads(scenario, f, keysToRead(this.#run, this.#runOperations()));
    const operations = historyOf(this.#run, config, this.repeat);
    this.#added = operations && { operations, atNs: config.workload.final!.at };
    return this.#added;
  }

  /**
   * The operation that added reads use. Undefined for an explicit schedule, a test, a protocol without a known read, or
   * a scenario whose final reads use another operation.
   */
  get #readOperation(): string | undefined {
    const { protocol, world } = this.#run.scenario;
    const f = readOperationOf(protocol);
    const isPossible = world.schedule === undefined && runningOf(protocol).addsFinalReads === true;
    return isPossible && (world.workload.final?.f ?? f) === f ? f : undefined;
  }

  /** Whether the run ended before its own final reads had reached every written key. */
  get #lacksKeys(): boolean {
    return unreadKeys(this.#runOperations()).length > 0;
  }

  /**
   * Checks the run's own history if its final reads suffice, and otherwise that of the longer run. `check` without an
   * argument checks the run's own history.
   */
  verdict(check: (operations?: readonly Operation[]) => Verdict): Verdict {
    const { scenario, options, isOver, isStopped, world, faults } = this.#run;
    const { workload } = scenario.world;
    if (this.#readOperation === undefined) return check();

    // The run's own final reads decide, unless they pass without reaching every written key.
    const ownVerdict = workload.final && check();
    if (ownVerdict !== undefined && (ownVerdict.verdict !== "pass" || !this.#lacksKeys)) return ownVerdict;

    const canRepeat = options.host === undefined && isOver && !isStopped;
    if (!canRepeat) return ownVerdict ?? (workload.script === undefined ? withoutFinalReads(check()) : check());
    const operations = this.added()?.operations;
    if (operations === undefined) return ownVerdict ?? withoutFinalReads(check());

    const verdict = withUnreadKeys(check(operations), operations);
    // A witness order would refer to the longer run, so it is dropped.
    if (verdict.failure === undefined) return { ...verdict, witness: undefined };

    // The counterexample refers to the longer run, so the failure is placed at the last event of this one.
    const active = faults.lasting.length === 0 ? "" : `, and a fault was active at its end (${faults.lasting[0]})`;
    const setting = ownVerdict === undefined ? "set `workload.final` to choose their time and" : "raise `duration` to";
    const advice = `${setting} see them in the replay`;
    const detail = `${verdict.detail}. The final reads were added after the run (${formatInstant(world.now)})${active}; ${advice}`;
    const failure = { ...verdict.failure, operations: [], event: world.events - 1, time: world.now };
    return { ...verdict, detail, brief: undefined, failure };
  }
}

const writtenKeys = (operations: readonly Operation[]): Set<string> =>
  new Set(operations.flatMap(({ f, key }) => (isReadOnly(f) ? [] : key)));

function unreadKeys(operations: readonly Operation[]): string[] {
  const read = new Set(
    operations.flatMap((operation) =>
      operation.client.startsWith(FINAL) && operation.outcome === "ok" ? operation.key : [],
    ),
  );
  return [...writtenKeys(operations)].filter((key) => !read.has(key));
}

/** Adds to a passing verdict how many written keys had no final read. */
function withUnreadKeys(verdict: Verdict, operations: readonly Operation[]): Verdict {
  const { length } = verdict.verdict === "pass" ? unreadKeys(operations) : [];
  const unread = `no final read succeeded for ${countOf(length, "written key")}`;
  return length === 0 ? verdict : { ...verdict, detail: `${verdict.detail}; ${unread}` };
}

/**
 * The keys to read: the written ones, or all that were used if none was written. If the protocol says which keys a node
 * `holds`, each node reads only those, and any that no node holds. A node that is down (without `acting`) may be back
 * by then, and reads all keys.
 */
function keysToRead({ world }: Run, operations: readonly Operation[]): Pick<FinalConfig, "keys" | "keysByNode"> {
  const written = writtenKeys(operations);
  const keys = [...(written.size > 0 ? written : new Set(operations.map(({ key }) => key)))];
  if (world.protocol.holds === undefined) return { keys };

  try {
    const heldByNode = withoutMachine(() =>
      world.nodes.map(
        ({ acting }) => acting && keys.filter((key) => acting.protocol.holds?.(acting.state, key) !== false),
      ),
    );
    const covered = new Set(heldByNode.flat());
    const unheld = keys.filter((key) => !covered.has(key));
    return {
      keys,
      keysByNode: heldByNode.map((nodeKeys) => (nodeKeys === undefined ? keys : [...nodeKeys, ...unheld])),
    };
  } catch {
    // The protocol's `holds` threw, so every key is read at every node.
    return { keys };
  }
}

function withoutFinalReads({ consistency, model, algorithm, operations }: Verdict): Verdict {
  const detail = "the run had no final reads; set `workload.final`, and let the run continue until they complete";
  return { verdict: "unknown", consistency, model, algorithm, operations, explored: 0, detail };
}

/**
 * The configuration of the longer run. Unless the scenario sets their time, its reads begin after the workload and the
 * last fault, once every deadline for convergence has passed, including those that the protocol guarantees.
 */
function configWithFinalReads(
  scenario: Scenario,
  f: string,
  toRead: Pick<FinalConfig, "keys" | "keysByNode">,
): WorldConfig {
  const { world: config, protocol } = scenario;
  const { workload, duration, zones, nodes, options } = config;
  const deadlines = [...expectationsOf(scenario), ...guaranteedChecksIn(scenario)].map((expectation) =>
    expectation.type === "converged" ? expectation.within : 0,
  );
  const waitNs = Math.max(finalAfter(protocol, options), ...deadlines);

  const faults = config.faults.map((fault) => untilEnd(fault, duration));
  const quietNs = Math.max(workload.until + workload.timeout, ...faults.map(latestEndOf));
  const at = workload.final?.at ?? Math.max(duration, quietNs + waitNs);
  // New final reads need one more client for each node, in that node's zone.
  const readers = workload.final === undefined ? zones.slice(0, nodes.length) : [];

  return {
    ...config,
    faults,
    duration: Math.max(at, duration) + workload.timeout + seconds(Math.floor(toRead.keys.length / KEYS_PER_SECOND)),
    zones: zones.toSpliced(nodes.length + workload.clients, 0, ...readers),
    workload: { ...workload, final: { at, f, ...toRead, drains: false } },
  };
}

/** Limits an event-triggered fault to the original run, so that an event in the added time cannot start it. */
function untilEnd(fault: FaultConfig, endNs: number): FaultConfig {
  const { start } = fault;
  return start.type === "when" ? { ...fault, start: { ...start, between: start.between ?? [0, endNs] } } : fault;
}

/** The latest time at which a fault can end. `at`, `after`, `between` and `lasts` are ranges of `[min, max]`. */
function latestEndOf({ start, lasts }: FaultConfig): number {
  const longestNs = lasts?.[1] ?? 0;
  if (start.type === "at") return start.at[1] + longestNs;

  const delayNs = start.type === "when" ? start.after[1] : 0;
  return start.between![1] + delayNs + longestNs;
}

/** Undefined if the longer run does not end. */
function historyOf(run: Run, config: WorldConfig, repeat: Repeat): Operation[] | undefined {
  const { scenario } = run;
  const log = new HistoryLog(config.nodes.length, outsiders(config), routesFor(scenario.model, config.nodes));
  const unchecked = {
    expect: [],
    promised: undefined,
    invariants: "off",
    stop: undefined,
    monitoring: undefined,
  } as const;

  const { seen: isUnfinished } = repeat(
    { ...scenario, ...unchecked, world: config },
    { sinks: [log], purpose: "search", strict: run.world.isStrict },
    (longer) => advanceToEnd(longer, 10 * run.events + SPARE_STEPS),
  );
  if (isUnfinished) return undefined;
  return log
    .operations()
    .map((operation) => ({ ...operation, notes: { ...operation.notes, isFinal: operation.client.startsWith(FINAL) } }));
}
