import { expect, test } from "vitest";
import { read } from "../house/source.ts";
import { pages } from "./pages.ts";

const MOST_WORDS = 100_000;

test("the README has at most 900 words", () => {
  expect(read("README.md").match(/\S+/g)?.length).toBeLessThanOrEqual(900);
});

test("the manual has at most 100,000 words, counted as `wc -w` does", () => {
  const counts = pages.map((page) => ({ page, words: read(page).match(/\S+/g)?.length ?? 0 }));
  const total = counts.reduce((sum, { words }) => sum + words, 0);
  const longest = counts.toSorted((one, other) => other.words - one.words).slice(0, 5);
  const advice = `remove repetition first; the longest pages are ${JSON.stringify(longest)}`;
  expect(pages).toContain("scenarios/reference.md");
  expect(total, advice).toBeLessThanOrEqual(MOST_WORDS);
});
