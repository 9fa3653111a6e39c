import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { readReference } from "../../sim/campaign/sweep/reference.ts";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { readTable } from "../../sim/scenario/values/tables.ts";
import { Source } from "../../sim/scenario/reading/document.ts";
import { documentsOf } from "../../sim/services/compose/document.ts";
import { sampled, slow } from "../cases.ts";
import { mistakesIn } from "./support.ts";

const head = "version: 1\nprotocol: kv\n";

/** Parts and slips of scenarios and tables, to be repeated and mixed. */
const pieces = [
  "nodes: 3\n",
  "faults:\n",
  "  - { at: 5s, crash: n1 }\n",
  "network: { latency: 1ms..5ms }\n",
  "options: { preVote: true }\n",
  "experiment: { vary: { network.loss: [1%, 2%] } }\n",
  "duration:2s\n",
  "seed: 5",
  "a: &a [*a, *a]\n",
  "x: ",
  "- ",
  "? ",
  "1,5ms;a\n",
  "latency_ms,city\n",
  "5ms\n",
  "# metric: latency.p50\n",
  "# unit: ms\n",
  "#N/A\n",
  "1.234,5",
  "sep=;\n",
  '"a, b"',
  "'=1+1",
  "[",
  "]",
  "{",
  "}",
  '"',
  "'",
  "\\",
  "#",
  "|",
  ">",
  "*a",
  "&a ",
  "!!x ",
  "%",
  "@",
  "`",
  "```\n",
  ":",
  ",",
  ";",
  "\t",
  " ",
  "\n",
  "\r",
  "\u00a0",
  "\u200b",
  "“",
  "–",
  "０",
  "\uFEFF",
  "\0",
  "mix(",
  "empirical(1ms ",
  "..",
  "-1",
  "1e999",
  "~",
];

const LENGTH = sampled(16_000, 40_000);

function readAll(text: string): void {
  mistakesIn(text);
  mistakesIn(head + text);
  readTable("rtt.csv", text, (message) => ({ file: "test.yaml", line: 1, column: 1, message }));
  try {
    readReference("made", "made.csv", `# metric: latency.p50\n# unit: ms\n${text}`);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
  }
}

describe("a text of any kind is a scenario or a table, or is refused with a sentence", () => {
  // What takes time with the square of its length, or a stack as deep as it is long, does not come to an end here.
  test.each(["a: 1\n", "seed: 1\n", "[", '"', "- ", "x,", "1,5;2\n", "\n", "faults: [{ at: 1s }]\n", "\u00a0"])(
    `%j, ${LENGTH} characters of it`,
    slow,
    (piece) => {
      const many = piece.repeat(LENGTH / piece.length);
      expect([many, `name: "${many}`, `faults: [${many}`].map(readAll)).toHaveLength(3);
    },
  );

  test.each(["? ".repeat(30), "? - ".repeat(30), `name: ${"{".repeat(40)}${"}".repeat(40)}`])(
    "keys within keys are refused: %s",
    (text) => {
      expect(JSON.stringify(mistakesIn(head + text))).toContain("nested too deeply");
      expect(() => documentsOf(new Source("compose.yaml", text), {}, () => {})).toThrow("nest too deeply");
    },
  );

  test("property: pieces of all kinds, mixed and repeated", () => {
    const drawn = fc.tuple(
      fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 5 }),
      fc.constantFrom(1, 1, 2, 30),
      fc.array(fc.constantFrom(...pieces), { maxLength: 4 }),
    );
    fc.assert(
      fc.property(drawn, ([repeated, times, last]) => readAll(repeated.join("").repeat(times) + last.join(""))),
      { numRuns: sampled(100, 15_000) },
    );
  });
});

describe("what is called like a property of every object", () => {
  const names = ["constructor", "__proto__", "toString", "hasOwnProperty", "valueOf"];
  const places: readonly ((name: string) => string)[] = [
    (name) => `${name}: 5`,
    (name) => `options: { ${name}: 5 }`,
    (name) => `options: { mutant: ${name} }`,
    (name) => `nodes: [${name}, b]`,
    (name) => `nodes: { ${name}: 3 }`,
    (name) => `network: { zones: { ${name}: 1ms } }`,
    (name) => `faults: [{ at: 1s, crash: ${name} }]`,
    (name) => `faults: [{ at: 1s, ${name}: n1 }]`,
    (name) => `faults: [{ when: ${name}, crash: n1 }]`,
    (name) => `faults: [{ between: [1s, 2s], random: { kinds: [${name}] } }]`,
    (name) => `expect: { ${name}: true }`,
    (name) => `expect: { latency.${name}.p99: "< 5ms" }`,
    (name) => `workload: { operations: { ${name}: 5 } }`,
    (name) => `workload: { rate: 5/${name} }`,
    (name) => `workload: { keys: { distribution: ${name} } }`,
    (name) => `network: { latency: ${name}(5ms) }`,
    (name) => `duration: 5${name}`,
    (name) => `experiment: { vary: { ${name}: [1, 2] } }`,
    (name) => `experiment: { vary: { network.loss: { ${name}: 1% } } }`,
    (name) => `stop: ${name}`,
    (name) => `sometimes: [${name}]`,
  ];
  test.each(names)("%s is refused by name, or is a name like others", (name) => {
    for (const place of places)
      for (const { message } of mistakesIn(head + place(name)))
        expect(message).not.toMatch(/undefined|\[native code\]|NaN/);
    for (const table of [`${name}\n1\n`, `${name}_ms\n1\n`, `5${name}\n`, `city,${name}\nParis,1\n`]) readAll(table);
    expect(
      mistakesIn(`${head}network: { latency: empirical(a.csv) }`, { files: () => `${name}\n1.5\n` }).map(
        ({ file, message }) => `${file}: ${message}`,
      ),
    ).toEqual(["a.csv: `1.5` has no unit"]);
  });
});
