/** The CPU time of a rerun under `--watch`, beside that of a new process. They take turns. Needs Linux's /proc. */
import { spawn, spawnSync } from "node:child_process";
import { appendFileSync, copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { startCpuClock } from "../../sim/platform/cpu-time.node.ts";
import { median } from "./median.ts";

const RERUNS = 3;

const COMMANDS = [
  { name: "run", scenario: "raft/leader-isolated", flags: [], goal: 0.33 },
  { name: "sweep", scenario: "experiments/five-regions", flags: ["--runs=2", "--workers=1"], goal: 0.35 },
  { name: "hunt", scenario: "raft/stale-reads", flags: ["--set=expect.linearizable=true", "--workers=1"], goal: 0.55 },
];

/** What a rerun and a new process must agree on. */
function outcomeOf(json: string): string {
  const { errors, verdict, digest, events, cells, failures } = JSON.parse(json);
  if (errors !== undefined) throw new Error(json);
  return JSON.stringify([verdict, digest, events, cells, failures?.map(({ message }: { message: string }) => message)]);
}

async function printReruns(root: string, { name, scenario, flags, goal }: (typeof COMMANDS)[number]): Promise<void> {
  const cwd = mkdtempSync(join(tmpdir(), "splitbrain-bench-"));
  const file = join(cwd, "scenario.yaml");
  copyFileSync(join(root, `scenarios/${scenario}.yaml`), file);
  const command = [join(root, ".dist/cli.js"), name, file, ...flags, "--json"];
  const watcher = spawn(process.execPath, [...command, "--watch"], { cwd, stdio: ["ignore", "pipe", "ignore"] });
  const lines = createInterface(watcher.stdout)[Symbol.asyncIterator]();
  const nextOutcome = async (): Promise<string> => {
    let text = "";
    for (let line = await lines.next(); !line.done && line.value !== "}"; line = await lines.next()) text += line.value;
    return outcomeOf(`${text}}`);
  };
  try {
    await nextOutcome();
    console.log(`\n${name} ${scenario}: CPU time of a rerun with --watch over that of a new process (goal: ${goal})\n`);
    const ratios: number[] = [];
    for (let rerun = 1; rerun <= RERUNS; rerun += 1) {
      const usedMs = startCpuClock();
      const cold = outcomeOf(spawnSync(process.execPath, command, { cwd, encoding: "utf8" }).stdout);
      const coldMs = usedMs();
      appendFileSync(file, "\n");
      if ((await nextOutcome()) !== cold) throw new Error("a rerun has another result than a new process");
      const warmMs = usedMs() - coldMs;
      ratios.push(warmMs / coldMs);
      console.log(`rerun ${rerun}: ${warmMs} ms over ${coldMs} ms is ${(warmMs / coldMs).toFixed(2)}`);
    }
    console.log(`median: ${median(ratios).toFixed(2)}`);
  } finally {
    watcher.kill("SIGKILL");
    rmSync(cwd, { recursive: true });
  }
}

/** `only`: one of the commands. */
export async function printWatch(root: string, only?: string): Promise<void> {
  for (const command of COMMANDS) if (command.name === (only ?? command.name)) await printReruns(root, command);
}
