import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { outputsIn, emptyFolder, plainEnvironment, program, splitbrain } from "../cli.ts";

const scenario =
  "{ version: 1, protocol: lww-register, nodes: 2, duration: 300ms, workload: { clients: 1, rate: 20/s }, expect: { invariants: true } }";
const history = ["invoke", "ok"].map((type) => JSON.stringify({ process: 0, type, f: "write", value: 1 })).join("\n");
const LONG = "x".repeat(300);

function folder(): string {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "s.yaml"), scenario);
  writeFileSync(join(cwd, "h.jsonl"), history);
  writeFileSync(join(cwd, "afile"), "mine");
  symlinkSync("loop", join(cwd, "loop"));
  return cwd;
}

async function expectInputError(args: readonly string[], cwd: string, named: string): Promise<void> {
  const before = readdirSync(cwd);
  const { code, stderr } = await splitbrain(args, { cwd });
  expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining(named) as string });
  expect(stderr).toMatch(/^error: /);
  expect(readdirSync(cwd)).toEqual(before);
  expect(readFileSync(join(cwd, "afile"), "utf8")).toBe("mine");
}

const withFolder = [
  "run s.yaml",
  "explain s.yaml",
  "export s.yaml",
  "export s.yaml --to site",
  "diff s.yaml",
  "view s.yaml --no-open --port 0",
  "view --no-open --port 0",
  "hunt s.yaml --runs 1",
  "new scenario",
];

describe.each([
  ["a file", "afile"],
  ["below a file", "afile/below"],
  ["too long", LONG],
  ["a loop of links", "loop/below"],
])("an output folder that is %s", (_, out) => {
  it.each(withFolder)("is an input error for %s", (command) =>
    expectInputError([...command.split(" "), "--out", out], folder(), out),
  );
});

it("folders that were created on the way to an impossible one are removed again", () =>
  expectInputError(["run", "s.yaml", "--out", `a/b/${LONG}`], folder(), "name too long"));

describe.each([
  ["view s.yaml --screenshot", "png"],
  ["check h.jsonl --html", "html"],
])("%s", (command, ending) => {
  it.each([
    ["below a file", "afile/a", "afile is a file, not a folder"],
    ["in a missing folder", "missing/a", "no such file or directory"],
    ["with too long a name", LONG, "name too long"],
    ["that is a folder", "taken", "it is a folder"],
  ])("refuses a file %s", async (_, name, reason) => {
    const cwd = folder();
    mkdirSync(join(cwd, `taken.${ending}`));
    await expectInputError([...command.split(" "), `${name}.${ending}`], cwd, `${name}.${ending}: ${reason}`);
  });
});

it.each([
  ["run s.yaml", "s-seed1.trace"],
  ["run s.yaml", "s-seed1.history.jsonl"],
  ["run s.yaml", "s-seed1.history.jsonl.part"],
  ["run s.yaml --no-trace", "s-seed1.yaml"],
  ["export s.yaml", "s-seed1.html"],
  ["export s.yaml", "s-seed1.html.part"],
])("%s reports a folder that stands in the place of %s", async (command, name) => {
  const cwd = folder();
  mkdirSync(join(cwd, "out", name), { recursive: true });
  await expectInputError([...command.split(" "), "--out", "out"], cwd, `out/${name.replace(".part", "")}: `);
  expect(outputsIn(join(cwd, "out"))).toEqual([name]);
});

it("a read-only folder or file is refused and left as it is", () => {
  const cwd = folder();
  mkdirSync(join(cwd, "locked"), 0o555);
  writeFileSync(join(cwd, "kept.png"), "mine", { mode: 0o444 });
  chmodSync(cwd, 0o777);
  // Permissions do not bind root, so root runs this test as an unprivileged user.
  const user = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : {};
  for (const args of [
    ["run", "s.yaml", "--out", "locked"],
    ["view", "s.yaml", "--screenshot", "kept.png"],
  ]) {
    const { status, stderr } = spawnSync(process.execPath, [program, ...args], {
      cwd,
      env: plainEnvironment(),
      encoding: "utf8",
      ...user,
    });
    expect({ status, stderr }).toEqual({
      status: 2,
      stderr: expect.stringContaining(`${args.at(-1)}: permission denied`) as string,
    });
  }
  expect(readFileSync(join(cwd, "kept.png"), "utf8")).toBe("mine");
});
