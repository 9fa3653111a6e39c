/** Kinds of client, their own operations and state, labelled metrics, and the selectors that go with them. */
import { describe, expect, it } from "vitest";
import { defineClientKinds, defineProtocol, ms, type AnyProtocol, type Observer } from "../../sim/protocol.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";

const writer = {
  boot: () => ({}),
  onOperation: { put: (_: any, operation: any, ctx: any) => ctx.complete(operation, { type: "ok" }) },
  onMessage: {},
};

/** Records one operation of its own every 100 ms. */
const watcher = {
  invokes: ["look"],
  boot: (ctx: any) => (ctx.setTimer("look", ms(100)), { looks: 0 }),
  onOperation: {},
  onMessage: {},
  onTimer: {
    look(state: any, ctx: any) {
      state.looks += 1;
      ctx.setTimer("look", ms(100));
      ctx.complete(ctx.invoke("look", "k", null), { type: "ok" });
      ctx.emit("looked", { kind: ctx.kind, who: ctx.self, looks: state.looks });
    },
  },
  onStop: (_: any, ctx: any) => ctx.emit("stopped"),
  inspect: ({ looks }: any) => ({ looks }),
};

const firstLooks: Observer<Set<string>> = {
  begin: () => new Set(),
  onEvent: { looked: (seen, { who }, at) => void (seen.has(who) || (seen.add(who), at.emit("newcomer"))) },
};

const protocol = defineProtocol({
  name: "kinds",
  boot: (ctx) => ({ leads: ctx.self === "n2" }),
  onMessage: {},
  onRequest: {},
  partitions: { names: () => ["p0"], standing: ({ leads }: any) => ({ role: leads ? "leader" : "follower", term: 1 }) },
  client: defineClientKinds({
    writer: { program: writer },
    watcher: { program: watcher, count: 2 },
    auditor: { program: watcher, final: true },
  }),
  metrics: {
    looks: { event: "looked", field: "looks", unit: "count", by: ["kind", "who"], sum: true, summary: "Looks so far." },
    stops: { event: "stopped", summary: "Clean shutdowns." },
    sessions: { event: "newcomer", derivedBy: firstLooks, summary: "Sessions that looked." },
  },
  invariants: [
    {
      name: "at most 12 looks",
      summary: "",
      begin: () => null,
      onClientChange: (_, client, view) =>
        view.shown(client).looks > 12 ? { message: "", nodes: [client] } : undefined,
    },
  ],
}) as AnyProtocol;

const parse = (text: string) =>
  parseScenario(
    `version: 1\nprotocol: kinds\nnodes: 3\n${/^duration/m.test(text) ? "" : "duration: 1050ms\n"}${text}`,
    {
      file: "test",
      protocols: () => protocol,
      protocolNames: ["kinds"],
    },
  );
const outcomeOf = (text: string) => run(parse(text));
const targetsOf = (fault: string) => outcomeOf(`faults: [{ ${fault} }]`).result.faults.flatMap(({ nodes }) => nodes);

describe("kinds of client", () => {
  it("share the rate among the clients that perform its operations, and keep own operations out of the metrics", () => {
    const { history, result } = outcomeOf(
      "workload: { clients: { writer: 2, watcher: 1 }, rate: 10/s, arrivals: regular }",
    );
    const countOf = (client: string) => history.filter((one) => one.type === "ok" && one.client === client).length;
    expect(["writer-1", "writer-2", "watcher-1"].map(countOf)).toEqual([5, 5, 10]);
    expect(result.metrics["operations.invoked"]).toBe(10);
  });

  it("count the first kind by a plain number", () => {
    const names = parse("workload: { clients: 2 }").world.workload.members!.map(({ name }) => name);
    expect(names).toEqual(["writer-1", "writer-2", "watcher-1", "watcher-2"]);
  });

  it("join, leave and restart, and say goodbye unless they crash", () => {
    const { metrics } = outcomeOf(`faults:
  - { at: 350ms, leave: watcher-1 }
  - { at: 450ms, crash: watcher-2 }
  - { at: 520ms, join: watcher-3 }
  - { at: 750ms, restart: watcher-3 }`).result;
    const sessions = ["watcher-1", "watcher-2", "watcher-3", "watcher-3.2"];
    expect(sessions.map((who) => metrics[`looks(watcher/${who}).count`])).toEqual([3, 4, 2, 3]);
    expect([metrics["stops.count"], metrics["sessions.count"]]).toEqual([2, 4]);
  });

  it("start one final reader", () => {
    const { metrics } = outcomeOf("workload: { until: 500ms, final: { after: 220ms } }").result;
    expect(metrics["looks(auditor).count"]).toBe(3);
  });

  it("show their state to invariants", () => {
    const { violations } = outcomeOf("duration: 1350ms").result;
    expect(violations.map(({ nodes, atNs }) => [nodes[0], atNs])).toEqual([
      ["watcher-1", ms(1300)],
      ["watcher-2", ms(1300)],
    ]);
  });
});

describe("selectors", () => {
  it.each([
    ["at: 1ms, pause: role(watcher)", ["watcher-1", "watcher-2"]],
    ["at: 1ms, pause: random(writer)", ["writer-1"]],
    ["at: 1ms, crash: c2", ["watcher-1"]],
    ["at: 1ms, crash: leader(p0)", ["n2"]],
    ["at: 1ms, crash: followers(p0)", ["n1", "n3"]],
    ["when: looked, nth: 2, after: 150ms, crash: emitter", ["watcher-2"]],
  ])("%s", (fault, targets) => expect(targetsOf(fault)).toEqual(targets));
});

describe("metrics by label", () => {
  it("have figures for each level, and a time series for each combination", () => {
    const { metrics, series } = outcomeOf("faults: [{ at: 250ms, crash: watcher-2 }]").result;
    const sums = ["looks", "looks(watcher)", "looks(watcher/watcher-1)", "looks(watcher/watcher-2)"];
    expect(sums.map((name) => metrics[`${name}.sum`])).toEqual([58, 58, 55, 3]);
    expect(series?.map(({ labels }) => labels)).toEqual([1, 2].map((n) => ({ kind: "watcher", who: `watcher-${n}` })));
  });

  it("can be expected, and a label that never occurred does not pass", () => {
    const { expectations } = outcomeOf('expect: { looks(watcher).max: "== 10", looks(wacher).count: "== 0" }').result;
    expect(expectations.slice(1).map(({ verdict }) => verdict === "pass")).toEqual([true, false]);
  });
});

it.each([
  ["workload: { clients: { wacher: 1 } }", /unknown kind of client `wacher`.*watcher/],
  ["faults: [{ at: 1ms, crash: watcher-3 }]", /there is no client `watcher-3`/],
  ["faults: [{ at: 1ms, join: watcher-2 }]", /one of the initial clients/],
  ["faults: [{ at: 1ms, diskFull: role(watcher) }]", /cannot target a client/],
  ["faults: [{ at: 1ms, crash: leader(p1) }]", /no part or partition `p1`/],
  ["faults: [{ at: 1ms, crash: emitter }]", /has no `when`/],
  ["workload: { script: [{ at: 1ms, client: watcher-1, put: k1 }] }", /watcher-1 does not perform/],
  ['expect: { stops(a).count: "== 0" }', /unknown expectation or metric/],
])("rejects %s", (text, message) => expect(() => parse(text)).toThrow(message));
