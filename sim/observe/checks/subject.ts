/** Connects the judge of a protocol, or of services, to its run. */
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
