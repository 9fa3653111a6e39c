// @module-tag extended
import { describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { scenarioOf } from "../../../sim/campaign/jobs/scenario.ts";
import { swarmProblem } from "../../../sim/campaign/swarm/declaration.ts";
import { exceedsGuarantees } from "../../../sim/campaign/checks/plan.ts";
import { quickScenario, swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { profileOf } from "../../../sim/campaign/swarm/profile.ts";
import { run } from "../../../sim/index.ts";
import { defineProtocol, ms, seconds, withMutant } from "../../../sim/protocol.ts";
import { cases, sampled } from "../../cases.ts";
import { testedProtocols } from "../../registry.ts";

function add(state: any, request: any, ctx: any) {
  if (ctx.self !== ctx.nodes[0]) return ctx.reply(request, { type: "redirect", to: ctx.nodes[0] });
  state.elements[request.key] = ctx.rules.added(state.elements[request.key] ?? [], request.value);
  state.lastAddAt = ctx.now;
  state.adds += 1;
  ctx.rules.save(state, ctx);
  ctx.reply(request, { type: "ok" });
}

function read(state: any, request: any, ctx: any) {
  if (ctx.self !== ctx.nodes[0]) return ctx.reply(request, { type: "redirect", to: ctx.nodes[0] });
  ctx.reply(request, { type: "ok", value: state.elements[request.key] ?? [] });
}

/** A set on the first node. It has no `swarm` declaration. */
const store: any = defineProtocol<any, never, "tidy", any, any>({
  name: "store",
  options: {
    tidyEvery: { type: "duration", default: ms(100) },
    idleAfter: { type: "duration", default: seconds(3600) },
    batch: { type: "integer", min: 1, default: 1000 },
    fsync: { type: "boolean", default: true, weakens: true },
  },
  rules: {
    added: (elements: any, value: any) => (elements.includes(value) ? elements : [...elements, value]),
    save: (_: any, ctx: any) => ctx.options.fsync && ctx.persist(),
    whenIdle: () => undefined,
  },
  boot: (ctx) => ({ elements: {}, adds: 0, lastAddAt: ctx.now }),
  durable: ["elements"],
  onStart: (_, ctx) => ctx.setTimer("tidy", ctx.options.tidyEvery),
  onMessage: {},
  onTimer: {
    tidy(state, ctx) {
      ctx.setTimer("tidy", ctx.options.tidyEvery);
      if (ctx.now - state.lastAddAt > ctx.options.idleAfter) ctx.rules.whenIdle(state);
    },
  },
  onRequest: { add, read },
  model: "set",
  promises: { linearizable: true, progress: { within: "2s" } },
  mutants: {
    "syncs every other write": {
      summary: "",
      rules: { save: (state: any, ctx: any) => state.adds % 2 === 0 && ctx.persist() },
    },
    "forgets when idle": { summary: "", rules: { whenIdle: (state: any) => (state.elements = {}) } },
    "drops a full batch": {
      summary: "",
      rules: {
        save: (state: any, ctx: any) => (state.adds === ctx.options.batch && (state.elements = {}), ctx.persist()),
      },
    },
  },
});

function hunt(protocol: any, runs: any, settings = {}) {
  const registry = { [protocol.name]: protocol };
  const plan = { ...swarmPlan(protocol.name, registry), ...settings };
  const outcomes: any[] = [];
  for (let seed = 1; seed <= runs && outcomes.at(-1)?.kind !== "fail"; seed += 1)
    outcomes.push(runJob(plan, { index: seed - 1, seed }, { protocols: registry }));
  return outcomes;
}

function generated(protocol: any, count: any, change = (plan: any) => plan) {
  const registry = { [protocol.name]: protocol };
  const plan = change(swarmPlan(protocol.name, registry));
  return Array.from({ length: count }, (_, seed) => JSON.parse(scenarioOf(plan, { index: 0, seed }, registry).source));
}

const distinct = (values: any) => [...new Set(values)].sort();

describe("a protocol that declares nothing", () => {
  it("passes every run if it is correct", () => {
    expect(distinct(hunt(store, cases(40)).map(({ kind }) => kind))).toEqual(["pass"]);
  });

  it("gives a lead if it forgets after an idle hour, and is caught once that time is marked `retention`", () => {
    const forgetful: any = withMutant(store, "forgets when idle");
    const idleAfter = { ...store.options.idleAfter, retention: true };
    const marked = hunt({ ...forgetful, options: { ...store.options, idleAfter } }, 300);
    expect(marked.at(-1).failures[0].name).toBe("linearizable");
    const remarks = hunt(forgetful, 30).flatMap((outcome) => outcome.remarks ?? []);
    expect(remarks.map(({ kind }) => kind)).toContain("timing.unconfirmed");
  });

  it.each(["syncs every other write", "drops a full batch"])("is caught if it %s", (mutant) => {
    expect(hunt(withMutant(store, mutant), 300).at(-1).failures[0].name).toBe("linearizable");
  });

  it("keeps the options that weaken it, and gets the others scaled down", () => {
    const options = generated(store, 60).map((scenario) => scenario.options ?? {});
    expect(distinct(options.flatMap(Object.keys))).toEqual(["batch", "idleAfter", "tidyEvery"]);
    expect(options.map(({ batch }) => batch)).toContain(1);
    expect(options.map(({ idleAfter }) => idleAfter)).toContain("200ms");
  });

  it("has faults scaled to a timeout that only its code knows", () => {
    const slow = { ...store, onStart: (_: any, ctx: any) => ctx.setTimer("tidy", ms(1500)) };
    expect([profileOf(store).timeoutMs, profileOf(slow).timeoutMs]).toEqual([undefined, 1500]);
  });
});

describe("generated scenarios", () => {
  it("cover idle gaps, repeated values, hedging, client faults, held messages and power loss", () => {
    const text = JSON.stringify(generated(store, 80));
    for (const part of ['"rate":"0/s"', '"distinct":', '"hedge":', '"retry":false', '"c1"', '"clog":'])
      expect(text).toContain(part);
    expect(text).toMatch(/"when":"acknowledgement"[^}]*"crash":"all"/);
  });

  it("fail the node that emitted an event, and start a surge of operations with a fault", () => {
    const all = generated({ ...store, events: { tidied: "" } }, 40);
    expect(JSON.stringify(all)).toMatch(/"when":"tidied"[^}]*"isolate":"emitter"/);
    const msOf = (text: any) => parseFloat(text) * (text.endsWith("ms") ? 1 : 1000);
    const surgesWithFault = ({ workload: { rate }, faults = [] }: any) =>
      Array.isArray(rate) &&
      rate[1]?.rate === "0/s" &&
      parseFloat(rate[2]?.rate) > 100 &&
      faults.some(({ at }: any) => at && Math.abs(msOf(at) - msOf(rate[0].for) - msOf(rate[1].for)) < 0.01);
    expect(all.some(surgesWithFault)).toBe(true);
  });

  it("look for the violations that a scenario expects", () => {
    const overrides = [{ path: "expect", value: "{ invariants: false, linearizable: false }" }];
    const [scenario] = generated(store, 1, (plan) => ({ ...plan, overrides }));
    expect(scenario.expect).toMatchObject({ invariants: true, linearizable: true });
  });

  it("hold stated settings fixed, and options at their defaults on request", () => {
    const overrides = [
      { path: "nodes", value: "4" },
      { path: "options.batch", value: "7" },
      { path: "workload.think", value: "20ms" },
      { path: "duration", value: "3s" },
    ];
    const all = generated(store, 20, (plan) => ({
      ...plan,
      overrides,
      swarm: { ...plan.swarm, defaultOptions: true },
    }));
    for (const { nodes, options, workload, duration } of all)
      expect([nodes, options, workload.think, duration]).toEqual([4, { batch: 7 }, "20ms", "3s"]);
  });

  it("expect linearizability of a quorum store only if R + W > N", () => {
    const replicas = (level: any, N: any) =>
      ({ ONE: 1, TWO: 2, QUORUM: Math.floor(N / 2) + 1, ALL: N })[level as "ALL"];
    const strong = generated(protocols["quorum-store"], 150).filter((scenario) => scenario.expect.linearizable);
    expect(strong.length).toBeGreaterThan(0);
    for (const { options: { N = 3, R = "QUORUM", W = "QUORUM" } = {} } of strong) {
      const total = typeof N === "number" ? N : N.eu + N.us;
      expect(replicas(R, total) + replicas(W, total)).toBeGreaterThan(total);
    }
  });

  it("follow the protocol's declaration", () => {
    const swarm = {
      nodes: [2],
      options: { batch: [5, 6], idleAfter: [] },
      without: ["crash", "retries"],
    };
    const declared = { ...store, swarm, promisesWith: ({ batch }: any) => ({ linearizable: batch !== 5 }) };
    for (const { nodes, options, workload, faults = [], expect: checked } of generated(declared, 30)) {
      expect([nodes, options.idleAfter, workload.retry]).toEqual([2, undefined, false]);
      expect(faults.filter((fault: any) => "crash" in fault)).toEqual([]);
      expect([options.batch, checked.linearizable]).toEqual(options.batch === 5 ? [5, undefined] : [6, true]);
    }
  });

  it("have a shorter form with the same faults and options", () => {
    const plan = swarmPlan("raft", protocols);
    for (let seed = 1; seed <= 10; seed += 1) {
      const job = { index: 0, seed };
      const [full, quick] = [scenarioOf(plan, job, protocols).world, quickScenario(plan, job, protocols)!.world];
      expect([quick.faults, quick.options]).toEqual([full.faults, full.options]);
      expect(quick.duration).toBeLessThanOrEqual(full.duration);
    }
  });

  it("are judged by the guaranteed deadline, not by that of the shorter form", () => {
    // It ignores requests for a second after each start, which is within its guarantee.
    const onRequest = Object.fromEntries(
      Object.entries<any>(store.onRequest).map(([f, handler]) => [
        f,
        (state: any, request: any, ctx: any) => state.isReady && handler(state, request, ctx),
      ]),
    );
    const slow = {
      ...store,
      onRequest,
      onStart: (_: any, ctx: any) => ctx.setTimer("tidy", seconds(1)),
      boot: (ctx: any) => ({ ...store.boot(ctx), isReady: false }),
      onTimer: { tidy: (state: any) => void (state.isReady = true) },
      promises: { progress: { within: "5s" } },
      swarm: { plan: () => ({ timescaleMs: 100 }) },
    };
    // Some generated runs have too little evidence for a verdict.
    expect(distinct(hunt(slow, 12).map(({ kind }) => kind)).filter((kind) => kind !== "unknown")).toEqual(["pass"]);
  });
});

