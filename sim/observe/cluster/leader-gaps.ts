/** Records why no leader was elected, for the report, the figure and the replay. */
import type { LeaderGap } from "../../metrics/leader-gap.ts";
import { LeaderGapWatch } from "./leader-gaps/watch.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";

export function observeLeaderGaps(run: Run): (Observer & { gaps(): LeaderGap[] }) | undefined {
  const { options, scenario } = run;
  // Real processes and services do not show their state, and a schedule has no time.
  const isOpaque = options.host !== undefined || scenario.protocol.instances !== undefined;
  if (isOpaque || scenario.world.schedule !== undefined) return undefined;
  const watch = new LeaderGapWatch();
  let leaderGaps: LeaderGap[] = [];
  return {
    sinks: [watch],
    gaps: () => leaderGaps,
    start: () => watch.start(run.world),
    end: () => void (leaderGaps = watch.finish()),
    report: () => (leaderGaps.length === 0 ? {} : { leaderGaps }),
  };
}
