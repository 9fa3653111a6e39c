/** A metric's name in words, for a heading. Its key is shown beside it. */
import { splitKind, splitSlice, type OperationKind } from "../metrics/slices.ts";
import { capitalized } from "../text/capitalized.ts";

/** The metrics whose key does not read as a title. */
const TITLES = new Map([
  ["availability", "Operations that succeed"],
  ["operations.perSecond", "Throughput"],
  ["staleness.share", "Stale reads"],
  ["unavailable.longest", "Longest outage"],
  ["unavailable.reads", "Longest outage of reads"],
  ["unavailable.writes", "Longest outage of writes"],
  ["unavailable.worstClient", "Longest outage of one client"],
  ["writes.lost", "Acknowledged writes lost"],
]);

const STATISTICS = new Map([
  ["p50", "median"],
  ["p95", "95th percentile"],
  ["p99", "99th percentile"],
  ["p999", "99.9th percentile"],
  ["max", "maximum"],
  ["mean", "mean"],
]);

const SLICES = new Map([
  ["before", "before the faults"],
  ["during", "during the faults"],
  ["after", "after the faults"],
]);

/** `latency.read.p99@eu` is "Read latency, 99th percentile, eu". */
export function metricTitle(name: string): string {
  const { metric, slice = "" } = splitSlice(name);
  const { kind, within } = splitKind(slice);
  const title = kind === undefined ? wholeTitle(metric) : titleOfKind(metric, kind);
  const qualifiers = within === "" ? [] : within.split(".").map((part) => SLICES.get(part) ?? part);
  return [title, ...qualifiers].join(", ");
}

const wholeTitle = (metric: string): string => TITLES.get(metric) ?? titleFromKey(metric);

function titleOfKind(metric: string, kind: OperationKind): string {
  const noun = kind === "reads" ? "Read" : "Write";
  if (metric === "availability") return `${noun}s that succeed`;
  if (/^latency\.\w+$/.test(metric)) return `${noun} ${titleFromKey(metric).toLowerCase()}`;
  return `${wholeTitle(metric)}, ${kind}`;
}

function titleFromKey(metric: string): string {
  // A label, as in `lag(a.b).max`, is the user's text.
  if (metric.includes("(")) return metric;

  const parts = metric.split(".");
  const statistic = STATISTICS.get(parts.at(-1)!);
  if (statistic !== undefined) parts.pop();
  if (parts[0] === "latency") parts.reverse();

  const words = parts.join(" ").replace(/[A-Z]/g, (capital) => ` ${capital.toLowerCase()}`);
  const title = capitalized(words);
  return statistic === undefined ? title : `${title}, ${statistic}`;
}
