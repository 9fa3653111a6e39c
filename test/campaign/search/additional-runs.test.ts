import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { Tally } from "../../../sim/campaign/hunt/tally.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { scenarioOf } from "../../../sim/campaign/jobs/scenario.ts";
import { swarmProblem } from "../../../sim/campaign/swarm/declaration.ts";
import { swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { defineProtocol, seconds, type AnyProtocol, type Swarm } from "../../../sim/protocol.ts";
import { brokenLinksClaim, withBrokenLinks } from "../../../sim/protocol/variants/claims.ts";
import { loadFor } from "../../../sim/scenario/load.ts";
import { run } from "../../runs.ts";

const raft = protocols["raft"]!;
const cut = (from: unknown, to: unknown, at = "1s") => ({ at, block: { from, to } });
const options = { preVote: true, checkQuorum: true };
/** n4 has no link that works in both directions, and uses one whichever node leads. */
const hub = [{ at: "1s", crash: "n5" }, cut("n4", ["n1", "n3"]), cut("n2", "n4")];

/** Whether `progress` is held against the protocol when it serves requests only after the run, in a healed copy. */
function needsProgress(protocol: AnyProtocol, data: object): boolean {
  const late = (f: string) => (state: unknown, request: any, ctx: any) =>
    ctx.now > seconds(8) ? protocol.onRequest[f]!(state, request, ctx) : undefined;
  const mute = { ...protocol, onRequest: { read: late("read"), write: late("write") } };
  // The claim is not inherited, so it is made again for the mute form.
  const claim = brokenLinksClaim(protocol);
  const tested = claim === undefined ? mute : withBrokenLinks(mute, claim);
  const workload = { rate: "20/s", from: "1500ms", operations: ["read", "write"] };
  const text = JSON.stringify({ protocol: "raft", nodes: 5, duration: "8s", options, workload, ...data });
  return run(loadFor(tested, text)).result.expectations.some(({ name }) => name === "progress");
}

test("Raft guarantees progress with broken links only while three of five nodes are fully connected", () => {
  expect(needsProgress(raft, { faults: hub })).toBe(true);
  expect(needsProgress(raft, { faults: [...hub, cut("n1", "all"), cut("n2", "all")] })).toBe(false);
  expect(needsProgress(raft, { faults: [cut("all", "all")] })).toBe(false);
});

test("it needs both options, and a variant must declare it again", () => {
  expect(needsProgress(raft, { faults: hub, options: { preVote: true } })).toBe(false);
  const variant = { ...raft, rules: { ...raft.rules } };
  expect(needsProgress(variant, { faults: hub })).toBe(false);
  const swarm = { ...raft.swarm, toleratesBrokenLinks: () => true };
  expect(needsProgress({ ...variant, swarm }, { faults: hub })).toBe(true);
});

/** Every node answers by itself, until it has answered `capacity` requests. */
const echo = (capacity: number, swarm: Swarm = {}) =>
  defineProtocol({
    name: "echo",
    model: "echo",
    promises: { progress: { within: "2s" } },
    boot: () => ({ answered: 0 }),
    onMessage: {},
    onRequest: {
      echo(state, request, ctx) {
        if (++state.answered <= capacity) ctx.reply(request, { type: "ok", value: request.value });
      },
    },
    staysLive: ({ available }) => available.length >= 2,
    swarm: { nodes: [3], tolerates: () => ({}), ...swarm },
  });

function hunted(protocol: AnyProtocol, seed: number) {
  const registry = { echo: protocol };
  const plan = swarmPlan("echo", registry);
  const job = { index: seed - 1, seed, lean: true };
  const outcome = runJob(plan, job, { protocols: registry });
  return { outcome, job, source: scenarioOf(plan, job, registry).source };
}

test("a declaration adds a run to a seed, and leaves the seed's own scenario as it was", () => {
  const plain = hunted(echo(Infinity), 2);
  const declared = hunted(echo(Infinity, { toleratesBrokenLinks: () => true }), 2);
  expect(declared.source).toBe(plain.source);
  const added = declared.outcome.covered.filter((one) => !plain.outcome.covered.includes(one));
  expect([declared.outcome.kind, declared.outcome.digest, added]).toEqual([
    "pass",
    plain.outcome.digest,
    ["additional brokenLinks"],
  ]);
});

test("a sustained load finds a late stall, and the failure leads back to that run", () => {
  expect(hunted(echo(100, { without: ["sustainedLoad"] }), 12).outcome.kind).toBe("pass");
  const { outcome, job } = hunted(echo(100), 12);
  const tally = new Tally();
  tally.add(outcome, job);
  expect(tally.report().failures).toMatchObject([{ name: "progress", job: { seed: 12, additional: "sustainedLoad" } }]);
});

test("broken links need a number of faulty nodes", () => {
  const protocol = { name: "echo", swarm: { toleratesBrokenLinks: () => true } } as never;
  expect(swarmProblem(protocol)).toContain("needs `staysLive`");
});
