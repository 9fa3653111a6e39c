import { expect, test } from "vitest";
import { searchTerm, searchTokens } from "../../../viz/site/search-term.ts";

const termsOf = (text: string): string[] => text.split(" ").flatMap((word) => searchTerm(word) ?? []);

test.each([
  ["how do I attach a debugger to Python", "Attaching debuggers Python"],
  ["can I run this on a Mac", "running macOS"],
])("the question “%s” has the terms of “%s”", (question, heading) => {
  expect(termsOf(question)).toEqual(termsOf(heading));
  expect(termsOf(question)).toHaveLength(heading.split(" ").length);
});

test("a heading that has only filler words is found by those words", () => {
  const indexed = searchTokens("What if", "title").flatMap((token) => searchTerm(token) ?? []);
  const sought = searchTokens("what if").flatMap((token) => searchTerm(token) ?? []);
  expect(sought).toHaveLength(1);
  expect(indexed).toEqual(sought);
});
