/** The replay's scene for the shared drawing of a cluster: areas around the nodes that belong together. */
import * as d3 from "d3";
import { groundOf, type Box } from "../../cluster/ground.ts";
import { s } from "../../dom.ts";
import type { Drawing } from "../../drawing/data.ts";
import { RIM, TITLE } from "../../model/layout/areas.ts";
import type { Section } from "../../model/layout/arrange.ts";
import { cutLinks, type Point } from "../../model/layout/cluster.ts";
import type { Run } from "../../model/run.ts";
import type { FaultSpan } from "../../model/narrative/story.ts";
import { textWidth } from "../../theme.ts";
import type { Places } from "../cluster.ts";
import { zoneLinks } from "./clusterZoneLinks.ts";
import { along, LabelSpace, rectangleAt, type Rectangle } from "../../../sim/explain/figure/shapes.ts";
import { hasEffect } from "../../../sim/faults/kinds.ts";
import { hasNoEnd } from "../../../sim/record/faults.ts";

export class ClusterGround {
  readonly element = s("g");
  readonly over = s("g", { class: "fault-marks" });
  /** What is taken by the nodes and the faults. */
  space!: LabelSpace;
  readonly #clientsOf: (group: number, places: Places) => Box[];
  readonly #run: Run;

  constructor(run: Run, clientsOf: (group: number, places: Places) => Box[]) {
    this.#clientsOf = clientsOf;
    this.#run = run;
  }

  /** `drawing`: whether nodes follow each other in a row, or have neighbours. The labels of faults avoid `reserved`. */
  draw(
    places: Places,
    sections: readonly Section[],
    faults: readonly FaultSpan[],
    footprints: readonly (readonly Rectangle[])[],
    reserved: LabelSpace,
    { row = [], links }: Partial<Drawing> = {},
    selected?: number,
  ): void {
    const { endpoints, story } = this.#run;
    const groups = d3.groups(sections, ({ group }) => group).map(([, of]) => of);
    const boxes = groups.map((of) => of.map((section) => boxAround(section, places)));
    const isSplit = groups.length > 1;
    const cuts = cutLinks(faults, endpoints.length);
    const { isAbove: onRing, centre } = places;
    const members = groups.map((of) => of.flatMap(({ nodes }) => nodes));
    const largest = members.toSorted((a, b) => a.length - b.length).at(-1);
    const fences = members.filter((side) => side !== largest).map((side) => side.flatMap((node) => footprints[node]!));
    const ofZones = boxes.flatMap((of) => zoneLinks(of, story.zoneLatencies ?? []));
    // A fault's label may cross a link, but no arrow.
    const arrows = new Set(reserved.lines.flatMap(boxesAlong));
    const space = new LabelSpace(reserved.bounds, [...footprints.flat(), ...reserved.taken, ...arrows]);
    const { under, over } = groundOf(
      {
        faults,
        ring: onRing && { centre, fences: fences.map((side) => (side.length <= 2 ? [around(side, 0)] : side)) },
        header: story.header,
        points: places.of,
        radius: places.nodeRadius,
        groups: members,
        isCut: cuts.size === 0 ? undefined : (from, to) => cuts.has(from * endpoints.length + to),
        neighbours: links,
        row,
        selected,
        zones: story.zoneLatencies && story.header.zones,
        zoneLinks: ofZones,
        sides: (isSplit && !onRing ? boxes : []).map((of, group) => ({
          ...around([around(of, of.length > 1 ? RIM : 0), ...this.#clientsOf(group, places)], 0),
          name: of.length === 1 ? of[0]!.name : "",
        })),
        // A group that is one named section needs no second area.
        areas: boxes.flatMap((of) => (isSplit && of.length === 1 ? [] : of.filter(({ name }) => name !== ""))),
      },
      space,
    );
    const taken = space.taken.filter((box) => !arrows.has(box));
    this.space = new LabelSpace(space.bounds, taken, space.lines);
    this.element.replaceChildren(...under);
    this.over.replaceChildren(...over);
  }
}

/** Less than the height of a label, in pixels. */
const BOXES_APART = 8;

function boxesAlong([from, to]: LabelSpace["lines"][number]): Rectangle[] {
  const count = Math.ceil(Math.hypot(to.x - from.x, to.y - from.y) / BOXES_APART);
  return d3.range(count).map((at) => rectangleAt(along(from, to, at / count), 4));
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

function around(boxes: readonly Rectangle[], rim: number): Box {
  return {
    left: Math.min(...boxes.map(({ left }) => left)) - rim,
    right: Math.max(...boxes.map(({ right }) => right)) + rim,
    top: Math.min(...boxes.map(({ top }) => top)) - rim,
    bottom: Math.max(...boxes.map(({ bottom }) => bottom)) + rim,
    name: "",
  };
}

/** Without the faults that are over at once, and without the nodes that have restarted or resumed since. */
export function visibleFaults(run: Run, event: number): FaultSpan[] {
  return run.faultsAt(event).flatMap((fault) => {
    const { kind, did, begin, data = {} } = fault;
    const isNew = run.timeOf(begin) === run.timeOf(event) && data["amid"] === undefined;
    if (!did || (!isNew && (hasNoEnd(kind) || hasEffect(kind, "membership", "repair")))) return [];
    if (isNew || !hasEffect(kind, "shutdown", "freeze")) return [fault];
    const nodes = fault.nodes.filter((node) => run.spanAt(node, event)?.status !== "up");
    return [{ ...fault, nodes, data: { ...data, nodes: nodes.map((node) => run.endpoints[node]!) } }];
  });
}
