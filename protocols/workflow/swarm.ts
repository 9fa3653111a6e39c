/** How hunts vary the engine: each run has a random workflow, small enough to finish after the faults. */
import type { Swarm, SwarmAction, SwarmRandom, SwarmRun, Value } from "../../sim/protocol.ts";
import type { Options } from "./options.ts";

const maybe = (random: SwarmRandom, probability: number, settings: { [key: string]: Value }) =>
  random.chance(probability) ? settings : {};

function activity(services: readonly string[], random: SwarmRandom): { [key: string]: Value } {
  return {
    duration: random.pick(["1ms..5ms", "20ms", "20ms", "10ms..150ms"]),
    startToClose: random.pick(["100ms", "300ms"]),
    retry: { initialInterval: "20ms", maximumInterval: "50ms", maximumAttempts: random.pick([1, 2, 4]) },
    ...(services.length > 0 && maybe(random, 0.7, { service: random.pick(services) })),
    ...maybe(random, 0.5, { failureRate: "30%" }),
    ...maybe(random, 0.2, { nonRetryableRate: "10%" }),
    ...maybe(random, 0.3, { heartbeatTimeout: "50ms" }),
    ...maybe(random, 0.3, { scheduleToClose: "200ms" }),
    ...maybe(random, 0.1, { scheduleToStart: "100ms" }),
  };
}

function step(services: readonly string[], random: SwarmRandom): { [key: string]: Value } {
  const kind = random.pick(["activity", "activity", "activity", "activity", "sleep", "signal"]);
  if (kind === "sleep") return { sleep: random.pick(["10ms", "100ms"]) };
  if (kind === "signal") return { signal: { sentAfter: "0ms..120ms", timeout: random.pick(["20ms", "80ms"]) } };
  const compensation = { ...activity(services, random), evenIfFailed: random.chance(0.5) };
  return { ...activity(services, random), ...maybe(random, 0.5, { compensation }) };
}

/** Steps in sequence, or two parallel branches of two steps each. */
function steps(services: readonly string[], random: SwarmRandom): Value {
  const shape = random.pick([[null], [null, null], [null, null, null], [[], [], ["a"], ["b"]], [[], [], ["a"], ["b"]]]);
  const made = shape.map((after, position) => [
    "abcd"[position],
    {
      ...(after && { after }),
      ...step(services, random),
      ...maybe(random, 0.05, { change: random.pick(["added", "removed"]) }),
    },
  ]);
  return Object.fromEntries(made);
}

function schedule(random: SwarmRandom): Value {
  const overlap = random.pick([
    "skip",
    "buffer-one",
    "buffer-one",
    "buffer-all",
    "cancel-other",
    "terminate-other",
    "allow-all",
  ]);
  const isFrequent = (overlap === "skip" || overlap === "buffer-one") && random.chance(0.5);
  return isFrequent ? { every: "10ms", overlap, count: 200 } : { every: "150ms", overlap, count: 6 };
}

/** Longer than a hundred times of the most frequent schedule. */
const serverDown: SwarmAction<Options> = ({ faultsEndMs }, random) => {
  const lengthMs = Math.min(faultsEndMs, random.pick([100, 1100, 1100]));
  return [
    { at: `${random.whole(0, Math.min(500, faultsEndMs - lengthMs))}ms`, for: `${lengthMs}ms`, crash: "role(server)" },
  ];
};

/** A slow worker keeps its workflow task open, so events are buffered. The server restarts meanwhile. */
const restartWhileBuffering: SwarmAction<Options> = ({ faultsEndMs }, random) => [
  { at: "0ms", for: `${faultsEndMs}ms`, slow: { nodes: "random(worker)", by: "10ms..60ms" } },
  { every: `${random.whole(80, 200)}ms`, between: ["0ms", `${faultsEndMs}ms`], for: "1ms", crash: "role(server)" },
];

const signal: SwarmAction<Options> = ({ options, faultsEndMs }, random) =>
  Object.keys(options.steps)
    .filter((name) => options.steps[name]?.signal !== undefined)
    .map((name) => ({ at: `${random.whole(0, faultsEndMs)}ms`, signal: name }));

/** A deploy of changed steps may stall workflows permanently. */
const mayChangeCode = ({ options, uses }: SwarmRun<Options>): boolean =>
  uses("upgrade") && Object.values(options.steps).some(({ change }) => change !== undefined);

/** At the lower rate alone, a short run may start no workflow. */
const RATE: readonly Value[] = [{ for: "200ms", rate: "20/s" }, { rate: "4/s" }];

export const swarm: Swarm<Options> = {
  nodes: [2, 3, ["server", "worker-1", "payment"], ["server", "worker-1", "worker-2", "payment", "shipping"]],
  options: {
    iterations: [1, 1, 2],
    continueAsNewAfter: [null, 1],
    workflowId: ["unique", "unique", "key"],
    cancelRate: ["0%", "30%"],
    executionTimeout: [null, "1s"],
    workflowTaskTimeout: ["200ms"],
    slots: [2, 5, 100],
    connectTimeout: ["100ms"],
    stuckAfter: ["500ms", "60s"],
  },
  targets: ["role(server)"],
  actions: { serverDown, restartWhileBuffering, signal },
  plan: ({ nodes, options }, random) => ({
    options: {
      steps: steps(
        ["payment", "shipping"].filter((service) => nodes.includes(service)),
        random,
      ),
      ...(options.cancelRate > 0 && { cancelAfter: "0ms..200ms" }),
      ...maybe(random, 0.3, { schedule: schedule(random) }),
    },
    workload: { rate: RATE },
    timescaleMs: 200,
    settleMs: 30_000,
    // A slow clock postpones every deadline.
    expect: (run) => (mayChangeCode(run) || run.uses("skew") ? {} : { "workflows.open.last": "== 0" }),
  }),
};
