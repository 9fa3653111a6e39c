/** What contradicts a pass, what is no cause, and what a crash keeps. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { crashFor } from "../../../sim/guests/common/guest.ts";
import { parseJson } from "../../../sim/guests/contract/records.ts";
import { run } from "../../runs.ts";
import { detailLines } from "../../../sim/scenario/outcome/thrown.ts";
import { Answers } from "../../../sim/services/host/answers.ts";
import { outcomeOf } from "../../../sim/services/host/commands/outcome.ts";
import { summaryIn } from "../../../sim/services/host/commands/summary.ts";
import { mayThrow } from "../../../sim/services/host/source-oversights.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const folder = folders()({
  "api.cjs": `const fs = require("fs");
    let saves = 0;
    require("http").createServer(({ url }, response) => {
      if (url === "/save") fs.writeFileSync("note", "saved");
      response.setHeader("saves", (saves += Number(url === "/save")));
      if (url === "/broken") response.statusCode = 500;
      response.end(fs.existsSync("note") ? fs.readFileSync("note") : "missing");
    }).listen(80);`,
  "note.mjs": `export const client = async () => void (await fetch("http://api/save"));
    export const check = async () => (console.log("note:" + (await (await fetch("http://api/")).text())), true);`,
  "typo.mjs": `export { client } from "./note.mjs";
    export const check = () => JSON.parse("{");`,
  "broken.mjs": `export { client } from "./note.mjs";
    export const check = async () => (await fetch("http://api/broken")).ok;`,
  "wrong.mjs": `export { client } from "./note.mjs";
    export const check = async () => (await (await fetch("http://api/")).text()) === "other";`,
  "count.mjs": `export { client } from "./note.mjs";
    export const check = async () => (await fetch("http://api/")).headers.get("saves") === "1";`,
  "token.mjs": `export const check = () => { throw new Error("certificate is not yet valid"); };`,
});
const { simulate, parse } = project(folder);
const base = { services: { api: { run: "api.cjs" } }, workload: { script: [{ at: "1s", client: "c1" }] } };

test.each([
  ["Ran 2 tests in 0.001s\n\nFAILED (failures=1)", "failed"],
  ["Ran 2 tests in 0.001s\n\nOK (skipped=2)", "skipped"],
  ["Ran 2 tests in 0.001s\n\nOK (skipped=1)", "passed"],
  ["===== 1 failed, 3 passed in 0.12s =====", "failed"],
  ["1 failed in 0.1s\n1 passed, 1 xfailed in 0.1s", "passed"],
  ["2 skipped, 1 warning in 0.01s", "skipped"],
  ["--- FAIL: TestSum (0.00s)\nFAIL\nFAIL\tshop\t0.01s", "failed"],
  ["ok  \tshop\t0.01s\nok  \tshop/db\t0.01s [no tests to run]", "passed"],
  ["# pass 0\n# fail 1", "failed"],
  ["Tests:       1 failed, 2 passed, 3 total", "failed"],
  ["test result: ok. 3 passed; 0 failed; 0 ignored\ntest result: ok. 0 passed; 0 failed; 0 ignored", "passed"],
  ["Test Suites: 1 failed, 1 passed, 2 total\nTests:       1 passed, 1 total", "failed"],
  [
    "Test Suites: 1 failed, 1 total\nTests: 0 total\nTest Suites: 1 passed, 1 total\nTests: 1 passed, 1 total",
    "passed",
  ],
  [" Test Files  1 failed | 1 passed (2)\n      Tests  1 passed (1)", "failed"],
  [" Test Files  1 passed (1)\n      Tests  1 passed (1)\n     Errors  1 error", "failed"],
  ["# pass 1\n# fail 0\n# cancelled 1", "failed"],
  ["# pass 1\n# fail 0\n# cancelled 0", "passed"],
  ["3 examples, 0 failures, 3 pending", "skipped"],
  ["  2 passing (9ms)\n  1 failing", "failed"],
  ["OK\nERROR payment FAILED, 3 failed attempts", undefined],
  ["Traceback (most recent call last):\nAssertionError: wrong total\ndone", "failed"],
  ["AssertionError: not yet\n1 passed in 0.1s", "passed"],
  ["ok 1 adds\nnot ok 2 sums", "failed"],
  ["not ok 2 sums # todo", undefined],
  ["check.sh: 3: jq: not found\ndone", "failed"],
  ["FAIL: 2 orders are missing", "failed"],
  ["order 3: not found", undefined],
  ["120 requests in 2.5s", undefined],
])("the summary of %j is %s", (output, type) => {
  const summary = summaryIn(output.split("\n"));
  expect(typeof summary === "object" ? summary.type : summary).toBe(type);
});

test("the error of unittest has the message that follows its diff", () => {
  const output = ["FAIL: test_sum (t.Sum.test_sum)", "AssertionError: '5' != '4'", "- 5", "+ 4", " : the sum is wrong"];
  const ending = { exit: crashFor({ type: "exit", code: 1 }), output, xmlFiles: [], systemCalls: 0, operations: 0 };
  expect(outcomeOf("suite", ending).error?.quoted).toBe("AssertionError: '5' != '4' : the sum is wrong");
});

test("a command is in doubt if it got only server errors or resets", () => {
  const answers = new Answers();
  answers.onSegment("c1", "SYN-ACK", 1);
  answers.onStatus("c1", 404, 2);
  expect(answers.since("c1", 0)).toEqual({ wasServed: true });
  answers.onStatus("c1", 503, 4);
  answers.onSegment("c1", "RST", 6);
  expect([0, 3, 5, 7].map((ns) => answers.since("c1", ns).doubt?.type)).toEqual([
    undefined,
    "status",
    "refused",
    undefined,
  ]);
});

test("a record may have Python's NaN and Infinity, and valid JSON is unchanged", () => {
  expect(parseJson('{"a": [NaN, -Infinity], "b": "\\" NaN"}')).toEqual({ a: ["NaN", "-Infinity"], b: '" NaN' });
  const texts = fc.array(fc.string({ unit: fc.constantFrom("NaN", '"', "\\", "Infinity", " ") }));
  fc.assert(fc.property(texts, (value) => void expect(parseJson(JSON.stringify(value))).toEqual(value)));
});

test.each([
  ["f(); // throw later", false],
  ["log('😀 throw', `throw`, /throw/); /* reject( */", false],
  ["const url: string = 'http://api'; throw url;", true],
  ["`${(() => { throw 1; })()}`", true],
])("%s can throw: %s", (text, expected) => expect(mayThrow([{ name: "test.ts", text }])).toBe(expected));

