/** The cluster as a picture: who is what, who is cut off from whom, what each node holds, and the messages on their way. */
import { termName } from "../../sim/explain/names.ts";
import * as d3 from "d3";
import { formatCount } from "../../sim/text/units.ts";
import { ArchitectureMap } from "../cluster/architecture.ts";
import { h, s, setAttribute, setText } from "../dom.ts";
import { WayInCluster } from "../find/wayInCluster.ts";
import { KeyChoice } from "../drawing/keyChoice.ts";
import { drawnLegend } from "../drawing/legend.ts";
import { sectionsOf } from "../drawing/sections.ts";
import { RIM } from "../model/layout/areas.ts";
import { arrange, arrangeZones, type Cell, type Section } from "../model/layout/arrange.ts";
import { cutLinks, groupsReached, groupsUnder, type Point } from "../model/layout/cluster.ts";
import type { Run } from "../model/run.ts";
import type { FaultSpan } from "../model/narrative/story.ts";
import type { Panel, View } from "../view.ts";
import { ClusterClients, type ClientRow } from "./cluster/clusterClients.ts";
import { ClusterGround, visibleFaults } from "./cluster/clusterGround.ts";
import { MessageDots, showsMechanism } from "./clusterMessages.ts";
import { ClusterNodes } from "./cluster/clusterNodes.ts";
import { clusterLegend, legendButton } from "./legend.ts";
import { LabelSpace, type Rectangle } from "../../sim/explain/figure/shapes.ts";
import { mechanismMarks, reserveMechanism } from "../cluster/mechanism.ts";
import { arrangeRing, ringOrder } from "../cluster/ring.ts";
import { openStep } from "../step/replay.ts";

/** For a line that counts who is what, where there is no room to say it of each. */
const COUNTS_HIGH = 16;
const FLAT_UP_TO = 16;
const RING_UP_TO = { nodes: 30, withRoles: 8, sides: 5, heightWithoutLogs: 400 };
/** The controls that lie over the upper corners. */
const CORNER = { left: 110, right: 64, height: 30 };

/** Where everything stands in the panel, for those who draw over it. */
export interface Places extends Cell {
  /** By endpoint: nodes, then clients. */
  readonly of: readonly Point[];
  readonly nodeRadius: number;
  /** Of the panel, and from where on it is free. */
  readonly width: number;
  readonly top: number;
  readonly height: number;
  readonly centre: Point;
  /** Set on a ring. By node: whether its labels are above its disc. */
  readonly isAbove?: readonly boolean[];
  readonly shifts?: readonly number[];
}

export function clusterPanel(view: View): Panel {
  return new ClusterPanel(view);
}

