import { expect, test } from "vitest";
import type { Outcome } from "../../../sim/campaign/jobs/job.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { defineCrdt, explore, run, type AnyProtocol } from "../../../sim/index.ts";
import { Stream } from "../../../sim/kernel/stream.ts";
import { Dice } from "../../../sim/scenario/random/dice.ts";
import { LiveSession } from "../../../viz/live/worker/session.ts";
import { actionFor } from "../../viz/live/play.ts";
import { sampled, slow } from "../../cases.ts";
import { counter, flag, orswot, register, rga } from "./custom-types.ts";

const types = { counter, flag, orswot, register, rga };

/** Up to the first outcome that is no pass. */
function hunt(own: AnyProtocol, runs: number): Outcome {
  const protocols = { own };
  const plan = swarmPlan("own", protocols);
  for (let seed = 1; ; seed += 1) {
    const outcome = runJob(plan, { index: seed - 1, seed }, { protocols });
    if (outcome.kind !== "pass" || seed === runs) return outcome;
  }
}

test.each(Object.entries(types))("a correct %s passes a hunt", slow, (_, type) => {
  const { kind, failures, message, operations } = hunt(type(), sampled(1, 100));
  expect([kind, failures, message]).toEqual(["pass", [], undefined]);
  expect(operations!.bareMerges).toBeGreaterThan(0);
});

test.each([
  ["counter", "one-total", 3, /add up to/],
  ["counter", "last-copy", 2, /older state/],
  ["counter", "in-place", 1, /frozen/],
  ["register", "ties", 2, /not commutative/],
  ["register", "wall-clock", 4, /must replace it\. Clocks are skewed/],
  ["register", "falsy", 1, /no write of that value/],
  ["orswot", "riak", 9, /not associative|a remove saw every/],
  ["orswot", "concatenates", 1, /must drop duplicates/],
  ["rga", "at-start", 2, /belongs after/],
  ["rga", "ties", 2, /not commutative/],
  ["rga", "text-order", 14, /belongs before/],
  ["flag", "count-not-saved", 6, /older state|`spec` returns true/],
] as const)(
  "a hunt shows the %s's bug %s in at most %i steps, which pass once it is fixed",
  slow,
  (type, bug, steps, cause) => {
    const outcome = hunt(types[type](bug), 20);
    expect([outcome.kind, outcome.message]).toEqual(["fail", undefined]);
    const { message, minimal } = outcome.failures[0]!;
    expect(message).toMatch(cause);
    expect(minimal!.steps.length).toBeLessThanOrEqual(steps);
    const fixed = run(minimal!.text, { protocols: { own: types[type]() } });
    expect([fixed.verdict, fixed.warnings ?? []]).toEqual(["pass", []]);
  },
);

test("explore finds replicas that do not converge, and passes those that do", slow, () => {
  const bounds = { nodes: 2, explore: { operations: 2, timeouts: 1, clients: 1 } };
  expect(explore({ version: 1, protocol: types.register("ties"), ...bounds }).verdict).toBe("fail");
  expect(explore({ version: 1, protocol: types.register(), ...bounds }).verdict).toBe("pass");
  const bundled = {
    protocol: "crdt-lww-register",
    nodes: 2,
    explore: { ...bounds.explore, clocks: "stopped" as const },
  };
  expect(explore({ ...bundled, options: { mutant: "ties-not-broken" } }).verdict).toBe("fail");
  expect(explore(bundled).verdict).toBe("pass");
});

test("a live session of documents that is rewound has the digest of its scenario", () => {
  const protocols = { own: flag() };
  const session = new LiveSession({ setups: [{ protocol: "own" }], actions: [] }, () => protocols);
  for (let move = 0; move < 30; move += 1) {
    const action = actionFor(session.frame(), move % 9, 7 * move);
    if (action !== undefined) session.act(action);
    session.advance(move % 5 === 4 ? -150e6 : 120e6);
  }
  const { source, digest } = session.export()[0]!;
  expect(source).toMatch(/enable/);
  expect(run(source, { protocols })).toMatchObject({ digest, violations: [] });
});

const maximum = {
  name: "max",
  initial: 0,
  updates: { raise: (a: number, b: number) => Math.max(a, b) },
  merge: Math.max,
  value: Number,
};

test("a run says that a type has no specification, and its clients do not retry", () => {
  const result = run({
    version: 1,
    protocol: defineCrdt(maximum),
    duration: "1s",
    faults: [{ at: "0s", for: "500ms", pause: "n1" }],
  });
  expect(String(result.notes)).toContain("max has no `spec`");
  expect(result.metrics["operations.retries"]).toBe(0);
});

test.each([
  [{ spec: "set" }, /`spec` must be counter, register, add-wins-set, list or a function/],
  [{ spec: "counter" }, /defines increment and decrement, but not `raise`/],
  [{ merge: undefined }, /`merge` must be a function/],
  [{ join: Math.max }, /`join` is not one of the fields/],
  [{ initial: new Set() }, /`initial` gave a Set.*`create` and `encode`/],
  [{ updates: {} }, /`updates` must have a function/],
])("the definition %o is refused", (change, message) => {
  expect(() => defineCrdt({ ...maximum, ...change } as never)).toThrow(message);
});

test("a bare search yields between updates, so a long sequence of slow ones is not reported as a hang", () => {
  let calls = 0;
  const raise = (a: number, b: number): number => {
    calls += 1;
    return Math.max(a, b);
  };
  const search = defineCrdt({ ...maximum, updates: { raise } }).bareSearch!(new Dice(new Stream("1")), 3);
  const callsPerStep = Array.from({ length: 100 }, () => {
    calls = 0;
    search.next();
    return calls;
  });
  expect(Math.max(...callsPerStep)).toBe(1);
});
