import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { FULL_RUN, NOTHING, runScenario } from "../../sim/campaign/jobs/outcome.ts";
import { asRecorded, runJob } from "../../sim/campaign/jobs/run-job.ts";
import { readData } from "../../sim/campaign/shrink/data.ts";
import { millisecondsOf } from "../../sim/campaign/swarm/data.ts";
import { generateScenario } from "../../sim/campaign/swarm/generate.ts";
import { swarmPlan } from "../../sim/campaign/swarm/plan.ts";
import { plainWalks } from "../../sim/campaign/search/proposers/plain-walks.ts";
import { takeWalks } from "../../sim/campaign/walks/walks.ts";
import { equal } from "../../sim/data/equal.ts";
import { Stream } from "../../sim/kernel/stream.ts";
import { assertProperty } from "../../sim/property.ts";
import { defineProtocol, type AnyProtocol } from "../../sim/protocol.ts";
import { defineInvariant } from "../../sim/protocol/invariants/define-invariant.ts";
import { brokenLinksClaim, isAsynchronous } from "../../sim/protocol/variants/claims.ts";
import { loadFor } from "../../sim/scenario/load.ts";
import { Dice } from "../../sim/scenario/random/dice.ts";
import { Tree } from "../../sim/walk/tree.ts";
import { Walk } from "../../sim/walk/walk.ts";
import { drained } from "../campaign/search/proposals.ts";
import { isNightly, slow } from "../cases.ts";
import { electorOf } from "./elector.ts";
import { handoverOf } from "./handover.ts";
import { leaseOf } from "./lease.ts";
import { clusterOf, differingNodes } from "./repeated.ts";
import { taggerOf } from "./tagger.ts";

function meansOf(protocol: AnyProtocol, fixed: object = {}) {
  const stated = { version: 1, protocol: protocol.name, ...fixed };
  const profile = { leastNodes: 3, hasLeader: false };
  const settings = { swarm: { profile }, walks: { isAsynchronous: isAsynchronous(protocol) } };
  const plan = { text: JSON.stringify(stated), file: "-", overrides: [], mostEvents: 1e6, ...settings };
  // This job has the 16th slice.
  const seed = { plan, job: { index: 30, seed: 31 }, protocols: { [protocol.name]: protocol } };
  return {
    ...seed,
    generation: { protocol, stated, profile },
    load: (text: string) => loadFor(protocol, text),
    run: (scenario: any) => runScenario(seed, scenario, FULL_RUN),
  };
}

const walked = (number: number, steps: number, means: ReturnType<typeof meansOf>) =>
  drained(takeWalks({ number, steps }, means), ({ scenario }) => means.run(scenario()));

const canWalk = ({ model, client }: any) => model !== "bank" && client?.generator === undefined;
const walkable = Object.keys(protocols).filter((name) => canWalk(protocols[name]));

test.each(isNightly ? walkable : ["raft", "hotstuff", "work-queue"])(
  "the simulator ends in the same states as a timed and an untimed walk of %s",
  (name) => {
    for (const isTimed of [true, false]) {
      const cluster = clusterOf(protocols[name]!, 1)!;
      const { walk, differing } = differingNodes(protocols[name]!, cluster, 1, isTimed);
      expect(walk.steps).toBeGreaterThan(10);
      expect(differing).toEqual([]);
    }
  },
);

test.each([true, false])("the simulator also repeats the commands in a walk of Raft (timed: %s)", (isTimed) => {
  const name = "raft";
  const clusters = [1, 2, 3, 4, 5, 6].map((seed) => clusterOf(protocols[name]!, seed)!);
  const cluster = clusters.find(({ setup }) => setup.commands.length > 0);
  const repeated = [1, 2, 4].map((seed) => differingNodes(protocols[name]!, cluster!, seed, isTimed));
  expect(repeated.some(({ walk }) => walk.commands > 0)).toBe(true);
  expect(repeated.flatMap(({ differing }) => differing)).toEqual([]);
});

test.each(walkable)("walks do not fail %s", slow, (name) => {
  for (const slice of [1, 2, 3, 4]) expect(walked(slice, 15_000, meansOf(protocols[name]!)).found).toBeUndefined();
});

test("a correct lease is only suspected, with a schedule", () => {
  const { found, suspected, unconfirmed } = walked(1, 5_000, meansOf(leaseOf(false)));
  expect({ found, unconfirmed }).toEqual({ found: undefined, unconfirmed: [] });
  expect(suspected!.run.failures[0]!.name).toBe("one holder");
  // Each holder asks and is granted in three steps, and the first lease expires in between.
  expect(readData(suspected!.text)["schedule"]).toHaveLength(7);
});

