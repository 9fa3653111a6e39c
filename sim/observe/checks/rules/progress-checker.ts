/** Sets up the checker of `progress` for a run's protocol and workload. */
import { Progress } from "../../../check/progress.ts";
import type { ProgressPeriod, Suspect } from "../../../check/progress-suspects.ts";
import { formatInstant } from "../../../explain/index.ts";
import { isAnswer, isReadOnly } from "../../../metrics/operations.ts";
import type { Run } from "../../../run/run.ts";
import { ownOperationsOf } from "../../../runtime/program.ts";
import { lingersUntilNs } from "../../cluster/liveness/lingering.ts";
import { observeMetrics } from "../../metrics.ts";

/** `withinNs`: the deadline, if this checker is to find the suspects of `progress`. */
export function progressChecker(run: Run, withinNs = Infinity): Progress {
  const { protocol, world: config } = run.scenario;
  return new Progress({
    isAnswer: (end) => isAnswer(end, protocol.refusals),
    isTimedOutRefusal: (end) => run.observer(observeMetrics).fold.answers.isTimedOutRefusal(end),
    ownOperations: ownOperationsOf(protocol) ?? [],
    // The first endpoint number that is neither a node nor a client of the workload.
    outside: config.nodes.length + config.workload.clients,
    withinNs,
    isRead: isReadOnly,
    nameOf: (endpoint) => run.world.nameOf(endpoint),
    format: formatInstant,
  });
}

export function suspectsOf(
  { world }: Run,
  checker: Progress,
  period: Omit<ProgressPeriod, "withinNs" | "sinceText" | "lingersUntilNs">,
): Suspect[] {
  return checker.suspects({ ...period, lingersUntilNs: lingersUntilNs(world, period.sinceNs) });
}
