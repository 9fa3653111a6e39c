/** Virtual seconds per CPU second of a real cluster at 20 operations a second, counting the simulator and all servers. */
import { copyFileSync, readFileSync } from "node:fs";
import { expectShortRuns } from "../../sim/app/run/engine.node.ts";
import { cpuMs } from "../../sim/platform/cpu-time.node.ts";
import { Loader } from "../../sim/services/host/loader.ts";
import { servicesProtocol } from "../../sim/services/host/protocol.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { median } from "./median.ts";

const [WARM_UP, RUNS] = [2, 5];
const goals = { etcd: 8, "redis-sentinel": 20 };

/** The examples keep their partition of the leader. */
const overrides = [
  { path: "duration", value: "20s" },
  { path: "workload.rate", value: "20/s" },
  { path: "workload.until", value: "19s" },
];

/** The CPU time of our child processes themselves, which are the supervisors. It is in nanoseconds there. */
function supervisorsMs(): number {
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, "utf8").match(/\d+/g) ?? [];
  return [...children].reduce((sum, id) => sum + parseInt(readFileSync(`/proc/${id}/schedstat`, "utf8")) / 1e6, 0);
}

export function printClusters(root: string): void {
  expectShortRuns();
  copyFileSync(`${root}.dist/node-environment.js`, `${root}.dist/bench/node-environment.js`);
  for (const [name, goal] of Object.entries(goals)) {
    const folder = `${root}sim/services/servers/examples/${name}`;
    const [text, protocol] = [readFileSync(`${folder}/scenario.yaml`, "utf8"), servicesProtocol(new Loader(folder))];
    const measure = (seed: number): { rate: number; share: number; oursMs: number } => {
      const [before, supervisorsBefore] = [cpuMs(), supervisorsMs()];
      const context = { file: "-", protocols: () => protocol, protocolNames: [], seed, overrides };
      const { result } = run(parseScenario(text, context), { purpose: "search", findsHarm: true });
      if ((result.metrics["operations.ok"] ?? 0) < 200) throw new Error(`most operations of ${name} failed`);
      const [simulator = 0, servers = 0] = cpuMs().map((ms, at) => ms - (before[at] as number));
      const [totalMs, oursMs] = [simulator + servers, simulator + supervisorsMs() - supervisorsBefore];
      return { rate: result.virtualTimeNs / 1e6 / totalMs, share: servers / totalMs, oursMs };
    };
    const runs = Array.from({ length: WARM_UP + RUNS }, (_, at) => measure(at + 1)).slice(WARM_UP);
    const rates = runs.map(({ rate }) => rate);
    const [middle, low, high] = [median(rates), Math.min(...rates), Math.max(...rates)].map((one) => one.toFixed(1));
    const percent = (100 * median(runs.map(({ share }) => share))).toFixed(0);
    console.log(
      `${name}: ${middle} virtual s per CPU s (${low} to ${high}; goal: ${goal}), ${percent}% in the servers`,
    );
    console.log(`  Node.js and the supervisors: ${median(runs.map(({ oursMs }) => oursMs)).toFixed(0)} ms a run`);
  }
}
