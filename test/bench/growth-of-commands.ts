/** The second table of `npm run bench growth`: whole commands, on a short run and on a longer one. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const SECONDS = [10, 30, 100];

const STALE_READ = `version: 2
protocol: raft
nodes: 5
options: { mutant: local-reads }
workload: { rate: 100/s, keys: 3, clients: 5, target: any }
faults: [{ at: 3s, for: 3s, isolate: leader }]
expect: { linearizable: true }
`;

const GROWING_ARRAY = `version: 2
protocol: ./journal.ts
workload: { rate: 1000/s, keys: 100000 }
`;

/** Every node appends every write to a plain array, which is durable. */
const JOURNAL = `import { defineProtocol } from "splitbrain";

function store(state, { key, value }) {
  state.log.push({ key, value });
  state.values[key] = value;
}

export default defineProtocol({
  name: "journal",
  model: "kv",
  boot: () => ({ log: [], values: {} }),
  durable: ["log", "values"],
  onMessage: { Set: store },
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    write(state, request, ctx) {
      store(state, request);
      ctx.persist();
      for (const peer of ctx.peers) ctx.send(peer, { type: "Set", key: request.key, value: request.value });
      ctx.reply(request, { type: "ok" });
    },
  },
  replicated: (state) => state.values,
});
`;

interface Work {
  readonly title: string;
  readonly scenario: string;
  readonly words: readonly string[];
  readonly exitCode: number;
}

const WORKS: readonly Work[] = [
  { title: "`shrink` of a stale read", scenario: STALE_READ, words: ["shrink", "--workers", "1"], exitCode: 1 },
  { title: "`explain` of a stale read", scenario: STALE_READ, words: ["explain"], exitCode: 1 },
  { title: "`run` with a growing array", scenario: GROWING_ARRAY, words: ["run"], exitCode: 0 },
];

/** Makes a process write its use of resources to file descriptor 3 when it exits. */
const REPORT_USAGE = `import { writeSync } from "node:fs";
import { isMainThread } from "node:worker_threads";
if (isMainThread) process.on("exit", () => writeSync(3, JSON.stringify(process.resourceUsage())));`;

function costText(root: string, work: Work, seconds: number): string {
  const cwd = mkdtempSync(join(tmpdir(), "splitbrain-growth-"));
  try {
    writeFileSync(join(cwd, "s.yaml"), `${work.scenario}duration: ${seconds}s\n`);
    writeFileSync(join(cwd, "journal.ts"), JOURNAL);
    writeFileSync(join(cwd, "usage.mjs"), REPORT_USAGE);

    const words = ["--import", "./usage.mjs", join(root, ".dist/cli.js"), ...work.words, "s.yaml", "--quiet"];
    const { status, output } = spawnSync(process.execPath, words, {
      cwd,
      stdio: ["ignore", "ignore", "inherit", "pipe"],
    });
    if (status !== work.exitCode) throw new Error(`${work.title} exited with ${status}`);

    const usage: NodeJS.ResourceUsage = JSON.parse(String(output[3]));
    const cpuSeconds = (usage.userCPUTime + usage.systemCPUTime) / 1e6;
    return `${cpuSeconds.toFixed(1)} s, ${(usage.maxRSS / 1024).toFixed(0)} MiB`;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

export function printCommandGrowth(root: string): void {
  console.log("CPU time and peak memory of a whole command, by the scenario's duration\n");
  console.log(`| command | ${SECONDS.join(" s | ")} s |\n${"| --- ".repeat(SECONDS.length + 1)}|`);
  for (const work of WORKS) {
    const cells = SECONDS.map((seconds) => costText(root, work, seconds));
    console.log(`| ${work.title} | ${cells.join(" | ")} |`);
  }
}
