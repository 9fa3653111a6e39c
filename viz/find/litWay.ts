/**
 * The highlighted ("lit") causal path ("way") from a fault to a failure, and navigation along its steps. `light`
 * requests a path from the worker, and `putOut` removes the highlight.
 */
import type { Broken } from "../../sim/explain/way.ts";
import type { Link } from "../model/link.ts";
import type { WayStep } from "./wire.ts";

export class LitWay {
  /** The steps in order of time. It is empty while no path is highlighted. */
  steps: readonly WayStep[] = [];
  /** A sentence about the failure that the path leads to. */
  to = "";
  /** Why no path is highlighted although one was requested, or the worker's progress. */
  problem: string | undefined;
  readonly #link: Pick<Link, "find">;
  readonly #onChange: () => void;
  #asked = 0;

  constructor(link: Pick<Link, "find">, onChange: () => void) {
    this.#link = link;
    this.#onChange = onChange;
  }

  get isLit(): boolean {
    return this.steps.length > 0;
  }

  /** Highlights the path to a failure, by default the post-mortem's subject. Returns whether there is one. */
  async light(to: Broken | undefined): Promise<boolean> {
    const request = ++this.#asked;
    // The worker reads the run in pieces, and `share` reaches 1 with the last. A newer request or `putOut` ends
    // this one.
    for (;;) {
      const way = await this.#link.find({ ask: "way", to });
      if (request !== this.#asked) return false;
      this.steps = way.steps;
      this.to = way.to ?? "";
      if (way.share < 1) this.problem = `Reading the run: ${Math.floor(100 * way.share)}%`;
      else if (way.steps.length > 0) this.problem = undefined;
      else if (way.to === undefined) this.problem = "This run has no violation or outage to trace";
      else this.problem = `No causal path leads from a fault to this failure: ${way.to}`;
      this.#onChange();
      if (way.share === 1) return this.isLit;
    }
  }

  putOut(): void {
    this.#asked += 1;
    this.steps = [];
    this.problem = undefined;
    this.#onChange();
  }

  /** The index of an event among the steps, or -1. */
  placeOf(event: number): number {
    return this.steps.findIndex((step) => step.event === event);
  }

  /** The next step after an event, or the last one before it, if there is one. */
  from(event: number, by: 1 | -1): WayStep | undefined {
    return by > 0 ? this.steps.find((step) => step.event > event) : this.steps.findLast((step) => step.event < event);
  }
}
