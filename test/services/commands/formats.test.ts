// @module-tag programs
/** JUnit reports and the channel's records. pytest 7, Node.js 20 and Antithesis's Python SDK wrote the files in `written`. */
import { readFileSync } from "node:fs";
import fc from "fast-check";
import { expect, test } from "vitest";
import { readRecord } from "../../../sim/guests/contract/records.ts";
import { markedIn } from "../../../sim/services/host/code-facts.ts";
import { readJunit } from "../../../sim/services/host/commands/junit.ts";
import { cases, slow } from "../../cases.ts";

const written = (name: string): string => readFileSync(new URL(`written/${name}`, import.meta.url), "utf8");

test("pytest's report gives the tests that ran, and the name, message and line of each failure", () => {
  expect(readJunit(written("pytest.xml"))).toEqual({
    tests: 3,
    failures: [
      {
        name: "test_orders.test_total",
        message: "AssertionError: the total is <wrong> & red\nassert 3 == 4",
        place: "test_orders.py:7",
      },
      {
        name: "test_orders.test_error",
        message: 'failed on setup with "ConnectionError: db:5432 refused"',
        place: "test_orders.py:9",
      },
    ],
  });
});

test("so does that of `node --test`, also with a BOM and CRLF", () => {
  const expected = { tests: 2, failures: [{ name: "has a total", message: "3 == 4", place: "orders.test.mjs:6" }] };
  expect(readJunit(written("node.xml"))).toEqual(expected);
  expect(readJunit(`\uFEFF${written("node.xml").replaceAll("\n", "\r\n")}`)).toEqual(expected);
});

test("a failure without a message of its own is described by its text, and a host is no place", () => {
  const text = "=== RUN   TestPay\n dial api.example.com:443\n pay_test.go:12: refused\n--- FAIL: TestPay (0.00s)";
  const xml = `<testsuite><testcase classname="shop" name="TestPay"><failure message="Failed">${text}</failure></testcase></testsuite>`;
  expect(readJunit(xml)?.failures).toEqual([
    { name: "shop.TestPay", message: "dial api.example.com:443\n pay_test.go:12: refused", place: "pay_test.go:12" },
  ]);
});

test("other XML, and a damaged report, are no report", slow, () => {
  expect(readJunit("<coverage><testsuite/></coverage>")).toBeUndefined();
  expect(readJunit(`<testsuite>${"<a>".repeat(20_000)}`)).toBeUndefined();
  const xml = written("pytest.xml");
  const at = fc.nat(xml.length - 1);
  const damage = (from: number, to: number, text: string): void => {
    expect(readJunit(xml.slice(0, from) + text + xml.slice(Math.max(from, to)))?.tests ?? 0).toBeLessThanOrEqual(4);
  };
  fc.assert(fc.property(at, at, fc.string({ unit: "binary", maxLength: 5 }), damage), { numRuns: cases(300) });
});

test("the records of an Antithesis SDK have the meaning of the calls that wrote them", () => {
  const records = written("sdk.jsonl").trim().split("\n");
  expect(records.map((line) => readRecord(line, true))).toMatchObject([
    { type: "sdk" },
    { kind: "always", name: "a", holds: true, place: "a.py:3", isOptional: false },
    { kind: "always", name: "a", holds: false, details: { n: 1 } },
    { kind: "always", name: "b", holds: true, isOptional: true },
    { kind: "sometimes", name: "c", holds: false },
    { kind: "reachable", name: "d", holds: true },
    { kind: "unreachable", name: "e", holds: false },
    // An event may have any name.
    { type: "event" },
    { type: "setupComplete" },
  ]);
  const declared = (records[6] as string).replace('"hit": true', '"hit": false');
  expect(readRecord(declared, true)).toMatchObject({ kind: "unreachable", holds: undefined });
});

test.each([
  ['{"always": "a"}', "`holds` must be true or false"],
  ['{"always": "a", "holds": "false"}', "`holds` must be true or false"],
  ['{"always": true, "holds": true}', "`always` must be a name of 1 to 1,000 characters"],
  ['{"always": "a", "sometimes": "a", "holds": true}', "it has both `always` and `sometimes`"],
  ["{'always': 'a', 'holds': False}", "it is not a JSON object"],
  ['{"type": "start"}', "`type` must be invoke, ok, fail or info"],
  [`{"type": "ok", "value": ${"[".repeat(200)}${"]".repeat(200)}}`, "it is nested more than 100 levels deep"],
])("%.50s is refused", (line, reason) => {
  expect(readRecord(line, false)).toEqual({ type: "unreadable", reason });
});

test("no record fails an assertion unless it says so, and none throws", () => {
  const keys = "always sometimes holds declare faultPoint type f key process antithesis_assert antithesis_setup";
  const fields = fc.dictionary(fc.constantFrom(...keys.split(" ")), fc.jsonValue({ maxDepth: 2 }));
  const read = (object: { [key: string]: unknown }, isOfSdk: boolean): void => {
    const record = readRecord(JSON.stringify(object), isOfSdk);
    if (record.type === "assertion") expect(record.holds).toBe(object["holds"]);
  };
  fc.assert(fc.property(fields, fc.boolean(), read), { numRuns: cases(1_000) });
});

test("the name of an `always` is found in the source, and no string of its condition or details", () => {
  const source = `always(kinds.includes("a", 1), "first", { kind: "b" });\nalways(x, \`order \${id}\`, { a: 1, b: "c" });`;
  expect(markedIn([source]).always).toEqual(["first"]);
});
