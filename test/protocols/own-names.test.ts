import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { guaranteesOf } from "../../sim/campaign/checks/plan.ts";
import { inheritedTolerance, toleranceOf } from "../../sim/campaign/swarm/liveness/tolerance.ts";
import { readOptions } from "../../sim/campaign/swarm/written-options.ts";
import { swarmPlan } from "../../sim/campaign/swarm/plan.ts";
import { scenarioOf } from "../../sim/campaign/jobs/run-job.ts";
import { defineSystem, run } from "../../sim/index.ts";
import { withOwnNames } from "../../sim/protocol/variants/added-names.ts";

const all = protocols as Record<string, any>;
const { raft, viewstamped, hotstuff } = all;

/** What the registry of 0.10 has and that of 0.9 lacks: options, then rules. */
const ADDED: Record<string, [string, string]> = {
  raft: ["preferredLeader parallelSync", "tuning"],
  hotstuff: [
    "preferredLeader parallelSync",
    "viewsToSkip backoff onRetried needsViewTimer earlierReply isQuery execute query",
  ],
  "multi-paxos": ["replication maxCommands preferredLeader parallelSync", "isQuery execute query"],
  epaxos: ["replication maxCommands parallelSync", "earlierReply accesses isQuery execute query"],
  viewstamped: [
    "replication maxCommands preferredLeader",
    "admit isLogInFlight sharedPrefix backoff isQuery execute query",
  ],
};
for (const name of Object.keys(all)) if (name.startsWith("crdt-")) ADDED[name] = ["forward replicaIds", "dots"];

const scenario = (protocol: any, more: object = {}): any => ({
  protocol,
  nodes: 4,
  duration: "900ms",
  workload: { clients: 2, rate: "30/s" },
  faults: [{ at: "400ms", for: "100ms", crash: "n1" }],
  ...(protocol.options?.by?.of?.includes("delta") && { options: { by: "delta" } }),
  ...more,
});

const without = (table: object, names: string[]) =>
  Object.fromEntries(Object.entries(table).filter(([name]) => !names.includes(name)));

describe.each(Object.keys(ADDED))("a variant of %s", (name) => {
  const bundled = all[name];
  const [options, rules] = ADDED[name]!.map((names) => names.split(" ")) as [string[], string[]];

  it("runs like the original, whether it has its own options and rules with the added names, or lacks them", () => {
    const seen = new Set<unknown>();
    // Calls viewsToSkip, backoff and so on by name, as a variant's handler would.
    const callAll = new Function("ctx", `return [${rules.map((rule) => `ctx.rules.${rule}()`)}]`);
    const own = {
      ...bundled,
      name: "own",
      options: {
        ...bundled.options,
        ...Object.fromEntries(options.map((option) => [option, { type: "number", default: 0.5 }])),
      },
      rules: { ...bundled.rules, ...Object.fromEntries(rules.map((rule) => [rule, () => "mine"])), callAll },
      onStart(state: any, ctx: any) {
        bundled.onStart?.(state, ctx);
        for (const value of [...ctx.rules.callAll(ctx), ...options.map((one) => ctx.options[one])]) seen.add(value);
      },
    };
    const old = { ...bundled, options: without(bundled.options, options), rules: without(bundled.rules, rules) };
    const digests = [own, old].map((variant) => run(scenario({ ...variant, name })).digest);
    const { digest } = run(scenario(bundled));
    expect([digests, [...seen]]).toEqual([
      [digest, digest],
      ["mine", 0.5],
    ]);
  });
});

it.each([
  ["copied", { ...raft.options.preferredLeader, default: "n3" }],
  ["written out", { type: "text", default: "n3" }],
])("a %s declaration changes only the default", (_, preferredLeader) => {
  const variant = { ...raft, options: { ...raft.options, preferredLeader } };
  expect(run(scenario(variant)).digest).toBe(run(scenario(raft, { options: { preferredLeader: "n3" } })).digest);
});

it.each([
  ["work-queue", "prefetch batch batchFailure whenBusy", { nodes: 2 }],
  ["kafka", "clientLibrary onUndecodable replicaFetchWaitMax consumerRetryBackoff", {}],
])("a variant of %s keeps its own options named %s", (name, names, more) => {
  const own = Object.fromEntries(names.split(" ").map((option) => [option, { type: "number", default: 2.5 }]));
  const variant = { ...all[name], options: { ...all[name].options, ...own } };
  const digestOf = (protocol: any) => run({ protocol, duration: "1500ms", ...more } as any).digest;
  expect(digestOf(variant)).toBe(digestOf(all[name]));
});

