/**
 * Measures the share of time for which each CPU, disk and link was busy, and reports the busiest of each resource as
 * `utilization.*`. Only the resources that the scenario limits get meters, so other runs pay nothing.
 */
import { getOrAdd } from "../../data/maps.ts";
import {
  RESOURCES,
  SATURATED_SHARE,
  SATURATION_STEP_NS,
  type Resource,
  type Utilization,
} from "../../metrics/utilization.ts";
import type { WorldConfig } from "../../world/config.ts";
import { takesTime } from "../../world/node/cpu.ts";
import { BusyTime } from "../../world/observe/busy-time.ts";
import type { Run } from "../../run/run.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";

export function limitedResources({ cpu, disk, network, workload }: WorldConfig): Resource[] {
  const links = [network, workload.network, ...[...network.zones, ...network.links].map(({ link }) => link)];
  const isLimited = {
    cpu: takesTime(cpu),
    disk: takesTime({ perMessage: disk.write }),
    link: links.some(({ bandwidth }) => bandwidth !== undefined),
  };
  return RESOURCES.filter((resource) => isLimited[resource]);
}

export function observeUtilization(run: Run): Observer | undefined {
  const { world: config, warmupNs = 0 } = run.scenario;
  const hasOwnTiming = run.options.host !== undefined || config.schedule !== undefined || config.waitsForSetup === true;
  const limited = run.skipsRoutine || hasOwnTiming ? [] : limitedResources(config);
  if (limited.length === 0) return undefined;

  const meters = {
    cpu: new Map<string, BusyTime>(),
    disk: new Map<string, BusyTime>(),
    link: new Map<string, BusyTime>(),
  };
  const meterOf = (resource: Resource, name: string): BusyTime => {
    const byName = meters[resource];
    const { from, until } = config.workload;
    return getOrAdd(byName, name, () => new BusyTime(from + warmupNs, until, SATURATION_STEP_NS));
  };

  let busiest: Utilization[] = [];
  return {
    worldOptions: { meterOf: (resource, name) => (limited.includes(resource) ? meterOf(resource, name) : undefined) },
    end() {
      const sharesOf = (resource: Resource): Utilization[] =>
        [...meters[resource]].flatMap(([of, meter]) => {
          const share = meter.share(run.world.now);
          const saturated = meter.periodsAbove(SATURATED_SHARE, run.world.now);
          return share === undefined ? [] : { resource, of, share, ...(saturated.length > 0 && { saturated }) };
        });

      // The busiest meter of each resource.
      busiest = limited.flatMap((resource) => sharesOf(resource).sort(byShare).slice(0, 1)).sort(byShare);
      for (const { resource, share } of busiest) {
        run.observer(observeMetrics).fold.set(`utilization.${resource}`, share);
      }

      // After a failover, the saturated node need not be the busiest on average.
      for (const { resource, saturated } of busiest.slice()) {
        if (saturated !== undefined) continue;
        const other = sharesOf(resource).find((utilization) => utilization.saturated);
        if (other !== undefined) busiest.push(other);
      }
    },
    report: () => (busiest.length > 0 ? { utilization: busiest } : {}),
  };
}

const byShare = (a: Utilization, b: Utilization): number => b.share - a.share;