test.each([
  ["5s", "missing"],
  ["7s", ""],
  ["34s", ""],
  ["36s", "saved"],
])("a power cut at %s leaves a file from 1s as %j", (at, note) => {
  const faults = [{ at, for: "1s", crash: "api" }];
  expect(simulate({ ...base, test: "note.mjs", duration: "40s", faults }).lines).toContain(`note:${note}`);
});

test("a date in the future is explained", () => {
  expect(simulate({ ...base, test: "token.mjs" }).warnings).toEqual([expect.stringContaining("2025-01-01")]);
});

test("requests that only preceded a failure are not its cause", () => {
  const report = (more: object) =>
    detailLines(run(parse({ ...base, ...more }), { explains: true }).result, "check").join("\n");
  const down = report({ test: "note.mjs", faults: [{ at: "2s", kill: "api" }] });
  const broken = report({ test: "broken.mjs" });
  expect([report({ test: "typo.mjs" }), down, broken].filter((text) => text.includes("GET /save"))).toEqual([]);
  expect(down).toContain("Down at the failure:\n  api, since 2s");
  expect(broken).toContain("GET /broken");
});

test("a fault is in the cause only if the failure needs it", () => {
  const hasFault = (test: string) => {
    const { result } = run(parse({ ...base, test, faults: [{ at: "2s", for: "1s", kill: "api" }] }), {
      explains: true,
    });
    return result.services!.failures[0]!.story!.steps.some(({ type }) => type === "fault");
  };
  expect([hasFault("wrong.mjs"), hasFault("count.mjs")]).toEqual([false, true]);
});
