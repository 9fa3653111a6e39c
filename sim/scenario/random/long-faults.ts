/** When long faults are active, for `random.length`. Spans are whole milliseconds. */
import { NS_PER_MS } from "../../kernel/time.ts";
import type { Dice } from "./dice.ts";
import type { Span } from "./schedule.ts";

/** More periods would only repeat what other seeds try. */
const MOST_PERIODS = 20;

/** A fault-free gap comes before each period. The first period is shortened if it does not fit. */
export function longPeriods([from, until]: Span, lengthNs: readonly [number, number], dice: Dice): Span[] {
  const [least, most] = lengthNs.map((ns) => Math.max(1, Math.ceil(ns / NS_PER_MS))) as [number, number];
  const periods: Span[] = [];
  for (let free = from; periods.length < MOST_PERIODS && until - free >= (periods.length === 0 ? 1 : 2 * least);) {
    const room = until - free;
    const lasts = lengthWithin(Math.min(least, room), Math.min(most, room), dice);
    const at = free + Math.min(room - lasts, dice.whole(least, 2 * least));
    periods.push([at, at + lasts]);
    // Alerts on recent errors need time to resolve, or they would cover the next outage too.
    free = at + 2 * lasts;
  }
  return periods;
}

/** Each doubling is less likely than the one before, because rules miss short outages more often than long ones. */
function lengthWithin(least: number, most: number, dice: Dice): number {
  const starts = [least];
  while (2 * starts.at(-1)! < most) starts.push(2 * starts.at(-1)!);
  const start = Math.min(dice.pick(starts), dice.pick(starts));
  return dice.whole(start, Math.min(most, 2 * start));
}
