/** What was not tested does not pass, and what a correct check does stays a pass. */
import { expect, test, vi } from "vitest";
import { assertProperty, defineInvariant, run, verify } from "../../sim/index.ts";
import { slow } from "../cases.ts";

vi.spyOn(console, "warn").mockImplementation(() => undefined);

const raft = { protocol: "raft", duration: "3s", workload: { rate: "20/s" } };
const verdictWith = (predicate: (node: any) => boolean, options = {}) =>
  run(raft, { invariants: [defineInvariant("mine", predicate, options)] }).verdict;

test.each<[string, (node: any) => boolean, string]>([
  ["a misspelt field of an entry", (node) => !node.log.some((entry: any) => entry.trem > 1), "unknown"],
  ["a destructured one", (node) => !node.log.some(({ trem }: any) => trem > 1), "unknown"],
  [
    "one of a record in an entry",
    (node) => !node.log.some((entry: any) => entry.command?.f && entry.command.ky),
    "unknown",
  ],
  ["a declared optional field", (node) => !node.log.some((entry: any) => entry.configuration), "pass"],
  ["a read with ??", (node) => node.log.every((entry: any) => (entry.epoch ?? 0) < 1), "pass"],
  ["a read with ?.", (node) => !node.log.some((entry: any) => entry.lease?.holder), "pass"],
  ["a comparison with undefined", (node) => node.log.every((entry: any) => entry.error === undefined), "pass"],
  ["a computed key", (node) => !node.log.some((entry: any) => entry[node.role]), "pass"],
  ["a string that never occurs", (node) => node.role !== "Leader", "pass"],
])("an invariant with %s", (_, predicate, verdict) => {
  expect(verdictWith(predicate)).toBe(verdict);
});

test("`mayNeverFail` allows a field that no state has, at any depth", () => {
  expect(verdictWith((node) => !node.log.some((entry: any) => entry.trem), { mayNeverFail: true })).toBe("pass");
  expect(verdictWith((node) => !node.trem, { mayNeverFail: true })).toBe("pass");
});

const idle = { name: "idle", onMessage: {}, onTimer: {}, onRequest: {} };

test.each([
  [{ owner: "a" }, "unknown"],
  [{ owner: "a", token: null }, "pass"],
])("a protocol's own invariant reads `token` of %o", (lease, verdict) => {
  const invariants = [defineInvariant("small tokens", (node: any) => !(node.lease.token > 5))];
  const protocol = { ...idle, boot: () => ({ lease }), invariants };
  expect(run({ protocol, duration: "1s" } as never).verdict).toBe(verdict);
});

test.each([
  ["leader", "unknown"],
  ["n1", "pass"],
])("a limit on lost writes, with a crash of %s in a store without a leader", (crash, verdict) => {
  const faults = [{ at: "1s", for: "1s", crash }];
  const scenario = { ...raft, protocol: "quorum-store", faults, expect: { "writes.lost": "== 0" } };
  expect(run(scenario as never).verdict).toBe(verdict);
});

test("`converged` is skipped if only one replica is running", () => {
  const { expectations, notAsked } = run({ ...raft, nodes: 1, duration: "8s", expect: { converged: true } });
  expect(expectations.map(({ name }) => name)).not.toContain("converged");
  expect(notAsked).toMatchObject([{ name: "converged", reason: expect.stringContaining("only one replica") }]);
});

test("a field that only a late run fills is not called always empty", slow, async () => {
  let items = 0;
  const protocol = {
    ...idle,
    boot: (ctx: any) => ({ bucket: ctx.pick([...Array(300).keys()]) === 0 ? [1] : [] }),
    invariants: [defineInvariant("small items", (node: any) => node.bucket.every((item: number) => item < 5))],
  };
  const filled = defineInvariant("counts", (node: any) => ((items += node.bucket.length), true), {
    mayNeverFail: true,
  });
  const options = { search: "basic", probe: true, runs: 60, invariants: [filled] } as const;

  await assertProperty(protocol as never, { ...options, runs: 20, probe: false });
  expect(items).toBe(0);
  const { warnings } = await assertProperty(protocol as never, options);
  expect(items).toBeGreaterThan(0);
  expect(warnings.join()).not.toContain("always empty");
});

test("a signal ends a property, and the hunt of `verify`", async () => {
  const reason = { name: "TimeoutError" };
  await expect(assertProperty("raft", { runs: 1e6, signal: AbortSignal.timeout(50) })).rejects.toMatchObject(reason);
  await expect(verify("raft", { time: "1h", workers: 1, signal: AbortSignal.timeout(50) })).rejects.toMatchObject(
    reason,
  );
  await expect(verify("raft", { signal: 5 as never })).rejects.toThrow("`signal` must be an AbortSignal");
});

test("an object in `set` is applied like its text", () => {
  const digestWith = (network?: object | string) => run(raft, { set: network ? { network } : {} }).digest;
  expect(digestWith({ latency: "20ms" })).toBe(digestWith("{ latency: 20ms }"));
  expect(digestWith({ latency: "20ms" })).not.toBe(digestWith());
});
