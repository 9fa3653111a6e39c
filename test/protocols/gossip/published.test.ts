/** A few runs of Demers et al.'s tables, a thousand nodes each; `splitbrain sweep` has the whole of them. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { readPublished } from "../../../sim/campaign/sweep/published.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { run } from "../../runs.ts";
import { bundledContext } from "../../scenario/bundled.ts";
import { sampled, slow } from "../../cases.ts";

const folder = new URL("../../../scenarios/experiments/", import.meta.url);
const SEEDS = sampled(1, 2);

function means(name: string, k: number): { readonly residue: number; readonly traffic: number } {
  const text = readFileSync(new URL(`${name}.yaml`, folder), "utf8");
  let [residue, traffic] = [0, 0];
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { metrics } = run(
      parseScenario(text, {
        ...bundledContext,
        file: name,
        seed,
        overrides: [
          { path: "options.k", value: String(k) },
          { path: "duration", value: "25s" },
        ],
      }),
    ).result;
    residue += metrics["rumour.residue"]! / SEEDS;
    traffic += metrics["traffic.perNode"]! / SEEDS;
  }
  return { residue, traffic };
}

// Between single runs the residue differs by some two points, and by less where it is small.
it.each([
  ["rumours-pushed", 1, 1, 0.03],
  ["rumours-pushed", 1, 3, 0.01],
  ["rumours-pulled", 3, 1, 0.015],
])("%s: as many never hear as Table %i has it for k = %i, at the same cost", slow, (name, table, k, tolerance) => {
  const { residue, traffic } = means(name, k); // First: the table's metrics are known once their protocol is.
  const reference = `demers-1987-table-${table}`;
  const { rows } = readPublished(
    reference,
    reference,
    readFileSync(new URL(`reference/${reference}.csv`, folder), "utf8"),
  );
  const published = rows.find(({ settings }) => settings["options.k"] === String(k))!.figures;
  expect(Math.abs(residue - published["rumour.residue"]!)).toBeLessThan(tolerance);
  expect(Math.abs(traffic / published["traffic.perNode"]! - 1)).toBeLessThan(0.06);
});
