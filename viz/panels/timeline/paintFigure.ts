/** A figure's bars. The metric that a run is about also gets its limit, and a large chart gets a title and the faults. */
import { formatDuration } from "../../../sim/text/units.ts";
import { valueText, type Figure } from "../../model/narrative/figures.ts";
import type { Picture } from "./brush.ts";

/** A chart of this height has room for labels above its bars. */
const ROOMY = 100;
const LABELS = 34;
const MARGIN = 6;
/** More faults are shaded, but not named. */
const MOST_NAMED = 8;

export function paintFigure(picture: Picture, figure: Figure, height: number): void {
  const { course } = figure;
  const isRoomy = height >= ROOMY;
  // A limit far above all values would flatten them.
  const limit = course?.limit !== undefined && course.limit.value <= 4 * figure.greatest ? course.limit : undefined;
  const top = Math.max(figure.greatest, limit?.value ?? 0);
  const yOf = (value: number): number => height - 1 - (value / (top || 1)) * (height - (isRoomy ? LABELS : MARGIN));
  if (isRoomy) paintFaults(picture, height);
  paintBars(picture, figure, height, yOf);
  // The menu beside a small chart may cut the name short.
  const scale = `${isRoomy ? "" : `${figure.name}: `}0 to ${valueText(picture.view.run, figure, top)}`;
  if (top > 0) label(picture, scale, "right", 2, "--ink-3");
  if (isRoomy) label(picture, titleOf(figure), "left", 2, "--ink");
  if (limit === undefined) return;
  const { context, width } = picture;
  const y = Math.round(yOf(limit.value)) - 0.5;
  const color = picture.view.run.story.summary?.verdict === "pass" ? "--ink-2" : "--bad";
  context.strokeStyle = picture.color(color);
  context.setLineDash([5, 3]);
  context.beginPath();
  context.moveTo(0, y);
  context.lineTo(width, y);
  context.stroke();
  context.setLineDash([]);
  label(picture, `expected ${limit.text}`, "left", y > (isRoomy ? LABELS : 0) + 16 ? y - 15 : y + 2, color);
}

function titleOf({ name, everyNs, course }: Figure): string {
  if (course === undefined) return name;
  if (course.type === "total") return `${name}, from the start of the run`;
  const interval = formatDuration(everyNs);
  return course.type === "peak" ? `${name}: the highest sample in each ${interval}` : `${name} in each ${interval}`;
}

/** A bar for each part of the run that lies in the window; none where nothing was measured. */
function paintBars(picture: Picture, figure: Figure, height: number, yOf: (value: number) => number): void {
  const { context, view, axis, width } = picture;
  const { values, everyNs, course } = figure;
  const { run } = view;
  const xAt = (timeNs: number): number => picture.x(axis.ofMoment(run.eventAt(timeNs), Math.min(timeNs, run.endNs)));
  const [fromNs, toNs] = [axis.timeAt(picture.from), axis.timeAt(picture.to)];
  values.forEach((value, part) => {
    if (value === null || (value === 0 && !course) || (part + 1) * everyNs < fromNs || part * everyNs > toNs) return;
    const [left, right] = [xAt(part * everyNs), xAt((part + 1) * everyNs)];
    if (right < 0 || left > width) return;
    const y = Math.min(height - 1.5, yOf(value));
    context.fillStyle = picture.color(course?.isBeyond[part] === true ? "--bad" : "--term-1");
    context.globalAlpha = 0.28;
    context.fillRect(left, y, Math.max(1, right - left), height - y);
    context.globalAlpha = 1;
    context.fillRect(left, y, Math.max(1, right - left), 1.5);
  });
}

function paintFaults(picture: Picture, height: number): void {
  const { context, width, view } = picture;
  const faults = view.run.story.faults.filter(({ did, kind }) => did && kind !== "heal");
  let free = 0;
  context.font = picture.font(10.5);
  context.textBaseline = "top";
  context.fillStyle = picture.color("--fault");
  // One path, so that overlapping faults do not darken the bars.
  context.beginPath();
  for (const { begin, end } of faults) {
    const [left, right] = [Math.max(0, picture.xOf(begin)), Math.min(width, picture.xOf(end))];
    if (right > left) context.rect(left, 17, right - left, height);
  }
  context.globalAlpha = 0.1;
  context.fill();
  context.globalAlpha = 1;
  for (const { begin, end, name, nodes } of faults.length > MOST_NAMED ? [] : faults) {
    const [left, right] = [picture.xOf(begin), Math.min(width, picture.xOf(end))];
    if (right < 0 || left > width) continue;
    context.fillRect(left, 17, 1, height);
    const targets = nodes.length > 3 ? [] : nodes.map((node) => view.run.endpoints[node] ?? "");
    const words = [name, ...targets.filter((target) => !name.includes(target))].join(" ");
    const x = Math.max(0, left) + 4;
    if (x >= free) free = x + picture.text(words, x, 19, width - x - 60) + 6;
  }
}

function label(picture: Picture, words: string, side: "left" | "right", y: number, color: string): void {
  const { context, width } = picture;
  context.font = picture.font(10.5, color === "--ink-3" ? 400 : 600);
  context.textBaseline = "top";
  const room = context.measureText(words).width;
  const x = side === "left" ? 4 : width - room - 8;
  context.globalAlpha = 0.8;
  context.fillStyle = picture.color("--panel");
  context.fillRect(x - 4, y, room + 8, 14);
  context.globalAlpha = 1;
  context.fillStyle = picture.color(color);
  context.fillText(words, x, y + 2);
}
