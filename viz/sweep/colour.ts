/** Which colour a curve has: a hue of its own while there are few, a place on a ramp where there are many. */
import { CELL_STYLES } from "../../sim/explain/over-time/styles.ts";

/** Below this share of the ramp a line cannot be told from the page. */
const PALEST_LINE = 0.35;

export function curveColour(at: number, count: number): string {
  if (count <= CELL_STYLES.length) return `var(--${CELL_STYLES[at]!.colour})`;
  return rampColour(PALEST_LINE + (1 - PALEST_LINE) * (at / (count - 1)));
}

/** From 0 to 1: from the page's own colour to the accent, and on to a warm one. */
export function rampColour(share: number): string {
  const percent = (value: number): string => `${Math.round(value * 100)}%`;
  if (share <= 0.5) return `color-mix(in oklab, var(--accent) ${percent(0.12 + share * 1.76)}, var(--panel))`;
  return `color-mix(in oklab, var(--fault) ${percent((share - 0.5) * 2)}, var(--accent))`;
}
