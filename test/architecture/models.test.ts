/* oxlint-disable require-yield -- A handler is a generator even if it makes no call. */
import { expect, onTestFinished, test, vi } from "vitest";
import { kafka } from "../../protocols/kafka/index.ts";
import { defineArchitecture, ms, run, seconds, type AnyProtocol } from "../../sim/library.ts";

const runOf = (protocol: AnyProtocol, settings: string, mutant?: string) =>
  run(`{ version: 1, protocol: x, ${settings} }`, { protocols: { x: protocol }, mutant });

const violated = ({ violations }: ReturnType<typeof run>) => [...new Set(violations.map(({ invariant }) => invariant))];

/** Client c1 calls `go` so many times, with the values 1, 2, … */
const script = (count: number, gapMs: number) =>
  `workload: { clients: 1, script: [${Array.from(
    { length: count },
    (_, at) => `{ at: ${500 + gapMs * at}ms, client: c1, go: k1, value: ${at + 1} }`,
  ).join()}] }`;

test("Raft's feed delivers every change with its version, across a change of leader", () => {
  const protocol = defineArchitecture({
    name: "x",
    uses: { db: "raft", copy: "cache" },
    services: {
      api: {
        *go({ key, id }, { db }) {
          yield* db.add(key, 1, { once: id });
        },
      },
      reader: {
        *db({ key, value, version }, { db, copy }) {
          if (value !== version || (yield* db.readWithVersion(key)).version < version) throw new TypeError("wrong");
          yield* copy.write(key, value);
        },
      },
    },
    follows: { db: ["copy"] },
  });
  const options = "options: { api: { attempts: 5, timeout: 200ms }, reader: { timeout: 200ms } }";
  const fault = "faults: [{ at: 750ms, for: 500ms, crash: leader(db) }]";
  const result = runOf(protocol, `${options}, ${script(5, 100)}, ${fault}, duration: 8s`);
  expect([result.verdict, result.metrics["copy.lag.count"]]).toEqual(["pass", 5]);
});

test.each([
  [undefined, []],
  ["cache/ignores-leases", ["cache/valid lease"]],
  ["cache/keeps-leases", ["cache/valid lease"]],
  ["cache/never-evicts", ["cache/within capacity"]],
  ["cache/evicts-by-age", ["cache/LRU eviction"]],
])("the cache with the mutant %s violates %j", (mutant, invariants) => {
  const protocol = defineArchitecture({
    name: "x",
    uses: { cache: "cache" },
    services: {
      api: {
        *go(_, { cache }) {
          const lease = yield* cache.lease("a");
          yield* cache.delete("a");
          yield* cache.write("a", 1, { lease });
          for (const key of ["b", "c"]) yield* cache.write(key, 1);
          yield* cache.read("b");
          yield* cache.write("d", 1);
        },
      },
    },
  });
  const settings = `options: { cache: { capacity: 2 } }, ${script(1, 0)}, duration: 1s`;
  expect(violated(runOf(protocol, settings, mutant))).toEqual(invariants);
});

test.each([
  // The third job fails once. The first job comes alone, and the other three wait for it as one batch.
  ["whole", 4 + 3],
  ["partial", 4 + 1],
])("with batchFailure: %s, one failure in a batch of three makes %i deliveries", (batchFailure, inputs) => {
  const protocol = defineArchitecture({
    name: "x",
    uses: { jobs: "work-queue", seen: "cache" },
    services: {
      api: {
        *go({ key, value }, { jobs }) {
          yield* jobs.send(key, value);
        },
      },
      worker: {
        *jobs({ value }, { seen, sleep }) {
          yield* sleep(ms(value === 1 ? 300 : 1));
          if (value === 3 && (yield* seen.write("3", true, { ifValue: null })) === "written") throw new Error("once");
        },
      },
    },
  });
  const options = `options: { jobs: { batch: 3, wait: 1s, batchFailure: ${batchFailure} } }`;
  const result = runOf(protocol, `${options}, ${script(4, 50)}, duration: 3s`);
  expect([violated(result), result.metrics["handlers.inputs(worker).count"]]).toEqual([[], inputs]);
});

const slowWorker = defineArchitecture({
  name: "x",
  uses: { jobs: "work-queue" },
  services: {
    api: {
      *go({ key, value }, { jobs }) {
        yield* jobs.send(key, value);
      },
    },
    worker: {
      *jobs(_, { sleep }) {
        yield* sleep(ms(400));
      },
    },
  },
});

// Three jobs arrive within 20 ms, and each takes 400 ms.
test.each([
  ["whenBusy: wait", 3, 0],
  ["whenBusy: refuse, limit: 1, limitCounts: receives", 1, 2],
])("a busy worker with %s handles %i jobs, and %i are dead-lettered", (option, inputs, dead) => {
  const result = runOf(
    slowWorker,
    `options: { jobs: { lease: 1s, wait: 1s, ${option} } }, ${script(3, 10)}, duration: 3s`,
  );
  const { "handlers.inputs(worker).count": handled, "jobs.jobs.dead.count": lettered } = result.metrics;
  expect([violated(result), handled, lettered]).toEqual([[], inputs, dead]);
});

test.each([
  [0, false],
  [2, true],
])("with prefetch: %i, a lease of 600 ms expires in the buffer: %s", (prefetch, expires) => {
  const result = runOf(
    slowWorker,
    `options: { jobs: { lease: 600ms, wait: 1s, prefetch: ${prefetch} } }, ${script(3, 10)}, duration: 3s`,
  );
  expect([violated(result), result.metrics["jobs.jobs.redelivered.count"]! > 0]).toEqual([[], expires]);
});

const slowConsumer = defineArchitecture({
  name: "x",
  uses: { events: "kafka" },
  services: {
    api: {
      *go({ key, value }, { events }) {
        yield* events.send(key, value);
      },
    },
    reader: {
      *events(_, { sleep }) {
        yield* sleep(seconds(2));
      },
    },
  },
});

const withKafka = (options: string, more: string) =>
  runOf(
    slowConsumer,
    `roles: { events-controller: 1, reader: 1 }, ${script(1, 0)}, duration: 3s, ${more}
     options: { events: { groupInitialRebalanceDelay: 0s, heartbeatInterval: 200ms, ${options} } }`,
  );

test("Kafka's invariant on the poll loop watches the consumers in services", () => {
  expect(violated(withKafka("maxPollInterval: 500ms", ""))).toEqual([]);
  const broken = vi.spyOn(kafka.rules!, "hasMissedPoll").mockReturnValue(false);
  onTestFinished(() => broken.mockRestore());
  expect(violated(withKafka("maxPollInterval: 500ms", ""))).toEqual(["events/poll liveness"]);
});

test.each([
  ["java", []],
  ["librdkafka", ["events/at least once"]],
])("a %s consumer that crashes in a handler violates %j", (library, invariants) => {
  const crash = "faults: [{ at: 1200ms, for: 100ms, crash: reader-1 }],";
  const options = `clientLibrary: ${library}, autoCommitInterval: 200ms, sessionTimeout: 1s`;
  expect(violated(withKafka(options, crash))).toEqual(invariants);
});
