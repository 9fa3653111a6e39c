/**
 * One live cluster, whose nodes can be clicked, and dragged apart or together. A group is one side of a partition, and
 * an island is the area drawn around it. A free client is one that belongs to no node. Nodes are indexed by slot here;
 * `nodeOrder` maps a slot to the node's index in the trace header. The "plan" has the positions of all that is drawn,
 * and its "terrain" has the obstacles that messages travel around. `#side` says which of the compared clusters this is.
 */
import { h, s, setAttribute, setText } from "../dom.ts";
import { distance, isOn, regrouped, type Layout, type Point } from "./layout.ts";
import type { Menu } from "./menu.ts";
import { Messages } from "./messages.ts";
import { CLIENT_OFFSET, ClientLabel, DISC_RADIUS, NodeFigure, placedAt } from "./node.ts";
import { CLIENT_ROW, planOf, type Plan, type StageContents } from "./plan.ts";
import type { Player } from "./player.ts";
import { renderIfChanged } from "./render.ts";
import type { SideView } from "./wire.ts";
import { ArchitectureMap } from "../cluster/architecture.ts";
import { groundOf } from "../cluster/ground.ts";
import type { LiveState } from "./stateWire.ts";
import { LabelSpace, rectangleAt } from "../../sim/explain/figure/shapes.ts";
import type { Terrain } from "./route.ts";

/** A smaller movement of the pointer counts as a click. */
const DRAG_PIXELS = 8;

export class Stage {
  readonly element = h("div", { class: "live-stage" });
  readonly messages = new Messages((id) => this.#messageButton(id));
  readonly #player: Player;
  readonly #menu: Menu;
  readonly #side: number;
  readonly #inspect: (node: number) => void;
  readonly #ground = s("svg", { class: "live-ground", "aria-hidden": "true" });
  readonly #faults = s("svg", { class: "live-ground fault-marks" });
  readonly #clients = h("div");
  readonly #prompt = h("p", { class: "live-prompt" });
  readonly #figures: readonly NodeFigure[];
  readonly #boxes: ArchitectureMap | undefined;
  readonly #observer: ResizeObserver;
  /** The plan's terrain, plus the space that the fault marks take. */
  #terrain!: Terrain;
  #size = { width: 0, height: 0 };
  #planned: { readonly contents: string; readonly plan: Plan } | undefined;
  #drag: { readonly slot: number; readonly at: Point } | undefined;

  constructor(player: Player, menu: Menu, side: number, inspect: (node: number) => void) {
    this.#inspect = inspect;
    this.#player = player;
    this.#menu = menu;
    this.#side = side;

    this.#figures = this.#view.nodes.map((_, slot) => this.#figureOf(slot));
    const nodes = this.#figures.map(({ element }) => element);
    this.element.append(this.#ground, this.#clients, ...nodes, this.#faults, this.messages.element, this.#prompt);

    const { header } = this.#state.story;
    this.#boxes = header.architecture && new ArchitectureMap(header, (node, button) => this.#openMenu(node, button));
    // `cover` sets this class again if the new session has an architecture.
    if (side === 0) document.body.classList.remove("on-boxes");
    this.#boxes?.cover(this.element);

    this.#observer = new ResizeObserver(([entry]) => {
      this.#size = entry!.contentRect;
      player.onChange();
    });
    this.#observer.observe(this.element);
  }

  close(): void {
    this.#observer.disconnect();
    for (const { footprint } of this.#figures) footprint.close();
  }

  get #state(): LiveState {
    return this.#player.states[this.#side]!;
  }

