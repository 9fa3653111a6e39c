/** Runs scenarios with the bundled protocols. */
import { fileURLToPath } from "node:url";
import { readdirSync, readFileSync } from "node:fs";
import { protocols } from "../../protocols/index.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { type RunOptions } from "../../sim/run/run.ts";
import { run, startRun } from "../runs.ts";
import type { RunResult } from "../../sim/result/result.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** The names of the bundled scenarios of a protocol: `raft/steady`, … */
export const bundled = (protocol: string): string[] =>
  readdirSync(`${root}/scenarios/${protocol}`).map((file) => `${protocol}/${file.replace(".yaml", "")}`);

interface How {
  readonly seed?: number;
  readonly mutant?: string | undefined;
  readonly overrides?: readonly { readonly path: string; readonly value: string }[];
  /** The kinds of its random schedule, in place of all that are usual. */
  readonly kinds?: readonly string[] | undefined;
}

export function load(file: string, { kinds, ...how }: How = {}): Scenario {
  const whole = readFileSync(`${root}/${file}`, "utf8");
  const text = kinds === undefined ? whole : whole.replace("random: {", `random: { kinds: [${kinds.join(", ")}],`);
  return parseScenario(text, { file, protocols: (name) => protocols[name], protocolNames: Object.keys(protocols), ...how });
}

export function runFile(file: string, how: How = {}, options: Partial<RunOptions> = {}): RunResult {
  return run(load(file, how), options).result;
}

/** What a run was caught at: the invariants that broke, and the other expectations that failed. */
export function faultsFound(result: RunResult): string[] {
  const others = result.expectations.filter(({ name, verdict }) => verdict === "fail" && name !== "invariants");
  return [...new Set([...result.violations.map(({ invariant }) => invariant), ...others.map(({ name }) => name)])];
}

/** Whether one of the invariants or expectations in `by` fails. The run ends as soon as such an invariant is violated. */
export function isCaught(file: string, how: How, by: readonly string[], options: Partial<RunOptions> = {}): boolean {
  const running = startRun(load(file, how), options);
  while (running.advance(1000)) {
    if (running.world.watch.violations.some(({ invariant }) => by.includes(invariant))) return true;
  }
  return faultsFound(running.finish().result).some((what) => by.includes(what));
}
