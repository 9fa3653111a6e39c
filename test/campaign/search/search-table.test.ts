import { expect, onTestFinished, test, vi } from "vitest";
import { protocols as bundled } from "../../../protocols/index.ts";
import type { CampaignPlan } from "../../../sim/campaign/jobs/job.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { jobsOf, WHOLE } from "../../../sim/campaign/journal/shard.ts";
import { attemptsIn } from "../../../sim/campaign/search/fold.ts";
import { asRecorded } from "../../../sim/campaign/jobs/run-job.ts";
import { plainSlice } from "../../../sim/campaign/search/budget/walks.ts";
import { turnOfRange } from "../../../sim/campaign/search/budget/ranges.ts";
import { swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { assertProperty, ms } from "../../../sim/index.ts";
import type { AnyProtocol, Swarm } from "../../../sim/protocol.ts";
import { isChecksum } from "../../../sim/run/lean.ts";
import { dated, slow } from "../../cases.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { folderWith } from "../../cli/hunting.ts";
import { HOLDS } from "../../checks.ts";

const FIRST_SEEDS = [1, 501, 7_346];
const BASIC = ["flaky", "duplicate", "crash", "partition"];

/** Each node numbers its beats durably. With `isFragile`, a second copy of one throws. */
const beats = (swarm: Swarm = {}, isFragile = false): AnyProtocol => ({
  name: "beats",
  invariants: [HOLDS],
  boot: () => ({ sent: 0, last: {} }),
  durable: ["sent"],
  onStart: (_, ctx) => ctx.setTimer("beat", ms(300)),
  onRequest: {},
  onTimer: {
    beat(state, ctx) {
      state.sent += 1;
      ctx.persist();
      for (const peer of ctx.peers) ctx.send(peer, { type: "Beat", number: state.sent });
      ctx.setTimer("beat", ms(300));
    },
  },
  onMessage: {
    Beat(state, { number }, from) {
      if (isFragile && state.last[from] === number) throw new Error("a duplicate");
      state.last[from] = number;
    },
  },
  swarm,
});

function huntOf(protocol: AnyProtocol, change: Partial<CampaignPlan>) {
  const means = { protocols: { [protocol.name]: protocol } };
  const plan = { ...swarmPlan(protocol.name, means.protocols), ...change };
  const from = (firstSeed: number, runs: number, shard = WHOLE) =>
    [...Array(runs).keys()].map(jobsOf(shard, firstSeed)).map((job) => runJob(plan, { ...job, lean: true }, means));
  return { from, plan, means };
}

test.each([2, 3, 4, 8])("each of %i shards walks within its first three runs", (of) => {
  for (let number = 1; number <= of; number += 1)
    expect([0, 1, 2].map(jobsOf({ number, of }, 501)).some((job) => plainSlice(job, 0, false))).toBe(true);
});

test("the first 64 runs take each of 32 slices once", () => {
  const upTo = (length: number) => Array.from({ length }, (_, at) => at + 1);
  expect(upTo(64).flatMap((seed) => plainSlice({ index: seed - 1, seed }, 0, false)?.number ?? [])).toEqual(upTo(32));
});

test("the same searches are due from any first seed, and a shard has the whole hunt's outcomes", () => {
  const { from } = huntOf(beats(), { walks: { isAsynchronous: false } });
  const both = ["focused", "walks"];
  for (const seed of FIRST_SEEDS) expect(from(seed, 5).map(attemptsIn)).toEqual([[], both, [], both, ["walks"]]);
  expect(from(501, 1, { number: 5, of: 5 })).toEqual([{ ...from(501, 5)[4], index: 0 }]);
});

const lacking = (outcomes: { covered: readonly string[]; faults: object }[]): string[] =>
  BASIC.filter((kind) => !outcomes.some(({ covered, faults }) => kind in faults || covered.includes(`uses ${kind}`)));

const written = (random: string) => ({
  swarm: undefined,
  text: `version: 1\nprotocol: beats\nduration: 3s\nfaults: [{ random: ${random} }]`,
});

test.each([
  ["a protocol", {}],
  ["a scenario", written("{}")],
])("ten runs of %s have every basic fault, also where their own scenarios lack one", slow, (_, change) => {
  const plain = huntOf(beats(), change);
  const seed = Array.from({ length: 40 }, (__, at) => 1 + 10 * at).find((one) => lacking(plain.from(one, 10))[0]);
  expect(seed).toBeDefined();
  const outcomes = huntOf(beats(), { ...change, basicFaults: true }).from(seed!, 10);
  expect(lacking(outcomes)).toEqual([]);
  expect(outcomes.map(({ digest }) => digest)).toEqual(plain.from(seed!, 10).map(({ digest }) => digest));
});

test.each<[Swarm, Partial<CampaignPlan>]>([
  [{ without: ["duplicate"] }, {}],
  [{ plan: () => ({ without: ["duplicate"] }) }, {}],
  [{}, written("{ kinds: [crash, flaky, partition] }")],
])("no run duplicates a message under the limits %j and %j", (swarm, change) => {
  const outcomes = huntOf(beats(swarm, true), { ...change, basicFaults: true }).from(501, 10);
  expect(outcomes.flatMap(({ failures }) => failures)).toEqual([]);
  expect(lacking(outcomes)).toEqual(["duplicate"]);
});

test("the failure of a basic fault's run repeats from its text", () => {
  const { from, plan, means } = huntOf(beats({}, true), { basicFaults: true });
  const tenth = (firstSeed: number) => from(firstSeed, 1, { number: 10, of: 10 })[0]!;
  const first = Array.from({ length: 200 }, (_, at) => 1 + 5 * at).find((one) => tenth(one).failures[0]?.walked);
  const { seed, digest, failures } = tenth(first!);
  const again = runJob(plan, { index: 0, seed, lean: isChecksum(digest), ...asRecorded(failures[0]) }, means);
  expect([again.digest, again.failures[0]?.name]).toEqual([digest, "handlers return"]);
});

test("a property prints the faults that it never tried, and keeps them out of its warnings", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const options = { runs: 1, nodes: 3, mostFaults: 1, faults: ["crash", "partition"] };
  expect((await assertProperty(beats(), options)).warnings).toEqual([]);
  expect(warn).toHaveBeenCalledWith(
    expect.stringMatching(/Not tested in 1 run: .*faults \((crashes|partitions),.* clock skew/),
  );
});

test("a hunt counts its further work, and names the searches that it was too short for", slow, async () => {
  const hunted = async (runs: string) => {
    const args = ["hunt", "raft", "--seed", "1001", "--runs", runs, "--workers", "1"];
    return (await splitbrain(args, { cwd: folderWith({}) })).stdout.replace(/\s+/g, " ");
  };
  expect(await hunted("1")).toMatch(/Not tested:.* a sustained load; focused runs; aimed walks; walks;/);
  const longer = await hunted("8");
  expect(longer).toMatch(/Took (\d+) walks and (\d+) additional runs?\..* walks=\1 additional-runs=\2/);
  expect(longer).not.toContain("; walks;");
});

test.each([1_000, 2_000, 7_000, 48_000])("a range whose runs take %i steps gets 1,000 for each job", (steps) => {
  const turns = [...Array(672).keys()].flatMap((index) => turnOfRange({ steps }, { index, seed: 1 }) ?? []);
  expect(turns).toEqual(Array.from({ length: 672_000 / steps }, (_, at) => at + 1));
});

test("--no-walks takes none, also for a protocol that depends on time", () => {
  const leased = beats({ assumes: { clockError: "100ms" } });
  const walksOf = (change: Partial<CampaignPlan>) =>
    huntOf(leased, { longFaults: "fail", ...change }).from(1, 1, { number: 6, of: 6 })[0]!.operations?.walks;
  expect(walksOf({})).toBeGreaterThan(0);
  expect(walksOf({ skipsWalks: true })).toBeUndefined();
});

test.each(Object.keys(bundled))("%s survives the basic faults that its first runs lack", slow, (name) => {
  const [tenth] = huntOf(bundled[name]!, { basicFaults: true }).from(dated(501), 1, { number: 10, of: 10 });
  expect(tenth).toMatchObject({ kind: expect.stringMatching(/pass|unknown/), failures: [] });
});

test("a hunt of one run has its seed's walks", async () => {
  const words = ["hunt", "lww-register", "--seed", "4", "--runs", "1", "--workers", "1", "--json"];
  const { stdout } = await splitbrain(words, { cwd: emptyFolder() });
  expect(JSON.parse(stdout).operations.walks).toBeGreaterThan(0);
});
