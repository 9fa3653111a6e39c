/* oxlint-disable require-yield -- A handler is a generator even if it makes no call. */
import { expect, test } from "vitest";
import { defineArchitecture, ms, run, seconds } from "../../sim/library.ts";

/** Each operation has its own client. */
function runOf(definition: any, operations: readonly string[], settings: object = {}) {
  const x = defineArchitecture({ name: "x", uses: { db: "raft" }, ...definition });
  const script = operations.map((one, at) => `{ client: c${at + 1}, ${one} }`).join();
  const set = Object.fromEntries(Object.entries(settings).map(([path, value]) => [path, JSON.stringify(value)]));
  return run(`{ version: 1, protocol: x, duration: 12s, workload: { clients: 6, timeout: 5s, script: [${script}] } }`, {
    protocols: { x },
    set,
  });
}

const resultsOf = ({ history }: any) => history.filter(({ type }: any) => type === "ok").map(({ value }: any) => value);
const once = (go: any, definition = {}, settings = {}) =>
  runOf({ services: { api: { go } }, ...definition }, ["at: 1s, go: k"], { duration: "7s", ...settings });

test.each([
  ["raft", "role(db)"],
  ["primary-backup-kv", "db-database-1"],
])("%s scans its initial and later rows, and continues a sequence after a crash", (model, crash) => {
  function* go(_: unknown, { db, sleep }: any): any {
    const first = yield* db.next("id");
    yield* db.add("a/2", yield* db.read("b"));
    yield* db.delete("a/3");
    yield* sleep(seconds(3));
    const ranges = [yield* db.scan("a/", { after: null }), yield* db.scan("a/", { after: "a/1", limit: 1 })];
    return [
      first,
      yield* db.next("id"),
      ...ranges.map((rows) => rows.map((row: any) => `${row.key}=${row.value}@${row.version}`)),
    ];
  }
  const initial = { db: { "a/1": 1, "a/2": 2, "a/3": 3, "a/4": 4, a: 0, b: 10 } };
  const services = { api: { go }, relay: { *db() {} } };
  const result = once(go, { uses: { db: model }, initial, services }, { faults: [{ at: "1.5s", for: "1.5s", crash }] });
  expect(resultsOf(result)).toEqual([[1, 2, ["a/1=1@1", "a/2=12@2", "a/4=4@1"], ["a/2=12@2"]]]);
  expect([result.violations, result.metrics["handlers.inputs(relay).count"]]).toEqual([[], 4]);
});

test("a scan lags on a replica", () => {
  function* go(_: unknown, { db, sleep }: any): any {
    yield* db.write("a", 1);
    const early = yield* db.scan("");
    yield* sleep(ms(600));
    return [early.length, (yield* db.scan("")).length];
  }
  const options = { db: { readFrom: "backups", applyLag: "500ms" } };
  expect(resultsOf(once(go, { uses: { db: "primary-backup-kv" } }, { options }))).toEqual([[0, 1]]);
});

function* batches(_: unknown, { db }: any): any {
  const items = (ifValue: unknown) => [
    { add: "a", amount: 2 },
    { write: "b", value: 1, ifValue, once: "x" },
  ];
  return [yield* db.batch(items(5)), yield* db.batch(items(null)), yield* db.batch(items(null)), yield* db.read("a")];
}

test("a batch applies all items or none, and primary-backup refuses one", () => {
  expect(resultsOf(once(batches))).toEqual([["mismatch", "written", "duplicate", 2]]);
  expect(() => once(batches, { uses: { db: "primary-backup-kv" } })).toThrow("a failover could split a batch");
});

test.each(["scan", "next", "batch"])("a service's own handler `%s` keeps its meaning", (name) => {
  const api = {
    *go(_: unknown, { other }: any): any {
      return yield* other[name]("k", 7);
    },
  };
  const other = {
    *[name]({ value }: any) {
      return value;
    },
  };
  expect(resultsOf(once(undefined, { services: { api, other } }))).toEqual([7]);
});

test("each instance ticks one period after its last tick ended", () => {
  const cron = {
    *job(_: unknown, { sleep }: any): any {
      yield* sleep(ms(900));
    },
  };
  const definition = { uses: {}, services: { api: { *go() {} }, cron }, every: { "cron.job": ms(100) } };
  expect(once(undefined, definition, { roles: { cron: 2 } }).metrics["handlers.inputs(cron).count"]).toBe(2 * 7);
});

