/** Alerts and the error budget. */
import { Monitor, type Baseline, type Monitored } from "./monitor.ts";
import type { Run } from "../../run/run.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";
import { observeSubject } from "../checks/subject.ts";

/** Whether the run had faults, and its times can be compared with those of a run that has none. */
function hasBaseline(run: Run): boolean {
  const isRepeatable =
    run.options.host === undefined && !run.isInterrupted && run.scenario.world.schedule === undefined;
  return isRepeatable && !run.observer(observeSubject).judge.shiftsTimes && run.faults.results().some(({ did }) => did);
}

interface MonitoringObserver extends Observer, Pick<Monitor, "useLateEndings"> {
  alerts(): Monitored["result"]["alerts"];
  withWarmup(): Monitored["withWarmup"];
}

export function observeMonitoring(run: Run): MonitoringObserver | undefined {
  const { scenario } = run;
  if (scenario.monitoring === undefined) return undefined;
  const monitor = new Monitor(scenario, scenario.monitoring, () => run.observer(observeMetrics).fold.warmupEndNs);
  let baseline: Baseline;
  let monitored: Monitored;
  return {
    sinks: monitor.sinks,
    baseline(repeat) {
      if (hasBaseline(run)) baseline = monitor.baseline(run, repeat);
    },
    figures() {
      const { fold, faults } = run.observer(observeMetrics);
      const { allOutages, allWaits } = fold.downtime;
      monitored = monitor.finish(run.world.now, faults, [...allOutages, ...allWaits], baseline);
      return monitored.values;
    },
    useLateEndings: (endings) => monitor.useLateEndings(endings),
    alerts: () => monitored.result.alerts,
    withWarmup: () => monitored.withWarmup,
    report: () => monitored.result,
    remarks: () => monitored.remarks,
  };
}
