/**
 * Translates the flags of a Maelstrom test into a scenario's YAML. The scenario never names the executable under test.
 * A nemesis is Maelstrom's name for a source of faults: `partition`, `kill` or `pause`.
 */
import { stringify } from "yaml";
import { Stream } from "../../kernel/stream.ts";
import type { Nemesis, Settings } from "./settings.ts";
import { NO_GUARANTEES } from "../../scenario/protocol/added-guarantees.ts";
import { NEWEST_VERSION } from "../../scenario/versions/defaults.ts";

/** How long Maelstrom's clients wait for a reply. */
const TIMEOUT_MS = 5_000;
const LIN_KV_TIMEOUT_MS = 1_000;
/** The interval between a nemesis's faults is stretched so that it has about this many at most. */
const MAX_FAULTS = 500;

const durationText = (ms: number): string => (ms % 1000 === 0 ? `${ms / 1000}s` : `${Number(ms.toFixed(6))}ms`);

function latencyOf({ latencyMs = 0, latencyDistribution }: Settings): string {
  if (latencyMs === 0 || latencyDistribution === "constant") return durationText(latencyMs);
  return latencyDistribution === "uniform"
    ? `0s..${durationText(2 * latencyMs)}`
    : `exponential(${durationText(latencyMs)})`;
}

/** The faults that one nemesis chooses from, as a scenario writes them, without their times. */
function faultShapesOf(nemesis: Nemesis, nodes: number): readonly object[] {
  const targets = nodes > 2 ? ["random(1)", "minority"] : ["random(1)"];
  if (nemesis !== "partition") return targets.map((target) => ({ [nemesis === "kill" ? "crash" : "pause"]: target }));
  return [
    { isolate: "random(1)" },
    ...(nodes > 2 ? [{ partition: ["minority", "rest"] }] : []),
    ...(nodes > 3 ? [{ ring: "all" }] : []),
  ];
}

/**
 * A fixed schedule of faults for one seed. Each nemesis alternates between a fault and a fault-free period. Its first
 * fault starts early enough that even a short test has one.
 */
export function nemesisFaults({ nemeses, nodes, nemesisIntervalMs, timeLimitMs }: Settings, seed: number): object[] {
  return nemeses.flatMap((nemesis) => {
    const stream = new Stream(`${seed}/nemesis/${nemesis}`);
    const jittered = (ms: number): number => stream.between(Math.ceil(ms / 2), Math.ceil(ms * 1.5));
    const shapes = faultShapesOf(nemesis, nodes.length);

    const faults: object[] = [];
    const intervalMs = Math.max(nemesisIntervalMs, timeLimitMs / (2 * MAX_FAULTS));
    for (let startMs = jittered(Math.min(intervalMs, timeLimitMs / 4)); startMs < timeLimitMs;) {
      const lengthMs = Math.min(jittered(intervalMs), timeLimitMs - startMs);
      faults.push({ at: durationText(startMs), for: durationText(lengthMs), ...shapes[stream.below(shapes.length)] });
      startMs += lengthMs + jittered(intervalMs);
    }
    return faults;
  });
}

/** The kinds of random faults that stand for a nemesis in a hunt. */
function kindsOf(nemesis: Nemesis, nodes: number): string[] {
  if (nemesis !== "partition") return [nemesis === "kill" ? "crash" : "pause"];
  return [...(nodes > 1 ? ["partition", "isolate"] : []), ...(nodes > 2 ? ["ring", "bridge"] : [])];
}

/** For a hunt, each seed generates its own schedule. It has partitions by default, or pauses if there is one node. */
export function randomFaults({ nemeses, nodes, timeLimitMs }: Settings): object[] {
  const chosen = nemeses.length === 0 ? (["partition"] as const) : nemeses;
  const kinds = chosen.flatMap((nemesis) => kindsOf(nemesis, nodes.length));
  return [{ at: "0s", for: durationText(timeLimitMs), random: { kinds: kinds.length > 0 ? kinds : ["pause"] } }];
}

/** A closed loop, because a Maelstrom client has one request open at a time. */
function workloadOf(settings: Settings, timeoutMs: number): object {
  const { workload, clients, rate, keys, timeLimitMs, recoveryMs, maxTxnLength } = settings;
  if (clients === 0) return { clients };

  // The mean pause is half the maximum. With 5 clients and a rate of 10/s, pauses of 0 to 1 s give each client 2/s.
  const maxThinkMs = Math.min((2000 * clients) / rate, 1e9);
  return {
    clients,
    think: `0s..${durationText(maxThinkMs)}`,
    operations: workload.operations,
    keys: { count: keys },
    ...("txn" in workload.operations && { txn: { length: `1..${maxTxnLength}` } }),
    from: "0s",
    until: durationText(timeLimitMs),
    timeout: durationText(timeoutMs),
    network: { latency: "0s" },
    ...(workload.hasFinalReads === true && { final: { after: durationText(recoveryMs) } }),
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

/**
 * The scenario for Maelstrom's flags. It lasts for the time limit, and then long enough for the last replies and
 * reads.
 */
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
    version: NEWEST_VERSION,
    name: `Maelstrom ${name} on ${subject}`,
    protocol,
    ...(workload.hasTopology === true && { options: { topology } }),
    ...("txn" in workload.operations && { options: { maxWritesPerKey } }),
    nodes,
    seed,
    duration: durationText(Math.max(minDurationMs, settings.timeLimitMs + (clients === 0 ? 0 : afterwardsMs))),
    network: { latency: latencyOf(settings) },
    workload: workloadOf(settings, timeoutMs),
    ...(faults.length > 0 && { faults }),
    expect: { invariants: true, ...(clients > 0 && checks) },
    ...NO_GUARANTEES,
  };
  return stringify(scenario, { lineWidth: 0 });
}
