import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { cellsOf } from "../../../sim/campaign/sweep/matrix.ts";
import { headerOf } from "../../../sim/run/header.ts";
import type { Scenario } from "../../../sim/scenario/scenario.ts";
import { scenarioFrom } from "../../../viz/workerRun.ts";

const SCENARIOS = new URL("../../../scenarios/", import.meta.url);
const read = (text: string): Scenario => scenarioFrom(text, { name: "test", seed: undefined });
const bundled = (path: string): Scenario => read(readFileSync(new URL(path, SCENARIOS), "utf8"));

function factsOf({ experiment }: Scenario): object {
  const { text, axes, ...rest } = experiment!;
  const labels = axes.map(({ path, values }) => [path, values.map(({ label }) => label)]);
  // The order of settings matters only under the same top-level key.
  const rootOf = ({ path }: { path: string }): string => path.split(".")[0]!;
  const cells = cellsOf(axes).map(({ overrides }) => overrides.toSorted((a, b) => rootOf(a).localeCompare(rootOf(b))));
  return { ...rest, labels, file: parse(text), cells };
}

test.each(readdirSync(new URL("experiments", SCENARIOS)).filter((name) => name.endsWith(".yaml")))(
  "the trace of one cell of %s has the whole experiment",
  (name) => {
    const scenario = bundled(`experiments/${name}`);
    expect(factsOf(read(headerOf(scenario).experiment!))).toEqual(factsOf(scenario));
  },
);

test("a trace tells twins from nodes, and a plain scenario has no experiment", () => {
  const { nodes, twins, experiment } = headerOf(bundled("hotstuff/two-twins.yaml"));
  expect([nodes.length, twins, experiment]).toEqual([6, 2, undefined]);
});
