// @module-tag extended
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { beforeEach, expect, test, vi } from "vitest";
import { protocols as bundled } from "../../../protocols/index.ts";
import { prepared } from "../../../sim/app/load/exported.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { asRecorded } from "../../../sim/campaign/jobs/run-job.ts";
import { readData } from "../../../sim/campaign/shrink/data.ts";
import { attempter, shrink, type Attempt } from "../../../sim/campaign/shrink/shrink.ts";
import { swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { hasOwnTiming, keepsRatios } from "../../../sim/campaign/timing/durations.ts";
import { assertProperty, ms, run } from "../../../sim/index.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { isChecksum } from "../../../sim/run/lean.ts";
import { promisesUnder } from "../../../sim/scenario/contract/guarantees.ts";
import { slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folderWith } from "../../cli/hunting.ts";
import { INVARIANT_THAT_HOLDS } from "../../checks.ts";

beforeEach(() => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  return () => warn.mockRestore();
});

/** n1 issues tokens that expire after 15 s. A holder trusts one for 10 s from the time `since`. */
const tokens = (since: "askedAt" | "ctx.now") => `const duration = (ns) => ({ type: "duration", default: ns });
export default {
  name: "tokens",
  ${INVARIANT_THAT_HOLDS}
  options: { poll: duration(25e7), trust: duration(10e9), expiry: duration(15e9) },
  swarm: { nodes: [2], without: ["skew"] },
  boot: () => ({}),
  onStart: (_, ctx) => void (ctx.self === "n2" && ctx.setTimer("poll", ctx.options.poll)),
  onRequest: {},
  onTimer: {
    poll(_, ctx) {
      ctx.send("n1", { type: "Ask", askedAt: ctx.now });
      ctx.setTimer("poll", ctx.options.poll);
    },
  },
  onMessage: {
    Ask: (_, { askedAt }, from, ctx) => ctx.send(from, { type: "Token", askedAt, until: ctx.now + ctx.options.expiry }),
    Token(_, { askedAt, until }, __, ctx) {
      if (${since} + ctx.options.trust > until) throw new Error("it trusts an expired token");
    },
  },
};`;

async function moduleOf(text: string): Promise<{ protocol: AnyProtocol; out: string }> {
  const out = folderWith({ "tokens.mjs": text });
  return { protocol: (await import(pathToFileURL(join(out, "tokens.mjs")).href)).default, out };
}

