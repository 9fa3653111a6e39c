/** A position in a run, as the user types it: `#4112` is an event, and `7.3s` a time. */
import { parseDuration, QuantityError } from "../../sim/scenario/values/quantities.ts";

export type Target = { readonly event: number } | { readonly timeNs: number };

/** Parses a position. Returns undefined if the text is neither an event nor a time. */
export function targetOf(text: string): Target | undefined {
  const event = /^#\s*(\d[\d,]*)$/.exec(text.trim())?.[1];
  if (event !== undefined) return { event: Number(event.replaceAll(",", "")) };

  // `1h30m` has two parts, and each is a duration as a scenario writes it.
  const time = text.replaceAll(/^\s*@|\s/g, "").replace(/^\./, "0.");
  if (!/^([\d.]+\p{L}+)+$/u.test(time)) return undefined;
  try {
    return { timeNs: time.match(/[\d.]+\p{L}+/gu)!.reduce((sum, part) => sum + parseDuration(part), 0) };
  } catch (error) {
    if (error instanceof QuantityError) return undefined;
    throw error;
  }
}
