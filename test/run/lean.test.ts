import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import type { CampaignPlan, Outcome } from "../../sim/campaign/jobs/job.ts";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import type { Registry } from "../../sim/scenario/load.ts";
import { swarmPlan } from "../../sim/campaign/swarm/plan.ts";
import { defineProtocol, ms } from "../../sim/protocol.ts";
import { isChecksum } from "../../sim/run/lean.ts";
import { isNightly, sampled, slow } from "../cases.ts";

const outcomeOf = (plan: CampaignPlan, seed: number, lean: boolean, registry: Registry = protocols): Outcome =>
  runJob(plan, { index: 0, seed, lean }, { protocols: registry });

const planOf = (text: string, mutant?: string): CampaignPlan => ({
  text: `version: 1\n${text}`,
  file: "-",
  overrides: [],
  mostEvents: 1_000_000,
  mutant,
});

/** Seed 1 is never lean. */
function expectSame(plan: CampaignPlan, seeds: number): Outcome[] {
  return Array.from({ length: seeds }, (_, at) => {
    const [lean, full] = [outcomeOf(plan, at + 2, true), outcomeOf(plan, at + 2, false)];
    expect(full.kind, full.message).not.toBe("error");
    expect(lean).toEqual(full.kind === "fail" ? full : { ...full, digest: lean.digest });
    return lean;
  });
}

describe("a lean job", () => {
  it.each(isNightly ? Object.keys(protocols) : ["raft", "quorum-store"])(
    "has a full job's outcome in %s",
    slow,
    (name) => {
      const plan = swarmPlan(name, protocols);
      expectSame(plan, 2);
      for (const mutant of Object.keys(protocols[name]?.mutants ?? {}).slice(0, sampled(1, 2)))
        expectSame({ ...plan, mutant }, 1);
    },
  );

  it.each([
    ["pass", "protocol: raft\nduration: 1s\nexpect: { linearizable: true }"],
    ["fail", "protocol: raft\nduration: 1s\nexpect: { linearizable: false }"],
    ["unknown", "protocol: raft\nduration: 1s\nfaults: [{ at: 0s, crash: all }]\nexpect: { linearizable: true }"],
  ])("reports %s where a full job does", (kind, text) => {
    const [outcome] = expectSame(planOf(text), 1) as [Outcome];
    expect([outcome.kind, isChecksum(outcome.digest)]).toEqual([kind, kind !== "fail"]);
  });

  it("measures what an expectation reads", () => {
    const outcomes = expectSame(planOf('protocol: raft\nduration: 1s\nexpect: { bytes.sent: "< 1" }'), 1);
    expect(outcomes.map(({ kind }) => kind)).toEqual(["fail"]);
  });

  it("has a checksum that repeats, and that differs between seeds", () => {
    const [first, again, other] = [2, 2, 3].map((seed) =>
      outcomeOf(planOf("protocol: raft\nduration: 1s"), seed, true),
    );
    expect(again?.digest).toBe(first?.digest);
    expect(other?.digest).not.toBe(first?.digest);
  });
});

describe("a handler that modifies a message after sending it", () => {
  const careless = defineProtocol<object, { type: "Note"; count: number }, "send">({
    name: "careless",
    boot: () => ({}),
    onStart: (_, ctx) => ctx.setTimer("send", ms(1)),
    onMessage: { Note: () => undefined },
    onRequest: {},
    onTimer: {
      send(_, ctx) {
        const note = { type: "Note" as const, count: 1 };
        ctx.send(ctx.self, note);
        note.count += 1;
      },
    },
  });
  const plan = planOf("protocol: careless\nduration: 1s\nworkload: { clients: 0 }");
  const isCaught = (one: CampaignPlan, seed: number): boolean =>
    outcomeOf(one, seed, true, { careless }).failures.some(({ name }) => name === "handlers return");

  it("is caught in every run of a user's module", () => {
    const module = { name: "careless", path: "", file: "", text: "", map: "" };
    expect([1, 2, 3].map((seed) => isCaught({ ...plan, module }, seed))).toEqual([true, true, true]);
  });

  it("is caught in one run in 32 of a bundled protocol", () => {
    expect(Array.from({ length: 64 }, (_, seed) => seed).filter((seed) => isCaught(plan, seed))).toEqual([1, 33]);
  });
});
