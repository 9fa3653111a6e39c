/**
 * The figures of all nodes. A figure is the few lines below a node's disc that show its data, in a full or a short
 * form. Each gets the space of the largest so far, so that nodes do not move with every event. Call `update` first,
 * and then read `rooms` and `linesOf`.
 */
import { sumBy } from "../../sim/data/sum.ts";
import type { Run } from "../model/run.ts";
import type { Drawing, LogExtent, NodeDrawn } from "./data.ts";
import { linesOf, WIDEST, type Around, type Line } from "./figure.ts";

export interface Room {
  readonly width: number;
  readonly height: number;
}

/** The reserved width grows in steps of this many pixels. */
const STEP = 8;
/** How many entries are drawn before the first that some node lacks, and the minimum number drawn. */
const BEFORE = 2;
const ENTRIES = 12;

/** A larger cluster has no room for figures. */
const FIGURES_UP_TO = 200;

const NOTHING: Room = { width: 0, height: 0 };

export class Figures implements Around {
  /** The space that full figures need, and that short ones need. */
  rooms: { readonly full: Room; readonly short: Room } = { full: NOTHING, short: NOTHING };
  timeNs = 0;
  readonly #run: Run;
  #drawing: Drawing | undefined;
  /** By log: the range of entries that is drawn. It is the same on all nodes, so that their bars can be compared. */
  #windows = new Map<string, readonly [number, number]>();
  /** Caches each node's full and short figure. */
  #cache: { full?: Line[]; short?: Line[] }[] = [];

  constructor(run: Run) {
    this.#run = run;
  }

  /** Takes the nodes' current data. */
  update(drawing: Drawing | undefined, timeNs: number): void {
    const isSame = drawing === undefined || drawing === this.#drawing;
    if (!isSame) this.#cache = [];
    else if (timeNs !== this.timeNs) {
      // A lease's remaining time changes even between events.
      const hasLeases = this.#drawing?.nodes.some(({ queue }) => queue !== undefined && queue.leased > 0);
      if (hasLeases) this.#cache = [];
    }
    this.timeNs = timeNs;
    if (isSame) return;

    this.#drawing = drawing;
    this.#windows = windowsOf(drawing.nodes);
    if (drawing.nodes.length > FIGURES_UP_TO) return;
    this.rooms = { full: this.#grown(this.rooms.full, false), short: this.#grown(this.rooms.short, true) };
  }

  linesOf(node: number, isShort: boolean): Line[] {
    const drawn = this.#drawing?.nodes[node];
    if (drawn === undefined) return [];
    const made = (this.#cache[node] ??= {});
    return (made[isShort ? "short" : "full"] ??= linesOf(drawn, this, isShort));
  }

  windowOf({ field, name }: LogExtent): readonly [number, number] {
    return this.#windows.get(`${field} ${name}`) ?? [0, ENTRIES];
  }

  /** The name of a lease's holder. A number refers to a client. */
  nameOf(holder: string | number): string {
    return typeof holder === "string" ? holder : (this.#run.endpoints[this.#run.clientOf(holder)] ?? "a client");
  }

  #grown(room: Room, isShort: boolean): Room {
    let { width, height } = room;
    for (let node = 0; node < (this.#drawing?.nodes.length ?? 0); node += 1) {
      const lines = this.linesOf(node, isShort);
      width = Math.max(width, ...lines.map((line) => Math.min(WIDEST, Math.ceil(line.width / STEP) * STEP)));
      height = Math.max(
        height,
        sumBy(lines, (line) => line.height),
      );
    }
    return { width, height };
  }
}

/** The range of each log to draw: its end, starting where the nodes begin to differ. */
function windowsOf(nodes: readonly NodeDrawn[]): Map<string, readonly [number, number]> {
  const windows = new Map<string, readonly [number, number]>();
  for (const { field, name, end, safe = end, readers } of nodes.flatMap(({ logs }) => logs)) {
    const [from, to] = windows.get(`${field} ${name}`) ?? [Infinity, 0];
    windows.set(`${field} ${name}`, [Math.min(from, end, safe, ...readers.map(({ at }) => at)), Math.max(to, end)]);
  }
  for (const [log, [from, to]] of windows) {
    windows.set(log, [Math.max(0, Math.min(from - BEFORE, to - ENTRIES)), Math.max(to, ENTRIES)]);
  }
  return windows;
}
