/** The failure probability curve with its 95% confidence band, from the start of the run to the failure. */
import { scaleLinear, tickStep } from "d3";
import { likelyShares, shareOf, type Chance } from "../../../sim/explain/chances.ts";
import { formatDuration, formatRatio } from "../../../sim/text/units.ts";
import { s, setAttribute } from "../../dom.ts";
import { tickText } from "../../../sim/text/times.ts";

const HEIGHT = 124;
/** Room for the axis labels, in pixels. */
const MARGIN = { top: 8, right: 26, bottom: 22, left: 50 };
const TICKS = 4;

export class ProbabilityChart {
  readonly #plot = s("g");
  readonly #now = s("line", { class: "chance-now", y1: MARGIN.top, y2: HEIGHT - MARGIN.bottom });
  readonly element = s("svg", { class: "chance-chart", role: "img", height: HEIGHT }, this.#plot, this.#now);
  readonly #x = scaleLinear().clamp(true);
  readonly #y = scaleLinear([0, 1], [HEIGHT - MARGIN.bottom, MARGIN.top]);
  #drawn: readonly Chance[] | undefined;

  /** `goTo` is called with the virtual time of a click. */
  constructor(goTo: (timeNs: number) => void) {
    this.element.addEventListener("click", ({ clientX }) =>
      goTo(this.#x.invert(clientX - this.element.getBoundingClientRect().left)),
    );
  }

  resize(width: number): void {
    this.#x.range([MARGIN.left, width - MARGIN.right]);
    this.#drawn = undefined;
  }

  update(found: readonly Chance[], nowNs: number, endNs: number, label: string): void {
    if (found !== this.#drawn) {
      this.#drawn = found;
      this.#x.domain([0, Math.max(1, found.at(-1)?.fromNs ?? endNs)]);
      this.#plot.replaceChildren(...this.#axes(), ...this.#curve(found));
      setAttribute(this.element, "aria-label", label);
    }
    setAttribute(this.#now, "transform", `translate(${this.#x(nowNs).toFixed(1)} 0)`);
    setAttribute(this.#now, "visibility", nowNs > this.#x.domain()[1]! ? "hidden" : undefined);
  }

  #axes(): SVGElement[] {
    const x = this.#x;
    const y = this.#y;
    const [left, right] = x.range() as [number, number];
    const step = tickStep(0, x.domain()[1]!, TICKS);
    return [
      ...[0, 0.5, 1].flatMap((share) => [
        s("line", { class: "chance-grid", x1: left, x2: right, y1: y(share), y2: y(share) }),
        s("text", { x: left - 6, y: y(share) + 4, "text-anchor": "end" }, formatRatio(share)),
      ]),
      ...x
        .ticks(TICKS)
        .flatMap((timeNs) => [
          s("line", { class: "chance-grid", x1: x(timeNs), x2: x(timeNs), y1: y(0), y2: y(0) + 4 }),
          s("text", { x: x(timeNs), y: y(0) + 16, "text-anchor": "middle" }, tickText(timeNs, step)),
        ]),
    ];
  }

  #curve(found: readonly Chance[]): SVGElement[] {
    const point = (chance: Chance, share: number): string => `${this.#x(chance.fromNs)},${this.#y(share)}`;
    // The last point is the failure itself, which is certain.
    const bound = (side: 0 | 1): string[] =>
      found.map((chance, at) => point(chance, at === found.length - 1 ? 1 : likelyShares(chance)[side]));
    return [
      s("polygon", { class: "chance-band", points: [...bound(1), ...bound(0).toReversed()].join(" ") }),
      s("polyline", { class: "chance-line", points: found.map((chance) => point(chance, shareOf(chance))).join(" ") }),
      ...found.map((chance) =>
        s(
          "circle",
          { class: "chance-point", cx: this.#x(chance.fromNs), cy: this.#y(shareOf(chance)), r: 3 },
          s("title", {}, `${formatRatio(shareOf(chance))} when reseeded at ${formatDuration(chance.fromNs)}`),
        ),
      ),
    ];
  }
}
