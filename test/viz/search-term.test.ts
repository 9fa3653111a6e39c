import { expect, test } from "vitest";
import { searchTerm } from "../../viz/site/search-term.ts";

const termsOf = (text: string): string[] => text.split(" ").flatMap((word) => searchTerm(word) ?? []);

test.each([
  ["how do I attach a debugger to Python", "Attaching debuggers Python"],
  ["can I run this on a Mac", "running macOS"],
])("the question “%s” has the terms of “%s”", (question, heading) => {
  expect(termsOf(question)).toEqual(termsOf(heading));
  expect(termsOf(question)).toHaveLength(heading.split(" ").length);
});
