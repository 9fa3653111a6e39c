/**
 * Fills the record of copies (sim/record/copies), which knows which nodes store each write, and since when. The
 * protocol's optional hook `copies` lists what one node stores, and this observer calls it after each handler.
 * Other observers use the record's findings for lost, discarded and undone writes, and for catch-up times.
 *
 * A hook that throws is not called again. The run then has no findings. Like any code of a protocol, it runs under
 * `withoutMachine`, which hides the real clock and `Math.random`.
 */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { isReadOnly } from "../../metrics/operations.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { hasBundledCopies, inheritsCopies } from "../../protocol/invariants/bundled.ts";
import { CopyRecord, type CopyFindings } from "../../record/copies/record.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import type { SimulatedNode } from "../../world/node/simulated-node.ts";
import type { WorldOptions } from "../../world/world.ts";
import { Ownership } from "./catch-up/ownership.ts";
import { expectationsOf } from "../../run/lean.ts";
import { checksMetric } from "../measured.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";
import { observeMetrics } from "../metrics.ts";
import { hasOnlyDefaultChecks } from "../../scenario/protocol/added-guarantees.ts";

/** The metrics that always use the record. */
const METRICS = ["writes.lost", "writes.discarded", "writes.undone", "catchUp.time"];

const NO_CAUSE = -1;
const NO_FAULT = -1;

export function observeCopies(run: Run): CopyObserver | undefined {
  const { scenario, options } = run;
  if (typeof scenario.protocol.copies !== "function" || options.host !== undefined) return undefined;
  if (isNeededByMetric(run)) return new CopyObserver(run);

  // A lean run, as in a hunt, records nothing unless it checks one of the metrics.
  if (run.skipsRoutine) return undefined;

  // Any other run records if something will look at lost or discarded writes.
  const countsDiscardedWrites = Boolean(scenario.protocol.timestampOf);
  const usesFindings = options.purpose === "report" || run.returnsHistory || options.findsHarm || countsDiscardedWrites;
  return usesFindings ? new CopyObserver(run) : undefined;
}

/** Whether the run checks or measures a metric that depends on the record. */
function isNeededByMetric({ scenario, options }: Run): boolean {
  // Work is what a protocol accepts and completes, such as messages. A lost write can lose some.
  const mayLoseWork = Object.values(scenario.protocol.work ?? {}).some(({ derivedBy }) => derivedBy?.lostWrite);
  function needsRecord(metric: string): boolean {
    if (metric.startsWith("staleness.time.")) return scenario.model === "counter";
    if (metric.startsWith("work.")) return mayLoseWork;
    return METRICS.includes(metric);
  }

  const expectations = expectationsOf(scenario);
  if (expectations.some((expectation) => expectation.type === "metric" && needsRecord(expectation.metric))) return true;
  if (options.measure?.some(needsRecord)) return true;
  if (METRICS.some((metric) => checksMetric(scenario, metric))) return true;

  // Without `expect`, the verdict depends on the work.
  return mayLoseWork && hasOnlyDefaultChecks(scenario);
}

/** Whether an `invoke` event is of a write. A transaction is one if any of its steps is not a read. */
export function isWrite({ name, data }: TraceEvent): boolean {
  if (name === "txn" && Array.isArray(data)) return data.some((step) => Object(step)[0] !== "r");
  return !isReadOnly(name);
}

export class CopyObserver implements Observer {
  readonly record: CopyRecord;
  /** Which nodes are meant to store which keys. */
  readonly ownership: Ownership;
  readonly sinks: readonly TraceSink[];
  readonly worldOptions: WorldOptions;
  /** Set at the end, unless the hook failed or showed no write. */
  findings: CopyFindings | undefined;
  readonly #run: Run;
  /** Why the hook cannot be used. */
  #hookError: string | undefined;
  #hasReadDownNodes = false;

