/** Paints what each client owns, when it is down and when its group rebalances; and the partitions that brokers lead. */
import type { ClientLane, ClientSpan, Rebalance } from "../../model/indexing/clientLanes.ts";
import type { Picture } from "./brush.ts";
import type { Lane } from "./lanes.ts";
import { paintGap } from "./paintLanes.ts";

type Stretch = Pick<ClientSpan, "from" | "until">;

const BAR = 14;
const LINE = 3;
/** The label is at the end of the span, because a rebalance covers its start. */
const IDLE_LABEL = 60;

export function paintClients(picture: Picture): void {
  const { context, lanes, view, firstEvent, lastEvent } = picture;
  const isInView = ({ from, until }: Stretch): boolean => until >= firstEvent && from <= lastEvent;
  context.textBaseline = "middle";
  for (const client of view.run.clientLanes) {
    const lane = lanes.clients?.get(client.endpoint);
    if (lane === undefined) continue;
    for (const span of client.spans.filter(isInView)) paintSpan(picture, lane, span, client.rebalances.length > 0);
    for (const rebalance of client.rebalances.filter(isInView))
      for (const piece of whileUp(client, rebalance)) paintRebalance(picture, lane, piece);
  }
  for (const span of view.run.partitionLeaders.filter(isInView)) {
    const [left, right] = extentOf(picture, span);
    paintBar(picture, lanes.nodes[span.node]!, left, right - 1, "--term-5", [`leader of ${span.label}`, span.label]);
  }
}

/** A client that is down takes no part in a rebalance. */
function whileUp({ spans }: ClientLane, rebalance: Rebalance): Rebalance[] {
  const pieces: Rebalance[] = [];
  for (const span of spans) {
    const [from, until] = [Math.max(span.from, rebalance.from), Math.min(span.until, rebalance.until)];
    if (span.status !== "up" || from >= until) continue;
    pieces.push({ ...rebalance, from: pieces.at(-1)?.until === from ? pieces.pop()!.from : from, until });
  }
  return pieces;
}

function extentOf(picture: Picture, { from, until }: Stretch): [left: number, right: number] {
  const end = until >= picture.view.run.count ? picture.x(picture.axis.length) : picture.xOf(until);
  return [Math.max(-8, picture.xOf(from)), Math.min(picture.width + 8, end)];
}

function paintSpan(picture: Picture, lane: Lane, span: ClientSpan, isInGroup: boolean): void {
  const [left, right] = extentOf(picture, span);
  if (right <= left) return;
  if (span.status !== "up")
    return paintGap(
      picture,
      left,
      right,
      lane.top,
      lane.height,
      span.status,
      span.status === "down" || span.status === "paused",
    );
  if (span.label !== "") return paintBar(picture, lane, left, right - 1, "--term-2", [span.label]);
  picture.context.globalAlpha = 0.62;
  picture.context.fillStyle = picture.color("--ink-3");
  picture.context.fillRect(left, lane.middle - LINE / 2, right - left, LINE);
  picture.context.globalAlpha = 1;
  if (isInGroup && right - left > IDLE_LABEL)
    paintGap(picture, right - IDLE_LABEL, right, lane.top, lane.height, "idle", false);
}

function paintRebalance(picture: Picture, lane: Lane, rebalance: Rebalance): void {
  const [left, right] = extentOf(picture, rebalance);
  const labels = [...(rebalance.reason === "" ? [] : [`rebalance: ${rebalance.reason}`]), "rebalance"];
  paintBar(picture, lane, left, Math.max(left + 3, right), "--warn", labels);
}

/** `labels`: the first that fits is written, or else the start of the last. */
function paintBar(picture: Picture, lane: Lane, left: number, right: number, token: string, labels: string[]): void {
  const { context } = picture;
  const height = Math.min(lane.height - 3, BAR);
  context.fillStyle = picture.color(token);
  context.beginPath();
  context.roundRect(left, lane.middle - height / 2, Math.max(1.5, right - left), height, 3);
  context.fill();
  context.fillStyle = picture.color("--on-term");
  context.font = picture.font(10.5, 600);
  const x = Math.max(6, left + 5);
  const room = right - x - 3;
  const label = labels.find((text) => context.measureText(text).width <= room) ?? labels.at(-1)!;
  picture.text(label, x, lane.middle + 0.5, room);
}
