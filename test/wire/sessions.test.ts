/** What a decoder must remember of its connection. The messages follow each protocol's specification. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { decodeValue } from "../../sim/wire/postgres/binary.ts";
import { follow, linesOf, type Piece } from "./support.ts";

const bytesOf = (hex: string): string => Buffer.from(hex, "hex").toString("latin1");
const int = (size: number, value: number): string => bytesOf(value.toString(16).padStart(2 * size, "0"));
const sized = (size: number, body: string): string => int(size, body.length) + body;
const list = (size: number, ...items: string[]): string => int(size, items.length) + items.join("");
const inTurns = (...all: string[]): Piece[] => all.map((bytes, at) => [1, at % 2 === 0, bytes]);

/** From PostgreSQL: a type's OID, a value through the type's send function, and the value's text. */
const VALUES: [number, string, string][] = [
  [21, "3039", "12345"],
  [20, "ffdfffffffffffff", "-9007199254740993"],
  [16, "01", "t"],
  [700, "3dcccccd", "0.1"],
  [701, "c033fd70a3d70a3d", "-19.99"],
  [1082, "ffffffff", "1999-12-31"],
  [1082, "7fffffff", "infinity"],
  [1114, "fffc96188bb23190", "1969-07-20 20:17:40.25"],
  [1184, "0002f62d06b66800", "2026-06-01 10:00:00+00"],
  [2950, "41414141424243434444454545454545", "41414141-4242-4343-4444-454545454545"],
  [3802, "015b315d", "[1]"],
  [1700, "0003000140000002000109291770", "-12345.60"],
  [1700, "0001fffe0000000604b0", "0.000012"],
  [1700, "00010002000000000001", "100000000"],
  [1700, "0000000000000000", "0"],
  [1700, "00000000c0000000", "NaN"],
];

test.each(VALUES)("PostgreSQL's type %d with the bytes %s is %s", (type, hex, text) => {
  expect(decodeValue(bytesOf(hex), { type, isBinary: true })).toBe(text);
});

test("any bytes of any type give a short text", () => {
  const isShort = ([type]: (typeof VALUES)[number], bytes: Uint8Array): boolean =>
    decodeValue(String.fromCharCode(...bytes), { type, isBinary: true }).length < 600;
  fc.assert(fc.property(fc.constantFrom(...VALUES), fc.uint8Array({ maxLength: 16 }), isShort), { numRuns: 2000 });
});

test("PostgreSQL's types come from Parse, or from the server's description", () => {
  const frame = (type: string, body = ""): string => type + int(4, body.length + 4) + body;
  const [binary, value, smallint] = [list(2, int(2, 1)), list(2, sized(4, int(2, 12345))), list(2, int(4, 21))];
  const [ready, execute] = [frame("Z", "I"), frame("B", `\0s\0${binary}${value}${binary}`) + frame("S")];
  const { operations } = follow(
    inTurns(
      frame("", "\0\x03\0\0user\0a\0\0") + frame("P", `s\0SELECT $1\0\0\0`) + frame("D", "Ss\0") + frame("S"),
      frame("t", smallint) + frame("T", list(2, `n\0${int(6, 0)}${int(4, 21)}${int(8, 0)}`)) + ready,
      execute,
      frame("D", value) + frame("C", "SELECT 1\0") + ready,
      frame("P", `s\0SELECT 1 + $1\0${smallint}`) + execute,
    ),
  );
  expect(operations).toMatchObject([
    { text: "SELECT 12345", reply: { rows: [["12345"]] } },
    { text: "SELECT 1 + 12345" },
  ]);
});

test.each([">", "*"])("Redis's confirmations and messages of type %s do not shift its replies", (type) => {
  const array = (first: string, ...lines: string[]): string =>
    lines
      .map((line) => line.split(" ").map((word) => `$${word.length}\r\n${word}\r\n`))
      .map((words) => `${first}${words.length}\r\n${words.join("")}`)
      .join("");
  const pushes = array(type, "subscribe a 1", "subscribe b 2", "message a hi", "unsubscribe a 1", "unsubscribe b 0");
  const lines = linesOf(inTurns(array("*", "SUBSCRIBE a b", "UNSUBSCRIBE", "INCR n"), `${pushes}:7\r\n`));
  expect(lines.at(-1)).toBe("INCR n => 7");
});

test("an incremental Kafka fetch reads the partitions of its session", () => {
  const topic = (items: string[]): string =>
    items.length === 0 ? list(4) : list(4, sized(2, "orders") + list(4, ...items));
  const at = (index: number, offset: number): string => int(4, index) + int(8, offset) + int(12, 0);
  const fetch = (epoch: number, changed: string[], forgotten: string[] = []): Piece => {
    const header = int(2, 1) + int(2, 7) + int(4, epoch) + sized(2, "java");
    return [1, true, sized(4, header + int(21, 0) + int(4, epoch) + topic(changed) + topic(forgotten))];
  };
  const requests = [
    fetch(0, [at(0, 5), at(1, 6)]),
    fetch(1, []),
    fetch(2, [at(0, 9)], [int(4, 1)]),
    fetch(0, [at(2, 0)]),
  ];
  const both = "Fetch orders[0]@5; orders[1]@6";
  expect(linesOf(requests)).toEqual([both, both, "Fetch orders[0]@9", "Fetch orders[2]@0"]);
});
