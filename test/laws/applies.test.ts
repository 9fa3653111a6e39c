/**
 * Whether a liveness guarantee applies depends on the cluster's state, and not on how the scenario spells it:
 *
 * 1. No escape: a broken protocol does not pass after a harmless edit of its scenario.
 * 2. No false alarm: a correct protocol fails in no state of its cluster.
 * 3. Two spellings of one state have one verdict.
 *
 * CI tries two protocols, and the nightly the whole registry with the day's seed.
 */
import { describe, expect, test, vi } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { defineProtocol, InputError, run, seconds } from "../../sim/index.ts";
import { Stream } from "../../sim/kernel/stream.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { Dice } from "../../sim/scenario/random/dice.ts";
import { dated, isNightly, sampled, slow } from "../cases.ts";
import { isValid, loaded, PROTOCOLS, type Written } from "./scenarios.ts";

vi.spyOn(console, "warn").mockImplementation(() => undefined);

const IN_CI = ["raft", "lww-register"];
/** By their papers, these stay live if one of three nodes is lost. */
const SURVIVE_A_LOSS = ["raft", "multi-paxos", "viewstamped", "abd", "lww-register"];
const SEED = dated(1);
const BREAKS_AT_NS = seconds(2);
const WRITES_END_S = 4;

type RunResult = ReturnType<typeof run>;
type Handlers = { readonly [type: string]: (...given: any[]) => unknown };

function ignoring(handlers: Handlers = {}, ignores: (context: any, sender: unknown) => boolean): Handlers {
  const guarded = Object.entries(handlers).map(([type, handle]) => {
    const guard = (...given: any[]) => {
      const context = given.at(-1);
      return context.now >= BREAKS_AT_NS && ignores(context, given[2]) ? undefined : handle(...given);
    };
    return [type, guard];
  });
  return Object.fromEntries(guarded);
}

const isClient = (sender: unknown): boolean => typeof sender === "string" && /^c\d+$/.test(sender);

/** For each guarantee, a bug that violates it in any protocol, and that no edit of the scenario repairs. */
const BUGS = {
  progress: (protocol: any) => ({
    onRequest: ignoring(protocol.onRequest, () => true),
    onMessage: ignoring(protocol.onMessage, (_, sender) => isClient(sender)),
  }),
  converged: (protocol: any, victim: string) => ({
    onMessage: ignoring(protocol.onMessage, ({ self }, sender) => self === victim && !isClient(sender)),
  }),
};

/** Undefined if the scenario is refused, which breaks no law. */
function resultOf(scenario: Written, protocol?: AnyProtocol): RunResult | undefined {
  try {
    if (protocol === undefined) return run(scenario as never, { seed: SEED });
    return run({ ...scenario, protocol: "broken" } as never, { seed: SEED, protocols: { broken: protocol } });
  } catch (error) {
    if (error instanceof InputError && isNightly) return undefined;
    throw error;
  }
}

const failuresOf = (result: RunResult | undefined): string[] =>
  result?.expectations.filter(({ verdict }) => verdict === "fail").map(({ name }) => name) ?? [];

/** Far below every threshold of soundness. */
function harmlessFault(dice: Dice, node: string, endS: number): Written {
  const effect = dice.pick([
    { slow: { nodes: node, by: "1ms" } },
    { diskSlow: { nodes: node, by: "1ms" } },
    { flaky: { nodes: node, loss: "0.1%" } },
    { throttle: { nodes: "all", bandwidth: "10Gbps" } },
  ]);
  const timing = dice.pick([
    { at: "1s" },
    { at: "1s", for: `${endS - 1}s` },
    { at: `${1000 * endS - 200}ms`, for: "1ms" },
    { every: "1s", for: "1ms" },
  ]);
  return { ...timing, ...effect };
}

function harmlessEdits(dice: Dice, name: string, spare: string, endS: number): Written[] {
  const loss = { at: "1500ms", [dice.pick(["crash", "pause", "isolate", "leave"])]: spare };
  return [
    ...Array.from({ length: sampled(3, 12) }, () => ({ faults: [harmlessFault(dice, spare, endS)] })),
    { expect: dice.pick([{ "latency.max": "> 1us" }, { "messages.sent": "> 0" }]) },
    { faults: [{ at: `${1000 * endS - 500}ms`, for: "100ms", crash: spare }] },
    ...(SURVIVE_A_LOSS.includes(name) ? [{ faults: [loss] }] : []),
  ];
}

