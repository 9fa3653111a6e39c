/**
 * Prepares items of work, such as jobs, for a run's figure. Each is presented as a `FigureOperation`, so that it is
 * drawn like a client's operation. Its `mark` is the symbol for its outcome, and its `account` has labelled
 * sentences on when it was accepted, how it ended, and when it was done again.
 *
 * `record.watch` tracks each item's status. An item is late if it completed, but took longer than `limitNs`.
 */
import type { WorkItems, WorkMoment } from "../../metrics/work/items.ts";
import { formatInstant } from "../../text/times.ts";
import { formatDuration } from "../../text/units.ts";
import type { FigureFacts, FigureOperation, Mark } from "./model.ts";

const MARKS = { completed: "served", failed: "failed", canceled: "refused", lost: "lost" } as const;

/**
 * The items get ids from `firstId` on, after those of all operations. Undefined if they cannot be drawn one by one:
 * there are none, they are counted in batches, or the protocol's events about them do not add up.
 */
export function workOf(
  record: WorkItems,
  endpoints: readonly string[],
  firstId: number,
  runEndNs: number,
): FigureFacts["work"] {
  const { noun, limitNs } = record.watch.late();
  const timeAndPlace = ({ timeNs, endpoint }: WorkMoment): string =>
    `at ${formatInstant(timeNs)}${endpoint < 0 ? "" : ` on ${endpoints[endpoint]}`}`;

  const items = record.items.map(({ key, accepted, ended, duplicates }, index): FigureOperation => {
    const sentNs = accepted.timeNs;
    const endNs = ended?.timeNs ?? runEndNs;
    const wait = formatDuration(endNs - sentNs);

    let mark: Mark;
    let outcome: string;
    if (ended) {
      mark = MARKS[ended.outcome];
      // An item may end in the event that accepts it, if it was done before its acknowledgement.
      const when = ended.event === accepted.event ? "by then" : `${timeAndPlace(ended)}, after ${wait}`;
      outcome = `${ended.words} ${when}`;
    } else if (record.watch.statusOf(key) === "open") {
      mark = "pending";
      outcome = `still open at the end, after ${wait}`;
    } else {
      mark = "lost";
      outcome = "the protocol no longer has it";
    }
    if (duplicates.length > 0) mark = "duplicated";
    else if (mark === "served" && endNs - sentNs > limitNs) mark = "delayed";

    return {
      ...{ id: firstId + index, endEvent: (duplicates[0] ?? ended ?? accepted).event, sentNs, endNs, row: -1 },
      ...{ name: noun, key, text: `${noun} ${key}`, client: "", fate: ended ? "served" : "inFlight", attempts: [] },
      mark,
      account: [
        ["Accepted", timeAndPlace(accepted)],
        ["Outcome", outcome],
        ["Again", duplicates.slice(0, 6).map(timeAndPlace).join(", ")],
      ],
    };
  });
  return items.length === 0 || record.hasBatches || record.watch.problem ? undefined : { noun, items };
}

/** The times at which a backlog cleared: a late item completed, and no other long wait was in progress. */
export function lateEndsOf(items: readonly FigureOperation[]): number[] {
  const waitOf = ({ sentNs, endNs }: FigureOperation): number => endNs - sentNs;
  const shortestLateNs = items.reduce(
    (least, item) => (item.mark === "delayed" ? Math.min(least, waitOf(item)) : least),
    Infinity,
  );

  // Merge the overlapping long waits into periods, and keep the item that ends each period.
  const periodEnds: FigureOperation[] = [];
  for (const item of items.filter((item) => waitOf(item) >= shortestLateNs).sort((a, b) => a.sentNs - b.sentNs)) {
    const last = periodEnds.at(-1);
    if (last === undefined || item.sentNs > last.endNs) periodEnds.push(item);
    else if (item.endNs > last.endNs) periodEnds[periodEnds.length - 1] = item;
  }
  return periodEnds.flatMap(({ mark, endNs }) => (mark === "delayed" ? endNs : []));
}
