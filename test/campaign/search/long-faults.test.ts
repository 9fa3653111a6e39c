// @module-tag extended
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { protocols as bundled } from "../../../protocols/index.ts";
import { withEnoughTime } from "../../../sim/campaign/search/enough-time.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { withoutResult } from "../../../sim/campaign/jobs/outcome.ts";
import { slowStartOf } from "../../../sim/campaign/long-faults/slow-start.ts";
import { withLongOutage } from "../../../sim/campaign/long-faults/written-outage.ts";
import type { Fields } from "../../../sim/campaign/swarm/data.ts";
import { swarmPlan, swarmScenario } from "../../../sim/campaign/swarm/plan.ts";
import type { Guard } from "../../../sim/run/drive.ts";
import { SlowRunError } from "../../../sim/run/driving/patience.ts";
import { assertProperty, defineInvariant, ms } from "../../../sim/index.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { Stream } from "../../../sim/kernel/stream.ts";
import { loadFor } from "../../../sim/scenario/load.ts";
import { Dice } from "../../../sim/scenario/random/dice.ts";
import { cases, dated, slow, slowCases } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folderWith, huntJson } from "../../cli/hunting.ts";
import { INVARIANT_THAT_HOLDS } from "../../checks.ts";

/** A peer that is silent for 30 s is forgotten, and its next heartbeat then throws. */
const ROSTER = `export default {
  name: "roster",
  ${INVARIANT_THAT_HOLDS}
  boot: ({ peers }) => ({ beats: Object.fromEntries(peers.map((peer) => [peer, { count: 0 }])) }),
  onStart: (_, ctx) => ctx.setTimer("beat", 2e8),
  onRequest: {},
  onTimer: {
    beat(_, ctx) {
      for (const peer of ctx.peers) ctx.send(peer, { type: "Beat" });
      ctx.setTimer("beat", 2e8);
    },
    evict: (state, _, peer) => void delete state.beats[peer],
  },
  onMessage: {
    Beat(state, _, from, ctx) {
      state.beats[from] = { count: state.beats[from].count + 1 };
      ctx.setTimer("evict", 30e9, from);
    },
  },
  swarm: { nodes: [2] },
};`;

const folder = () => folderWith({ "roster.mjs": ROSTER, "s.yaml": "version: 1\nprotocol: ./roster.mjs\nnodes: 2\n" });

async function roster(): Promise<{ protocol: AnyProtocol; out: string }> {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const out = folder();
  return { protocol: (await import(pathToFileURL(join(out, "roster.mjs")).href)).default, out };
}

test.each(["./roster.mjs", ...slowCases("s.yaml")])(
  "a hunt of %s fails on an eviction bug, unless it leaves out long faults",
  slow,
  async (name) => {
    const cwd = folder();
    const { result } = await huntJson([name, "--runs", "4"], cwd);
    expect(result.failures).toMatchObject([{ name: "handlers return" }]);
    const { scenario, timeNeeds } = result.failures[0]!;
    expect(timeNeeds!.outageNs).toBeGreaterThan(25e9);
    expect((await splitbrain(["run", scenario], { cwd })).code).toBe(1);
    expect((await huntJson([name, "--runs", "4", "--no-long-faults"], cwd)).result.verdict).toBe("pass");
  },
);

test("a pass names the timer that a fixed duration kept out of reach", async () => {
  const args = ["hunt", "./roster.mjs", "--runs", "3", "--workers", "1", "--set", "duration=5s", "--long-faults"];
  const { stdout } = await splitbrain(args, { cwd: folder() });
  expect(stdout.replace(/\s+/g, " ")).toContain("Not tested: faults that outlast the timer (evict 30s)");
});

const SCENARIO = "version: 1\nprotocol: ./roster.mjs\nnodes: 2\n";

async function huntOf(module: string, rest: string) {
  const cwd = folderWith({ "roster.mjs": module, "s.yaml": SCENARIO + rest });
  const args = ["hunt", "s.yaml", "--runs", "8", "--workers", "1", "--long-faults", "--verbose"];
  const { code, stdout } = await splitbrain(args, { cwd });
  return { code, text: stdout.replace(/\s+/g, " ") };
}

test.each([
  "[{ at: 1s, for: 2s, isolate: n1 }]",
  "[{ at: 1s, isolate: n1 }, { at: 5s, heal: all }]",
  "[{ random: { kinds: [partition], nodes: [n1, n2] } }]",
])("a hunt outlasts the timer in a scenario with the faults %s", slow, async (faults) => {
  expect(await huntOf(ROSTER, `faults: ${faults}`)).toEqual({
    code: 1,
    text: expect.stringContaining("`evict` (30s)"),
  });
});

test.each(["kinds: [duplicate]", "length: 1s..2s"])("a pass with `random: { %s }` names the timer", async (random) => {
  const text = expect.stringContaining("no fault outlasted the timer `evict` (30s)");
  expect(await huntOf(ROSTER, `faults: [{ random: { ${random} } }]`)).toEqual({ code: 0, text });
});

