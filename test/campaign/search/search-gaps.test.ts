/** Commands before a lasting outage, real ratios in `scenarios()`, affordable ratios, and a budget for walks. */
import * as fc from "fast-check";
import { beforeEach, expect, test, vi } from "vitest";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { generatedWith } from "../../../sim/campaign/search/ranges/range.ts";
import { runProposal } from "../../../sim/campaign/search/run-proposal.ts";
import { swarmPlan, swarmScenario } from "../../../sim/campaign/swarm/plan.ts";
import { scaledTogether } from "../../../sim/campaign/timing/affordable.ts";
import { assertProperty, ms, scenarios, withMutant } from "../../../sim/index.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { slow } from "../../cases.ts";
import { emptyFolder } from "../../cli/cli.ts";
import { HOLDS } from "../../checks.ts";

beforeEach(() => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  return () => warn.mockRestore();
});

const HOUR = ms(3_600_000);
const duration = (ns: number) => ({ type: "duration", default: ns }) as const;

/** Any node serves, except that all stop for good if one that was told to `seal` falls silent. */
const sealing = (swarm: object): AnyProtocol => ({
  name: "sealing",
  promises: { progress: { within: "4s" } },
  staysLive: ({ available }) => available.length >= 2,
  swarm: { nodes: [3], tolerates: () => ({}), ...swarm },
  boot: () => ({ isSealed: false, silent: {} }),
  durable: ["isSealed"],
  commands: { seal: {} },
  onCommand: { seal: (state, request, ctx) => ((state.isSealed = true), ctx.reply(request, { type: "ok" })) },
  onStart: (_, ctx) => ctx.setTimer("beat", 0),
  onTimer: {
    beat({ isSealed }, ctx) {
      ctx.setTimer("beat", ms(100));
      for (const peer of ctx.peers) ctx.send(peer, { type: "Beat", isSealed });
    },
    silent: (state, _, node) => void (state.silent[node!] = true),
  },
  onMessage: {
    Beat(state, { isSealed }, from, ctx) {
      delete state.silent[from];
      if (isSealed) ctx.setTimer("silent", ms(300), from);
      else ctx.cancelTimer("silent", from);
    },
  },
  onRequest: {
    write: ({ silent }, request, ctx) =>
      ctx.reply(request, { type: Object.keys(silent).length > 0 ? "redirect" : "ok" }),
  },
});

test("a command precedes a lasting outage if the protocol declares `actions: {}`, and is otherwise not tested", async () => {
  const hasBoth = (swarm: object): boolean => {
    const protocols = { sealing: sealing(swarm) };
    const plan = swarmPlan("sealing", protocols);
    return [3, 6, 10, 13, 17, 20].some((seed) => {
      const { faults = [] } = swarmScenario(plan, { index: 0, seed }, protocols).generated!.data;
      return faults.some((item) => "seal" in item && "to" in item) && faults.some((item) => !("for" in item));
    });
  };
  expect([hasBoth({ actions: {} }), hasBoth({})]).toEqual([true, false]);
  const options = { search: "hunt", walks: false, runs: 7, out: emptyFolder() } as const;
  const { notTested } = await assertProperty(sealing({}), options);
  expect(notTested.join("\n")).toContain("commands with a node down");
});

/** The bug: a sweep after an idle day throws. */
const idle: AnyProtocol = {
  name: "idle",
  options: { sweepEvery: duration(ms(100)), idleAfter: duration(24 * HOUR) },
  swarm: { nodes: [1], without: ["skew", "pause"] },
  boot: (ctx) => ({ since: ctx.now }),
  onStart: (_, ctx) => ctx.setTimer("sweep", ctx.options.sweepEvery),
  onRequest: {},
  onMessage: {},
  onTimer: {
    sweep({ since }, ctx) {
      if (ctx.now - since > ctx.options.idleAfter) throw new Error("it was idle");
      ctx.setTimer("sweep", ctx.options.sweepEvery);
    },
  },
};

test("`scenarios` keeps the ratios between a protocol's durations", () => {
  const written = fc.sample(scenarios(idle), { seed: 1, numRuns: 20 }).map(({ options = {} }: any) => options);
  const paces = [{}, { sweepEvery: "50ms", idleAfter: "43200s" }, { sweepEvery: "200ms", idleAfter: "172800s" }];
  for (const options of written) expect(paces).toContainEqual(options);
});

