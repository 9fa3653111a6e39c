/** Shrinking turns the pins of lost messages into faults, within what the protocol declares. */
import { expect, test } from "vitest";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { faultsOf, pinsOf, readData } from "../../../sim/campaign/shrink/data.ts";
import { attempter, shrink } from "../../../sim/campaign/shrink/shrink.ts";
import { defineInvariant, ms } from "../../../sim/index.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { planOf } from "../shrink-support.ts";

/** n2 takes over after it has missed `misses` beats in a row, although n1 still leads. */
const standby = (misses: number, without: string[]): AnyProtocol => ({
  name: "standby",
  swarm: { nodes: [2, 2], without },
  boot: (ctx) => ({ isLeader: ctx.self === "n1" }),
  onStart: (_, ctx) => ctx.setTimer(ctx.self === "n1" ? "beat" : "takeover", ms(ctx.self === "n1" ? 100 : 10_000)),
  onTimer: {
    beat: (_, ctx) => void (ctx.send("n2", { type: "Beat" }), ctx.setTimer("beat", ms(100))),
    takeover: (state) => void (state.isLeader = true),
  },
  onMessage: { Beat: (_, __, ___, ctx) => ctx.setTimer("takeover", ms(100 * misses + 50)) },
  onRequest: {},
  invariants: [defineInvariant("one leader", (_, { all }) => all.filter((node) => node.isLeader).length < 2)],
});

async function shrunkWith(misses: number, without: string[] = []) {
  const timing = Array.from({ length: misses }, (_, at) => ({
    ...{ at: `${150 + 100 * at}ms`, for: "99ms" },
    ...{ node: "n1", message: "Beat", to: "n2", lost: true },
  }));
  const rest = { nodes: 2, duration: "2s", workload: { clients: 0 }, expect: { invariants: true } };
  const text = JSON.stringify({ version: 1, protocol: "standby", timing, ...rest });
  const means = { protocols: { standby: standby(misses, without) } };
  const target = runJob(planOf(text), { index: 0, seed: 1 }, means).failures[0]!;
  const result = await shrink(text, { ...means, attempt: attempter(planOf(""), means), target, mostAttempts: 400 });
  const data = readData(result.text);
  return { faults: faultsOf(data).map((fault) => Object.keys(fault).at(-1)), pins: pinsOf(data).length };
}

test("six lost beats become one outage", async () => {
  expect(await shrunkWith(6)).toEqual({ faults: ["isolate"], pins: 0 });
});

test("a fault that the protocol excludes is not used, and the windows are merged instead", async () => {
  expect(await shrunkWith(6, ["isolate"])).toEqual({ faults: ["block"], pins: 0 });
  expect(await shrunkWith(6, ["isolate", "block"])).toEqual({ faults: [], pins: 1 });
});

test("one lost message stays a pin", async () => {
  expect(await shrunkWith(1)).toEqual({ faults: [], pins: 1 });
});
