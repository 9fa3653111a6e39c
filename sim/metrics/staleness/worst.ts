/**
 * The upper bound of a counter's staleness, for a run that does not record which replica has which write. Each stale
 * read has a least age `ns` and a greatest age `mostNs`. This narrows the greatest by when faults were active.
 * `reads` are positions in the log of operations.
 */
import type { RunRecord } from "../../record/record.ts";
import { Staleness } from "../staleness.ts";
import { FRESH } from "./history.ts";

/**
 * Only a fault is taken to hold back an update while later ones arrive, from `marginNs` before it to as long after it.
 * Otherwise a key that is seldom written would make any limit unknown.
 */
export function worstStaleness(
  { operations, faults }: RunRecord,
  reads: readonly number[],
  marginNs: number,
): Staleness {
  const worst = new Staleness();
  const latestFirst = faults.effective.sort((a, b) => b.untilNs - a.untilNs || 0);
  for (const row of reads) {
    const { versions, ns, mostNs = ns } = operations.lags.get(row) ?? FRESH;
    const readNs = operations.startsNs[row]!;

    // If the age is only a lower bound, it reaches back through every fault that may have delayed the update.
    let sinceNs = readNs - ns;
    if (mostNs > ns) {
      for (const { fromNs, untilNs } of latestFirst) {
        const mayHaveDelayed = fromNs <= readNs && untilNs + marginNs >= sinceNs;
        if (mayHaveDelayed) sinceNs = Math.min(sinceNs, fromNs - marginNs);
      }
    }
    worst.add({ versions, ns: Math.min(mostNs, readNs - sinceNs) }, operations.endEvents[row]!, readNs);
  }
  return worst;
}
