import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { run } from "../../sim/library.ts";
import { designFiles } from "../../sim/scenario/bundled.ts";
import { designsIn } from "../../sim/scenario/designs.ts";
import { dated, slow, slowCases } from "../cases.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";

async function created(name: string): Promise<string> {
  const cwd = emptyFolder();
  await splitbrain(["new", "architecture", name], { cwd });
  return cwd;
}

const results = new Map<string, string>();

async function resultOf(example: string): Promise<any> {
  const args = ["run", `architectures/${example}`, "--json", "--no-trace"];
  if (!results.has(example)) results.set(example, (await splitbrain(args, { cwd: emptyFolder() })).stdout);
  return JSON.parse(results.get(example)!);
}

/** The text of the line that a place names. */
function lineAt(place: string): string {
  const [file, line] = place.split(":");
  const source = readFileSync(new URL(`../../scenarios/architectures/${file}`, import.meta.url), "utf8");
  return source.split("\n")[Number(line) - 1]!;
}

// In the nightly, the manual's page runs dual-write.
test.each([
  ["retry-queue", "search ends with the values of db", "search.write"],
  ...slowCases(["stale-fill", "cache ends with the values of db", "cache.write"]),
  ...slowCases(["lagging-replica", "search ends with the values of db", "search.write"]),
  ["double-charge", "ledger ends with the values of orders", "ledger.add"],
  ["expired-order", "charged orders are paid", "db.write"],
  ...slowCases(["retry-storm", undefined, undefined]),
])("%s fails with its story, and its fixed design passes with every check", slow, async (name, invariant, lastCall) => {
  const broken = await resultOf(name);
  expect([broken.verdict, broken.violations[0]?.invariant]).toEqual(["fail", invariant]);
  expect(broken.question.answer).not.toContain("In this run,");
  const calls = (broken.changeStory?.steps ?? []).filter(({ type }: any) => type === "call");
  const names = calls.map(({ target, method }: any) => (target === method ? target : `${target}.${method}`));
  expect(names.at(-1)).toBe(lastCall);
  calls.forEach(({ place }: any, at: number) => expect(lineAt(place)).toContain(`yield* ${names[at]}(`));
  const fixed = await resultOf(`${name}-fixed`);
  expect([fixed.verdict, fixed.notAsked ?? []]).toEqual(["pass", []]);
});

test("an event overtakes the outbox's sweeper, and the story has the request that crashed", slow, async () => {
  const { violations, changeStory } = await resultOf("overtaken-outbox");
  expect(violations[0].message).toContain("event 2 came after 0");
  expect(changeStory.steps).toContainEqual(expect.objectContaining({ type: "crashed", handler: "api.change" }));
  expect((await resultOf("overtaken-outbox-fixed")).verdict).toBe("pass");
});

test("the fixed job settles an order although its clock is an hour behind", async () => {
  const faults = "[{ at: 0s, skew: { nodes: cron-1, by: -1h } }, { at: 1s, for: 1s, crash: hooks-1 }]";
  const args = ["run", "architectures/expired-order-fixed", "--set", `faults=${faults}`, "--json"];
  expect(JSON.parse((await splitbrain(args, { cwd: emptyFolder() })).stdout).verdict).toBe("pass");
});

const EXAMPLES = [
  "dual-write",
  "retry-queue",
  "stale-fill",
  "retry-storm",
  "lagging-replica",
  "double-charge",
  "expired-order",
  "overtaken-outbox",
];

test.each(EXAMPLES)("the fixed design of %s passes 500 hunt runs", { ...slow, timeout: 1_800_000 }, async (name) => {
  const args = ["hunt", `architectures/${name}-fixed`, "--runs", "500", "--seed", String(dated(1)), "--json"];
  const { stdout } = await splitbrain([...args, "--workers", "1"], { cwd: emptyFolder() });
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "pass", runs: 500 });
});

test(
  "a hunt lengthens runs that are too short for follows, and a forgotten yield* is reported at its line",
  slow,
  async () => {
    const cwd = await created("lagging-replica");
    const short = ["lagging-replica-fixed.yaml", "--set", "duration=5s"];
    const ran = await splitbrain(["run", ...short, "--no-trace"], { cwd });
    expect(ran.stdout.replace(/\s+/g, " ")).toMatch(/search receives every change Skipped.*UNKNOWN/);
    const { stdout } = await splitbrain(["hunt", ...short, "--runs", "1", "--workers", "1", "--json"], { cwd });
    expect(JSON.parse(stdout)).toMatchObject({ verdict: "pass" });
    expect(stdout).not.toContain("search receives every change");

    const path = join(cwd, "lagging-replica.ts");
    const source = readFileSync(path, "utf8").replace("yield* search.write", "search.write");
    writeFileSync(path, source);
    const line = source.split("\n").findIndex((text) => text.includes("search.write")) + 1;
    const { code, stderr } = await splitbrain(["run", "lagging-replica.yaml", "--no-trace"], { cwd });
    expect([code, stderr]).toEqual([2, expect.stringMatching(`lagging-replica.ts:${line}:\\d+: .indexer.db. calls`)]);
  },
);

test("the library runs every bundled architecture by its name, with the command line's digest", slow, async () => {
  const names = designsIn(designFiles).map(({ name }) => name);
  expect(names).toHaveLength(Object.keys(designFiles).filter((file) => file.endsWith(".yml")).length);
  // Such short runs warn that they test nothing.
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const set = { duration: "200ms", faults: "[]", workload: "{ rate: 10/s }" };
  for (const name of names) expect(run(name, { set }).events).toBeGreaterThan(0);
  expect(run("architectures/retry-queue").digest).toBe((await resultOf("retry-queue")).digest);
});
