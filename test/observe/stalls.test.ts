/** Stalls and excuses are decided in copies of a run. Each store here is broken, or correct, by construction. */
import { readFileSync } from "node:fs";
import { describe, expect, test, vi } from "vitest";
import { assertProperty, defineProtocol, ms, run, seconds } from "../../sim/index.ts";
import { slow } from "../cases.ts";
import { HOLDS } from "../checks.ts";
import { folderWith } from "../cli/hunting.ts";

vi.spyOn(console, "warn").mockImplementation(() => undefined);

/** Each node serves every key by itself, except for the requests that it ignores. */
function store(ignores: (request: any, ctx: any) => boolean, more: object = {}) {
  const serve = (_: unknown, request: any, ctx: any): void => {
    if (!ignores(request, ctx)) ctx.reply(request, { type: "ok", value: null });
  };
  return defineProtocol({
    name: "shelf",
    promises: { progress: { within: "2s" } },
    staysLive: () => true,
    boot: () => ({}),
    onMessage: {},
    onRequest: { read: serve, write: serve },
    ...more,
  } as never);
}

function runOf(protocol: any, settings: object, set: readonly string[] = []) {
  const overrides = Object.fromEntries(set.map((setting) => setting.split(/=(.*)/s).slice(0, 2)));
  const scenario = { protocol: "shelf", nodes: 3, duration: "20s", ...settings };
  return run(scenario as never, { protocols: { shelf: protocol }, set: overrides });
}

function outcomeOf(name: string, { expectations, notAsked = [] }: ReturnType<typeof run>): string | undefined {
  const isSkipped = notAsked.some((check) => check.name === name);
  return isSkipped ? "skipped" : expectations.find((check) => check.name === name)?.verdict;
}

const between = (fromS: number, untilS: number) => (_: unknown, ctx: any) =>
  ctx.now >= seconds(fromS) && ctx.now < seconds(untilS);
const deadFrom = (fromS: number) => store(between(fromS, Infinity));
const readsAt = (...times: string[]) => ({ script: times.map((at) => ({ at, client: "c1", read: "x" })) });

describe("a client that keeps trying", () => {
  test.each([
    ["is served within the deadline", 5.5, "pass"],
    ["is not", 7.5, "fail"],
  ])("decides a wait in which the real one was idle, if it %s", (_, untilS, verdict) => {
    const result = runOf(store(between(4, untilS)), { workload: readsAt("1s", "5s", "15s") });
    expect(outcomeOf("progress", result)).toBe(verdict);
  });

  test("finds a stall that begins less than a deadline before the end", () => {
    const result = runOf(deadFrom(18.5), { workload: { rate: "10/s" } });
    expect(outcomeOf("progress", result)).toBe("fail");
  });

  test("finds a stall that a later restart ends", () => {
    const faults = [{ at: "10s", for: "1s", crash: "all" }];
    const result = runOf(store(between(3, 10)), { workload: { rate: "2/s" }, faults });
    expect(outcomeOf("progress", result)).toBe("fail");
  });

  test.each([
    [false, "fail"],
    [true, "pass"],
  ])("stays with a node that ignores a key, unless it retries (retry: %s)", (retry, verdict) => {
    const protocol = store(({ key }, { self }) => self === "n3" && key === "k2");
    const result = runOf(protocol, { workload: { rate: "30/s", keys: 4, retry } });
    expect(outcomeOf("progress", result)).toBe(verdict);
  });

  test("follows the redirects that the scenario's clients may not", () => {
    const result = run({ protocol: "raft", nodes: 9, workload: { rate: "3/s", target: "any", retry: false } });
    expect(outcomeOf("progress", result)).toBe("pass");
  });

  test("is in the run itself with the settings of the evidence", () => {
    const scenario = { workload: readsAt("1s", "5s", "15s") };
    const protocol = store(between(4, 8));
    const shown = runOf(protocol, scenario, runOf(protocol, scenario).evidenceSettings);

    expect(shown.metrics["operations.invoked"]).toBe(3 + 22);
    expect([outcomeOf("progress", shown), shown.evidenceSettings]).toEqual(["fail", undefined]);
  });
});

const UNSOUND = {
  "slow links": { network: { latency: "700ms" } },
  "heavy loss": { workload: { rate: "5/s", retry: false, network: { loss: "90%" } } },
  "a slow CPU": { cpu: { perMessage: "1500ms" }, workload: { rate: "5/s" } },
  "a lasting fault": { cpu: { perMessage: "2ms" }, faults: [{ at: "1s", slowCpu: { nodes: "all", by: 1000 } }] },
};

describe.each(Object.entries(UNSOUND))("with %s", (_, settings) => {
  const scenario = { workload: { rate: "5/s" }, ...settings };
  const correct = store(() => false);

  test("a store that would recover is excused", () => {
    expect(outcomeOf("progress", runOf(correct, scenario))).toBe("skipped");
  });

  test("a dead store fails, and so does the healed run that the evidence gives", slow, () => {
    const result = runOf(deadFrom(3), scenario);
    expect(outcomeOf("progress", result)).toBe("fail");

    const shown = runOf(deadFrom(3), scenario, result.evidenceSettings);
    expect(shown.faults.some(({ fault }) => fault === "heal")).toBe(true);
    expect(outcomeOf("progress", shown)).toBe("fail");
  });
});

test.each(["1ms", "150ms"])("reads of a key do not hide that its writes hang, with links of %s", (latency) => {
  const protocol = store(({ f, key }, { now }) => f === "write" && key === "k2" && now > seconds(3));
  const result = runOf(protocol, { network: { latency }, workload: { rate: "20/s" } });
  expect(result.expectations.find(({ name }) => name === "progress")).toMatchObject({ verdict: "fail", key: "k2" });
});