const suspecting = (evictNs: number): string =>
  ROSTER.replace('ctx.setTimer("evict", 30e9', 'ctx.cancelTimer("evict", from); ctx.setTimer("suspect", 30e9').replace(
    "evict: (",
    `suspect: (_, ctx, peer) => ctx.setTimer("evict", ${evictNs}, peer), evict: (`,
  );

test("a timer that starts when another expires is outlasted, or named", slow, async () => {
  expect(await huntOf(suspecting(20e9), "")).toEqual({
    code: 1,
    text: expect.stringContaining("`evict` (20s, set after 30s)"),
  });
  // An outage of 37.5 s is longer than either timer, and still evicts no peer.
  const limit = 'options: { grace: { type: "duration", default: 45e9, weakens: true } }, swarm:';
  expect(await huntOf(suspecting(20e9).replace("swarm:", limit), "")).toEqual({
    code: 0,
    text: expect.stringMatching(/no fault outlasted [^;]*`evict` \(20s, set after 30s\)/),
  });
});

test("prolonging a scenario's outage by 30 s moves everything after its start by 30 s", () => {
  const faults = [
    { at: "2s", for: "1s", isolate: "n1" },
    { at: "4s..5s", crash: "n2" },
    { random: { kinds: ["duplicate"] } },
  ];
  const prolonged = (workload: Fields) => {
    const data = { version: 1, protocol: "raft", duration: "10s", workload: { until: "8s", ...workload }, faults };
    return withLongOutage(data, loadFor(bundled["raft"]!, JSON.stringify(data)), 31_000, new Dice(new Stream("1")));
  };
  expect(prolonged({ script: ["1s", "2.5s", "6s"].map((at) => ({ at, client: "c1", write: "k1" })) })).toMatchObject({
    duration: "40s",
    workload: { until: "38s", script: [{ at: "1s" }, { at: "32.5s" }, { at: "36s" }] },
    faults: [{ at: "2s", for: "31s" }, { at: "34s..35s" }],
  });
  const rate = ["1s", "3s", "4s"].map((length) => ({ for: length, rate: "5/s" }));
  expect(prolonged({ rate })?.workload?.["rate"]).toMatchObject([{ for: "1s" }, { for: "33s" }, { for: "4s" }]);
});

test("long faults that end by `faultsEndMs` are allowed", async () => {
  const { protocol, out } = await roster();
  const patient = { ...protocol, swarm: { nodes: [2], plan: () => ({ faultsEndMs: 60_000 }) } };
  const options = { out, runs: 8, walks: false };
  await expect(assertProperty(patient, options)).rejects.toThrow("handlers return");
});

test("no overload is sized to a timeout of 30 s beside heartbeats of 50 ms", () => {
  const cpuWith = (value: string) => {
    const plan = { ...swarmPlan("raft", bundled), overrides: [{ path: "options.electionTimeout", value }] };
    return swarmScenario(plan, { index: 0, seed: 20 }, bundled).generated!.data["cpu"];
  };
  // 200 messages in one timeout.
  expect(cpuWith("150ms..300ms")).toEqual({ perMessage: "1.5ms" });
  expect(cpuWith("15s..30s")).not.toEqual({ perMessage: "150ms" });
});

test("correct Raft with production's timeouts has time to converge", () => {
  const overrides = [
    { path: "options.electionTimeout", value: "15s..30s" },
    { path: "options.heartbeat", value: "5s" },
  ];
  const plan = { ...swarmPlan("raft", bundled), overrides };
  const { kind, checked } = runJob(plan, { index: 0, seed: 1 }, { protocols: bundled });
  expect([kind, checked]).toEqual(["pass", expect.arrayContaining(["converged"])]);
});

// The first eight runs of a hunt have the most long faults.
test.each(Object.keys(bundled))("%s survives long faults", slow, (name) => {
  const plan = { ...swarmPlan(name, bundled), longFaults: "fail" as const };
  const outcomes = Array.from({ length: cases(8) }, (_, index) => {
    const seed = dated(1_001) + index;
    const outcome = runJob(plan, { index, seed, lean: true }, { protocols: bundled });
    expect(outcome.failures, `splitbrain hunt ${name} --seed ${seed - index}`).toEqual([]);
    return outcome;
  });
  const passed = outcomes.filter(({ kind }) => kind === "pass");
  expect(outcomes.filter(({ kind }) => kind !== "pass" && kind !== "unknown")).toEqual([]);
  expect(passed.length).toBeGreaterThanOrEqual(0.75 * outcomes.length);
});

// Their hunts keep timers of several seconds, such as a session timeout. The budget of events allows a long fault in
// only about one of Kafka's early runs in six, so one hunt in four has none. This looks at up to six hunts.
test.each(["kafka", "workflow"])("hunts of %s have long faults, and pass them", slow, (name) => {
  const plan = { ...swarmPlan(name, bundled), longFaults: "fail" as const };
  const hasLongFault = (position: number): boolean => {
    const job = { index: position % 8, seed: dated(1_001) + position, lean: true };
    const { failures, additionalChecks = [] } = runJob(plan, job, { protocols: bundled });
    expect(failures, `seed ${job.seed}`).toEqual([]);
    return additionalChecks.some(({ additional }) => additional === "longFaults");
  };
  expect([...Array(48).keys()].some(hasLongFault)).toBe(true);
});

