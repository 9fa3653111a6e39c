/** Drawn scenarios for protocols whose clients are programs, that have commands, and that are upgraded. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { askingForPromises } from "../../sim/campaign/checks/asking.ts";
import { commonScenario } from "../../sim/campaign/jobs/scenario.ts";
import { run, scenarios } from "../../sim/index.ts";
import { slow } from "../cases.ts";
import { planOf, registry } from "./shrink-support.ts";

const kinds = (faults: readonly object[] = []): string[] => faults.flatMap((fault) => Object.keys(fault));

it("ABD is linearizable in them, though its clients crash too", slow, () => {
  const drawn = scenarios("abd", { duration: "1s..2s", expect: { linearizable: true } });
  const struck = new Set<string>();
  fc.assert(
    fc.property(drawn, (scenario) => {
      const result = run(scenario);
      for (const { fault, nodes } of result.faults) if (fault === "crash") for (const node of nodes) struck.add(node);
      expect(result.violations).toEqual([]);
      expect(result.verdict).not.toBe("fail");
    }),
    { numRuns: 40, seed: 3 },
  );
  expect([...struck]).toContainEqual(expect.stringMatching(/^c\d/));
});

it("commands and upgrades are drawn where they are named", slow, () => {
  const sample = (protocol: string, faults: string[]): Set<string> =>
    new Set(
      fc
        .sample(scenarios(protocol, { faults }), { numRuns: 20, seed: 3 })
        .flatMap((scenario) => kinds(scenario.faults)),
    );
  expect(sample("raft", ["transfer"])).toContain("transfer");
  expect(sample("counter", ["upgrade"])).toContain("upgrade");
  expect(() => scenarios("raft", { faults: ["upgrade"] })).toThrow("unknown kind of fault 'upgrade'");
});

it("a hunt asks for progress after an upgrade, which is over at once", () => {
  const plan = planOf(
    JSON.stringify({
      version: 1,
      protocol: "counter",
      duration: "10s",
      faults: [{ at: "1s", upgrade: "n1", to: 2 }],
      expect: { invariants: true, linearizable: "off" },
    }),
  );
  const asking = askingForPromises(plan, commonScenario(plan, 1, registry), registry);
  expect([asking.notAsked, commonScenario(asking.plan, 1, registry).expect.map(({ type }) => type)]).toEqual([
    [],
    ["invariants", "progress", "converged"],
  ]);
});
