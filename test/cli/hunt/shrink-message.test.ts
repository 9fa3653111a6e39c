/** One assertion that catches two bugs: shrinking must not replace one with the other in silence. */
import { expect, test } from "vitest";
import { ShrinkTime } from "../../../sim/app/hunt/shrink-time.ts";
import { Tally } from "../../../sim/campaign/hunt/tally.ts";
import { withoutResult } from "../../../sim/campaign/jobs/outcome.ts";
import { isOtherWording, wordsOfMessage } from "../../../sim/explain/free-text.ts";
import { folderWith } from "../../services/compose/support.ts";
import { splitbrain } from "../cli.ts";
import { slow } from "../../cases.ts";

test.each([
  ["task 8e1a6598-3028-497b is missing", "task 8e1a6598-3028-497b is started", true],
  ["task 8e1a6598-3028-497b is missing", "task f00d-1 is missing", false],
  ["test_tasks failed: task 1 is missing", "test_tasks failed: task 1 is failed", true],
  ["test_tasks failed: task 1 is failed", "test_tasks failed: task 1 is missing", true],
  ["assert ['paid', 'paid', 'pa...id'] == []", "assert ['paid'] == []", false],
  ["assert 2 == 1", "assert 0 == 1", true],
  ["job-2-0 ran 0 times", "job-1-3 ran 7 times", true],
  ["order 7 was charged 0 times", "order 7 was charged 2 times", true],
  ["order-7 has 2 charges", "order-7 has 0 charges", true],
  ["job-2-0 ran 7 times", "job-1-3 ran 2 times", false],
  ["job 0 was lost", "job 7 was lost", false],
  ["found 4 rows, expected 5", "found 0 rows, expected 1", false],
  ["expected 57 to be 58", "expected +0 to be 1", false],
  ["3 orders were lost: o1, o2, o3", "1 order were lost: o1", false],
  ["expected [ Array(12) ] to deeply equal []", "expected [ { status: 'paid' } ] to deeply equal []", false],
  ["[a, a, a] Left contains 3 more items", "[a] Left contains one more item", false],
])("%s / %s: another message is %s", (one, other, expected) => {
  expect(isOtherWording(wordsOfMessage(one), wordsOfMessage(other))).toBe(expected);
});

/** The check fails with any number of calls, but says "missing" only from `calls` on. */
async function shrunk(calls: number) {
  const cwd = folderWith({
    "api.mjs": `import http from "node:http"; http.createServer((_, response) => response.end()).listen(80);`,
    "test.mjs": `import assert from "node:assert";
      let count = 0;
      export async function client() { await fetch("http://api"); count += 1; }
      export const check = () => assert.ok(count === 0, "task " + count + (count < ${calls} ? " is started" : " is missing"));`,
    "s.yaml": `{ version: 1, services: { api: { run: api.mjs } }, test: test.mjs, duration: 2s, workload: { rate: 30/s } }`,
  });
  const { stdout } = await splitbrain(["shrink", "s.yaml", "--workers", "1", "--json"], { cwd });
  return { cwd, ...JSON.parse(stdout) };
}

test("shrinking keeps the message", async () => {
  const { message, operations, original } = await shrunk(3);
  expect([message, operations, original]).toEqual([expect.stringContaining("task 3 is missing"), 3, undefined]);
});

test(
  "if the message keeps the scenario large, it changes, and the original is quoted and still runs",
  slow,
  async () => {
    const { cwd, message, operations, original } = await shrunk(20);
    expect([message, operations]).toEqual([expect.stringContaining("task 1 is started"), 1]);
    expect(original.message).toContain("is missing");
    const rerun = await splitbrain(["run", original.scenario, "--no-trace"], { cwd });
    expect(rerun).toMatchObject({ code: 1, stdout: expect.stringMatching(/is\s+missing/) });
  },
);

test("a hunt that keeps going lists each other message of one assertion once", () => {
  const tally = new Tally();
  for (const [seed, message] of ["t1 is missing", "t2 is started", "t3 is missing", "t4 is started"].entries()) {
    const job = { index: seed, seed };
    const failure = { name: "check", message, shape: "check: (a.py:1)", words: wordsOfMessage(message), event: 0 };
    tally.add({ ...withoutResult(job, { kind: "fail" }), failures: [failure] }, job);
  }
  expect(tally.report().failures).toMatchObject([{ runs: 4, variants: [{ seed: 1, message: "t2 is started" }] }]);
});

test(
  "a hunt that keeps going writes a file for each other message, and names the seeds beyond its limit",
  slow,
  async () => {
    const cwd = folderWith({
      "api.mjs": `import http from "node:http"; http.createServer((_, response) => response.end()).listen(80);`,
      "test.mjs": `import assert from "node:assert";
      const states = ["queued", "missing", "started", "aborted", "swept", "deferred", "locked", "paused"];
      let state;
      export async function check() {
        await fetch("http://api");
        state ??= states[Math.floor(Math.random() * states.length)];
        assert.fail("the task is " + state);
      }`,
      "s.yaml": `{ version: 1, services: { api: { run: api.mjs } }, test: test.mjs, duration: 1s,
      faults: [{ random: { kinds: [pause] } }] }`,
    });
    const hunt = ["hunt", "s.yaml", "--keep-going", "--runs", "16", "--workers", "1", "--json"];
    const { stdout, stderr } = await splitbrain(hunt, { cwd });
    const [failure] = JSON.parse(stdout).failures;
    // Each is explained before the first is shrunk.
    expect(stderr.match(/^before shrinking|shrinking it now/gm)?.lastIndexOf("before shrinking")).toBe(3);
    const stateOf = (text: string) => /task\s+is\s+(\w+)/.exec(text)![1];
    expect(new Set([failure, ...failure.variants].map(({ message }) => stateOf(message))).size).toBe(4);
    expect(failure.unlistedSeeds.length).toBeGreaterThan(0);
    for (const { scenario, message } of failure.variants)
      expect(stateOf((await splitbrain(["run", scenario, "--no-trace"], { cwd })).stdout)).toBe(stateOf(message));
  },
);

test("once a failure has been explained before shrinking, no report may outlast the limit", () => {
  const time = new ShrinkTime({ deadlineMs: 100_000, runMs: 2000 }, 2, () => 500_000);
  time.noteExplained();
  time.startFailure();
  expect(time.endsReport).toBe(true);
});

test("shrinking leaves time for each report, and only the first report may outlast the limit", () => {
  let seconds = 0;
  const time = new ShrinkTime({ deadlineMs: 100_000, runMs: 2000 }, 2, () => seconds * 1000);
  const at = (now: number) => {
    seconds = now;
    return time;
  };
  time.startFailure();
  expect([at(39).endsShrinking, at(40).endsShrinking, at(500).endsReport]).toEqual([false, true, false]);
  at(40).startReport();
  at(55).startFailure();
  expect([at(84).endsShrinking, at(85).endsShrinking]).toEqual([false, true]);
  expect([at(109).endsReport, at(110).endsReport]).toEqual([false, true]);
});
