/** What lies below the nodes in the cluster's picture: the areas of those who belong together, and the links between them. */
import * as d3 from "d3";
import { s, setAttribute } from "../dom.ts";
import type { Drawing } from "../drawing/data.ts";
import { RIM, TITLE } from "../model/layout/areas.ts";
import type { Section } from "../model/layout/arrange.ts";
import { cutLinks, type Point } from "../model/layout/cluster.ts";
import type { Run } from "../model/run.ts";
import type { FaultSpan } from "../model/narrative/story.ts";
import { textWidth } from "../theme.ts";
import type { Places } from "./cluster.ts";
import { zoneLinks, type Box } from "./clusterZoneLinks.ts";

/** Above this, only links that are cut are drawn; and of those only as many as can be told apart. */
const LINKS_UP_TO = 11;
const CUTS_UP_TO = 48;
const NEIGHBOURS_UP_TO = 150;

interface Link {
  readonly from: number;
  readonly to: number;
  readonly kind: string;
}

export class ClusterGround {
  readonly element = s("g");
  readonly #areas = s("g", { class: "areas" });
  readonly #sides = s("g", { class: "areas" });
  readonly #zoneLinks = s("g");
  readonly #clientsOf: (group: number, places: Places) => Box[];
  readonly #links = s("g", { class: "links" });
  /** All in one path: there may be thousands. */
  readonly #neighbours = s("path", { class: "link is-neighbour" });
  readonly #run: Run;

  constructor(run: Run, clientsOf: (group: number, places: Places) => Box[]) {
    this.#clientsOf = clientsOf;
    this.#run = run;
    this.element.append(this.#sides, this.#zoneLinks, this.#areas, this.#neighbours, this.#links);
  }

  /** `drawing`: whether nodes follow each other in a row, or have neighbours. */
  draw(
    places: Places,
    sections: readonly Section[],
    faults: readonly FaultSpan[],
    { row = [], links }: Partial<Drawing> = {},
    selected?: number,
  ): void {
    const groups = d3.groups(sections, ({ group }) => group).map(([, of]) => of);
    this.#drawAreas(places, groups);
    this.#drawNeighbours(links ?? [], places, selected);
    const nodesByGroup = groups.map((of) => of.flatMap(({ nodes }) => nodes));
    this.#drawLinks(places, [
      ...this.#linksUnder(faults, nodesByGroup, row.length === 0 && links === undefined),
      ...row.slice(1).map((to, at) => ({ from: row[at] as number, to, kind: "link is-next" })),
    ]);
  }

  #drawAreas(places: Places, groups: readonly (readonly Section[])[]): void {
    const boxes = groups.map((of) => of.map((section) => boxAround(section, places)));
    const isSplit = groups.length > 1;
    // A group that is one named section needs no second area.
    const named = boxes.flatMap((of) => (isSplit && of.length === 1 ? [] : of.filter(({ name }) => name !== "")));
    const apart = (isSplit ? boxes : []).map((of, group) => ({
      ...around([around(of, of.length > 1 ? RIM : 0), ...this.#clientsOf(group, places)], 0),
      name: of.length === 1 ? of[0]!.name : "",
    }));
    this.#drawBoxes(this.#sides, apart, "area is-apart");
    this.#drawBoxes(this.#areas, named, "area is-named");
    this.#zoneLinks.replaceChildren(...boxes.flatMap((of) => zoneLinks(of, this.#run.story.zoneLatencies ?? [])));
  }

  #drawBoxes(parent: SVGGElement, boxes: readonly Box[], is: string): void {
    d3.select(parent)
      .selectAll<SVGGElement, Box>("g")
      .data(boxes)
      .join((enter) =>
        enter
          .append("g")
          .call((area) => (area.append("rect").attr("rx", 12), area.append("text").attr("class", "area-name"))),
      )
      .each(function ({ left, top, right, bottom, name }) {
        const area = d3.select(this).attr("class", is);
        area
          .select("rect")
          .attr("x", left)
          .attr("y", top)
          .attr("width", right - left)
          .attr("height", bottom - top);
        area
          .select("text")
          .attr("x", left + 9)
          .attr("y", top + 14)
          .text(name);
      });
  }

  #drawLinks(places: Places, links: readonly Link[]): void {
    d3.select(this.#links)
      .selectAll<SVGPathElement, Link>("path")
      .data(links)
      .join("path")
      .attr("class", (link) => link.kind)
      .attr("pathLength", 100)
      .attr("d", ({ from, to, kind }) =>
        (kind === "link is-next" ? arrowPath : linkPath)(
          places.of[from] as Point,
          places.of[to] as Point,
          places.nodeRadius,
        ),
      );
  }

  /** Of many only those of the selected node. */
  #drawNeighbours(
    links: readonly (readonly [number, number])[],
    { of, nodeRadius }: Places,
    selected: number | undefined,
  ): void {
    const drawn = links.length <= NEIGHBOURS_UP_TO ? links : links.filter((pair) => pair.includes(selected ?? -1));
    setAttribute(
      this.#neighbours,
      "d",
      drawn.map(([a, b]) => linkPath(of[a] as Point, of[b] as Point, nodeRadius)).join(""),
    );
  }

  /** Between groups that stand apart there is nothing to draw: the gap says it. */
  #linksUnder(faults: readonly FaultSpan[], groups: readonly (readonly number[])[], areAllLinked: boolean): Link[] {
    const { nodes, endpoints, story } = this.#run;
    // One labelled line stands for all links between two zones.
    const zones = (story.zoneLatencies && story.header.zones) ?? [];
    const cuts = cutLinks(faults, endpoints.length);
    if (cuts.size === 0 && nodes.length > LINKS_UP_TO) return [];
    const links: Link[] = [];
    const isCut = (from: number, to: number): boolean => cuts.has(from * endpoints.length + to);
    for (const group of groups) {
      for (const [at, a] of group.entries()) {
        for (const b of group.slice(at + 1)) {
          const [there, back] = [isCut(a, b), isCut(b, a)];
          if (there && back) links.push({ from: a, to: b, kind: "link is-cut" });
          else if (there) links.push({ from: a, to: b, kind: "link is-one-way" });
          else if (back) links.push({ from: b, to: a, kind: "link is-one-way" });
          else if (nodes.length <= LINKS_UP_TO && areAllLinked && zones[a] === zones[b])
            links.push({ from: a, to: b, kind: "link" });
        }
      }
    }
    const whole = links.filter((link) => link.kind === "link");
    return links.length - whole.length > CUTS_UP_TO ? whole : links;
  }
}