it.each([
  [{ node: [3] }, "`swarm` names the unknown field `node`, did you mean `nodes`?"],
  [{ nodes: 3 }, "`swarm.nodes` must be a list of cluster sizes, such as [3, 5]"],
  [{ options: { bacth: [1] } }, "`swarm` names the unknown option `bacth`, did you mean `batch`?"],
  [{ options: { batch: [0] } }, expect.stringMatching(/^`swarm.options` lists 0 for `batch`: /)],
  [{ without: ["hedgin"] }, "`swarm` names the unknown feature `hedgin`, did you mean `hedging`?"],
])("the declaration %j is rejected", (swarm, message) => {
  expect(swarmProblem({ ...store, swarm })).toEqual(message);
});

it.each(testedProtocols)("%s has a valid declaration and passes generated runs", (name) => {
  expect(swarmProblem(protocols[name]!)).toBeUndefined();
  expect(distinct(hunt(protocols[name], sampled(1, 200)).map(({ kind }) => kind))).toEqual(["pass"]);
});

it("a register that keeps the greater value instead of the later one is caught, by descending values alone", () => {
  const serve = (state: any, { f, key, value }: any) =>
    f === "write" ? (state[key] = Math.max(state[key] ?? 0, value)) : (state[key] ?? null);
  const reply = (state: any, request: any, ctx: any) => {
    const value = serve(state, request);
    ctx.reply(request, { type: "ok", value: request.f === "read" ? value : request.value });
  };
  const register = (without: any) => ({
    name: "register",
    model: "kv",
    promises: { linearizable: true },
    boot: () => ({}),
    onMessage: {},
    onRequest: { read: reply, write: reply },
    swarm: { nodes: [1], without: ["crash", "restart", "repeatedValues", ...without] },
  });
  const kinds = (without: any) => distinct(hunt(register(without), 20).map(({ kind }) => kind));
  expect(kinds([])).toContain("fail");
  expect(kinds(["descendingValues"])).toEqual(["pass"]);
});