test("the same schedule fails a lease that claims to be asynchronous", () => {
  const { found } = walked(1, 5_000, meansOf(leaseOf(false, { asynchronous: true })));
  expect(found).toMatchObject({ isTimed: false, run: { failures: [{ name: "one holder" }] } });
});

test("a lease that a late grant breaks fails with a timed scenario, which the correct lease passes", () => {
  const { text, isTimed } = walked(1, 20_000, meansOf(leaseOf(true))).found!;
  expect(isTimed).toBe(true);
  expect(Object.keys(readData(text))).not.toContain("faults");
  const { load, run } = meansOf(leaseOf(false));
  expect(run(load(text)).kind).toBe("pass");
});

test("a variant does not inherit `asynchronous`, and may declare it again", () => {
  const base = leaseOf(false, { asynchronous: true });
  const onTimer = { ...base.onTimer };
  expect(isAsynchronous(base)).toBe(true);
  expect(isAsynchronous({ ...base, invariants: [] })).toBe(true);
  expect(isAsynchronous({ ...base, onTimer })).toBe(false);
  expect(isAsynchronous(defineProtocol({ ...base, onTimer }))).toBe(false);
  expect(isAsynchronous(defineProtocol({ ...base, onTimer, swarm: { ...base.swarm, nodes: [5] } }))).toBe(false);
  expect(isAsynchronous(defineProtocol({ ...base, onTimer, swarm: { ...base.swarm, asynchronous: true } }))).toBe(true);
});

test("a variant of a user's protocol does not inherit `toleratesBrokenLinks`, and may declare it again", () => {
  const toleratesBrokenLinks = () => true;
  const base = leaseOf(false, { toleratesBrokenLinks, asynchronous: true });
  const variant = { ...base, onTimer: { ...base.onTimer } };
  const declares = (protocol: AnyProtocol) => brokenLinksClaim(protocol)?.({ nodes: [], options: {} });
  expect([declares(base), isAsynchronous(base)]).toEqual([true, true]);
  expect([declares(variant), declares(defineProtocol(variant))]).toEqual([undefined, undefined]);
  expect(declares(defineProtocol({ ...variant, swarm: { ...base.swarm, toleratesBrokenLinks } }))).toBe(true);
});

test("walks give operator commands, and a timed scenario repeats them", () => {
  const found = [1, 2].flatMap((slice) => walked(slice, 4_000, meansOf(handoverOf(true))).found ?? [])[0]!;
  expect(found).toMatchObject({ isTimed: true, run: { failures: [{ name: "one owner" }] } });
  expect(readData(found.text).faults).toMatchObject([{ handOver: expect.stringMatching(/^n[23]$/), to: "n1" }]);
  for (const protocol of [handoverOf(false), handoverOf(true, { without: ["handOver", "crash", "duplicate"] })])
    for (const slice of [1, 2]) {
      const { found, unconfirmed } = walked(slice, 4_000, meansOf(protocol));
      expect({ found, unconfirmed }).toEqual({ found: undefined, unconfirmed: [] });
    }
});

test("in a walk, an invariant's `log.at(-1)` is the last entry", () => {
  const lastOf = (log: any) => log.at(-1);
  const hasEmptyLog = defineInvariant("empty log", ({ log }) => lastOf(log) === undefined);
  const protocol = { ...protocols["raft"]!, name: "mine", invariants: [hasEmptyLog] };
  expect(walked(1, 4_000, meansOf(protocol)).found).toMatchObject({ run: { failures: [{ name: "empty log" }] } });
});

test("a violation that the simulator does not reproduce is a note", () => {
  const broken = meansOf(leaseOf(true));
  const correct = meansOf(leaseOf(false));
  const run = ({ scenario }: any) => correct.run(correct.load(scenario().source));
  // The first slice in breadth that has its full steps.
  const seed = { ...broken, job: { index: 16, seed: 17 } };
  const [{ counted, remarks }] = drained(plainWalks.propose({ seed, ownRun: { ...NOTHING, events: 1e6 } }), run) as any;
  expect(counted).toBeUndefined();
  expect(remarks).toContainEqual(expect.objectContaining({ kind: "walks.unconfirmed", subject: "one holder" }));
});

