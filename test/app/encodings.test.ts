import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { readHistoryFile } from "../../sim/cli/check/read.ts";
import { historyChunks, wholeText } from "../../sim/input/decode.ts";
import { readText } from "../../sim/app/load/text-file.node.ts";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";

function fileOf(content: string | Uint8Array, name = "file.txt"): string {
  const path = join(emptyFolder(), name);
  writeFileSync(path, content);
  return path;
}

const utf16 = (text: string, isBigEndian = false): Buffer =>
  isBigEndian ? Buffer.from(text, "utf16le").swap16() : Buffer.from(text, "utf16le");

/** What is wrong with a file, by its place. */
function refusal(path: string): string {
  try {
    readText(path, "file.txt");
  } catch (error) {
    if (error instanceof InputError)
      return error.diagnostics
        .map(({ line, column, message, hint }) => `${line}:${column} ${message} | ${hint}`)
        .join("\n");
    throw error;
  }
  return "nothing";
}

describe("a text is the same in", () => {
  const text = "name: Zürich – 東京 😀\r\nseed: 1\n";
  it.each([
    ["UTF-8", text],
    ["UTF-8 with a mark", `\uFEFF${text}`],
    ["UTF-16 with a mark, as PowerShell saves it", utf16(`\uFEFF${text}`)],
    ["UTF-16 the other way round", utf16(`\uFEFF${text}`, true)],
    ["gzip", gzipSync(text)],
    ["the line ends of old Macs, which Excel still writes", text.replace(/\r?\n/g, "\r")],
  ])("%s", (_, bytes) => expect(readText(fileOf(bytes)).replaceAll("\r\n", "\n")).toBe(text.replaceAll("\r\n", "\n")));

  it("nothing at all, and with a character that has no business there", () => {
    expect([readText(fileOf("")), readText(fileOf("name: a\0b\nseed: 1"))]).toEqual(["", "name: a\0b\nseed: 1"]);
  });
});

describe("a file that is not valid text gets one message", () => {
  const SAVE = "save it as UTF-8";
  it.each([
    ["Windows-1252", "protocol: raft\nname: Grüße aus Köln\n", SAVE],
    ["UTF-8 that ends within a character", "name: caf\xc3", SAVE],
    ["UTF-16 that ends within a character", "\xff\xfea\0b", SAVE],
    ["UTF-16 without a mark", "Z\0ü\0", SAVE],
    [
      "a spreadsheet",
      "PK\x03\x04\x14\0\0\0\xff",
      "it is a spreadsheet or a zip archive: save the sheet as CSV (UTF-8), or extract the archive",
    ],
  ])("%s", (_, bytes, hint) =>
    expect(refusal(fileOf(Buffer.from(bytes, "latin1")))).toBe(`1:1 this file is not valid text | ${hint}`),
  );

  it("in a history, where two keys would otherwise become one", async () => {
    const lines = ["Müller", "Möller"].map(
      (key) => `{"process":0,"type":"invoke","f":"write","key":"${key}","value":1}\n`,
    );
    const reading = readHistoryFile(fileOf(Buffer.from(lines.join(""), "latin1"), "keys.jsonl"), {}, () => undefined);
    await expect(reading).rejects.toThrow("keys.jsonl:1:1: this file is not valid text");
  });
});

it("a character may span two chunks", () => {
  const bytes = Buffer.from("東京");
  expect(wholeText([bytes.subarray(0, 4), bytes.subarray(4)], "file")).toBe("東京");
});

it("a history is read as bytes if a binary format recognises it, or is named", () => {
  const read = (bytes: string, format?: string): string =>
    [...historyChunks([Buffer.from(bytes, "latin1")], "file", format)].join("");
  const cobraLog = "S\0\0\0\0\0\0\0\xff";

  expect(read(cobraLog)).toBe(cobraLog);
  expect(read("\xff\0\0\0", "dbcop-bincode")).toBe("\xff\0\0\0");
  expect(() => read("\xff\0\0\0")).toThrow("this file is not valid text");
});

it.each([
  ["東京", 4],
  ["e\u0301", 1],
  ["😀", 2],
])("a caret is in its place after %s, and as wide as it", (word, columns) => {
  const marked = { file: "a", line: 1, message: "wrong", excerpt: `${word} ${word}`, length: word.length };
  const { message } = new InputError([{ ...marked, column: word.length + 2 }]);

  expect(message.split("\n")[2]).toBe(`   | ${" ".repeat(columns + 1)}${"^".padEnd(columns, "~")}`);
});

it("a scenario and its table of latencies are read as PowerShell and Excel save them", slow, async () => {
  const cwd = emptyFolder();
  writeFileSync(
    join(cwd, "a.yaml"),
    utf16("\uFEFFversion: 1\r\nprotocol: raft\r\nduration: 1s\r\nnetwork: { latency: empirical(rtt.csv) }\r\n"),
  );
  writeFileSync(join(cwd, "rtt.csv"), utf16("\uFEFFlatency_ms\tcity\r\n1\tZürich\r\n2.5\tPlzeň\r\n"));
  writeFileSync(
    join(cwd, "b.yaml"),
    "version: 1\nprotocol: raft\nduration: 1s\nnetwork: { latency: empirical(1ms 2.5ms) }\n",
  );
  const [a, b] = [
    await splitbrain(["run", "a.yaml", "--json"], { cwd }),
    await splitbrain(["run", "b.yaml", "--json"], { cwd }),
  ];
  expect([a.code, JSON.parse(a.stdout).digest]).toEqual([0, JSON.parse(b.stdout).digest]);
});
