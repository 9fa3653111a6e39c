// @module-tag extended
/** Every declared guarantee and invariant is either evaluated or reported, whatever starts the runs. */
import { expect, onTestFinished, test, vi } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { planScenarioHunt } from "../../../sim/app/hunt/scenario-plan.ts";
import { planQuestionChecks } from "../../../sim/campaign/checks/question.ts";
import { Tally } from "../../../sim/campaign/hunt/tally.ts";
import type { CampaignPlan } from "../../../sim/campaign/jobs/job.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { neverChecked } from "../../../sim/campaign/ledger/gaps.ts";
import { checkedIn } from "../../../sim/campaign/ledger/ledger.ts";
import { implies } from "../../../sim/check/index.ts";
import { assertProperty, ms, run } from "../../../sim/index.ts";
import type { AnyProtocol, Invariant } from "../../../sim/protocol.ts";
import { isLevel } from "../../../sim/scenario/format/index.ts";
import { load } from "../../../sim/scenario/load.ts";
import { promisesUnder } from "../../../sim/scenario/contract/guarantees.ts";
import { isNightly, slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folderWith, moduleWith } from "../../cli/hunting.ts";
import { HOLDS } from "../../checks.ts";

function printed(): () => string {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  return () => warn.mock.calls.join("\n");
}

const isAmong = (name: string, checked: object = {}): boolean =>
  Object.keys(checked).some((one) => one === name || (isLevel(one) && isLevel(name) && implies(one, name)));

/** Counts calls independently of the simulator's own account. */
function recording(invariant: Invariant, called: Set<string>): Invariant {
  const wrapped = (hooks: [string, any][]) =>
    Object.fromEntries(
      hooks.map(([key, hook]) => {
        const apply = (...call: Parameters<typeof Reflect.apply>) =>
          called.add(invariant.name) && Reflect.apply(...call);
        return [key, new Proxy(hook, { apply })];
      }),
    );
  const hooks = Object.entries(invariant).filter(([key, hook]) => key.startsWith("on") && typeof hook === "function");
  return { ...invariant, ...wrapped(hooks), onEvent: wrapped(Object.entries(invariant.onEvent ?? {})) };
}

const names = isNightly ? Object.keys(protocols) : ["raft", "crdt-or-set", "outbox"];

test.each(names)("every caller evaluates or reports each check of %s", slow, async (name) => {
  const called = new Set<string>();
  const spy = { name: "spy", summary: "Looks at the end.", begin: () => ({}), onEnd: () => undefined };
  const invariants = [...(protocols[name]!.invariants ?? []), spy].map((one) => recording(one, called));
  const protocol = { ...protocols[name]!, invariants };
  // Loading a scenario rebuilds the invariants of a part that has instances, without these proxies.
  const recorded = invariants.filter((one) => protocol.instances === undefined || !one.name.includes("/"));
  const registry = { [name]: protocol };
  const declared = Object.keys(promisesUnder(protocol, {}));
  const source = { text: JSON.stringify({ version: 1, protocol: name, duration: "1500ms" }), file: "s.yaml" };
  const scenario = load({ ...source, protocols: registry });
  const sweep = { ...source, overrides: [], mostEvents: 1e6, measure: [] };
  const target = { overrides: [], mostEvents: 1e6, budget: undefined, seed: undefined, mutant: undefined };
  const hunt = swarmPlan(name, registry);
  const generated = { ...hunt, swarm: { ...hunt.swarm!, defaultOptions: true as const } };
  const plans: Record<string, CampaignPlan> = {
    generated,
    varied: { ...generated, text: source.text },
    scenario: planScenarioHunt(source, { scenario, registry, folder: ".", slug: name, module: undefined }, target).plan,
    sweep,
    question: { ...sweep, ...planQuestionChecks(scenario, 2) },
  };
  for (const [caller, plan] of Object.entries(plans)) {
    called.clear();
    const job = { index: 0, seed: 4, lean: true };
    const tally = new Tally();
    tally.add(runJob(plan, job, { protocols: registry }), job);
    const { ledger } = tally.report();
    const reported = neverChecked(ledger).map((gap) => gap.name);
    expect(
      declared.filter((one) => !isAmong(one, checkedIn(ledger)) && !reported.includes(one)),
      caller,
    ).toEqual([]);
    expect(reported.includes("spy"), caller).toBe(!called.has("spy"));
    const hidden = recorded.filter((one) => !called.has(one.name) && !reported.includes(one.name));
    expect(
      hidden.map((one) => one.name),
      caller,
    ).toEqual([]);
  }
  printed();
  const { checked, notTested } = await assertProperty(name, { search: "basic", runs: 2 });
  const unchecked = Object.keys(protocol.promises ?? {}).filter((one) => !isAmong(one, checked));
  for (const one of unchecked) expect(notTested.find((line) => line.startsWith("guarantees"))).toContain(one);
});