const eventually = {
  done({ db }: any, check: any) {
    for (const { key, value } of db.scan("k")) check(value === "done", `${key} is ${value}`, key);
  },
};
const orders = {
  *go({ key, value }: any, { db, sleep }: any): any {
    yield* db.write(key, "new");
    if (value === "lost") return;
    yield* sleep(seconds(value));
    yield* db.write(key, "done");
  },
  *nap(_: unknown, { sleep }: any): any {
    yield* sleep(seconds(60));
  },
};

test.each([
  [["go: k, value: 1"], "pass"],
  [["go: k, value: lost"], "fail"],
  [["go: k, value: 60"], "unknown"],
  [["go: other, value: 1"], "unknown"],
  [["go: k, value: lost", "nap: k"], "fail"],
])("a rule after %j, beside a job that is always running: %s", (operations, verdict) => {
  const cron = {
    *job(_: unknown, { db, sleep }: any): any {
      yield* db.scan("");
      yield* sleep(seconds(1));
    },
  };
  const definition = { services: { api: orders, cron }, eventually, every: { "cron.job": ms(1) } };
  expect(
    runOf(
      definition,
      operations.map((one) => `at: 1s, ${one}`),
    ).verdict,
  ).toBe(verdict);
});

test.each([
  ["13.5s", "unknown"],
  ["25s", "pass"],
])("a slow tick misses the last row: after %s, %s", (duration, verdict) => {
  function* job(_: unknown, { db, sleep }: any): any {
    const rows = yield* db.scan("k");
    yield* sleep(seconds(10));
    for (const { key } of rows) yield* db.write(key, "done");
  }
  const definition = { services: { api: orders, cron: { job } }, eventually, every: { "cron.job": ms(500) } };
  expect(runOf(definition, ["at: 2s, go: k, value: lost"], { duration }).verdict).toBe(verdict);
});

test.each([false, true])("a full scan gets a warning unless the handler continues it (%s)", (continues) => {
  function* go(_: unknown, { db }: any): any {
    const rows = yield* db.scan("k");
    if (continues) yield* db.scan("k", { after: rows.at(-1).key });
  }
  const db = Object.fromEntries(Array.from({ length: 101 }, (_, at) => [`k${at}`, at]));
  const { warnings = [] } = once(go, { initial: { db } });
  expect(warnings.join().includes("only the first 100 rows")).toBe(!continues);
});

test.each([
  ["get", 0],
  ["notify", 2],
])("a client's retries of %s repeat a backend's work %i times", (name, repeats) => {
  function* go(_: unknown, { backend, sleep }: any): any {
    yield* backend.serve("k");
    yield* sleep(seconds(1));
  }
  const definition = { uses: {}, services: { api: { [name]: go }, backend: { *serve() {} } } };
  const { metrics } = runOf(definition, [`at: 1s, ${name}: k`], { "workload.retry": { after: "200ms", attempts: 3 } });
  expect(metrics["handlers.repeated.count"]).toBe(repeats);
});

test("a rule's story has every request that wrote its key", () => {
  const operations = ["k", "k", "other", "k", "k"].map((key) => `at: 1s, go: ${key}, value: lost`);
  expect(runOf({ services: { api: orders }, eventually }, operations).changeStory).toMatchObject({
    key: "k",
    requests: 4,
  });
});

const copied = { uses: { db: "raft", copy: "raft" }, follows: { db: ["copy"] } };
const writer = {
  *write({ key, value }: any, { db }: any): any {
    yield* db.write(key, value);
  },
};

test.each([1, 2, 3])("a poller's lag equals a count from its own clock, with a failover (seed %i)", (seed) => {
  const writes = new Set<number>();
  const copies = new Map<number, number>();
  const api = {
    *write({ key }: any, { db, now }: any): any {
      const at = yield* now();
      yield* db.write(key, at);
      writes.add(at);
    },
  };
  const poller = {
    *sync(_: unknown, { db, copy, now }: any): any {
      for (const { key, value } of yield* db.scan("")) {
        if ((yield* copy.read(key)) === value) continue;
        yield* copy.write(key, value);
        copies.set(value, yield* now());
      }
    },
  };
  const operations = [1, 1.2, 1.4, 2, 2.5, 3].map((at) => `at: ${at}s, write: k`);
  const definition = { ...copied, services: { api, poller }, every: { "poller.sync": ms(700) } };
  const { verdict, metrics } = runOf(definition, operations, {
    seed,
    faults: [{ at: "1.9s", for: "1s", crash: "leader(copy)" }],
  });
  const lags = [...writes].map((at) => [...copies].find(([value]) => value >= at)![1] - at);
  expect([verdict, metrics["copy.lag.count"], metrics["copy.missing.count"]]).toEqual(["pass", 6, 0]);
  // The handler's clock also counts its call to the source.
  expect(Math.abs(metrics["copy.lag.maxNs"]! - Math.max(...lags))).toBeLessThan(ms(20));
});