test("behind a day, only a mutant fails, and only where its protocol passes", slow, () => {
  const outcomesOf = (protocol: AnyProtocol, mutant?: string) => {
    const protocols = { idle: protocol };
    const plan = { ...swarmPlan("idle", protocols), longFaults: "fail" as const, mutant };
    return (index: number) => runJob(plan, { index, seed: index + 1, lean: true }, { protocols });
  };
  const mutants = { throws: { summary: "", onTimer: idle.onTimer } };
  const correct: AnyProtocol = {
    ...idle,
    mutants,
    onTimer: { sweep: (_, ctx) => ctx.setTimer("sweep", ctx.options.sweepEvery) },
  };
  const mutated = outcomesOf(correct, "throws");
  const index = [0, 1, 2, 3, 4, 5, 6, 7].find((one) => mutated(one).kind === "fail")!;
  expect(mutated(index).failures[0]!.longFault!.delayNs).toBeGreaterThan(ms(60_000));
  expect(outcomesOf(withMutant(correct, "throws"))(index).kind).toBe("fail");
  for (const { kind, remarks } of [outcomesOf(idle)(index), outcomesOf({ ...idle, mutants }, "throws")(index)])
    expect([kind, remarks?.map((one) => one.kind)]).toEqual(["pass", expect.arrayContaining(["timing.unconfirmed"])]);
});

test("long durations are scaled together, and keep their order with the others", () => {
  const options = { beat: duration(ms(100)), lease: duration(ms(30_000)), trust: duration(20 * HOUR) };
  const protocol = { ...idle, options: { ...options, keep: duration(24 * HOUR) } };
  const scaledBy = (factor: number) =>
    scaledTogether(protocol, {}, { fromNs: 24 * HOUR, factor, timescaleNs: ms(150) });
  expect(scaledBy(0.05)).toEqual({ keep: "4320s", trust: "3600s" });
  // The lease would have to follow, and would end up shorter than a heartbeat.
  expect(scaledBy(0.001)).toBeUndefined();
});

test("the checks that follow a quick run's commands have their full deadlines", () => {
  /** A moved value reaches the other node after 2 s, of the 3 s that the protocol promises. */
  const sluggish: AnyProtocol = {
    name: "slow",
    promises: { converged: { within: "3s" } },
    swarm: { nodes: [2], without: ["crash", "restart", "skew"] },
    boot: () => ({ own: 0, known: 0 }),
    replicated: ({ known }) => known,
    commands: { move: { type: "node" } },
    onCommand: {
      move(state, request, ctx) {
        state.known += 1;
        ctx.setTimer("publish", ms(2_000));
        ctx.reply(request, { type: "ok" });
      },
    },
    onStart: (_, ctx) => ctx.setTimer("gossip", ms(50)),
    onRequest: {},
    onTimer: {
      publish: (state) => void (state.own = state.known),
      gossip: ({ own }, ctx) => (ctx.send(ctx.peers[0]!, { type: "Value", own }), ctx.setTimer("gossip", ms(50))),
    },
    onMessage: {
      Value(state, { own }) {
        if (own > state.known) state.known = state.own = own;
      },
    },
  };
  const protocols = { slow: sluggish };
  const kinds = [1, 2, 3, 4].map((seed) => {
    const context = { plan: swarmPlan("slow", protocols), job: { index: 0, seed, lean: true }, protocols };
    return runProposal(context, generatedWith(context, { additional: "focused" }))!.kind;
  });
  expect(kinds).toEqual(["pass", "pass", "pass", "pass"]);
});

test("a budget adds walks, and is checked", slow, async () => {
  let calls = 0;
  const counting = { ...sealing({}), promises: {}, invariants: [HOLDS] };
  const { beat } = counting.onTimer!;
  counting.onTimer = { ...counting.onTimer, beat: (...given) => ((calls += 1), beat!(...given)) };
  const callsWith = async (walks: true | { steps: number }) => {
    calls = 0;
    await assertProperty(counting, { search: "basic", runs: 1, walks, out: emptyFolder() });
    return calls;
  };
  expect(await callsWith({ steps: 20_000 })).toBeGreaterThan(await callsWith(true));
  await expect(assertProperty(counting, { walks: { steps: 0 } })).rejects.toThrow("`walks` must be true, false or");
  await expect(assertProperty(counting, { walks: { steps: 9 }, duration: "5s" })).rejects.toThrow("with `duration`");
});
