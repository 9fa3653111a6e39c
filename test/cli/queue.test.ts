// @module-tag programs
// @module-tag extended
import type { ChildProcess } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { Job } from "../../sim/campaign/jobs/job.ts";
import { campaignsIn, openQueue, planKey, workersIn } from "../../sim/campaign/workers/queue-data.ts";
import type { SweepJson } from "../../sim/campaign/sweep/json.ts";
import type { HuntResult } from "../../sim/app/hunt/result.ts";
import { programState } from "../../sim/platform/program-state.node.ts";
import { freePort, redisTest, slowRedisTest, type TestRedis } from "../campaign/redis.ts";
import { emptyFolder, outcomeOf, printed, splitbrain, start } from "./cli.ts";
import { hasLines, startHeld } from "./held.ts";
import { folderWith, huntJson, moduleWith, withModule, withoutTime } from "./hunting.ts";
import { sampled } from "../cases.ts";

/** One seed in eight fails, and there are two ways to. Each run takes long enough to be killed in its middle, in a worker. */
const sometimes = {
  "mine.js": moduleWith(`for (let at = 0; process.send !== undefined && at < ${sampled(30_000, 300_000)}; at += 1) state.reads += at % 2 === 0 ? 1 : -1;
      if (state.asked !== true && ctx.pick([0, 1, 2, 3, 4, 5, 6, 7]) === 0) {
        if (ctx.pick([true, false])) throw new Error("left");
        throw new Error("right");
      }
      state.asked = true;`).replace("reads: 0 })", "reads: 0, asked: false })"),
  "mine.yaml": withModule,
};
/** In a pattern. */
const ours = programState().replaceAll(/[.+]/g, "\\$&");
const args = ["mine.yaml", "--runs", "40", "--keep-going"];

const journalOf = (cwd: string): string => join(cwd, ".splitbrain/mine-seed1.hunt.jsonl");
const linesOf = (path: string): number => (existsSync(path) ? readFileSync(path, "utf8").split("\n").length - 1 : 0);

/** Started where there is neither the scenario nor its module. */
function startWorker(redis: TestRedis): { readonly child: ChildProcess; readonly outcome: ReturnType<typeof outcomeOf> } {
  const child = start(["worker", "--queue", redis.url, "--workers", "1"], { cwd: emptyFolder() });
  return { child, outcome: outcomeOf(child) };
}

function startHunt(redis: TestRedis, cwd: string, ...more: readonly string[]): { readonly child: ChildProcess; readonly outcome: ReturnType<typeof outcomeOf> } {
  const child = start(["hunt", ...args, "--queue", redis.url, "--json", ...more], { cwd });
  child.stdin?.end();
  return { child, outcome: outcomeOf(child) };
}

/** A hunt that is blocked when its journal has so many lines. */
const holdHunt = (redis: TestRedis, cwd: string, lines: number): ReturnType<typeof startHeld> => startHeld(["hunt", ...args, "--queue", redis.url, "--json"], cwd, journalOf(cwd), hasLines(lines));

let known: ReturnType<typeof huntJson> | undefined;

/** What one machine reports. */
function oneMachine(): ReturnType<typeof huntJson> {
  known ??= huntJson(args, folderWith(sometimes));
  return known;
}

/** What is in redis besides what redis forgets within seconds of itself. */
async function keysOf(redis: TestRedis): Promise<string[]> {
  return (await redis.client().keys("*")).filter((key) => !key.endsWith(":stalled-check"));
}

const LONG_MS = 180_000;

