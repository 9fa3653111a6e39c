/** The periods without a leader. Events do not show links or voters, so a result keeps these for `explain`. */
import { getOrAdd } from "../data/maps.ts";
import { Elections, electionValues, type Absence } from "./elections.ts";

export interface Leaderless extends Absence {
  /** "" for the protocol itself. */
  readonly part: string;
}

/** Captures the part, if there is one, and the metric. */
export const ELECTION_TIME = /^(?:([^.]+)\.)?(election\.time(?:\.\w+)?)$/;

export const isElectionTime = (metric: string): boolean => ELECTION_TIME.test(metric);

/** The value of a metric such as `shard-2.election.time.max` up to a time. */
export function electionTimeAt(periods: readonly Leaderless[], metric: string, nowNs: number): number | null {
  const [, wanted, name = ""] = ELECTION_TIME.exec(metric) ?? [];
  const groups = new Map<string, Elections>();
  for (const { part, fromNs, untilNs = Infinity, isElection } of periods) {
    if (fromNs > nowNs || part !== (wanted ?? part)) continue;
    const group = getOrAdd(groups, part, () => new Elections());
    group.lostAtNs = fromNs;
    if (untilNs > nowNs) continue;
    if (isElection) group.elect(fromNs, { event: untilNs, timeNs: untilNs });
    else group.update(true, untilNs);
  }
  return electionValues([...groups.values()], nowNs)[name] ?? null;
}
