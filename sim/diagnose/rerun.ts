/**
 * Reruns of the explained scenario that watch it more closely than a trace does, or leave out a fault.
 *
 * `trouble` is the failure being explained, of kind `wait` for an outage, and `before` is the original run's result.
 * A run with the purpose `control` only serves as a comparison.
 */
import { failuresOf } from "../campaign/hunt/failures.ts";
import { failsAlike } from "../campaign/hunt/fault-free.ts";
import { askingFor, cameAgain, remainsIn, type Remains, type Trouble } from "../campaign/hunt/trouble.ts";
import { scenarioFrom } from "../campaign/shrink/candidate.ts";
import type { ScenarioData } from "../campaign/shrink/data.ts";
import type { RunOptions, RunOutcome } from "../run/run.ts";
import type { CodeTracer } from "../runtime/process.ts";
import type { ExpectationResult, FaultResult, RunResult } from "../result/result.ts";
import { InputError } from "../scenario/reading/diagnostics.ts";
import type { Expectation, Scenario } from "../scenario/scenario.ts";
import type { TraceSink } from "../trace/event.ts";
import type { FaultConfig } from "../world/config.ts";
import type { Rerunnable } from "./rerunnable.ts";
import { finderFor } from "./failure/find.node.ts";
import { withoutFaults, type ListedFault } from "../scenario/cluster/fault-list.ts";

export class Rerun {
  readonly scenario: Scenario;
  /** As they occurred in the explained run. */
  readonly faults: readonly ListedFault[];
  /** Set once a run was interrupted. Later ones are skipped. */
  isInterrupted = false;
  readonly #loaded: Rerunnable;

  constructor(loaded: Rerunnable, faults: readonly ListedFault[]) {
    this.faults = faults;
    this.scenario = loaded.scenario;
    this.#loaded = loaded;
  }

  /** The scenario's faults without these occurrences, which are from the given result. */
  faultsWithout(removed: readonly FaultResult[], { faults, services }: RunResult): FaultConfig[] {
    const spans = this.faults.flatMap((listed) => listed.spans).filter(({ index }) => removed.includes(faults[index]!));
    return withoutFaults(this.faults, spans, services?.delayNs);
  }

  /** Explains the failure again. The `confirmed` remedies are evidence for which call has the bug. */
  async explained(confirmed: readonly string[]): Promise<RunOutcome["story"]> {
    return (await this.#run(this.scenario, { purpose: "report", story: finderFor(this.#loaded, { confirmed }) }))
      ?.story;
  }

  /** Runs just past `untilNs`, and shows `tracer` the events and the user's code behind them. */
  async traced(tracer: CodeTracer & TraceSink, untilNs: number): Promise<void> {
    await this.#run(endingAt(this.scenario, untilNs, []), { sinks: [tracer], tracer, purpose: "control" });
  }

  /** Runs just past `untilNs`, and checks no expectation. */
  async watched(scenario: Scenario, sinks: readonly TraceSink[], untilNs: number): Promise<void> {
    await this.#run(endingAt(scenario, untilNs, []), { sinks, purpose: "control" });
  }

  /** The expectation's result if the run ends just past `untilNs`. */
  async judgedAt(expectation: Expectation, untilNs: number): Promise<ExpectationResult | undefined> {
    const outcome = await this.#run(endingAt(this.scenario, untilNs, [expectation]), { purpose: "control" });
    return outcome?.result.expectations[0];
  }

  /** Whether the failure also occurs with these faults instead of the scenario's. */
  async remainsWith(faults: readonly FaultConfig[], trouble: Trouble, before: RunResult): Promise<Remains> {
    const { scenario, options } = askingFor(trouble, { ...this.scenario, world: { ...this.scenario.world, faults } });
    const outcome = await this.#run(scenario, options);
    if (outcome === undefined) return { outcome: "unknown", detail: "interrupted" };
    const first = before.outages?.[0];
    if (trouble.kind !== "wait" || first === undefined || outcome.result.givenUp !== undefined) {
      return remainsIn(outcome, trouble, before);
    }
    // The post-mortem is about the first outage, and other faults may cause later ones. So the outage remains if the
    // rerun is unavailable for more than half of that first one's period.
    const overlapNs = (outcome.result.outages ?? []).reduce(
      (sum, { fromNs, untilNs }) =>
        sum + Math.max(0, Math.min(untilNs, first.untilNs) - Math.max(fromNs, first.fromNs)),
      0,
    );
    return { outcome: 2 * overlapNs > first.untilNs - first.fromNs ? "remains" : "gone", detail: "" };
  }

  /** Whether a changed scenario fails in the same way. Another assertion of a test does not count. */
  async recursIn(data: ScenarioData, trouble: Trouble, before: RunResult): Promise<boolean> {
    const changed = this.#load(data);
    if (changed === undefined) return false;
    const { scenario, options } = askingFor(trouble, changed);
    const outcome = await this.#run(scenario, options);
    if (outcome === undefined || cameAgain(remainsIn(outcome, trouble, before)) !== true) return false;
    const failure =
      trouble.kind === "expectation" && failuresOf(before, scenario.protocol).find(({ name }) => name === trouble.name);
    return !failure || failsAlike(outcome.result, scenario, failure);
  }

  /** Undefined if the change made it invalid, as when an expectation needs a fault. */
  #load(data: ScenarioData): Scenario | undefined {
    try {
      return scenarioFrom(data, this.#loaded.registry);
    } catch (error) {
      if (error instanceof InputError) return undefined;
      throw error;
    }
  }

  async #run(scenario: Scenario, options: RunOptions): Promise<RunOutcome | undefined> {
    if (this.isInterrupted) return undefined;
    const outcome = await this.#loaded.simulate(scenario, options);
    this.isInterrupted = outcome.result.interrupted === true;
    return outcome;
  }
}

function endingAt(scenario: Scenario, untilNs: number, expect: readonly Expectation[]): Scenario {
  const world = { ...scenario.world, duration: Math.min(scenario.world.duration, untilNs + 1) };
  return { ...scenario, world, expect, promised: undefined };
}
