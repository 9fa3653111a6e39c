/** The links between zones in the cluster's picture, each labelled with its latency. */
import { formatDuration } from "../../../sim/text/units.ts";
import type { Box } from "../../cluster/ground.ts";
import { s } from "../../dom.ts";
import type { Point } from "../../model/layout/cluster.ts";
import type { ZoneLatency } from "../../model/narrative/story.ts";
import { textWidth } from "../../theme.ts";

/** Where along a link its label may go, the best first. */
const POSITIONS = [0.5, 0.46, 0.54, 0.42, 0.58, 0.35, 0.65];
const SIZE = 11;

/** `zones` are on one side of a partition. A label that has no room remains as its line's tooltip. */
export function zoneLinks(zones: readonly Box[], latencies: readonly ZoneLatency[]): SVGElement[] {
  const taken = [...zones];
  const [lines, labels]: [SVGElement[], SVGElement[]] = [[], []];
  for (const { a, b, medianNs } of latencies) {
    const [from, to] = [a, b].map((zone) => zones.filter(({ name }) => name === zone).map(middleOf)[0]);
    if (from === undefined || to === undefined) continue;
    const name = formatDuration(medianNs);
    const title = s("title", {}, `${a} to ${b}: ${name} one way (median, without faults)`);
    lines.push(s("path", { class: "link", d: `M${from.x} ${from.y}L${to.x} ${to.y}` }, title));
    const half = textWidth(name, SIZE) / 2 + 2;
    const label = POSITIONS.map((share): Box => {
      const [x, y] = [from.x + share * (to.x - from.x), from.y + share * (to.y - from.y)];
      return { left: x - half, right: x + half, top: y - SIZE / 2, bottom: y + SIZE / 2, name };
    }).find((box) => !taken.some((other) => overlap(box, other)));
    if (label === undefined) continue;
    taken.push(label);
    labels.push(s("text", { class: "zone-latency", ...middleOf(label), dy: "0.35em" }, name));
  }
  return [...lines, ...labels];
}

const middleOf = ({ left, right, top, bottom }: Box): Point => ({ x: (left + right) / 2, y: (top + bottom) / 2 });

const overlap = (a: Box, b: Box): boolean =>
  a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
