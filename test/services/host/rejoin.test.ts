/** A cluster whose instances listen again only long after a restart, or never, while the others serve. */
import { expect, test } from "vitest";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const folder = folders()({
  "node.cjs": `const fs = require("fs");
    const delay = fs.existsSync("booted") ? Number(process.env.REJOIN_MS) : 0;
    fs.writeFileSync("booted", "");
    setTimeout(() => require("http").createServer((_, response) => response.end()).listen(80), delay);`,
  "queue.mjs": `export const model = "bag";
    const queue = [];
    const call = async (node) => (await fetch("http://" + node)).text();
    export const operations = {
      async enqueue({ node, value }) { await call(node); queue.push(value); },
      async dequeue({ node }) { await call(node); return queue.shift() ?? null; },
    };`,
});
const { simulate } = project(folder);

const MOST = ["mq-2", "mq-3", "mq-4", "mq-5"];
const afterKilling = (kill: string[], rejoinMs: number, duration: string, until: string) =>
  simulate({
    services: { mq: { run: "node.cjs", count: 5, env: { REJOIN_MS: `${rejoinMs}` } } },
    test: "queue.mjs",
    duration,
    workload: { rate: "4/s", until, keys: { count: 1 }, operations: { enqueue: 40, dequeue: 60 } },
    faults: [{ at: "2s", for: "100ms", kill }],
    expect: { delivered: true, recovers: true },
  });
const stuckIn = ({ unchecked = [] }: ReturnType<typeof simulate>) =>
  unchecked.flatMap(({ name, text }) => (name === "progress" ? text : []));

test("a fault explains the failures until the last instance has rejoined", () => {
  const result = afterKilling(MOST, 17_000, "24s", "20s");
  expect([result.verdicts, stuckIn(result)]).toEqual([{ delivered: "pass", recovers: "pass" }, []]);
});

test("it does not explain them if most instances never rejoin", () => {
  expect(afterKilling(MOST, 1e6, "34s", "30s").verdicts["operations"]).toBe("unknown");
});

test("one instance that never rejoins qualifies the pass, and the drain retries it ten times a second", () => {
  const result = afterKilling(["mq-3"], 1e6, "30s", "6s");
  expect(result.verdicts).toEqual({ delivered: "pass", recovers: "pass" });
  expect(stuckIn(result)).toEqual([expect.stringMatching(/^mq-3 served none of its last \d+ operations, from 2\./)]);
  // The drain has the last 12 s, and the workload made about 24 calls.
  expect(result.services?.errors[0]?.count).toBeLessThan(120 + 24);
});
