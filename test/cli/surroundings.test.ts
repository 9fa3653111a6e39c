/** The command line and the library in unusual surroundings: sandboxes, signals, odd requests and odd text. */
import { once } from "node:events";
import { spawnSync } from "node:child_process";
import { readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ownColour, printable } from "../../sim/cli/output/controls.ts";
import { slow } from "../cases.ts";
import { hasSignals } from "../platform.ts";
import { emptyFolder, outcomeOf, plainEnvironment, printed, program, root, splitbrain, start } from "./cli.ts";

const SHORT = "version: 2\nprotocol: lww-register\nduration: 1s\nworkload: { rate: 5/s }\n";
const LONG = { timeout: 300_000 };

function folderWith(files: Record<string, string>): string {
  const cwd = emptyFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  return cwd;
}

const node = (cwd: string, ...words: string[]) =>
  spawnSync(process.execPath, words, { cwd, env: plainEnvironment(), encoding: "utf8" });

test("`run` works if Node.js permits only access to files", LONG, () => {
  const flag = process.allowedNodeEnvironmentFlags.has("--permission") ? "--permission" : "--experimental-permission";
  const words = [flag, "--allow-fs-read=*", "--allow-fs-write=*", program, "run", "s.yaml", "--no-trace"];
  const { status, stderr } = node(folderWith({ "s.yaml": SHORT }), ...words);
  expect(status, stderr).toBe(0);
});

test("a property runs in a vm context", slow, () => {
  const cwd = folderWith({
    "a.test.mjs": `import { assertProperty } from ${JSON.stringify(join(root, ".dist/index.js"))};
      test("a", { timeout: 200_000 }, () => assertProperty("abd", { search: "basic", runs: 1 }));`,
  });
  const vitest = join(root, "node_modules/vitest/vitest.mjs");
  const { status, stdout, stderr } = node(cwd, vitest, "run", "--globals", "--pool=vmForks");
  expect(status, stdout + stderr).toBe(0);
});

/** Its nodes keep the run busy, and print a line once it has started. */
const ENDLESS = `let isSaid = false;
export default {
  name: "endless", boot: () => ({}), onMessage: {}, onRequest: {},
  onStart: (_, ctx) => ctx.setTimer("tick", 1e6),
  onTimer: { tick(_, ctx) { if (!isSaid) console.error("started"); isSaid = true; ctx.setTimer("tick", 1e6); } },
};`;

test.runIf(hasSignals)("SIGTERM ends a run with `--run-memory`, and its quiet line is no pass", slow, async () => {
  const cwd = folderWith({ "p.mjs": ENDLESS, "s.yaml": "version: 2\nprotocol: ./p.mjs\nduration: 24h\n" });
  const child = start(["run", "s.yaml", "--quiet", "--no-trace", "--run-memory", "16GiB"], { cwd });
  const ended = outcomeOf(child);
  await printed(child, "stderr", /started/);
  child.kill("SIGTERM");
  const { code, stdout } = await ended;
  expect([code, stdout.split(" ")[0]]).toEqual([143, "interrupted"]);
});

test.runIf(hasSignals)("SIGHUP leaves no process of a run with `--run-memory`", slow, async () => {
  const cwd = folderWith({ "p.mjs": ENDLESS, "s.yaml": "version: 2\nprotocol: ./p.mjs\nduration: 24h\n" });
  const child = start(["run", "s.yaml", "--quiet", "--no-trace", "--run-memory", "16GiB"], { cwd });
  // The pipes close only when the last process that has them ends.
  const closed = once(child, "close");
  child.stdout?.resume();
  await printed(child, "stderr", /started/);
  child.kill("SIGHUP");
  expect(await closed).toEqual([null, "SIGHUP"]);
});

