/** What each isolation level guarantees. With `clocks`, all but serializability needs their error to be bounded. */
import type { Guarantees, GuaranteeSetup, RecordedRun } from "../../sim/protocol.ts";
import type { Options } from "./context.ts";

/** How far a clock may be from the true time. `maxOffset` is between two clocks. */
export const clockBoundOf = ({ clocks, epsilon, maxOffset }: Options): number =>
  Math.floor(clocks === "commit-wait" ? epsilon : maxOffset / 2);

/** Reads can then be stale, and a commit wait can take any time. */
const unless = ({ options, clockErrorNs }: RecordedRun<Options>): string | false =>
  clockErrorNs > clockBoundOf(options) && "a clock was further off than the options assume";

export function promisesWith({ isolation, clocks }: Options, { uses }: GuaranteeSetup): Guarantees<Options> {
  if (isolation === "snapshot") return { strongSessionSnapshotIsolation: true };
  if (clocks === "none") return { strictSerializable: true };

  const exception = uses("skew") && { unless };
  return {
    serializable: clocks === "uncertainty-interval" || uses("skew"),
    strictSerializable: clocks === "commit-wait" && { ...exception },
    "txn.staleReads.count": { limit: "== 0", ...exception },
    progress: { within: "3s", ...exception },
  };
}
