/**
 * Shows on a hunt's page whether its last runs still did something new. `discoveries` lists the runs that showed
 * behaviour that no earlier run had, each with the number of such behaviours.
 */
import { countOf, formatCount } from "../../explain/index.ts";
import type { HuntResult } from "../../app/hunt/result.ts";
import { markup, type Content } from "./page-html.ts";

/** With fewer runs, a quiet end means nothing. */
const MIN_RUNS = 10;
/** The end of a hunt is this share of its runs. */
const END_SHARE = 0.25;
const CHART = { left: 50, right: 620, top: 14, bottom: 130 };

export function progressSentence({ runs, discoveries = [] }: HuntResult): string {
  const last = discoveries.at(-1)?.run ?? 0;
  if (runs < MIN_RUNS) {
    return `With only ${countOf(runs, "run")}, it is too early to tell whether more would find anything.`;
  }
  const text = `The last new behaviour was in run ${formatCount(last)} of ${formatCount(runs)}`;
  return last > (1 - END_SHARE) * runs
    ? `${text}, so a longer hunt may find more.`
    : `${text}. More runs try other timings, but a change to the test is more likely to reach new behaviour.`;
}

/** A step chart of the behaviours seen so far, by run. Nothing if there is too little to plot. */
export function progressChart({ runs, discoveries = [] }: HuntResult): Content {
  const total = discoveries.reduce((sum, { count }) => sum + count, 0);
  if (total === 0 || runs < 2) return undefined;
  const { left, right, top, bottom } = CHART;
  const steps = discoveries.map(({ run, count }, at) => {
    const x = left + ((right - left) * (run - 1)) / (runs - 1);
    const rise = (((top - bottom) * count) / total).toFixed(2);
    // SVG path commands: across to the run, and then up. The first run only moves the start, so it has no line on
    // the axis.
    return at === 0 && run === 1 ? `m0 ${rise}` : `H${x.toFixed(1)}v${rise}`;
  });
  return markup`<svg viewBox="0 0 640 155" role="img" aria-label="${`${total} behaviours in ${runs} runs`}">
<path class="axis" d="M${left} ${top}V${bottom}H${right}"/><path d="M${left} ${bottom}${steps}H${right}"/>
<text x="${left - 6}" y="${top + 4}" text-anchor="end">${formatCount(total)}</text>
<text x="${left - 6}" y="${bottom}" text-anchor="end">0</text><text x="${left}" y="150">run 1</text>
<text x="${right}" y="150" text-anchor="end">run ${formatCount(runs)}</text></svg>`;
}
