/* oxlint-disable require-yield -- A handler is a generator even if it makes no call. */
import { expect, test } from "vitest";
import { defineArchitecture, ms, run, type AnyProtocol } from "../../sim/library.ts";

/** Each operation has its own client. */
function runOf(protocol: AnyProtocol, operations: readonly string[], settings = "") {
  const script = operations.map((one, at) => `{ client: c${at + 1}, ${one} }`).join();
  const workload = `workload: { clients: ${operations.length}, timeout: 3s, script: [${script}] }`;
  return run(`{ version: 1, protocol: x, duration: 5s, ${workload}, ${settings} }`, { protocols: { x: protocol } });
}

test("a poison job crashes its worker once for each delivery, until it is dead-lettered", () => {
  const protocol = defineArchitecture({
    name: "x",
    uses: { jobs: "work-queue" },
    services: {
      api: {
        *submit({ key }, { jobs }) {
          yield* jobs.send(key, null);
        },
      },
      worker: {
        *jobs({ key }, { crash }) {
          if (key === "bad") yield* crash();
        },
      },
    },
  });
  const options = "options: { jobs: { limit: 3, lease: 500ms, backoff: 10ms }, worker: { restartDelay: 100ms } }";
  const { metrics, violations } = runOf(protocol, ["at: 0s, submit: bad", "at: 3s, submit: good"], options);
  expect(violations).toEqual([]);
  expect(metrics).toMatchObject({
    "handlers.crashes(worker).count": 3,
    "handlers.inputs(worker).count": 4,
    "jobs.jobs.dead.count": 1,
  });
});

test.each([
  [false, 2],
  [true, 0],
])("three attempts reach a slow payment service; with an idempotency key (%s), %i charges repeat", (once, repeats) => {
  const protocol = defineArchitecture({
    name: "x",
    uses: { ledger: "cache" },
    services: {
      api: {
        *pay({ key }, { bank }) {
          yield* bank.charge!(key);
        },
      },
      bank: {
        *charge({ key, id }, { ledger, sleep }) {
          yield* ledger.add(key, 1, once ? { once: id } : {});
          // A second write of the key in one handler is not a repeat.
          yield* ledger.add(key, 1, { once: `${id} fee` });
          yield* sleep(ms(300));
        },
      },
    },
  });
  const { metrics } = runOf(protocol, ["at: 0s, pay: k"], "options: { api: { timeout: 100ms, attempts: 3 } }");
  expect([metrics["ledger.repeated.count"], metrics["handlers.repeated(bank).count"]]).toEqual([repeats, 2]);
});

test("calls in a loop are no repeats, and an error after them ends the operation at once as unknown", () => {
  const protocol = defineArchitecture({
    name: "x",
    uses: { db: "cache" },
    services: {
      api: {
        *go({ key }, { shard }) {
          for (let at = 0; at < 3; at += 1) yield* shard.count!(key);
          throw new Error("broken");
        },
      },
      shard: {
        *count({ key }, { db }) {
          yield* db.add(key, 1);
        },
      },
    },
  });
  const { metrics, history } = runOf(protocol, ["at: 0s, go: k"]);
  expect([metrics["db.repeated.count"], metrics["handlers.repeated.count"]]).toEqual([0, 0]);
  expect([history[1]!.type, history[1]!.time! < ms(100)]).toEqual(["info", true]);
});

test("another handler repeats a write only if it writes the same value", () => {
  const protocol = defineArchitecture({
    name: "x",
    uses: { db: "cache" },
    services: {
      api: {
        *go({ key }, { db, worker }) {
          yield* db.write(key, "pending");
          yield* worker.finish!(key);
        },
      },
      worker: {
        *finish({ key }, { db }) {
          yield* db.write(key, key);
        },
      },
    },
  });
  const repeats = ["done", "pending"].map(
    (key) => runOf(protocol, [`at: 0s, go: ${key}`]).metrics["db.repeated.count"],
  );
  expect(repeats).toEqual([0, 1]);
});

test.each([
  [false, 3, 4],
  [true, 1, 2],
])("a stampede on a missing key; with a lock that expires (%s), %i queries are open", (locks, open, queries) => {
  const protocol = defineArchitecture({
    name: "x",
    uses: { cache: "cache" },
    services: {
      web: {
        *get({ key }, { cache, db }) {
          if ((yield* cache.read(key)) !== null) return;
          if (locks && (yield* cache.write(`lock/${key}`, 1, { ifValue: null, ttl: ms(500) })) !== "written") return;
          yield* cache.write(key, yield* db.query!(key), { ttl: ms(1000) });
        },
      },
      db: {
        *query() {
          return 1;
        },
      },
    },
  });
  const reads = [0, 0, 0, 800, 2000].map((at) => `at: ${at}ms, get: k`);
  const { metrics } = runOf(protocol, reads, "options: { db: { work: 100ms } }");
  expect([metrics["handlers.open(db).max"], metrics["handlers.inputs(db).count"]]).toEqual([open, queries]);
});

test("a service with one slot and room for one waiting call sheds the third, and now() shows the wait", () => {
  const protocol = defineArchitecture({
    name: "x",
    services: {
      api: {
        *ping(_, { now }) {
          return Math.floor((yield* now()) / ms(100));
        },
      },
    },
  });
  const options = "options: { api: { work: 100ms, concurrency: 1, maxWaiting: 1 } }";
  const { history, handlerErrors } = runOf(protocol, Array(3).fill("at: 0s, ping: k"), options);
  expect(history.filter(({ type }) => type === "ok").map(({ value }) => value)).toEqual([1, 2]);
  expect(handlerErrors).toEqual([{ service: "api", handler: "ping", error: "overloaded", count: 1 }]);
});

const seats = defineArchitecture({
  name: "x",
  uses: { db: "cache" },
  services: {
    api: {
      *look() {},
      *buy({ key }, { db, sleep, assert }) {
        if ((yield* db.read(key)) !== null) return;
        yield* sleep(ms(100));
        yield* db.add(key, 1);
        yield* assert((yield* db.read(key)) === 1, "a seat was sold twice");
      },
    },
  },
});

test("an assertion fails with the story of both requests, and is unknown if it never ran", () => {
  const raced = runOf(seats, ["at: 0s, buy: k", "at: 50ms, buy: k"]);
  expect(raced.violations.map(({ message }) => message)).toEqual(["a seat was sold twice (api.buy, for k)"]);
  expect(raced.changeStory!.requests).toBe(2);
  expect(runOf(seats, ["at: 0s, buy: k", "at: 1s, buy: k"]).verdict).toBe("pass");
  expect(runOf(seats, ["at: 0s, look: k"]).verdict).toBe("unknown");
});

test("a fault on an unknown role is an input error", () => {
  const faults = "faults: [{ at: 1s, crash: role(database) }]";
  expect(() => runOf(seats, ["at: 0s, buy: k"], faults)).toThrow("x has no role `database`");
});
