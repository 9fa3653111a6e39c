/** A store's hunt sends dense bursts around a fault, and so meets a bug that lasts for milliseconds. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse as parseYaml } from "yaml";
import { journalLine } from "../../../sim/campaign/journal/journal.ts";
import { slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../../guests/async/support.ts";

const folder = folders()({
  // After each boot, it refuses requests for a random time. With EARLY, it serves reads 5 ms before it loads its log.
  // With SLOW, it takes that many milliseconds for each request, one after another.
  "store.mjs": `import { fsyncSync, openSync, readFileSync, writeSync } from "node:fs";
    import { createServer } from "node:http";
    import { setTimeout as sleep } from "node:timers/promises";
    const { EARLY, SLOW = 0 } = process.env;
    const log = openSync("log", "a");
    fsyncSync(openSync(".", "r"));
    const data = new Map();
    let state = "starting";
    let queue = Promise.resolve();
    setTimeout(async () => {
      state = "loading";
      await sleep(5);
      for (const line of readFileSync("log", "utf8").split("\\n")) data.set(...line.split(" "));
      state = "ready";
    }, 300 + 200 * Math.random());
    createServer(async (request, response) => {
      const [, key, value] = request.url.split("/");
      if (state !== "ready" && !(EARLY && state === "loading" && !value)) return response.writeHead(503).end();
      if (SLOW) await (queue = queue.then(() => sleep(Number(SLOW))));
      if (value) writeSync(log, key + " " + value + "\\n"), fsyncSync(log), data.set(key, value);
      response.end(data.get(key) ?? "");
    }).listen(80);`,
});

/** The first run with bursts, as the seed of a scenario without its own. */
const BURST_SEED = 7;

const store = (env: object, more: object = {}) => ({
  version: 2,
  duration: "6s",
  services: { kv: { run: "store.mjs", env } },
  test: { operations: { write: "PUT http://{node}/{key}/{value}", read: "GET http://{node}/{key}" }, refused: [503] },
  expect: { linearizable: true },
  ...more,
});

async function hunt(name: string, scenario: object, firstSeed: number, runs: number, ...more: string[]) {
  writeFileSync(join(folder, `${name}.yaml`), JSON.stringify(scenario));
  const flags = ["--seed", `${firstSeed}`, "--runs", `${runs}`, "--workers", "1", "--no-long-faults", "--json"];
  const { code, stdout } = await splitbrain(["hunt", `${name}.yaml`, ...flags, ...more], { cwd: folder });
  return { code, ...JSON.parse(stdout) };
}

test(
  "a hunt finds a read that is served too early, and shrinks it to a file that the fixed store passes",
  slow,
  async () => {
    const { failures } = await hunt("early", store({ EARLY: 1 }), BURST_SEED, 1);
    expect(failures).toMatchObject([{ name: "linearizable", reproduced: true }]);

    const file = join(".splitbrain", `early-seed${BURST_SEED}.failure.yaml`);
    const { workload, faults } = parseYaml(readFileSync(join(folder, file), "utf8"));
    expect(faults).toHaveLength(1);
    expect(workload.script.length).toBeLessThanOrEqual(5);

    const exitCode = async (...flags: string[]) => (await splitbrain(["run", file, ...flags], { cwd: folder })).code;
    expect(await exitCode()).toBe(1);
    expect(await exitCode("--set", "services.kv.env={ SLOW: 1 }")).toBe(0);
  },
);

test("a burst that overloads a correct store fails no deadline", async () => {
  const deadlines = { linearizable: true, progress: { within: "1s" }, recovers: { within: "1s" } };
  const { code, faults } = await hunt("slow", store({ SLOW: 50 }, { expect: deadlines }), BURST_SEED, 1);

  expect(faults).toHaveProperty("load");
  expect(code).toBe(0);
});

test.each([
  ["states its workload", { workload: { rate: "5/s" } }],
  ["checks only convergence", { expect: { converged: true } }],
])("a scenario that %s gets no burst", async (_, more) => {
  const { faults } = await hunt("stated", store({ SLOW: 1 }, more), BURST_SEED, 1);

  expect(Object.keys(faults)).not.toEqual([]);
  expect(faults).not.toHaveProperty("load");
});

test("a hunt that began before there were bursts resumes without them", async () => {
  await hunt("older", store({ SLOW: 1 }), BURST_SEED, 1);
  const path = join(folder, ".splitbrain", `older-seed${BURST_SEED}.hunt.jsonl`);
  const header = JSON.parse(readFileSync(path, "utf8").split("\n")[0]!).entry;
  expect(header.plan.search).toHaveProperty("bursts");

  delete header.plan.search.bursts;
  writeFileSync(path, journalLine({ ...header, program: "0.15.0" }));
  const { code, runs, faults } = await hunt("older", store({ SLOW: 1 }), BURST_SEED, 1, "--resume");

  expect([code, runs]).toEqual([0, 1]);
  expect(faults).not.toHaveProperty("load");
});
