/** The timeline's costs, reasons and controls, on runs whose answer follows from their construction. */
import { expect, test } from "vitest";
import { runAlone } from "../../sim/app/run/run.ts";
import { disruptionText } from "../../sim/explain/disruptions.ts";
import { RunSteps } from "../../sim/explain/list/run-steps.ts";
import { compareFigures, inOneRun } from "../../sim/record/difference.ts";
import { mainReason } from "../../sim/record/reasons.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { bundledContext } from "../scenario/bundled.ts";

function simulate(fields: object, runsControls = true) {
  const defaults = { version: 2, nodes: 3, duration: "8s", workload: { rate: "10/s" }, expect: { invariants: true } };
  const scenario = parseScenario(JSON.stringify({ ...defaults, ...fields }), bundledContext);
  const names = { nodes: scenario.world.nodes, clients: ["c1", "c2", "c3"] };
  const list = new RunSteps(names);
  const { result, history } = runAlone(scenario, { purpose: "report", runsControls, sinks: [list] });
  const unserved = result.disruptions!.filter((one) => one.type === "unserved");
  const moments = list.soFar();
  return { result, history, unserved, moments, steps: moments.filter(({ effect }) => effect === "operation") };
}

const PLACEBO = { slow: { nodes: "all", by: "1us" } };
const MAJORITY_DOWN = { at: "3s", for: "2s", crash: ["n1", "n2"] };

test.each([
  ["before", [{ at: "2s", ...PLACEBO }, MAJORITY_DOWN], 1],
  ["within", [MAJORITY_DOWN, { at: "4s", ...PLACEBO }], 0],
  [
    "before a restart",
    [
      { at: "2s", ...PLACEBO },
      { at: "3s", crash: "all" },
      { at: "5s", restart: "all" },
    ],
    1,
  ],
])("a placebo that begins %s is not blamed for an outage", (_, faults, crash) => {
  expect(simulate({ protocol: "abd", faults }).unserved.at(-1)!.needs).toEqual([crash]);
});

test("an outage needs both crashes if each leaves a majority, and neither if each takes it", () => {
  const needsWith = (first: string[], second: string[]) => {
    const faults = [first, second].map((crash, at) => ({ at: `${2 + at}s`, crash }));
    return simulate({ protocol: "abd", faults }).unserved.at(-1)!.needs;
  };
  expect(needsWith(["n1"], ["n2"])).toEqual([0, 1]);
  expect(needsWith(["n1", "n2"], ["n2", "n3"])).toEqual([]);
});

test("controls only take a harmless fault out of the facts, and a closed loop has none", () => {
  const fields = { protocol: "abd", faults: [{ at: "2s", ...PLACEBO }, MAJORITY_DOWN] };
  const plain = simulate(fields, false);
  const { result } = simulate(fields);
  expect({ ...result, disruptions: [], facts: [] }).toEqual({ ...plain.result, disruptions: [], facts: [] });
  const statesOf = ({ facts }: typeof result) =>
    facts!.map((fact) => ("state" in fact ? [...new Set(fact.state!.conditions.map(({ type }) => type))] : []));
  expect(statesOf(plain.result)[0]).toEqual(["slow", "down"]);
  expect(statesOf(result)[0]).toEqual(["down"]);
  const closed = simulate({ ...fields, workload: { think: "100ms" } });
  for (const { unserved } of [plain, closed]) expect(unserved.map(({ needs }) => needs)).toEqual([undefined]);
});

test("a placebo alone costs nothing", () => {
  const { result } = simulate({ protocol: "raft", faults: [{ at: "3s", ...PLACEBO }] });
  expect(result.disruptions!.map(({ type }) => type)).toEqual(["served"]);
});

test.each([
  ["crash", "down"],
  ["pause", "paused"],
])("the reason under a %s that never ends is the node, which is %s", (kind, type) => {
  const workload = { rate: "5/s", timeout: "30s" };
  const { unserved, history } = simulate({
    protocol: "lww-register",
    nodes: 1,
    workload,
    faults: [{ at: "3s", [kind]: "n1" }],
  });
  expect(unserved.map(({ reason }) => reason)).toEqual([{ type, nodes: ["n1"] }]);
  const pending = history.filter(({ type: ending, client }) => ending === "info" && /^c\d/.test(client!));
  expect(unserved[0]!.counts.reduce((sum, one) => sum + one.pending, 0)).toBe(pending.length);
});

test("a reason must hold for most of the waiting, however many operations had it", () => {
  const wait = (text: string | undefined, ns: number) => ({
    attempts: [],
    samples: [
      { reason: text === undefined ? undefined : { type: "other" as const, text, general: text }, ns, atNs: 0 },
    ],
  });
  expect(mainReason([wait("a", 1), wait("a", 1), wait(undefined, 6)])).toBeUndefined();
  expect(mainReason([wait("a", 1), wait("a", 1), wait("b", 6)])).toEqual({
    reason: { type: "declared", text: "b" },
    share: 0.75,
  });
});

