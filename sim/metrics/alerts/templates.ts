/**
 * The Go templates in an alert's labels and summary, as far as they are supported: a label of the series, or its value,
 * plain or through `humanize` or `humanizePercentage`.
 *
 * An alert is identified by its labels. If one changes with the value, Prometheus sees a new alert at each change, and
 * `for` starts again. So a label must be rendered exactly as Prometheus renders it.
 */
import type { Sample } from "../series/store.ts";

const ACTION = /\{\{\s*(.*?)\s*\}\}/gs;
const LABEL = /^(?:\$labels|\.Labels)\.(\w+)$/;
const VALUE = /^(?:\$value|\.Value)$/;
/** `$value | humanize`, or `humanize $value`. */
const FORMATTED_VALUE = /^(?:(?:\$value|\.Value)\s*\|\s*(\w+)|(\w+)\s+(?:\$value|\.Value))$/;
/** What can differ between two evaluations of one series. A lone dot is all of the template's data. */
const CHANGING_INPUT = /\$value\b|\.Value\b|\b(?:query|now)\b|(?:^|\s)\.(?:\s|$)/;

/** Go's `%.4g`, for values that need no exponent. */
const fourDigits = (value: number): string => String(Number(value.toPrecision(4)));

const FORMATS = new Map<string, (value: number) => string>([
  ["humanize", humanize],
  ["humanizePercentage", (value) => `${fourDigits(value * 100)}%`],
]);

export const expandLabel = (template: string, sample: Sample): string => expand(template, sample, String);

/** A summary is only read, so its value is rounded. */
export const expandSummary = (template: string, sample: Sample): string => expand(template, sample, fourDigits);

/** The first action of a label's template that may change between evaluations, and that cannot be evaluated. */
export function unsupportedChangingAction(template: string): string | undefined {
  for (const [text, action] of template.matchAll(ACTION)) {
    const isSupported = LABEL.test(action!) || VALUE.test(action!) || formatOf(action!) !== undefined;
    if (!isSupported && CHANGING_INPUT.test(action!)) return text;
  }
  return undefined;
}

/** An unsupported action stays as it is written. */
function expand(template: string, { labels, value }: Sample, formatPlain: (value: number) => string): string {
  return template.replace(ACTION, (text, action: string) => {
    const label = LABEL.exec(action)?.[1];
    if (label !== undefined) return labels.get(label) ?? "";
    if (VALUE.test(action)) return formatPlain(value);
    return formatOf(action)?.(value) ?? text;
  });
}

function formatOf(action: string): ((value: number) => string) | undefined {
  const [, piped, called] = FORMATTED_VALUE.exec(action) ?? [];
  return FORMATS.get(piped ?? called ?? "");
}

/** Four digits and a metric prefix: 1234567 is `1.235M`, and 0.012 is `12m`. */
function humanize(value: number): string {
  if (value === 0 || !Number.isFinite(value)) return String(value);

  const isLarge = Math.abs(value) >= 1;
  let scaled = value;
  let prefix = "";
  for (const next of isLarge ? "kMGTPEZY" : "munpfazy") {
    if (Math.abs(scaled) >= 1 && Math.abs(scaled) < 1000) break;
    scaled = isLarge ? scaled / 1000 : scaled * 1000;
    prefix = next;
  }
  return fourDigits(scaled) + prefix;
}
