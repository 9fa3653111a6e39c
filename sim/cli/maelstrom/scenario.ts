/** A Maelstrom test as a scenario. It never names an executable. */
import { stringify } from "yaml";
import { Stream } from "../../kernel/stream.ts";
import type { Nemesis, Settings } from "./settings.ts";
import { NO_GUARANTEES } from "../../scenario/protocol/added-guarantees.ts";

/** How long Maelstrom's clients wait for a reply. */
const TIMEOUT_MS = 5_000;
const LIN_KV_TIMEOUT_MS = 1_000;
const MAX_FAULTS = 500;

const time = (ms: number): string => (ms % 1000 === 0 ? `${ms / 1000}s` : `${Number(ms.toFixed(6))}ms`);

function latencyOf({ latencyMs = 0, latencyDistribution }: Settings): string {
  if (latencyMs === 0 || latencyDistribution === "constant") return time(latencyMs);
  return latencyDistribution === "uniform" ? `0s..${time(2 * latencyMs)}` : `exponential(${time(latencyMs)})`;
}

/** The faults of one nemesis, as a scenario writes them. */
function shapesOf(nemesis: Nemesis, nodes: number): readonly object[] {
  const targets = nodes > 2 ? ["random(1)", "minority"] : ["random(1)"];
  if (nemesis !== "partition") return targets.map((target) => ({ [nemesis === "kill" ? "crash" : "pause"]: target }));
  return [
    { isolate: "random(1)" },
    ...(nodes > 2 ? [{ partition: ["minority", "rest"] }] : []),
    ...(nodes > 3 ? [{ ring: "all" }] : []),
  ];
}

/** Each nemesis alternates between a fault and none. Its first fault starts early enough for a short test to have one. */
export function nemesisFaults({ nemeses, nodes, nemesisIntervalMs, timeLimitMs }: Settings, seed: number): object[] {
  return nemeses.flatMap((nemesis) => {
    const stream = new Stream(`${seed}/nemesis/${nemesis}`);
    const around = (ms: number): number => stream.between(Math.ceil(ms / 2), Math.ceil(ms * 1.5));
    const shapes = shapesOf(nemesis, nodes.length);
    const faults: object[] = [];
    const intervalMs = Math.max(nemesisIntervalMs, timeLimitMs / (2 * MAX_FAULTS));
    for (let at = around(Math.min(intervalMs, timeLimitMs / 4)); at < timeLimitMs;) {
      const lasts = Math.min(around(intervalMs), timeLimitMs - at);
      faults.push({ at: time(at), for: time(lasts), ...shapes[stream.below(shapes.length)] });
      at += lasts + around(intervalMs);
    }
    return faults;
  });
}

function kindsOf(nemesis: Nemesis, nodes: number): string[] {
  if (nemesis !== "partition") return [nemesis === "kill" ? "crash" : "pause"];
  return [...(nodes > 1 ? ["partition", "isolate"] : []), ...(nodes > 2 ? ["ring", "bridge"] : [])];
}

/** For a hunt, each seed generates its own schedule. It has partitions by default, or pauses if there is one node. */
export function randomFaults({ nemeses, nodes, timeLimitMs }: Settings): object[] {
  const kinds = (nemeses.length === 0 ? (["partition"] as const) : nemeses).flatMap((one) =>
    kindsOf(one, nodes.length),
  );
  return [{ at: "0s", for: time(timeLimitMs), random: { kinds: kinds.length > 0 ? kinds : ["pause"] } }];
}

/** A closed loop, because a Maelstrom client has one request open at a time. */
function workloadOf(settings: Settings, timeoutMs: number): object {
  const { workload, clients, rate, keys, timeLimitMs, recoveryMs, maxTxnLength } = settings;
  if (clients === 0) return { clients };
  return {
    clients,
    think: `0s..${time(Math.min((2000 * clients) / rate, 1e9))}`,
    operations: workload.operations,
    keys: { count: keys },
    ...("txn" in workload.operations && { txn: { length: `1..${maxTxnLength}` } }),
    until: time(timeLimitMs),
    timeout: time(timeoutMs),
    network: { latency: "0s" },
    ...(workload.hasFinalReads === true && { final: { after: time(recoveryMs) } }),
  };
}

export interface ScenarioParts {
  /** What runs the nodes, for the title. */
  readonly subject: string;
  readonly protocol: string;
  readonly seed: number;
  readonly faults: readonly object[];
  readonly minDurationMs?: number;
}

export function scenarioText(settings: Settings, parts: ScenarioParts): string {
  const { subject, protocol, seed, faults, minDurationMs = 0 } = parts;
  const { name, workload, nodes, clients, topology, maxWritesPerKey, latencyMs = 0, availability } = settings;
  const timeoutMs = name === "lin-kv" ? Math.max(LIN_KV_TIMEOUT_MS, 10 * latencyMs) : TIMEOUT_MS;
  const afterwardsMs = workload.hasFinalReads === true ? settings.recoveryMs + 2 * timeoutMs : timeoutMs;
  const checks = {
    ...Object.fromEntries(settings.levels.map((level) => [level, true])),
    ...(availability !== undefined && { availability: `>= ${Number((availability * 100).toFixed(6))}%` }),
  };
  const scenario = {
    version: 1,
    name: `Maelstrom ${name} on ${subject}`,
    protocol,
    ...(workload.hasTopology === true && { options: { topology } }),
    ...("txn" in workload.operations && { options: { maxWritesPerKey } }),
    nodes,
    seed,
    duration: time(Math.max(minDurationMs, settings.timeLimitMs + (clients === 0 ? 0 : afterwardsMs))),
    network: { latency: latencyOf(settings) },
    workload: workloadOf(settings, timeoutMs),
    ...(faults.length > 0 && { faults }),
    expect: { invariants: true, ...(clients > 0 && checks) },
    ...NO_GUARANTEES,
  };
  return stringify(scenario, { lineWidth: 0 });
}
