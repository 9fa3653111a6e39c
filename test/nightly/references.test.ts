/** The nightly's comparisons, applied to made-up sweep results. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { publishedJson, type SweepJson } from "../../sim/campaign/sweep/json.ts";
import { readPublished } from "../../sim/campaign/sweep/published.ts";
import { declareMetrics } from "../../sim/metrics/declared.ts";
import { deviations, references } from "./references.ts";

// A sweep learns a protocol's own metrics when it reads its scenario, and these tests read none.
for (const name of ["quorum-store", "gossip-swim"]) declareMetrics(protocols[name]!.metrics);

/** A sweep that measured `factor` times each figure of the reference table. */
function sweepAt(table: string, factor: number): { readonly json: SweepJson; readonly nonZero: number } {
  const text = readFileSync(new URL(`../../scenarios/experiments/reference/${table}.csv`, import.meta.url), "utf8");
  const read = readPublished(table, table, text);
  const figures = read.rows.flatMap(({ settings, figures: row }) =>
    Object.entries(row).map(([metric, published]) => ({
      settings,
      metric,
      published,
      mean: published * factor,
      ci95: null,
    })),
  );
  const json = { published: publishedJson(read, figures) } as SweepJson;
  return { json, nonZero: figures.filter(({ published }) => published > 0).length };
}

describe.each([
  ["pbs-table-4", "pbs-2012-table-4"],
  ["pbs-table-4-wan", "pbs-2012-table-4-wan"],
  ["swim-detection", "swim-detection"],
  ["retry-storm", "retry-storm"],
])("the comparison of %s", (experiment, table) => {
  const compare = references[experiment]!;

  it("accepts the reference's own figures", () => {
    expect(deviations(compare(sweepAt(table, 1).json))).toEqual([]);
  });

  it.each([0, 0.7, 1.4])("rejects every figure that is %d times its reference", (factor) => {
    const { json, nonZero } = sweepAt(table, factor);
    expect(deviations(compare(json))).toHaveLength(nonZero);
  });

  it("rejects a sweep without figures", () => {
    expect(deviations(compare({} as SweepJson))).toEqual([expect.stringMatching(/^figures compared: measured 0/)]);
  });
});

it("Lifeguard must cut false positives 50-fold, from a baseline that has some", () => {
  const cell = (setting: string, mean: number) => ({
    settings: { "options.lifeguard": setting },
    metrics: { "detection.falseAlarms": { mean } },
  });
  const failures = (off: number, all: number): number =>
    deviations(references["lifeguard"]!({ cells: [cell("off", off), cell("all", all)] } as unknown as SweepJson))
      .length;
  expect([failures(100, 2), failures(100, 3), failures(0, 0)]).toEqual([0, 1, 1]);
});
