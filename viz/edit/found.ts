/**
 * Lists a hunt's failures by violated check. The list only grows as runs end, so that it does not move under the user.
 */
import { countOf, formatCount } from "../../sim/text/units.ts";
import { h, setText } from "../dom.ts";
import type { Kind } from "./hunt.ts";

/** The maximum number of seeds listed for each kind of failure. The rest are counted. */
const MOST_SEEDS = 60;

/** The elements of one kind of failure. `known` has the seeds that have a button, and `more` counts the rest. */
interface KindSection {
  readonly element: HTMLElement;
  readonly count: HTMLElement;
  readonly seeds: HTMLElement;
  readonly more: HTMLElement;
  readonly known: Set<number>;
}

export class Found {
  readonly element = h("div", { class: "hunt-found" });
  readonly #open: (seed: number) => void;
  readonly #shown = new Map<string, KindSection>();

  constructor(open: (seed: number) => void) {
    this.#open = open;
  }

  clear(): void {
    this.#shown.clear();
    this.element.replaceChildren();
  }

  /** Adds the kinds and seeds that are new since the last call. Seeds stay in numerical order. */
  show(kinds: readonly Kind[]): void {
    for (const kind of kinds) {
      const { count, seeds, more, known } = this.#shown.get(kind.key) ?? this.#add(kind);
      setText(count, ` ${countOf(kind.seeds.length, "seed")}`);
      for (const seed of kind.seeds.filter((candidate) => !known.has(candidate)).slice(0, MOST_SEEDS - known.size)) {
        known.add(seed);
        const next = [...seeds.children].find(({ textContent }) => Number(textContent) > seed);
        seeds.insertBefore(
          h(
            "button",
            {
              type: "button",
              class: "seed-button",
              "aria-label": `Replay seed ${seed}`,
              click: () => this.#open(seed),
            },
            String(seed),
          ),
          next ?? null,
        );
      }
      const left = kind.seeds.length - known.size;
      setText(more, left === 0 ? "" : `and ${formatCount(left)} more`);
    }
  }

  #add({ key, name, message }: Kind): KindSection {
    const count = h("span");
    const seeds = h("div", { class: "hunt-seeds" });
    const more = h("p");
    const shown = {
      element: h("section", { class: "hunt-kind" }, h("h4", {}, name, count), h("p", {}, message), seeds, more),
      count,
      seeds,
      more,
      known: new Set<number>(),
    };
    this.#shown.set(key, shown);
    this.element.append(shown.element);
    return shown;
  }
}