const newcomerTo = (nodes: readonly string[]): string =>
  nodes.at(-1)!.replace(/\d+$/, (number) => String(Number(number) + 1));

function harshState(dice: Dice, nodes: readonly string[]): Written {
  const lasting = (fault: Written) => ({ faults: [{ at: "2s", ...fault }] });
  return dice.pick([
    lasting({ join: newcomerTo(nodes) }),
    lasting({ leave: dice.some(nodes, dice.whole(1, nodes.length - 1)) }),
    lasting({ flaky: { nodes: "all", loss: dice.pick(["3%", "70%"]) } }),
    lasting({ slow: { nodes: "all", by: dice.pick(["20ms", "2s"]) } }),
    lasting({ throttle: { nodes: "all", bandwidth: dice.pick(["1kbps", "100kbps"]) } }),
    lasting({ diskStall: dice.pick(nodes) }),
    lasting({ block: { from: nodes[0], to: nodes[1] } }),
    { cpu: { perMessage: "400ms" } },
    { network: { loss: "70%" } },
  ]);
}

/** Two ways to write the same outage. */
function spellings(dice: Dice, nodes: readonly string[]): [Written[], Written[]] {
  const victims = dice.some(nodes, dice.pick([1, Math.floor(nodes.length / 2) + 1]));
  const isolation = { at: "2s", isolate: victims };
  const crash = { at: "2s", crash: victims };
  return dice.pick<[Written[], Written[]]>([
    [[isolation], [{ at: "2s", partition: [...victims, "rest"] }]],
    [[{ ...isolation, for: "1s" }], [isolation, { at: "3s", heal: true }]],
    [[crash], [{ at: "2s", leave: victims }]],
    [[{ ...crash, for: "1s" }], [crash, { at: "3s", restart: victims }]],
  ]);
}

describe.each(isNightly ? PROTOCOLS : IN_CI)("%s", (name) => {
  const protocol = protocols[name as keyof typeof protocols] as AnyProtocol;
  const { nodes, workload: usualLoad } = loaded({ protocol: name }).world;
  const diceFor = (purpose: string) => new Dice(new Stream(`${SEED}/${name}/${purpose}`));
  const deadlineS = (guarantee: string): number => Math.ceil(parseFloat(Object(protocol.promises?.[guarantee]).within));
  const withLoad = (workload: Written): Written => ({
    protocol: name,
    ...(usualLoad.clients > 0 && { workload: { rate: deadlineS("progress") > 10 ? "2/s" : "8/s", ...workload } }),
  });

  const guarantees = (["progress", "converged"] as const).filter((guarantee) => deadlineS(guarantee) > 0);
  test.for(guarantees)("no harmless edit hides a violation of %s", slow, (guarantee, { skip }) => {
    const broken = { ...protocol, ...BUGS[guarantee](protocol, nodes.at(-2) ?? nodes[0]!) };
    const endS = WRITES_END_S + deadlineS(guarantee) + 2;
    const load = guarantee === "converged" ? { until: `${WRITES_END_S}s`, keys: 30 } : {};
    const scenario = { ...withLoad(load), duration: `${endS}s` };

    const failures = failuresOf(resultOf(scenario, broken));
    if (isNightly && !failures.includes(guarantee)) skip("the bug does not violate the guarantee in this protocol");
    expect(failures).toContain(guarantee);

    for (const edit of harmlessEdits(diceFor(guarantee), name, nodes.at(-1)!, endS)) {
      expect.soft(resultOf({ ...scenario, ...edit }, broken)?.verdict, JSON.stringify(edit)).not.toBe("pass");
    }
  });

  test("no state of the cluster fails the correct protocol", () => {
    const dice = diceFor("states");
    for (let count = sampled(3, 16); count > 0; count -= 1) {
      const state = harshState(dice, nodes);
      expect.soft(failuresOf(resultOf({ ...withLoad({}), ...state })), JSON.stringify(state)).toEqual([]);
    }
  });

  test("two spellings of an outage have one verdict, which is no failure", () => {
    const dice = diceFor("spellings");
    const endS = WRITES_END_S + 2 * Math.max(3, ...guarantees.map(deadlineS));
    for (let count = sampled(2, 8); count > 0; count -= 1) {
      const pair = spellings(dice, nodes);
      const [first, second] = pair.map((faults) => resultOf({ ...withLoad({}), duration: `${endS}s`, faults }));
      expect.soft([first, second].flatMap(failuresOf), JSON.stringify(pair)).toEqual([]);
      if (first && second) expect.soft(second.verdict, JSON.stringify(pair)).toBe(first.verdict);
    }
  });
});

