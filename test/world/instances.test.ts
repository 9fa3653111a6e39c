import { describe, expect, it } from "vitest";
import { lwwRegister } from "../../protocols/lww-register/index.ts";
import { raft } from "../../protocols/raft/index.ts";
import { defineSystem, ms, run, type AnyProtocol, type Request, type SystemCtx } from "../../sim/index.ts";
import { isNightly } from "../cases.ts";

function route(_: object, request: Request, ctx: SystemCtx): void {
  const shards = ctx.instancesOf("shard");
  ctx.forward(shards[Number(request.key.slice(1)) % shards.length]!, request);
}

const base = { name: "store", model: "kv", boot: () => ({}), onMessage: {}, onRequest: { read: route, write: route } };
const store = defineSystem<object>({
  ...base,
  parts: { shard: raft },
  instances: { shard: { count: 2, replicas: 3 } },
  roles: { gateway: { serves: true }, storage: { atLeast: 3, parts: ["shard"] } },
});
const roles = { gateway: 2, storage: 5 };
const runWith = (protocol: unknown, more: object) =>
  run({ version: 1, protocol: protocol as AnyProtocol, duration: "2s", ...more });

describe("ctx.forward", () => {
  // The first election outlasts the clients' retry delay, so most early writes are retried through both gateways.
  const retried = {
    roles,
    workload: { rate: "100/s", keys: { count: 1 }, until: "1s" },
    expect: { linearizable: true },
  };

  it("applies a retried write once, where ctx.ask applies it twice", () => {
    const ask = (_: object, request: Request, ctx: SystemCtx): void => ctx.ask("shard-1", request, request);
    const asking = defineSystem<object>({
      ...store,
      onRequest: { read: ask, write: ask },
      onAnswer: (_, { about, reply }, ctx) => ctx.reply(about, reply),
    });
    const verdictOf = (protocol: unknown, seed: number) => runWith(protocol, { ...retried, seed }).verdict;
    const failingSeed = [1, 2, 3].find((seed) => verdictOf(asking, seed) === "fail");
    expect(failingSeed).toBeDefined();
    for (const seed of isNightly ? [1, 2, 3] : [failingSeed!]) expect(verdictOf(store, seed)).toBe("pass");
  });

  it("finds the new leader when the old one stays down", () => {
    const result = runWith(store, {
      roles,
      duration: "3s",
      workload: { rate: "50/s", from: "500ms", until: "2s", timeout: "1500ms" },
      faults: [{ at: "800ms", crash: "leader(shard-2)" }],
      expect: {
        linearizable: true,
        availability: ">= 100%",
        "shard-1.leader.changes": ">= 1",
        "shard-2.leader.changes": "== 2",
      },
    });
    expect(result.expectations.filter(({ verdict }) => verdict !== "pass")).toEqual([]);
  });
});

describe("instances of a part", () => {
  it("are as many as the scenario says, and are placed round-robin", () => {
    const faults = [1, 2, 3].map((shard) => ({ at: `${shard}ms`, for: "1us", pause: `all(shard-${shard})` }));
    const result = runWith(store, { roles, duration: "1s", options: { shard: { instances: 3 } }, faults });
    expect(result.faults.map(({ nodes }) => nodes.map((node) => node.at(-1)).join(""))).toEqual(["123", "145", "234"]);
    expect(result.metrics["shard-3.leader.changes"]).toBeGreaterThan(0);
  });

  it("cannot be named beyond their count", () => {
    const faults = [{ at: "1s", crash: "leader(shard-2)" }];
    expect(() => runWith(store, { options: { shard: { instances: 1 } }, faults })).toThrow(/no part `shard-2`/);
    expect(() => runWith(store, { options: { shard: { instances: 0 } } })).toThrow(/the minimum is 1/);
  });

  it("converge separately, and the report names the one that does not", () => {
    const registers = defineSystem<object>({
      ...base,
      parts: { shard: lwwRegister },
      instances: { shard: { count: 2 } },
    });
    const workload = { from: "100ms", until: "500ms", operations: { write: 1 }, keys: { count: 1 } };
    const converged = (faults: object[]) =>
      runWith(registers, { workload, faults, expect: { converged: true } }).expectations.at(-1);
    expect(converged([])).toMatchObject({ verdict: "pass" });
    // k1 belongs to shard-2, so shard-1 stays empty everywhere.
    expect(converged([{ at: "0s", isolate: "n1" }])?.detail).toMatch(
      /In the part shard-2, the replicas still differed/,
    );
  });
});

describe("a protocol that watches its part", () => {
  it("receives its events and sees its state", () => {
    const watcher = defineSystem<object, never, "check">({
      ...base,
      parts: { q: raft },
      onRequest: {},
      onPartEvent(_, { part, event, fields }, ctx) {
        const { shown, state } = ctx.part(part);
        if (event !== "election.won") return;
        if (shown?.role !== "leader" || state?.currentTerm !== fields["term"]) throw new Error("a stale view");
        ctx.setTimer("check", ms(1));
      },
      onTimer: { check: (_, ctx) => ctx.emit("leading") },
      metrics: { leading: { event: "leading", summary: "Elections seen." } },
    });
    const result = runWith(watcher, { faults: [{ at: "1s", crash: "leader(q)" }] });
    expect([result.violations, result.metrics["leading.count"], result.metrics["q.leader.changes"]]).toEqual([
      [],
      2,
      2,
    ]);
  });
});
