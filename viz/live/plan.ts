/** Where the nodes, clients and latencies are on a stage, and which room that leaves for messages. */
import { boxesAt, type Box, type Footprint, type Point, type Size } from "./boxes.ts";
import { placeLatencies, type LatencyLabel } from "./latencies.ts";
import { layOut, type Layout } from "./layout.ts";
import type { Terrain } from "./route.ts";
import type { SideView } from "./wire.ts";

/** For the clients that belong to no node. */
export const CLIENT_ROW = 34;
/** The most that such a client's label takes. */
const CLIENT_WIDTH = 170;
/** Smaller nodes leave room for the latencies on the links, as far as their labels stay legible. */
const WITH_LATENCIES = { share: 0.8, leastZoom: 0.7 };

export interface StageContents {
  readonly stage: Size;
  /** These two are by slot. */
  readonly groups: readonly number[];
  readonly footprints: readonly Footprint[];
  readonly freeClients: number;
  readonly latencies: SideView["latencies"];
  readonly drag: { readonly slot: number; readonly at: Point } | undefined;
}

export interface Plan {
  readonly layout: Layout;
  /** The layout's nodes, with a dragged one under the pointer. */
  readonly points: readonly Point[];
  readonly freeClients: readonly Box[];
  readonly latencies: readonly LatencyLabel[];
  readonly terrain: Terrain;
}

export function planOf({ stage, groups, footprints, freeClients: count, latencies, drag }: StageContents): Plan {
  const fitted = layOut(groups, stage.width, stage.height - (count > 0 ? CLIENT_ROW : 0), footprints);
  const reduced = Math.max(WITH_LATENCIES.share * fitted.zoom, WITH_LATENCIES.leastZoom);
  const zoom = latencies.length === 0 ? fitted.zoom : Math.min(fitted.zoom, reduced);
  const points = drag === undefined ? fitted.nodes : fitted.nodes.with(drag.slot, drag.at);
  const freeClients = Array.from({ length: count }, (_, at): Box => {
    const width = stage.width / count;
    const y = stage.height - CLIENT_ROW / 2;
    return { x: width * (at + 0.5), y, width: Math.min(width, CLIENT_WIDTH), height: CLIENT_ROW };
  });
  const taken = [...boxesAt(points, footprints, zoom), ...freeClients];
  const connected = latencies.filter(([from, to]) => groups[from] === groups[to]);
  const labels = placeLatencies(connected, points, taken, zoom);
  const terrain = { taken: [...taken, ...labels], stage, zoom };
  return { layout: { ...fitted, zoom }, points, freeClients, latencies: labels, terrain };
}
