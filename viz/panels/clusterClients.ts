/** The clients in the cluster's picture: a row of chips below the nodes. */
import { s, setAttribute } from "../dom.ts";
import { clientSpanAt, isOfWorkload } from "../model/indexing/clientLanes.ts";
import type { Point } from "../model/layout/cluster.ts";
import type { View } from "../view.ts";
import type { Places } from "./cluster.ts";
import { shortened } from "./clusterWords.ts";

/** More clients than these share one chip, and so do those for whom there is no room. */
const CLIENTS_UP_TO = 12;
const MOST_STEP = 64;
/** Between two chips. */
const GAP = 6;
const HIGH = 32;
const ZONES_HIGH = 12;
const ZONE_ROOM = 54;

export class ClusterClients {
  readonly element = s("g", { class: "clients" });
  readonly #view: View;
  readonly #marks: readonly SVGGElement[];
  readonly #below: number;
  /** The clients of the workload, and a test's own machine. */
  readonly #names: readonly string[];
  /** How many have a chip of their own; the last stands for all others, too. */
  #chips = 0;

  constructor(view: View) {
    this.#view = view;
    const { run } = view;
    const { clients, zones } = run.story.header;
    this.#below = zones === undefined ? 0 : ZONES_HIGH;
    this.#names = clients.some(isOfWorkload) ? clients.filter(isOfWorkload) : clients;
    this.#marks = this.#names
      .slice(0, CLIENTS_UP_TO)
      .map((name) => clientMark(name, zones?.[run.endpoints.indexOf(name)] ?? ""));
    this.element.append(...this.#marks);
  }

  get height(): number {
    return this.#marks.length > 0 ? HIGH + this.#below : 8;
  }

  placesIn(width: number, height: number): Point[] {
    const { clients } = this.#view.run.story.header;
    const widest = Math.max(...this.#names.slice(0, CLIENTS_UP_TO).map((name) => 2 * halfOf(name))) + GAP;
    this.#chips = Math.min(this.#marks.length, Math.max(1, Math.floor((width - GAP) / widest)));
    const step = Math.min(Math.max(MOST_STEP, widest), (width - GAP) / Math.max(1, this.#chips));
    const first = width / 2 - (step * (this.#chips - 1)) / 2;
    return clients.map((_, client) => ({
      x: first + step * Math.min(client, this.#chips - 1),
      y: height - 14 - this.#below,
    }));
  }

  draw(places: Places): void {
    const { run, session } = this.#view;
    const busy = new Set(run.operations.openAt(session.event).map((operation) => run.clientOf(operation)));
    const others = this.#names.length - this.#chips;
    this.#marks.forEach((mark, client) => {
      const endpoint = run.endpoints.indexOf(this.#names[client] as string);
      const place = places.of[endpoint] as Point;
      const isLast = client === this.#chips - 1 && others > 0;
      const lane = run.clientLanes.find((one) => one.endpoint === endpoint);
      const isDown = !isLast && lane !== undefined && clientSpanAt(lane, session.event)?.status !== "up";
      setAttribute(mark, "visibility", client < this.#chips ? "visible" : "hidden");
      setAttribute(mark, "transform", `translate(${place.x} ${place.y})`);
      setAttribute(
        mark,
        "class",
        `client${isDown ? " is-down" : ""}${busy.has(endpoint) ? " is-busy" : ""}${run.nodeOf(session.event) === endpoint ? " is-current" : ""}`,
      );
      const name = mark.querySelector("text");
      const text = isLast ? `+${others + 1}` : (run.endpoints[endpoint] ?? "");
      if (name !== null && name.textContent !== text) name.textContent = text;
    });
  }
}

const halfOf = (name: string): number => Math.max(15, 4 * name.length);

/** With its zone below it, if it stands in one: unlike a node's, its name does not say. */
function clientMark(name: string, zone: string): SVGGElement {
  const half = halfOf(name);
  const mark = s(
    "g",
    { class: "client" },
    s("rect", { x: -half, y: -10, width: 2 * half, height: 20, rx: 5 }),
    s("text", { dy: "0.35em" }, name),
  );
  if (zone !== "") mark.append(s("text", { class: "client-zone", y: 20 }, shortened(zone, ZONE_ROOM, 10)));
  return mark;
}
