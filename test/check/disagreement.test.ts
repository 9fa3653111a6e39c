// @module-tag extended
import { expect, test } from "vitest";
import { sampled } from "../cases.ts";
import { firstDisagreement, pairs } from "./pairs.ts";

const MS_A_RUN = 30;

for (const pair of pairs) {
  // Few histories of a counter fail, so those pairs need a larger sample.
  const runs = sampled(pair.name.startsWith("counter") ? 600 : 250, 100_000);
  test(`${pair.name}: no disagreement in ${runs} histories, of which some pass and some fail`, { timeout: 60_000 + MS_A_RUN * runs }, () => {
    const { message, seen } = firstDisagreement(pair, runs);
    expect(message).toBeUndefined();
    expect(Math.min(seen.pass, seen.fail)).toBeGreaterThanOrEqual(Math.floor(runs / 100));
  });
}
