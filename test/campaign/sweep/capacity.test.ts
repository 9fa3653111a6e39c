/** Capacity and utilisation against queueing theory. */
import { expect, test } from "vitest";
import { shardsFor } from "../../../sim/campaign/capacity/shards.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { scenarioOf } from "../../../sim/campaign/jobs/scenario.ts";
import { defineProtocol, ms } from "../../../sim/protocol.ts";
import { run } from "../../runs.ts";
import { slow, slowCases } from "../../cases.ts";

/** A read costs one message, a write also one disk write, and a cas sends 10 kB to the other node. */
const server = defineProtocol<{ count: number }, any>({
  name: "server",
  durable: ["count"],
  boot: () => ({ count: 0 }),
  inspect: ({ count }) => ({ count }),
  onMessage: { Copy() {} },
  onRequest: {
    read: (_, request, ctx) => ctx.reply(request, { type: "ok", value: null }),
    write(state, request, ctx) {
      state.count += 1;
      ctx.persist();
      ctx.reply(request, { type: "ok" });
    },
    cas(_, request, ctx) {
      ctx.send(ctx.peers[0]!, { type: "Copy", data: "x".repeat(10_000) });
      ctx.reply(request, { type: "ok" });
    },
  },
});

/** Acknowledges at once, and finishes one job every 10 ms. */
const worker = defineProtocol<{ accepted: number; done: number }, any, "work">({
  name: "worker",
  boot: () => ({ accepted: 0, done: 0 }),
  work: { jobs: { noun: "job", key: "id", accepted: "accepted", completed: "done" } },
  onStart: (_, ctx) => ctx.setTimer("work", ms(10)),
  onMessage: {},
  onTimer: {
    work(state, ctx) {
      if (state.done < state.accepted) ctx.emit("done", { id: ++state.done });
      ctx.setTimer("work", ms(10));
    },
  },
  onRequest: {
    read(state, request, ctx) {
      ctx.emit("accepted", { id: ++state.accepted });
      ctx.reply(request, { type: "ok", value: null });
    },
  },
});

const fragile = defineProtocol<{ count: number }, any>({
  ...server,
  onRequest: {
    read(state, request, ctx) {
      if (++state.count > 300) throw new Error("overflow");
      ctx.reply(request, { type: "ok", value: null });
    },
  },
});

const protocols = { server, worker, fragile };
const job = { index: 0, seed: 1 };

function planWith(keys: object, load: object) {
  const workload = { clients: 1, operations: { read: 1 }, retry: false, timeout: "60s", arrivals: "regular", ...load };
  const usual = {
    version: 1,
    protocol: "server",
    nodes: 1,
    duration: "8s",
    network: { latency: "0s" },
    expect: { availability: "> 0%" },
  };
  const text = JSON.stringify({ ...usual, ...keys, workload });
  return { text, file: "-", overrides: [], mostEvents: 1e7, measure: ["capacity"] };
}

const search = (keys: object, load: object = {}, capacity: [number, number] = [20, 5000]) =>
  runJob({ ...planWith(keys, load), capacity }, job, { protocols });
const expectNear = (value: number | null | undefined, theory: number, share: number): void =>
  expect(Math.abs(value! / theory - 1), `${value} against ${theory}`).toBeLessThan(share);
const cpu = { perMessage: "10ms" };

test.each([
  ["cpu", "read", { cpu: { perMessage: "40ms", cores: 4 } }],
  ["disk", "write", { cpu: { perMessage: "10us" }, disk: { write: "10ms", sync: "1ms" } }],
  ...slowCases(["link", "cas", { nodes: 2, cpu: { perMessage: "1ms" }, network: { bandwidth: "1MB/s" } }]),
])("a %s that needs 10 ms for each operation is the bottleneck at 100/s", (resource, f, keys) => {
  const { metrics, capacity } = search(keys, { operations: { [f]: 1 }, target: "leader" });
  expectNear(metrics["capacity"], 100, 0.04);
  expect(capacity?.bottleneck?.resource).toBe(resource);
  expectNear(capacity?.bottleneck?.share, capacity!.rate / 100, 0.04);
});

