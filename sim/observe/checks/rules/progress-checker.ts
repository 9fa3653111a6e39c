/** Sets up the checker of `progress` for a run's protocol and workload. */
import { Progress } from "../../../check/progress.ts";
import { isReadOnly } from "../../../metrics/operations.ts";
import type { Run } from "../../../run/run.ts";
import { ownOperationsOf } from "../../../runtime/program.ts";
import { observeMetrics } from "../../metrics.ts";

/** Unless `servesEveryKey`, a key that stalls while others are served is only a warning. */
export function progressChecker(run: Run, servesEveryKey: () => boolean): Progress {
  const { protocol, world: config } = run.scenario;
  return new Progress({
    refusals: protocol.refusals,
    isTimedOutRefusal: (end) => run.observer(observeMetrics).fold.answers.isTimedOutRefusal(end),
    ownOperations: ownOperationsOf(protocol),
    // The first endpoint number that is neither a node nor a client of the workload.
    outside: config.nodes.length + config.workload.clients,
    servesEveryKey,
    isRead: isReadOnly,
    isScripted: config.workload.script !== undefined,
  });
}
