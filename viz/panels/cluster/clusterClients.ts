/**
 * The clients in the cluster's picture. Each is a small labelled box (a "chip") on its side of a partition, or else in
 * a row below the nodes. If a row has too many clients, its last chip represents the rest, as `+5`.
 *
 * An endpoint is an index into all nodes followed by all clients. `Places.of` has each endpoint's position.
 */
import { s, setAttribute } from "../../dom.ts";
import { clientSpanAt, isOfWorkload } from "../../model/indexing/clientLanes.ts";
import { firstAbove } from "../../model/indexing/columns.ts";
import type { Point } from "../../model/layout/cluster.ts";
import { textWidth } from "../../theme.ts";
import type { View } from "../../view.ts";
import type { Places } from "../cluster.ts";
import { shortened } from "./clusterWords.ts";
import type { Box } from "../../cluster/ground.ts";
import { rectangleAt, type Rectangle } from "../../../sim/explain/figure/shapes.ts";

/** The most chips in one row. */
const CLIENTS_UP_TO = 12;
/** The distance between the centres of two chips, unless their names need more. */
const MOST_STEP = 64;
/** Between two chips. */
const GAP = 6;
const ROW_HEIGHT = 32;
const ZONE_LABEL_HEIGHT = 12;
const ZONE_LABEL_WIDTH = 58;
/** How many operations back a client's last result is searched for. */
const OPERATIONS_SEARCHED = 500;

export interface ClientRow {
  /** The endpoint of each client. */
  readonly clients: readonly number[];
  /** The side of the partition; undefined for the row below all nodes. */
  readonly group: number | undefined;
  readonly left: number;
  readonly top: number;
  readonly width: number;
}

interface Chip {
  readonly mark: SVGGElement;
  readonly clients: readonly number[];
  readonly group: number | undefined;
  /** Half of its width. */
  readonly half: number;
  readonly isCutOff: boolean;
}

export class ClusterClients {
  readonly element = s("g", { class: "clients" });
  /** The endpoints of the workload's clients, or of a test's own machine. */
  readonly endpoints: readonly number[];
  readonly #view: View;
  /** The extra height below each chip, for its zone. */
  readonly #zoneHeight: number;
  #chips: readonly Chip[] = [];

  constructor(view: View) {
    this.#view = view;
    const { nodes, clients, zones } = view.run.story.header;
    const hasWorkload = clients.some(isOfWorkload);
    this.#zoneHeight = zones === undefined ? 0 : ZONE_LABEL_HEIGHT;

    const { operations, clientLanes } = view.run;
    const active = new Set(clientLanes.map(({ endpoint }) => endpoint));
    operations.start.forEach((_, at) => active.add(view.run.clientOf(at)));
    // If there is a workload, the final readers, the operator and clients that never act get no chip.
    const isShown = (name: string, at: number): boolean =>
      !hasWorkload || (isOfWorkload(name) && active.has(nodes.length + at));
    this.endpoints = clients.flatMap((name, at) => (isShown(name, at) ? [nodes.length + at] : []));
  }

  /** The height of one row. */
  get height(): number {
    return ROW_HEIGHT + this.#zoneHeight;
  }