describe("splitbrain hunt --queue", () => {
  slowRedisTest("with two workers, one of them killed in the middle, reports what one machine reports, and leaves nothing in redis", async (redis) => {
    const whole = await oneMachine();
    expect([whole.result.runs, whole.result.failures.length]).toEqual([40, 2]);
    const cwd = folderWith(sometimes);
    const [killed, other] = [startWorker(redis), startWorker(redis)];
    const isOver = printed(other.child, "stderr", /mine-seed1: finished; this worker executed \d+ runs?\n/);
    const joined = Promise.all([killed, other].map(({ child }) => printed(child, "stderr", /mine-seed1: joined/)));
    const workers = workersIn(redis.client());
    await expect.poll(async () => (await workers.alive()).size).toBe(2);
    const producer = await holdHunt(redis, cwd, 8);
    // Both are in it: in a run, or in one of the moments between two.
    await joined;
    killed.child.kill("SIGKILL");
    producer.release();
    const { code, stdout, stderr } = await producer.outcome;
    const result = JSON.parse(stdout) as HuntResult;
    expect(withoutTime(result)).toEqual(withoutTime(whole.result));
    expect([code, stderr]).toEqual([whole.code, expect.stringMatching(/connected, with \d process/) as string]);
    expect((await killed.outcome).code).toBeNull();
    await isOver;
    other.child.kill("SIGTERM");
    const ended = await other.outcome;
    expect([ended.code, ended.stdout]).toEqual([0, expect.stringMatching(/^worker: runs=\d+ campaigns=1\n$/) as string]);
    expect((await keysOf(redis)).filter((key) => key !== "splitbrain:workers")).toEqual([]);
  }, LONG_MS);

  slowRedisTest("ended by Ctrl-C keeps what was finished, and --resume carries it on", async (redis) => {
    const cwd = folderWith(sometimes);
    const worker = startWorker(redis);
    // The worker removes what it delivered late when it leaves a campaign.
    const hasLeftBoth = printed(worker.child, "stderr", /: finished;[^]*: finished;/);
    const { code, stdout } = await (await holdHunt(redis, cwd, 8)).signal("SIGINT");
    const result = JSON.parse(stdout) as HuntResult;
    expect([code, result.ended, result.runs > 0 && result.runs < 40]).toEqual([130, "interrupted", true]);
    const lines = linesOf(journalOf(cwd));
    const second = await startHunt(redis, cwd, "--resume").outcome;
    expect(withoutTime(JSON.parse(second.stdout) as HuntResult)).toEqual(withoutTime((await oneMachine()).result));
    // The header, a line a run, and the end: nothing was run twice.
    expect([lines >= 8, linesOf(journalOf(cwd))]).toEqual([true, 42]);
    await hasLeftBoth;
    worker.child.kill("SIGINT");
    expect((await worker.outcome).code).toBe(0);
    expect(await keysOf(redis)).toEqual([]);
  }, LONG_MS);

  slowRedisTest("whose redis is killed and started anew, with nothing of what it held, reports what one machine reports", async (redis) => {
    const cwd = folderWith(sometimes);
    startWorker(redis);
    const producer = await holdHunt(redis, cwd, 8);
    await redis.kill();
    await redis.start();
    producer.release();
    const { stdout, stderr } = await producer.outcome;
    expect(withoutTime(JSON.parse(stdout) as HuntResult)).toEqual(withoutTime((await oneMachine()).result));
    expect(stderr).toContain(`lost the connection to the Redis server at ${redis.url}; finished runs are saved; retrying\nreconnected to the Redis server at ${redis.url}\n`);
  }, LONG_MS);

  slowRedisTest("killed, and carried on on one machine, reports what one machine reports", async (redis) => {
    const cwd = folderWith(sometimes);
    startWorker(redis);
    await (await holdHunt(redis, cwd, 20)).signal("SIGKILL");
    const { result } = await huntJson([...args, "--resume"], cwd);
    expect(withoutTime(result)).toEqual(withoutTime((await oneMachine()).result));
  }, LONG_MS);

  redisTest("says that only workers of another version are there, and can be ended while it waits", async (redis) => {
    await workersIn(redis.client()).beat("old", { version: "9.9.9", name: "build-7:41", width: 4 });
    const cwd = folderWith(sometimes);
    const producer = startHunt(redis, cwd);
    await printed(producer.child, "stderr", new RegExp(`no connected worker has this build of Splitbrain \\(${ours}\\): build-7:41 with 9\\.9\\.9\n`));
    producer.child.kill("SIGINT");
    const { code, stdout } = await producer.outcome;
    expect([code, (JSON.parse(stdout) as HuntResult).runs]).toEqual([130, 0]);
  });
});

