/* oxlint-disable require-yield -- A handler is a generator even if it makes no call. */
import { expect, test } from "vitest";
import {
  defineArchitecture,
  defineProtocol,
  defineSystem,
  ms,
  protocols,
  run,
  type AnyProtocol,
} from "../../sim/library.ts";

const runOf = (protocol: AnyProtocol, settings: string) =>
  run(`{ version: 1, protocol: x, ${settings} }`, { protocols: { x: protocol } });

/** Runs one handler once, at 1 s, and returns its result. */
function resultOf(store: any, handler: any, settings = ""): unknown {
  const protocol = defineArchitecture({ name: "x", uses: { store }, services: { api: { go: handler } } });
  const once = "duration: 3s, workload: { clients: 1, timeout: 2s, script: [{ at: 1s, client: c1, go: k1 }] }";
  const { history, violations } = runOf(protocol, `${once}, ${settings}`);
  expect(violations).toEqual([]);
  return history.find(({ type }) => type === "ok")?.value;
}

test.each(["primary-backup-kv", "raft", "cache"])("%s checks the conditions of a write", (model) => {
  function* go(_: unknown, { store }: any): any {
    return [
      yield* store.write("a", 1, { ifNewer: 2 }),
      yield* store.write("a", 2, { ifNewer: 2 }),
      yield* store.write("a", 3, { ifValue: 2 }),
      yield* store.write("a", 4, { ifValue: 1 }),
      yield* store.add("a", 10, { once: "x" }),
      yield* store.add("a", 10, { once: "x" }),
      yield* store.read("a"),
      yield* store.delete("a", { ifNewer: 3 }),
      yield* store.write("a", 5, { ifNewer: 1 }),
      yield* store.read("a"),
    ];
  }
  const expected = ["written", "stale", "mismatch", "written", "written", "duplicate", 14, "written", "stale", null];
  expect(resultOf(model, go)).toEqual(expected);
});

test.each(["quorum-store", "lww-register"])("%s reads, writes and deletes", (model) => {
  function* go(_: unknown, { store }: any): any {
    yield* store.write("a", { n: 1 });
    const written = yield* store.read("a");
    yield* store.delete("a");
    return [written, yield* store.read("a")];
  }
  expect(resultOf(model, go)).toEqual([{ n: 1 }, null]);
});

test("a user's store forwards to its own part, and asks it", () => {
  const store = defineSystem<{}>({
    name: "mine",
    parts: { log: protocols["raft"]! },
    boot: () => ({}),
    onMessage: {},
    onRequest: {
      write: (_, request, ctx) => ctx.forward("log", request),
      read: (_, request, ctx) => ctx.ask("log", { f: "read", key: request.key }, request),
    },
    onAnswer: (_, { about, reply }, ctx) => ctx.reply(about as any, reply),
  });
  function* go(_: unknown, { store: mine, pick }: any): any {
    yield* mine.write("a", yield* pick([7]));
    return yield* mine.read("a");
  }
  expect(resultOf(store, go)).toBe(7);
});

test("the cache evicts the least recently used entry, expires entries, and cancels a lease on a delete", () => {
  function* go(_: unknown, { store, sleep }: any): any {
    yield* store.write("a", 1);
    yield* store.write("b", 2);
    yield* store.read("a");
    yield* store.write("c", 3);
    const kept = [yield* store.read("a"), yield* store.read("b")];
    yield* sleep(ms(500));
    const lease = yield* store.lease("d");
    yield* store.delete("d");
    return [...kept, yield* store.read("a"), yield* store.write("d", 4, { lease })];
  }
  expect(resultOf("cache", go, "options: { store: { capacity: 2, ttl: 500ms } }")).toEqual([1, null, null, "stale"]);
});

test("an LRU cache with room for 5 of 20 equally likely keys hits a quarter of the time", () => {
  const protocol = defineArchitecture({
    name: "x",
    uses: { cache: "cache" },
    services: {
      api: {
        *get({ key }, { cache }) {
          if ((yield* cache.read(key)) === null) yield* cache.write(key, 1);
        },
      },
    },
  });
  const { metrics } = runOf(
    protocol,
    "options: { cache: { capacity: 5 } }, duration: 10s, workload: { rate: 60/s, keys: 20 }",
  );
  const hits = metrics["cache.hits.count"]!;
  const reads = hits + metrics["cache.misses.count"]!;
  expect(Math.abs(hits / reads - 0.25)).toBeLessThan(3 * Math.sqrt((0.25 * 0.75) / reads));
});

const chain = defineArchitecture({
  name: "chain",
  services: {
    a: {
      *read({ key }, { b }) {
        return yield* b.read(key);
      },
    },
    b: {
      *read({ key }, { c }) {
        return yield* c.read(key);
      },
    },
    c: {
      *read({ key }, { d }) {
        return yield* d.read(key);
      },
    },
    d: {
      *read() {
        throw new Error("down");
      },
    },
  },
});

/** How many calls the last service gets from so many requests, 100 ms apart. */
function amplified(policy: string, requests: number): unknown {
  const script = Array.from({ length: requests }, (_, at) => `{ at: ${100 * (at + 1)}ms, client: c1, read: k1 }`);
  const options = `options: { a: ${policy}, b: ${policy}, c: ${policy} }`;
  const { metrics } = runOf(chain, `${options}, duration: 3s, workload: { clients: 1, script: [${script.join()}] }`);
  return metrics["handlers.inputs(d).count"];
}

test("three attempts at each of three hops make 27 calls", () => {
  expect(amplified("{ attempts: 3, backoff: 0s }", 2)).toBe(2 * 27);
});