test("sends that queue behind a request which a crash lost name its timeout", () => {
  const faults = [{ at: "6s", for: "2s", crash: "leader(orders-0)" }];
  const { result, unserved } = simulate({
    protocol: "kafka",
    nodes: undefined,
    options: { partitions: 1 },
    duration: "20s",
    faults,
  });
  expect(disruptionText(unserved[0]!, result)).toMatch(/until requestTimeout, for a request that broker-\d has lost/);
});

test.each([false, true])(
  "a returning follower deposes the leader only without pre-vote (Ongaro, §9.6): %s",
  (preVote) => {
    const { moments, result } = simulate({
      protocol: "raft",
      options: { preVote },
      duration: "5s",
      faults: [{ at: "2s", for: "2s", isolate: "follower" }],
    });
    const [first] = moments.filter(({ effect }) => effect === "stepDown");
    expect(first?.text.replace(/^n\d | \(\d+\)$/g, "")).toBe(
      preVote ? undefined : `steps down, because ${result.faults[0]!.nodes[0]} has a higher term`,
    );
  },
);

test("each step of a script has its result", () => {
  const script = [
    { at: "1s", write: "k", value: 7 },
    { at: "2s", read: "k" },
    { at: "4s", read: "k" },
  ];
  const workload = { timeout: "500ms", script: script.map((step) => ({ ...step, client: "c1" })) };
  const { steps } = simulate({ protocol: "lww-register", nodes: 1, workload, faults: [{ at: "3s", pause: "n1" }] });
  expect(steps.map(({ text }) => text)).toEqual([
    "n1 acknowledges c1's write k = 7",
    "c1's read k returns 7 from n1",
    "c1's read k times out after 500ms",
  ]);
});

test("figures differ only beyond their noise", () => {
  const share = (count: number, of: number) => ({ type: "share", count, of }) as const;
  // z is 1.98 and 6.26.
  expect(compareFigures(share(10, 100), share(20, 100))).toBe(0);
  expect(compareFigures(share(100, 1000), share(200, 1000))).toBe(-1);
  expect(compareFigures({ type: "count", value: 1 }, { type: "count", value: 0 })).toBe(1);
  expect([200, 400].map((ms) => compareFigures(inOneRun(150), inOneRun(ms)))).toEqual([0, -1]);
});

test("a limit on availability does not hide a long wait", () => {
  const fields = { protocol: "abd", workload: { rate: "5/s", timeout: "30s" }, expect: { availability: ">= 99%" } };
  const { result } = simulate({ ...fields, faults: [{ at: "1s", for: "4s", pause: "all" }] });
  expect([result.verdict, result.remarks?.[0]?.kind, result.unchecked?.length]).toEqual(["pass", "harm.delays", 1]);
});

test("a fault that only moved the leader is not blamed for the next one's outage", () => {
  const faults = [
    { at: "2s", slow: { nodes: "leader", by: "400ms" } },
    { at: "5s", isolate: "leader" },
  ];
  const { unserved } = simulate({
    protocol: "raft",
    nodes: 5,
    options: { preVote: true },
    workload: { rate: "40/s" },
    faults,
  });
  expect(unserved.find(({ fromNs }) => fromNs >= 5e9)!.needs).toEqual([1]);
});

test("a broker without a replica does not keep lost writes from being counted", () => {
  const cluster = {
    protocol: "kafka",
    nodes: undefined,
    roles: { controller: 1, broker: 5 },
    options: { partitions: 1 },
  };
  const { result } = simulate({
    ...cluster,
    workload: { rate: "5/s", until: "8s" },
    expect: { "writes.lost": "== 0" },
  });
  expect(result.verdict).toBe("pass");
});

test("a counter's staleness is a lower bound if missed updates can cancel each other out", () => {
  const staleLine = (protocol: string, keys = 1) => {
    const faults = [{ at: "2s", for: "4s", isolate: "n1" }];
    const { result } = simulate({ protocol, workload: { rate: "40/s", keys }, faults });
    return disruptionText(
      result.disruptions!.find(({ type }) => type === "stale")!,
      { ...result, hasDetails: true },
    );
  };
  expect(staleLine("crdt-pn-counter")).toMatch(/^at least .* or more/);
  expect(staleLine("crdt-g-counter")).toMatch(/^(until \S+ )?\d+ of .* by up to/);
  expect(staleLine("lww-register", 10)).toMatch(/^(until \S+ )?\d+ of .* by up to/);
});

test("a script's step is listed with its own consistency level", () => {
  const script = [
    { at: "1s", client: "c1", to: "n1", write: "x", value: 7, level: "ALL" },
    { at: "2s", client: "c2", to: "n2", read: "x" },
    { at: "2s", client: "c1", to: "n3", read: "x", level: 1 },
  ];
  const { steps } = simulate({ protocol: "quorum-store", workload: { script } }, false);
  expect(steps.map(({ text }) => text).sort()).toEqual([
    "c1's read x returns 7 from n3 (level 1)",
    "c2's read x returns 7 from n2",
    "n1 acknowledges c1's write x = 7 (level ALL)",
  ]);
});
