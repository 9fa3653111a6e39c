/**
 * Paints the timeline's events while a filter is on: each match with its message's line, or counts if there are too
 * many. The worker finds the matches in the visible window, and returns them as "marks", in parallel arrays.
 * Call `paint` first. It records the positions that `paintDots` and `at` use.
 */
import { formatCount } from "../../sim/text/units.ts";
import { eventKinds } from "../../sim/trace/event.ts";
import { Latest } from "../model/latest.ts";
import type { Picture } from "../panels/timeline/brush.ts";
import { faultBand } from "../panels/timeline/lanes.ts";
import { laneY, type Drawn } from "../panels/timeline/paintEvents.ts";
import type { View } from "../view.ts";
import { hiddenText } from "./bars.ts";
import { type MarkColumns, type Marks, PARTS } from "./wire.ts";

/** A pointer within this many pixels of a mark selects it. */
const REACH = 9;

interface MarksRequest {
  /** The id of the search, and the first and last visible event. */
  readonly search: number;
  readonly from: number;
  readonly to: number;
  /** The number of matches so far. While the search continues, a change triggers a new request. */
  readonly shown: number;
}

export class MatchPainter {
  readonly #view: View;
  /** Sends one request to the worker at a time. Of those that come up meanwhile, only the newest is sent next. */
  readonly #latest: Latest<MarksRequest, Marks>;
  /** The latest request as a string, so that it is not sent twice. */
  #asked = "";
  #marks: Marks | undefined;
  /**
   * The positions of the painted events, for hit testing. `token` is a CSS variable for the colour, such as `--bad`.
   */
  #places: { readonly event: number; readonly x: number; readonly y: number; readonly token: string }[] = [];
  /** Changes when there is something new to paint. */
  arrivals = 0;

