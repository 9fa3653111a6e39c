/**
 * What an event costs as a run grows: with the keys that a state holds, with the nodes of the cluster, and with the length of a log.
 * All watch as a user's run does: trace, digest, invariants, and whether the nodes converge. Sizes run in turns, and the median of
 * the ratios within a round counts: a shared machine changes its pace from one second to the next.
 */
import { execFileSync } from "node:child_process";
import { protocols } from "../../protocols/index.ts";
import { defineProtocol, Log, type AnyProtocol, type Value } from "../../sim/protocol.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { median } from "./median.ts";
import { startRun } from "../runs.ts";

const WARM_UP = 2;

export interface GrowRow {
  readonly what: string;
  readonly sizes: readonly number[];
  /** Processor time of an event, over that at the first size. */
  readonly ratios: readonly number[];
  readonly goal: string;
}

/** What somebody writes first: a record that every node keeps, and tells the others. */
const hearsay = defineProtocol<{ values: Record<string, Value> }, { type: "Set"; key: string; value: Value }>({
  name: "hearsay",
  boot: () => ({ values: {} }),
  durable: ["values"],
  onMessage: { Set: (state, { key, value }) => void (state.values[key] = value) },
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    write(state, request, ctx) {
      state.values[request.key] = request.value;
      ctx.persist();
      for (const peer of ctx.peers) ctx.send(peer, { type: "Set", key: request.key, value: request.value });
      ctx.reply(request, { type: "ok" });
    },
  },
  replicated: (state) => state.values,
});

/** Every node appends to a log of its own, a hundred entries at a time, and shows it. */
const diary = (entries: number): AnyProtocol =>
  defineProtocol<{ log: Log<Value> }, never, "write">({
    name: "diary",
    boot: () => ({ log: Log.of() }),
    durable: ["log"],
    onStart: (_, ctx) => ctx.setTimer("write", 1_000),
    onMessage: {},
    onTimer: {
      write(state, ctx) {
        for (let count = 0; count < 100; count += 1)
          state.log = state.log.append({ at: state.log.length, by: ctx.self });
        ctx.persist();
        if (state.log.length < entries) ctx.setTimer("write", 1_000_000);
      },
    },
    onRequest: {},
  });

const all: { readonly [name: string]: AnyProtocol } = { ...protocols, hearsay };

/** `until` 0.5 s before the end, so that what must converge is followed for a while. */
function scenarioOf(protocol: string, nodes: number, rate: number, keys: number): string {
  return `{ version: 1, protocol: ${protocol}, nodes: ${nodes}, duration: 3s, network: { latency: lognormal(1ms 5ms) }, workload: { clients: 5, rate: ${rate}/s, keys: { count: ${keys} }, until: 2s }, expect: { converged: { within: 1s } } }`;
}

/** Microseconds of processor time an event, the trace being written to nowhere. */
function costOf(text: string, protocol?: AnyProtocol): number {
  const scenario = parseScenario(text, {
    file: "bench",
    protocols: (name) => protocol ?? all[name],
    protocolNames: Object.keys(all),
  });
  const before = process.cpuUsage().user;
  const run = startRun(scenario, { write: () => {} });
  while (run.advance(Infinity));
  run.finish();
  return (process.cpuUsage().user - before) / run.events;
}

function row(
  what: string,
  goal: string,
  sizes: readonly number[],
  measure: (size: number) => number,
  rounds: number,
): GrowRow {
  const costs = Array.from({ length: WARM_UP + rounds }, () => sizes.map(measure)).slice(WARM_UP);
  return {
    what,
    goal,
    sizes,
    ratios: sizes.map((_, at) => median(costs.map((round) => (round[at] as number) / (round[0] as number)))),
  };
}

const ROUNDS = 11;
const KEYS = [10, 1_000, 100_000];
const byKeys = (protocol: string) => (count: number) => costOf(scenarioOf(protocol, 5, 2_000, count));
const ofLog = (count: number): number =>
  costOf(
    `{ version: 1, protocol: diary, nodes: 3, duration: ${count / 100 + 100}ms, workload: { clients: 0 } }`,
    diary(count),
  ) / 100;

/** About the same number of events at both sizes. */
export const largeClusterRow = (): GrowRow =>
  row("raft, by nodes", "2", [5, 500], (nodes) => costOf(scenarioOf("raft", nodes, nodes === 5 ? 2_000 : 20, 10)), 5);

const rows: readonly (() => GrowRow)[] = [
  () => row("lww-register, by keys", "3", KEYS, byKeys("lww-register"), ROUNDS),
  () => row("raft, by keys", "3", KEYS, byKeys("raft"), ROUNDS),
  () => row("a plain record, by keys", "", KEYS, byKeys("hearsay"), ROUNDS),
  () =>
    row(
      "raft, by nodes",
      "1.5",
      [9, 81],
      (nodes) => costOf(scenarioOf("raft", nodes, nodes === 9 ? 1_000 : 100, 10)),
      ROUNDS,
    ),
  largeClusterRow,
  () => row("a log, by entries", "", [10_000, 100_000, 1_000_000], ofLog, 3),
];

/** Measures one row in this process, and prints it as JSON. */
export function printGrowRow(index: number): void {
  console.log(JSON.stringify(rows[index]?.()));
}

/** Each in a process of its own, as a user's run is: after other protocols' records the engine copies Raft's more slowly. `program`: this bench, bundled. */
export function growRows(program: string): GrowRow[] {
  return rows.map(
    (_, index) =>
      JSON.parse(execFileSync(process.execPath, [program, "--grow", String(index)], { encoding: "utf8" })) as GrowRow,
  );
}
