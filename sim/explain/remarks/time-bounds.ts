/** Reports how large a failure's clock error or outage was, and which line of `swarm` bounds it. */
import { formatDuration, formatTime } from "../../text/units.ts";

export interface TimeNeeds {
  readonly clockErrorNs?: number | undefined;
  readonly outageNs?: number | undefined;
  /** Set if each node's outage is within the bound, and they are longer together: from the first start to the last end. */
  readonly overlappingNs?: number | undefined;
  /** The protocol's `swarm.assumes`. */
  readonly assumes?: { readonly clockError?: string; readonly outage?: string } | undefined;
}

/**
 * It suggests no value: only the user knows the real bound, and any smaller one would hide this failure. It suggests no
 * bound on outages at all, because most designs must stay safe during a partition of any length.
 */
export function timeNeedsLines({ clockErrorNs, outageNs, overlappingNs, assumes = {} }: TimeNeeds): string[] {
  const needs = [
    { key: "clockError", noun: "a clock error", sizeNs: clockErrorNs } as const,
    { key: "outage", noun: "an outage", sizeNs: outageNs } as const,
  ].flatMap(({ sizeNs, ...need }) => (sizeNs === undefined ? [] : { ...need, sizeNs }));

  const sizes = needs.map(({ key, noun, sizeNs }) => {
    const bound = assumes[key] === undefined ? "" : ` (\`swarm.assumes\` allows ${assumes[key]})`;
    return `${noun} of ${formatDuration(sizeNs)}${bound}`;
  });
  const sentences = sizes.length === 0 ? [] : [`This failure has ${sizes.join(" and ")}.`];

  if (clockErrorNs !== undefined && assumes.clockError === undefined) {
    sentences.push("If the design assumes a smaller clock error, declare its `clockError` in `swarm.assumes`.");
  }

  const lines = sentences.length === 0 ? [] : [sentences.join(" ")];
  return overlappingNs === undefined ? lines : [...lines, overlapText(overlappingNs, assumes.outage!)];
}

function overlapText(overlappingNs: number, bound: string): string {
  return (
    `This failure needs outages of several nodes that overlap. Each is within ${bound}, and together they last ` +
    `${formatDuration(overlappingNs)}. A timeout needs a margin of ${bound} for each node that can affect it. ` +
    'To assume one outage at a time, add "overlappingOutages" to `swarm.without`.'
  );
}

/** `name` is that of the bound in `swarm.assumes`. */
export function exceededBoundText(
  name: string,
  { boundNs, reachedNs }: { boundNs: number; reachedNs: number },
): string {
  const what = name === "outage" ? "an outage" : "a clock error";
  return `this run has ${what} of ${formatTime(reachedNs)}, and the protocol assumes at most ${formatTime(boundNs)}`;
}