  get #view(): SideView {
    return this.#player.frame!.sides[this.#side]!;
  }

  get #layout(): Layout {
    return this.#plan.layout;
  }

  /** Most frames only move messages, and keep the plan. */
  get #plan(): Plan {
    const { nodes, clients, latencies } = this.#view;
    const wanted: StageContents = {
      stage: { width: this.#size.width, height: this.#size.height },
      groups: this.#player.frame!.groups.slice(0, nodes.length),
      footprints: this.#figures.map(({ footprint }) => footprint.boxes),
      freeClients: clients.filter(({ slot }) => slot === undefined).length,
      latencies,
      drag: this.#drag,
    };
    const contents = JSON.stringify(wanted);
    if (this.#planned?.contents !== contents) this.#planned = { contents, plan: planOf(wanted) };
    return this.#planned.plan;
  }

  show(): void {
    const { width, height } = this.#size;
    if (width === 0 || height <= CLIENT_ROW) return;

    const view = this.#view;
    const plan = this.#plan;
    const drag = this.#drag;
    const { layout, points } = plan;
    const places = new Map<string, Point>();
    setAttribute(this.element, "style", `--zoom:${layout.zoom.toFixed(3)}`);
    for (const [slot, node] of view.nodes.entries()) {
      const at = points[slot]!;
      const client = view.clients.find((candidate) => candidate.slot === slot);
      this.#figures[slot]!.show(node, client, at, this.#state);
      places.set(node.name, at);
      if (client !== undefined) places.set(client.name, { x: at.x, y: at.y - CLIENT_OFFSET * layout.zoom });
    }

    const freeClients = view.clients.filter(({ slot }) => slot === undefined);
    freeClients.forEach(({ name }, at) => places.set(name, plan.freeClients[at]!));
    renderIfChanged(this.#clients, [freeClients, width, height], () =>
      freeClients.map((client, at) => {
        const label = new ClientLabel((name, anchor) => this.#menu.forClient(this.#side, name, anchor));
        label.show(client);
        label.element.style.maxWidth = `${plan.freeClients[at]!.width - 4}px`;
        return h("div", { class: "live-free", style: placedAt(places.get(client.name)!) }, label.element);
      }),
    );

    const { links, row } = this.#state.shown.drawing ?? {};
    const ground = [layout, plan.terrain, drag, plan.latencies, view.cuts, view.faults, links, row];
    renderIfChanged(this.#ground, ground, () => this.#drawGround(plan));
    this.messages.show(view, places, this.#terrain);
    setText(this.#prompt, this.#promptText());

    const { shown, nodeOrder } = this.#state;
    this.#boxes?.update(shown.backlogs, (node) => view.nodes[nodeOrder.indexOf(node)]!.status, this.#cuts());
  }

  /** The links between nodes that a partition or a fault of one link has cut. */
  #cuts(): (readonly [from: number, to: number])[] {
    const { groups } = this.#player.frame!;
    const { nodeOrder } = this.#state;
    const slots = [...nodeOrder.keys()];
    const apart = slots.flatMap((a) => slots.filter((b) => groups[a] !== groups[b]).map((b) => [a, b] as const));
    return [...apart, ...(this.#view.cuts ?? [])].map(([a, b]) => [nodeOrder[a]!, nodeOrder[b]!]);
  }

  /** Returns what lies under the nodes. It also draws the fault marks above them, and updates `#terrain`. */
  #drawGround({ layout: { islands, zoom }, points, latencies, terrain }: Plan): SVGElement[] {
    const groups = (this.#groupsIfDropped() ?? this.#player.frame!.groups).slice(0, points.length);
    const { shown, nodeOrder, story } = this.#state;
    const { cuts = [], faults = [] } = this.#view;
    const bounds = { left: 0, top: 0, right: terrain.stage.width, bottom: terrain.stage.height };
    const space = new LabelSpace(
      bounds,
      terrain.taken.map((box) => rectangleAt(box, box.width, box.height)),
    );

    const { under, over } = groundOf(
      {
        faults,
        header: story.header,
        points: nodeOrder.map((_, node) => points[nodeOrder.indexOf(node)]!),
        radius: DISC_RADIUS * zoom,
        groups: [...new Set(groups)].map((group) => nodeOrder.filter((_, slot) => groups[slot] === group)),
        isCut: (from, to) => cuts.some(([a, b]) => nodeOrder[a] === from && nodeOrder[b] === to),
        neighbours: shown.drawing?.links,
        row: shown.drawing?.row ?? [],
        sides: islands,
      },
      space,
    );
    this.#faults.replaceChildren(...over);

    const taken = space.taken.map(({ left, right, top, bottom }) => ({
      x: (left + right) / 2,
      y: (top + bottom) / 2,
      width: right - left,
      height: bottom - top,
    }));
    this.#terrain = { ...terrain, taken };
    return [...under, ...latencies.map(({ x, y, text }) => s("text", { class: "live-latency", x, y }, text))];
  }

  /**
   * The groups if the dragged node were released here; undefined if they would not change. Inside an island, the node
   * joins that group. Outside all of them it is isolated, unless it is alone already.
   */
  #groupsIfDropped(): number[] | undefined {
    if (this.#drag === undefined) return undefined;
    const { slot, at } = this.#drag;
    const { groups } = this.#player.frame!;
    const island = this.#layout.islands.find((candidate) => isOn(candidate, at));
    const isAlone = groups.filter((group) => group === groups[slot]).length === 1;
    if (island !== undefined) return island.group === groups[slot] ? undefined : regrouped(groups, slot, island.group);
    if (isAlone) return undefined;

    // The node gets a new group: the first or the last, depending on the half of the stage where it is.
    return regrouped(groups, slot, at.x < this.#size.width / 2 ? -1 : groups.length);
  }

  /** The hint that appears while a node is dragged. */
  #promptText(): string {
    if (this.#drag === undefined) return "";
    const { slot } = this.#drag;
    const groups = this.#groupsIfDropped();
    const { nodes } = this.#view;
    if (groups === undefined) {
      return this.#layout.islands.length > 1
        ? "Drag into another area to reconnect"
        : "Drag out of the shaded area to partition";
    }

    const others = nodes.filter((_, at) => at !== slot && groups[at] === groups[slot]).map(({ name }) => name);
    return others.length === 0 ? `Release to isolate ${nodes[slot]!.name}` : `Release to join ${others.join(", ")}`;
  }

  /** Creates a node's figure, with the handlers for clicking and dragging it. */
  #figureOf(slot: number): NodeFigure {
    const figure = new NodeFigure(
      this.#view.nodes[slot]!.name,
      this.#state.story.header,
      (name, anchor) => this.#menu.forClient(this.#side, name, anchor),
      () => this.#player.onChange(),
    );
    const { button } = figure;
    let pressed: Point | undefined;
    let wasDragged = false;
    const release = async ({ type }: PointerEvent): Promise<void> => {
      const groups = type === "pointerup" ? this.#groupsIfDropped() : undefined;
      pressed = undefined;
      if (groups !== undefined) await this.#player.send({ do: "act", action: { type: "partition", groups } });
      this.#drag = undefined;
      this.#player.hold(this, false);
      this.show();
    };

    button.addEventListener("pointerdown", (event) => {
      if (event.button !== 0) return;
      pressed = event;
      wasDragged = false;
      button.setPointerCapture(event.pointerId);
      this.#player.hold(this, true);
    });
    button.addEventListener("pointermove", (event) => {
      if (pressed === undefined) return;
      wasDragged ||= distance(pressed, event) > DRAG_PIXELS;
      if (!wasDragged) return;
      const { left, top, width, height } = this.element.getBoundingClientRect();
      const at = { x: Math.max(0, Math.min(width, event.x - left)), y: Math.max(0, Math.min(height, event.y - top)) };
      this.#drag = { slot, at };
      this.show();
    });
    // Despite `touch-action`, Chromium turns a quick drag into a fling, and the next tap only stops that fling.
    button.addEventListener("touchmove", (event) => wasDragged && event.preventDefault(), { passive: false });
    button.addEventListener("pointerup", release);
    button.addEventListener("pointercancel", release);
    button.addEventListener("click", ({ detail }) => {
      // A click by keyboard has no detail.
      if (wasDragged && detail > 0) return;
      this.#openMenu(this.#state.nodeOrder[slot]!, button);
    });
    return figure;
  }

  #openMenu(node: number, button: HTMLElement): void {
    this.#menu.forNode(this.#side, this.#state.nodeOrder.indexOf(node), button);
    const { element } = this.#menu;
    const click = (): void => {
      element.close();
      this.#inspect(node);
    };
    element.firstElementChild!.append(h("button", { type: "button", class: "link live-inspect", click }, "Inspect"));
  }

  /** While a message is pressed, `hold` pauses the playback, so that the click which follows still hits it. */
  #messageButton(id: number): HTMLElement {
    const pointerdown = ({ pointerId }: PointerEvent): void => {
      button.setPointerCapture(pointerId);
      const pressed = new AbortController();
      this.#player.hold(pressed, true);
      pressed.signal.addEventListener("abort", () => this.#player.hold(pressed, false));
      for (const type of ["pointerup", "pointercancel"]) {
        addEventListener(type, () => pressed.abort(), { signal: pressed.signal });
      }
    };
    const click = (): void => {
      const message = this.#view.messages.find((candidate) => candidate.id === id);
      if (message !== undefined) this.#menu.forMessage(this.#side, message, button);
    };
    const button = h("button", { type: "button", "aria-haspopup": "dialog", pointerdown, click });
    return button;
  }
}
