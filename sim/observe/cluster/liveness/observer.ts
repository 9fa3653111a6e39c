/**
 * Follows the cluster's state for each liveness check of a run. Every check that depends on faults asks this observer
 * whether it applies, in a scenario as written and in every kind of hunt:
 *
 *     events ──▶ periods.ts ──▶ cluster-state.ts ──▶ members.ts, soundness.ts, sufficiency.ts
 *                    └──▶ progress.ts, and `converged` in replicas/guarantee.ts
 *
 * After the run, copies of it decide what the history cannot: insisting.ts finds stalls, and healing.ts tests excuses.
 */
import { faultChangeOf } from "../../../record/faults.ts";
import { remark, type Remark } from "../../../explain/remarks/remark.ts";
import type { LiveMembers } from "../../../protocol.ts";
import { expectationsOf, guaranteesOf } from "../../../run/lean.ts";
import type { Observer } from "../../../run/observer.ts";
import type { Run } from "../../../run/run.ts";
import type { Applicability } from "../../../scenario/outcome/expectations.ts";
import { guaranteedChecksIn, maxDelayNs } from "../../../scenario/contract/guarantees.ts";
import type { TraceEvent, TraceSink } from "../../../trace/event.ts";
import { looksAtEnd } from "../../checks/rules/calm.ts";
import { servedClients } from "./cluster-state.ts";
import { undeclaredNewcomers } from "./members.ts";
import { Periods } from "./periods.ts";
import { ProgressInPeriods } from "./progress.ts";
import { delayLimitNs } from "./soundness.ts";
import { deadlineIn } from "../../../scenario/outcome/deadlines.ts";

type Guarantee = LiveMembers["guarantee"];

/** Undefined outside the simulator, where the state is not known. */
export function observeLiveness(run: Run): LivenessObserver | undefined {
  return run.options.host === undefined ? new LivenessObserver(run) : undefined;
}

/** Whether a guarantee applies at the end of the run. On real processes, no deadline binds while a fault is active. */
export function applicabilityAtEnd(run: Run, guarantee: Guarantee): Applicability {
  const period = run.observer(observeLiveness)?.periodsOf(guarantee)?.current;
  if (period !== undefined) return period.applicability;

  const [active] = run.faults.lasting;
  if (active === undefined) return { type: "applies" };
  return {
    type: "excused",
    kind: "permanentFault",
    because: `a fault is still active at the end of the run: ${active}`,
  };
}

/**
 * The kinds of the faults that impair the cluster at the end of the run. Empty if every member and client runs and is
 * sound, which `onEnd` and the check `work` need: they examine all nodes.
 */
export function impairmentsAtEnd(run: Run): readonly string[] {
  const { world } = run;
  const { lasting } = run.faults;
  const periods = run.observer(observeLiveness)?.periodsOf("delivered");
  if (periods === undefined) return lasting;

  // A member that has left impairs the cluster only if the protocol needs it.
  const period = periods.current!;
  const { applicability, isComplete, core } = period;
  if (applicability.type !== "applies") {
    const hasMemberLeft = !isComplete && world.nodes.some(({ hasBeenThere, isThere }) => hasBeenThere && !isThere);
    return hasMemberLeft ? [...lasting, "leave"] : lasting;
  }
  if (lasting.length === 0 || !isComplete) return lasting;

  const areNodesRunning = world.present.every((node) => core.has(node));
  const clients = servedClients(world, { ...period, toleratedUnreachable: 0 }, periods.limitNs);
  return areNodesRunning && clients.size === world.clients.length ? [] : lasting;
}

class LivenessObserver implements Observer, TraceSink {
  readonly sinks: readonly TraceSink[];
  readonly takesAnnotations = false;
  readonly takesRoutine = false;
  readonly progress: ProgressInPeriods | undefined;
  onSend: ((from: number, to: number, operation: number) => void) | undefined;
  readonly #run: Run;
  readonly #trackers: Periods[] = [];
  #hasStarted = false;
  #hasEnded = false;