describe("splitbrain sweep --queue", () => {
  redisTest("with a worker that has neither the scenario nor its module reports what one machine reports", async (redis) => {
    const files = { ...sometimes, "mine.yaml": `${withModule}experiment: { repeat: 5, vary: { network.latency: [1ms, 5ms] }, measure: [messages.perOperation, latency.p50] }\n` };
    const sweepJson = async (...more: readonly string[]): Promise<SweepJson> => {
      const { stdout, stderr } = await splitbrain(["sweep", "mine.yaml", "--json", ...more], { cwd: folderWith(files) });
      if (stdout === "") throw new Error(`no JSON: ${stderr}`);
      return { ...(JSON.parse(stdout) as SweepJson), wallTimeMs: 0 };
    };
    const { child, outcome } = startWorker(redis);
    const result = await sweepJson("--queue", redis.url);
    expect(result).toEqual(await sweepJson());
    child.kill("SIGTERM");
    expect([result.runs, result.cells.length, (await outcome).stdout]).toEqual([10, 2, "worker: runs=10 campaigns=1\n"]);
  }, LONG_MS);

  slowRedisTest("sends each cell's module to the workers", async (redis) => {
    const experiment = "experiment: { repeat: 1, cells: { good: {}, bad: { protocol: ./other.js } } }\n";
    const modules = { "mine.js": moduleWith(""), "other.js": moduleWith('throw new Error("other");') };
    const cwd = folderWith({ ...modules, "mine.yaml": withModule + experiment });
    const { child, outcome } = startWorker(redis);
    const { stdout } = await splitbrain(["sweep", "mine.yaml", "--json", "--queue", redis.url], { cwd });
    child.kill("SIGTERM");
    expect((JSON.parse(stdout) as SweepJson).cells.map(({ verdicts }) => verdicts.fail)).toEqual([0, 1]);
    expect((await outcome).stdout).toBe("worker: runs=2 campaigns=1\n");
  }, LONG_MS);

  slowRedisTest("chooses a design, whose scenario finds its module", async (redis) => {
    const experiment = "experiment: { repeat: 1, minimize: latency.p50, vary: { network.latency: [5ms, 1ms] } }\n";
    const cwd = folderWith({ ...sometimes, "mine.yaml": withModule + experiment });
    const { child, outcome } = startWorker(redis);
    const flags = ["--json", "--queue", redis.url, "--set", "expect={ invariants: off }"];
    const { best, runs, files } = JSON.parse((await splitbrain(["sweep", "mine.yaml", ...flags], { cwd })).stdout);
    child.kill("SIGTERM");
    expect([best?.cell, (await outcome).stdout]).toEqual(["latency 1ms", `worker: runs=${runs} campaigns=1\n`]);
    expect((await splitbrain(["run", files.best], { cwd })).code).toBe(0);
  }, LONG_MS);
});

describe("splitbrain worker", () => {
  redisTest("refuses a campaign of another version by name, and leaves its runs to others", async (redis) => {
    const client = redis.client();
    const queue = openQueue<Job>(client, "theirs");
    await queue.add("run", { index: 0, seed: 1 });
    await client.set(planKey("theirs"), "{}");
    await campaignsIn(client).beat("theirs", { version: "9.9.9", name: "theirs-seed1" });
    const { child, outcome } = startWorker(redis);
    await printed(child, "stderr", new RegExp(`theirs-seed1: skipped, because it needs Splitbrain 9\\.9\\.9 and this worker is ${ours}\n`));
    await expect.poll(async () => [...(await workersIn(client).alive()).values()]).toMatchObject([{ version: programState(), width: 1 }]);
    child.kill("SIGTERM");
    expect(await outcome).toMatchObject({ code: 0, stdout: "worker: runs=0 campaigns=0\n" });
    expect([await queue.getWaitingCount(), [...(await workersIn(client).alive())]]).toEqual([1, []]);
  });

  it("needs to be told where", async () => {
    const { code, stderr } = await splitbrain(["worker"], { cwd: emptyFolder() });
    expect([code, stderr]).toEqual([2, "error: worker needs --queue\n  Pass the same Redis URL as to `splitbrain hunt --queue redis://…`.\n"]);
  });
});

describe("a redis that is not there", () => {
  it.each([["worker", []], ["hunt", ["mine.yaml"]], ["sweep", ["mine.yaml"]]])("is told %s at the start, with exit code 2, and nothing is written", async (command, more) => {
    const cwd = folderWith(sometimes);
    const url = `redis://127.0.0.1:${await freePort()}`;
    const { code, stdout, stderr } = await splitbrain([command, ...more, "--queue", url], { cwd });
    expect([code, stdout, existsSync(join(cwd, ".splitbrain"))]).toEqual([2, "", false]);
    expect(stderr).toBe(`error: cannot connect to a Redis server at ${url}: connection refused\n  Start one with \`redis-server\`, and pass its URL to --queue, such as redis://localhost:6379.\n`);
  });
});
