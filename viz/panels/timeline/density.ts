/** Chooses the messages that the timeline draws one by one, and aggregates them when there are too many. */
import { NEVER } from "../../model/indexing/intervals.ts";
import type { Picture } from "./brush.ts";

/** More arrows cannot be drawn within a frame. */
const MOST_ARROWS = 2000;
/** This many are always drawn. */
const FEW_ARROWS = 250;
/** While the user has asked for neither events nor all messages (`isCalm`), each arrow needs this many pixels. */
const CALM_SPACING = 5;
/** The width of a heat map cell, in pixels. */
const CELL = 6;
/** More messages than this are not searched for those of the selected node. */
const MOST_SEARCHED = 50_000;

/** An arrow in a large cluster crosses more lanes, so fewer of them stay legible. */
export function arrowLimit(width: number, nodes: number): number {
  return Math.min(MOST_ARROWS, Math.max(FEW_ARROWS, Math.round((6 * width) / Math.max(5, nodes))));
}

/** The messages to draw: those of the selected node, or all. Undefined if they are too many and have to be aggregated. */
export function flightsToDraw({ view, width, firstEvent, lastEvent }: Picture): number[] | undefined {
  const { run, session } = view;
  const node = session.selectedNode;
  const limit = view.isCalm ? width / CALM_SPACING : arrowLimit(width, run.nodes.length);
  const total = run.flights.countBegunIn(firstEvent, lastEvent);
  if (total > (node === undefined ? limit : MOST_SEARCHED)) return undefined;
  const flights: number[] = [];
  run.flights.visitTouching(firstEvent, lastEvent, (flight) => {
    const { from, to } = run.wayOf(flight);
    if (node === undefined || from === node || to === node) flights.push(flight);
  });
  return total <= limit || flights.length <= limit ? flights : undefined;
}

/**
 * Paints a heat map of the messages that each node sends and receives. If more than `MOST_ARROWS` are in view, it
 * paints nothing and returns false.
 */
export function paintTraffic(picture: Picture): boolean {
  const { context, lanes, view, firstEvent, lastEvent } = picture;
  const { run } = view;
  if (run.flights.countBegunIn(firstEvent, lastEvent) > MOST_ARROWS) return false;

  const columns = Math.ceil(picture.width / CELL);
  const traffic = new Uint32Array(columns * lanes.nodes.length);
  const lost = new Uint32Array(columns * lanes.nodes.length);
  const count = (cells: Uint32Array, node: number, event: number): void => {
    const column = Math.floor(picture.xOf(event) / CELL);
    const isInView = column >= 0 && column < columns;
    if (event !== NEVER && node < lanes.nodes.length && isInView) {
      cells[node * columns + column]! += 1;
    }
  };
  run.flights.visitTouching(firstEvent, lastEvent, (flight) => {
    const way = run.wayOf(flight);
    count(traffic, way.from, run.flights.start[flight]!);
    count(way.lost ? lost : traffic, way.to, run.endOfWay(flight));
  });

  const most = traffic.reduce((highest, cell) => Math.max(highest, cell), 1);
  // `share` is the fraction of the lane's height to fill, and of the busiest cell's count that gives full colour.
  const paint = (cells: Uint32Array, token: string, share: number): void => {
    context.fillStyle = picture.color(token);
    cells.forEach((messages, cell) => {
      if (messages === 0) return;
      const { top, height } = lanes.nodes[Math.floor(cell / columns)]!;
      context.globalAlpha = 0.16 + 0.5 * Math.min(1, messages / (most * share));
      context.fillRect((cell % columns) * CELL, top + 2, CELL - 1, (height - 3) * share);
    });
  };
  paint(traffic, "--accent", 1);
  paint(lost, "--bad", 0.35);
  context.globalAlpha = 1;
  return true;
}
