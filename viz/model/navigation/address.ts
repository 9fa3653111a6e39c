/** The moment, the selection and the view, as the part of the address after `#`: a link to it opens the same view. */
import type { Bookmark } from "../../find/bookmarks.ts";
import { axisKinds, type AxisKind } from "../layout/axis.ts";

export interface Address {
  /** The current event. */
  readonly event?: number | undefined;
  /** Virtual time in nanoseconds, where it lies between this event and the next. */
  readonly timeNs?: number | undefined;
  /** The name of the selected node. */
  readonly selected?: string | undefined;
  /** The id of the selected operation. */
  readonly operation?: number | undefined;
  /** The number of the step whose messages are drawn, from 1. */
  readonly step?: number | undefined;
  /** The window of the timeline, in positions of its axis. */
  readonly window?: readonly [from: number, to: number] | undefined;
  readonly axis?: AxisKind | undefined;
  /** The open tab of the state panel. */
  readonly tab?: string | undefined;
  /** The tab below the heading, if the reader chose one: `state`, `event`, `source` or `operations`. */
  readonly pane?: string | undefined;
  /** The key that the reader chose to see on each replica. */
  readonly key?: string | undefined;
  /** The words by which events are filtered. */
  readonly filter?: string | undefined;
  /** How many events around each match are kept. */
  readonly neighbours?: number | undefined;
  readonly bookmarks?: readonly Bookmark[] | undefined;
  /** Whether the panel with what the clients saw is open. */
  readonly clients?: boolean | undefined;
}

/** Leaves out what is not set. */
export function addressText(address: Address): string {
  const parts = new URLSearchParams();
  if (address.event !== undefined) parts.set("e", String(address.event));
  if (address.timeNs !== undefined) parts.set("t", String(Math.round(address.timeNs)));
  if (address.selected !== undefined) parts.set("sel", address.selected);
  if (address.operation !== undefined) parts.set("op", String(address.operation));
  if (address.step !== undefined) parts.set("step", String(address.step));
  if (address.axis !== undefined && address.axis !== "time") parts.set("axis", address.axis);
  if (address.window !== undefined) parts.set("w", address.window.map(position).join("-"));
  if (address.tab !== undefined) parts.set("tab", address.tab);
  if (address.pane !== undefined) parts.set("pane", address.pane);
  if (address.key !== undefined) parts.set("key", address.key);
  if (address.clients === true) parts.set("clients", "1");
  if (address.filter !== undefined) parts.set("find", address.filter);
  if (address.neighbours !== undefined) parts.set("near", String(address.neighbours));
  for (const { event, note } of address.bookmarks ?? []) parts.append("mark", note === "" ? String(event) : `${event} ${note}`);
  return parts.toString();
}

/** Reads what it understands and leaves the rest unset: links are typed by hand and cut by mail programs. */
export function parseAddress(hash: string): Address {
  const parts = new URLSearchParams(hash.replace(/^#/, ""));
  const axis = axisKinds.find((kind) => kind === parts.get("axis"));
  const window = /^(\d+(?:\.\d+)?)-(\d+(?:\.\d+)?)$/.exec(parts.get("w") ?? "");
  const [from, to] = [Number(window?.[1]), Number(window?.[2])];
  return {
    event: wholeNumber(parts.get("e")),
    timeNs: wholeNumber(parts.get("t")),
    selected: parts.get("sel") || undefined,
    operation: wholeNumber(parts.get("op")),
    step: wholeNumber(parts.get("step")),
    window: to > from ? [from, to] : undefined,
    axis,
    tab: parts.get("tab") || undefined,
    pane: parts.get("pane") || undefined,
    key: parts.get("key") || undefined,
    filter: parts.get("find") || undefined,
    neighbours: wholeNumber(parts.get("near")),
    bookmarks: parts.has("mark") ? parts.getAll("mark").flatMap(bookmarkOf) : undefined,
    clients: parts.get("clients") === "1" || undefined,
  };
}

/** `412`, or `412 and a note`. */
function bookmarkOf(text: string): Bookmark[] {
  const [, number = "", note = ""] = /^(\d+)(?: (.*))?$/s.exec(text) ?? [];
  const event = wholeNumber(number);
  return event === undefined ? [] : [{ event, note }];
}

/** Half an event matters where the axis counts events, half a nanosecond never. */
function position(end: number): string {
  return end < 1e6 ? String(Math.round(end * 100) / 100) : String(Math.round(end));
}

function wholeNumber(text: string | null): number | undefined {
  return text !== null && /^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;
}
