/**
 * Decides which region gets a special role in a design search, so that the order in which the user lists the candidate
 * regions (`among`) has no effect.
 *
 * A *placement* is a choice of regions for the nodes, and a *cell* is one design that the search runs. A protocol may
 * give its first or last node a special role, such as the primary. The placement `eu + us` then becomes two cells:
 * `eu + us, primary eu` and `eu + us, primary us`.
 *
 * A placement sets the scenario's `nodes`, as in `{ eu: 1, us: 1 }`. If it names `roles`, it sets the scenario's
 * `roles` instead, as in `{ broker: { eu: 1, us: 1 } }`.
 */
import type { AnyProtocol } from "../../protocol.ts";
import type { Placement } from "../../scenario/experiment/design.ts";
import type { Axis, Scenario } from "../../scenario/scenario.ts";
import type { SweepCell } from "../sweep/matrix.ts";

/** The names of the special roles, such as `{ first: "primary" }`. */
export type Positions = ReturnType<NonNullable<AnyProtocol["positions"]>>;
type Regions = { readonly [region: string]: unknown };

/** The scenario's key that a placement overrides. */
export const placedPath = ({ roles }: Pick<Placement, "roles">): string => (roles ? "roles" : "nodes");

/** The special roles of the first and the last node, or undefined if the protocol declares none. */
export function positionsOf({ protocol, world }: Scenario): Positions | undefined {
  const declared = typeof protocol.positions === "function" ? protocol.positions(world.options) : undefined;
  // Without `positions`, the roles that the protocol declares for its diagram (`drawn`) are used.
  const { first, last } = declared ?? protocol.drawn?.roles ?? {};
  const isDeclared = (declared ?? first ?? last) !== undefined;
  return isDeclared ? { first, last } : undefined;
}

/** The cell's value of `nodes`, or of `roles` if roles are placed. */
function placedIn({ overrides }: SweepCell, place: Placement): Regions {
  return JSON.parse(overrides.findLast(({ path }) => path === placedPath(place))!.value) as Regions;
}

/** The cell's regions, in alphabetical order. If roles are placed, those of the first role. */
function regionsOf(cell: SweepCell, place: Placement): string[] {
  const placed = placedIn(cell, place);
  const byRegion = place.roles ? (placed[place.roles[0]!] as Regions) : placed;
  return Object.keys(byRegion).sort();
}

/**
 * One order for each choice of regions for the special roles. The other regions stay in alphabetical order. With only a
 * first role, [a, b, c] gives [a, b, c], [b, a, c] and [c, a, b].
 */
function ordersOf(regions: readonly string[], { first, last }: Positions): string[][] {
  const heads = first === undefined ? [[]] : regions.map((region) => [region]);
  return heads.flatMap((head: string[]) => {
    const rest = regions.filter((region) => !head.includes(region));
    if (last === undefined || rest.length === 0) return [[...head, ...rest]];
    return rest.map((tail) => [...head, ...rest.filter((region) => region !== tail), tail]);
  });
}

/** The cell with its regions in this order, and with a label that names the regions of the special roles. */
function inOrder(cell: SweepCell, place: Placement, order: readonly string[], positions: Positions): SweepCell {
  const path = placedPath(place);

  // One node in each region. If roles are placed, each of them gets that map.
  const nodes = Object.fromEntries(order.map((region) => [region, 1]));
  const roles = Object.fromEntries((place.roles ?? []).map((role) => [role, nodes]));
  const value = JSON.stringify(place.roles ? { ...placedIn(cell, place), ...roles } : nodes);

  const label = [
    cell.settings[path],
    positions.first && `${positions.first} ${order[0]}`,
    positions.last && `${positions.last} ${order.at(-1)}`,
  ];
  return {
    ...cell,
    settings: { ...cell.settings, [path]: label.filter(Boolean).join(", ") },
    overrides: cell.overrides.map((override) => (override.path === path ? { path, value } : override)),
  };
}

export const orderCount = (cell: SweepCell, place: Placement, positions: Positions): number =>
  ordersOf(regionsOf(cell, place), positions).length;

/** One cell for each order of the regions. Without `triesAll`, the only order is alphabetical. */
export function orderedCells(cell: SweepCell, place: Placement, positions: Positions, triesAll: boolean): SweepCell[] {
  const regions = regionsOf(cell, place);
  const orders = triesAll ? ordersOf(regions, positions) : [regions];
  return orders.map((order) => inOrder(cell, place, order, positions));
}

/** The sweep's axes (its varied settings), with the values of the placement axis replaced by those of these cells. */
export function placedAxes(axes: readonly Axis[], cells: readonly SweepCell[], place: Placement): Axis[] {
  const path = placedPath(place);
  const texts = new Map(cells.map((cell) => [cell.settings[path]!, JSON.stringify(placedIn(cell, place))]));
  const values = [...texts].map(([label, text]) => ({ label, text }));
  return axes.map((axis) => (axis.path === path ? { ...axis, values } : axis));
}