  constructor(view: View) {
    this.#view = view;
    this.#latest = new Latest(
      ({ search, from, to }) => view.link.find({ ask: "marks", search, from, to }),
      (marks) => {
        this.#marks = marks;
        this.arrivals += 1;
        view.session.onChange();
      },
    );
  }

  /** Paints the matches. Returns undefined if there is no filter, and the caller must paint all events. */
  paint(picture: Picture): Drawn | undefined {
    const { filter } = this.#view.find;
    this.#places = [];
    if (!filter.isOn) return undefined;

    const request = {
      search: filter.search,
      from: picture.firstEvent,
      to: picture.lastEvent,
      shown: filter.shownCount,
    };
    const key = Object.values(request).join(" ");
    if (key !== this.#asked) this.#latest.want(request);
    this.#asked = key;

    if (this.#marks?.marks !== undefined) this.#paintMessageLines(picture, this.#marks.marks);
    else if (this.#marks?.counts !== undefined) paintCounts(picture, this.#marks as Marks & { counts: Float32Array });
    return { events: this.#marks?.count ?? 0, messages: 0, isBinned: this.#marks?.counts !== undefined };
  }

  /** The caption with the numbers of visible and hidden events. */
  get caption(): string {
    return `${formatCount(this.#marks?.count ?? 0)} in view; ${hiddenText(this.#view.find.filter)}`;
  }

  /** The painted event nearest to a point. */
  at(x: number, y: number): number | undefined {
    const near = this.#places
      .map((place) => ({ event: place.event, distance: Math.hypot(place.x - x, place.y - y) }))
      .filter(({ distance }) => distance <= REACH);
    return near.sort((a, b) => a.distance - b.distance)[0]?.event;
  }

  /** Paints each match's message line, and records the match's position for `paintDots` and `at`. */
  #paintMessageLines(picture: Picture, marks: MarkColumns): void {
    const { context } = picture;
    // Beyond 300 lines they become translucent.
    context.globalAlpha = Math.min(1, Math.max(0.35, 300 / Math.max(1, marks.event.length)));
    context.lineWidth = 1.15;
    marks.event.forEach((event, at) => {
      const x = picture.xOf(event);
      const y = markY(picture, event, marks.node[at] as number);
      if (y === undefined) return;
      const cssColor = colorOf(this.#view, marks, at);
      context.strokeStyle = picture.color(cssColor);
      paintMessageLine(picture, marks, at, x, y);
      this.#places.push({ event, x, y, token: cssColor });
    });
    context.globalAlpha = 1;
  }

  /** Paints a dot for each event, over the nodes' bars. */
  paintDots(picture: Picture): void {
    const { context } = picture;
    for (const { event, x, y, token: cssColor } of this.#places) {
      const isMatch = this.#view.find.filter.isMatch(event);
      context.beginPath();
      // An end angle of 7 exceeds 2π, and so gives a full circle.
      context.arc(x, y, isMatch ? 3.2 : 1.8, 0, 7);
      context.fillStyle = picture.color(cssColor);
      context.fill();
      context.strokeStyle = picture.color("--panel");
      context.lineWidth = 1;
      if (isMatch) context.stroke();
    }
  }
}

/** Paints the line to the event at the message's other end (`other`), in the lane of `peer`. Both are -1 for none. */
function paintMessageLine(picture: Picture, marks: MarkColumns, at: number, x: number, y: number): void {
  const other = marks.other[at] as number;
  const end = laneY(picture, marks.peer[at] as number);
  if (other < 0 || (marks.peer[at] as number) < 0 || end === undefined) return;
  const { context } = picture;
  context.beginPath();
  context.moveTo(x, y);
  context.lineTo(picture.xOf(other), end);
  context.stroke();
}

/** A fault's event is painted in that fault's band, and any other in its node's lane. */
function markY(picture: Picture, event: number, node: number): number | undefined {
  const fault = picture.view.run.faultOf(event);
  if (fault < 0) return node < 0 ? undefined : laneY(picture, node);
  const { top, height } = faultBand(picture.lanes, fault);
  return top + height / 2;
}

function colorOf({ palette }: View, marks: MarkColumns, at: number): string {
  const kind = eventKinds[marks.kind[at] as number];
  const node = marks.node[at] as number;
  const peer = marks.peer[at] as number;
  const isFailure = kind === "drop" || kind === "fail" || kind === "crash" || kind === "diskError" || kind === "damage";
  if (isFailure) return "--bad";
  if (peer < 0) return "--ink-2";

  const isAtSender = kind === "send" || kind === "duplicate" || kind === "corrupt" || kind === "wait";
  return palette.styleOf(
    marks.names[marks.name[at] as number] as string,
    isAtSender ? node : peer,
    isAtSender ? peer : node,
  ).color;
}

/**
 * Paints a histogram below each node's bar. `counts` has `PARTS` bins for each node, over the events `from` to
 * `to`.
 */
function paintCounts(picture: Picture, { counts, from, to }: Marks & { readonly counts: Float32Array }): void {
  const { context, lanes } = picture;
  // Scale by the 95th percentile, so that one spike does not flatten the rest.
  const sortedCounts = counts.filter((count) => count > 0).sort();
  const fullBarCount = Math.max(1, sortedCounts[Math.floor(sortedCounts.length * 0.95)] ?? 1);
  const eventOf = (bin: number): number => Math.min(to, Math.floor(from + ((to - from + 1) * bin) / PARTS));

  context.fillStyle = picture.color("--accent");
  context.globalAlpha = 0.6;
  context.beginPath();
  for (let bin = 0; bin < PARTS; bin += 1) {
    const left = picture.xOf(eventOf(bin));
    const right = picture.xOf(eventOf(bin + 1));
    lanes.nodes.forEach(({ top, height }, node) => {
      const count = counts[node * PARTS + bin] as number;
      const barHeight = Math.min(1, Math.sqrt(count / fullBarCount)) * (height / 2 - 5);
      if (count > 0) context.rect(left, top + height - 1 - barHeight, Math.max(1, right - left), barHeight);
    });
  }
  context.fill();
  context.globalAlpha = 1;
}