test.each([
  ["replica-set", "has no `quorums`"],
  ["mongodb", "has a fixed list of voters"],
])("a node that joins %s, which %s, is left out of `converged`", (protocol) => {
  const scenario = { protocol, workload: { rate: "2/s" }, faults: [{ at: "2s", join: "n4" }] };
  const { expectations, remarks } = resultOf(scenario)!;
  expect(expectations).toContainEqual(expect.objectContaining({ name: "converged", verdict: "pass" }));
  expect(remarks?.map(({ kind }) => kind)).toContain("newcomer.undeclared");
});

test.each(isNightly ? PROTOCOLS : ["work-queue", "multi-paxos"])("%s refuses a join, or survives it", (protocol) => {
  const scenario = { protocol, faults: [{ at: "2s", join: newcomerTo(loaded({ protocol }).world.nodes) }] };
  expect(isValid(scenario) ? failuresOf(resultOf(scenario)) : []).toEqual([]);
});

test.each([
  ["loses nearly every message", { flaky: { nodes: "all", loss: "99.9%" } }],
  ["is slower than the deadline", { slow: { nodes: "all", by: "45s" } }],
  ["is throttled to a trickle", { throttle: { nodes: "all", bandwidth: "8bps" } }],
])("replicas need not converge while the network %s, also if no operation follows", (_, fault) => {
  const result = resultOf({
    protocol: "lww-register",
    duration: "60s",
    network: { latency: "1ms" },
    disk: { sync: "1ms" },
    options: { gossipPeriod: "1s" },
    workload: { script: [{ at: "996ms", client: "c1", to: "n1", write: "x", value: 1 }] },
    faults: [{ at: "1s", for: "40s", ...fault }],
  });
  expect(result!.verdict).toBe("pass");
  // The write reached the other replicas only after the fault.
  expect(result!.metrics["catchUp.timeNs"]).toBeGreaterThan(0);
});

test.each([
  ["messages", { slow: { nodes: "all", by: "mix(55% 0s 45% 30s)" } }],
  ["syncs", { diskSlow: { nodes: "all", by: "mix(55% 0s 45% 30s)" } }],
])(
  "correct Raft need not progress while nearly half of its %s are late, although the median is not",
  slow,
  (_, fault) => {
    const network = { transport: "tcp" };
    const faults = [{ at: "2s", for: "40s", ...fault }];
    const result = resultOf({ protocol: "raft", network, workload: { rate: "8/s" }, duration: "100s", faults })!;

    expect(result.metrics["availability"]).toBeLessThan(0.8);
    expect(result.expectations.find(({ name }) => name === "progress")?.verdict).toBe("pass");
  },
);

test.each(["slow", "diskSlow"])("a stall still fails after `%s`, once what it delayed has finished", (kind) => {
  const broken = { ...protocols.raft, ...BUGS.progress(protocols.raft) } as AnyProtocol;
  const faults = [{ at: "1s", for: "1s", [kind]: { nodes: "all", by: "6s" } }];
  expect(failuresOf(resultOf({ workload: { rate: "8/s" }, duration: "20s", faults }, broken))).toContain("progress");
});

test("a throttle that delays no message excuses no stall", () => {
  const broken = { ...protocols.raft, ...BUGS.progress(protocols.raft) } as AnyProtocol;
  const faults = [{ at: "1s", throttle: { nodes: "all", bandwidth: "10Gbps" } }];
  expect(failuresOf(resultOf({ workload: { rate: "8/s" }, duration: "12s", faults }, broken))).toContain("progress");
});

