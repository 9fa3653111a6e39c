/** A shrunk file is a true counterexample: it keeps what the protocol assumes, and the correct form passes it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { pinnedFaults } from "../../../sim/diagnose/failure/pinned-faults.ts";
import { prepared } from "../../../sim/app/load/exported.ts";
import { scenarioFrom } from "../../../sim/campaign/shrink/candidate.ts";
import { readData, timeOf, type Fields, type ScenarioData } from "../../../sim/campaign/shrink/data.ts";
import { attempter, shrink } from "../../../sim/campaign/shrink/shrink.ts";
import { defineInvariant, ms } from "../../../sim/index.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { listPapers } from "../../bench/papers/index.ts";
import { isNightly } from "../../cases.ts";
import { root } from "../../cli/cli.ts";
import { planOf } from "../shrink-support.ts";

async function shrunkWith(protocol: AnyProtocol, file: object) {
  const protocols = { own: prepared(protocol) };
  const text = JSON.stringify({ version: 1, ...file, protocol: "own" });
  const attempt = attempter(planOf(text), { protocols });
  const target = (await attempt(text)).failures[0]!;
  const shrunk = await shrink(text, { attempt, protocols, target, mostAttempts: 200, stopsWhenSmall: true });
  const data = readData(shrunk.text);
  const fixed = await attempt({ ...data, options: { ...(data["options"] as Fields), fixed: true } } as ScenarioData);
  return { ...shrunk, data, fixed, pinned: pinnedFaults(scenarioFrom(data, protocols)) };
}

const fixed = { type: "boolean", default: false, weakens: true, summary: "Fixes the bug." } as const;
const writes = (...times: string[]) => ({ script: times.map((at) => ({ at, client: "c1", write: "k", to: "n1" })) });

/** An entry expires. In the faulty form, a second write cancels that. */
const expiring: AnyProtocol = {
  name: "expiring",
  options: { fixed, ttl: { type: "duration", default: ms(90_000) } },
  boot: () => ({ isStored: false }),
  onMessage: {},
  onTimer: { expire: (state) => void (state.isStored = false) },
  onRequest: {
    write(state, request, ctx) {
      if (state.isStored && !ctx.options.fixed) ctx.cancelTimer("expire");
      else ctx.setTimer("expire", ctx.options.ttl);
      state.isStored = true;
      ctx.reply(request, { type: "ok" });
    },
  },
  invariants: [
    {
      name: "entries expire",
      summary: "",
      begin: () => null,
      onEnd: (_, view) => (view.shown("n1").isStored ? { message: "it is still stored", nodes: ["n1"] } : undefined),
    },
  ],
};

test.each([
  ["the default", { duration: "200s" }],
  ["a shortened", { duration: "30s", options: { ttl: "10s" } }],
])("a check at the end keeps the quiet time that %s expiry needs", async (_, file) => {
  const shrunk = await shrunkWith(expiring, { ...file, nodes: 1, workload: writes("1s", "2s", "3s", "4s") });
  expect([shrunk.operations, shrunk.outcome.kind, shrunk.fixed.kind]).toEqual([2, "fail", "pass"]);
});

test("a failure of the fixed form is not shrunk into one of the faulty form", async () => {
  const protocol = { ...expiring, invariants: [defineInvariant("empty", ({ isStored }) => !isStored)] };
  const { data } = await shrunkWith(protocol, { options: { fixed: true }, nodes: 1, workload: writes("1s") });
  expect(data["options"]).toEqual({ fixed: true });
});

/** n1 asks once, and the faulty form gives up after 80 ms. */
const asking: AnyProtocol = {
  name: "asking",
  options: { fixed },
  boot: () => ({ hasGivenUp: false }),
  onStart(_, ctx) {
    if (ctx.self !== "n1") return;
    ctx.send("n2", { type: "Ask" });
    ctx.setTimer("timeout", ms(80));
  },
  onRequest: {},
  onMessage: {
    Ask: (_, __, from, ctx) => ctx.send(from, { type: "Answer" }),
    Answer: (_, __, ___, ctx) => ctx.cancelTimer("timeout"),
  },
  onTimer: { timeout: (state, ctx) => void (state.hasGivenUp = !ctx.options.fixed) },
  invariants: [defineInvariant("patient", ({ hasGivenUp }) => !hasGivenUp)],
};