test("a protocol that cannot be walked gets the reason", () => {
  const reasons = (protocol: AnyProtocol, fixed?: object) =>
    plainWalks.omissions!(meansOf(protocol, fixed), []).map(({ reason }) => reason);
  expect(reasons(leaseOf(true, { without: ["clog"] }))).toEqual([
    expect.stringMatching(/`swarm.without` lists `clog`/),
  ]);
  expect(reasons(leaseOf(true), { network: { latency: "1ms" } })).toEqual(["`network` is set"]);

  const seed = meansOf(leaseOf(true, { plan: () => ({ without: ["slow"] }) }));
  const efforts = drained(plainWalks.propose({ seed, ownRun: NOTHING }), () => undefined);
  expect(efforts).toMatchObject([{ remarks: [{ text: expect.stringMatching(/swarm.plan/) }] }]);
});

test("walks keep to the fixed settings and to `swarm.without`", () => {
  const { topology, limits } = clusterOf(leaseOf(false), 1, { nodes: 4 })!.setup;
  expect(topology.founders).toHaveLength(4);
  expect(limits).toMatchObject({ crashingNodes: 0, duplicates: false });
  expect(clusterOf(leaseOf(false, { without: ["powerLoss"] }), 1, { nodes: 5 })!.setup.limits.crashingNodes).toBe(2);
});

test("only one of two runs takes walks, and only if its plan has them", () => {
  const registry = { lease: leaseOf(false) };
  const plan = swarmPlan("lease", registry);
  const kindOf = (seed: number, walks?: { isAsynchronous: boolean }) =>
    runJob({ ...plan, walks }, { index: seed - 1, seed }, { protocols: registry }).kind;
  const walks = { isAsynchronous: true };
  expect([kindOf(32, walks), kindOf(31), kindOf(31, walks)]).toEqual(["pass", "pass", "fail"]);
});

test("a journal's seed is repeated with the walk that it recorded, and with no other", () => {
  const means = { protocols: { lease: leaseOf(false) } };
  const plan = { ...swarmPlan("lease", means.protocols), walks: { isAsynchronous: true } };
  const { failures, digest } = runJob(plan, { index: 30, seed: 31 }, means);
  expect(runJob(plan, { index: 30, seed: 31, ...asRecorded(undefined) }, means).kind).toBe("pass");
  expect(runJob(plan, { index: 0, seed: 64, ...asRecorded(failures[0]) }, means)).toMatchObject({
    kind: "fail",
    digest,
  });
});

test("an untimed walk's schedule has its commands", () => {
  const means = meansOf(handoverOf(true, { asynchronous: true }));
  const found = [1, 2].flatMap((slice) => walked(slice, 500, means).found ?? [])[0]!;
  expect(found.run.failures[0]!.name).toBe("one owner");
  const cluster = [1, 2]
    .map((seed) => clusterOf(handoverOf(false), seed)!)
    .find(({ setup }) => setup.commands.length > 0)!;
  const { data, differing } = differingNodes(handoverOf(false), cluster, 1, false);
  expect(data["schedule"]).toContainEqual(expect.objectContaining({ command: "handOver" }));
  expect(differing).toEqual([]);
});

test("walks find replicas that never converge, although the commands name most of the nodes", () => {
  const found = [1, 2].flatMap((slice) => walked(slice, 2_000, meansOf(electorOf("ties"))).found ?? [])[0]!;
  expect(found.run.failures[0]!.name).toBe("converged");
  const { load, run } = meansOf(electorOf("correct"));
  expect(run(load(found.text)).kind).toBe("pass");
});

test.each([
  ["stale", "converged"],
  ["correct", undefined],
  ["evicts", undefined],
] as const)("walks of a leader whose form is %s find %s", slow, (form, name) => {
  const found = [1, 2, 3].flatMap((slice) => walked(slice, 1_500, meansOf(taggerOf(form))).found ?? []);
  expect(found[0]?.run.failures[0]!.name).toBe(name);
});

test.each(["correct", "removes", "slow"] as const)("walks do not fail gossip that converges (%s)", (form) => {
  const slices = [1, 2, 4].map((slice) => walked(slice, 1_000, meansOf(electorOf(form))));
  expect(slices.flatMap(({ found, unconfirmed }) => found?.text ?? unconfirmed)).toEqual([]);
  expect(slices[0]!.checks[0]!.checked).toContain("converged");
});

