/**
 * Measures a node's "footprint": the boxes that its disc and its labels occupy, relative to its centre. The labels are
 * the client's above the disc and the caption below it. Their size depends on the protocol's words and on the font.
 */
import { DISC, type Box, type Footprint, type Size } from "./boxes.ts";
import type { Rectangle } from "../../sim/explain/figure/shapes.ts";

/** Keeps the labels of neighbours apart. */
const PADDING = 2;
/** As in stage.css. */
const CAPTION_TOP = 29;
const CLIENT_BOTTOM = -33;

const PLACES = {
  caption: ({ height }: Size) => ({ x: 0, y: CAPTION_TOP + height / 2 }),
  client: ({ height }: Size) => ({ x: 0, y: CLIENT_BOTTOM - height / 2 }),
};
type Label = keyof typeof PLACES;

/** A label starts with room for its usual text, such as a role and a value. */
const USUAL: { readonly [Each in Label]: Size } = {
  caption: { width: 104, height: 28 },
  client: { width: 90, height: 17 },
};

/** It only grows, so that nodes do not move back and forth as their labels change. */
export class MeasuredFootprint {
  boxes: Footprint = [DISC];
  readonly #sizes = new Map<Label, Size>();
  readonly #observer: ResizeObserver;

  readonly #onGrowth: () => void;

  constructor(client: Element, onGrowth: () => void) {
    this.#onGrowth = onGrowth;
    this.#observer = new ResizeObserver(([entry]) => {
      const { inlineSize: width, blockSize: height } = entry!.borderBoxSize[0]!;
      if (this.#grow("client", { width, height })) onGrowth();
    });
    this.#observer.observe(client);
  }

  fitCaption(box: Rectangle | undefined): void {
    if (box && this.#grow("caption", { width: box.right - box.left, height: box.bottom - box.top })) {
      queueMicrotask(this.#onGrowth);
    }
  }

  close(): void {
    this.#observer.disconnect();
  }

  /** Enlarges a label's box to cover this size. Returns whether the footprint changed. */
  #grow(label: Label, { width, height }: Size): boolean {
    const known = this.#sizes.get(label);
    const fits = known !== undefined && width <= known.width && height <= known.height;
    if (width === 0 || fits) return false;
    const least = known ?? USUAL[label];
    this.#sizes.set(label, { width: Math.max(least.width, width), height: Math.max(least.height, height) });
    this.boxes = [DISC, ...[...this.#sizes].map(([name, size]) => padded(name, size))];
    return true;
  }
}

const padded = (label: Label, size: Size): Box => ({
  ...PLACES[label](size),
  width: size.width + 2 * PADDING,
  height: size.height + PADDING,
});
