/**
 * A failed `progress` is explained from where its stall began. The run may have recovered by its end, so its last calls
 * can be those of a healthy system.
 */
import { groupBy } from "../../../data/group-by.ts";
import type { Subject } from "../../../explain/steps/index.ts";
import type { Call } from "./calls.ts";
import type { Failure } from "./start.ts";

/** The events from the stall's start until `progress` was due, as far as they were recorded. */
export interface Stall {
  readonly firstEvent: number;
  readonly lastEvent: number;
}

/** Undefined for any other failure. */
export const stallStartOf = ({ kind, name, event = -1 }: Subject): number | undefined =>
  kind === "check" && name === "progress" && event >= 0 ? event : undefined;

export function stallOf({ subject, scenario, events }: Failure): Stall | undefined {
  const firstEvent = stallStartOf(subject);
  if (firstEvent === undefined) return undefined;

  const checks = [...scenario.expect, ...(scenario.promised ?? []).map(({ expectation }) => expectation)];
  const [limitNs = Infinity] = checks.flatMap((check) => (check.type === "progress" ? check.within : []));
  const dueNs = events.at(firstEvent)!.time + limitNs;

  let lastEvent = firstEvent;
  while (lastEvent + 1 < events.count && events.at(lastEvent + 1)!.time <= dueNs) lastEvent += 1;
  return { firstEvent, lastEvent };
}

/**
 * One round of what the nodes do instead of making progress: for each node and handler, the first of the calls that it
 * repeats most. `groups` has the similar calls. The result is in order of time.
 */
export function firstRound({ firstEvent, lastEvent }: Stall, groups: readonly Call[][]): Call[] {
  const isInStall = ({ event }: Call): boolean => firstEvent <= event && event <= lastEvent;
  const loops = groups.map((group) => group.filter(isInStall)).filter((turns) => turns.length > 0);
  loops.sort((a, b) => b.length - a.length || a[0]!.index - b[0]!.index);

  const firstTurns = loops.map((turns) => turns[0]!);
  const byHandler = groupBy(firstTurns, ({ owner, name }) => `${owner} ${name}`);
  return [...byHandler.values()].map((calls) => calls[0]!).sort((a, b) => a.index - b.index);
}