test("a skipped guarantee has the reason of the final state, and not of a link that has healed", () => {
  // Only Europe receives the last write of Asia.
  const script = [{ at: "1200ms", client: "c1", write: "x", value: 1 }];
  const { notAsked } = resultOf({
    protocol: "causal-store",
    nodes: { eu: 1, us: 1, asia: 1 },
    network: { latency: "1ms", zones: { "eu-us": "40ms", "eu-asia": "60ms", "us-asia": "60ms" } },
    duration: "7s",
    workload: { clients: 1, at: { asia: 1 }, script },
    faults: [
      { at: "1s", for: "1100ms", flaky: { link: ["asia-1", "us-1"], loss: "100%" } },
      { at: "2s", crash: "asia-1" },
    ],
  })!;
  expect(notAsked?.find(({ name }) => name === "converged")?.reason).toMatch(/does not guarantee it without asia-1/);
});

test("progress counts from the end of a crash, and says so", () => {
  const faults = [{ at: "1s", for: "500ms", crash: "n2" }];
  const { expectations } = resultOf({ protocol: "raft", duration: "8s", workload: { rate: "8/s" }, faults })!;
  expect(expectations.find(({ name }) => name === "progress")?.detail).toMatch(/the end of the last fault \(1\.500s\)/);
});

test("an operation that first reaches the cluster after a fault counts as progress, although a later one overtook it", () => {
  const script = [
    { at: "1s", client: "c1", read: "x", to: "n2" },
    { at: "1s", client: "c1", read: "x", to: "n1" },
  ];
  const workload = { clients: 1, script, retry: { after: "200ms" } };
  const faults = [{ at: "950ms", for: "100ms", crash: "n2" }];
  const { expectations, metrics } = resultOf({ protocol: "lww-register", duration: "6s", workload, faults })!;
  expect(metrics["operations.ok"]).toBe(2);
  expect(expectations.find(({ name }) => name === "progress")?.verdict).toBe("pass");
});

test("final reads do not take the pass of progress away", () => {
  const workload = { rate: "8/s", until: "5s", final: { after: "1s" } };
  const { expectations } = resultOf({ protocol: "abd", duration: "8s", workload })!;
  expect(expectations.find(({ name }) => name === "progress")?.verdict).toBe("pass");
});

test("one redirect that the client does not follow is no stall: a copy follows it", () => {
  // n2 does not have the client's write yet, so it must not serve the read.
  const script = [
    { at: "100ms", client: "c1", write: "x", value: 1, to: "n1" },
    { at: "200ms", client: "c1", read: "x", to: "n2" },
  ];
  const result = resultOf({
    protocol: "crdt-lww-register",
    options: { readYourWrites: true },
    nodes: 2,
    duration: "6s",
    workload: { clients: 1, script, retry: false },
    network: { latency: "1ms" },
    faults: [{ at: "0s", slow: { link: ["n1", "n2"], by: "99ms" } }],
  })!;
  expect(result.metrics["operations.ok"]).toBe(1);
  expect(failuresOf(result)).toEqual([]);
  expect(result.expectations.find(({ name }) => name === "progress")?.verdict).toBe("pass");
});

describe("in a period that a later fault ends", () => {
  /** n1 rejects requests until 2 s, and then behaves as `later` says. */
  const warmingUp = (later: "ok" | "fail") =>
    defineProtocol({
      name: "warming-up",
      model: "echo",
      promises: { progress: { within: "3s" } },
      boot: () => ({}),
      onMessage: {},
      onRequest: {
        echo(_, request, ctx) {
          const isServing = ctx.now >= seconds(10) || (ctx.now >= seconds(2) && later === "ok");
          ctx.reply(request, isServing ? { type: "ok", value: request.value } : { type: "fail", error: "starting" });
        },
      },
    }) as AnyProtocol;

  const scenarioWith = (rate: object[]) => ({
    nodes: 1,
    duration: "16s",
    workload: { clients: 1, arrivals: "regular", retry: false, rate },
    faults: [{ at: "10s", for: "100ms", crash: "n1" }],
  });
  const idleUntil = (endS: number) => [
    { for: "1s", rate: "5/s" },
    { for: `${endS - 1}s`, rate: "0/s" },
    { rate: "5/s" },
  ];

  test.each([6, 11])("a client that is idle from 1 s to %i s has not stalled", (endS) => {
    expect(failuresOf(resultOf(scenarioWith(idleUntil(endS)), warmingUp("ok")))).toEqual([]);
  });

  test("one whose attempts still fail after the deadline has", () => {
    expect(failuresOf(resultOf(scenarioWith(idleUntil(6)), warmingUp("fail")))).toEqual(["progress"]);
  });
});
