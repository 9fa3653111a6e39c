/** Reports how large a failure's clock error or outage was, and which line of `swarm` bounds it. */
import { formatDuration } from "../../text/units.ts";

export interface TimeNeeds {
  readonly clockErrorNs?: number | undefined;
  readonly outageNs?: number | undefined;
  /** The protocol's `swarm.assumes`. */
  readonly assumes?: { readonly clockError?: string; readonly outage?: string } | undefined;
}

const UNITS = [
  ["d", 86_400e9],
  ["h", 3_600e9],
  ["m", 60e9],
  ["s", 1e9],
  ["ms", 1e6],
] as const;

/** A round bound well below the size, as an example. Only the user knows the real one. */
function exampleBelow(sizeNs: number): string {
  const [unit, unitNs] = UNITS.find(([, lengthNs]) => sizeNs / 2 >= lengthNs) ?? ["us", 1e3];
  return `${Math.floor(sizeNs / 2 / unitNs)}${unit}`;
}

/** The line to copy is by itself, so that it is not wrapped. */
export function timeNeedsLines({ clockErrorNs, outageNs, assumes = {} }: TimeNeeds): string[] {
  const needs = [
    { key: "clockError", noun: "a clock error", sizeNs: clockErrorNs } as const,
    { key: "outage", noun: "an outage", sizeNs: outageNs } as const,
  ].flatMap(({ sizeNs, ...need }) => (sizeNs === undefined ? [] : { ...need, sizeNs }));

  const sizes = needs.map(({ key, noun, sizeNs }) => {
    const bound = assumes[key] === undefined ? "" : ` (\`swarm.assumes\` allows ${assumes[key]})`;
    return `${noun} of ${formatDuration(sizeNs)}${bound}`;
  });
  const found = `This failure has ${sizes.join(" and ")}.`;

  const undeclared = needs.filter(({ key }) => assumes[key] === undefined);
  if (undeclared.length === 0) return [found];

  const examples = Object.fromEntries(undeclared.map(({ key, sizeNs }) => [key, exampleBelow(sizeNs)]));
  const fields = Object.entries({ ...assumes, ...examples }).map(([key, value]) => `${key}: "${value}"`);
  const line = `swarm: { assumes: { ${fields.join(", ")} } }`;
  return [`${found} If the design assumes less, declare its own bound, as in:`, line];
}