  /**
   * Makes the chips, and returns each client's position. Call it before the methods below. `cutOff` lists the clients
   * to mark as partitioned. A client without a chip, such as the operator, is at `rest`.
   */
  place(rows: readonly ClientRow[], cutOff: readonly number[], rest: Point): Point[] {
    const { endpoints, nodes, story } = this.#view.run;
    const places = endpoints.map(() => rest);
    this.#chips = rows.flatMap(({ clients, group, left, top, width }) => {
      const halfWidths = clients.slice(0, CLIENTS_UP_TO).map((client) => halfWidthOf(endpoints[client]!));
      const widest = 2 * Math.max(0, ...halfWidths) + GAP;
      const count = Math.min(halfWidths.length, Math.max(1, Math.floor(width / widest)));
      const step = Math.min(Math.max(MOST_STEP, widest), width / count);

      return Array.from({ length: count }, (_, at): Chip => {
        const members = clients.slice(at, at === count - 1 ? undefined : at + 1);
        for (const client of members) {
          places[client] = { x: left + width / 2 + step * (at - (count - 1) / 2), y: top + 18 };
        }
        const name = members.length > 1 ? `+${members.length}` : endpoints[members[0]!]!;
        const zone = members.length > 1 ? "" : (story.header.zones?.[members[0]!] ?? "");
        const mark = clientMark(name, shortened(zone, Math.min(ZONE_LABEL_WIDTH, step - 2), 11));
        const half = Math.max(halfWidthOf(name), zone === "" ? 0 : Math.min(ZONE_LABEL_WIDTH, step) / 2);
        return { mark, clients: members, group, half, isCutOff: members.every((client) => cutOff.includes(client)) };
      });
    });
    this.element.replaceChildren(...this.#chips.map(({ mark }) => mark));
    return places.slice(nodes.length);
  }

  /** Says why the row below the nodes is on neither side of a partition, if there is room for that. */
  explainRow(text: string, { of, width }: Places): void {
    const last = this.#chips.findLast(({ group }) => group === undefined);
    if (last === undefined) return;
    const { x, y } = of[last.clients[0]!]!;
    const left = x + last.half + GAP;
    if (left + textWidth(text, 11) <= width) {
      this.element.append(s("text", { class: "clients-note", x: left, y, dy: "0.35em" }, text));
    }
  }

  /** The rectangle that each chip covers. */
  footprints({ of }: Places): Rectangle[] {
    return this.#chips.map(({ clients, half }) => rectangleAt(of[clients[0]!]!, 2 * half, 22 + 2 * this.#zoneHeight));
  }

  /** The chips on one side of a partition. */
  boxesOf(group: number, { of }: Places): Box[] {
    return this.#chips
      .filter((chip) => chip.group === group)
      .map(({ clients, half }) => {
        const { x, y } = of[clients[0]!]!;
        return { left: x - half - GAP, right: x + half + GAP, top: y, bottom: y + 16 + this.#zoneHeight, name: "" };
      });
  }

  draw(places: Places): void {
    const { run, session } = this.#view;
    const busy = new Set(run.operations.openAt(session.event).map((operation) => run.clientOf(operation)));
    for (const { mark, clients, isCutOff } of this.#chips) {
      const endpoint = clients[0]!;
      const isOne = clients.length === 1;
      const { x, y } = places.of[endpoint]!;
      const lane = run.clientLanes.find((candidate) => candidate.endpoint === endpoint);

      const classes = [
        "client",
        isOne && lane !== undefined && clientSpanAt(lane, session.event)?.status !== "up" && "is-down",
        clients.some((client) => busy.has(client)) && "is-busy",
        clients.includes(run.nodeOf(session.event)) && "is-current",
        isCutOff && "is-cut-off",
        isOne && this.#hasReadStale(endpoint) && "is-stale",
      ];
      setAttribute(mark, "transform", `translate(${x} ${y})`);
      setAttribute(mark, "class", classes.filter(Boolean).join(" "));
    }
  }

  /** Whether the client's last completed operation was a stale read. */
  #hasReadStale(client: number): boolean {
    const { run, session } = this.#view;
    const { staleReads } = run.story;
    const { start, end } = run.operations;
    if (staleReads === undefined) return false;

    // `start` and `end` have each operation's first and last event. `begun` counts those that have started by now.
    const begun = firstAbove(start, session.event);
    for (let at = begun - 1; at >= Math.max(0, begun - OPERATIONS_SEARCHED); at -= 1) {
      if (run.clientOf(at) === client && end[at]! <= session.event) return staleReads.has(end[at]!);
    }
    return false;
  }
}

const halfWidthOf = (name: string): number => Math.max(15, 4 * name.length);

/** A chip, with the client's zone below it if it has one. Unlike a node's name, a client's does not show the zone. */
function clientMark(name: string, zone: string): SVGGElement {
  const half = halfWidthOf(name);
  const mark = s(
    "g",
    { class: "client" },
    s("rect", { x: -half, y: -10, width: 2 * half, height: 20, rx: 5 }),
    s("text", { dy: "0.35em" }, name),
  );
  if (zone !== "") mark.append(s("text", { class: "client-zone", y: 20 }, zone));
  return mark;
}