test("a core that the protocol declares insufficient stays a skip", () => {
  const protocol = store(between(3, Infinity), { staysLive: ({ available }: any) => available.length === 3 });
  const result = runOf(protocol, { workload: { rate: "5/s" }, faults: [{ at: "1s", crash: "n1" }] });
  expect(outcomeOf("progress", result)).toBe("skipped");
});

test.each([
  ["outlasts a fault", [{ at: "1s", for: "100ms", pause: "n1" }], "fail"],
  ["follows no fault", [], "unknown"],
])("an overload that %s is not excused by a faster CPU", (_what, faults, verdict) => {
  const echo = (_: unknown, __: unknown, ___: unknown, ctx: any): void => ctx.send(ctx.self, { type: "Work" });
  const protocol = store(() => false, {
    onStart: (_: unknown, ctx: any) => ctx.setTimer("burst", seconds(3)),
    onTimer: { burst: (_: unknown, ctx: any) => Array.from({ length: 150 }, () => echo(_, _, _, ctx)).length },
    onMessage: { Work: echo },
  });
  const result = runOf(protocol, { nodes: 1, cpu: { perMessage: "20ms" }, workload: { rate: "2/s" }, faults });
  expect(outcomeOf("progress", result)).toBe(verdict);
});

test.each([
  [Infinity, "pass"],
  [2, "fail"],
])("on a slow network, replicas that gossip until %s s: `converged` is a %s", (untilS, verdict) => {
  const protocol = store(() => false, {
    promises: { converged: { within: "1s" } },
    boot: () => ({ highest: 0 }),
    onStart: (_: unknown, ctx: any) => ctx.setTimer("gossip", ms(200)),
    onTimer: {
      gossip({ highest }: any, ctx: any) {
        for (const peer of ctx.peers) ctx.send(peer, { type: "Highest", highest });
        if (ctx.now < seconds(untilS)) ctx.setTimer("gossip", ms(200));
      },
    },
    onMessage: { Highest: (state: any, { highest }: any) => void (state.highest = Math.max(state.highest, highest)) },
    onRequest: {
      write(state: any, request: any, ctx: any) {
        state.highest = Math.max(state.highest, request.value);
        ctx.reply(request, { type: "ok" });
      },
    },
    replicated: ({ highest }: any) => highest,
  });
  const result = runOf(protocol, { network: { latency: "150ms" }, workload: { rate: "5/s", until: "6s" } });
  expect(outcomeOf("converged", result)).toBe(verdict);
});

test.each([
  ["n1", "fail"],
  ["n3", "pass"],
])("`onEnd` is checked while n3 is down: if %s is wrong, the verdict is %s", (wrong, verdict) => {
  const onEnd = (_: unknown, view: any) => (view.isUp(wrong) ? { message: "it is wrong", nodes: [wrong] } : undefined);
  const protocol = store(() => false, { invariants: [{ name: "running nodes are right", summary: "", onEnd }] });
  const result = runOf(protocol, { workload: { rate: "5/s" }, faults: [{ at: "2s", crash: "n3" }] });
  expect(outcomeOf("invariants", result)).toBe(verdict);
});

test("a cluster of over 2,000 nodes is not copied, so `onEnd` is skipped while a node is down", () => {
  const onEnd = () => ({ message: "it is wrong", nodes: ["n1"] });
  const protocol = store(() => false, { invariants: [{ name: "nodes are right", summary: "", onEnd }] });
  const settings = { duration: "3s", workload: { rate: "5/s" }, faults: [{ at: "2s", crash: "n3" }] };

  expect(outcomeOf("invariants", runOf(protocol, { ...settings, nodes: 3 }))).toBe("fail");
  expect(outcomeOf("nodes are right", runOf(protocol, { ...settings, nodes: 2001 }))).toBe("skipped");
});

test("a property saves the healing and the retries in its failure's file", async () => {
  const out = folderWith({});
  const protocol = deadFrom(0.5);
  const options = { out, fixed: { network: { latency: "700ms" } }, runs: 5, search: "basic" };
  const message = await assertProperty(protocol, options as never).then(String, (error) => error.message);
  const [path] = /\S+\.failure\.yaml/.exec(message)!;

  expect(readFileSync(path, "utf8")).toMatch(/heal: network[^]*insist:|insist:[^]*heal: network/);
});

test("a hunt is unknown if one kind of operation completes in none of its runs", async () => {
  const protocol = store(({ f }) => f === "write", { promises: {}, invariants: [HOLDS] });
  const options = { out: folderWith({}), runs: 5, search: "basic" } as const;
  await expect(assertProperty(protocol, options)).rejects.toThrow(/no `write` completed, in \d+ attempts/i);
});

test("added final reads find a lost job although they would overload the CPU", () => {
  const protocol = store(() => false, {
    model: "bag",
    promises: { delivered: true },
    boot: () => ({ jobs: [] }),
    onRequest: {
      enqueue(state: any, request: any, ctx: any) {
        if (request.value !== 3) state.jobs = [...state.jobs, request.value];
        ctx.reply(request, { type: "ok" });
      },
      dequeue(state: any, request: any, ctx: any) {
        ctx.reply(request, { type: "ok", value: state.jobs[0] ?? null });
        state.jobs = state.jobs.slice(1);
      },
    },
  });
  const workload = { rate: "2/s", keys: 1, retry: false };
  const result = runOf(protocol, { nodes: 1, cpu: { perMessage: "150ms" }, workload });
  expect(outcomeOf("delivered", result)).toBe("fail");
});
