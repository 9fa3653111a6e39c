import { once } from "node:events";
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, it } from "vitest";
import { printed, splitbrain, start } from "../cli.ts";
import { folderWith, moduleWith } from "../hunting.ts";
import { slow, slowCases } from "../../cases.ts";
import { INVARIANT_THAT_HOLDS } from "../../checks.ts";

const scenario = (more: string): string =>
  `version: 1\nduration: 1s\nworkload: { clients: 1, rate: 10/s }\nexpect: { invariants: true }\n${more}\n`;

/** Saves as editors do, by renaming. The temporary file is in a folder that is not watched. */
function save(cwd: string, file: string, text: string): void {
  writeFileSync(join(cwd, "editor/swap"), text);
  renameSync(join(cwd, "editor/swap"), join(cwd, file));
}

function watching(cwd: string, ...words: string[]) {
  const child = start([...words, "--watch", "--json"], { cwd });
  const lines = createInterface(child.stdout!)[Symbol.asyncIterator]();
  const next = async () => {
    let text = "";
    for (let line = await lines.next(); !line.done && line.value !== "}"; line = await lines.next()) text += line.value;
    return JSON.parse(`${text}}`);
  };
  const after = (file: string, text: string) => {
    save(cwd, file, text);
    return next();
  };
  return { child, next, after };
}

it(
  "run --watch follows a scenario, its table and its modules' imports, with the digests of fresh runs",
  slow,
  async () => {
    const text = scenario("protocol: ./mine.ts\ninvariants: ./checks.ts\ndisk: { sync: empirical(sync.csv) }");
    const checks = (most: number): string =>
      `import { defineInvariant } from "splitbrain";\nexport default [defineInvariant("few", (n) => n.reads <= ${most})];`;
    const read = 'ctx.persist(); return ctx.reply(request, { type: "ok", value });';
    const cwd = folderWith({
      "editor/swap": "",
      "s.yaml": text,
      "sync.csv": "1ms\n",
      "checks.ts": checks(1000),
      "lib/value.ts": "export const value = 1;",
      "mine.ts": `import { value } from "./lib/value.ts";\n${moduleWith(read, 'durable: ["reads"],')}`,
    });
    const { child, next, after } = watching(cwd, "run", "s.yaml");
    const digests = new Set([(await next()).digest]);
    const edits = { "s.yaml": `${text}seed: 2`, "sync.csv": "7ms\n", "lib/value.ts": "export const value = 2;" };
    for (const [file, edited] of Object.entries(edits)) {
      const { digest } = await after(file, edited);
      expect(JSON.parse((await splitbrain(["run", "s.yaml", "--json"], { cwd })).stdout).digest).toBe(digest);
      digests.add(digest);
    }
    expect(digests.size).toBe(4);
    expect((await after("lib/value.ts", 'export * from "./new.ts";')).errors[0].message).toContain("./new.ts");
    expect((await after("lib/new.ts", "export const value = 2;")).digest).toBe([...digests].at(-1));
    rmSync(join(cwd, "s.yaml"));
    expect((await next()).errors[0].message).toContain("there is no file");
    expect((await after("s.yaml", text)).verdict).toBe("pass");
    expect((await after("checks.ts", checks(0))).verdict).toBe("fail");
    child.kill("SIGINT");
    expect(await once(child, "close")).toEqual([1, null]);
  },
);

it("run --watch reloads what an async node imports", slow, async () => {
  const cwd = folderWith({
    "editor/swap": "",
    "lib/boot.ts": "export const a = 1;",
    "s.yaml": scenario("protocol: ./mine.ts"),
  });
  await splitbrain(["new", "node", "mine"], { cwd });
  save(cwd, "mine.ts", `import "./lib/boot.ts";\n${readFileSync(join(cwd, "mine.ts"), "utf8")}`);
  const { next, after } = watching(cwd, "run", "s.yaml");
  const { digest, verdict } = await next();
  expect(verdict).toBe("pass");
  expect(JSON.stringify(await after("lib/boot.ts", 'throw new Error("edited");'))).toContain("edited");
  expect((await after("lib/boot.ts", "export const a = 1;")).digest).toBe(digest);
});

it("view --watch serves each new trace, and marks the last one as stale after an error", async () => {
  const cwd = folderWith({ "editor/swap": "", "s.yaml": scenario("protocol: raft") });
  const child = start(["view", "s.yaml", "--watch", "--port=0", "--quiet"], { cwd });
  const url = (await printed(child, "stdout", /\/\n/)).trim();
  const get = async (path: string): Promise<string> => (await fetch(url + path)).text();
  const status = async () => JSON.parse(await get("watch.json"));
  const { revision } = await status();
  expect(await get("")).toContain(`watch.js?revision=${revision}`);
  save(cwd, "s.yaml", scenario("protocol: rafd"));
  await expect
    .poll(status, { timeout: 60_000 })
    .toEqual({ revision, isStale: true, error: expect.stringContaining("rafd") });
  save(cwd, "s.yaml", scenario("protocol: abd"));
  await expect.poll(status, { timeout: 60_000 }).toMatchObject({ isStale: false });
  expect((await status()).revision).not.toBe(revision);
  expect(await get("trace")).toContain("protocol: abd");
});

it.each(["hunt s.yaml", ...slowCases("hunt ./mine.ts", "sweep s.yaml")])(
  "%s --watch gives its workers each edit",
  slow,
  async (line) => {
    const cwd = folderWith({
      "editor/swap": "",
      "s.yaml": scenario("protocol: ./mine.ts").replace("1s", "10s"),
      "lib/read.ts": "export const read = () => null;",
      "mine.ts": `import { read } from "./lib/read.ts";\n${moduleWith("read();", INVARIANT_THAT_HOLDS)}`,
    });
    const words = [...line.split(" "), "--runs=2", "--workers=1"];
    const { child, next, after } = watching(cwd, ...words);
    const { verdict, events } = await next();
    const failed = await after("lib/read.ts", 'export const read = () => { throw new Error("edited"); };');
    expect(failed.failures[0].message).toContain("edited");
    expect((await after("lib/read.ts", "export const")).errors[0].file).toContain("read.ts");
    expect(await after("lib/read.ts", "export const read = () => 1;")).toMatchObject({ verdict, events, failures: [] });
    await printed(child, "stderr", /(Waiting for changes[^]*){4}/);
    child.kill("SIGINT");
    expect(await once(child, "close")).toEqual([0, null]);
  },
);

it.each([
  [["hunt", "raft", "--resume"], "--watch and --resume"],
  [["hunt", "raft", "--shard=1/2"], "--watch and --shard"],
  [["hunt", "./missing.ts"], "there is no protocol module"],
  [["sweep", "raft/steady", "--runs=many"], "--runs"],
  [["hunt", "services.yaml"], "does not support `services`"],
  [["view"], "needs a scenario file"],
  [["run", "missing.yaml"], "there is no file"],
  [["run", "services.yaml"], "does not support `services`"],
])("%s --watch is refused", async (words, message) => {
  const cwd = folderWith({ "services.yaml": "version: 1\nservices: { api: { run: ./api.js } }\n" });
  const { code, stderr } = await splitbrain([...words, "--watch"], { cwd });
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});
