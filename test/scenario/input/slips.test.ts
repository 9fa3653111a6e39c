import { describe, expect, it } from "vitest";
import { mistakes, mistakesIn } from "../support.ts";

/** With the cure, for a text that begins after its `version` and `protocol`. */
const told = (rest: string): string[] =>
  mistakesIn(`version: 1\nprotocol: kv\n${rest}`).map(
    ({ line, column, message, hint }) => `${line}:${column} ${message}${hint === undefined ? "" : `: ${hint}`}`,
  );

describe("a slip is told in place of what comes of it", () => {
  it.each([
    ["duration:2s", "3:1 a space is missing after the colon: write `duration: 2s`"],
    ["network: {latency:2ms}", "3:11 a space is missing after the colon: write `latency: 2ms`"],
    ["faults:\n  -at: 5s\n   crash: n1", "4:3 a space is missing after the dash of this list item"],
    ["duration = 2s", "3:1 YAML separates a key from its value with a colon, not `=`: write `duration: 2s`"],
    ["duration:\u00a02s", "3:10 found a no-break space (U+00A0): replace it with an ordinary space"],
    ["network:\n\u00a0\u00a0latency: 5ms", "4:1 found a no-break space (U+00A0): replace it with an ordinary space"],
    ["dura\u200btion: 2s", "3:5 found a zero-width character (U+200B): remove it"],
    ["duration： 2s", "3:9 `：` is a full-width colon: write `:`"],
    ["```", "3:1 this line is a Markdown code fence: remove it"],
    ["expect: { availability: “>= 95%” }", '3:25 these are typographic quotes: write ">= 95%"'],
    ["expect: { availability: ≥ 95% }", "3:25 `≥` is not a supported comparison operator: write `>=`"],
    ["network: { latency: 1ms-5ms }", "3:21 a range is written with two dots: write `1ms..5ms`"],
    ["network: { latency: 1ms–5ms }", "3:21 a range is written with two dots: write `1ms..5ms`"],
    ["options: { electionTimeout: 150 to 300ms }", "3:29 a range is written with two dots: write `150ms..300ms`"],
    ["options: { electionTimeout: 150..300ms }", "3:29 both ends of a range need a unit: write `150ms..300ms`"],
    ["duration: 1,5s", "3:11 use a decimal point, not a comma: write `1.5s`"],
    ["network: { latency: 1,5ms }", "3:21 use a decimal point, not a comma: write `1.5ms`"],
    ["workload: { rate: 1,000/s }", "3:19 use a decimal point, not a comma: write `1000/s`, or `1.000/s`"],
    ["workload: { clients: 1,000 }", "3:22 write the number without commas: write `1000`"],
    ["workload: { clients: 1.000 }", "3:22 expected a whole number, found `1.000`: write 1000"],
    ["network: { loss: 1 % }", "3:18 remove the space between the number and its unit: write `1%`"],
    ["clocks: { offset: −20ms }", "3:19 this is a typographic dash, not a minus sign: write `-20ms`"],
    ["clocks: { offset: ±20ms }", "3:19 write both ends of the range instead of `±`: write `-20ms..20ms`"],
    ["duration: 2 seconds", "3:12 `seconds` is not a unit of a duration, did you mean `2s`?"],
    ["duration: 1s..2s", "3:11 expected a single value, found the range `1s..2s`"],
  ])("%j", (rest, expected) => expect(told(rest)).toEqual([expected]));

  it("also where no line is what it should be", () => {
    expect(mistakesIn("version:1\nprotocol:kv").map(({ line, message }) => `${line} ${message}`)).toEqual([
      "1 a space is missing after the colon",
      "2 a space is missing after the colon",
    ]);
  });

  it("on the command line, where no line can be broken", () => {
    expect(mistakes("", { overrides: [{ path: "duration", value: "1,5s" }] })).toEqual([
      "1:10 use a decimal point, not a comma",
    ]);
  });

  it("and not beside a mistake that is another", () => {
    expect(mistakes("description: from 10-20ms, a:b – “so”\nseeed: 5")).toEqual([
      "4:1 unknown key `seeed`, did you mean `seed`?",
    ]);
    expect(mistakes("network: { latncy: 1ms, loss: 1-2% }")).toEqual([
      "3:12 unknown key `latncy`, did you mean `latency`?",
      "3:31 a range is written with two dots",
    ]);
  });
});