/** Around the nodes with their words, and the name above them. */
function boxAround({ nodes, name }: Section, { of, half, above, below }: Places): Box {
  const points = nodes.map((node) => of[node] as Point);
  const box = around(
    points.map(({ x, y }) => ({ left: x - half, right: x + half, top: y - above, bottom: y + below, name: "" })),
    RIM,
  );
  if (name === "") return box;
  const wider = Math.max(0, textWidth(name, 11, 600) + 18 - (box.right - box.left)) / 2;
  return { left: box.left - wider, right: box.right + wider, top: box.top - TITLE, bottom: box.bottom, name };
}

function around(boxes: readonly Box[], rim: number): Box {
  return {
    left: Math.min(...boxes.map(({ left }) => left)) - rim,
    right: Math.max(...boxes.map(({ right }) => right)) + rim,
    top: Math.min(...boxes.map(({ top }) => top)) - rim,
    bottom: Math.max(...boxes.map(({ bottom }) => bottom)) + rim,
    name: "",
  };
}

/** With a head in the middle, where it is seen. */
function arrowPath(from: Point, to: Point, radius: number): string {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length];
  const tip = { x: (from.x + to.x) / 2 + dx * 4, y: (from.y + to.y) / 2 + dy * 4 };
  const wing = (side: number): string =>
    `${(tip.x - dx * 8 + dy * 5 * side).toFixed(1)} ${(tip.y - dy * 8 - dx * 5 * side).toFixed(1)}`;
  return `${linkPath(from, to, radius)}M${wing(1)}L${tip.x.toFixed(1)} ${tip.y.toFixed(1)}L${wing(-1)}`;
}

function linkPath(from: Point, to: Point, radius: number): string {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const [dx, dy] = [((to.x - from.x) / length) * (radius + 3), ((to.y - from.y) / length) * (radius + 3)];
  return `M${(from.x + dx).toFixed(1)} ${(from.y + dy).toFixed(1)}L${(to.x - dx).toFixed(1)} ${(to.y - dy).toFixed(1)}`;
}