  constructor(run: Run) {
    this.#run = run;
    this.ownership = new Ownership(run);
    this.record = new CopyRecord({
      nodes: run.scenario.world.nodes.length,
      isWrite,
      nameOf: (endpoint) => run.world.nameOf(endpoint),
      skewOf: (endpoint) => (run.world.processOf(endpoint)?.clockNow ?? run.world.now) - run.world.now,
      isReplicaOf: (node, key) => this.ownership.holds(node, key),
    });
    this.sinks = [this.record];

    this.worldOptions = {
      // A handler's effects change files, so the node is read after them. But if a crash is armed (an "ambush"), it may
      // come between two effects, and leave nothing to read.
      onHandler: (node, event, hasEffectsLeft) => {
        const simulated = node as SimulatedNode;
        if (!hasEffectsLeft || !simulated.ambushes.isEmpty) this.#read(simulated, event);
      },
    };
  }

  /**
   * Whether the protocol is a variant that uses its base's hook. It may keep its data where that hook does not look, so
   * such a hook never raises a count above the estimate that the metric would have without it.
   */
  get isInherited(): boolean {
    return inheritsCopies(this.#run.scenario.protocol);
  }

  /** Reads the nodes that are down at the end. That takes one call, so it always returns false, for "no more steps". */
  followUp(): boolean {
    // A world that follows an explicit schedule cannot be copied.
    const canCopyWorld = this.#run.world.stepper === undefined;
    if (canCopyWorld && !this.#hasReadDownNodes && this.#hookError === undefined) {
      this.#hasReadDownNodes = true;
      this.#readDownNodes();
    }
    return false;
  }

  end(): void {
    const { world, isInterrupted } = this.#run;
    const hasByzantineNode = world.nodes.some(({ isByzantine }) => isByzantine);
    if (this.#hookError !== undefined || isInterrupted || hasByzantineNode) return;

    try {
      const findings = withoutMachine(() => this.record.end());
      if (findings !== undefined) this.#publish(findings);
      else if (this.record.writes.acknowledged.length > 0) this.#hookError = "it never showed an acknowledged write";
    } catch (error) {
      this.#disableHook(error);
    }
  }

  /** The error of a custom hook gets a note, and that of a bundled one does not. */
  remarks(): Remark[] {
    const error = this.#hookError;
    if (error === undefined || hasBundledCopies(this.#run.scenario.protocol)) return [];
    return [remark("copies.unread", "", { error })];
  }

  #publish(findings: CopyFindings): void {
    if (this.isInherited) {
      // The variant has replaced a version that the hook ranks higher, so the hook does not describe its conflicts.
      if (!findings.hasOtherOrder) this.findings = findings;
      return;
    }

    this.findings = findings;
    if (this.#run.scenario.model === "counter" && findings.missed !== undefined) {
      // A counter's value does not show which update a stale read missed, and so how stale it was. The copies do.
      this.#run.observer(observeMetrics).fold.clients.dateStaleReads(findings.missed);
    }
  }

  /**
   * A node that is down stores what it would boot with, so it is booted in a copy of the world. One that cannot boot is
   * taken to have lost nothing.
   */
  #readDownNodes(): void {
    const { world } = this.#run;
    // `isThere` leaves out the nodes that have not joined, or have left.
    const down = world.nodes.filter(({ index, isUp, isThere }) => !isUp && isThere && this.record.isReplica(index));
    if (down.length === 0) return;

    try {
      withoutMachine(() => {
        const copy = world.copy({ watches: false, strict: world.isStrict });
        for (const { index } of down) {
          copy.node(index).boot(NO_CAUSE, NO_FAULT);
          this.#read(copy.simulated(index), world.events);
        }
      });
    } catch (error) {
      this.#disableHook(error);
    }
  }

  #read({ acting, index, storage }: SimulatedNode, event: number): void {
    const nodeCount = this.record.downtimes.length;
    if (acting === undefined || this.#hookError !== undefined || index >= nodeCount) return;

    try {
      this.record.read(index, event, acting.protocol.copies!(acting.state, storage.buffer.files));
    } catch (error) {
      this.#disableHook(error);
    }
  }

  #disableHook(error: unknown): void {
    this.#hookError = String(Object(error).message ?? error);
  }
}
