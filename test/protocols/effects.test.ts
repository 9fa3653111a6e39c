// @module-tag extended
/** A crash between an effect and its acknowledgement, and what clients and workers do when they are cut off. */
import { describe, expect, test } from "vitest";
import { slow } from "../cases.ts";
import { run } from "../runs.ts";
import { parse } from "./wire.ts";

const resultOf = (text: string) => run(parse(`version: 2\n${text}`)).result;
const count = (text: string, metric: string): number => resultOf(text).metrics[metric]!;

/** Each of the trials has this probability. Allows three standard deviations. */
function expectBinomial(successes: number, trials: number, probability: number): void {
  const deviation = Math.sqrt(trials * probability * (1 - probability));
  expect(Math.abs(successes - trials * probability), `${successes} of ${trials}`).toBeLessThanOrEqual(3 * deviation);
}

describe("a Kafka consumer that commits after each record", () => {
  function crashed(rate: string, fault: string, commit = "after") {
    const { faults, metrics } = resultOf(`protocol: kafka
roles: { controller: 1, broker: 1 }
options: { partitions: 1, replicationFactor: 1, commit: ${commit}, maxPollRecords: 1, processingTime: 500ms,
  staticMembership: true }
duration: 330s
workload: { clients: { producer: 1, consumer: 1 }, rate: ${rate}, keys: { count: 1 }, until: 310s }
faults: [{ every: 1s..3s, between: [10s, 310s], ${fault} }]`);
    return { crashes: faults.length, duplicates: metrics["records.duplicated.count"]! };
  }

  // A crash finds it at work with the probability `busy`, and on average halfway through.
  test("repeats half a record per crash if it is always busy", slow, () => {
    const { crashes, duplicates } = crashed("2/s", "for: 10ms, crash: consumer-1");
    expect(crashes).toBeGreaterThan(100);
    expectBinomial(duplicates, crashes, 1 / 2);
  });

  test("repeats a tenth of a record per crash if it is busy a fifth of the time", () => {
    const { crashes, duplicates } = crashed("0.4/s", "for: 10ms, crash: consumer-1");
    expectBinomial(duplicates, crashes, 1 / 10);
  });

  test.each([
    ["a clean shutdown", "for: 10ms, restart: consumer-1", "after"],
    ["a transaction", "for: 10ms, crash: consumer-1", "transaction"],
  ])("repeats none with %s", slow, (_, fault, commit) => {
    const { crashes, duplicates } = crashed("1/s", fault, commit);
    expect([crashes > 100, duplicates]).toEqual([true, 0]);
  });
});

describe("200 activities of 10 s that start at 1 s", () => {
  const starts = Array.from({ length: 200 }, () => "{ at: 1s, client: c1, start: k1 }").join(", ");
  const workflow = (workers: string, step: string, faults: string): string => `protocol: workflow
nodes: [server, ${workers}]
network: { latency: 1ms }
options: { slots: 200, steps: { charge: { duration: 10s, startToClose: 12s, ${step} } } }
duration: 30s
workload: { clients: 1, script: [${starts}] }
faults: [${faults}]`;

  test.each([
    ["{ at: 3s, for: 1s, crash: worker-1 }", 0.2],
    ["{ at: 9s, for: 1s, crash: worker-1 }", 0.8],
    ["{ at: 3s, for: 7s, pause: worker-1 }, { at: 9s, for: 2s, crash: worker-1 }", 0.2],
  ])("after %s, a share of %d take effect twice", (faults, share) => {
    expectBinomial(count(workflow("worker-1", "", faults), "effects.duplicated.count"), 200, share);
  });

  test("are repeated but not duplicated if they are idempotent", () => {
    const { metrics } = resultOf(workflow("worker-1", "idempotent: true", "{ at: 6s, for: 1s, crash: worker-1 }"));
    expectBinomial(metrics["effects.repeated.count"]!, 200, 0.5);
    expect(metrics["effects.duplicated.count"]).toBe(0);
  });

  test.each(["worker-1", "worker-2", "worker-3"])("are shared by three workers, so %s has about a third", (worker) => {
    const text = workflow("worker-1, worker-2, worker-3", "", `{ at: 5s, crash: ${worker} }`);
    const lost = count(text, "attempts.failed.count");
    expect([lost > 200 / 6, lost < 200 / 2], `${lost}`).toEqual([true, true]);
  });

  test("do not wait for a worker that is down", () => {
    const text = workflow("worker-1, worker-2", "", "{ at: 500ms, crash: worker-1 }");
    expect(count(text, "workflow.time.maxNs")).toBeLessThan(10.2e9);
  });
});

test("a workflow worker that has joined gets tasks, also after the server restarts", () => {
  const text = `protocol: workflow
nodes: [server, worker-1]
duration: 12s
workload: { clients: 1, script: [{ at: 3s, client: c1, start: k1 }, { at: 8s, client: c1, start: k1 }] }
faults: [{ at: 1s, crash: worker-1 }, { at: 2s, join: worker-2 }, { at: 5s, for: 1s, crash: server }]`;
  expect(count(text, "workflows.completed.count")).toBe(2);
});

