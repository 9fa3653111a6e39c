/** The metrics that are folds over the events. */
import { binWidthNs, overTimeOf, type RunOverTime } from "../metrics/over-time.ts";
import { remark } from "../explain/remarks/remark.ts";
import type { LowerBounds } from "../metrics/bounds.ts";
import type { Metrics } from "../metrics/index.ts";
import type { FaultResult } from "../result/result.ts";
import type { World } from "../world/world.ts";
import { metricsOf } from "./measured.ts";
import type { Run } from "../run/run.ts";
import type { Observer } from "../run/observer.ts";

interface MetricsObserver extends Observer {
  /** Other observers `set` their metrics in `end`. */
  readonly fold: Metrics;
  /** These two are known after `figures`. */
  bounds: LowerBounds;
  faults: readonly FaultResult[];
}

export function observeMetrics(run: Run): MetricsObserver {
  const delayNs = (): number => (run.world as World | undefined)?.postponement.delayNs ?? 0;
  const measure = run.options.measure ?? run.scenario.experiment?.measure;
  const fold = metricsOf(run.scenario, !run.seesHarm, run.skipsRoutine, delayNs, measure, run.isClockJump);
  const overTime = (): RunOverTime | undefined => {
    const { from, until, rate } = run.scenario.world.workload;
    const widthNs = binWidthNs(until - from, typeof rate === "number" ? rate : undefined);
    return overTimeOf(fold.clients, run.world.now, widthNs);
  };
  return {
    fold,
    bounds: {},
    faults: [],
    sinks: [fold],
    figures() {
      this.faults = run.faults.results((fault) => fold.faultCost(fault));
      const { values, bounds } = fold.figures();
      this.bounds = bounds;
      return values;
    },
    report() {
      const courses = fold.courses(run.runEnd);
      const series = fold.series();
      return {
        faults: this.faults,
        outages: fold.outages(),
        ...(fold.pendingAtEnd && { pending: fold.pendingAtEnd }),
        ...(Object.keys(courses).length > 0 && { courses }),
        ...(series.length > 0 && { series }),
        cost: fold.cost(),
      };
    },
    remarks: () => fold.warnings().map(({ subject, text }) => remark("protocol.metric", subject, text)),
    // Not enumerable: the outcomes of two identical runs must compare as equal, and two functions never do.
    close: () =>
      Object.defineProperties({}, { sampleOf: { value: fold.sampleOf.bind(fold) }, overTime: { value: overTime } }),
  };
}