test.each(names)(
  "a check of %s that is called and cannot fail is reported, and one that can is not",
  slow,
  async (name) => {
    printed();
    const protocol = protocols[name]!;
    let calls = 0;
    const checking = (check: string, isBroken: (boots: number) => boolean): Invariant => ({
      name: check,
      summary: "",
      begin: () => new Map(),
      onChange(states, node, view) {
        calls += 1;
        // A run calls this only after a change or a boot, so only a damaged one repeats a state.
        const state = JSON.stringify([view.incarnation(node), view.shown(node)]);
        const isRepeated = states.get(node) === state && view.before(node) !== view.shown(node);
        states.set(node, state);
        return isRepeated && isBroken(view.incarnation(node)) ? { message: "no change", nodes: [node] } : undefined;
      },
    });
    const own = [checking("able", (boots) => boots > 0), checking("unable", (boots) => boots < 0)];
    const variant = { ...protocol, invariants: [...(protocol.invariants ?? []), ...own] };
    // Only a pass is probed, and Kafka completes no operation in its first 300 ms.
    const duration = name === "kafka" ? "1500ms" : "300ms";
    const { remarks = [] } = run(
      { version: 1, protocol: variant, duration, expect: { invariants: true } },
      { probe: true },
    );
    expect(calls).toBeGreaterThan(0);
    expect(remarks.filter(({ kind }) => kind === "checks.cannotFail").map(({ subject }) => subject)).toEqual([
      "unable",
    ]);
  },
);

const islands: AnyProtocol = {
  name: "islands",
  model: "register",
  options: { linger: { type: "duration", default: ms(1) } },
  promises: { converged: { within: "5s" } },
  boot: () => ({ value: null }),
  replicated: (state) => state.value,
  onMessage: {},
  onRequest: {
    write(state, request, ctx) {
      state.value = request.value;
      ctx.reply(request, { type: "ok" });
    },
  },
};

test("a property prints and returns a warning about a guarantee that it never checked", async () => {
  const output = printed();
  const result = await assertProperty({ ...islands, invariants: [HOLDS] }, { nodes: 3, duration: "5s", runs: 3 });
  expect(result.warnings).toContainEqual(expect.stringContaining("`converged` was never checked"));
  expect(result.checked).toEqual({ invariants: 3 });
  expect(output()).toMatch(/`converged` was never checked, .*raise `duration`/);
});

test("a property states a deadline that an option extended", async () => {
  const result = await assertProperty(
    { ...islands, replicated: () => 0 },
    { nodes: ["a", "b"], options: { linger: "4ms" }, runs: 2 },
  );
  expect(result.notTested.join()).toContain("converged to as much as 20s in 2 runs, because `linger`");
});

test.each([
  [{ search: "deep" }, "`search` must be"],
  [{ search: "hunt", duration: "9s" }, "cannot be used with `duration`"],
  [{ search: "basic", longFaults: true }, "`longFaults` cannot be used"],
  [{ faultLength: "long" }, "`faultLength` must be"],
  [{ nodes: 0 }, "`nodes` must"],
])("a property refuses %j", (options, message) =>
  expect(assertProperty(islands, options as object)).rejects.toThrow(message),
);

test.each([
  ["raft", { snapshotEvery: 4 }],
  ["raft", {}],
  ["multi-paxos", {}],
])("%s with %j loses no write that it has logged but not applied again", (protocol, options) => {
  const workload = { clients: 1, keys: { count: 1 }, operations: { write: 1 }, rate: "10/s", until: "1.5s" };
  const lost = (lose: string) =>
    run({
      version: 1,
      protocol,
      options,
      duration: "2s",
      workload,
      faults: [{ at: "1.9s", for: "50ms", crash: "all", lose }],
    }).metrics["writes.lost"];
  expect(lost("unsynced")).toBe(0);
  expect(lost("disk")).toBeGreaterThan(0);
});

test.each([
  [1, "fail"],
  [0, "pass"],
  [undefined, "pass"],
])("with a tolerance of %s, progress with one node down and a blocked key is a %s", (down, verdict) => {
  const protocol: AnyProtocol = {
    ...islands,
    model: "kv",
    onRequest: { write: (_, request, ctx) => void (request.key !== "k1" && ctx.reply(request, { type: "ok" })) },
    ...(down !== undefined && { staysLive: ({ available }) => available.length >= 5 - down }),
  };
  const workload = { rate: "50/s", keys: { count: 8 }, timeout: "1s" };
  const result = run({
    version: 1,
    protocol,
    nodes: 5,
    workload,
    faults: [{ at: "1s", crash: "n5" }],
    expect: { progress: { within: "3s" } },
  });
  const progress = result.expectations.find(({ name }) => name === "progress")!;
  expect(progress.verdict).toBe(verdict);
  expect(progress.warning ?? progress.detail).toContain("the key k1 stalled");
});

