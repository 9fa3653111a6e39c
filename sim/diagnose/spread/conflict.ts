/**
 * Chooses the one conflict that gets a step. A fault's conflicts say more than those of any busy key, so it prefers:
 *
 * 1. one that a clock decided;
 * 2. one whose writes a fault kept apart. The latest is best, because its writes were still there when the fault ended;
 * 3. any during a fault;
 * 4. the run's first.
 */
import type { Write } from "../../record/copies/writes.ts";
import { defeatOf, type FoundDefeat } from "./defeat.ts";
import type { WriteHistory } from "./history.ts";
import { holdingsOf, originOf } from "./holdings.ts";
import { isSeparated } from "./separation.ts";
import { siblingsOf } from "./siblings.ts";

/** Of the writes during faults, and then of all. Each costs a pass over its key's states. */
const MOST_EXAMINED = 300;

export interface Conflict {
  readonly write: Write;
  readonly defeat: FoundDefeat;
}

const known = new WeakMap<WriteHistory, Conflict | undefined>();

export function mainConflictOf(history: WriteHistory): Conflict | undefined {
  if (!known.has(history)) known.set(history, chooseConflict(history));
  return known.get(history);
}

function chooseConflict(history: WriteHistory): Conflict | undefined {
  const { acknowledged } = history.record.writes;
  const isDuringFault = ({ ackNs }: Write): boolean =>
    history.faults.effective.some(({ fromNs, untilNs }) => fromNs <= ackNs && ackNs < untilNs);

  const latestFirst = acknowledged.filter(isDuringFault).slice(-MOST_EXAMINED).reverse();
  const ofFaults = latestFirst.flatMap((write) => conflictsOf(history, write));
  const chosen =
    ofFaults.findLast(({ defeat }) => defeat.cause?.by === "clock") ??
    ofFaults.find((conflict) => wasKeptApart(history, conflict)) ??
    ofFaults.at(-1);
  if (chosen !== undefined) return chosen;

  for (const write of acknowledged.slice(0, MOST_EXAMINED)) {
    const [conflict] = conflictsOf(history, write);
    if (conflict !== undefined) return conflict;
  }
  return undefined;
}

function conflictsOf(history: WriteHistory, write: Write): Conflict[] {
  const keepsSiblings = history.scenario.model === "mv-register";
  const defeats = keepsSiblings ? siblingsOf(history, write) : [defeatOf(history, write) ?? []].flat();
  return defeats.map((defeat) => ({ write, defeat }));
}

/** Whether a fault stood between their first nodes when the later of the two was stored. */
function wasKeptApart(history: WriteHistory, { write, defeat }: Conflict): boolean {
  const origin = originOf(holdingsOf(history, write));
  if (origin === undefined) return false;

  const laterNs = Math.max(origin.timeNs, defeat.origin.timeNs);
  return isSeparated(history, [origin.node, defeat.origin.node], laterNs, laterNs);
}