it("an option of the same type is the variant's own if it reads it, also in a hunt and as a part", () => {
  const variant = {
    ...raft,
    name: "own",
    options: { ...raft.options, preferredLeader: { type: "text", default: "oldest" } },
    onStart(state: any, ctx: any) {
      if (ctx.options.preferredLeader === "oldest") raft.onStart(state, ctx);
    },
  };
  expect(run(scenario(variant)).verdict).toBe("pass");
  const system = defineSystem({ name: "s", boot: () => ({}), onMessage: {}, onRequest: {}, parts: { a: variant } });
  expect(run({ protocol: system, duration: "500ms", workload: { clients: 0 } } as any).violations).toEqual([]);
  const registry = { own: withOwnNames(variant) };
  const plan = swarmPlan("own", registry);
  const chosen = Array.from(
    { length: 20 },
    (_, seed) => scenarioOf(plan, { index: seed, seed }, registry).world.options,
  );
  expect(new Set(chosen.map((one: any) => one.preferredLeader))).toEqual(new Set(["oldest"]));
  expect(chosen.some((one: any) => one.bundledPreferredLeader !== "")).toBe(true);
});

it("a rule that the variant does not call replaces the bundled one", () => {
  const paxos = all["multi-paxos"];
  const variant = { ...paxos, rules: { ...paxos.rules, execute: () => ({ type: "ok", value: 1234 }) } };
  expect(run(scenario(variant, { faults: [], expect: { linearizable: true } })).verdict).toBe("fail");
});

it.each(["live", "sentences", "withRegions", "bareSearch", "line", "lives", "sentence"])(
  "a definition's own `%s` is only a warning",
  (field) => {
    for (const own of [(list: string[]) => list.filter(Boolean), ["n1"]]) {
      const variant = { ...all["abd"], [field]: own };
      const nodes = { "us-east-1": 2, "eu-west-1": 1 };
      const result = run(scenario(variant, { nodes, network: { regions: "aws" }, faults: [] }));
      expect([result.verdict, result.warnings]).toEqual([
        "pass",
        expect.arrayContaining([expect.stringContaining(`\`${field}\``)]),
      ]);
    }
  },
);

describe("an inherited `tolerates`", () => {
  const nodes = ["n1", "n2", "n3", "n4", "n5", "n6", "n7"];
  const withRules = (protocol: any, rules: object) => ({ ...protocol, rules: { ...protocol.rules, ...rules } });
  const downOf = (protocol: any) => toleranceOf(protocol, { nodes, options: readOptions(protocol, {}) }).down;

  it("follows a larger quorum, and not a smaller one", () => {
    const variants = [
      withRules(raft, { majority: (count: number) => count - 1 }),
      withRules(viewstamped, { backupsNeeded: (ctx: any) => ctx.peers.length }),
      withRules(hotstuff, { safeQuorumOf: () => 6 }),
      withRules(raft, { majority: () => 1 }),
    ];
    expect([raft, viewstamped, hotstuff, ...variants].map(downOf)).toEqual([3, 3, 2, 1, 0, 1, 3]);
  });

  it("is named only for a variant that stalls with a node down for good", () => {
    const variant = withRules(raft, { mayCommit: () => false });
    const declaring = { ...variant, swarm: { tolerates: () => ({ down: 1 }) } };
    const down = { faults: [{ at: "1s", crash: "n1" }] };
    expect([
      inheritedTolerance(variant, down, "progress"),
      inheritedTolerance(variant, down, "linearizable"),
      inheritedTolerance(variant, { faults: [{ at: "1s", for: "1s", crash: "n1" }] }, "progress"),
      inheritedTolerance(declaring, down, "progress"),
      inheritedTolerance(raft, down, "progress"),
    ]).toEqual(["raft", undefined, undefined, undefined, undefined]);
  });
});

it("a constant `tolerates` does not apply to a cluster that was shrunk below `swarm.nodes`", () => {
  const protocol = { ...all["abd"], swarm: { nodes: [3], tolerates: () => ({ down: 1 }) } };
  const faults = [{ at: "1s", crash: "n1" }];
  expect([3, 2, 1].map((nodes) => "progress" in guaranteesOf(protocol, { nodes, faults }))).toEqual([
    true,
    false,
    false,
  ]);
});