function progressOverManyKeys(isDropped: (key: string, requests: number) => boolean, workload: object, seed = 1) {
  const protocol: AnyProtocol = {
    ...islands,
    model: "kv",
    boot: () => ({ requests: 0 }),
    onRequest: {
      write: (state, request, ctx) =>
        void (isDropped(request.key, state.requests++) || ctx.reply(request, { type: "ok" })),
    },
  };
  const usual = { rate: "50/s", keys: { count: 1000 }, timeout: "1s", retry: false };
  const scenario = { version: 1, protocol, seed, nodes: 1, duration: "60s", workload: { ...usual, ...workload } };
  return run({ ...scenario, expect: { progress: { within: "10s" } } }).expectations[1]!;
}

const isOdd = (key: string): boolean => Number(key.slice(1)) % 2 === 1;

test.each(["1s", "30s"])("progress fails if half of 1,000 keys are blocked, with timeouts of %s", (timeout) => {
  const { verdict, detail } = progressOverManyKeys(isOdd, { timeout });
  expect([verdict, detail]).toEqual(["fail", expect.stringMatching(/the key k\d*[13579] stalled/)]);
});

test("progress fails even if the workload never tries a blocked key again", () => {
  const { verdict, detail } = progressOverManyKeys(isOdd, { keys: { count: 1_000_000 } });
  expect([verdict, detail]).toEqual(["fail", expect.stringMatching(/the key k\d*[13579] stalled.*In a copy/)]);
});

test.each([1, 2, 3])("timeouts that do not depend on the key block none (seed %i)", (seed) => {
  const { verdict, warning } = progressOverManyKeys((_, requests) => requests % 2 === 0, {}, seed);
  expect([verdict, warning]).toEqual(["pass", undefined]);
});

test.each([
  ["[2, 1]", [], 1, "FAIL"],
  ["[1, 2]", [], 0, "but the invariant “handlers return” was violated in 1 of 2 cells"],
  ["[1, 2]", ["--set", "expect.invariants=true"], 1, "FAIL"],
])("a question's sweep over %s nodes with %j, of which two throw, exits with %i", async (sizes, flags, code, text) => {
  const cwd = folderWith({
    "mine.js": moduleWith('if (ctx.self === "n2") throw new Error("no");'),
    "s.yaml": `version: 1
protocol: ./mine.js
duration: 1s
workload: { operations: { read: 1 }, target: any }
question: { asks: "How available is it?", answer: "{availability}" }
experiment: { vary: { nodes: ${sizes} }, repeat: 1 }
`,
  });
  const done = await splitbrain(["sweep", "s.yaml", "--workers", "1", ...flags], { cwd });
  expect(done.stdout.replace(/\s+/g, " ")).toContain(text);
  expect(done.code).toBe(code);
});

const watching = (hooks: object) => [{ name: "idle", summary: "Never runs.", begin: () => ({}), ...hooks }];

test.each<[string, Partial<AnyProtocol>]>([
  ["no node emitted won", { events: { won: "" }, invariants: watching({ onEvent: { won: () => undefined } }) }],
  ["nothing triggered its `onReply`", { onRequest: {}, invariants: watching({ onReply: () => undefined }) }],
  ["`converged` was never checked", { promises: { converged: true }, promisesWith: () => ({ converged: undefined }) }],
  [
    "faults that outlast the timer (evict 1m)",
    { onStart: (_, ctx) => ctx.setTimer("evict", ms(60_000)), onTimer: { evict() {} } },
  ],
])("a property prints a gap: %s", async (text, parts) => {
  const output = printed();
  await assertProperty(
    { ...islands, promises: {}, invariants: [HOLDS], ...parts },
    { nodes: 2, search: "basic", runs: 1 },
  );
  expect(output()).toContain(text);
});

test("a sweep names a guarantee of `promisesWith`, and an exception despite an expected violation", async () => {
  const cwd = folderWith({
    "base.js": moduleWith('if (ctx.self === "n2") throw new Error("no");'),
    "mine.js": `import base from "./base.js";
export default { ...base, promisesWith: () => ({ "writes.lost": "== 0" }) };`,
    "s.yaml": `version: 1
protocol: ./mine.js
duration: 1s
workload: { operations: { read: 1 }, target: any }
expect: { invariants: false }
question: { asks: "How available is it?", answer: "{availability}" }
experiment: { vary: { nodes: [2, 1] }, repeat: 1 }
`,
  });
  const { stdout, code } = await splitbrain(["sweep", "s.yaml", "--workers", "1"], { cwd });
  expect(stdout.replace(/\s+/g, " ")).toMatch(/but the invariant “handlers return”.*`writes.lost` was never checked/);
  expect(code).toBe(0);
});
