/**
 * Draws the messages that explain a selected event (its "mechanism") in the cluster. Each link shows its latest
 * message as an arrow, whose length is the message's progress. A vote also gets a tick: a mark for granted or denied.
 *
 * A message's `role` is `path` if it is in the event's chain of causes, `round` if it is another attempt, part of a
 * broadcast or a reply to one, and `missing` if it was dropped or came too late. `along(a, b, share, pixels)` is the
 * point at that share of a line, moved further by some pixels. `space` collects what the labels must not cover.
 */
import type { CausalMessage, Mechanism } from "../../sim/explain/figure/mechanism/model.ts";
import {
  along,
  arrowhead,
  circle,
  cross,
  grantMark,
  polyline,
  rectangleAt,
  type LabelSpace,
  type Spot,
} from "../../sim/explain/figure/shapes.ts";
import { s } from "../dom.ts";
import type { Places } from "../panels/cluster.ts";
import type { View } from "../view.ts";
import { labelOn } from "./labels.ts";

/** In a cluster of more nodes, messages with the role `round` get no arrow, and only their ticks. */
const ARROWS_UP_TO = 12;
const MOST_NAMES = 4;

/** Around an arrow's head, or the cross of a dropped message. */
const headBox = (from: Spot, tip: Spot) => rectangleAt(along(from, tip, 1, -4), 10);

/**
 * Reserves the room of all arrows and marks, even those still to come, so that labels keep their places during a step.
 */
export function reserveMechanism({ messages }: Mechanism, run: View["run"], places: Places, space: LabelSpace): void {
  for (const message of messages) {
    const [from, to] = endsOf(message, run, places);
    const hasArrow = message.role !== "round" || run.nodes.length <= ARROWS_UP_TO;
    const tickAt = along(from, hasArrow ? to : places.centre, 0, 7);
    if (message.grants !== undefined) space.taken.push(rectangleAt(tickAt, 15));
    if (!hasArrow) continue;

    space.lines.push([from, to]);
    space.taken.push(headBox(from, to));
  }
}

/** The arrows, ticks and labels at the current event. Messages on the causal path get their labels first. */
export function mechanismMarks(
  { messages }: Mechanism,
  { run, session }: View,
  places: Places,
  space: LabelSpace,
): SVGElement[] {
  // `events` has the numbers of a message's send, and of its delivery or drop.
  const sent = messages.filter(({ events }) => events[0] <= session.event);
  const latestByLink = new Map(sent.map((message) => [[message.from, message.to].sort().join(" "), message]));
  // One label for each message name. The empty key is for a missing message that was dropped.
  const names = new Map<string, readonly [text: string, from: Spot, to: Spot, kind: string]>();

  const marks = [...latestByLink.values()]
    .sort((a, b) => Number(b.role === "path") - Number(a.role === "path"))
    .flatMap((message) => {
      const { role, name, fate, grants, events, fromNs, untilNs } = message;
      const [from, to] = endsOf(message, run, places);
      const hasEnded = fate !== "inFlight" && events[1] <= session.event;
      const isDropped = hasEnded && fate === "dropped";
      const hasArrow = role !== "round" || run.nodes.length <= ARROWS_UP_TO;

      // In flight, the arrow grows from 30% to 90% of the link. Without a known duration it stays at half.
      let progress = 0.5;
      if (hasEnded) progress = 1;
      else if (untilNs > fromNs) progress = 0.3 + (0.6 * (session.timeNs - fromNs)) / (untilNs - fromNs);
      const tip = along(from, to, progress, isDropped ? -4 : 0);

      const tickAt = along(from, hasArrow ? to : places.centre, 0, 7);
      const tick = grants === undefined || isDropped ? [] : [tickOf(tickAt, grants, hasEnded)];
      const hasMark = tick.length > 0 || (isDropped && hasArrow);
      if (hasMark) space.taken.push(rectangleAt(isDropped ? tip : tickAt, 16));
      if (!hasArrow) return tick;

      if (isDropped && role === "missing") names.set("", [`${name} dropped`, from, tip, "is-dropped"]);
      else if (!isDropped && !names.has(name)) names.set(name, [name, from, tip, "is-message"]);
      space.lines.push([from, to]);
      space.taken.push(headBox(from, tip));
      return [arrowOf(message, from, tip, isDropped), ...tick];
    });

  const labels = [...names.values()].slice(0, MOST_NAMES);
  return [...marks, ...labels.flatMap(([text, from, to, kind]) => labelOn(text, from, to, space, kind))];
}

/** A vote that has not arrived is grey. */
function tickOf(at: Spot, grants: boolean, hasArrived: boolean): SVGElement {
  const countedClass = grants ? "grant-mark" : "grant-mark is-denied";
  return s("path", {
    class: hasArrived ? countedClass : "grant-mark is-in-flight",
    d: circle(at, 7) + grantMark(at, grants),
  });
}

function arrowOf({ role, name, from, to, replyTo, events }: CausalMessage, start: Spot, tip: Spot, isDropped: boolean) {
  const kind = `causal is-${isDropped ? "dropped" : role}${replyTo === undefined ? "" : " is-reply"}`;
  return s(
    "g",
    { class: kind, "data-send": events[0] },
    s("title", {}, `${name} from ${from} to ${to}`),
    s("path", { class: "causal-line", d: polyline(start, tip) }),
    s("path", { d: isDropped ? cross(tip, 4.5) : arrowhead(start, tip) }),
  );
}

/** The ends of a message's arrow, just outside the rims of its sender and its receiver. */
function endsOf(
  { from, to }: CausalMessage,
  { endpoints, nodes }: View["run"],
  { of, nodeRadius }: Places,
): [Spot, Spot] {
  const a = of[endpoints.indexOf(from)]!;
  const b = of[endpoints.indexOf(to)]!;
  const rim = (name: string): number => (nodes.includes(name) ? nodeRadius + 5 : 14);
  return [along(a, b, 0, rim(from)), along(a, b, 1, -rim(to))];
}