it.each([
  ["linearizable", true, false],
  ["eventual", true, false],
  ["progress", { within: "2s" }, false],
  ["progress", { within: "1s" }, true],
  ["converged", true, true],
])("whether %s: %j exceeds the guarantees of a linearizable store", (name, value, exceeds) => {
  expect(exceedsGuarantees(store, { expect: { [name]: value } }, name)).toBe(exceeds);
});

describe("in a scenario file", () => {
  const script = ["100ms", "200ms", "300ms", "400ms"].map((at) => ({ at, client: "c1", add: "k1" }));

  it("`values.distinct` cycles through the values", () => {
    const { history } = run({
      version: 1,
      protocol: store,
      nodes: 1,
      duration: "1s",
      workload: { script, values: { distinct: 3 } },
    });
    expect(history.filter(({ type }) => type === "invoke").map(({ value }) => value)).toEqual([1, 2, 3, 1]);
  });

  it("`values.descending` counts down from 999", () => {
    const workload = { script, values: { descending: true } };
    const { history } = run({ version: 1, protocol: store, nodes: 1, duration: "1s", workload });
    expect(history.filter(({ type }) => type === "invoke").map(({ value }) => value)).toEqual([999, 998, 997, 996]);
  });

  it("`when: acknowledgement` starts a fault when a client completes an update, and ignores reads", () => {
    const { history, faults } = run({
      version: 1,
      protocol: store,
      nodes: 1,
      duration: "1s",
      workload: { script: [{ at: "50ms", client: "c1", read: "k1" }, ...script] },
      faults: [{ when: "acknowledgement", nth: 2, for: "10ms", crash: "all" }],
    });
    const acknowledged = history.filter(({ type, f }) => type === "ok" && f === "add");
    expect(faults.map(({ fromNs }) => fromNs)).toEqual([acknowledged[1]!.time]);
  });
});
