import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { beginReading, formats, HistoryError, readHistory } from "../../sim/check/index.ts";
import { cases, sampled, slow } from "../cases.ts";
import { dbcopEvent, dbcopHistory, dbcopTransaction } from "./binary.ts";

/** Beginnings, ends and slips of every format, to be repeated and mixed. */
const pieces = [
  "{:process 0, :type :invoke, :f :write, :value 1}\n",
  "{:process 0, :type :ok, :f :read, :value",
  "{:a ",
  "#_",
  "#_x ",
  "; a {b\n",
  "(def h ",
  "[",
  "{",
  "(",
  "]",
  "}",
  ")",
  '"',
  '\\"',
  "#jepsen.history.Op{",
  ":",
  "nil ",
  "1/2 ",
  '{"process":0,"type":"invoke","f":"read"}\n',
  '{"process":0,"type":"',
  '{"client":7,"type":"ok"},\n',
  '{"history":[',
  "const h = [",
  "12345678901234567890",
  "\\",
  "\\u00",
  ",",
  "0\t:invoke\t:write\t1\n",
  "INFO  jepsen.util - 1\t:ok\t:read\t",
  "w(1,1,1,1)\n",
  "r(1,",
  "w 1 1\n",
  "-----\n",
  "=====\n",
  "[x:=1 y==?]\n",
  "// a\n",
  '[[{"events":[{"Write":{"variable":0,"version":1}}]}]]',
  "# @object atomic-stack\n",
  "[1] call push 5\n",
  "[1] return\n",
  "# queue\n",
  "enq 1 1 2\n",
  "0 1 2 PUSH 1\n",
  "```\n",
  "> ",
  "user=> ",
  "$ cat h\n",
  "\n",
  " ",
  "\r\n",
  "\uFEFF",
  "\u00a0",
  "x",
  "-",
];

/** What a text is read as; anything but a recording or the user's mistake is thrown. */
function outcomeOf(text: string): string {
  try {
    const reading = beginReading({ keep: "operations" });
    for (let at = 0; at < text.length; at += 70_000) reading.push(text.slice(at, at + 70_000));
    return reading.end().format;
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    expect(error.problems.length).toBeGreaterThan(0);
    return "refused";
  }
}

describe("a text of any kind is a history or is refused with a sentence", () => {
  // What takes time with the square of its length, or a stack as deep as it is long, does not come to an end here.
  test.each([
    "; a\n",
    "[",
    "{:a ",
    "(def h ",
    "#_ ",
    '"',
    "\\",
    "\n",
    '{"process":0,"type":"invke"}\n',
    "12345678901234567890 ",
  ])("%j, 200,000 characters of it", slow, (piece) => {
    const many = piece.repeat(200_000 / piece.length);
    const [edn, json] = ["{:process 0, :type :invoke, :f :read}\n", '{"process":0,"type":"invoke","f":"read"}\n'];
    expect(
      [many, many + edn, edn + many, json + many, `{"process":0,"type":"invoke","f":"write","value":"${many}`].map(
        outcomeOf,
      ),
    ).toHaveLength(5);
  });

  test("property: pieces of all formats, mixed and repeated", () => {
    const drawn = fc.tuple(
      fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 4 }),
      fc.constantFrom(1, 2, 30, 1000),
      fc.array(fc.constantFrom(...pieces), { maxLength: 3 }),
    );
    let read = 0;
    fc.assert(
      fc.property(
        drawn,
        ([repeated, times, last]) =>
          void (read += outcomeOf(repeated.join("").repeat(times) + last.join("")) === "refused" ? 0 : 1),
      ),
      { numRuns: sampled(200, 30_000) },
    );
    expect(read).toBeGreaterThan(3);
  });
});

/** How each format writes two whole numbers beyond 2^53. Those of the others are texts, or hashes. */
const large: { readonly [format: string]: (a: bigint, b: bigint) => string } = {
  jsonl: (a, b) =>
    [a, b].map((value, process) => `{"process":${process},"type":"invoke","f":"write","value":${value}}`).join("\n"),
  json: (a, b) =>
    `[${[a, b].map((value, process) => `{"process":${process},"type":"invoke","f":"write","value":${value}}`).join(",")}]`,
  "jepsen-edn": (a, b) =>
    [a, b].map((value, process) => `{:process ${process}, :type :invoke, :f :write, :value ${value}}`).join("\n"),
  "jepsen-json": (a, b) =>
    [a, b]
      .map((value, process) => `{"index":${process},"process":${process},"type":"invoke","f":"write","value":${value}}`)
      .join("\n"),
  "jepsen-log": (a, b) => [a, b].map((value, process) => `${process}\t:invoke\t:write\t${value}`).join("\n"),
  plume: (a, b) => `w(1,${a},0,0)\nw(1,${b},1,1)`,
  awdit: (a, b) => `w 1 ${a}\n-----\nw 1 ${b}`,
  dbcop: (a, b) => `[x:=${a}]\n[x:=${b}]`,
  "dbcop-json": (a, b) =>
    JSON.stringify([[a, b].map((value) => ({ events: [{ Write: { variable: 0, version: String(value) } }] }))]).replace(
      /"(\d{16,})"/g,
      "$1",
    ),
  "dbcop-bincode": (a, b) => dbcopHistory([[a, b].map((value) => dbcopTransaction([dbcopEvent(true, 0, value)]))]),
  limo: (a, b) => `[1] call enq ${a}\n[2] call enq ${b}`,
  fastlin: (a, b) => `# queue\nenq ${a} 1 2\nenq ${b} 3 4`,
};
const WITHOUT = ["porcupine", "cobra"];

test("property: whole numbers beyond 2^53 keep their value, and are numbers, in every format", () => {
  expect([...Object.keys(large), ...WITHOUT].sort()).toEqual(Object.keys(formats).sort());
  fc.assert(
    fc.property(
      fc.constantFrom(...Object.keys(large)),
      fc.bigInt({ min: 2n ** 53n, max: 2n ** 63n - 2n }),
      (format, number) => {
        const { format: found, history } = readHistory(large[format]!(number, number + 1n));
        const numbers = history.flatMap(({ type, value }) =>
          type === "invoke" ? [Array.isArray(value) ? (value as readonly (readonly unknown[])[])[0]![2] : value] : [],
        );
        expect([found, numbers]).toEqual([format, [number, number + 1n]]);
      },
    ),
    { numRuns: cases(300) },
  );
});
