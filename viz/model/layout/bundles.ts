/** Groups messages by source and destination, when there are too many to draw individually. */
import { addTo, increment } from "../../../sim/data/maps.ts";
import type { Point } from "./cluster.ts";

/** One message: its sender's and receiver's endpoint numbers, its type, and whether it is lost. */
export interface Way {
  readonly from: number;
  readonly to: number;
  readonly type: string;
  readonly lost: boolean;
}

export interface Bundle {
  readonly from: Point;
  readonly to: Point;
  readonly count: number;
  /** A message of the bundle's most common type. */
  readonly most: Way;
  /** Whether most of the messages are lost. */
  readonly lost: boolean;
}

/** With more bundles than this, neighbouring endpoints are merged into regions. */
const BUNDLES_UP_TO = 40;

/** The bundles, largest first. `places` has each endpoint's position, starting with the `nodes` nodes. */
export function bundlesOf(messages: readonly Way[], places: readonly Point[], nodes: number): Bundle[] {
  const byEndpoint = bundled(messages, (endpoint) => endpoint, places);
  if (byEndpoint.length <= BUNDLES_UP_TO) return byEndpoint;
  // Try a grid of 3 by 3 regions, and then one of 2 by 2.
  const byRegion = bundled(messages, regionsOf(places, nodes, 3), places);
  return byRegion.length <= BUNDLES_UP_TO ? byRegion : bundled(messages, regionsOf(places, nodes, 2), places);
}

function bundled(messages: readonly Way[], regionOf: (endpoint: number) => number, places: readonly Point[]): Bundle[] {
  const middles = middlesOf(regionOf, places);
  const found = new Map<string, Way[]>();
  for (const message of messages) {
    if (places[message.from] === undefined || places[message.to] === undefined) continue;
    const pair = `${regionOf(message.from)} ${regionOf(message.to)}`;
    addTo(found, pair, message);
  }
  const bundles = [...found.values()].map((members): Bundle => {
    const first = members[0] as Way;
    const most = commonest(members);
    return {
      from: middles.get(regionOf(first.from)) as Point,
      to: middles.get(regionOf(first.to)) as Point,
      count: members.length,
      most,
      lost: members.filter(({ lost }) => lost).length > members.length / 2,
    };
  });
  return bundles.sort((a, b) => b.count - a.count);
}

function commonest(messages: readonly Way[]): Way {
  const counts = new Map<string, number>();
  for (const { type } of messages) increment(counts, type);
  const [type] = [...counts].sort((a, b) => b[1] - a[1])[0] as [string, number];
  return messages.find((message) => message.type === type) as Way;
}

/** Each region's centre: the mean position of its endpoints. */
function middlesOf(regionOf: (endpoint: number) => number, places: readonly Point[]): Map<number, Point> {
  const sums = new Map<number, { x: number; y: number; count: number }>();
  places.forEach(({ x, y }, endpoint) => {
    const region = regionOf(endpoint);
    const sum = sums.get(region) ?? { x: 0, y: 0, count: 0 };
    sums.set(region, { x: sum.x + x, y: sum.y + y, count: sum.count + 1 });
  });
  return new Map([...sums].map(([region, { x, y, count }]) => [region, { x: x / count, y: y / count }]));
}

/** Maps each node to a cell of an `across` by `across` grid. The clients form a separate region. */
function regionsOf(places: readonly Point[], nodes: number, across: number): (endpoint: number) => number {
  const nodePlaces = places.slice(0, nodes);
  const span = (values: readonly number[]): readonly [number, number] => {
    const least = values.reduce((a, b) => Math.min(a, b), Infinity);
    return [least, Math.max(1, values.reduce((a, b) => Math.max(a, b), -Infinity) - least)];
  };
  const [left, width] = span(nodePlaces.map(({ x }) => x));
  const [top, height] = span(nodePlaces.map(({ y }) => y));
  const part = (at: number, from: number, length: number): number =>
    Math.min(across - 1, Math.floor(((at - from) / length) * across));
  const regions = places.map(({ x, y }, endpoint) =>
    endpoint >= nodes ? -1 : part(y, top, height) * across + part(x, left, width),
  );
  return (endpoint) => regions[endpoint] ?? -1;
}
