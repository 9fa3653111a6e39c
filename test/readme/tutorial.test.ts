/** The tutorial's property and size. `commands.test.ts` runs its commands, and compares what it quotes. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { assertProperty } from "../../sim/index.ts";
import { isNightly } from "../cases.ts";
import { emptyFolder } from "../cli/cli.ts";
import { ROOT } from "../house/source.ts";
import { textsOf, wordsOutsideGenerated } from "./pages.ts";
import { patched, STORE, TUTORIAL } from "./tutorial.ts";

test("a diff is applied only where it fits exactly once", () => {
  expect(patched("a\nb\nc\n", " a\n+x\n@@\n-c\n+y\n")).toBe("a\nx\nb\ny\n");
  expect(() => patched("a\na\n", " a\n+x\n")).toThrow("fits 2 places");
  expect(() => patched("b\n", " a\n+x\n")).toThrow("fits 0 places");
});

test("the fixed store passes its property, which checks the whole contract", { timeout: 300_000 }, async () => {
  const out = emptyFolder();
  const file = join(out, "store.ts");
  writeFileSync(file, STORE.fixed.replaceAll('"splitbrain"', JSON.stringify(join(ROOT, "sim/index.ts"))));
  const { default: store } = await import(file);

  const writtenRuns = Number(/runs: (\d+)/.exec(textsOf(TUTORIAL[2]!, "ts")[0]!)![1]);
  const options = isNightly ? { runs: writtenRuns } : { runs: 5, walks: false };
  const { checked } = await assertProperty(store, { ...options, out });
  expect(Object.keys(checked).sort()).toEqual(["converged", "invariants", "linearizable", "progress"]);
});

const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);

test("the tutorial has at most 2,500 words", () => {
  expect(sum(TUTORIAL.map(wordsOutsideGenerated))).toBeLessThanOrEqual(2500);
});