test("a correct protocol passes a hunt, whose verdict line has one lead with a file that fails", async () => {
  const cwd = folderWith({ "tokens.mjs": tokens("askedAt") });
  const { code, stdout } = await splitbrain(["hunt", "./tokens.mjs", "--runs", "8", "--workers", "1"], { cwd });
  expect([code, stdout.match(/lead\.yaml/g)?.length]).toEqual([0, 1]);
  const [, file] = /^PASS: [^.]*, but [^.]*“handlers return” was violated with other ratios[^(]*\((\S+)\)/.exec(
    stdout.replace(/\s+/g, " "),
  )!;
  expect((await splitbrain(["run", file!, "--no-trace"], { cwd })).code).toBe(1);
});

test("a property prints a lead, and returns it as a warning", async () => {
  const { protocol, out } = await moduleOf(tokens("askedAt"));
  const { warnings } = await assertProperty(protocol, { search: "basic", runs: 8, out });
  expect(warnings).toContainEqual(expect.stringContaining("with other ratios between your durations"));
  const file = readdirSync(out).find((name) => name.endsWith(".lead.yaml"))!;
  expect(console.warn).toHaveBeenCalledWith(expect.stringContaining(file));
});

test("a bug that needs a delay of 5 s fails with the default timing", slow, async () => {
  const { protocol, out } = await moduleOf(tokens("ctx.now"));
  const { message } = await assertProperty(protocol, { search: "basic", runs: 8, seed: 501, out }).catch(
    (error) => error,
  );
  expect(message).toContain("was violated");
  expect(message).not.toContain("default timing");
});

test.each(["askedAt", "ctx.now"] as const)("a journal's leads repeat, for tokens trusted from %s", async (since) => {
  const means = { protocols: { tokens: (await moduleOf(tokens(since))).protocol } };
  const plan = { ...swarmPlan("tokens", means.protocols), longFaults: "fail" as const };
  const outcomes = [0, 1, 6, 7].map((index) => runJob(plan, { index, seed: index + 1, lean: true }, means));
  expect(outcomes.flatMap(({ additionalChecks = [] }) => additionalChecks.map((one) => one.additional))).toContain(
    "realTiming",
  );
  for (const { seed, kind, digest, failures } of outcomes) {
    const again = runJob(plan, { index: 0, seed, lean: isChecksum(digest), ...asRecorded(failures[0]) }, means);
    expect([again.kind, again.digest]).toEqual([kind, digest]);
  }
});

test("durations may all be halved, unless the code has a constant, and a retention period is free", async () => {
  const text = tokens("askedAt");
  const keeps = async (module: string, options: Record<string, string>) =>
    keepsRatios((await moduleOf(module)).protocol, options);
  const halved = { poll: "125ms", trust: "5s", expiry: "7.5s" };
  expect(await keeps(text, halved)).toBe(true);
  expect(await keeps(text.replace("ctx.options.poll);", "3e8);"), halved)).toBe(false);
  expect(await keeps(text, { expiry: "1s" })).toBe(false);
  const marked = text.replace("duration(15e9)", "{ ...duration(15e9), retention: true }");
  expect(await keeps(marked, { expiry: "1s" })).toBe(true);
});

test("no bundled protocol has leads", () => {
  expect(Object.keys(bundled).filter((name) => hasOwnTiming(prepared(bundled[name]!)))).toEqual([]);
});

test("a variant's slower defaults extend an inherited deadline as options do, and not its own", () => {
  const raft: AnyProtocol = bundled["raft"]!;
  const electionTimeout = [ms(5_000), ms(10_000)];
  const longer = { type: "durationRange", default: electionTimeout };
  const variant = { ...raft, options: { ...raft.options, electionTimeout: longer } } as AnyProtocol;
  expect(promisesUnder(variant, {})).toEqual(promisesUnder(raft, { electionTimeout }));
  expect(promisesUnder(variant, {})).not.toEqual(promisesUnder(raft, {}));
  const progress = { within: "25s" };
  expect(promisesUnder({ ...variant, promises: { progress } }, {})["progress"]).toEqual(progress);
});

/** Each node announces a written value for so many rounds. */
const announcer = (periodMs: number, rounds: number, deadline = 5): AnyProtocol => ({
  name: "announcer",
  model: "register",
  promises: { converged: { within: `${deadline * periodMs}ms` } },
  swarm: { nodes: [3] },
  boot: () => ({ seen: {}, left: {} }),
  durable: ["seen", "left"],
  replicated: ({ seen }) => seen,
  onStart: (_, ctx) => ctx.setTimer("round", ms(periodMs)),
  onTimer: {
    round(state, ctx) {
      ctx.setTimer("round", ms(periodMs));
      const values = Object.keys(state.left).filter((value) => state.left[value] > 0);
      for (const value of values) state.left[value] -= 1;
      if (values.length > 0) for (const peer of ctx.peers) ctx.send(peer, { type: "Values", values });
    },
  },
  onMessage: {
    Values(state, { values }, _, ctx) {
      for (const value of values) state.seen[value] = true;
      ctx.persist();
    },
  },
  onRequest: {
    write(state, request, ctx) {
      state.seen[String(request.value)] = true;
      state.left[String(request.value)] = rounds;
      ctx.persist();
      ctx.reply(request, { type: "ok" });
    },
  },
});

test.each([30_000, 3_600_000])("a period of %i ms is waited for, and outlasted", slow, (periodMs) => {
  expect(run({ version: 2, protocol: announcer(periodMs, 1e9) })).toMatchObject({ verdict: "pass" });
  const fails = (rounds: number): boolean => {
    const protocols = { announcer: announcer(periodMs, rounds) };
    const plan = { ...swarmPlan("announcer", protocols), longFaults: "fail" as const };
    const jobs = Array.from({ length: 12 }, (_, index) => ({ index, seed: 501 + index, lean: true }));
    return jobs.some((job) => runJob(plan, job, { protocols }).kind === "fail");
  };
  expect([fails(2), fails(1e9)]).toEqual([true, false]);
});

test("a divergence is shrunk with a short tail, and keeps its deadline", async () => {
  const protocols = { announcer: announcer(100, 3, 8_000) };
  const faults = [{ at: "0s", for: "2s", isolate: "n2" }, ...[3, 4].map((at) => ({ at: `${at}s`, restart: "n3" }))];
  const workload = { until: "1s", script: [{ at: "100ms", client: "c1", write: "k", value: 1, to: "n1" }] };
  const checks = { converged: { within: "800s" } };
  const text = JSON.stringify({
    version: 1,
    protocol: "announcer",
    duration: "810s",
    workload,
    faults,
    expect: checks,
  });
  const plain = attempter({ text, file: "-", overrides: [], mostEvents: 1e6 }, { protocols });
  let wholeRuns = 0;
  const attempt: Attempt = async (...given) => {
    const outcome = await plain(...given);
    if (outcome.virtualNs >= 800e9) wholeRuns += 1;
    return outcome;
  };
  const target = (await plain(text)).failures[0]!;
  const shrunk = await shrink(text, { attempt, protocols, target, mostAttempts: 200, stopsWhenSmall: true });
  expect([shrunk.faults, shrunk.outcome.kind, readData(shrunk.text)["expect"]]).toEqual([1, "fail", checks]);
  // The run as it was found, the confirmation, and the written text.
  expect(wholeRuns).toBe(3);
});
