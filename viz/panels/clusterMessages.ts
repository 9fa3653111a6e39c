/** Messages on their way through the cluster's picture, each where it is at this very moment. */
import { s, setAttribute } from "../dom.ts";
import { alongWay, type Point } from "../model/layout/cluster.ts";
import type { Flight } from "../model/run.ts";
import { bundlesOf } from "../model/layout/bundles.ts";
import type { View } from "../view.ts";
import type { Places } from "./cluster.ts";
import { BundleLines } from "./cluster/clusterBundles.ts";
import { Grants } from "../step/grants.ts";
import { openStep } from "../step/replay.ts";
import { xy, type LabelSpace } from "../../sim/explain/figure/shapes.ts";
import { labelNear } from "../cluster/labels.ts";
import { MessageMark } from "../cluster/message.ts";

/** More than these are not told apart: then they are bundled, as far as so many can be counted in a frame. */
const DOTS_UP_TO = 140;
const COUNTED_UP_TO = 5000;
/** How much of its way a message that gets lost still goes. */
const LOST_AT = 0.55;

export class MessageDots {
  /** Drawn below the nodes. */
  readonly under = s("g", { class: "messages" });
  /** The current event's message, drawn above them, with its name. */
  readonly over = s("g", { class: "message-now" });
  readonly #view: View;
  readonly #pool: MessageMark[] = [];
  readonly #bundles = new BundleLines();
  readonly counts = this.#bundles.numbers;
  /** How many are on their way, where they are bundled; else 0. */
  bundled = 0;
  readonly #nowPath = s("path", { class: "now-path" });
  readonly #grants: Grants;
  #places: Places | undefined;
  /** By dot, the event that sent its message. */
  #sends: readonly number[] = [];

  constructor(view: View) {
    this.#grants = new Grants(view.link, () => this.update(this.#places!));
    this.#view = view;
    this.under.append(this.#bundles.element);
  }

  update(places: Places): void {
    const { run, session } = this.#view;
    const isHidden = showsMechanism(this.#view);
    const { flights: few, total } = run.inFlight(session.event, session.timeNs, DOTS_UP_TO);
    this.bundled = total > DOTS_UP_TO && !isHidden ? total : 0;
    const flights = this.bundled > 0 || isHidden ? [] : few;
    this.#places = places;
    this.#sends = flights.map(({ flight }) => run.flights.start[flight]!);
    if (!session.playing) this.#grants.want(this.#sends);
    const ways = this.bundled > 0 ? run.inFlight(session.event, session.timeNs, COUNTED_UP_TO).flights : [];
    this.#bundles.draw(bundlesOf(ways, places.of, run.nodes.length), places, ({ type, from, to }) => this.#view.palette.styleOf(type, from, to).color);
    flights.forEach((flight, at) => this.#place(this.#dot(at), flight, places));
    for (let at = flights.length; at < this.#pool.length; at += 1) setAttribute(this.#pool[at]!.group, "visibility", "hidden");
  }

  #dot(at: number): MessageMark {
    const known = this.#pool[at];
    if (known !== undefined) return known;
    const made = new MessageMark();
    made.group.append(s("circle", { class: "target", r: 10, click: () => void openStep(this.#view, this.#sends[at]!) }));
    this.under.append(made.group);
    this.#pool.push(made);
    return made;
  }

  #place(mark: MessageMark, flight: Flight, places: Places): void {
    const style = this.#view.palette.styleOf(flight.type, flight.from, flight.to);
    const [from, to] = edges(places, flight.from, flight.to, this.#view.run.nodes.length);
    const progress = flight.lost ? Math.min(flight.progress, 1) * LOST_AT : flight.progress;
    const at = alongWay(from, to, progress);
    const grants = this.#grants.of(this.#view.run.flights.start[flight.flight]!);
    mark.draw({ ...style, isLost: flight.lost, grants, heading: { x: to.x - from.x, y: to.y - from.y } });
    setAttribute(mark.group, "visibility", "visible");
    setAttribute(mark.group, "transform", `translate(${xy(at)})`);
  }

  /** The way of the message that the current event is about. */
  drawNow(places: Places, space: LabelSpace): void {
    const { run, session } = this.#view;
    const kind = run.kindOf(session.event);
    const isLeaving = kind === "send" || kind === "duplicate" || kind === "corrupt" || kind === "wait";
    const isMessage = isLeaving || kind === "deliver" || kind === "drop" || kind === "arrive";
    const isIncidental = session.currentStep >= 0 || session.timeNs > run.timeOf(session.event);
    const isShown = isMessage && !(isIncidental && this.#view.isCalm) && !session.playing && !showsMechanism(this.#view);
    setAttribute(this.over, "visibility", isShown ? "visible" : "hidden");
    if (!isShown) return;
    const [node, peer] = [run.nodeOf(session.event), run.peerOf(session.event)];
    const [a, b] = isLeaving ? [node, peer] : [peer, node];
    if (places.of[a] === undefined || places.of[b] === undefined) return;
    const [from, to] = edges(places, a, b, run.nodes.length);
    const style = this.#view.palette.styleOf(run.nameOf(session.event), a, b);
    const bend = alongWay(from, to, 0.5, 0.18);
    const lost = (reason: string): string => ` lost: ${reason === "cut" ? "partitioned" : reason}`;
    const label = `${run.nameOf(session.event)}${kind === "drop" ? lost(run.reasonOf(session.event)) : (afterName[kind] ?? "")}`;
    setAttribute(this.over, "class", `message-now is-${kind}`);
    setAttribute(this.over, "style", `--color: var(${style.color})`);
    const control = { x: 2 * bend.x - (from.x + to.x) / 2, y: 2 * bend.y - (from.y + to.y) / 2 };
    setAttribute(this.#nowPath, "d", `M${from.x.toFixed(1)} ${from.y.toFixed(1)}Q${control.x.toFixed(1)} ${control.y.toFixed(1)} ${to.x.toFixed(1)} ${to.y.toFixed(1)}`);
    this.over.replaceChildren(this.#nowPath, ...labelNear(label, bend, space, "now-text"));
  }
}

const afterName: { readonly [kind: string]: string } = { corrupt: " corrupted", arrive: " queued", wait: " queued on the link" };

/** The selection's messages replace all others, unless the reader has asked for those. */
export const showsMechanism = ({ session, isCalm }: View): boolean => isCalm === true && session.folded !== undefined;

/** From rim to rim. */
function edges(places: Places, a: number, b: number, nodes: number): [Point, Point] {
  const [from, to] = [places.of[a] as Point, places.of[b] as Point];
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const rim = (endpoint: number): number => (endpoint < nodes ? places.nodeRadius + 4 : 14);
  const along = (point: Point, by: number): Point => ({ x: point.x + ((to.x - from.x) / length) * by, y: point.y + ((to.y - from.y) / length) * by });
  return [along(from, rim(a)), along(to, -rim(b))];
}
