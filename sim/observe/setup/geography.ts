/** Where the latencies between regions come from, and settings of zones that probably do not mean what they seem to. */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { median } from "../../kernel/distribution.ts";
import { ms } from "../../kernel/time.ts";
import { regionOf } from "../../kernel/region.ts";
import { CLOUDS } from "../../scenario/regions/clouds.ts";
import { JITTER } from "../../scenario/regions/config.ts";
import { areApart, areCloudRegions } from "../../scenario/regions/gaps.ts";
import { pairsAmong, pairsText, type Pair } from "../../scenario/regions/pairs.ts";
import type { RegionsConfig, WorldConfig } from "../../world/config.ts";
import { linkConfig } from "../../world/network/link.ts";
import { outsiders } from "../../world/endpoints.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";

/** Zones of one cloud region are closer than this, one way. */
const FAR_NS = ms(5);
/** The work grows with the fourth power. */
const MOST_ZONES = 30;

export function observeGeography({ scenario: { world } }: Run): Observer | undefined {
  const { regions } = world.network;
  if (regions === undefined && world.zones.length === 0) return undefined;
  return { remarks: () => (regions === undefined ? zoneRemarks(world) : tableRemarks(world, regions)) };
}

function tableRemarks({ nodes, zones, workload }: WorldConfig, { cloud, names }: RegionsConfig): Remark[] {
  const unplaced = (from: number, count: number): number =>
    count - zones.slice(from, from + count).filter(Boolean).length;
  const source = cloud && `${CLOUDS[cloud].name} in ${CLOUDS[cloud].date}`;
  const counts = {
    node: unplaced(0, nodes.length),
    client: names.length > 1 ? unplaced(nodes.length, workload.clients) : 0,
  };
  return [
    ...Object.entries(counts).flatMap(([noun, count]) =>
      count > 0 ? remark("network.unplaced", noun, { count }) : [],
    ),
    ...(names.length > 1 ? [remark("network.regions", source ?? "", { jitter: JITTER })] : []),
  ];
}

function zoneRemarks(world: WorldConfig): Remark[] {
  const { network, nodes, zones } = world;
  const distinct = [...new Set(zones)].filter(Boolean);
  if (distinct.length > MOST_ZONES) return [];
  const names = [...nodes, ...outsiders(world)];
  const endpointIn = (zone: string) => ({ name: names[zones.indexOf(zone)]!, zone, isClient: false });
  const latencyOf = ([a, b]: Pair) => linkConfig(network, network, endpointIn(a), endpointIn(b)).latency;
  const isStated = ([a, b]: Pair): boolean =>
    latencyOf([a, b]) !== network.latency || latencyOf([b, a]) !== network.latency;
  const isFar = (pair: Pair): boolean => isStated(pair) && median(latencyOf(pair)) > FAR_NS;

  const pairs = pairsAmong(distinct).filter(([a]) => zones.indexOf(a) < nodes.length);
  const merged = pairs.filter(
    (pair) => regionOf(pair[0]) === regionOf(pair[1]) && (areCloudRegions(pair) || isFar(pair)),
  );
  const latencyNs = median(network.latency);
  const isWide = latencyNs < FAR_NS && network.zones.length > 0 && pairs.some(isFar);
  const forgotten = isWide ? pairs.filter((pair) => areApart(pair) && !isStated(pair)) : [];
  return [
    ...(forgotten.length > 0 ? [remark("network.missingPair", pairsText(forgotten), { latencyNs })] : []),
    ...merged
      .slice(0, 1)
      .map((pair) => remark("network.mergedRegions", pair.join(" and "), { region: regionOf(pair[0]) })),
  ];
}