test("a held message is a fault, and does not become the network's latency", async () => {
  const timing = [{ at: "0s", for: "1ms", node: "n1", message: "Ask", to: "n2", takes: "120ms" }];
  const { data, pinned } = await shrunkWith(asking, { nodes: 2, duration: "1s", workload: { clients: 0 }, timing });
  expect(timeOf((data["network"] as Fields | undefined)?.["latency"]) ?? 0).toBeLessThanOrEqual(ms(1));
  expect(pinned.map(({ subject, value }) => [subject, value])).toEqual([
    [{ kind: "message", node: "n1", to: "n2", name: "Ask" }, ms(120)],
  ]);
});

test("a failure that another seed has without a fault is shrunk from that run", async () => {
  // A round trip exceeds 80 ms with about every second seed.
  const file = { nodes: 2, duration: "1s", workload: { clients: 0 }, network: { latency: "1ms..80ms" } };
  const protocols = { own: prepared(asking) };
  const attempt = attempter(planOf(""), { protocols });
  let seed = 1;
  while ((await attempt(JSON.stringify({ version: 1, protocol: "own", ...file, seed }))).kind !== "pass") seed += 1;
  const shrunk = await shrunkWith(asking, { ...file, seed, faults: [{ at: "0s", for: "500ms", pause: "n2" }] });
  expect([shrunk.faults, shrunk.outcome.kind]).toEqual([0, "fail"]);
});

test("a stall keeps a client that still tries when a correct protocol has failed over", async () => {
  const standby: AnyProtocol = {
    name: "standby",
    options: { fixed },
    boot: (ctx) => ({ isServing: ctx.self === "n1" }),
    onStart: (_, ctx) => ctx.setTimer("promote", ms(3_000)),
    onMessage: {},
    onTimer: { promote: (state, ctx) => void (state.isServing ||= ctx.options.fixed) },
    onRequest: { write: ({ isServing }, request, ctx) => ctx.reply(request, { type: isServing ? "ok" : "redirect" }) },
  };
  const workload = { clients: 1, rate: "4/s", timeout: "1s", retry: { after: "200ms", rotate: true } };
  const file = { nodes: 2, duration: "12s", workload, faults: [{ at: "1s", crash: "n1" }] };
  const shrunk = await shrunkWith(standby, { ...file, expect: { progress: { within: "8s" } } });
  expect([shrunk.outcome.kind, shrunk.fixed.kind], shrunk.text).toEqual(["fail", "pass"]);
  expect(shrunk.operations).toBeLessThan(4);
});

/** Refuses writes for a second after a restart, and the faulty form for ever. */
const recovering: AnyProtocol = {
  name: "recovering",
  options: { fixed },
  boot: () => ({ isBusy: false }),
  onStart(state, ctx) {
    state.isBusy = ctx.now > ms(100);
    ctx.setTimer("recovered", ms(1_000));
  },
  onMessage: {},
  onTimer: { recovered: (state, ctx) => void (state.isBusy &&= !ctx.options.fixed) },
  onRequest: {
    write: ({ isBusy }, request, ctx) => ctx.reply(request, isBusy ? { type: "fail", error: "busy" } : { type: "ok" }),
  },
  promises: { progress: { within: "5s" } },
};

test.each([
  ["a guarantee", "1s", {}],
  ["an expectation with a long timeout", "5s", { expect: { progress: { within: "5s" } } }],
])("a stall that violates %s is not shrunk to one early refusal", async (_, timeout, checks) => {
  const workload = { clients: 1, rate: "4/s", timeout };
  const faults = [{ at: "1s", for: "100ms", crash: "n1" }];
  const shrunk = await shrunkWith(recovering, { nodes: 1, duration: "12s", workload, faults, ...checks });
  expect([shrunk.outcome.kind, shrunk.fixed.kind], shrunk.text).toEqual(["fail", "pass"]);
  expect(shrunk.operations).toBeLessThan(4);
});

const witnessOf = (paper: string): ScenarioData =>
  readData(readFileSync(join(root, "test/bench/papers", paper, "witness.yaml"), "utf8"));

/** A schedule is not shrunk. */
const papers = listPapers(root).filter((paper) => !("schedule" in witnessOf(paper)));

test.each(isNightly ? papers : ["craq"])("the fixed form of %s passes its shrunk witness", async (paper) => {
  const { default: protocol } = await import(join(root, "test/bench/papers", paper, "protocol.ts"));
  const shrunk = await shrunkWith(protocol, witnessOf(paper));
  expect([shrunk.outcome.kind, shrunk.fixed.kind], shrunk.text).toEqual(["fail", "pass"]);
});
