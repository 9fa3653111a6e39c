/** Points in time for people: rounded, unless two different times would then look equal. */
import { formatDuration, formatTime } from "./units.ts";

const NS_PER_MS = 1_000_000;
const NS_PER_S = 1_000_000_000;
const NS_PER_MINUTE = 60 * NS_PER_S;
/** From here on, a time is printed in minutes and hours. */
const LONG_NS = 10 * NS_PER_MINUTE;

/** A millisecond, or less where that would leave fewer than three significant digits. */
function usualStep(ns: number): number {
  let step = NS_PER_MS;
  while (step > 1 && Math.abs(ns) < 100 * step) step /= 10;
  return step;
}

const roundTo = (ns: number, step: number): number => Math.sign(ns) * Math.round(Math.abs(ns) / step) * step;

/** The largest step, starting from `step`, at which `ns` rounds differently from all the others. */
function distinctStep(ns: number, others: readonly number[], step: number): number {
  const collides = others.some((other) => other !== ns && roundTo(other, step) === roundTo(ns, step));
  return collides && step > 1 ? distinctStep(ns, others, step / 10) : step;
}

/**
 * A point in time, rounded to the millisecond: `3.390s`, `412ms`, `20s`, `1h30m`. Pass the other times of the same
 * sentence or table as `others`: it gets more digits only if it would look equal to one of them.
 */
export function formatInstant(ns: number, others: readonly number[] = []): string {
  const rounded = roundTo(ns, distinctStep(ns, others, usualStep(ns)));
  if (rounded >= LONG_NS) return inMinutes(rounded, ns);
  const isExactSecond = ns % NS_PER_S === 0;
  if (Math.abs(rounded) < NS_PER_S || isExactSecond) return formatTime(rounded);
  return inSeconds(rounded);
}

/** A point in time with every digit, in the notation of `formatInstant`: `7.301992s`, `480h0m32.890s`. */
export const formatExactInstant = (ns: number): string =>
  ns >= LONG_NS && Number.isSafeInteger(ns) ? inMinutes(ns, ns) : formatTime(ns);

/** Times for a column: with their seconds, all equally wide, and aligned on the decimal point. */
export function formatTimeColumn(times: readonly number[]): string[] {
  const parts = times
    .map((ns) => roundTo(ns, distinctStep(ns, times, NS_PER_MS)))
    .map((ns) => (ns >= LONG_NS ? inMinutes(ns) : inSeconds(ns)).split("."));
  const widest = (side: number): number => Math.max(...parts.map((part) => part[side]?.length ?? 0));
  const [left, right] = [widest(0), widest(1)];
  return parts.map(([whole = "", fraction = ""]) => `${whole.padStart(left)}.${fraction.padEnd(right)}`);
}

/** Times for a list of steps. Hours into a run, they are rounded like durations, unless two would then look equal. */
export function formatStepTimes(times: readonly number[]): string[] {
  const lateTimes = new Set(times.filter((ns) => ns >= 1_000 * NS_PER_S));
  const areDistinct = new Set([...lateTimes].map(formatDuration)).size === lateTimes.size;
  return times.map((ns) => (areDistinct && lateTimes.has(ns) ? formatDuration(ns) : formatInstant(ns)));
}

/** A time with a fixed number of decimals, for a clock or an axis: `5.012345s`, `480h0m3.89s`. It is rounded down. */
export function formatFixedTime(ns: number, decimals: number): string {
  if (ns < 0) return `-${formatFixedTime(-ns, decimals)}`;
  const wholeNs = Math.floor(ns);
  const secondsNs = wholeNs < LONG_NS ? wholeNs : wholeNs % NS_PER_MINUTE;
  const minutes = wholeNs < LONG_NS ? "" : minutesBeforeSeconds(wholeNs - secondsNs);
  const fraction = String(wholeNs % NS_PER_S)
    .padStart(9, "0")
    .slice(0, decimals);
  return `${minutes}${Math.floor(secondsNs / NS_PER_S)}${decimals === 0 ? "" : "."}${fraction}s`;
}

/** The time of one event, to the microsecond. */
export const momentText = (ns: number): string => formatFixedTime(ns, 6);

/** A tick of a time axis, with as many digits as ticks that far apart need. */
export function tickText(ns: number, stepNs: number): string {
  if (stepNs >= NS_PER_MINUTE) return formatDuration(ns);
  const decimals = Math.min(9, Math.max(0, Math.ceil(9 - Math.log10(stepNs))));
  return formatFixedTime(roundTo(ns, 10 ** (9 - decimals)), decimals);
}

/** `1h30m`, or `2h0m`. */
const minutesBeforeSeconds = (ns: number): string => formatDuration(ns).replace(/h$/, "h0m");

/** `1h30m2.500s`. If the `exact` time is a whole second or minute, the zeros are left out. */
function inMinutes(ns: number, exact = NaN): string {
  const rest = ns % NS_PER_MINUTE;
  if (exact % NS_PER_MINUTE === 0) return formatDuration(ns - rest);
  const seconds = exact % NS_PER_S === 0 ? formatTime(rest) : inSeconds(rest);
  return minutesBeforeSeconds(ns - rest) + seconds;
}

/** Seconds with at least three decimals, and no digit lost. */
function inSeconds(ns: number): string {
  if (ns < 0) return `-${inSeconds(-ns)}`;
  const fraction = String(Math.abs(ns) % NS_PER_S).padStart(9, "0");
  return `${Math.floor(ns / NS_PER_S)}.${fraction.replace(/0{1,6}$/, "")}s`;
}
