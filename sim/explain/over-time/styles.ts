/** How each cell of a sweep is drawn, in the figure and on the page. */
import type { Colour } from "../figure/canvas.ts";

/** Each cell has a shape as well as a colour, so that the figure can be read in black and white. */
export const CELL_STYLES: readonly { readonly colour: Colour; readonly shape: string }[] = [
  { colour: "term-1", shape: "m-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0z" },
  { colour: "fault", shape: "m-3.2-3.2h6.4v6.4h-6.4z" },
  { colour: "term-2", shape: "m0-4.5l4.5 8h-9z" },
  { colour: "stale", shape: "m0-5l4 5l-4 5l-4-5z" },
  { colour: "ink-2", shape: "m0 4.5l4.5-8h-9z" },
  { colour: "term-5", shape: "m-1.3-4.5h2.6v3.2h3.2v2.6h-3.2v3.2h-2.6v-3.2h-3.2v-2.6h3.2z" },
  { colour: "term-4", shape: "m4.5 0l-8 4.5v-9z" },
  { colour: "term-3", shape: "m-4.5 0l8 4.5v-9z" },
];

/** More curves in one panel cannot be followed. */
export const MAX_SERIES = 6;
