/** `npm run bench hunts OTHER_CHECKOUT [NAME=RUNS...]`: the CPU time of two checkouts on the same scenarios. */
import { execFile, fork, type ChildProcess } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { build, type Plugin } from "esbuild";
import { ENGINE_FLAGS, WORKER_MEMORY_MIB } from "../../sim/campaign/workers/engine.ts";
import type { Batch, Done } from "./hunt-worker.ts";

const MINUTE = "kafka-minute";
const DEFAULTS = ["raft=200", "quorum-store=200", "kafka=60", `${MINUTE}=1`];
/** The sides take turns of so many seeds, so that both meet the same load on the machine. */
const TURN = 5;
const WORKER = "test/bench/hunt-worker.ts";

interface Side {
  readonly checkout: string;
  readonly worker: string;
}

interface Total {
  cpuSeconds: number;
  events: number;
  readonly verdicts: string[];
}

const noTotal = (): Total => ({ cpuSeconds: 0, events: 0, verdicts: [] });

/** Bundles this checkout's worker with the sources of `checkout`. */
async function sideOf(root: string, checkout: string, name: string): Promise<Side> {
  const entry = join(root, WORKER);
  const sources: Plugin = {
    name: "sources",
    setup(bundler) {
      bundler.onResolve({ filter: /^\.\/generate\.ts$/ }, ({ importer }) =>
        importer.endsWith(join("swarm", "plan.ts")) ? { path: entry } : undefined,
      );
      bundler.onLoad({ filter: /hunt-worker\.ts$/ }, () => ({
        contents: readFileSync(entry),
        loader: "ts",
        resolveDir: join(checkout, "test/bench"),
      }));
    },
  };
  const worker = join(root, `.dist/bench/hunt-${name}.js`);
  const target = { bundle: true, platform: "node", format: "esm", target: "node20", packages: "external" } as const;
  await build({ ...target, entryPoints: [entry], outfile: worker, plugins: [sources], logLevel: "warning" });
  return { checkout, worker };
}

/** With the V8 flags that the checkout gives its workers. Before it declared their heap limit, that was 1 GiB. */
function start({ checkout, worker }: Side, protocol: string): ChildProcess {
  const file = join(checkout, "sim/campaign/workers/engine.ts");
  const engine = existsSync(file) ? readFileSync(file, "utf8") : "";
  const heap = `--max-old-space-size=${engine.includes("WORKER_MEMORY_MIB") ? WORKER_MEMORY_MIB : 1024}`;
  return fork(worker, [protocol], { execArgv: engine === "" ? [heap] : [heap, ...ENGINE_FLAGS] });
}

function ask(child: ChildProcess, batch: Batch): Promise<Done> {
  return new Promise((done, fail) => {
    child.removeAllListeners("exit").once("exit", () => fail(new Error("a worker of the benchmark ended early")));
    child.once("message", done).send(batch);
  });
}

/** The first side generates the scenarios, in a process that is not measured. */
async function hunts(sides: readonly Side[], protocol: string, runs: number): Promise<Total[]> {
  const generator = start(sides[0] as Side, protocol);
  const measured = sides.map((side) => ({ child: start(side, protocol), total: noTotal() }));
  try {
    for (let first = 1; first <= runs; first += TURN) {
      const seeds = Array.from({ length: Math.min(TURN, runs - first + 1) }, (_, at) => first + at);
      const { scenarios } = await ask(generator, { seeds });
      for (const { child, total } of measured) {
        const { cpuSeconds, events, verdicts } = await ask(child, { seeds, scenarios });
        total.cpuSeconds = cpuSeconds;
        total.events += events;
        total.verdicts.push(...verdicts);
      }
    }
    return measured.map(({ total }) => total);
  } finally {
    for (const child of [generator, ...measured.map((one) => one.child)]) child.kill();
  }
}

const PRINT_CPU = `data:text/javascript,process.on("exit", () => console.error(JSON.stringify(process.cpuUsage())))`;

/** The whole command, with its trace. Both checkouts must be built. They run at the same time, under the same load. */
async function minutes(sides: readonly Side[], root: string, runs: number): Promise<Total[]> {
  const measured = sides.map(({ checkout }) => ({ cli: join(checkout, ".dist/cli.js"), total: noTotal() }));
  const folder = join(root, ".dist/bench", MINUTE);
  const runOne = async ({ cli, total }: (typeof measured)[number], at: number): Promise<void> => {
    const cwd = join(folder, String(at));
    mkdirSync(cwd, { recursive: true });
    const command = ["--import", PRINT_CPU, cli, "run", join(root, `test/bench/${MINUTE}.yaml`), "--json"];
    const { stdout, stderr } = await promisify(execFile)(process.execPath, command, { cwd, maxBuffer: 2 ** 28 });
    const { events, verdict, digest } = JSON.parse(stdout) as { events: number; verdict: string; digest: string };
    const { user, system } = JSON.parse(stderr.trim().split("\n").at(-1) as string) as NodeJS.CpuUsage;
    total.cpuSeconds += (user + system) / 1e6;
    total.events += events;
    total.verdicts.push(`${verdict} ${digest}`);
  };
  for (let round = 0; round < runs; round += 1) await Promise.all(measured.map(runOne));
  rmSync(folder, { recursive: true });
  return measured.map(({ total }) => total);
}

export async function printHunts(root: string, [other, ...cases]: readonly string[]): Promise<void> {
  if (other === undefined) throw new Error("usage: npm run bench hunts OTHER_CHECKOUT [NAME=RUNS...]");
  const sides = [await sideOf(root, resolve(other), "other"), await sideOf(root, root, "own")];
  for (const one of cases.length > 0 ? cases : DEFAULTS) {
    const [name = "", count = "100"] = one.split("=");
    const runs = Number(count);
    const totals = await (name === MINUTE ? minutes(sides, root, runs) : hunts(sides, name, runs));
    const [theirs, ours] = totals as [Total, Total];
    const differing = [...ours.verdicts.keys()].filter((at) => ours.verdicts[at] !== theirs.verdicts[at]);
    const text = ({ cpuSeconds, events }: Total): string => `${cpuSeconds.toFixed(1)} s for ${events} events`;
    const ratio = (theirs.cpuSeconds / ours.cpuSeconds).toFixed(2);
    console.log(`${one}: ${ratio} times as fast (other ${text(theirs)}, this ${text(ours)})`);
    for (const at of differing) console.log(`  run ${at + 1}: other ${theirs.verdicts[at]}, this ${ours.verdicts[at]}`);
  }
}
