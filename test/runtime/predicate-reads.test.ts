/** What a predicate reads decides when it is evaluated again, and whether its pass counts. */
import { describe, expect, test } from "vitest";
import { defineInvariant, explore, ms, run, type AnyProtocol, type Invariant } from "../../sim/index.ts";

type Predicate = (node: any, context: any) => boolean;

/** What an invariant has noted since n1 last booted. `run` runs a scenario twice. */
const noted: unknown[] = [];

/** Only n2 ever changes: its `count` becomes 1 after 100 ms. Only n1 is an owner. */
const quiet: AnyProtocol = {
  name: "quiet",
  boot(ctx) {
    if (ctx.self === "n1") noted.length = 0;
    if (ctx.self === "n2") ctx.setTimer("count", ms(100));
    return { isOwner: ctx.self === "n1", count: 0, jobs: [{ attempts: 1 }] };
  },
  onMessage: {},
  onRequest: {},
  onTimer: { count: (state) => void (state.count += 1) },
};

const runOf = (invariant: Invariant, more: object = {}) =>
  run({ version: 2, protocol: { ...quiet, invariants: [invariant] }, nodes: 3, duration: "1s", ...more });

describe("a predicate is evaluated again", () => {
  const ownerIsAhead: Predicate = (node, { up }) =>
    !node.isOwner || up.every((other: any) => other.count <= node.count);

  test("for a node that has read another node's field", () => {
    expect(runOf(defineInvariant("mine", ownerIsAhead)).violations).toMatchObject([{ nodes: ["n1"], atNs: ms(100) }]);
  });

  test("in the explorer too", () => {
    const protocol = { ...quiet, invariants: [defineInvariant("mine", ownerIsAhead)] };
    expect(explore({ version: 2, protocol, nodes: 2, explore: { operations: 0, timeouts: 1 } }).verdict).toBe("fail");
  });

  test("but not for a node that is down", () => {
    const faults = [{ at: "50ms", crash: "n1" }];
    expect(runOf(defineInvariant("mine", ownerIsAhead), { faults }).violations).toEqual([]);
  });

  test("but not after a change of a field that it did not read", () => {
    const oneOwner: Predicate = (state, { node, up }) => {
      noted.push(node);
      return up.filter((other: any) => other !== state && other.isOwner).length <= 1;
    };
    runOf(defineInvariant("mine", oneOwner, { mayNeverFail: true }));
    // Each boot concerns the nodes that have booted, and n2's `count` only n2.
    expect(noted).toEqual(["n1", "n2", "n1", "n3", "n1", "n2", "n2"]);
  });

  test.each<[string, Predicate]>([
    ["the cluster", (_, { up }) => up.some((other: any) => other.isOwner)],
    ["each node", (node, { up }) => node.isOwner || up.some((other: any) => other.isOwner)],
  ])("when a node goes down, if it is about %s", (_, holds) => {
    const faults = [{ at: "500ms", for: "100ms", crash: "n1" }];
    expect(runOf(defineInvariant("mine", holds), { faults }).violations).toMatchObject([
      { atNs: ms(500), message: expect.stringMatching(/^n1 went down; n2 has isOwner false/) },
    ]);
  });
});

describe("a read in a helper", () => {
  const LIMIT = 3;
  const KEY = "atempts";
  const misspelt = (job: any): boolean => job.atempts > LIMIT;
  const helpers = {
    misspelt,
    nested: (job: any): boolean => [job].some(misspelt),
    correct: (job: any): boolean => job.attempts > LIMIT,
    guarded: (job: any): boolean => (job.atempts ?? 0) > LIMIT,
    computed: (job: any): boolean => job[KEY] > LIMIT,
  };

  test.each([
    ["misspelt", "unknown", 0],
    ["nested", "unknown", 0],
    ["correct", "pass", 0],
    ["guarded", "pass", 1],
    ["computed", "pass", 1],
  ] as const)("that is %s gives %s", (name, verdict, warnings) => {
    const isStuck = helpers[name];
    const predicate = defineInvariant("mine", (node) => !node.jobs.some((job: any) => isStuck(job)));
    const fullForm: Invariant = {
      name: "mine",
      summary: "",
      begin: () => ({}),
      onChange: (_, node, view) => (view.shown(node).jobs.some(isStuck) ? { message: "", nodes: [node] } : undefined),
    };
    const added = (invariant: Invariant) => run({ protocol: quiet, duration: "1s" }, { invariants: [invariant] });

    for (const result of [runOf(predicate), added(predicate), added(fullForm)]) {
      expect(result.verdict).toBe(verdict);
      expect((result.remarks ?? []).filter(({ kind }) => kind === "invariant.doubt")).toHaveLength(warnings);
    }
  });

  test("is exempted by `mayNeverFail`", () => {
    const invariant = defineInvariant("mine", (node) => !node.jobs.some(misspelt), { mayNeverFail: true });
    expect(runOf(invariant).verdict).toBe("pass");
  });

  test("that has a side effect is not repeated", () => {
    const addTo = (list: unknown[], job: unknown): boolean => list.push(job) > 0;
    runOf(defineInvariant("mine", (node) => addTo(noted, node.jobs[0]), { mayNeverFail: true }));
    expect(structuredClone(noted)).toHaveLength(4); // Three boots and one change.
  });
});
