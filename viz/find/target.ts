/** A position in a run, as the user types it: `#4112` is an event, and `7.3s` a time. */

export type Target = { readonly event: number } | { readonly timeNs: number };

const units: { readonly [unit: string]: number } = {
  ns: 1,
  us: 1e3,
  µs: 1e3,
  μs: 1e3,
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
};

/** Parses a position. Returns undefined if the text is neither an event nor a time. */
export function targetOf(text: string): Target | undefined {
  const event = /^#\s*(\d[\d,]*)$/.exec(text.trim())?.[1];
  if (event !== undefined) return { event: Number(event.replaceAll(",", "")) };
  const time = text.trim().replace(/^@\s*/, "");
  if (!/^((\d+(\.\d+)?|\.\d+)\s*(ns|[uµμ]s|ms|s|m|h)\s*)+$/.test(time)) return undefined;
  const parts = [...time.matchAll(/(\d+(?:\.\d+)?|\.\d+)\s*(ns|[uµμ]s|ms|s|m|h)/g)];
  return {
    timeNs: Math.round(
      parts.reduce((sum, [, value, unit]) => sum + Number(value) * (units[unit as string] as number), 0),
    ),
  };
}
