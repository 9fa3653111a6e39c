/** Hunts buggy services in 30-second scenarios of about 150 calls, and prints how soon each bug was found and shrunk. */
import { spawnSync } from "node:child_process";
import { median } from "./median.ts";

const EXAMPLES = ["lost-update", "double-payment", "missing-outbox", "expired-lock", "stalled-job", "oversold-tickets"];
const OTHERS = ["requeue", "transfer", "double-booking", "stale-cache", "python-stock"];
const SETTINGS = ["duration=30s", "workload={ clients: 3, rate: 7.5/s }"].flatMap((one) => ["--set", one]);
/** Two workers could not keep up with this rate. */
const EXTRA: { readonly [name: string]: readonly string[] } = { "stalled-job": ["--set", "services.worker.count=4"] };
/** The first run observes the failure, and the last confirms the result. */
const OTHER_RUNS = 2;

export function printServiceBugs(root: string, chosen: readonly string[]): void {
  const rows = (chosen.length > 0 ? chosen : [...EXAMPLES, ...OTHERS]).flatMap((name) => {
    const folder = EXAMPLES.includes(name) ? "sim/services/servers/examples" : "test/bench/service-bugs";
    const hunt = [
      "hunt",
      `${root}${folder}/${name}/scenario.yaml`,
      ...SETTINGS,
      ...(EXTRA[name] ?? []),
      "--runs",
      "100",
      "--time",
      "30m",
    ];
    const args = [`${root}.dist/cli.js`, ...hunt, "--json", "--quiet", "--out", `${root}.dist/bench/${name}`];
    const { runs, failures } = JSON.parse(String(spawnSync(process.execPath, args).stdout));
    if (failures.length === 0) return (console.log(`${name}: not found in ${runs} runs`), []);
    const { operations, faults, shrinkingAttempts = 0 } = failures[0];
    const row = { runs, calls: operations, faults, shrinking: shrinkingAttempts + OTHER_RUNS };
    console.log(`${name}: found in run ${runs}; ${operations} calls and ${faults} faults after ${row.shrinking} runs`);
    return [row];
  });
  for (const key of ["runs", "calls", "faults", "shrinking"] as const)
    console.log(`median ${key}: ${median(rows.map((row) => row[key]))}`);
}
