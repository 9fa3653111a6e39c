// @module-tag extended
/** `run` under signals, suspension, a lack of memory and a second run. */
import { readdirSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { slugOf } from "../../../sim/text/slug.ts";
import { claimPartFile } from "../../../sim/app/files/part-file.ts";
import { TraceFile } from "../../../sim/trace/file.node.ts";
import { slow } from "../../cases.ts";
import { hasSignals } from "../../platform.ts";
import { emptyFolder, outcomeOf, printed, start } from "../cli.ts";
import { folderWith, moduleWith, withModule } from "../hunting.ts";

function startWith(handler: string, ...flags: string[]) {
  const code = `const fs = globalThis["pro" + "cess"].getBuiltinModule("fs"); fs.writeSync(2, "handling\\n"); ${handler}`;
  const cwd = folderWith({ "mine.js": moduleWith(code), "mine.yaml": withModule });
  const child = start(["run", "mine.yaml", ...flags], { cwd });
  onTestFinished(() => void child.kill("SIGKILL"));
  return { cwd, child, ended: outcomeOf(child) };
}

test.runIf(hasSignals).each(["SIGINT", "SIGTERM"] as const)("%s ends an endless handler", async (signal) => {
  const { child, ended } = startWith("for (;;);", "--run-timeout", "1h");
  await printed(child, "stderr", /handling/);
  const repeated = setInterval(() => child.kill(signal), 300);
  await ended.finally(() => clearInterval(repeated));
  expect(child.signalCode).toBe(signal);
});

test.runIf(hasSignals)("the time of a suspension does not count against --run-timeout", slow, async () => {
  const { cwd, child, ended } = startWith('while (!fs.existsSync("resumed"));', "--run-timeout", "8s");
  await printed(child, "stderr", /handling/);
  child.kill("SIGSTOP");
  await sleep(8100);
  child.kill("SIGCONT");
  await sleep(300);
  new TraceFile(join(cwd, "resumed")).finish();
  const { code, stderr } = await ended;
  expect(code, stderr).toBe(0);
});

test("--run-memory stops a handler that allocates, and names it", async () => {
  const handler = "const all = []; for (;;) all.push(new Array(10000).fill(0));";
  const { code, stderr } = await startWith(handler, "--run-memory", "200MiB").ended;
  expect(code).toBe(2);
  expect(stderr.replace(/\s+/g, " ")).toMatch(/limit of 200 MiB of memory.*onRequest\.read/);
});

test("two writers of one trace leave the whole trace of the later one", () => {
  const folder = emptyFolder();
  const files = ["first and longer", "second"].map((text) => {
    const file = new TraceFile(join(folder, "a.trace"), { begin: claimPartFile, finish: renameSync });
    file.write(Buffer.from(text));
    return file;
  });
  for (const file of files) file.finish();
  expect(readdirSync(folder)).toEqual(["a.trace"]);
  expect(readFileSync(join(folder, "a.trace"), "utf8")).toBe("second");
});

test("file names keep the letters of other scripts", () => {
  expect(["故障 切换", "Отказ/1", "विफल", "Café au lait", "?"].map(slugOf)).toEqual([
    "故障-切换",
    "отказ-1",
    "विफल",
    "caf-au-lait",
    "scenario",
  ]);
});