test.each(isNightly ? walkable : ["raft", "work-queue", "primary-backup"])(
  "a branch of %s ends as its moves do from the start",
  (name) => {
    const { setup } = clusterOf(protocols[name]!, 1)!;
    const style = { isTimed: true, delaysSyncs: true };
    const walk = new Walk(setup, style);
    walk.picks.dice = new Dice(new Stream("tree"));
    walk.play({ type: "boot", picks: [] });
    const tree = new Tree(walk, walk.picks.dice);
    const endOf = ({ hosts, history, nowNs }: Walk) => [
      hosts.map(({ runtime }) => runtime.actor.fields()),
      history,
      nowNs,
    ];
    const bootSteps = walk.steps;
    let savedSteps = 0;
    for (let left = 40; left > 0; left -= 1) {
      savedSteps = Math.max(savedSteps, tree.branch().steps);
      const again = new Walk(setup, style);
      for (const move of walk.moves) again.play(move);
      expect(equal(endOf(again), endOf(walk))).toBe(true);
    }
    expect(savedSteps).toBeGreaterThan(bootSteps);
  },
);

test("focused runs have many whole commands from the start, and only the options and commands that are allowed", () => {
  const runsOf = (swarm: object) => {
    const options = {
      buffer: { type: "integer", default: 64, min: 2 },
      grace: { type: "integer", default: 9, weakens: true },
    };
    const { generation } = meansOf({ ...electorOf("correct"), options, swarm } as AnyProtocol);
    return Array.from({ length: 30 }, (_, seed) => generateScenario({ ...generation, additional: "focused" }, seed));
  };
  const commandsIn = (runs: any[]) => runs.flatMap(({ faults = [] }) => faults).filter((item) => "appoint" in item);
  const runs = runsOf({});
  const whole = commandsIn(runs).filter(({ appoint }) => appoint.owner && appoint.deputy);
  expect(whole.length).toBeGreaterThan(6 * runs.length);
  expect(Math.min(...whole.map(({ at }) => millisecondsOf(at)!))).toBeLessThan(50);
  expect(runs.filter(({ options }) => options?.["buffer"] === 2).length).toBeGreaterThan(runs.length / 3);
  expect(runs.filter(({ options }) => options?.["grace"] !== undefined)).toEqual([]);
  expect(commandsIn(runsOf({ without: ["appoint"] }))).toEqual([]);
});

test("assertProperty takes walks on request", async () => {
  const lease = leaseOf(false, { asynchronous: true });
  const out = `${(await import("node:os")).tmpdir()}/splitbrain-walks`;
  await assertProperty(lease, { search: "basic", runs: 2, out });
  await expect(assertProperty(lease, { search: "basic", runs: 2, out, walks: true })).rejects.toThrow(
    /“one holder”[^]*schedule:/,
  );
  await expect(assertProperty(lease, { walks: true, mostFaults: 1 })).rejects.toThrow(
    /cannot be used with `mostFaults`/,
  );
});

test("a schedule may have a twin from the start, and no other fault", () => {
  const text = (fault: string) => `version: 1
protocol: lease
duration: 10ms
faults: [${fault}]
schedule:
  - { timer: ask, node: n2 }
  - { deliver: Ask, from: n2, to: n1 }
  - { deliver: Grant, from: n1, to: n2 }
  - { timer: ask, node: n3 }
  - { deliver: Ask, from: n3, to: n1-twin }
  - { deliver: Grant, from: n1-twin, to: n3 }
expect: { invariants: true }`;
  const { load, run } = meansOf(leaseOf(false));
  expect(run(load(text("{ at: 0s, twin: n1 }"))).failures).toMatchObject([{ name: "one holder" }]);
  expect(() => load(text("{ at: 1ms, twin: n1 }"))).toThrow(/`faults` cannot be used with `schedule`/);
});

test("walks stay within what a protocol declares about its clients and power losses", () => {
  const withSwarm = (swarm: object): any => ({ ...protocols["abd"], swarm: { nodes: [3], ...swarm } });
  const crashing = (fields: object) => clusterOf({ ...withSwarm({}), ...fields }, 1)!.setup.limits.crashingNodes;
  expect(crashing({})).toBe(Infinity);
  expect(crashing({ promisesWith: (_: unknown, { uses }: any) => ({ linearizable: !uses("powerLoss") }) })).toBe(1);
  expect(clusterOf(withSwarm({ workload: { network: [{ fifo: true }] } }), 1)).toBeUndefined();
});

test("walks observe the nodes unless no invariant can take the view", () => {
  const observes = (seen: any) => {
    const invariants = [{ name: "seen", summary: "Nothing.", begin: () => null, onEvent: { seen } }];
    return clusterOf({ ...leaseOf(false), invariants }, 1)!.setup.readsStates;
  };
  expect(observes((_memory: any, _node: any, _fields: any) => undefined)).toBe(false);
  expect(observes((_memory: any, _node: any, _fields = {}, _view: any) => undefined)).toBe(true);
  expect(observes((_memory: any, ..._rest: any[]) => undefined)).toBe(true);
});
