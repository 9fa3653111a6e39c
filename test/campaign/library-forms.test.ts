// @module-tag core
/** `result.metric`, invariants without memory, and fast-check's combinators. */
import * as fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { defineInvariant, defineScenario, explore, protocols, run, scenarios } from "../../sim/index.ts";

afterEach(() => void vi.restoreAllMocks());

/** Each read takes one round trip of 4 ms. */
const READS = {
  version: 2,
  protocol: "lww-register",
  duration: "4s",
  network: { latency: "2ms" },
  workload: { rate: "100/s", operations: ["read"] },
  faults: [{ at: "2s", for: "1s", partition: [["n1"], "rest"] }],
};

test("`metric` takes the command line's names, measured or not, and is not enumerable", () => {
  const result = run(READS);
  for (const name of ["latency.max", "p50", "latency.p75", "latency.mean@during"])
    expect(result.metric(name), name).toBe(4e6);
  expect(result.metric("availability@before")).toBe(1);
  expect(() => result.metric("latncy.p99")).toThrow(/did you mean .latency\.p99/);
  expect(() => result.metric("availability@durring")).toThrow(/during/);
  expect(structuredClone(result)).toEqual(run(READS));
});

test("`defineScenario` returns its argument, which needs no version", () => {
  expect(defineScenario(READS as never)).toBe(READS);
  expect(defineScenario({ protocol: "raft" })).toEqual({ protocol: "raft" });
});

test("an invariant needs no `begin`, and an invalid one's error names the field", () => {
  const never = { name: "never", summary: "", onChange: () => ({ message: "no", nodes: [] }) };
  expect(run(READS, { invariants: [never] }).violations[0]).toMatchObject({ invariant: "never" });
  expect(explore({ version: 1, protocol: "abd", invariants: [never as never] }).verdict).toBe("fail");
  const invariants = [{ ...never, onEnd: true }] as never;
  expect(() => run(READS, { invariants })).toThrow("`onEnd` of “never” must be a function");
  expect(() => run({ version: 1, protocol: { ...protocols["abd"]!, invariants } })).toThrow("`onEnd` of “never”");
});

const small = (key: string) =>
  scenarios("raft", {
    nodes: [3, 5],
    duration: "2s",
    faults: [],
    expect: { invariants: true },
    fixed: { workload: { clients: 1, rate: "5/s" } },
    invariants: [defineInvariant(key, (node) => node.role !== "leader" || (node.matchIndex[key] ?? 0) >= 0)],
  });

test("a derived counterexample is printed as its scenario file", () => {
  const named = (scenario: any) => ({ ...scenario, name: "mine" });
  const base = small("n1") as fc.Arbitrary<any>;
  vi.spyOn(console, "warn").mockReturnValue();
  for (const derived of [
    base.map(named),
    base.chain((one) => fc.constant(named(one))),
    fc.tuple(base).map(([one]) => named(one)),
  ]) {
    const { counterexample } = fc.check(
      fc.property(derived, (one) => run(one).verdict === "fail"),
      { endOnFailure: true },
    );
    expect(fc.stringify(counterexample)).toMatch(/^[^]{0,1000}\nname: mine\n[^]{0,1000}$/);
  }
});

test("an async property warns of a key that no run has, and not of one that a later run has", async () => {
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  for (const key of ["n5", "n9"]) {
    let count = 0;
    const growing = small(key).map((one) => ({ ...one, nodes: (count += 1) === 1 ? 3 : 5 })) as fc.Arbitrary<any>;
    await fc.assert(
      fc.asyncProperty(growing, async (one) => void run(one)),
      { numRuns: 4, seed: 501 },
    );
  }
  await vi.waitFor(() => expect(warn.mock.calls.join()).toContain("n9"), 10_000);
  expect(warn.mock.calls.join()).not.toContain("n5");
});

test.each([
  ["crdt-lww-register", "write"],
  ["crdt-lww-cart", "add"],
])("%s names the later of two partitioned updates as the winner", (protocol, f) => {
  const script = [1, 2].map((nth) => ({ at: `2.${nth}s`, client: `c${nth}`, to: `n${nth}`, [f]: "x", value: nth }));
  const [discarded, ...others] = run({ ...READS, protocol, workload: { script } }).fates!.discarded;
  expect(others).toEqual([]);
  expect(discarded!.winner).toBeGreaterThan(discarded!.id);
});
