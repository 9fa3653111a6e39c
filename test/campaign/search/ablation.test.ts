/** Aimed walks replace most special searches. Each one that remains has a bug here that a hunt misses without it. */
import { expect, onTestFinished, test, vi } from "vitest";
import type { CampaignPlan } from "../../../sim/campaign/jobs/job.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { RANGES } from "../../../sim/campaign/search/ranges/table.ts";
import { swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { ms, seconds } from "../../../sim/index.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { slow } from "../../cases.ts";

/** A peer that is silent for 30 s is forgotten, and its next heartbeat then throws. So does a second copy of one. */
const roster = (bug: "eviction" | "duplicate"): AnyProtocol => ({
  name: "custom",
  model: "register",
  boot: ({ peers }) => ({ sent: 0, members: Object.fromEntries(peers.map((peer: string) => [peer, { last: 0 }])) }),
  durable: ["sent"],
  onStart: (_, ctx) => ctx.setTimer("beat", ms(200)),
  onRequest: { write: (_, request, ctx) => ctx.reply(request, { type: "ok" }) },
  onTimer: {
    beat(state, ctx) {
      state.sent += 1;
      ctx.persist();
      for (const peer of ctx.peers) ctx.send(peer, { type: "Beat", number: state.sent });
      ctx.setTimer("beat", ms(200));
    },
    evict: (state, _, peer) => void delete state.members[peer],
  },
  onMessage: {
    Beat(state, { number }, from, ctx) {
      const { last } = state.members[from];
      if (bug === "duplicate" && last === number) throw new Error("a duplicate");
      state.members[from] = { last: number };
      if (bug === "eviction") ctx.setTimer("evict", seconds(30), from);
    },
  },
});

/** It serves only after 30 s, and its buffer overflows at the 256th write. */
const slowServer: AnyProtocol = {
  name: "custom",
  model: "register",
  boot: () => ({ isReady: false, writes: 0 }),
  onStart: (_, ctx) => ctx.setTimer("grace", seconds(30)),
  onTimer: { grace: (state) => void (state.isReady = true) },
  onMessage: {},
  onRequest: {
    write(state, request, ctx) {
      if (!state.isReady) return;
      state.writes += 1;
      if (state.writes === 256) throw new Error("an overflow");
      ctx.reply(request, { type: "ok" });
    },
  },
};

const SCRIPT = "workload: { script: [{ at: 1s, client: c1, write: k1, value: 1 }] }";
/** Aimed walks cannot go on from a script beside a fault without a fixed time. */
const FAULTS = "faults: [{ random: {} }, { at: 1ms..2ms, for: 1ms, slow: { nodes: n1, by: 1ms } }]";
const scenario = (rest: string): Partial<CampaignPlan> => ({
  swarm: undefined,
  walks: undefined,
  text: `version: 2\nprotocol: custom\nnodes: 2\nduration: 3s\n${FAULTS}\n${rest}`,
});

function finds(protocol: AnyProtocol, change: Partial<CampaignPlan>, firstSeed: number, runs: number): boolean {
  const protocols = { custom: protocol };
  const searches = { walks: { isAsynchronous: false }, longFaults: "fail", basicFaults: true } as const;
  const plan = { ...swarmPlan("custom", protocols), ...searches, ...change };
  const failsAt = (index: number): boolean =>
    runJob(plan, { index, seed: firstSeed + index, lean: true }, { protocols }).kind === "fail";
  return [...Array(runs).keys()].some(failsAt);
}

function without(name: string, hunt: () => boolean): boolean {
  const applies = vi
    .spyOn(
      RANGES.findLast((range) => range.name === name)!,
      "applies",
    )
    .mockReturnValue(false);
  onTestFinished(() => applies.mockRestore());
  const isFound = hunt();
  applies.mockRestore();
  return isFound;
}

test("only `longFaults` finds an eviction after 30 s in a scenario with a script", slow, () => {
  const hunt = () => finds(roster("eviction"), scenario(SCRIPT), 1, 20);
  expect([hunt(), without("longFaults", hunt)]).toEqual([true, false]);
});

test("only a slow start finds an overflow in a server that starts after 30 s", slow, () => {
  expect([finds(slowServer, {}, 1, 20), finds(slowServer, { longFaults: undefined }, 1, 20)]).toEqual([true, false]);
});

test("from some first seeds, only `basicFaults` finds a duplicate in ten runs of a scenario", slow, () => {
  const isFoundOnlyByIt = (firstSeed: number): boolean => {
    const hunt = () => finds(roster("duplicate"), scenario(SCRIPT), firstSeed, 10);
    return hunt() && !without("basicFaults", hunt);
  };
  const firstSeeds = Array.from({ length: 40 }, (_, position) => 1 + 10 * position);
  expect(firstSeeds.some(isFoundOnlyByIt)).toBe(true);
});
