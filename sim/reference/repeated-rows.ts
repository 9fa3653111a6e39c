/** Shortens the manual's tables, so that a reader meets each explanation once. `describe` prints every row in full. */
import type { Setting, Listed } from "./entry.ts";
import { code, codeList } from "./markdown.ts";

/** Fewer repeated rows are easier to read than a reference to them. */
const FEWEST_REPEATS = 4;

const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf(".")));

/**
 * Drops the keys of a map that repeat those of an earlier map, and names them in the row of their own map. For example,
 * a workflow step's `compensation` takes most of the step's keys.
 */
export function withoutRepeatedKeys(settings: readonly Setting[]): Setting[] {
  let rows = [...settings];
  for (const map of settings) {
    // -1 if this map's own row has been dropped, which leaves nothing to compare with.
    const at = rows.indexOf(map);
    const earlier = rows.slice(0, Math.max(0, at));
    for (const original of new Set(earlier.map(({ name }) => parentOf(name)))) {
      const repeated = rows.filter((row) => earlier.some((other) => isSameKey(row, map.name, other, original)));
      const keys = repeated.flatMap(({ name }) =>
        parentOf(name) === map.name ? [name.slice(map.name.length + 1)] : [],
      );
      if (keys.length < FEWEST_REPEATS) continue;
      const summary = `${map.summary} These keys mean the same as under ${code(original)}: ${codeList(keys)}.`;
      rows = rows.flatMap((row) => {
        if (row === map) return [{ ...map, summary }];
        return repeated.includes(row) ? [] : [row];
      });
      break;
    }
  }
  return rows;
}

/** Whether `row` below `map` equals `other` below `otherMap`, apart from that prefix of its name. */
function isSameKey(row: Setting, map: string, other: Setting, otherMap: string): boolean {
  if (!row.name.startsWith(`${map}.`)) return false;
  return JSON.stringify({ ...row, name: otherMap + row.name.slice(map.length) }) === JSON.stringify(other);
}

export interface MetricRow {
  readonly names: string[];
  readonly unit: string;
  readonly summary: string;
}

/** The words in which the summaries of one family differ, each with what stands for them in the family's row. */
const VARIANTS: readonly (readonly [RegExp, string])[] = [
  [/: the (median|mean|maximum|[\d.]+th percentile)\./, "."],
  [/: the (median|mean|maximum|[\d.]+th percentile) over/, ", over"],
  [/The (mean|maximum) over/, "Taken over"],
  [/at least \d+ acknowledged/, "at least that many acknowledged"],
];

/**
 * One row for neighbouring metrics that differ only in their statistic, such as `latency.p50` and `latency.p99`. A
 * figure per operation, such as `syncs.perOperation`, joins the row of its total.
 */
export function metricFamilies(metrics: readonly (Listed & { readonly unit: string })[]): MetricRow[] {
  const rows: MetricRow[] = [];
  let previous = "";
  for (const { name, unit, summary } of metrics) {
    const totalName = name.replace(/\.per(Operation|MillionOperations)\b/, "");
    const total = rows.find(({ names }) => names.includes(totalName));
    if (total !== undefined) {
      total.names.push(name);
      continue;
    }
    const shared = VARIANTS.reduce((text, [variant, common]) => text.replace(variant, common), summary);
    const last = rows.at(-1);
    if (last?.unit === unit && shared === previous) {
      rows[rows.length - 1] = { names: [...last.names, name], unit, summary: shared };
    } else rows.push({ names: [name], unit, summary });
    previous = shared;
  }
  return rows;
}
