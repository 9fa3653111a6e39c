/**
 * The one definition of an outage. The metrics, the report, the alerts' grades, `explain` and the replay all use it.
 *
 * 1. Find the periods with unserved operations (`periods.ts`), from the widest scope to the narrowest: no operation
 *    succeeded (`all`), no read or no write did, none of one client did, or just a share failed (`some`).
 * 2. Drop the wait for the first election.
 * 3. Merge the periods that overlap or nearly touch. Each group is one outage.
 *
 * The two `floors` are the shortest outages that count: usually 100 ms (`totalNs`) if nothing succeeds, and otherwise
 * one second (`partialNs`). A row is an operation's index in the `FateLog`.
 */
import { groupBy } from "../../data/group-by.ts";
import type { FateLog } from "../../record/operations.ts";
import { MIN_AFFECTED } from "../../trace/outage.ts";
import type { Fates } from "../fates/fates.ts";
import { kindOf } from "../operations.ts";
import { lengthOf, type Outage, type OutageFloors, type OutageScope } from "./outage.ts";
import { SentOperations, type Period } from "./periods.ts";

interface ScopedPeriod extends Period {
  readonly scope: OutageScope;
}

/** An outage takes the scope of its widest period that has at least this share of the longest one's length. */
const NEARLY_LONGEST = 0.75;

/** In order of time and without overlaps, including the one in progress at `nowNs`. */
export function findOutages(fates: Fates, nowNs: number): Outage[] {
  const { log, rules, floors, record } = fates;
  const endNs = rules.isScript ? nowNs : Math.min(nowNs, rules.untilNs ?? nowNs);

  // A total outage can be shorter than the usual deadline, so it is also looked for with a stricter one.
  const sent = new SentOperations(fates, endNs);
  const sentStrictly = new SentOperations(fates, endNs, floors.totalNs);
  if (!sent.hasUnserved && !sentStrictly.hasUnserved) return [];

  // The first election is not an outage, unless it is slow.
  const firstSuccessNs = firstSuccessNsOf(log);
  const servedBeforeFaults = firstSuccessNs < record.faults.firstNs;
  const isStartUp = (period: Period): boolean =>
    servedBeforeFaults && period.untilNs === firstSuccessNs && lengthOf(period) < floors.partialNs;

  const periods = findPeriods(sent, sentStrictly).filter((period) => !isStartUp(period));
  return groupOverlapping(periods, floors).map((group) => outageOf(group, sent));
}

/** Step 1. The result has the wider scopes first. */
function findPeriods(sent: SentOperations, sentStrictly: SentOperations): ScopedPeriod[] {
  const { fates } = sent;
  const { log, rules, floors } = fates;
  const rows = log.rowsBetween(0).sort((a, b) => log.waitsFromNs(a) - log.waitsFromNs(b));
  const minMisses = rules.isScript ? 1 : MIN_AFFECTED;

  const found: ScopedPeriod[] = [];
  // A narrower scope needs unserved operations that no wider one explains. The tail of a failover has none.
  const add = (scope: OutageScope, operations: SentOperations, candidates: readonly Period[]): void => {
    const accepted = candidates.filter((period) => {
      const unserved = scope === "all" ? period.unserved : unexplainedIn(period, found, fates);
      return operations.missesIn(unserved) >= minMisses;
    });
    for (const period of accepted) found.push({ ...period, scope });
  };

  add("all", sent, sent.silences(rows, floors.partialNs));
  add("all", sentStrictly, sentStrictly.silences(rows, floors.totalNs));
  if (!sent.hasUnserved) return found;

  const rowsByKind = groupBy(rows, (row) => kindOf(log.names[row]!));
  for (const [readsOrWrites, kindRows] of rowsByKind) {
    add(readsOrWrites, sent, sent.silences(kindRows, floors.partialNs));
  }

  const rowsByClient = groupBy(rows, (row) => log.clients[row]!);
  const clientSilences = [...rowsByClient.values()].flatMap((clientRows) =>
    sent.silences(clientRows, floors.partialNs),
  );
  add("client", sent, clientSilences);

  add("some", sent, sent.degradedPeriods(rows));
  return found;
}

/** A known period explains the operations that were pending in it, and sent no earlier than a second before it. */
function unexplainedIn(period: Period, known: readonly Period[], { log, floors }: Fates): number[] {
  const reachNs = (other: Period): number => other.fromNs - floors.partialNs;
  const nearby = known.filter((other) => other.untilNs >= period.fromNs && reachNs(other) <= period.untilNs);

  const explains = (other: Period, row: number): boolean => {
    const sentNs = log.waitsFromNs(row);
    return reachNs(other) <= sentNs && sentNs <= other.untilNs && log.endsNs[row]! >= other.fromNs;
  };
  return period.unserved.filter((row) => !nearby.some((other) => explains(other, row)));
}

