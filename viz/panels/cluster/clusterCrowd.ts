/** Draws a large cluster: a small mark for each node, and one SVG path for all marks that look the same. */
import { addTo } from "../../../sim/data/maps.ts";
import { s, setAttribute } from "../../dom.ts";
import type { Copy } from "../../drawing/data.ts";
import type { Point } from "../../model/layout/cluster.ts";
import { termToken } from "../../model/layout/palette.ts";
import type { NodeStatus } from "../../model/narrative/story.ts";

export interface CrowdLook {
  readonly status: NodeStatus;
  readonly role: string;
  readonly term: number;
  /** Whether the node has a fault that the picture does not otherwise show. */
  readonly isStruck: boolean;
  /** The state of the node's copy of the drawn key, if the protocol has replicas. */
  readonly copy: Copy["state"] | undefined;
}

export class Crowd {
  readonly element = s("g", {
    class: "crowd",
    tabindex: 0,
    role: "group",
    "aria-label": "Nodes. Use the up and down arrow keys to select one",
  });
  readonly #paths = new Map<string, SVGPathElement>();
  readonly #marked = s("path", { class: "crowd-marked" });
  #places: readonly Point[] = [];
  #kinds: readonly string[] = [];
  #selected: number | undefined;

  constructor(select: (node: number) => void) {
    this.element.append(this.#marked);
    this.element.addEventListener("keydown", (event: KeyboardEvent) => {
      if (event.key !== "ArrowDown" && event.key !== "ArrowUp") return;
      const by = event.key === "ArrowDown" ? 1 : -1;
      event.preventDefault();
      event.stopPropagation();
      const count = this.#places.length;
      select(this.#selected === undefined ? 0 : (this.#selected + by + count) % count);
    });
  }

  /** `places` has each node's position. The selected node and the node of the current event get a ring. */
  draw(
    places: readonly Point[],
    radius: number,
    looks: readonly CrowdLook[],
    selected: number | undefined,
    current: number,
  ): void {
    this.#selected = selected;
    const marked = [selected, current].flatMap((node) => {
      if (node === undefined || node >= looks.length) return [];
      return places[node] === undefined ? [] : [circle(places[node], radius + 3)];
    });
    setAttribute(this.#marked, "d", marked.join(""));

    // A "kind" is a mark's CSS classes and, after the last space, its colour variable. `#pathOf` splits them again.
    const kinds = looks.map(
      ({ status, role, term, copy, isStruck }) =>
        `is-${status}${isStruck ? " is-struck" : ""} role-${role.replace(/\s/g, "-")} copy-${copy ?? ""} ${termToken(term)}`,
    );
    if (places === this.#places && kinds.every((kind, node) => kind === this.#kinds[node])) return;
    this.#places = places;
    this.#kinds = kinds;

    const shapes = new Map<string, string[]>();
    kinds.forEach((kind, node) => {
      addTo(shapes, kind, circle(places[node] as Point, looks[node]?.role === "leader" ? radius + 1.5 : radius));
    });
    for (const [kind, path] of this.#paths) if (!shapes.has(kind)) setAttribute(path, "d", "");
    for (const [kind, d] of shapes) setAttribute(this.#pathOf(kind), "d", d.join(""));
  }

  #pathOf(kind: string): SVGPathElement {
    const known = this.#paths.get(kind);
    if (known !== undefined) return known;
    const at = kind.lastIndexOf(" ");
    const path = s("path", { class: `crowd-marks ${kind.slice(0, at)}`, style: `--term: var(${kind.slice(at + 1)})` });
    this.#paths.set(kind, path);
    this.element.prepend(path);
    return path;
  }
}

function circle({ x, y }: Point, radius: number): string {
  const r = radius.toFixed(1);
  return `M${(x - radius).toFixed(1)} ${y.toFixed(1)}a${r} ${r} 0 1 0 ${(2 * radius).toFixed(1)} 0a${r} ${r} 0 1 0 ${(-2 * radius).toFixed(1)} 0z`;
}
