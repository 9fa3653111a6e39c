/** Runs a scenario and counts from its history alone, independently of the metrics. */
import { protocols } from "../../../protocols/index.ts";
import { operationsOf, type Operation } from "../../../sim/check/history.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import type { RunResult } from "../../../sim/result/result.ts";
import { run } from "../../runs.ts";

export interface Observed {
  readonly result: RunResult;
  readonly operations: readonly Operation[];
  readonly acknowledged: readonly Operation[];
  /** Acknowledged writes that the last read does not return. */
  readonly lost: readonly Operation[];
}

/** Adds final reads to the workload, which are in the history but in no metric. */
export function observe(source: string, settings: { readonly [path: string]: string } = {}): Observed {
  const all = { "workload.final": "{ after: 1s }", ...settings };
  const overrides = Object.entries(all).map(([path, value]) => ({ path, value }));
  const context = { file: "-", protocols: (name: string) => protocols[name], protocolNames: Object.keys(protocols) };
  const { result, history } = run(parseScenario(source, { ...context, overrides }));
  const operations = operationsOf(history);
  const succeeded = operations.filter(({ outcome }) => outcome === "ok");
  const lastRead = succeeded.filter(({ f }) => f === "read").at(-1);
  if (lastRead === undefined) throw new Error("no final read succeeded");
  const rows = new Set(lastRead.output as unknown[]);
  const acknowledged = succeeded.filter(({ f }) => f === "add");
  return { result, operations, acknowledged, lost: acknowledged.filter(({ input }) => !rows.has(input)) };
}

/** The longest time between two consecutive acknowledgements, in seconds. */
export function longestGap(acknowledged: readonly Operation[]): number {
  const times = acknowledged.map(({ returnedAt }) => returnedAt).sort((a, b) => a - b);
  return Math.max(...times.slice(1).map((time, index) => time - (times[index] as number))) / 1e9;
}
