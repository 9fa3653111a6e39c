import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { csvCell, readCsv } from "../../../sim/scenario/values/csv.ts";
import { decimalOf, plainNumber } from "../../../sim/scenario/values/decimals.ts";
import { cases } from "../../cases.ts";

const cells = (text: string): string[][] => readCsv(text).rows.map((row) => row.cells.map((cell) => cell.text));

describe("a table's cells", () => {
  it.each([
    [
      "commas",
      "a,b\n1,2\n",
      [
        ["a", "b"],
        ["1", "2"],
      ],
    ],
    [
      "semicolons, with decimal commas",
      "a;b\r\n1,5;2,5\r\n",
      [
        ["a", "b"],
        ["1,5", "2,5"],
      ],
    ],
    [
      "tabs",
      "a\tb\n1,5\tParis, France\n",
      [
        ["a", "b"],
        ["1,5", "Paris, France"],
      ],
    ],
    [
      "nothing, where each line is a number with a decimal comma",
      "latency_ms\n1,5\n2\n",
      [["latency_ms"], ["1,5"], ["2"]],
    ],
    ["what its first line says", "sep=;\na,b;c\n", [["a,b", "c"]]],
    [
      "quotes around what has commas, quotes and line breaks",
      '"a, b","say ""c"""\n"d\ne", f \n',
      [
        ["a, b", 'say "c"'],
        ["d\ne", "f"],
      ],
    ],
    [
      "a quote that is a mark for inches, or is never closed",
      'a,b\n5",6\n"7,8\n',
      [
        ["a", "b"],
        ['5"', "6"],
        ['"7', "8"],
      ],
    ],
    [
      "rows of empty cells, which are left out",
      "a,b\n,,\n\n , \n1,2",
      [
        ["a", "b"],
        ["1", "2"],
      ],
    ],
  ])("stand between %s", (_, text, expected) => expect(cells(text)).toEqual(expected));

  it("are no comments where a spreadsheet had no value", () => {
    const { rows, comments } = readCsv('# by: nodes, and more,,\n"# note: a, b",,\n#N/A,1\n#NV,2\n#DIV/0!,3\n#5ms,4\n');
    expect(comments.map(({ text }) => text)).toEqual(["by: nodes, and more", "note: a, b", "5ms,4"]);
    expect(rows.map((row) => row.cells[0]?.text)).toEqual(["#N/A", "#NV", "#DIV/0!"]);
  });

  it("know where they stand in the text", () => {
    const text = 'x; "y z" ;\n  7,5 ;8';
    expect(
      readCsv(text)
        .rows.flatMap((row) => row.cells)
        .map((cell) => text.slice(cell.at, cell.at + cell.text.length)),
    ).toEqual(["x", "y z", "", "7,5", "8"]);
  });
});

describe("a cell that a spreadsheet would compute", () => {
  it.each([
    ["=1+1", "'=1+1"],
    ["-20ms..20ms", "'-20ms..20ms"],
    ["+1", "+1"],
    ["-1.5e-7", "-1.5e-7"],
    ["@SUM(A1)", "'@SUM(A1)"],
    ["＝1+1", "'＝1+1"],
    ['=HYPERLINK("http://x","y")', `"'=HYPERLINK(""http://x"",""y"")"`],
    ["150ms..300ms", "150ms..300ms"],
    ["it's", "it's"],
  ])("%s stands there as %s, a text", (text, written) => expect(csvCell(text)).toBe(written));

  it("property: comes back as it was", () => {
    const text = fc
      .string({ unit: fc.constantFrom(..."=+-@'\",;\t\n 1a＝"), maxLength: 8 })
      .filter((one) => one.trim() === one && !one.startsWith("#"));
    fc.assert(
      fc.property(
        fc.array(text, { minLength: 2, maxLength: 4 }).filter((row) => row.some((one) => one !== "")),
        (row) => {
          const table = [["a", "b", "c", "d"].slice(0, row.length), row]
            .map((line) => line.map(csvCell).join(","))
            .join("\n");
          expect(cells(`sep=,\n${table}`)[1]).toEqual(row);
        },
      ),
      { numRuns: cases(500) },
    );
  });
});

describe("a number is read as its table writes numbers", () => {
  const all = (texts: readonly string[], separator: "," | ";" | "\t" | ""): string[] | string => {
    const found = decimalOf(
      texts.map((text, at) => ({ text, at })),
      separator,
    );
    return "why" in found ? found.why : texts.map((text) => plainNumber(text, found.decimal));
  };
  it.each([
    [";", ["1,5", "2"], ["1.5", "2"]],
    [";", ["1,234", "2"], ["1.234", "2"]],
    [";", ["1.234,5", "12.345.678,25 ms"], ["1234.5", "12345678.25 ms"]],
    [";", ["1.234", "0.5"], ["1.234", "0.5"]],
    [";", ["1.234", "2.000"], ["1.234", "2.000"]],
    [";", ["1.234", "532"], "`1.234` is ambiguous: it could be 1234 or 1.234"],
    [",", ["1,234.5", "7"], ["1234.5", "7"]],
    [",", ["1,234", "7"], "`1,234` is ambiguous: it could be 1234 or 1.234"],
    [",", ["1.234", "7"], ["1.234", "7"]],
    ["\t", ["1,5", "2,25s"], ["1.5", "2.25s"]],
    ["\t", ["1.5", "2,5"], "`2,5` uses a different decimal mark from the numbers above it"],
    ["", ["1 234,5", "−3,25", "1'234'567,5"], ["1234.5", "-3.25", "1234567.5"]],
    [",", ["1.705E+02", ".5", "n/a"], ["1.705E+02", ".5", "n/a"]],
    [",", ["10.0.0.1", "5"], ["10.0.0.1", "5"]],
  ] as const)("between %j: %j", (separator, texts, expected) => expect(all(texts, separator)).toEqual(expected));
});