test.each([
  // The time in the system is 1 / (μ - λ).
  ...slowCases(["M/M/1", "exponential(10ms)", 50]),
  // Pollaczek-Khinchine: it is (2 - ρ) / (2μ (1 - ρ)).
  ["M/D/1", "10ms", 200 / 3],
])("%s meets a mean of twice its service time up to the rate of the formula", (_, perMessage, theory) => {
  const keys = { duration: "100s", cpu: { perMessage }, expect: { "latency.mean": "< 20ms" } };
  const { capacity } = search(keys, { arrivals: "poisson" });
  expectNear(capacity?.rate, theory, 0.08);
  expect(capacity?.limit).toEqual({ type: "constraint", name: "latency.mean" });
});

test("a backlog of work limits the capacity although every operation is fast", () => {
  const { capacity } = search({ protocol: "worker" });
  expectNear(capacity?.rate, 100, 0.03);
  expect(capacity?.limit).toEqual({ type: "backlog", name: "jobs" });
});

test("shed load is not capacity", () => {
  // Erlang's loss formula for four servers gives 1% at an offered load of 0.87.
  const keys = { duration: "40s", cpu: { ...cpu, cores: 4, inbox: 0 }, expect: { "operations.ok": "> 0" } };
  const { capacity } = search(keys, { arrivals: "poisson", timeout: "20ms" });
  expectNear(capacity?.rate, 87, 0.15);
  expect(capacity?.limit).toEqual({ type: "errors" });
});

test("a range that misses the capacity gives a lower bound or no value", () => {
  expect(search({ cpu }, {}, [10, 50])).toMatchObject({
    metrics: { capacity: 50 },
    qualifiers: { lowerBounds: { capacity: expect.any(String) } },
  });
  expect(search({ cpu }, {}, [120, 500])).toMatchObject({ kind: "fail", metrics: { capacity: null } });
});

test("a violation at a high rate is reported, and not searched around", () => {
  expect(search({ version: 1, cpu, protocol: "fragile" })).toMatchObject({
    kind: "fail",
    failures: [{ name: "handlers return" }],
  });
});

test.each(["crash", "pause"])("a CPU is idle during a %s", (kind) => {
  const keys = { cpu: { perMessage: "3s" }, faults: [{ at: "2s", [kind]: "n1" }] };
  const { metrics } = run(scenarioOf(planWith(keys, { rate: "10/s", warmup: "1s" }), job, protocols)).result;
  expect(metrics["utilization.cpu"]).toBeCloseTo(1 / 7, 9);
});

test("the number of shards allows for the hottest one", slow, () => {
  const uniform = (count: number) => ({ count, distribution: { type: "uniform" } }) as const;
  // The birthday problem: if a shard can serve only one key, the keys must avoid each other with 90% probability.
  // One estimate rests on 200 samples, so its standard error is 0.021. That of the mean of 16 is 0.005.
  const chances = Array.from({ length: 16 }, (_, at) => {
    const keys = 4 + at;
    const shards = shardsFor(100 * keys, 150, uniform(keys)).shards!;
    return Array.from({ length: keys }, (_key, taken) => 1 - taken / shards).reduce((a, b) => a * b);
  });
  expectNear(chances.reduce((a, b) => a + b) / chances.length, 0.9, 0.012);
  // The largest of n Poisson counts with mean m = 100,000 / n stays below m + 3.1 √m, which is 1,000 for n = 111.
  expectNear(shardsFor(1e6, 1e4, uniform(100_000)).shards, 111, 0.02);
  // The first of three keys gets 1 / (1 + 1/2 + 1/3) of the load.
  const hot = shardsFor(1100, 500, { count: 3, distribution: { type: "zipf", exponent: 1 } });
  expect(hot).toEqual({ shards: null, ifEven: 3, hottestKey: expect.closeTo(600) });
});
