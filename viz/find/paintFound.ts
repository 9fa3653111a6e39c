/** Paints on the timeline what one has found: the lit way from a fault to what broke, and the bookmarks. */
import { shorten } from "../../sim/text/shorten.ts";
import type { Picture } from "../panels/timeline/brush.ts";
import { faultBand } from "../panels/timeline/lanes.ts";
import { laneY } from "../panels/timeline/paintEvents.ts";
import type { WayStep } from "./wire.ts";

const FLAG = { wide: 8, high: 10 };

export function paintFound(picture: Picture): void {
  const { find } = picture.view;
  if (find.way.isLit) paintWay(picture, find.way.steps);
  for (const { event, note } of find.bookmarks.list) paintBookmark(picture, event, note);
}

/** The bookmark whose flag is pointed at. */
export function bookmarkAt(picture: Picture, x: number, y: number): number | undefined {
  if (y > FLAG.high) return undefined;
  return picture.view.find.bookmarks.list.find(
    ({ event }) => Math.abs(picture.xOf(event) + FLAG.wide / 2 - x) <= FLAG.wide,
  )?.event;
}

interface Place {
  readonly x: number;
  readonly y: number;
  readonly isFault: boolean;
}

function paintWay(picture: Picture, steps: readonly WayStep[]): void {
  const { context } = picture;
  const places = steps.map((step) => placeOf(picture, step));
  context.lineJoin = context.lineCap = "round";
  // A line of the panel's colour below sets the way apart from what it crosses.
  for (const [token, width, alpha] of [
    ["--panel", 7, 0.75],
    ["--lit", 3, 1],
  ] as const) {
    context.strokeStyle = picture.color(token);
    context.lineWidth = width;
    context.globalAlpha = alpha;
    context.beginPath();
    places.forEach(({ x, y, isFault }, at) => {
      if (at === 0) return context.moveTo(x, y);
      const before = places[at - 1] as Place;
      // From a fault, the line runs horizontally to the time of the step that it affects.
      if (before.isFault && !isFault) context.lineTo(x, before.y);
      context.lineTo(x, y);
    });
    context.stroke();
  }
  context.lineJoin = "miter";
  context.lineCap = "butt";
  places.forEach((place, at) => paintStep(picture, place, at + 1, steps[at]?.event === picture.view.session.event));
}

function paintStep(picture: Picture, { x, y }: Place, number: number, isNow: boolean): void {
  const { context, width } = picture;
  if (x < -12 || x > width + 12) return;
  context.beginPath();
  context.arc(x, y, isNow ? 9 : 7.5, 0, 7);
  context.fillStyle = picture.color("--lit");
  context.fill();
  context.strokeStyle = picture.color(isNow ? "--ink" : "--panel");
  context.lineWidth = isNow ? 2 : 1.5;
  context.stroke();
  context.font = picture.font(11, 700);
  context.textAlign = "center";
  context.textBaseline = "middle";
  context.fillStyle = picture.color("--on-lit");
  context.fillText(String(number), x, y + 0.5);
  context.textAlign = "start";
}

/** A fault stands in its own band; what happens at a client, on top of the operations. */
function placeOf(picture: Picture, { event, node }: WayStep): Place {
  const { lanes, view } = picture;
  const x = picture.xOf(event);
  const fault = view.run.faultOf(event);
  if (fault < 0) return { x, y: laneY(picture, node) ?? lanes.height, isFault: false };
  const { top, height } = faultBand(lanes, fault);
  return { x: x - 8, y: top + height, isFault: true };
}

/** A flag at the top, with a line down through all lanes, and the note beside it. */
function paintBookmark(picture: Picture, event: number, note: string): void {
  const { context, lanes, width } = picture;
  const x = Math.round(picture.xOf(event)) + 0.5;
  if (x < -FLAG.wide || x > width + FLAG.wide) return;
  context.strokeStyle = context.fillStyle = picture.color("--accent");
  context.lineWidth = 1;
  context.setLineDash([2, 3]);
  context.beginPath();
  context.moveTo(x, 0);
  context.lineTo(x, lanes.height);
  context.stroke();
  context.setLineDash([]);
  context.beginPath();
  context.moveTo(x, 0);
  context.lineTo(x + FLAG.wide, 0);
  context.lineTo(x + FLAG.wide, FLAG.high);
  context.lineTo(x + FLAG.wide / 2, FLAG.high - 3);
  context.lineTo(x, FLAG.high);
  context.fill();
  if (note === "") return;
  context.font = picture.font(11, 600);
  context.textBaseline = "bottom";
  const words = shorten(note, 40);
  const room = context.measureText(words).width;
  const left = Math.min(x + 4, width - room - 6);
  context.globalAlpha = 0.85;
  context.fillStyle = picture.color("--panel");
  context.fillRect(left - 2, lanes.height - 15, room + 6, 14);
  context.globalAlpha = 1;
  context.fillStyle = picture.color("--accent");
  context.fillText(words, left + 1, lanes.height - 2);
}
