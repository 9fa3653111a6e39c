import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { projects } from "../services/servers/support.ts";
import { splitbrain } from "./cli.ts";
import { slow } from "../cases.ts";

const project = projects();
const HUNT = ["--runs", "1", "--workers", "1"];

test("the template passes, and a call of Math.random in it is an error at its line", async () => {
  const cwd = project();
  await splitbrain(["new", "crdt", "cart"], { cwd });
  expect((await splitbrain(["run", "cart.yaml"], { cwd })).code).toBe(0);
  writeFileSync(
    join(cwd, "random.ts"),
    readFileSync(join(cwd, "cart.ts"), "utf8").replace("[tag]:", "[Math.random()]:"),
  );
  const { code, stderr } = await splitbrain(["hunt", "./random.ts", ...HUNT], { cwd });
  expect([code, stderr]).toEqual([2, expect.stringContaining("random.ts:17")]);
});

test("the guide's Yjs list passes a hunt, and fails in two steps if its replicas share an ID", slow, async () => {
  const cwd = project();
  const guide = readFileSync(new URL("../../scenarios/manual/protocols/crdt.md", import.meta.url), "utf8");
  const module = guide.split(/```(?:ts)?/).find((block) => block.includes('from "yjs"'))!;
  writeFileSync(join(cwd, "todo.ts"), module);
  writeFileSync(join(cwd, "shared.ts"), module.replace("clientID: id", "clientID: 1"));
  expect((await splitbrain(["hunt", "./todo.ts", ...HUNT], { cwd })).stdout).toMatch(/^PASS[^]*without\s+a\s+network/);
  const { stdout } = await splitbrain(["hunt", "./shared.ts", ...HUNT], { cwd });
  expect(stdout).toMatch(/not commutative[^]* 2 {2}n\d insert\(\d\) at index 0 {2}→ \[\d\]\n +rerun /);
});
