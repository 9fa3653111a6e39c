/**
 * One node on the live stage: a button with a ring for its timer, its client's label above, and its role and value
 * below. The disc and the labels below it are the replay's `NodeMark`.
 */
import { h, s, setAttribute, setText } from "../dom.ts";
import { isLeading } from "../model/layout/roles.ts";
import { MeasuredFootprint } from "./footprint.ts";
import type { Point } from "./layout.ts";
import type { ClientView, NodeView } from "./wire.ts";
import { roleName, termName } from "../../sim/explain/names.ts";
import type { Caption } from "../displays/display.ts";
import { discNames, shortNames } from "../cluster/names.ts";
import type { StateHeader } from "../view.ts";
import type { LiveState } from "./stateWire.ts";
import { NodeMark } from "../cluster/node.ts";
import { textLine, type Line } from "../drawing/figure.ts";
import { NAME_SIZE, shortened } from "../panels/cluster/clusterWords.ts";
import { fitted, linesOf } from "../../sim/explain/figure/canvas.ts";

/** How far above a node its client is, at zoom 1. */
export const CLIENT_OFFSET = 42;
export const DISC_RADIUS = 21;
/** A longer label takes two lines. */
const LABEL_WIDTH = 130;

export const placedAt = ({ x, y }: Point): string => `translate:${x.toFixed(1)}px ${y.toFixed(1)}px`;

type OnClient = (name: string, anchor: Element) => void;

export class ClientLabel {
  readonly element: HTMLElement;
  #name = "";

  constructor(onClick: OnClient) {
    const click = (): void => onClick(this.#name, this.element);
    this.element = h("button", {
      type: "button",
      class: "live-client",
      hidden: true,
      "aria-haspopup": "dialog",
      click,
    });
  }

  show(client: ClientView | undefined): void {
    const { name = "", status = "up", latest } = client ?? {};
    let outcome = latest?.text;
    if (status !== "up") outcome = status === "down" ? "crashed" : status;

    this.#name = name;
    this.element.hidden = client === undefined;
    // Disable the label of a client that belongs to a node and has no separate status. The node's menu offers all its
    // actions, and a message behind the label must stay clickable.
    this.element.toggleAttribute("disabled", client?.status === undefined && client?.slot !== undefined);
    setAttribute(this.element, "class", `live-client is-${status === "up" ? (latest?.state ?? "idle") : status}`);
    setText(this.element, [name, outcome].filter(Boolean).join(" "));
    setAttribute(this.element, "title", outcome);
  }
}

/** The text below a node's disc: why it is down, or the protocol's own caption, or else its role and term. */
function roleText({ status, role, term }: NodeView, index: number, { story, spans, captions }: LiveState): string {
  if (status === "down") return spans[index]!.away ?? "crashed";
  const usual = [
    status === "paused" ? status : roleName(role, story.header),
    term >= 0 && `${termName(story.header)} ${term}`,
  ];
  return (status === "up" ? captions[index]!.role : undefined) ?? usual.filter(Boolean).join(" · ");
}

/** Wraps each text into at most two lines. The role's first line is the node's label, and the rest are its figure. */
function labelsOf([role, note, value]: readonly [string, string, string], isStale: boolean) {
  const wrapped = (text: string): string[] => {
    const [first = "", ...rest] = linesOf(text, LABEL_WIDTH);
    return [first, fitted(rest.join(" "), LABEL_WIDTH)].filter(Boolean);
  };
  const [first = "", ...rest] = wrapped(role);
  const values = wrapped(value).map((line) => textLine(line, isStale ? "is-value is-stale" : "is-value"));
  return { role: first, figure: [...[...rest, ...wrapped(note)].map((line) => textLine(line)), ...values] };
}

export class NodeFigure {
  readonly element: HTMLElement;
  readonly footprint: MeasuredFootprint;
  readonly button = h("button", { type: "button", class: "live-disc", "aria-haspopup": "dialog" });
  readonly #mark: NodeMark;
  readonly #client: ClientLabel;
  readonly #name: string;
  #labels: { readonly key: string; readonly role: string; readonly figure: readonly Line[] } | undefined;

  constructor(name: string, { nodes, clients, drawn }: StateHeader, onClient: OnClient, onGrowth: () => void) {
    const index = nodes.indexOf(name);
    const short = shortNames(nodes)[index]!;
    const inDisc = discNames(nodes, clients, drawn)[index]!;

    this.#mark = new NodeMark(name, inDisc);
    // The name appears below the disc only if the disc abbreviates it.
    this.#name = inDisc === short ? "" : shortened(short, LABEL_WIDTH, NAME_SIZE, 650);
    this.#client = new ClientLabel(onClient);
    this.footprint = new MeasuredFootprint(this.#client.element, onGrowth);
    this.element = h(
      "div",
      // The labels may be measured before the first `show`.
      { class: "live-node" },
      s("svg", { class: "live-figure", viewBox: "-30 -30 60 60" }, this.#mark.group),
      this.button,
      this.#client.element,
    );
  }

  show(node: NodeView, client: ClientView | undefined, at: Point, state: LiveState): void {
    const { name, status, role, term, value } = node;
    const [timer] = node.timers;
    const index = state.story.header.nodes.indexOf(name);
    const caption: Caption = status === "down" ? { isLeading: false } : state.captions[index]!;
    const votes = status === "down" ? undefined : state.shown.votes?.[index];
    const label = roleText(node, index, state);
    const isFilled = caption.isLeading ?? isLeading(role);

    const texts = [
      // The role is omitted if the node's name already starts with it.
      `${name}-`.startsWith(`${label}-`) ? "" : label,
      votes?.text || (caption.note ?? ""),
      node.isStale ? `${value} · stale` : value,
    ] as const;
    const key = texts.join("\n");
    const isNew = key !== this.#labels?.key;
    if (isNew) this.#labels = { key, ...labelsOf(texts, node.isStale) };
    // The caption decides whether the disc is filled like a leader's, and may overrule the role.
    let discRole = isLeading(role) ? "" : role;
    if (isFilled) discRole = "leader";
    this.#mark.draw({
      ...this.#labels!,
      name: this.#name,
      progress: "",
      place: { x: 0, y: 0 },
      radius: DISC_RADIUS,
      nameSize: 13,
      span: { ...state.spans[index]!, status, term, role: discRole },
      hue: term < 0 || state.spans[index]!.part !== undefined ? "--accent" : undefined,
      votes: votes?.granted ?? [],
      timerLeft: timer === undefined ? 0 : Math.min(1, timer.leftNs / Math.max(1, timer.lengthNs)),
    });

    setAttribute(this.element, "style", placedAt(at));
    setAttribute(this.button, "aria-label", [name, label].filter(Boolean).join(", "));
    setAttribute(this.button, "title", timer && `The ring shows its ${timer.name} timer`);
    // The mark's second rectangle is that of its labels.
    if (isNew) this.footprint.fitCaption(this.#mark.footprint[1]);
    this.#client.show(client);
  }
}
