/** `Date`, `performance` and `Intl` on the node's clock, in UTC and the locale en-US on every machine. */
import { host, withRefused } from "../host.ts";
import { MS, steadyNs } from "./loop.ts";
import { noteClockRead } from "./tasks.ts";

export function nowMs(): number {
  noteClockRead();
  return host.clock();
}

let bootNs = 0;

export function uptimeNs(): number {
  noteClockRead();
  return steadyNs() - bootNs;
}

const ignore = (): void => undefined;
export const performance = withRefused(
  {
    timeOrigin: 0,
    now: () => uptimeNs() / MS,
    mark: ignore,
    measure: ignore,
    clearMarks: ignore,
    clearMeasures: ignore,
    markResourceTiming: ignore,
    clearResourceTimings: ignore,
    setResourceTimingBufferSize: ignore,
    eventLoopUtilization: () => ({ idle: uptimeNs() / MS, active: 0, utilization: 0 }),
  },
  "performance",
  "getEntries getEntriesByName getEntriesByType timerify",
);

/** Called at every boot. */
export function startClock(): void {
  bootNs = steadyNs();
  performance.timeOrigin = nowMs();
}

export function installClock(): void {
  useUtc(Date.prototype);
  useFixedLocale();
  globalThis.Date = simulatedDate(Date);
}

function simulatedDate(Native: DateConstructor): DateConstructor {
  const { parse: nativeParse } = Native;
  const parse = (text: string): number => nativeParse(withZone(String(text)));
  const timeOf = (parts: any[]): unknown => {
    if (parts.length === 0) return nowMs();
    if (parts.length > 1) return Native.UTC(...(parts as [number, number]));
    return typeof parts[0] === "string" ? parse(parts[0]) : parts[0];
  };
  function Date(...parts: unknown[]): unknown {
    if (new.target === undefined) return new Native(nowMs()).toString();
    return new.target === Date
      ? new Native(timeOf(parts) as number)
      : Reflect.construct(Native, [timeOf(parts)], new.target);
  }
  Date.prototype = Native.prototype;
  Object.defineProperty(Native.prototype, "constructor", { value: Date });
  return Object.assign(Date, { now: nowMs, parse, UTC: Native.UTC }) as unknown as DateConstructor;
}

/**
 * Makes a date without a zone mean UTC, or the engine would read it in the machine's. An ISO date alone is UTC
 * already.
 */
function withZone(text: string): string {
  if (/^\d{4}(-\d\d){0,2}$|\dZ$|\b(GMT|UTC?|Z|[ECMP][SD]T)\b|:\d\d(\.\d+)? ?[+-]\d\d:?\d\d/i.test(text)) return text;
  return /\dT\d/.test(text) ? `${text}Z` : `${text} UTC`;
}

function useUtc(date: any): void {
  for (const unit of ["FullYear", "Month", "Date", "Hours", "Minutes", "Seconds", "Milliseconds"]) {
    date[`get${unit}`] = date[`getUTC${unit}`];
    date[`set${unit}`] = date[`setUTC${unit}`];
  }
  date.getDay = date.getUTCDay;
  date.getTimezoneOffset = () => 0;
  const zone = "GMT+0000 (Coordinated Universal Time)";
  // `toUTCString` gives `Wed, 01 Jan 2025 00:00:00 GMT`, whose five parts these reorder.
  const formats = { toString: `$1 $3 $2 $4 $5 ${zone}`, toDateString: "$1 $3 $2 $4", toTimeString: `$5 ${zone}` };
  for (const [name, format] of Object.entries(formats)) {
    date[name] = function (this: Date) {
      return this.toUTCString().replace(/(\w+), (\d+) (\w+) (\S+) (\S+) GMT/, format);
    };
  }
  for (const name of ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"]) {
    const native = date[name];
    date[name] = function (locale = "en-US", options?: object) {
      return native.call(this, locale, { timeZone: "UTC", ...options });
    };
  }
}

function useFixedLocale(): void {
  const { localeCompare } = String.prototype;
  const { toLocaleString } = Number.prototype;
  Reflect.set(
    String.prototype,
    "localeCompare",
    function (this: string, other: string, locale = "en-US", options?: object) {
      return Reflect.apply(localeCompare, this, [other, locale, options]);
    },
  );
  Reflect.set(Number.prototype, "toLocaleString", function (this: number, locale = "en-US", options?: object) {
    return toLocaleString.call(this, locale as string, options);
  });
  if (typeof Intl === "undefined") return;
  const Native = Intl.DateTimeFormat;
  Reflect.set(Intl, "DateTimeFormat", function DateTimeFormat(locale = "en-US", options?: object) {
    const formatter = new Native(locale, { timeZone: "UTC", ...options });
    for (const name of ["format", "formatToParts"] as const) {
      const native = formatter[name].bind(formatter);
      Object.defineProperty(formatter, name, { value: (date = nowMs()) => native(date) });
    }
    return formatter;
  });
  Object.assign(Intl.DateTimeFormat, { prototype: Native.prototype, supportedLocalesOf: Native.supportedLocalesOf });
}