test("a later request's write does not hide a lost event, unless a reconciler compares the stores", () => {
  const relay = {
    *db({ key, value }: any, { indexer }: any): any {
      if (value !== 1) yield* indexer.write(key, value);
    },
  };
  const indexer = {
    *write({ key, value }: any, { copy }: any): any {
      yield* copy.write(key, value);
    },
    *sync(_: unknown, { db, copy }: any): any {
      for (const { key, value } of yield* db.scan(""))
        if ((yield* copy.read(key)) !== value) yield* copy.write(key, value);
    },
  };
  const operations = ["at: 1s, write: k, value: 1", "at: 1.05s, write: k, value: 2"];
  const results = [{}, { "indexer.sync": seconds(2) }].map((every) =>
    runOf({ ...copied, services: { api: writer, relay, indexer }, every }, operations),
  );
  expect(results.map(({ verdict, metrics }) => [verdict, metrics["copy.missing.count"]])).toEqual([
    ["fail", 1],
    ["pass", 0],
  ]);
});

test.each([
  [
    ["a", "b"],
    [2, 0, 0],
  ],
  [["b"], [2, 0, 0]],
  [
    ["b", "a"],
    [2, 0, 1],
  ],
  [["a"], [2, 1, 0]],
  [[], [2, 1, 0]],
])("one request writes a and b, and copies %j: lags, missing and late writes are %j", (values, counts) => {
  function* go(_: unknown, { db, copy }: any): any {
    for (const value of ["a", "b"]) yield* db.write("k", value);
    for (const value of values) yield* copy.write("k", value);
  }
  const { metrics } = once(go, copied, { duration: "2s" });
  expect(["lag", "missing", "late"].map((name) => metrics[`copy.${name}.count`])).toEqual(counts);
});

test.each([
  ["add", {}, 2],
  ["add", { once: "x" }, 0],
  ["write", {}, 0],
])("three attempts of a client %s with %j, which repeats %i", (method, conditions, repeats) => {
  function* go(_: unknown, { db, sleep }: any): any {
    yield* db[method]("k", 10, conditions);
    yield* sleep(seconds(1));
  }
  const { metrics } = once(go, {}, { "workload.retry": { after: "200ms", attempts: 3 } });
  expect([metrics["db.repeated.count"], metrics["handlers.repeated.count"]]).toEqual([repeats, repeats]);
});

test.each([
  [{ once: "x" }, 0],
  [{}, 1],
])(
  "a client's retry of a charge with %j under a lock repeats %i, and the lock does not count",
  (conditions, repeats) => {
    function* go(_: unknown, { db, sleep }: any): any {
      yield* db.write("lock", "held", { ifValue: null });
      yield* db.add("k", 10, conditions);
      yield* db.delete("lock", { ifValue: "held" });
      yield* sleep(seconds(1));
    }
    const { metrics } = once(go, {}, { "workload.retry": { after: "500ms", attempts: 2 } });
    expect([metrics["db.repeated.count"], metrics["handlers.repeated.count"]]).toEqual([repeats, repeats]);
  },
);

const indexer = {
  *db({ key, value }: any, { copy }: any): any {
    yield* copy.write(key, value);
  },
};

test.each([
  ["0s", 0],
  ["1500ms", 2],
  ["60s", 3],
])("with a checkpoint every %s, a relay's crash repeats %i changes", (checkpointInterval, repeats) => {
  const operations = [1, 1.7, 1.8].map((at) => `at: ${at}s, write: k`);
  const settings = {
    duration: "4s",
    options: { indexer: { checkpointInterval } },
    faults: [{ at: "2s", for: "1s", crash: "indexer-1" }],
  };
  expect(
    runOf({ ...copied, services: { api: writer, indexer } }, operations, settings).metrics["copy.repeated.count"],
  ).toBe(repeats);
});