  constructor(run: Run) {
    this.#run = run;
    const { scenario } = run;
    const { protocol } = scenario;
    const guarantees = guaranteesOf(scenario);
    const track = (guarantee: Guarantee, deadlineNs?: number): Periods => {
      const periods = new Periods(run, guarantee, this.#limitNs(guarantee, deadlineNs));
      this.#trackers.push(periods);
      return periods;
    };

    // An expectation of `progress` always applies, but the state decides whether it covers every key.
    const progressNs = deadlineIn(expectationsOf(scenario), "progress");
    if (progressNs !== undefined) {
      const periods = track("progress", progressNs);
      if (deadlineIn(guarantees, "progress") !== undefined) {
        this.progress = new ProgressInPeriods(run, periods, progressNs);
      }
    }

    const convergedNs = deadlineIn(guarantees, "converged");
    if (convergedNs !== undefined) track("converged", convergedNs);

    // The other checks of the end have no deadline either, so they share the state of `delivered`.
    const checksDelivery = guarantees.some((check) => check.type === "consistency" && check.level === "delivered");
    const checksWork = protocol.work !== undefined || protocol.unfinished !== undefined;
    if (checksDelivery || checksWork || looksAtEnd(protocol)) track("delivered");

    this.sinks = this.#trackers.length === 0 ? [] : [this];
  }

  start(): void {
    if (this.#trackers.length === 0) return;
    const { schedules, post } = this.#run.world;
    const { onChange } = schedules;
    schedules.onChange = () => {
      onChange?.();
      this.#review();
    };
    post.onSend = (from, to, operation) => {
      for (const periods of this.#trackers) periods.onSend(from, to);
      this.progress?.onSend(from, to, operation);
      this.onSend?.(from, to, operation);
    };

    this.#review();
    this.#hasStarted = true;
  }

  event(event: TraceEvent): void {
    if (!this.#hasStarted) return;
    if (faultChangeOf(event) !== undefined) {
      for (const periods of this.#trackers) periods.onFault(event);
      return;
    }

    switch (event.kind) {
      case "boot":
      case "crash":
      case "pause":
      case "resume":
        for (const periods of this.#trackers) periods.onChange(event);
        return;
      case "invoke":
      case "ok":
      case "fail":
      case "info":
        if (event.reason !== "end of run") for (const periods of this.#trackers) periods.sample();
        this.progress?.onOperation(event);
    }
  }

  /** Undefined if the run does not check this guarantee. Once the run is over, the last period has its final state. */
  periodsOf(guarantee: Guarantee): Periods | undefined {
    if (this.#run.isOver && !this.#hasEnded) {
      this.#hasEnded = true;
      this.#review();
    }
    return this.#trackers.find((periods) => periods.guarantee === guarantee);
  }

  remarks(): Remark[] {
    const { scenario, world } = this.#run;
    const hasGuarantee = this.progress !== undefined || this.periodsOf("converged") !== undefined;
    const nodes = hasGuarantee ? undeclaredNewcomers(world) : [];
    return nodes.length === 0 ? [] : [remark("newcomer.undeclared", scenario.protocol.name, { nodes })];
  }

  #review(): void {
    for (const periods of this.#trackers) periods.review();
  }

  /** A hunt's quick runs shorten a deadline. That must not make their links count as slow. */
  #limitNs(guarantee: Guarantee, deadlineNs?: number): number {
    const { scenario } = this.#run;
    const guaranteedNs = deadlineNs && Math.max(deadlineNs, deadlineIn(guaranteedChecksIn(scenario), guarantee) ?? 0);
    const generalNs = delayLimitNs(guarantee, guaranteedNs, scenario.world.workload.timeout);
    return Math.min(generalNs, maxDelayNs(scenario, guarantee));
  }
}
