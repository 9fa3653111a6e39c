/** Draws each bundle of messages in the cluster's picture as one line, whose width and label show their number. */
import { s, setAttribute, setText } from "../../dom.ts";
import type { Bundle, Way } from "../../model/layout/bundles.ts";
import { alongWay, type Point } from "../../model/layout/cluster.ts";
import { textWidth } from "../../theme.ts";
import type { Places } from "../cluster.ts";

const BEND = 0.12;
/** Only this many of the largest bundles are labelled with their count. */
const NUMBERED = 20;
const SIZE = 10.5;
const HIGH = 13;
/** The positions along a line at which its label is tried, as shares of its length. */
const SHARES = [0.35, 0.45, 0.25, 0.55, 0.65];

interface Line {
  readonly path: SVGPathElement;
  readonly number: SVGTextElement;
}

export class BundleLines {
  readonly element = s("g", { class: "bundles" });
  /** The labels have their own group, which is drawn above the nodes. */
  readonly numbers = s("g", { class: "bundle-counts" });
  readonly #lines: Line[] = [];

  draw(bundles: readonly Bundle[], { nodeRadius }: Places, colorOf: (way: Way) => string): void {
    const most = bundles[0]?.count ?? 1;
    const taken: { readonly at: Point; readonly wide: number }[] = [];
    bundles.forEach(({ from, to, count, most: way, lost }, index) => {
      const { path, number } = this.#line(index);
      const isWithin = Math.hypot(from.x - to.x, from.y - to.y) < 1;
      const reach = isWithin ? 0 : Math.min(nodeRadius + 4, Math.hypot(from.x - to.x, from.y - to.y) / 3);
      const width = 1.5 + 6 * Math.sqrt(count / most);
      setAttribute(path, "visibility", "visible");
      setAttribute(path, "d", isWithin ? "" : wedge(from, to, reach, width));
      setAttribute(path, "class", lost ? "bundle is-lost" : "bundle");
      setAttribute(path, "style", `--color: var(${colorOf(way)})`);
      const text = index < NUMBERED ? count.toLocaleString("en") : "";
      const wide = textWidth(text, SIZE, 600) + 4;
      const place = SHARES.map((share) =>
        isWithin ? { x: from.x, y: from.y + (share - 0.5) * 60 } : alongWay(from, to, share, BEND),
      ).find((at) =>
        taken.every(
          (other) => Math.abs(other.at.x - at.x) > (other.wide + wide) / 2 || Math.abs(other.at.y - at.y) > HIGH,
        ),
      );
      if (place !== undefined) taken.push({ at: place, wide });
      setText(number, place === undefined ? "" : text);
      setAttribute(number, "x", (place?.x ?? 0).toFixed(1));
      setAttribute(number, "y", ((place?.y ?? 0) + 3.5).toFixed(1));
    });
    for (const { path, number } of this.#lines.slice(bundles.length)) {
      setAttribute(path, "visibility", "hidden");
      setText(number, "");
    }
  }

  #line(index: number): Line {
    const known = this.#lines[index];
    if (known !== undefined) return known;
    const line = { path: s("path"), number: s("text", { class: "bundle-count" }) };
    this.#lines.push(line);
    this.element.append(line.path);
    this.numbers.append(line.number);
    return line;
  }
}

/** The SVG path of a wedge that is wide at the sender, and pointed at the receiver. */
function wedge(from: Point, to: Point, reach: number, width: number): string {
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const [start, end] = [alongWay(from, to, reach / length, BEND), alongWay(from, to, 1 - reach / length, BEND)];
  const middle = alongWay(from, to, 0.5, BEND);
  const [nx, ny] = [(-(end.y - start.y) / length) * (width / 2), ((end.x - start.x) / length) * (width / 2)];
  const control = { x: 2 * middle.x - (start.x + end.x) / 2, y: 2 * middle.y - (start.y + end.y) / 2 };
  const at = (x: number, y: number): string => `${x.toFixed(1)} ${y.toFixed(1)}`;
  return `M${at(start.x + nx, start.y + ny)}Q${at(control.x + nx / 2, control.y + ny / 2)} ${at(end.x, end.y)}Q${at(control.x - nx / 2, control.y - ny / 2)} ${at(start.x - nx, start.y - ny)}z`;
}
