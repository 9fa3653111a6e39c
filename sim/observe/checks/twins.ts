/** Counts equivocations, and warns if a run with twins tested less than it seems to. */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { Equivocations } from "../../world/observe/equivocations.ts";
import type { Run } from "../../run/run.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";

export const observeTwins = (run: Run): Observer => ({
  end: () => run.observer(observeMetrics).fold.set("twins.equivocations", run.world.post.equivocations?.count ?? null),
  remarks() {
    const { equivocations } = run.world.post;
    if (equivocations === undefined || !run.isOver) return [];
    const ofCount = countRemarks(equivocations, run.world.protocol.name);
    return equivocations.usesTcp ? [...ofCount, remark("twins.sharedAddress", "")] : ofCount;
  },
});

function countRemarks({ thrown, count, isEstimate }: Equivocations, protocol: string): Remark[] {
  if (thrown !== undefined) return [remark("twins.incomplete", protocol, { thrown })];
  if (count === 0) return [remark("twins.silent", protocol)];
  return isEstimate ? [remark("twins.estimate", protocol)] : [];
}