class ClusterPanel implements Panel {
  readonly element: HTMLElement;
  readonly #view: View;
  readonly #svg = s("svg", { class: "cluster-svg", role: "group" });
  readonly #ground: ClusterGround;
  readonly #dots: MessageDots;
  readonly #nodes: ClusterNodes;
  readonly #way: WayInCluster;
  readonly #keys: KeyChoice;
  readonly #boxes: ArchitectureMap | undefined;
  readonly #clients: ClusterClients;
  readonly #caption = h("p", { class: "panel-caption" });
  #size: Point = { x: 480, y: 400 };
  #places: Places = {
    of: [], nodeRadius: 28, width: 0, height: 0, centre: { x: 0, y: 0 }, top: 0, half: 0, above: 0, below: 0,
  };
  readonly #causes = s("g", { class: "causes" });
  #causesFor = "";
  /** Which words there is room for. */
  #said = -1;
  /** Where the nodes are while they move to their new places. */
  #moving: { from: readonly Point[]; began: number } | undefined;
  /** What the places were found for. */
  #placedFor = "";
  /** What the ground was drawn for. */
  #groundFor = "";
  /** Until what the nodes hold has come, their places are provisional, and nobody glides. */
  #hasShown = false;
  #sections: readonly Section[] = [];

  constructor(view: View) {
    this.#view = view;
    const { run } = view;
    this.#ground = new ClusterGround(run, (group, places) => this.#clients.boxesOf(group, places));
    this.#dots = new MessageDots(view);
    this.#nodes = new ClusterNodes(view);
    this.#way = new WayInCluster(view);
    this.#keys = new KeyChoice(view);
    this.#clients = new ClusterClients(view);
    this.#svg.append(this.#ground.element, this.#clients.element, this.#dots.under, this.#nodes.element, this.#dots.counts, this.#dots.over, this.#way.element, this.#nodes.counts, this.#nodes.callout.element);
    this.#nodes.element.before(this.#causes);
    this.#dots.counts.before(this.#ground.over);
    this.#hearPointer();
    const { header } = run.story;
    view.key ??= run.story.summary?.change?.key;
    this.#boxes = header.architecture && new ArchitectureMap(header, (node) => view.session.select(node));
    const head = h("div", { class: "panel-head" }, h("h2", {}, "Cluster"), this.#keys.element, this.#caption, legendButton("Cluster legend", () => [...clusterLegend(termName(run.story.header), hasTerms(run), run.story.fields.some(({ shape }) => shape === "log")), ...drawnLegend(run)]));
    const body = h("div", { class: "cluster-body" }, this.#svg as unknown as HTMLElement);
    this.#boxes?.cover(body);
    this.element = h("section", { class: "panel cluster", "aria-label": "Cluster" }, head, body, legend(view));
    this.resize();
  }

  #hearPointer(): void {
    const point = ({ clientX, clientY }: MouseEvent): void => {
      const { left, top } = this.#svg.getBoundingClientRect();
      this.#nodes.point({ x: clientX - left, y: clientY - top });
    };
    this.#svg.addEventListener("pointermove", point);
    this.#svg.addEventListener("pointerleave", () => this.#nodes.point(undefined));
    this.#svg.addEventListener("click", (event) => {
      point(event);
      this.#nodes.click();
      const send = (event.target as Element).closest("[data-send]")?.getAttribute("data-send");
      if (send) void openStep(this.#view, Number(send));
    });
  }

  resize(): void {
    const box = this.#svg.parentElement?.getBoundingClientRect();
    if (box !== undefined && box.width > 0) this.#size = { x: box.width, y: box.height };
    setAttribute(this.#svg, "viewBox", `0 0 ${this.#size.x} ${this.#size.y}`);
    this.#placedFor = "";
    this.#arrange(false);
  }

  update(): void {
    const { run, session, shown } = this.#view;
    const faults = run.faultsAt(session.event);
    this.#nodes.look();
    this.#keys.update();
    this.#arrange(this.#hasShown, faults);
    this.#hasShown = shown !== undefined;
    const places = this.#current();
    this.#nodes.draw(places, this.#said);
    this.#clients.draw(places);
    this.#dots.update(places);
    this.#drawGround(places);
    this.#way.draw(places);
    const statusOf = (node: number): string => run.spanAt(node, session.event)?.status ?? "up";
    this.#boxes?.update(shown?.backlogs, statusOf, faults.flatMap(({ cuts }) => cuts));
    const { bundled } = this.#dots;
    setText(this.#caption, [...(bundled > 0 ? [`${formatCount(bundled)} messages in flight`] : []), ...captionsOf(faults)].join(" · "));
    setAttribute(this.#svg, "aria-label", `Cluster: ${this.#nodes.inWords()}. ${faults.length === 0 ? "No active faults." : captionsOf(faults).join(" · ")}`);
  }

  #drawGround(places: Places): void {
    const { run, session, shown } = this.#view;
    const faults = visibleFaults(run, session.event);
    const labels = faults.length > 0 && !session.playing ? [session.event, shown?.event, shown?.drawing?.key] : [];
    const struck = faults.map(({ nodes }) => nodes.length);
    const mechanism = showsMechanism(this.#view) ? session.folded : undefined;
    const reserved = new LabelSpace({ left: 2, top: places.top, right: places.width - 2, bottom: places.height },
      [...this.#clients.footprints(places), ...this.#corners()]);
    if (mechanism) reserveMechanism(mechanism, run, places, reserved);
    this.#nodes.clearLabels(reserved);
    const occupied = faults.length > 0 ? JSON.stringify([this.#nodes.footprints(places), reserved]) : "";
    const groundFor = [this.#placedFor, shown?.drawing?.links, session.selectedNode, struck, labels, occupied]
      .join(" ");
    const footprints = () => [...this.#nodes.footprints(places), this.#clients.footprints(places), this.#corners()];
    if (this.#moving !== undefined || groundFor !== this.#groundFor) {
      // Drawn once more after the last step of a move.
      this.#groundFor = this.#moving === undefined ? groundFor : "";
      this.#ground.draw(places, this.#sections, faults, footprints(), reserved, shown?.drawing, session.selectedNode);
    }
    this.element.classList.toggle("shows-mechanism", mechanism !== undefined);
    const causesFor = [groundFor, mechanism?.event, session.event, session.timeNs, session.playing, shown?.event,
      shown?.drawing?.key, run.pages.arrivals].join(" ");
    if (this.#moving === undefined && causesFor === this.#causesFor) return;
    this.#causesFor = this.#moving === undefined ? causesFor : "";
    const { bounds, taken, lines } = this.#ground.space;
    const space = new LabelSpace(bounds, [...taken, ...footprints().flat(), ...reserved.taken], lines);
    this.#causes.replaceChildren(...(mechanism ? mechanismMarks(mechanism, this.#view, places, space) : []));
    this.#dots.drawNow(places, space);
  }

  #corners(): Rectangle[] {
    const right = { left: this.#size.x - CORNER.right, right: this.#size.x, top: 0, bottom: CORNER.height };
    return this.#keys.element.hidden ? [right] : [right, { ...right, left: 0, right: CORNER.left }];
  }

  /** Undefined if zones, a chain, clients on one side of a partition or large labels need another arrangement. */
  #onRing(groups: number[][], faults: readonly FaultSpan[], reached: readonly number[][]): Places | undefined {
    const { run, shown } = this.#view;
    const { zones, roles, nodes } = run.story.header;
    const isLarge = nodes.length > (roles ? RING_UP_TO.withRoles : RING_UP_TO.nodes) || groups.length > RING_UP_TO.sides;
    const hasSides = groups.length > 1 && reached.some(({ length }) => length === 1);
    const hasQueue = shown?.drawing?.nodes.some(({ queue }) => queue !== undefined);
    if (zones || isLarge || hasSides || hasQueue || shown?.drawing?.row.length) return undefined;
    const { x: width, y: height } = this.#size;
    const { words, figures } = this.#nodes;
    const bridge = faults.find(({ kind }) => kind === "bridge")?.groups;
    const sides = groups.length === 1 && bridge?.flat().length === nodes.length ? bridge : groups;
    const bottom = height - (reached.length > 0 ? this.#clients.height : 8);
    // State has the logs, so a small ring keeps their room for its links.
    const omitsLogs = height < RING_UP_TO.heightWithoutLogs && this.#view.isCalm !== undefined &&
      run.story.fields.some(({ shape }) => shape === "log") &&
      shown?.drawing?.nodes.every(({ copy, fields }) => copy === undefined && fields.length === 0);
    const offers = words.offersFor(figures.rooms)
      .map((offer, at) => (omitsLogs && !words.hidesFigures(at) ? { ...offer, leastRadius: Infinity } : offer));
    const below = (top: number) =>
      arrangeRing(ringOrder(sides, nodes.length), { left: 10, top, width: width - 20, height: bottom - top - 4 }, offers);
    const top = words.hidesRoles(below(10)?.said ?? -1) ? COUNTS_HIGH : 0;
    const ring = below(10 + top);
    const hidesCopies = shown?.drawing?.key !== undefined && words.hidesFigures(ring?.said ?? -1);
    if (ring === undefined || hidesCopies || (top > 0 && nodes.length <= FLAT_UP_TO)) return undefined;
    const { endpoints: clients } = this.#clients;
    const row = { clients, group: undefined, left: 3, width: width - 6, top: bottom };
    const cutOff = clients.filter((_, at) => reached[at]!.length === 0);
    const ofClients = this.#clients.place(clients.length > 0 ? [row] : [], cutOff, { x: width / 2, y: height - 14 });
    const centre = { x: width / 2, y: d3.mean(ring.places, ({ y }) => y)! };
    this.#said = ring.said;
    this.#sections = groups.map((side, group) => ({ nodes: side, group, name: "" }));
    return { ...ring, of: [...ring.places, ...ofClients], nodeRadius: ring.radius, width, height, centre, top };
  }

  /** Finds everybody's place; nodes glide there when who hears whom has changed. */
  #arrange(glide: boolean, faults: readonly FaultSpan[] = this.#view.run.faultsAt(this.#view.session.event)): void {
    const { run, shown } = this.#view;
    const row = shown?.drawing?.row ?? [];
    const key = `${this.#size.x} ${this.#size.y} ${faults.map((fault) => fault.fault).join(" ")} ${row.join(" ")} ${JSON.stringify(this.#nodes.figures.rooms)}`;
    if (key === this.#placedFor) return;
    const from = this.#places.of.length > 0 ? this.#current().of : undefined;
    this.#placedFor = key;
    const cuts = cutLinks(faults, run.endpoints.length);
    const groups = groupsUnder(cuts, run.nodes.length, run.endpoints.length);
    const { sections, isTiered } = sectionsOf(run.story.header, groups, row);
    this.#sections = sections;
    const reached = this.#clients.endpoints.map((client) => groupsReached(client, sections, cuts, run.endpoints.length));
    this.#places = this.#onRing(groups, faults, reached) ?? this.#placesFor(isTiered, reached);
    if (this.#said < 0 && isTiered && run.nodes.length <= FLAT_UP_TO) {
      // In a low panel, the nodes' names matter more than a tier for each role.
      const { roles: _, ...header } = run.story.header;
      this.#sections = sectionsOf(header, groups, row).sections;
      this.#places = this.#placesFor(false, reached);
    }
    const isOnNoSide = this.#places.isAbove === undefined &&
      reached.some(({ length }) => length > 1) && reached.every(({ length }) => length > 0);
    if (isOnNoSide) this.#clients.explainRow(`can reach ${groups.length > 2 ? "several" : "both"} sides`, this.#places);
    const isStill = matchMedia("(prefers-reduced-motion: reduce)").matches;
    this.#moving = glide && from !== undefined && !isStill ? { from, began: performance.now() } : undefined;
  }

  /** `reached`: by client, the sides of a partition that it can reach. A client that reaches only one is drawn there. */
  #placesFor(isTiered: boolean, reached: readonly (readonly number[])[], counts = 0, hasSides = true): Places {
    const [{ x: width, y: height }, { endpoints, height: high }] = [this.#size, this.#clients];
    const isSplit = hasSides && this.#sections.some(({ group }) => group > 0);
    const sideOf = reached.map((groups) => (isSplit && groups.length === 1 ? groups[0] : undefined));
    const sections = this.#sections.map((one) => ({ ...one, footer: sideOf.includes(one.group) ? high + RIM : 0 }));
    const below = sideOf.includes(undefined) ? high : 8;
    const top = Math.max(counts, this.#keys.element.hidden ? 22 : CORNER.height + counts);
    const room = { left: 8, top: 2 + top, width: width - 16, height: height - below - top };
    const offers = this.#nodes.words.offersFor(this.#nodes.figures.rooms);
    const asZones = this.#view.run.story.zoneLatencies && arrangeZones(sections, room, offers);
    const { places, radius, said, sides, ...cell } = asZones ?? arrange(sections, room, offers, isTiered);
    if (isSplit && sides === undefined) return this.#placesFor(isTiered, reached, counts, false);
    this.#said = said;
    // Among marks by the hundred, messages would be hidden below them.
    if (said < 0) this.#nodes.element.after(this.#dots.under);
    else this.#nodes.element.before(this.#dots.under);
    if (counts === 0 && this.#nodes.words.hidesRoles(said)) return this.#placesFor(isTiered, reached, COUNTS_HIGH, hasSides);
    const rows = [...new Set(sideOf)].map((group): ClientRow => {
      const clients = endpoints.filter((_, at) => sideOf[at] === group);
      if (group === undefined) return { clients, group, left: 3, width: width - 6, top: height - high };
      const nodes = sections.flatMap((one) => (one.group === group ? one.nodes : []));
      return { ...sides![group]!, clients, group, top: d3.max(nodes, (node) => places[node]!.y)! + cell.below + RIM };
    });
    const cutOff = endpoints.filter((_, at) => reached[at]!.length === 0);
    const ofClients = this.#clients.place(rows, cutOff, { x: width / 2, y: height - 14 });
    const centre = { x: width / 2, y: height / 2 };
    return { ...cell, of: [...places, ...ofClients], nodeRadius: radius, width, height, centre, top: counts };
  }

  #current(): Places {
    const moving = this.#moving;
    if (moving === undefined) return this.#places;
    const share = Math.min(1, (performance.now() - moving.began) / 420);
    if (share >= 1) this.#moving = undefined;
    else this.#view.session.onChange(); // Another frame, until everybody is there.
    const eased = d3.easeCubicInOut(share);
    const of = this.#places.of.map((to, endpoint) => {
      const from = moving.from[endpoint] ?? to;
      return { x: from.x + (to.x - from.x) * eased, y: from.y + (to.y - from.y) * eased };
    });
    return { ...this.#places, of };
  }
}

/** Whether nodes lead and follow in terms. */
export function hasTerms({ story }: Run): boolean {
  return story.fields.some(({ name }) => name === "term" || name === "currentTerm");
}

function captionsOf(faults: readonly FaultSpan[]): string[] {
  return faults.map((fault) => (fault.name === fault.kind ? fault.kind : fault.name));
}

function legend(view: View): HTMLElement {
  const { families } = view.palette;
  const items = families.map(({ family, color, hasReply }) =>
    h("span", { class: "legend-item", style: `--color: var(${color})` }, h("i", { class: "legend-dot" }), hasReply && h("i", { class: "legend-dot is-reply", title: "reply" }), family),
  );
  const clients = view.run.story.header.clients.length > 0 && h("span", { class: "legend-item", style: "--color: var(--message-client)" }, h("i", { class: "legend-dot" }), h("i", { class: "legend-dot is-reply" }), "clients");
  const title = "Roles come from the test's leader function, so a stale leader appears as a follower.";
  const isPolled = view.run.story.result?.services?.isLeaderPolled === true;
  const polled = isPolled && h("span", { class: "legend-item", title }, "roles are polled");
  const label = "Message types: requests are filled, replies are hollow";
  return h("div", { class: "legend", role: "group", "aria-label": label }, ...items, clients, polled);
}
