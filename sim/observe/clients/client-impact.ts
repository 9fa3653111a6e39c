/**
 * What each group of faults did to the clients: their operations before, during and after it, and its outages.
 * impact.ts adds what it did to the replicas. A row is an operation's index in the run's log.
 */
import { effectOn } from "../../metrics/impact/compare.ts";
import type { FaultGroup } from "../../metrics/impact/groups.ts";
import { countOperations, countSlow, rowsByPhase } from "../../metrics/impact/phases.ts";
import type { FaultImpact } from "../../metrics/impact/record.ts";
import { sidesOf } from "../../metrics/impact/sides.ts";
import { lengthOf, type Outage, type OutageFloors } from "../../metrics/outages/outage.ts";
import { outsiders } from "../../world/endpoints.ts";
import { observeMetrics } from "../metrics.ts";
import type { Run } from "../../run/run.ts";

type ClientImpact = Pick<
  FaultImpact,
  "effect" | "operations" | "sides" | "staleClients" | "outages" | "failoverWaitNs"
>;

/** `fromNs` is the time from which operations count, and `impacts` has one entry for each group. */
export function impactOnClients(run: Run, groups: readonly FaultGroup[]): { fromNs: number; impacts: ClientImpact[] } {
  const { fold } = run.observer(observeMetrics);
  const { log, measuresStaleness } = fold.clients;
  const { fates, allOutages, allWaits } = fold.downtime;
  const { nodes } = run.scenario.world;
  const endpoints = [...nodes, ...outsiders(run.scenario.world)];

  // Operations count after the warm-up, or from the first fault if that is earlier, but not before the cluster is ready.
  const firstFaultNs = groups[0]?.fromNs ?? Infinity;
  const fromNs = Math.max(Math.min(fold.warmupEndNs, firstFaultNs), fates.record.readyNs);
  const rowsByGroup = rowsByPhase(fates, countedRows(run, fromNs), groups);
  const countsByGroup = rowsByGroup.map((rows) => countOperations(fates, rows, measuresStaleness));
  const baseline = countsByGroup[0]!;

  const impacts = groups.map((group, index): ClientImpact => {
    const rows = rowsByGroup[index]!;
    const operations = countsByGroup[index]!;

    const isOfGroup = (outage: Outage): boolean => belongsTo(outage, group, groups[index + 1], fates.floors);
    const outages = allOutages.filter(isOfGroup);
    const failoverWaitNs = outages.length > 0 ? 0 : Math.max(0, ...allWaits.filter(isOfGroup).map(lengthOf));
    const sides = sidesOf(group, rows, { fates, endpoints, nodes: nodes.length, measuresStaleness });

    const staleRows = measuresStaleness ? rows.during.filter((row) => log.lags.has(row)) : [];
    const staleClients = [...new Set(staleRows.map((row) => log.clients[row]!))].sort((a, b) => a - b);

    const hasEvidentEffect = outages.length > 0 || failoverWaitNs > 0 || sides !== undefined;
    const circumstances = {
      isInstant: group.spans.every((span) => span.fromNs === span.untilNs),
      isScript: fates.rules.isScript === true,
      slow: countSlow(fates, rows, baseline),
    };
    return {
      effect: hasEvidentEffect ? "some" : effectOn(operations, baseline, circumstances),
      operations,
      ...(sides && { sides }),
      ...(staleClients.length > 0 && { staleClients: staleClients.map((client) => endpoints[client]!) }),
      outages,
      ...(failoverWaitNs > 0 && { failoverWaitNs }),
    };
  });
  return { fromNs, impacts };
}

/** An operation that is still pending at the end counts only if it hangs. */
function countedRows(run: Run, fromNs: number): number[] {
  const { log, hung } = run.observer(observeMetrics).fold.clients;
  const hungIds = new Set(hung.map(({ event }) => event));
  return log.rowsBetween(fromNs).filter((row) => log.endings[row] !== "pending" || hungIds.has(log.ids[row]!));
}

function belongsTo(outage: Outage, group: FaultGroup, next: FaultGroup | undefined, floors: OutageFloors): boolean {
  if (outage.untilNs <= group.fromNs) return false;
  if (next === undefined || outage.untilNs <= next.fromNs) return true;

  // The next fault also hits the operations in flight, so its outage may begin just before it.
  return outage.fromNs < next.fromNs - floors.totalNs;
}
