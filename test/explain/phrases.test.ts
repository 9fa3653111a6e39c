import { expect, test } from "vitest";
import { linkPhrase } from "../../sim/explain/links.ts";
import { withValues } from "../../sim/explain/meaning.ts";
import { shorten, shortenMiddle } from "../../sim/text/shorten.ts";

test.each([
  ["the write was not removed", 25, "the write was not removed"],
  ["the write was not removed", 22, "the write was not…"],
  ["the write was not removed", 18, "the write was not…"],
  ["[100, 200, 300, 400]", 14, "[100, 200,…"],
  ["a 0123456789abcdef", 10, "a 0123456…"],
])("“%s” in %i characters is “%s”", (text, length, short) => {
  expect(shorten(text, length)).toBe(short);
});

test("a text that loses its middle keeps whole words at both ends", () => {
  const statement = "UPDATE accounts SET balance = balance + 10 WHERE customer = 7";
  expect(shortenMiddle(statement, 24, 15)).toBe("UPDATE accounts SET … customer = 7");
});

test("a meaning shows the values of its event, and no backticks", () => {
  const meaning = "A member discards `entries` entries after `stuckAfter`.";
  expect(withValues(meaning, { entries: 95 })).toBe("A member discards 95 entries after stuckAfter.");
});

test.each([
  ["block", "n1 n2", "n2 n1", "messages among n1 and n2 are blocked"],
  ["block", "n1", "n1 n2 n3", "messages from n1 to n2 and n3 are blocked"],
  ["block", "n1 n2", "n2 n3", "messages from n1 and n2 to n2 and n3 are blocked"],
  ["clog", "n1 n2", "n1 n2", "messages among n1 and n2 are held back"],
])("a %s from %s to %s reads “%s”", (kind, from, to, phrase) => {
  expect(linkPhrase(kind, { groups: [from.split(" "), to.split(" ")], oneWay: true } as never, [])).toBe(phrase);
});
