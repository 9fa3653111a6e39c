/** A search of 630 placements, without and with `survive`, against its goals and the answer by arithmetic. */
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { SweepJson } from "../../sim/campaign/sweep/json.ts";
import { startCpuClock } from "../../sim/platform/cpu-time.node.ts";
import { writeLatencies } from "../campaign/design/placement.ts";
import { awsRoundTrip } from "../campaign/design/search.ts";

const among =
  "us-east-1 us-east-2 us-west-2 ca-central-1 eu-west-1 eu-central-1 ap-northeast-1 ap-southeast-1 sa-east-1".split(
    " ",
  );
const clients = ["us-west-2", "eu-west-1"];

/** A healthy run has 200 writes, and measures the last 160. */
const SCENARIO = `version: 1
protocol: raft
network: { regions: aws }
options: { electionTimeout: 1s..2s, heartbeat: 300ms }
duration: 11s
workload:
  clients: 2
  at: { ${clients.map((region) => `${region}: 1`).join(", ")} }
  rate: 20/s
  operations: { write: 100 }
  from: 1s
  warmup: 2s
  timeout: 3s
  retry: { after: 1s }
expect: { linearizable: true, availability: "> 99%" }
experiment:
  minimize: latency.p99
  place: { nodes: 5, among: [${among.join(", ")}] }
`;

const SEARCHES = [
  { name: "healthy", flags: [], goalSeconds: 120 },
  { name: "survive", flags: ["--set", "experiment.survive=region"], goalSeconds: 240 },
];

export function printDesign(root: string, names: readonly string[]): void {
  const cwd = join(root, ".dist/bench/design");
  mkdirSync(cwd, { recursive: true });
  const latencies = writeLatencies({ among, nodes: 5, clients, roundTrip: awsRoundTrip });
  const optimum = Math.min(...latencies.values());
  const optimal = [...latencies.keys()].filter((label) => latencies.get(label) === optimum);
  console.log(`\nOf ${latencies.size} placements, ${optimal.length} take ${optimum.toFixed(1)} ms by arithmetic\n`);
  for (const { name, flags, goalSeconds } of SEARCHES.filter((one) => names.length === 0 || names.includes(one.name))) {
    const words = [join(root, ".dist/cli.js"), "sweep", "-", "--workers", "1", "--json", ...flags];
    const cpuMs = startCpuClock();
    const stdout = execFileSync(process.execPath, words, { cwd, input: SCENARIO, encoding: "utf8", maxBuffer: 1e8 });
    const seconds = cpuMs() / 1000;
    const { best, runs } = JSON.parse(stdout) as SweepJson;
    const winners = [best!.cell, ...best!.tied];
    const agreeing = winners.filter((label) => optimal.includes(label)).length;
    const answer = `${winners.length} tie at ${(best!.value / 1e6).toFixed(1)} ms, ${agreeing} of them optimal`;
    const time = `${seconds.toFixed(0)} CPU s, ${(seconds / goalSeconds).toFixed(2)} of the ${goalSeconds} allowed`;
    console.log(`${name}: ${runs} runs in ${time}; ${answer}`);
  }
}
