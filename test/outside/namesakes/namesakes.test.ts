// @module-tag programs
/**
 * Runs the same faults on a model and on the real system that it resembles, and prints the figures of the models' pages.
 *
 *     SPLITBRAIN_TEST_CASES=2 npx vitest run --config test/vitest.config.ts test/outside/namesakes
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../../protocols/index.ts";
import type { Fields } from "../../../sim/campaign/swarm/data.ts";
import { findProgram } from "../../../sim/services/servers/programs.ts";
import { Loader } from "../../../sim/services/host/loader.ts";
import { servicesProtocol } from "../../../sim/services/host/protocol.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { run } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import type { TraceSink } from "../../../sim/trace/event.ts";
import { median } from "../../bench/median.ts";
import { slow } from "../../cases.ts";
import { installPackages, projects, serverTest } from "../../services/servers/support.ts";
import { ROOT } from "../../house/source.ts";
import { condaTest, programTest } from "../../programs.ts";
import { pairs, type Pair } from "./pairs.ts";

const SEEDS = Array.from({ length: 20 }, (_, at) => at + 1);
const FIGURES = ["failover ms", "SIGTERM ms", "writes lost"] as const;
const project = projects();

type Measured = { readonly [figure in (typeof FIGURES)[number]]: number } & { readonly verdict: string };

function measure(scenario: Fields, protocol: AnyProtocol, { line, event }: Pair["takeover"], seed: number): Measured {
  const text = JSON.stringify({ version: 1, name: "namesake", ...scenario, seed });
  const parsed = parseScenario(text, { file: "-", protocols: () => protocol, protocolNames: [] });
  const isReal = "services" in scenario;
  const takeoversNs: number[] = [];
  let nowNs = 0;
  // The polls of `leader` would be too coarse for a handover, so a server's own log gives the time.
  const sink: TraceSink = {
    event({ kind, name, time }) {
      nowNs = time;
      if (!isReal && kind === "emit" && name === event) takeoversNs.push(time);
    },
    annotation(one) {
      if (isReal && one.type === "log" && line.test(one.text)) takeoversNs.push(nowNs);
    },
  };
  const { faults, metrics, verdict } = run(parsed, { sinks: [sink] }).result;
  const takeoverMs = (kind: string): number => {
    const fromNs = faults.find(({ fault, did }) => fault === kind && did)?.fromNs ?? NaN;
    return ((takeoversNs.find((one) => one > fromNs) ?? NaN) - fromNs) / 1e6;
  };
  const lost = metrics["writes.lost"] ?? NaN;
  return { verdict, "failover ms": takeoverMs("isolate"), "SIGTERM ms": takeoverMs("stop"), "writes lost": lost };
}

function exampleFolder({ example, program }: Pair): { readonly folder: string; readonly scenario: Fields } {
  const folder = join(project(), example);
  cpSync(join(ROOT, "sim/services/servers/examples", example), folder, { recursive: true });
  const operations = join(ROOT, `test/outside/namesakes/${example}.js`);
  if (existsSync(operations)) cpSync(operations, join(folder, "test.js"));
  if (program === "mongod") installPackages(folder);
  return { folder, scenario: { ...parse(readFileSync(join(folder, "scenario.yaml"), "utf8")), test: "./test.js" } };
}

function versionOf(program: string): string {
  if (program === "postgres" || program === "redis") return findProgram(program).version;
  return execFileSync(program, ["--version"], { encoding: "utf8" }).split("\n")[0] as string;
}

function summary(runs: readonly Measured[]): { readonly [column: string]: string } {
  const columns = FIGURES.map((figure) => {
    const values = runs.map((one) => one[figure]);
    const [middle, low, high] = [median(values), Math.min(...values), Math.max(...values)].map(Math.round);
    return [figure, `${middle} (${low} to ${high})`];
  });
  const passes = runs.filter(({ verdict }) => verdict === "pass").length;
  return { passes: `${passes} of ${runs.length}`, ...Object.fromEntries(columns) };
}

function compare(name: string, pair: Pair): void {
  const { folder, scenario } = exampleFolder(pair);
  const [server, protocol] = [servicesProtocol(new Loader(folder)), protocols[pair.protocol] as AnyProtocol];
  const real = SEEDS.map((seed) => measure({ ...scenario, ...pair.real }, server, pair.takeover, seed));
  const model = SEEDS.map((seed) => measure({ protocol: pair.protocol, ...pair.model }, protocol, pair.takeover, seed));
  console.log(name, { [versionOf(pair.program)]: summary(real), [pair.protocol]: summary(model) });

  const all = [...real, ...model];
  expect(all.filter((one) => FIGURES.some((figure) => Number.isNaN(one[figure])))).toEqual([]);
  expect(real.map(({ verdict }) => verdict)).toEqual(model.map(({ verdict }) => verdict));
  const differing = FIGURES.filter((figure) => {
    const medians = [real, model].map((runs) => median(runs.map((one) => one[figure])));
    return Math.max(...medians) > 2 * Math.min(...medians);
  });
  expect(differing.filter((figure) => !pair.stated.includes(figure))).toEqual([]);
}

for (const [name, pair] of Object.entries(pairs)) {
  const title = `${name} agree in their verdicts, and in their figures within a factor of two`;
  const [body, options] = [() => compare(name, pair), { ...slow, timeout: 1_800_000 }];
  if (pair.program === "etcd") programTest(["etcd"], title, body, options);
  else if (pair.program === "mongod") condaTest("mongod", title, body, options);
  else serverTest(title, body, options);
}
