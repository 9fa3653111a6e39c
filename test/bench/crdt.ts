/** Loro under `defineCrdt`, against a plain loop over the same edits. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { startCpuClock } from "../../sim/platform/cpu-time.node.ts";
import type { HuntResult } from "../../sim/app/hunt/result.ts";

export function printCrdt(root: string, [runs = "10", version = "1.20.0"]: readonly string[]): void {
  const cwd = join(root, `.dist/bench/loro-${version}`);
  cpSync(join(root, "test/bench/loro"), cwd, { recursive: true });
  if (!existsSync(join(cwd, "node_modules")))
    execFileSync("npm", [
      "install",
      "--prefix",
      cwd,
      "--no-save",
      "--no-audit",
      "--ignore-scripts",
      `loro-crdt@${version}`,
    ]);
  const measure = (...words: string[]): { readonly stdout: string; readonly seconds: number } => {
    const cpuMs = startCpuClock();
    const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, encoding: "utf8" });
    if (status !== 0) throw new Error(`${words.join(" ")} failed:\n${stdout}${stderr}`);
    return { stdout, seconds: cpuMs() / 1000 };
  };
  const hunt = measure(join(root, ".dist/cli.js"), "hunt", "./type.mjs", "--runs", runs, "--workers", "1", "--json");
  const edits = (JSON.parse(hunt.stdout) as HuntResult).operations?.bareUpdates ?? 0;
  const loop = measure("plain-loop.mjs", String(edits));
  const ours = edits / hunt.seconds;
  const plain = Number(loop.stdout) / loop.seconds;
  console.log(`\nLoro ${version}: edits per CPU second of the whole command, over ${edits} edits (goal: 0.50)\n`);
  console.log(`hunt ${ours.toFixed(0)}, plain loop ${plain.toFixed(0)}, ratio ${(ours / plain).toFixed(2)}`);
}
