import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { expect, test } from "vitest";
import { emptyFolder } from "../cli/cli.ts";
import { isWindows } from "../platform.ts";

const SCRIPT = `
  import { mkdirSync, rmdirSync } from "node:fs";
  import { canMonitor } from "./sim/platform/monitor.ts";
  const home = process.cwd();
  mkdirSync("brief");
  process.chdir("brief");
  canMonitor();
  rmdirSync(home + "/brief");
  setTimeout(() => console.log("alive"), 1000);`;

// Windows cannot delete a process's working folder.
test.skipIf(isWindows)("a process survives the loss of its folder while the monitor's thread starts", () => {
  const cwd = emptyFolder();
  const stdin = { contents: SCRIPT, resolveDir: process.cwd() };
  buildSync({ stdin, bundle: true, format: "esm", platform: "node", outfile: join(cwd, "script.mjs") });

  const { status, stdout } = spawnSync(process.execPath, ["script.mjs"], { cwd, encoding: "utf8" });
  expect([status, stdout]).toEqual([0, "alive\n"]);
});
