/** The speed of async nodes, through the built library: liferaft's events per second of CPU time, and the cost of a boot. */
import { pathToFileURL } from "node:url";
import { median } from "./median.ts";

const ROUNDS = 5;

function cpuSeconds(act: () => void): number {
  const before = process.cpuUsage();
  act();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

export async function printAsync(root: string): Promise<void> {
  const { run } = await import(pathToFileURL(`${root}.dist/index.js`).href);
  const { default: liferaft } = await import(pathToFileURL(`${root}test/guests/async/packages/liferaft.mjs`).href);
  const measure = (duration: string): { events: number; seconds: number } => {
    const workload = { clients: 2, rate: "2/s", operations: { write: 1 } };
    const scenario = { version: 1, name: "liferaft", protocol: "liferaft", nodes: 3, duration, workload };
    let events = 0;
    const seconds = cpuSeconds(() => ({ events } = run(scenario, { protocols: { liferaft } })));
    return { events, seconds };
  };
  measure("120s");
  for (const duration of ["10s", "900s"]) {
    const rounds = Array.from({ length: ROUNDS }, () => measure(duration));
    const rates = rounds.map(({ events, seconds }) => Math.round(events / seconds));
    console.log(
      `liferaft for ${duration}: ${rounds[0]?.events} events, ${median(rates)} per second (${rates.join(" ")})`,
    );
  }
  const boots = Array.from({ length: 4 * ROUNDS }, () => measure("1ms").seconds / 3);
  console.log(`a boot, with a third of a run's fixed cost: ${(1000 * median(boots)).toFixed(1)} ms`);
}
