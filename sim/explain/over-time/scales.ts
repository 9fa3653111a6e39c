/** The figure's axes. A scale maps a value to a share of its axis, from 0 to 1. */
import { roundStep } from "../../metrics/over-time.ts";
import type { Span } from "../../metrics/window.ts";
import { formatDuration } from "../../text/units.ts";

export interface Scale {
  shareOf(value: number): number;
  readonly ticks: readonly number[];
  format(value: number): string;
}

/** A share that is neither none nor all must not be rounded to either. */
function formatShare(share: number): string {
  const percent = Math.round(100 * share);
  if (percent === 0 && share > 0) return "<1%";
  if (percent === 100 && share < 1) return ">99%";
  return `${percent}%`;
}

export const SHARE_SCALE: Scale = { shareOf: (share) => share, ticks: [0, 0.5, 1], format: formatShare };

/**
 * Logarithmic. It always has a power of ten below its values, or one above them, so it has two ticks. A band
 * that goes beyond it is clipped.
 */
export function latencyScale(valuesUs: readonly number[]): Scale {
  const exponents = valuesUs.map((us) => Math.log10(Math.max(1, us)));
  const lowest = Math.floor(exponents.reduce((a, b) => Math.min(a, b)));
  const highest = exponents.reduce((a, b) => Math.max(a, b), lowest + 1) + 0.1;

  const ticks: number[] = [];
  for (let exponent = lowest; exponent <= highest; exponent += 1) ticks.push(10 ** exponent);
  return {
    shareOf: (us) => Math.min(1, Math.max(0, (Math.log10(Math.max(1, us)) - lowest) / (highest - lowest))),
    ticks,
    format: (us) => formatDuration(Math.round(1000 * Number(us.toPrecision(2)))),
  };
}

const MAX_TIME_TICKS = 10;

/** Its ticks are in seconds. */
export function timeScale({ fromNs, untilNs }: Span): Scale {
  const stepNs = roundStep(Math.max(1, (untilNs - fromNs) / MAX_TIME_TICKS));
  const ticks: number[] = [];
  for (let step = Math.ceil(fromNs / stepNs); step * stepNs <= untilNs; step += 1) ticks.push(step * stepNs);
  return {
    shareOf: (ns) => Math.min(1, Math.max(0, (ns - fromNs) / (untilNs - fromNs))),
    ticks,
    format: (ns) => String(ns / 1e9).replace("-", "−"),
  };
}
