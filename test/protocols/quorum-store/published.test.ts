/** Few runs of the experiments beside their published figures; `splitbrain sweep` has the whole of them. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { serialExecutor } from "../../../sim/campaign/jobs/executor.ts";
import { cellsOf } from "../../../sim/campaign/sweep/matrix.ts";
import { besidePublished, readPublished, type Beside } from "../../../sim/campaign/sweep/published.ts";
import { resultName } from "../../../sim/campaign/sweep/names.ts";
import { sweep } from "../../../sim/campaign/sweep/sweep.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { protocols } from "../../../protocols/index.ts";
import { bundledContext } from "../../scenario/bundled.ts";
import { isNightly, slow, slowCases } from "../../cases.ts";

const folder = new URL("../../../scenarios/experiments/", import.meta.url);
const textOf = (file: string): string => readFileSync(new URL(file, folder), "utf8");

/** One run of each cell whose settings fit, made shorter. */
async function besides(
  name: string,
  from: string,
  to: string,
  isWanted: (settings: object) => boolean = () => true,
): Promise<Beside[]> {
  const { axes, measure, reference, text } = parseScenario(textOf(`${name}.yaml`), {
    ...bundledContext,
    file: name,
  }).experiment!;
  expect(text).toContain(from);
  const executor = serialExecutor(
    { text: text.replace(from, to), file: name, overrides: [], mostEvents: 1e7, measure: measure.map(resultName) },
    { protocols },
  );
  const { cells } = await sweep(
    executor,
    { cells: cellsOf(axes).filter(({ settings }) => isWanted(settings)), repeat: 1, firstSeed: 1, measure },
    { isOver: () => false },
  );
  return besidePublished(readPublished(reference!, reference!, textOf(`reference/${reference}.csv`)), cells);
}

/** In each run. */
const READS = isNightly ? 3000 : 1000;

/** Four binomial standard errors, but always less than the share itself, so that a store with no stale reads fails. */
function toleranceOf(share: number): number {
  if (share * READS < 1) return 1.5 / READS; // Less than one read is expected, so accept none or one.
  return Math.min(4 * Math.sqrt((share * (1 - share)) / READS), 0.75 * share);
}

describe("partial quorums", () => {
  it("miss the last k versions as often as the closed form says", slow, async () => {
    const all = await besides("k-staleness", "duration: 60s", `duration: ${READS / 100}s`);
    expect(all.length).toBe(15);
    for (const { mean, published, metric, settings } of all)
      expect(Math.abs(mean - published), `${metric} ${JSON.stringify(settings)}`).toBeLessThan(toleranceOf(published));
  });

  it.each([...slowCases("pbs-table-4"), "pbs-table-4-wan"])(
    "miss what was just written as often as was published: %s",
    async (name) => {
      const shares = (
        await besides(name, "nth: 25000", `nth: ${READS}`, (settings) => Object.values(settings).includes("R=1 W=1"))
      ).filter(({ metric }) => metric === "staleness.share");
      expect(shares.length).toBe(name.endsWith("wan") ? 1 : 3);
      for (const { mean, published, settings } of shares)
        expect(Math.abs(mean - published), JSON.stringify(settings)).toBeLessThan(toleranceOf(published));
    },
  );
});