function firstSuccessNsOf(log: FateLog): number {
  let firstNs = Infinity;
  for (let row = 0; row < log.length; row += 1) {
    if (log.isCompleted(row)) firstNs = Math.min(firstNs, log.endsNs[row]!);
  }
  return firstNs;
}

/** Step 3. The groups are in order of time. Within each, the periods keep their order, so the widest is first. */
function groupOverlapping(periods: readonly ScopedPeriod[], floors: OutageFloors): ScopedPeriod[][] {
  const groups: ScopedPeriod[][] = [];
  const groupByPeriod = new Map<ScopedPeriod, ScopedPeriod[]>();

  let groupEndNs = -Infinity;
  for (const period of periods.toSorted((a, b) => a.fromNs - b.fromNs)) {
    if (period.fromNs > groupEndNs) groups.push([]);
    groupByPeriod.set(period, groups.at(-1)!);

    // Operations that were blocked for less than the deadline follow the last unserved one of a partial outage.
    const marginNs = period.scope === "some" ? floors.partialNs : floors.totalNs;
    groupEndNs = Math.max(groupEndNs, period.untilNs + marginNs);
  }

  for (const period of periods) groupByPeriod.get(period)!.push(period);
  return groups;
}

function outageOf(periods: readonly ScopedPeriod[], sent: SentOperations): Outage {
  const { log, floors } = sent.fates;
  const first = periods.reduce((a, b) => (b.fromNs < a.fromNs ? b : a));
  const last = periods.reduce((a, b) => (b.untilNs > a.untilNs ? b : a));

  // The main period gives the outage its scope and its statistics.
  const longestNs = lengthOf(longestOf(periods)!);
  const { scope } = periods.find((period) => lengthOf(period) >= NEARLY_LONGEST * longestNs)!;
  const inScope = periods.filter((period) => period.scope === scope);
  const main = longestOf(inScope)!;

  const isOpen = periods.some((period) => period.isOpen);
  const servedLast = isOpen && !main.isOpen ? countServedAtEnd(sent, scope) : 0;
  const isOnlyDelay = periods.every(({ unserved }) => unserved.every((row) => log.isCompleted(row)));
  const silence = longestOf(periods.filter((period) => period.scope === "all"));
  const hasLongSilence = scope !== "all" && silence !== undefined && lengthOf(silence) >= floors.partialNs;

  return {
    scope,
    fromNs: first.fromNs,
    untilNs: last.untilNs,
    event: log.ids[first.unserved[0]!]!,
    endEvent: last.endEvent,
    isOpen,
    longestNs: lengthOf(main),
    resolutionNs: Math.round(lengthOf(main) / main.unserved.length),
    ...(hasLongSilence && { silenceNs: lengthOf(silence), silenceFromNs: silence.fromNs }),
    ...(servedLast > 0 && { servedLast }),
    ...(isOnlyDelay && { isOnlyDelay: true }),
    ...(scope === "client" && { clients: countClients(inScope, log) }),
    ...(scope === "some" && { share: unservedShare(main, sent) }),
  };
}

/** Of equally long periods, the first. */
const longestOf = (periods: readonly Period[]): Period | undefined =>
  periods.toSorted((a, b) => lengthOf(b) - lengthOf(a))[0];

/** Each of these periods belongs to one client. */
const countClients = (periods: readonly Period[], log: FateLog): number =>
  new Set(periods.map(({ unserved }) => log.clients[unserved[0]!])).size;

function unservedShare({ fromNs, untilNs, unserved }: Period, sent: SentOperations): number {
  const rows = sent.withoutInFlight(sent.fates.log.rowsBetween(fromNs, untilNs + 1));
  return Math.min(1, unserved.length / Math.max(1, rows.length));
}

/** How many operations of a scope were sent after its last unserved one, and served. */
function countServedAtEnd(sent: SentOperations, scope: OutageScope): number {
  const { log } = sent.fates;
  const isInScope = (row: number): boolean => scope === "all" || kindOf(log.names[row]!) === scope;
  const rows = sent.withoutInFlight(log.rowsBetween(0)).filter(isInScope);
  const lastUnserved = rows.findLastIndex((row) => sent.isUnserved(row));
  return rows.length - 1 - lastUnserved;
}
