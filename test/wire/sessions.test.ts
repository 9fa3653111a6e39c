/** What a decoder must remember of its connection. The messages follow each protocol's specification. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { decodeValue } from "../../sim/wire/postgres/binary.ts";
import { abbreviateWith, sqlOperation } from "../../sim/wire/sql/statements.ts";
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
  [1083, "000000036c8f9110", "04:05:06.25"],
  [1186, "000000036c9361a0000000030000000e", "1 year 2 mons 3 days 04:05:06.5"],
  [1186, "00000001ad274800ffffffff00000000", "-1 days +02:00:00"],
  [1186, "fffffffebe228a000000000000000001", "1 mon -01:30:00"],
  [1186, "00000053d1ac10000000000000000000", "100:00:00"],
  [1186, "000000000000000000000000fffffff3", "-1 years -1 mons"],
  [1009, "0000000100000000000000190000000100000001000000066d61696c2d33", "{mail-3}"],
  [1009, "000000000000000000000019", "{}"],
  [
    1009,
    "00000001000000010000001900000006000000010000000361206200000000ffffffff000000046e756c6c00000005782c22795c00000002c3a9",
    String.raw`{"a b","",NULL,"null","x,\"y\\",é}`,
  ],
  [
    1007,
    "0000000200000000000000170000000200000001000000020000000100000004000000010000000400000002000000040000000300000004fffffffc",
    "{{1,2},{3,-4}}",
  ],
  [1016, "0000000100000000000000140000000200000000000000080000000000000007000000080000000000000008", "[0:1]={7,8}"],
  [1000, "000000010000000000000010000000020000000100000001010000000100", "{t,f}"],
  [3807, "000000010000000000000eda000000010000000100000009017b2261223a20317d", String.raw`{"{\"a\": 1}"}`],
  [
    1231,
    "0000000100000000000006a400000002000000010000000c0002000000000002000113880000000a00010000400000000002",
    "{1.50,-2}",
  ],
  [1185, "0000000100000000000004a00000000100000001000000080002f62d06b66800", '{"2026-06-01 10:00:00+00"}'],
];

test.each(VALUES)("PostgreSQL's type %d with the bytes %s is %s", (type, hex, text) => {
  expect(decodeValue(bytesOf(hex), { type, isBinary: true })).toBe(text);
});

test("any bytes of any type give a short text", () => {
  const isShort = ([type]: (typeof VALUES)[number], bytes: Uint8Array): boolean =>
    decodeValue(String.fromCharCode(...bytes), { type, isBinary: true }).length < 600;
  fc.assert(fc.property(fc.constantFrom(...VALUES), fc.uint8Array({ maxLength: 16 }), isShort), { numRuns: 2000 });
});

test("a damaged array is decoded or reported, and its text stays short", () => {
  const arrays = fc.constantFrom(...VALUES.filter(([, , text]) => text.endsWith("}")));
  const edits = fc.array(fc.tuple(fc.nat(60), fc.constantFrom(0, 1, 2, 6, 7, 127, 128, 255)), { maxLength: 3 });
  const isSafe = ([type, hex]: (typeof VALUES)[number], changes: [number, number][], length: number): boolean => {
    const bytes = Buffer.from(hex, "hex").subarray(0, length);
    for (const [at, byte] of changes) bytes[at] = byte;
    let isUndecoded = false;
    const text = decodeValue(bytes.toString("latin1"), { type, isBinary: true }, () => (isUndecoded = true));
    return text.length < 600 && (isUndecoded || !text.startsWith("\\x"));
  };
  fc.assert(fc.property(arrays, edits, fc.nat(200), isSafe), { numRuns: 5000, seed: 1 });
});

test.each([
  [
    "WITH next AS (SELECT id FROM q FOR UPDATE), taken AS (UPDATE q SET n = (1) RETURNING *) SELECT * FROM taken",
    "WITH … UPDATE q SET n = (1) RETURNING * …",
  ],
  ["with a as (delete from q) insert into log (a) select ')'", "WITH … delete from q … insert into log (a) select ')'"],
  [`WITH a AS (SELECT ${"1 + ".repeat(2_000)}1) DELETE FROM q`, "WITH … DELETE FROM q"],
  ["WITH a AS (SELECT '(UPDATE') SELECT 1", "WITH a AS (SELECT '(UPDATE') SELECT 1"],
])("WITH statement %# is shortened to the parts that write", (sql, brief) => {
  expect(abbreviateWith(sqlOperation(sql).text)).toBe(brief);
});

test("an array of one element selects a row", () => {
  const whereOf = (ids: string) => sqlOperation("DELETE FROM q WHERE id = ANY($1::int[])", [ids]).accesses[0]?.where;
  expect([whereOf("{7}"), whereOf("{7,8}")]).toEqual([{ id: "7" }, {}]);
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