test("a budget of 0% leaves each hop the one retry that it starts with", () => {
  expect(amplified("{ attempts: 3, backoff: 0s, budget: 0% }", 5)).toBe(5 + 3);
});

test("an open breaker fails calls at once, and lets one probe through after its reset time", () => {
  // It opens with the request at 300 ms, and the request at 900 ms is the probe.
  expect(amplified("{ breaker: 3, breakerReset: 550ms }", 10)).toBe(3 + 1);
});

test("two handlers at a time, of 100 ms each, finish five requests in three rounds", () => {
  const protocol = defineArchitecture({ name: "x", services: { api: { *ping() {} } } });
  const script = [1, 2, 3, 4, 5].map((client) => `{ at: 0s, client: c${client}, ping: k1 }`).join();
  const settings = `options: { api: { work: 100ms, concurrency: 2 } }, workload: { clients: 5, script: [${script}] }`;
  const ends = runOf(protocol, `${settings}, duration: 1s`).history.filter(({ type }) => type === "ok");
  expect(ends.map(({ time }) => Math.floor(time! / ms(100)))).toEqual([1, 1, 2, 2, 3]);
});

test("follows works with a user's store, and catches one that is never written", () => {
  const store = defineProtocol<{ values: Record<string, any> }>({
    name: "mine",
    boot: () => ({ values: {} }),
    onMessage: {},
    onRequest: {
      write(state, request, ctx) {
        state.values[request.key] = request.value;
        ctx.reply(request, { type: "ok" });
      },
    },
  });
  const protocol = defineArchitecture({
    name: "x",
    uses: { db: store, good: store, forgotten: store },
    services: {
      api: {
        *write({ key, value }, { db, good }) {
          yield* db.write(key, value);
          yield* good.write(key, value);
        },
      },
    },
    follows: { db: ["good", "forgotten"] },
  });
  const workload = "workload: { rate: 5/s, keys: 100, until: 1s }";
  expect(runOf(protocol, `duration: 6s, ${workload}`).violations.map(({ invariant }) => invariant)).toEqual([
    "forgotten receives every change",
    "forgotten ends with the values of db",
  ]);
  const short = runOf(protocol, `duration: 4s, ${workload}`);
  expect([short.verdict, short.notAsked?.length]).toEqual(["unknown", 4]);
  expect(runOf(protocol, "duration: 6s, workload: { clients: 0 }").verdict).toBe("unknown");
});

let calls = 0;

test.each<[string, any]>([
  [
    "calls `store.write` without `yield*`",
    function* (_: unknown, { store }: any) {
      store.write("a", 1);
    },
  ],
  [
    "calls `store.read` without `yield*`",
    function* (_: unknown, { store }: any): any {
      yield store.read("a");
    },
  ],
  [
    "is not deterministic",
    function* (_: unknown, { store }: any): any {
      yield* store.write("a", (calls += 1));
    },
  ],
  [
    "is named `stor`",
    function* (_: unknown, { stor }: any): any {
      yield* stor.read("a");
    },
  ],
  [
    "has no method `put`",
    function* (_: unknown, { store }: any): any {
      try {
        yield* store.put("a");
      } catch {}
    },
  ],
  [
    "`ifNewer` of `store.write` must be a number",
    function* (_: unknown, { store }: any): any {
      yield* store.write("a", 1, { ifNewer: undefined });
    },
  ],
  ["must be a generator", () => 1],
])("a wrong handler is an error that says: %s", (message, handler) => {
  expect(() => resultOf("cache", handler)).toThrow(message);
});

test("a copy that is written before its source has the change only if it got the same value", () => {
  const protocol = defineArchitecture({
    name: "x",
    uses: { db: "lww-register", same: "lww-register", old: "lww-register" },
    services: {
      api: {
        *write({ key, value }, { db, same, old }) {
          yield* same.write(key, value);
          yield* old.write(key, yield* db.read(key));
          yield* db.write(key, value);
          yield* db.write(key, value);
        },
      },
    },
    follows: { db: ["same", "old"] },
  });
  const { metrics } = runOf(
    protocol,
    "duration: 1s, workload: { script: [{ at: 0s, client: c1, write: k, value: 1 }] }",
  );
  expect([metrics["same.missing.count"], metrics["old.missing.count"]]).toEqual([0, 1]);
  expect([metrics["same.repeated.count"], metrics["db.repeated.count"]]).toEqual([0, 0]);
});

test("a stale read has the story of its requests, and a handler's errors are counted", () => {
  const protocol = defineArchitecture({
    name: "x",
    uses: { db: "cache", cache: "cache" },
    services: {
      api: {
        *write({ key, value }, { db }) {
          yield* db.write(key, value);
        },
        *read({ key }, { cache }) {
          if (key === "bad") throw new Error("panic");
          return yield* cache.read(key);
        },
      },
    },
  });
  const script = ["write: k, value: 1", "read: k", "read: bad"].map((one, at) => `{ at: ${at}s, client: c1, ${one} }`);
  const settings = `duration: 3s, expect: { linearizable: true }, workload: { script: [${script.join()}] }`;
  const { changeStory, handlerErrors } = runOf(protocol, settings);
  const calls = changeStory!.steps.flatMap((step) => (step.type === "call" ? [`${step.target}.${step.method}`] : []));
  expect(calls).toEqual(["db.write", "cache.read"]);
  expect(handlerErrors).toEqual([{ service: "api", handler: "read", error: "panic", count: 1 }]);
});
