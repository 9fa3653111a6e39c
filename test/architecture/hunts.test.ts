/** Public incidents. Each module in test/bench/incidents has its report, and a constant that applies the fix. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";

async function hunt(name: string, isFixed: boolean, ...flags: string[]) {
  const cwd = emptyFolder();
  for (const file of [`${name}.ts`, `${name}.yaml`]) {
    const text = readFileSync(new URL(`../bench/incidents/${file}`, import.meta.url), "utf8");
    writeFileSync(join(cwd, file), text.replace("boolean = false", `boolean = ${isFixed}`));
  }
  return { cwd, ...JSON.parse((await splitbrain(["hunt", `${name}.yaml`, "--json", ...flags], { cwd })).stdout) };
}

test("a hunt pauses a handler between two calls, and shrinking keeps the design's options", slow, async () => {
  const { cwd, failures } = await hunt(
    "gap",
    false,
    "--runs",
    "30",
    "--set",
    "workload.until=2s",
    "--set",
    "options.projector.concurrency=1",
  );
  expect(failures[0].name).toBe("every event is projected");
  expect(parse(readFileSync(join(cwd, failures[0].scenario), "utf8")).options).toEqual({
    projector: { concurrency: 1 },
  });
});

test("aimed faults that outlast the workload leave a correct design its pass", slow, async () => {
  const cwd = emptyFolder();
  const services = "{ api: { *go(_, { sleep }) { for (let n = 0; n < 6; n++) yield* sleep(1e6); } } }";
  const module = `import { defineArchitecture } from "splitbrain";
    export default defineArchitecture({ name: "x", services: ${services} });`;
  writeFileSync(join(cwd, "x.ts"), module);
  const workload = { rate: "5/s", from: "1s", until: "3s" };
  const scenario = { version: 1, protocol: "./x.ts", duration: "10s", workload, options: { api: { timeout: "30s" } } };
  writeFileSync(join(cwd, "x.yaml"), JSON.stringify(scenario));
  const { stdout } = await splitbrain(["hunt", "x.yaml", "--json", "--runs", "20", "--workers", "1"], { cwd });
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "pass", runs: 20 });
});

test.each(["webhook", "invalidate", "enqueue", "gap", "stock"])(
  "%s fails, and its fix passes 200 runs",
  { ...slow, timeout: 1_800_000 },
  async (name) => {
    expect((await hunt(name, false, "--runs", "30")).verdict).toBe("fail");
    expect(await hunt(name, true, "--runs", "200")).toMatchObject({ verdict: "pass", runs: 200 });
  },
);
