/** A selection's messages in the cluster: the latest on each link, as far as it has come. */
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

/** In a larger cluster only the path has arrows, and the other replies have their ticks. */
const ARROWS_UP_TO = 12;
const MOST_NAMES = 4;

export function mechanismMarks(
  { messages }: Mechanism,
  { run, session }: View,
  places: Places,
  space: LabelSpace,
): SVGElement[] {
  const sent = messages.filter(({ events }) => events[0] <= session.event);
  const latest = new Map(sent.map((one) => [[one.from, one.to].sort().join(" "), one]));
  const names = new Map<string, readonly [text: string, from: Spot, to: Spot, kind: string]>();
  const marks = [...latest.values()]
    .sort((a, b) => Number(b.role === "path") - Number(a.role === "path"))
    .flatMap((message) => {
      const { role, name, fate, grants, events, fromNs, untilNs } = message;
      const [from, to] = endsOf(message, run, places);
      const hasEnded = fate !== "inFlight" && events[1] <= session.event;
      const isDropped = hasEnded && fate === "dropped";
      const hasArrow = role !== "round" || run.nodes.length <= ARROWS_UP_TO;
      const progress = hasEnded
        ? 1
        : untilNs > fromNs
          ? 0.3 + (0.6 * (session.timeNs - fromNs)) / (untilNs - fromNs)
          : 0.5;
      const tip = along(from, to, progress, isDropped ? -4 : 0);
      const tickAt = along(from, hasArrow ? to : places.centre, 0, 7);
      const tick = grants === undefined || isDropped ? [] : [tickOf(tickAt, grants, hasEnded)];
      if (tick.length > 0 || (isDropped && hasArrow)) space.taken.push(rectangleAt(isDropped ? tip : tickAt, 16));
      if (!hasArrow) return tick;
      if (isDropped && role === "missing") names.set("", [`${name} dropped`, from, tip, "is-dropped"]);
      else if (!isDropped && !names.has(name)) names.set(name, [name, from, tip, "is-message"]);
      space.lines.push([from, to]);
      return [arrowOf(message, from, tip, isDropped), ...tick];
    });
  return [
    ...marks,
    ...[...names.values()]
      .slice(0, MOST_NAMES)
      .flatMap(([text, from, to, kind]) => labelOn(text, from, to, space, kind)),
  ];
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

/** From rim to rim. */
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