test("a property finds it by default or with faultLength, and not with longFaults: false", slow, async () => {
  const { protocol, out } = await roster();
  const options = { out, runs: 8, walks: false };
  await expect(assertProperty(protocol, options)).rejects.toThrow("handlers return");
  await expect(assertProperty(protocol, { ...options, faultLength: "31s..40s" })).rejects.toThrow("handlers return");
  const { notTested } = await assertProperty(protocol, { ...options, longFaults: false });
  expect(notTested.join()).toContain("no fault outlasted the timer `evict` (30s)");
});

test.each<Partial<AnyProtocol>>([
  { swarm: { nodes: [2], without: ["longFaults"] } },
  { swarm: { nodes: [2], assumes: { outage: "20s" } } },
  { swarm: { nodes: [2], plan: () => ({ faultsEndMs: 20_000 }) } },
  { options: { grace: { type: "duration", default: ms(30_000), weakens: true } } },
])("no fault outlasts a timer under the declaration %j", async (declared) => {
  const { protocol, out } = await roster();
  const { notTested } = await assertProperty(
    { ...protocol, ...declared },
    { out, runs: 8, longFaults: true, walks: false },
  );
  expect(notTested.join()).toContain("no fault outlasted the timer `evict` (30s)");
});

const waiting: AnyProtocol = {
  name: "waiting",
  model: "register",
  boot: () => ({ isReady: false, writes: 0 }),
  onStart: (_, ctx) => ctx.setTimer("grace", ms(30_000)),
  onTimer: { grace: (state) => void (state.isReady = true) },
  onMessage: {},
  onRequest: {
    write(state, request, ctx) {
      if (!state.isReady) return;
      state.writes += 1;
      ctx.reply(request, { type: "ok" });
    },
  },
};

test("a server that waits 30 s before it serves gets runs in which it does", async () => {
  const invariants = [defineInvariant<{ writes: number }>("no writes", ({ writes }) => writes === 0)];
  const options = { invariants, out: folder(), runs: 2, search: "hunt", walks: false } as const;
  await expect(assertProperty(waiting, options)).rejects.toThrow("“no writes” was violated");
});

test("an untimed walk fires a timer of 30 s", async () => {
  const invariants = [defineInvariant<{ isReady: boolean }>("waits", ({ isReady }) => !isReady)];
  const protocol = { ...waiting, onRequest: {}, swarm: { asynchronous: true } };
  await expect(
    assertProperty(protocol, { invariants, out: folder(), search: "basic", runs: 1, walks: true }),
  ).rejects.toThrow("schedule:");
});

/** A job whose own run served no client, and set a timer of this length. */
function unserved(protocol: AnyProtocol, delayNs: number) {
  const protocols = { waiting: protocol };
  const plan = { ...swarmPlan("waiting", protocols), longFaults: "fail" as const };
  const job = { index: 0, seed: 1 };
  const scenario = swarmScenario(plan, job, protocols);
  const watched = {
    scenario,
    timers: [{ name: "long", delayNs }],
    fired: new Map<string, number>(),
    backgroundEvents: 0,
    hasServed: false,
    startupNs: 0,
  };
  return { plan, job, protocols, watched, guard: undefined };
}

test("a server that is ready after 100 ms does not start slowly, whatever its other timers", () => {
  const protocol: AnyProtocol = {
    ...waiting,
    onStart(_, ctx) {
      ctx.setTimer("grace", ms(100));
      ctx.setTimer("purge", ms(30_000));
    },
    onTimer: { ...waiting.onTimer, purge() {} },
    onRequest: {
      write: ({ isReady }, request, ctx) =>
        ctx.reply(request, isReady ? { type: "ok" } : { type: "fail", error: "starting" }),
    },
  };
  const seed = unserved(protocol, ms(3_600_000));
  expect(slowStartOf(seed, seed.watched)?.scaledToMs).toBeUndefined();
});

test("a pass survives a scaled run that is too slow, and has none under `swarm.without`", () => {
  const own = withoutResult({ index: 0, seed: 1 }, { kind: "pass" });
  const outcomeOf = (protocol: AnyProtocol) => {
    const seed = unserved(protocol, ms(30_000));
    // The probe for a slow start has no faults, and the scaled run has some.
    const guard: Guard = (work, _, scenario) => {
      if (scenario?.world.faults.length) throw new SlowRunError("too slow");
      return work();
    };
    return { ...withEnoughTime({ ...seed, guard }, { ...own, watched: seed.watched }), watched: undefined };
  };
  expect(outcomeOf(waiting).kind).toBe("pass");
  expect(outcomeOf(waiting).checkGaps?.[0]).toMatchObject({ reason: "discarded" });
  expect(outcomeOf({ ...waiting, swarm: { without: ["longFaults"] } })).toEqual(own);
});
