/**
 * Adapts the `Judge` of the system under test (the subject: a protocol, or services) to the `Observer` interface. Most
 * hooks only forward to the judge. `fold` is the collector of the run's metrics.
 */
import { watchLeaders } from "../cluster/cluster-view.ts";
import type { Run } from "../../run/run.ts";
import { runningOf, type Judge } from "../judge.ts";
import { observeHistory } from "./history.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";

export function observeSubject(run: Run): Observer & { readonly judge: Judge } {
  const judge = runningOf(run.scenario.protocol).judge(run, run.options, run.faults);
  const counterexample = (level: string): number[] => run.observer(observeHistory).counterexample(level);
  return {
    judge,
    sinks: judge.sinks,
    worldOptions: { tracer: run.options.tracer ?? judge.tracer },
    start() {
      judge.start?.();
      if (!run.skipsRoutine) watchLeaders(run.observer(observeMetrics).fold.elections, run.world, judge.voters);
    },
    end() {
      const { values = {}, lowerBounds = {} } = judge.finish?.(run.isOver && !run.isStopped) ?? {};
      // The two metrics of processes are null unless the judge measures them.
      for (const [name, value] of Object.entries({ "process.crashes": null, "process.defects": null, ...values })) {
        run.observer(observeMetrics).fold.set(name, value, lowerBounds[name]);
      }
    },
    control: (judgement) => judge.control?.(judgement) ?? judgement,
    report: ({ expectations }) => judge.report?.({ expectations, counterexample, endNs: run.world.now }) ?? {},
    remarks: () => judge.remarks(),
    explain: (result) => judge.explain?.(result) ?? result,
  };
}
