/** Drawn scenarios for protocols whose nodes have roles. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { raft } from "../../protocols/raft/index.ts";
import { defineSystem, run, scenarios } from "../../sim/index.ts";

const offices = defineSystem<{ asked: number }>({
  name: "offices",
  parts: { config: raft },
  roles: { controller: { atLeast: 3, parts: ["config"] }, broker: { serves: true } },
  model: "kv",
  boot: () => ({ asked: 0 }),
  onMessage: {},
  onRequest: { read: (_, request, ctx) => ctx.ask("config", { f: "read", key: request.key }, request) },
  onAnswer: (_, { about, reply }, ctx) => ctx.reply(about, reply),
});

it("have as many nodes of each role as it needs", () => {
  const sizes = new Set<{ controller: number; broker: number }>();
  fc.assert(
    fc.property(scenarios(offices, { duration: "1s..2s", expect: { linearizable: true } }), (scenario) => {
      sizes.add(scenario["roles"] as never);
      expect(run(scenario).violations).toEqual([]);
    }),
    { numRuns: 8, seed: 4 },
  );
  expect(new Set([...sizes].map(({ controller }) => controller))).toEqual(new Set([3, 4, 5]));
  expect(new Set([...sizes].map(({ broker }) => broker))).toEqual(new Set([1, 2, 3]));
});
