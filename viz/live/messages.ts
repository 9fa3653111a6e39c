/**
 * The messages in flight, as buttons that travel from sender to receiver, and their legend. A "family" is a type of
 * request with its replies, which share a colour. The "terrain" is what the messages' routes must go around.
 */
import { getOrAdd } from "../../sim/data/maps.ts";
import { h, setAttribute } from "../dom.ts";
import { familyOf } from "../model/layout/palette.ts";
import type { Point } from "./layout.ts";
import { placedAt } from "./node.ts";
import { renderIfChanged } from "./render.ts";
import { pointOn, routeOf, type Terrain } from "./route.ts";
import type { MessageView, SideView } from "./wire.ts";
import { MessageMark, type MessageLook } from "../cluster/message.ts";

const HUES = 7;

const legendItem = (text: string, look: Partial<MessageLook>): HTMLElement =>
  h("span", {}, new MessageMark().draw({ color: "--ink-3", isReply: false, ...look }).asIcon(), text);

export class Messages {
  readonly element = h("div", { class: "live-messages" });
  readonly legend = h("div", { class: "live-legend" });
  readonly #buttons = new Map<number, { button: HTMLElement; dot: MessageMark }>();
  /** In order of first appearance, so that each keeps its colour. */
  readonly #families: string[] = [];
  /** Which of "granted" and "denied" have appeared so far, for the legend. */
  readonly #marks = new Set<string>();
  /** By sender and receiver, on `#terrain`. */
  readonly #routes = new Map<string, readonly Point[]>();
  #terrain: Terrain | undefined;
  readonly #create: (id: number) => HTMLElement;

  constructor(create: (id: number) => HTMLElement) {
    this.#create = create;
  }

  /** Adds, moves and removes buttons to match a frame. `places` has each node's and client's position, by name. */
  show({ messages, clients, nodes }: SideView, places: ReadonlyMap<string, Point>, terrain: Terrain): void {
    if (terrain !== this.#terrain) this.#routes.clear();
    this.#terrain = terrain;
    const inFlight = new Set(messages.map(({ id }) => id));
    for (const [id, { button }] of this.#buttons) {
      if (inFlight.has(id)) continue;
      this.#buttons.delete(id);
      button.remove();
    }

    for (const sent of messages) {
      const from = places.get(sent.from);
      const to = places.get(sent.to);
      if (from === undefined || to === undefined) continue;

      const { button, dot } = this.#buttons.get(sent.id) ?? this.#add(sent.id);
      const involvesClient =
        sent.message === "reply" || clients.some(({ name }) => name === sent.from || name === sent.to);
      const hue = involvesClient ? "client" : this.#hueOf(sent);
      // A family is named after its request, so a message with another name is a reply.
      const isReply = sent.message === "reply" || !familyOf(sent.message).endsWith(sent.message.split("/").at(-1)!);
      const vote = sent.grants ? "granted" : "denied";
      const mark = sent.grants === undefined ? undefined : vote;
      if (mark !== undefined) this.#marks.add(mark);
      setAttribute(button, "aria-label", `${sent.message} from ${sent.from} to ${sent.to}${mark ? `, ${mark}` : ""}`);

      const link = `${sent.from} ${sent.to}`;
      const route = getOrAdd(this.#routes, link, () => routeOf(from, to, terrain));
      dot.draw({
        color: `--message-${hue}`,
        isReply,
        grants: sent.grants,
        heading: { x: to.x - from.x, y: to.y - from.y },
      });
      setAttribute(button, "style", placedAt(pointOn(route, sent.progress)));
    }

    const timers = [...new Set(nodes.flatMap((node) => node.timers[0]?.name ?? []))].toSorted().slice(0, 2);
    renderIfChanged(this.legend, [this.#families, timers, this.#marks.size], () => [
      timers.length > 0 && h("span", { class: "is-timer" }, `${timers.join(" or ")} timer`),
      ...this.#families.map((family, at) => legendItem(family, { color: `--message-${at}` })),
      legendItem("reply", { isReply: true }),
      ...[...this.#marks].map((mark) => legendItem(mark, { grants: mark === "granted" })),
    ]);
  }

  #add(id: number) {
    const made = { button: this.element.appendChild(this.#create(id)), dot: new MessageMark() };
    made.button.className = "live-message";
    made.button.append(made.dot.asIcon());
    this.#buttons.set(id, made);
    return made;
  }

  #hueOf({ message }: MessageView): number | "other" {
    const family = familyOf(message);
    if (!this.#families.includes(family) && this.#families.length < HUES) this.#families.push(family);
    return this.#families.includes(family) ? this.#families.indexOf(family) : "other";
  }
}
