/** The CPU time of a rerun under `--watch`, beside that of a new process. They take turns. Needs Linux's /proc. */
import { execFileSync, spawn } from "node:child_process";
import { appendFileSync, copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { startCpuClock } from "../../sim/cli/cpu-time.ts";
import { median } from "./median.ts";

const RERUNS = 5;

export async function printWatch(root: string): Promise<void> {
  const cwd = mkdtempSync(join(tmpdir(), "splitbrain-bench-"));
  const file = join(cwd, "scenario.yaml");
  copyFileSync(join(root, "scenarios/raft/leader-isolated.yaml"), file);
  const command = [join(root, ".dist/cli.js"), "run", file, "--json"];
  const watcher = spawn(process.execPath, [...command, "--watch"], { cwd, stdio: ["ignore", "pipe", "ignore"] });
  const lines = createInterface(watcher.stdout)[Symbol.asyncIterator]();
  const nextDigest = async (): Promise<string> => {
    let text = "";
    for (let line = await lines.next(); !line.done && line.value !== "}"; line = await lines.next()) text += line.value;
    return JSON.parse(`${text}}`).digest;
  };
  try {
    await nextDigest();
    console.log("\nrun raft/leader-isolated: CPU time of a new process over that of a rerun with --watch (goal: 3)\n");
    const ratios: number[] = [];
    for (let rerun = 1; rerun <= RERUNS; rerun += 1) {
      const usedMs = startCpuClock();
      const { digest } = JSON.parse(execFileSync(process.execPath, command, { cwd, encoding: "utf8" }));
      const coldMs = usedMs();
      appendFileSync(file, "\n");
      if ((await nextDigest()) !== digest) throw new Error("a rerun has another digest than a new process");
      const warmMs = usedMs() - coldMs;
      ratios.push(coldMs / warmMs);
      console.log(`rerun ${rerun}: ${coldMs} ms over ${warmMs} ms is ${(coldMs / warmMs).toFixed(2)}`);
    }
    console.log(`median: ${median(ratios).toFixed(2)}`);
  } finally {
    watcher.kill("SIGKILL");
    rmSync(cwd, { recursive: true });
  }
}
