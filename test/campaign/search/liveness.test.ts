import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { scenarios } from "../../../sim/campaign/arbitraries/scenarios.ts";
import { reportOf } from "../../../sim/campaign/hunt/tally.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { scenarioOf } from "../../../sim/campaign/jobs/scenario.ts";
import { swarmProblem } from "../../../sim/campaign/swarm/declaration.ts";
import { featuresOf } from "../../../sim/scenario/contract/features.ts";
import { livenessRunOf } from "../../../sim/campaign/swarm/liveness/runs.ts";
import { swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { untestedBy, usageOf } from "../../../sim/campaign/swarm/untested.ts";
import { run } from "../../../sim/index.ts";
import { ms, withMajority, withMutant } from "../../../sim/protocol.ts";
import { slow } from "../../cases.ts";

const tolerant = Object.keys(protocols).filter((name) => protocols[name]!.swarm?.tolerates !== undefined);

/** Replies at once, unless `needsFirst` is set and the first node has fallen silent. */
function echo(needsFirst: boolean, swarm: object, fields = {}): any {
  const reply = (state: any, request: any, ctx: any) => {
    if (!needsFirst || ctx.self === ctx.nodes[0] || state.silence < 5) ctx.reply(request, { type: "ok", value: null });
  };
  const tick = (state: any, ctx: any) => {
    state.silence += 1;
    if (ctx.self === ctx.nodes[0]) for (const peer of ctx.peers) ctx.send(peer, { type: "Beat" });
    ctx.setTimer("tick", ms(100));
  };
  return {
    name: "echo",
    boot: () => ({ silence: 0 }),
    onStart: tick,
    onTimer: { tick },
    onMessage: { Beat: (state: any) => void (state.silence = 0) },
    onRequest: { read: reply },
    promises: { progress: { within: "2s" } },
    swarm: { nodes: [3], without: ["overload"], ...swarm },
    ...fields,
  };
}

const oneDown = { staysLive: withMajority };

/** Runs only the seeds that test the liveness of a protocol with the declaration. */
function firstFailure(protocol: any, seeds: number, condition?: string): string | undefined {
  const registry = { [protocol.name]: protocol };
  const plan = swarmPlan(protocol.name, registry);
  for (let seed = 1; seed <= seeds; seed += 1) {
    const planned = livenessRunOf({ protocol: protocols["raft"], stated: {} } as never, seed);
    if (planned === undefined || planned.condition !== (condition ?? planned.condition)) continue;
    const { kind, message, failures } = runJob(plan, { index: seed - 1, seed, lean: true }, { protocols: registry });
    if (kind === "fail" || kind === "error") return failures[0]?.name ?? message;
  }
  return undefined;
}

it("a hunt finds a single point of failure, if the protocol claims to tolerate it", () => {
  const found = [echo(true, {}, oneDown), echo(false, {}, oneDown), echo(true, {})].map((one) => firstFailure(one, 45));
  expect(found).toEqual(["progress", undefined, undefined]);
});

it("a claim is tested with clients that never retry, too", () => {
  const found = [true, false].map((needsFirst) =>
    firstFailure(echo(needsFirst, { without: ["retries"] }, oneDown), 45),
  );
  expect(found).toEqual(["progress", undefined]);
});

it("the report suggests the declaration", () => {
  const protocol = echo(false, {});
  const plan = swarmPlan("echo", { echo: protocol });
  const ledger = [{ dimension: "checks", name: "progress", status: "checked", reason: "", runs: 1 }] as const;
  const rows = untestedBy({ plan, protocol, isOwnProtocol: true }, { ...reportOf([]), ledger, runs: 3 });
  expect(rows.at(-1)?.reason).toContain("declare `staysLive`");
});

it("the report counts the runs whose options were changed for slow links", () => {
  const plan = swarmPlan("raft", protocols);
  const covered: Record<string, number> = {};
  const used = { maxEntries: 0, preVote: 0 };
  for (let seed = 1; seed <= 300; seed += 1) {
    if (livenessRunOf({ protocol: protocols["raft"], stated: {} } as never, seed)?.condition !== "bandwidth") continue;
    const scenario = scenarioOf(plan, { index: seed, seed }, protocols);
    used[scenario.source.includes("preVote") ? "preVote" : "maxEntries"] += 1;
    for (const line of usageOf(scenario)) covered[line] = (covered[line] ?? 0) + 1;
  }
  const subject = { plan, protocol: protocols["raft"]!, isOwnProtocol: false };
  expect(untestedBy(subject, { ...reportOf([]), covered, runs: 300 }).at(-1)).toMatchObject({
    dimension: "exemptions",
    items: [`maxEntries=8 in ${used.maxEntries} runs`, `preVote=true in ${used.preVote} runs`],
  });
});

// 64 entries of 1 KiB take over 500 ms at 1 Mbit/s, and the election timeout is at most 300 ms.
it.each([
  [{}, "fail"],
  [{ maxEntries: 8 }, "pass"],
  [{ preVote: true }, "pass"],
])("a Raft follower's catch-up over a slow link with the options %j: %s", (options, verdict) => {
  const scenario = `
version: 1
protocol: raft
nodes: 3
options: ${JSON.stringify(options)}
duration: 9s
network: { bandwidth: 1Mbps }
workload: { rate: 30/s, operations: { write: 1 }, values: { size: 1KiB }, until: 4s }
faults: [{ at: 0s, for: 4s, crash: n3 }]
expect: { converged: { within: 4s } }`;
  expect(run(scenario).verdict).toBe(verdict);
});

it("wrong declarations are errors", () => {
  expect(swarmProblem(echo(false, { tolerates: 1 }))).toContain("must be a function");
  expect(swarmProblem(echo(false, { tolerates: () => ({ down: 1 }) }))).toContain("write staysLive");
  for (const wrong of [1, { unreachable: 0.5 }, { unreachble: 1 }, undefined]) {
    expect(swarmProblem(echo(false, { tolerates: () => wrong }))).toContain("`swarm.tolerates` returned");
  }
});

it("scenarios() leaves nodes down only on request", () => {
  const outages = (options: object): boolean[] =>
    fc
      .sample(scenarios(echo(false, {}, oneDown), options), { seed: 1, numRuns: 12 })
      .map((one) => featuresOf(one as never).has("permanentOutage"));
  expect(outages({})).not.toContain(true);
  expect(outages({ tolerated: true })).not.toContain(false);
  expect(() => scenarios(echo(false, {}), { tolerated: true })).toThrow("needs a `staysLive`");
  expect(() => outages({ tolerated: true, duration: "5s" })).toThrow("cannot be used");
});

it("the five consensus protocols declare what they tolerate", () => {
  expect(tolerant.toSorted()).toEqual(["epaxos", "hotstuff", "multi-paxos", "raft", "viewstamped"]);
});

describe.each(tolerant)("%s", (protocol) => {
  it("guarantees progress with one of four nodes down, but not with two", slow, () => {
    const checks = (crash: string[]): boolean => {
      const { notAsked = [] } = run({ protocol, nodes: 4, workload: { rate: "8/s" }, faults: [{ at: "1s", crash }] });
      return !notAsked.some(({ name, kind }) => name === "progress" && kind === "tolerance");
    };
    expect([checks(["n1"]), checks(["n1", "n2"])]).toEqual([true, false]);
  });

  it("has clients that rotate in every run that leaves nodes down, unless they choose the nodes themselves", () => {
    const plan = swarmPlan(protocol, protocols);
    const degraded = Array.from({ length: 40 }, (_, at) => at + 1).filter(
      (seed) => livenessRunOf({ protocol: protocols[protocol], stated: {} } as never, seed)?.isDegraded,
    );
    const rotates = degraded.map(
      (seed) => scenarioOf(plan, { index: seed, seed }, protocols).world.workload.retry.rotate,
    );
    expect(new Set(rotates)).toEqual(new Set([protocol === "hotstuff" ? undefined : true]));
  });

  it("recovers from a burst at three times its measured capacity", { ...slow, timeout: 600_000 }, () => {
    const simulate = (duration: string, load: object) => {
      const workload = { keys: { count: 1000 }, operations: { write: 1 }, from: "1s", ...load };
      return run({
        version: 1,
        protocol,
        nodes: 5,
        cpu: { perMessage: "1ms" },
        duration,
        workload,
        expect: {},
      } as never);
    };
    const capacity = simulate("2s", { clients: 32, think: "0s" }).metrics["operations.ok"]!;
    const stage = (length: string, share: number) => ({ for: length, rate: `${Math.round(share * capacity)}/s` });
    const { history } = simulate("14s", { rate: [stage("1s", 3), stage("12s", 0.3)] });
    const late = (type: string): number => history.filter((one) => one.type === type && one.time! >= 12e9).length;
    expect(late("ok") / late("invoke")).toBeGreaterThan(0.9);
  });
});

it.each([
  ["hotstuff", "every-retry-forwarded", "overload"],
  ["hotstuff", "joined-timeout-not-repeated", "plain"],
  ["viewstamped", "retry-prepared-again", "overload"],
  ["viewstamped", "whole-log-repeated", "bandwidth"],
  ["epaxos", "only-coordinator-recovers", "plain"],
])("a hunt finds %s/%s", { ...slow, timeout: 600_000 }, (name, mutant, condition) => {
  expect(firstFailure(withMutant(protocols[name]!, mutant), 1_000, condition)).toMatch(/^(progress|converged)$/);
});
