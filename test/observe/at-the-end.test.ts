import fc from "fast-check";
import { expect, test } from "vitest";
import { askingForPromises } from "../../sim/campaign/checks/asking.ts";
import { commonScenario } from "../../sim/campaign/jobs/scenario.ts";
import { defineProtocol, run, scenarios } from "../../sim/index.ts";

/** Takes what is written as a job, and never does it. */
const idle = defineProtocol<{ jobs: number }>({
  name: "idle",
  boot: () => ({ jobs: 0 }),
  onMessage: {},
  onRequest: {
    write(state, request, ctx) {
      state.jobs += 1;
      ctx.reply(request, { type: "ok" });
    },
  },
  invariants: [
    {
      name: "drained",
      summary: "In the end no job waits.",
      begin: () => ({}),
      onEnd: (_memory, { nodes, shown }) => {
        const waiting = nodes.filter((node) => (shown(node) as { jobs: number }).jobs > 0);
        return waiting.length === 0
          ? undefined
          : { message: `${waiting.join(" and ")} still had jobs`, nodes: waiting };
      },
    },
  ],
});

const workload = { clients: 1, rate: "50/s", operations: { write: 1 }, until: "1s" } as const;

test("an invariant is asked at the end, once, when all has been calm for two seconds", () => {
  const { violations, verdict, notAsked } = run({ version: 1, protocol: idle, nodes: 1, duration: "3s", workload });
  expect(violations.map(({ invariant, message, atNs }) => [invariant, message, atNs])).toEqual([
    ["drained", "n1 still had jobs", 3e9],
  ]);
  expect(verdict).toBe("fail");
  expect(notAsked).toBeUndefined();
});

test.each([
  ["the workload goes on", "2.9s", []],
  ["a fault ended a second ago", "4s", [{ at: "500ms", for: "2500ms", slow: { nodes: "n1", by: "1ms" } }]],
])("it is asked after the end where %s", (_when, duration, faults) => {
  const { violations, notAsked } = run({ version: 1, protocol: idle, nodes: 1, duration, workload, faults });
  expect(violations.map(({ message }) => message)).toEqual([expect.stringContaining("after the end of the run")]);
  expect(notAsked).toBeUndefined();
});

test("it is not asked where a fault lasts to the end, and the run says so", () => {
  const faults = [{ at: "500ms", pause: "n1" }];
  const { violations, notAsked } = run({ version: 1, protocol: idle, nodes: 1, duration: "4s", workload, faults });
  expect(violations).toEqual([]);
  expect(notAsked?.map(({ name }) => name)).toContain("drained");
});

test.each([
  ["without clients", { clients: 0 }, []],
  [
    "two seconds after the last operation of a script",
    { clients: 1, script: [{ at: "1s", client: "c1", write: "k1" }] },
    ["drained"],
  ],
])("it is asked %s, though the workload does not say when it ends", (_when, own, broken) => {
  const { violations, notAsked } = run({ version: 1, protocol: idle, nodes: 1, duration: "3s", workload: own });
  expect([violations.map(({ invariant }) => invariant), notAsked]).toEqual([broken, undefined]);
});

test("drawn scenarios end in calm, unless they are to be too short for that", () => {
  const failsAfterEnd = (duration?: string): boolean[] =>
    fc
      .sample(scenarios(idle, duration === undefined ? {} : { duration }), { numRuns: 10, seed: 1 })
      .map((scenario) => run(scenario).evidenceSettings !== undefined);
  expect(failsAfterEnd()).not.toContain(true);
  expect(failsAfterEnd("2s")).toContain(true);
});

test.each([
  ["the workload goes on", {}, []],
  ["the runs stop at an event", { workload, stop: { event: "violation" } }, ["drained"]],
  ["all is calm after a restart", { workload, faults: [{ at: "500ms", restart: "n1" }] }, []],
])("a hunt says whether it is left out where %s", (_when, more, names) => {
  const plan = {
    text: JSON.stringify({ version: 1, protocol: "idle", duration: "4s", ...more }),
    file: "-",
    overrides: [],
    mostEvents: 1,
  };
  expect(askingForPromises(plan, commonScenario(plan, 1, { idle }), { idle }).notAsked.map(({ name }) => name)).toEqual(
    names,
  );
});
