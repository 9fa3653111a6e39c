/** A saved failure is never lost, and a kept one never passes without its check. */
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { prepareFolder } from "../../../sim/app/files/output.node.ts";
import { beginWriting, endWriting, save } from "../../../sim/app/files/ownership.ts";
import { folders } from "../../guests/async/support.ts";
import { splitbrain } from "../cli.ts";

const create = folders();
const textsIn = (folder: string, start: string): string[] =>
  readdirSync(folder)
    .filter((name) => name.startsWith(start))
    .toSorted()
    .map((name) => readFileSync(join(folder, name), "utf8"));

function saveAs(settings: string, path: string): string {
  beginWriting(settings);
  try {
    return save(path, settings);
  } finally {
    endWriting();
  }
}

test("failures of other settings are numbered, and only the last two traces stay", () => {
  const folder = create({});
  for (const settings of ["3", "4", "5", "6"]) {
    for (const name of ["s-seed1.failure.yaml", "s-seed1.failure.trace"]) saveAs(settings, join(folder, name));
  }
  expect(textsIn(folder, "s-seed1.failure.yaml")).toEqual(["6", "3", "4", "5"]);
  expect(textsIn(folder, "s-seed1.failure.trace")).toEqual(["6", "5"]);
});

test("a table beside an earlier release's journal is ours, and another scenario's is not", () => {
  const folder = create({
    "s-seed1.sweep.jsonl": '{"entry":{"journal":1,"program":"0.18.0"}}',
    "s-seed1.sweep.csv": "earlier",
    "t-seed1.sweep.csv": "mine",
  });
  saveAs("new", join(folder, "s-seed1.sweep.csv"));
  expect(textsIn(folder, "s-seed1.sweep.csv")).toEqual(["new", "earlier"]);
  expect(saveAs("new", join(folder, "t-seed1.sweep.csv"))).toBe(join(folder, "t-seed1-2.sweep.csv"));
});

test("git ignores the traces of a folder whose path only leads through .splitbrain", () => {
  const folder = create({});
  for (const name of [".splitbrain", "linked"]) mkdirSync(join(folder, name));
  symlinkSync(join(folder, "linked"), join(folder, ".splitbrain/link"), "junction");
  prepareFolder(`${folder}/.splitbrain/../out`);
  prepareFolder(join(folder, ".splitbrain/link"));
  for (const name of ["out", "linked"]) expect(textsIn(join(folder, name), ".gitignore")[0]).toContain("/*.trace\n");
});

const moduleWith = (name: string): string => `import { defineInvariant } from "splitbrain";
export default [defineInvariant("${name}", (node) => node.currentTerm < 1)];`;
const FAILURE = "name: raft violates “no term”\nprotocol: raft\nduration: 1s\nworkload: { clients: 0 }\n";

test.each([
  ["lists its invariant", "invariants: [no term]", ["--set", "invariants=./mine.ts"]],
  ["names a module", "invariants: ./mine.ts", []],
])("a kept failure that %s is an error once the invariant is gone", async (_, line, flags) => {
  const cwd = create({ "s.failure.yaml": FAILURE + line, "mine.ts": moduleWith("no term") });
  const regressions = () => splitbrain(["regressions", "--nearby", "0"], { cwd });
  await splitbrain(["keep", "s.failure.yaml", ...flags], { cwd });
  expect((await regressions()).code).toBe(1);

  writeFileSync(join(cwd, "mine.ts"), moduleWith("another"));
  const { code, stdout, stderr } = await regressions();
  expect([code, stdout.includes("PASS"), stderr]).toEqual([2, false, expect.stringContaining("checks “no term”")]);
});

test("the original of a kept failure requires the invariant too", async () => {
  const shrunk = `${FAILURE}invariants: ./mine.ts`;
  const original = shrunk.replace(/^name: .*\n/, "");
  const cwd = create({ "s.failure.yaml": shrunk, "s.original.yaml": original, "mine.ts": moduleWith("no term") });
  await splitbrain(["keep", "s.failure.yaml", "--out", "kept"], { cwd });
  expect(textsIn(join(cwd, "kept"), "s.original")).toEqual([expect.stringMatching(/requiredInvariants:\s.*no term/s)]);
});

test("a file that cannot run hides no other", async () => {
  const stale =
    "protocol: lww-register\nduration: 2s\nworkload: { rate: 50/s, keys: 1 }\nexpect: { linearizable: true }";
  const cwd = create({ "a.yaml": "protocol: rafd", "b.yaml": "protocol: ./gone.ts", "c.yaml": stale });
  const { code, stdout } = await splitbrain(["regressions", ".", "--nearby", "0", "--json"], { cwd });
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: "fail",
    kept: [{ file: "c.yaml", verdict: "fail" }],
    notRun: ["a.yaml", "b.yaml"],
  });
});
