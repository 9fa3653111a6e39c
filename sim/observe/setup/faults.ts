/**
 * Reports on a run's faults. It adds the schedule of random faults to the result, and warns about faults that the
 * scenario lists but that never started or had no effect. For a sweep, it also records the first few listed faults.
 */
import { remark } from "../../explain/remarks/remark.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { ignoredFaults } from "../warnings/ignored.ts";
import { oppositeBlocks } from "../warnings/opposite-blocks.ts";
import type { Run } from "../../run/run.ts";
import { runningOf } from "../judge.ts";
import { exceededAssumptions } from "../warnings/exceeded.ts";
import { missedFaults, unfiredFaults } from "../warnings/unfired.ts";
import type { Observer } from "../../run/observer.ts";
import { TimerPhases } from "../cluster/timer-phases.ts";
import type { BegunFault } from "../../result/sweep-facts.ts";

/** The most faults of a run that a sweep's report lists. */
const MOST_LISTED = 3;

/** Records the first faults that the scenario lists, and how far slow timers had run when the first fault began. */
function listFaults(run: Run): Pick<Observer, "sinks" | "close"> {
  const begun: (Pick<BegunFault, "kind" | "data" | "nodes"> & { index: number })[] = [];
  const phases = new TimerPhases(run);
  let count = 0;
  const event = ({ kind, name, data, fault }: TraceEvent): void => {
    if (kind !== "fault") return;
    const { random, world } = run.scenario;
    const isListed = random?.isGenerated[run.world.schedules.positions[fault]!] !== true;
    const nodes = Object(data).groups === undefined ? [] : world.nodes;
    if (isListed && begun.length < MOST_LISTED) begun.push({ kind: name, data, nodes, index: count });
    count += 1;
  };
  return {
    sinks: [{ event, takesRoutine: false, takesAnnotations: false }, ...(run.skipsRoutine ? [] : [phases])],
    close: ({ faults }) => ({
      begunFaults: begun.map(({ index, ...fault }, position) => ({
        ...fault,
        ...(position === 0 && phases.atFault?.length && { timers: phases.atFault }),
        fromNs: faults[index]!.fromNs,
        untilNs: faults[index]!.untilNs,
      })),
    }),
  };
}

export const observeFaults = (run: Run): Observer => ({
  ...(run.options.measure !== undefined && run.scenario.world.faults.length > 0 && listFaults(run)),
  report: () => (run.scenario.random === undefined ? {} : { schedule: run.scenario.random.schedule }),
  remarks(result) {
    const { faults } = result;
    const { scenario, world } = run;
    const surprises = (scenario.surprises ?? []).map(({ kind, subject, figures }) =>
      remark(kind, subject, figures as never),
    );
    const missed = [
      ...missedFaults(
        faults.filter((_, position) => !run.faults.all[position]!.prolongs),
        scenario,
        (fault) => runningOf(scenario.protocol).whyMissed?.(fault, scenario),
      ),
      ...surprises,
    ];
    if (!run.isOver) return missed;
    return [
      ...missed,
      ...exceededAssumptions(run, result),
      ...ignoredFaults(world, scenario),
      ...oppositeBlocks(run),
      ...unfiredFaults(world.schedules.unstarted, scenario, world.now),
    ];
  },
});
