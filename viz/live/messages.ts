/** The messages in flight, as buttons that travel from sender to receiver. */
import { h, setAttribute } from "../dom.ts";
import { familyOf } from "../model/layout/palette.ts";
import type { Point } from "./layout.ts";
import { placedAt } from "./node.ts";
import { renderIfChanged } from "./render.ts";
import { pointOn, routeOf, type Terrain } from "./route.ts";
import type { MessageView, SideView } from "./wire.ts";

const HUES = 7;

export class Messages {
  readonly element = h("div", { class: "live-messages" });
  readonly legend = h("div", { class: "live-legend" });
  readonly #buttons = new Map<number, HTMLElement>();
  /** In order of first appearance, so that each keeps its colour. */
  readonly #families: string[] = [];
  readonly #marks = new Set<string>();
  /** By sender and receiver, on `#terrain`. */
  readonly #routes = new Map<string, readonly Point[]>();
  #terrain: Terrain | undefined;
  readonly #create: (id: number) => HTMLElement;

  constructor(create: (id: number) => HTMLElement) {
    this.#create = create;
  }

  show({ messages, clients, nodes }: SideView, places: ReadonlyMap<string, Point>, terrain: Terrain): void {
    if (terrain !== this.#terrain) this.#routes.clear();
    this.#terrain = terrain;
    const inFlight = new Set(messages.map(({ id }) => id));
    for (const [id, button] of this.#buttons) if (!inFlight.has(id) && this.#buttons.delete(id)) button.remove();
    for (const one of messages) {
      const [from, to] = [places.get(one.from), places.get(one.to)];
      if (from === undefined || to === undefined) continue;
      const button = this.#buttons.get(one.id) ?? this.element.appendChild(this.#create(one.id));
      this.#buttons.set(one.id, button);
      const hue =
        one.message === "reply" || clients.some(({ name }) => name === one.from || name === one.to)
          ? "client"
          : this.#hueOf(one);
      const isReply = one.message === "reply" || !familyOf(one.message).endsWith(one.message.split("/").at(-1)!);
      setAttribute(button, "class", isReply ? "live-message is-reply" : "live-message");
      const mark = one.grants === undefined ? undefined : one.grants ? "granted" : "denied";
      if (mark !== undefined) this.#marks.add(mark);
      setAttribute(button, "data-mark", mark);
      setAttribute(button, "aria-label", `${one.message} from ${one.from} to ${one.to}${mark ? `, ${mark}` : ""}`);
      const link = `${one.from} ${one.to}`;
      const route = this.#routes.get(link) ?? routeOf(from, to, terrain);
      this.#routes.set(link, route);
      const heading = `--heading:${Math.atan2(to.y - from.y, to.x - from.x).toFixed(2)}rad`;
      setAttribute(button, "style", `${placedAt(pointOn(route, one.progress))};--hue:var(--message-${hue});${heading}`);
    }
    const timers = [...new Set(nodes.flatMap((node) => node.timers[0]?.name ?? []))].toSorted().slice(0, 2);
    renderIfChanged(this.legend, [this.#families, timers, this.#marks.size], () => [
      timers.length > 0 && h("span", { class: "is-timer" }, `${timers.join(" or ")} timer`),
      ...this.#families.map((family, at) => h("span", { style: `--hue:var(--message-${at})` }, family)),
      h("span", { class: "is-reply" }, "reply"),
      ...[...this.#marks].map((mark) => h("span", { "data-mark": mark }, mark)),
    ]);
  }

  #hueOf({ message }: MessageView): number | "other" {
    const family = familyOf(message);
    if (!this.#families.includes(family) && this.#families.length < HUES) this.#families.push(family);
    return this.#families.includes(family) ? this.#families.indexOf(family) : "other";
  }
}