test("after an asynchronous failover, the feed delivers what the new primary commits", () => {
  const operations = [1.2, 1.25, 1.3, 1.35, 7, 8].map((at) => `at: ${at}s, write: k${Math.floor(at)}`);
  const faults = [
    { at: "1.1s", for: "1s", block: { from: "db-database-1", to: "db-database-2" } },
    { at: "1.5s", for: "4s", crash: "db-database-1" },
  ];
  const definition = { ...copied, uses: { db: "primary-backup-kv", copy: "raft" }, services: { api: writer, indexer } };
  const { metrics } = runOf(definition, operations, { faults, options: { db: { replication: "asynchronous" } } });
  expect([metrics["handlers.inputs(indexer).count"], metrics["copy.missing.count"]]).toEqual([6, 0]);
});

test("a lease's first holder keeps it for leaseHold, and an increment keeps the expiry", () => {
  function* go(_: unknown, { db, sleep }: any): any {
    const lease = yield* db.lease("k");
    const writes = [
      yield* db.write("k", 1, { lease: yield* db.lease("k") }),
      yield* db.write("k", 2, { lease, ttl: ms(500) }),
    ];
    yield* db.add("k", 1);
    yield* db.lease("abandoned");
    yield* sleep(seconds(2));
    return [...writes, yield* db.read("k"), (yield* db.lease("abandoned")) > 0];
  }
  const result = once(go, { uses: { db: "cache" } }, { options: { db: { leaseHold: "1s" } } });
  expect([resultsOf(result), result.violations]).toEqual([[["stale", "written", null, true]], []]);
});

test("the success of an older call leaves the breaker open", () => {
  const api = {
    *go({ key }: any, { backend }: any): any {
      yield* backend.serve(key);
    },
  };
  const backend = {
    *serve({ key }: any, { sleep }: any): any {
      if (key !== "slow") throw new Error("down");
      yield* sleep(ms(500));
    },
  };
  const options = { api: { breaker: 1, breakerReset: "10s" } };
  const { metrics } = runOf(
    { uses: {}, services: { api, backend } },
    ["at: 1s, go: slow", "at: 1.1s, go: k", "at: 2s, go: k"],
    { options },
  );
  expect(metrics["calls.refused.count"]).toBe(1);
});

test("likely mistakes are warnings, and a handler may change a row", () => {
  function* go({ vaule }: any, ports: any): any {
    batches(vaule, { db: ports.orders });
    const row = yield* ports.orders.read("k");
    row.n += 1;
    yield* ports.sleep(50);
    return [row.n, (yield* ports.orders.read("k")).n];
  }
  const services = { api: { go }, relay: { *order() {} } };
  const result = once(go, { uses: { orders: "raft" }, initial: { orders: { k: { n: 1 } } }, services });
  expect([result.verdict, resultsOf(result)]).toEqual(["pass", [[2, 1]]]);
  for (const text of ["resembles `value`", "`batches` without", "name it `orders`", "sleep(ms(50))"])
    expect(result.warnings!.join()).toContain(text);
});

test.each<[string, object]>([
  [
    "1000 nested calls",
    {
      services: {
        api: {
          *go(_: unknown, { api }: any): any {
            yield* api.go("k");
          },
        },
      },
    },
  ],
  [
    "`db.scan` without `yield*`",
    {
      services: {
        api: {
          *go(_: unknown, { db }: any) {
            return [...db.scan("")];
          },
        },
      },
    },
  ],
  ["can run only api.go", { every: { "api.og": ms(5) } }],
  ["such as ms(500), not 500", { every: { "api.go": 500 } }],
  ["must be a plain function", { eventually: { *rule() {} } }],
  ["`bd`, which is not a store", { eventually: { rule: ({ bd }: any) => bd } }],
  ["has no method `read`", { eventually: { rule: ({ db }: any) => db.read("k") } }],
  ["needs a string as its key", { eventually: { rule: ({ db }: any) => db.get(undefined) } }],
  ["`check` needs a boolean", { eventually: { rule: (_: unknown, check: any) => check("message", true) } }],
  ["cannot have `initial` rows", { uses: { db: "cache" }, initial: { db: {} } }],
])("a wrong definition is an error that says: %s", (message, definition) => {
  expect(() => once(batches, definition)).toThrow(message);
});