test("`view` outlives a request for a name that the file system refuses", LONG, async () => {
  const { serve } = await import("../../sim/cli/view/serve.ts");
  const server = await serve({ viewer: folderWith({ "a.txt": "a" }), trace: () => undefined, port: 0 });
  try {
    const statuses = [];
    for (const path of ["x".repeat(300), "a.txt/below", "a.txt"])
      statuses.push((await fetch(server.url + path)).status);
    expect(statuses).toEqual([404, 404, 200]);
  } finally {
    await server.close();
  }
});

test("control characters are shown, and only our own colours are kept", () => {
  expect(printable("a\u001b[2Jb\rc\u0007\u009b\t\r\n")).toBe("a␛[2Jb␍c␇\ufffd\t\r\n");
  expect(printable(`\u001b[32mpass${ownColour(31)}fail`)).toBe("pass\u001b[31mfail");
});

test("no control character of a title, a fault's name, a key or a wrong line is printed", LONG, async () => {
  const event = (type: string, value: unknown) =>
    JSON.stringify({ process: 0, type, f: "read", key: "a\nb\u001b[2J", value });
  const cwd = folderWith({
    "s.yaml": `${SHORT}name: "a\\e[2Jb"\nfaults: [{ name: "c\\e]0;d\\a", at: 100ms, for: 100ms, crash: n1 }]\n`,
    "wrong.yaml": `${SHORT}"x\\e[2J": 1\n`,
    "h.jsonl": `${event("invoke", null)}\n${event("ok", 7)}\n`,
  });
  for (const [line, shown] of [
    ["run s.yaml --no-trace", "a␛[2Jb"],
    ["run wrong.yaml", "[2J"],
    ["check h.jsonl", String.raw`"a\nb\u001b[2J"`],
  ] as const) {
    const { stdout, stderr } = await splitbrain(line.split(" "), { cwd });
    expect(stdout + stderr).toContain(shown);
    expect(stdout + stderr).not.toMatch(/(?!\n)\p{Cc}/u);
  }
});

test("the time limit applies to each node's boot, and still ends one that never returns", slow, () => {
  const booting = (condition: string) => `const cell = new Int32Array(new SharedArrayBuffer(4));
    export default { name: "slow", onMessage: {}, onRequest: {},
      boot(ctx) { do Atomics.wait(cell, 0, 0, 10); while (${condition}); return {}; } };`;
  const scenario = "version: 2\nprotocol: ./p.mjs\nnodes: 300\nduration: 1ms\n";
  const errorsOf = (condition: string): string => {
    const cwd = folderWith({ "p.mjs": booting(condition), "s.yaml": scenario });
    return node(cwd, program, "run", "s.yaml", "--no-trace", "--run-timeout", "2s").stderr;
  };
  expect(errorsOf("false")).toBe("");
  expect(errorsOf('ctx.self === "n7"')).toContain("n7's boot");
});

test.each(["hunt", "sweep"])("`%s --resume` continues a journal with the name that 0.13 gave it", LONG, async (job) => {
  const text = `${SHORT}experiment: { vary: { nodes: [2] } }\n`;
  const cwd = folderWith({ "故障.yaml": text, "別.yaml": text });
  const flags = ["--runs", "1", "--workers", "1", "--out", "out"];
  await splitbrain([job, "故障.yaml", ...flags], { cwd });
  const journal = readdirSync(join(cwd, "out")).find((name) => name.endsWith(".jsonl"))!;
  renameSync(join(cwd, "out", journal), join(cwd, "out", journal.replace("故障", "scenario")));
  const notesOn = async (file: string) => (await splitbrain([job, file, ...flags, "--resume"], { cwd })).stderr;
  expect(await notesOn("別.yaml")).toContain("no journal");
  expect(await notesOn("故障.yaml")).toMatch(/resuming after 1 run .*scenario-seed1/);
});

test("`describe` knows a protocol's command", async () => {
  const { code, stdout } = await splitbrain(["describe", "stepDown"], { cwd: emptyFolder() });
  expect([code, stdout]).toEqual([0, expect.stringMatching(/command of .*mongodb[^]*rs\.stepDown/)]);
});
