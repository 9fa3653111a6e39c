/** Records why no leader was elected, for the figure and the replay. */
import { LeaderGapWatch } from "../leader-gaps/watch.ts";
import { hasReport } from "../options.ts";
import type { Run } from "../run.ts";
import type { Observer } from "./observer.ts";

export function observeLeaderGaps(run: Run): Observer | undefined {
  const { options, scenario } = run;
  // Real processes and services do not show their state, and a schedule has no time.
  const isOpaque = options.host !== undefined || scenario.protocol.instances !== undefined;
  if (!hasReport(options) || isOpaque || scenario.world.schedule !== undefined) return undefined;
  const watch = new LeaderGapWatch();
  let leaderGaps: ReturnType<LeaderGapWatch["finish"]> = [];
  return {
    sinks: [watch],
    start: () => watch.start(run.world),
    end: () => void (leaderGaps = watch.finish()),
    report: () => (leaderGaps.length === 0 ? {} : { leaderGaps }),
  };
}
