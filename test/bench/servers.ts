/** Runs per CPU minute of a two-second scenario with PostgreSQL, counting the simulator and all server processes. */
import { copyFileSync, readFileSync } from "node:fs";
import { cpuMs } from "../../sim/platform/cpu-time.node.ts";
import { Loader } from "../../sim/services/host/loader.ts";
import { servicesProtocol } from "../../sim/services/host/protocol.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";

const [WARM_UP, RUNS, BATCHES] = [5, 25, 3];

/** 20 transactions of five statements. */
const overrides = [
  { path: "duration", value: "2s" },
  { path: "workload", value: "{ clients: 2, rate: 13/s, until: 1500ms }" },
  { path: "services.api.env.FIXED", value: "1" },
];

function printBatch(first: number, transactionsIn: (seed: number) => number): void {
  const before = cpuMs();
  const transactions = Array.from({ length: RUNS }, (_, index) => transactionsIn(first + index));
  const [simulator = 0, servers = 0] = cpuMs().map((ms, index) => (ms - (before[index] as number)) / RUNS);
  const statements = (5 * transactions.reduce((sum, one) => sum + one, 0)) / RUNS;
  console.log(
    `runs ${first} to ${first + RUNS - 1}: ${(60_000 / (simulator + servers)).toFixed(0)} runs per CPU minute; ` +
      `per run ${statements} statements, ${simulator.toFixed(0)} ms in Node.js, ${servers.toFixed(0)} ms in servers`,
  );
}

export function printServers(root: string): void {
  copyFileSync(`${root}.dist/node-environment.js`, `${root}.dist/bench/node-environment.js`);
  const folder = `${root}sim/services/servers/examples/lost-update`;
  const [text, protocol] = [readFileSync(`${folder}/scenario.yaml`, "utf8"), servicesProtocol(new Loader(folder))];
  const transactionsIn = (seed: number): number => {
    const scenario = parseScenario(text, { file: "-", protocols: () => protocol, protocolNames: [], seed, overrides });
    return run(scenario, { purpose: "measurement" }).result.metrics["operations.ok"] ?? 0;
  };
  for (let seed = 1; seed <= WARM_UP; seed += 1) transactionsIn(seed);
  for (let batch = 0; batch < BATCHES; batch += 1) printBatch(WARM_UP + 1 + batch * RUNS, transactionsIn);
}
