/** A failure's files work from a subfolder, after a download, and without the code that wrote them. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { modulesOfTrace } from "../../../sim/cli/view/modules.ts";
import { emptyFolder, root, splitbrain } from "../cli.ts";
import { slow, slowCases } from "../../cases.ts";

const PROTOCOL = `import { defineProtocol } from "splitbrain";
export default defineProtocol({
  name: "forgetful",
  model: "kv",
  boot: () => ({ count: 0 }),
  onMessage: {},
  onRequest: { write(state, request, ctx) { state.count += 1; ctx.reply(request, { type: "ok" }); } },
  invariants: [{ name: "few", summary: "Few writes.", begin: () => null,
    onChange: (_, node, view) => (view.shown(node)?.count > 0 ? { message: "too many", nodes: [node] } : undefined) }],
});`;
const CRDT = `import { defineCrdt } from "splitbrain";
export default defineCrdt({
  name: "sum", spec: "counter", initial: { count: 0 }, value: ({ count }) => count,
  updates: { increment: ({ count }, by) => ({ count: count + by }) },
  merge: (a, b) => ({ count: a.count > 0 ? a.count + b.count : Math.max(a.count, b.count) }),
});`;
const ARCHITECTURE = `import { defineArchitecture } from "splitbrain";
export default defineArchitecture({
  name: "shop", uses: {}, services: { api: { *pay({ key }, { assert }) { yield* assert(!(key.length > 0), "unpaid"); } } },
});`;
const INVARIANTS = `import { defineInvariant } from "splitbrain";
export default [defineInvariant("no term", (node) => !(node.term > 0))];`;

function project(files: Record<string, string>): string {
  const folder = emptyFolder();
  for (const [name, text] of Object.entries({ "package.json": '{ "type": "module" }', "docs/README": "", ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

/** Another checkout, with the output folder's files as a download. Commands run in one of its subfolders. */
function colleagueOf(author: string, files: Record<string, string>) {
  const folder = project(files);
  const downloads = join(folder, "downloads/ci");
  cpSync(join(author, ".splitbrain"), downloads, { recursive: true });
  rmSync(join(author, "src"), { recursive: true, force: true });
  const file = (ending: string): string =>
    join(
      downloads,
      readdirSync(downloads).find((name) => name.endsWith(ending))!,
    );
  const json = async (...args: string[]) => {
    const { stdout, stderr } = await splitbrain([...args, "--json"], { cwd: join(folder, "docs") });
    expect(stdout, stderr).not.toBe("");
    return { ...JSON.parse(stdout), stderr };
  };
  return { folder, file, json };
}

const scripted = (operation: string): string =>
  `protocol: ./own.js\nworkload: { script: [{ at: 10ms, client: c1, ${operation}: k1 }] }`;

test.each([
  ["a protocol", PROTOCOL, scripted("write")],
  ...slowCases(["a CRDT", CRDT, scripted("increment")], ["an architecture", ARCHITECTURE, scripted("pay")]),
  ["invariants", INVARIANTS, "protocol: raft\ninvariants: ./own.js\nworkload: { clients: 0 }"],
])(
  "a failure of %s reruns in another checkout, and is shown as recorded once its code changes",
  slow,
  async (_, code, keys) => {
    const files = {
      "src/own.js": code,
      "src/s.yaml": `version: 1\nduration: 400ms\n${keys}\nexpect: { invariants: true }\n`,
    };
    const author = project(files);
    await splitbrain(["run", "src/s.yaml", "--no-trace", "--seed", "2"], { cwd: author });
    const ran = await splitbrain(["run", "src/s.yaml"], { cwd: author });
    expect(ran.stdout, ran.stderr).toContain("FAIL");
    const { folder, file, json } = colleagueOf(author, files);
    const trace = file(".trace");
    const notes: string[] = [];
    const served = async () => (await modulesOfTrace(trace, (note) => notes.push(note))).map(({ name }) => name);

    const { steps, note } = await json("explain", trace, "--runs", "0");
    expect(note).toBe("--runs is 0");
    expect(await json("export", trace)).not.toHaveProperty("hasTrace");
    expect((await json("diff", trace)).stderr).toBe("");
    expect(await served()).toEqual(["./own.js"]);
    expect((await json("run", (await json("keep", file(".yaml"))).file)).verdict).toBe("fail");

    writeFileSync(join(folder, "src/own.js"), code.replace("> 0", "> 99"));
    expect(await json("explain", trace)).toMatchObject({
      steps,
      remedies: [],
      note: expect.stringContaining("has changed"),
    });
    expect(await json("export", trace)).toMatchObject({
      hasTrace: true,
      stderr: expect.stringContaining("has changed"),
    });
    expect(await served()).toEqual([]);

    rmSync(join(folder, "src/own.js"));
    expect(await json("explain", trace)).toMatchObject({ steps, note: expect.stringContaining("cannot be rerun") });
    expect(await json("export", trace)).toMatchObject({ hasTrace: true, stderr: expect.stringContaining("own.js") });
    expect(await served()).toEqual([]);
    expect(notes).toEqual([expect.stringContaining("has changed"), expect.stringContaining("is missing")]);
  },
);

test("a bundled architecture keeps its name in a trace and in a kept file", async () => {
  const author = project({});
  const short = ["--set=duration=200ms", "--set=faults=[]", "--set=workload={ rate: 10/s }"];
  const run = ["run", "architectures/retry-queue", ...short];
  await splitbrain([...run, "--no-trace", "--seed", "2"], { cwd: author });
  await splitbrain(run, { cwd: author });
  const { folder, file, json } = colleagueOf(author, {});
  expect(await json("export", file(".trace"))).not.toHaveProperty("hasTrace");
  const kept = join(folder, "docs", (await json("keep", file(".yaml"))).file);
  expect(readFileSync(kept, "utf8")).toContain("protocol: architectures/retry-queue.ts\n");
}, 120_000);

test.each([
  ["its protocol", PROTOCOL, "own, {}", "count 1", []],
  ["its invariants", INVARIANTS, '"raft", { invariants: own }', "term 1", ["--set", "invariants=../src/own.js"]],
])("assertProperty prints the steps, and the command line finds %s", slow, async (_, code, given, change, flags) => {
  const check = `import { assertProperty } from "splitbrain";
import own from "../src/own.js";
await assertProperty(${given}).catch(({ message }) => console.log(message));`;
  const files = { "src/own.js": code, "test/own.test.js": check };
  const author = project(files);
  mkdirSync(join(author, "node_modules"));
  symlinkSync(root, join(author, "node_modules/splitbrain"), "junction");
  expect(
    execFileSync(process.execPath, ["test/own.test.js"], { cwd: author, encoding: "utf8", stdio: "pipe" }),
  ).toContain(change);
  const { file, json } = colleagueOf(author, files);
  expect((await json("explain", file(".trace"), "--runs", "0", ...flags)).note).toBe("--runs is 0");
  expect(await json("export", file(".trace"), ...flags)).not.toHaveProperty("hasTrace");
  expect((await json("run", (await json("keep", file(".yaml"), ...flags)).file)).verdict).toBe("fail");
});