// On Kafka 4.1, Java's producer and librdkafka 2.16 each lost 1 record when their broker was killed for 10 s.
test.each([
  ["comes back", 1],
  ["is replaced", 3],
])("with acks=0, a producer holds its batches until a killed leader %s", (_, brokers) => {
  const text = `protocol: kafka
roles: { controller: 1, broker: ${brokers} }
options: { partitions: 1, replicationFactor: ${brokers}, acks: 0, connections: true }
duration: 35s
workload: { clients: { producer: 1, consumer: 1 }, rate: 10/s, arrivals: regular, keys: { count: 1 }, from: 0s, until: 30s }
faults: [{ at: 5050ms, for: 10s, kill: leader(orders-0) }]`;
  const { metrics } = resultOf(text);
  expect(metrics["work.records.accepted"]).toBeGreaterThan(290);
  expect(metrics["work.records.accepted"]! - metrics["work.records.completed"]!).toBeLessThanOrEqual(1);
});

// With a session of 10 s, librdkafka 2.16 returned its last prefetched record 7.8 s after Kafka 4.1 froze.
test("librdkafka stops consuming a session after its last heartbeat, and Java's consumer goes on", () => {
  const consumed = (library: string): number =>
    count(
      `protocol: kafka
roles: { controller: 1, broker: 1 }
options: { partitions: 1, replicationFactor: 1, clientLibrary: ${library}, sessionTimeout: 10s, processingTime: 1s }
duration: 40s
workload: { clients: { producer: 1, consumer: 1 }, rate: 50/s, keys: { count: 1 }, until: 3s }
faults: [{ at: 8s, pause: broker-1 }]`,
      "records.consumed.count",
    );
  // It joins at about 3.3 s, has its last response 3 s later, and finishes the record that it has begun.
  expect([13, 14]).toContain(consumed("librdkafka"));
  expect(consumed("java")).toBeGreaterThan(30);
});

test.each([
  [false, 1],
  [true, 0],
])("a queue's worker with renew: %s that was paused past its lease causes %i duplicates", (renew, duplicates) => {
  const text = `protocol: work-queue
nodes: 2
options: { lease: 2s, work: 100ms, wait: 5s, renew: ${renew}, once: false, fencing: false }
duration: 8s
workload:
  clients: 3
  timeout: 10s
  script: [{ at: 1s, client: c2, dequeue: k1 }, { at: 2s, client: c1, enqueue: k1 }, { at: 3s, client: c3, dequeue: k1 }]
faults: [{ at: 1500ms, for: 4s, pause: c2 }]`;
  const { metrics, violations } = resultOf(text);
  expect([metrics["jobs.duplicated.count"], violations]).toEqual([duplicates, []]);
});

test.each([
  ["before it starts", "1500ms", "fencing: false", []],
  ["during the work", "2050ms", "fencing: false", ["old leases write nothing"]],
  ["before it starts", "1500ms", "fencing: true, mutant: old-worker-writes", ["old leases write nothing"]],
])("a worker without heartbeats is paused %s (at %s), with %s, and violates %j", (_, at, options, violated) => {
  const { metrics, violations } = resultOf(`protocol: work-queue
nodes: 2
options: { lease: 2s, work: 100ms, wait: 5s, renew: false, once: false, ${options} }
duration: 8s
workload:
  clients: 3
  timeout: 10s
  script: [{ at: 1s, client: c2, dequeue: k1 }, { at: 2s, client: c1, enqueue: k1 }, { at: 3s, client: c3, dequeue: k1 }]
faults: [{ at: ${at}, for: 4s, pause: c2 }]`);
  expect(metrics["effects.stale.count"]).toBe(1);
  expect(violations.map(({ invariant }) => invariant)).toEqual(violated);
});

test("a queue's worker without heartbeats does not restart its lease when it begins late", () => {
  const text = `protocol: work-queue
nodes: 2
options: { lease: 2s, work: 1s, wait: 5s, renew: false }
duration: 8s
workload:
  clients: 3
  timeout: 10s
  script: [{ at: 1s, client: c2, dequeue: k1 }, { at: 2s, client: c1, enqueue: k1 }, { at: 3s, client: c3, dequeue: k1 }]
faults: [{ at: 1500ms, for: 2s, pause: c2 }]`;
  expect(count(text, "jobs.redelivered.count")).toBe(1);
});

test("the outbox's invariant sees a duplicate of the last event", () => {
  const { violations } = resultOf(`protocol: outbox
nodes: 2
options: { inbox: false }
duration: 3s
workload: { clients: 1, script: [{ at: 1s, client: c1, write: k1, value: 1 }] }
faults: [{ when: event.applied, for: 500ms, crash: n1 }]`);
  expect(violations.map(({ invariant }) => invariant)).toEqual(["the reader hears of every change once"]);
});

describe("a schedule", () => {
  const parallel = (steps: string) =>
    resultOf(`protocol: workflow
nodes: [server, worker-1, worker-2]
options: { steps: { a: { startToClose: 1s }, b: { startToClose: 1s, after: [] } } }
schedule: [{ invoke: start, client: c1, key: k1 }, { stabilize: all }, ${steps}]`);

  test("gives every task to the first worker, and applies no effect in a crash", () => {
    const { metrics } = parallel("{ timer: work, node: worker-1, key: 1/2/1 }, { advance: 99ms }, { crash: worker-1 }");
    expect(metrics["effects.count"]).toBe(1);
  });

  test("needs the key of one of several timers", () => {
    const { metrics, warnings } = parallel("{ timer: work, node: worker-1 }");
    expect([metrics["effects.count"], warnings]).toEqual([0, [expect.stringContaining("needs a `key`")]]);
  });

  test.each(["crash", "join"])("cannot %s a client that runs no program", (step) => {
    expect(() => parse(`protocol: raft\nnodes: 3\nschedule: [{ ${step}: c1 }]`)).toThrow("there is no node `c1`");
  });
});
