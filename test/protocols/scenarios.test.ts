import { describe, expect, it } from "vitest";
import type { RunResult } from "../../sim/result/result.ts";
import { faults as kinds } from "../../sim/world/faults/index.ts";
import { bundled, load, runFile } from "./running.ts";
import { slow } from "../cases.ts";

const names = ["raft", "lww-register", "abd", "chain", "counter", "crdt", "gossip", "quorum-store", "hotstuff"].flatMap(bundled);

/** Settings that make the largest scenarios smaller. The nightly runs them as they are bundled. */
const smaller: { readonly [name: string]: { readonly [path: string]: string } } = {
  "quorum-store/siblings-explode": { "workload.until": "1600ms", duration: "2s" },
  "gossip/tree-of-a-thousand": { nodes: "300", "faults.0.crash": "random(15)" },
};

const results = new Map<string, RunResult>();

/** Each scenario is run once. */
function resultOf(name: string): RunResult {
  const overrides = Object.entries(smaller[name] ?? {}).map(([path, value]) => ({ path, value }));
  const known = results.get(name) ?? runFile(`scenarios/${name}.yaml`, { overrides });
  results.set(name, known);
  return known;
}

describe("the bundled scenarios", () => {
  it.each(names)("%s passes", (name) => {
    const { verdict, expectations } = resultOf(name);
    expect([verdict, expectations.filter((one) => one.verdict !== "pass")]).toEqual(["pass", []]);
    expect(resultOf(name).remarks?.filter(({ kind }) => kind.startsWith("fault.")) ?? []).toEqual([]);
  });

  it.each(Object.keys(smaller))("%s passes at its full size", slow, (name) => {
    const { verdict, expectations, remarks = [] } = runFile(`scenarios/${name}.yaml`);
    expect([verdict, expectations.filter((one) => one.verdict !== "pass")]).toEqual(["pass", []]);
    expect(remarks.filter(({ kind }) => kind.startsWith("fault."))).toEqual([]);
  });

  it("keep the digest of release f731555 under random faults on Raft, so that stored journals resume", () => {
    expect(resultOf("raft/random-faults").digest).toBe("babcd908f8f44677");
  });

  it("show every kind of fault, each striking somebody", () => {
    const shown = new Set(names.flatMap((name) => resultOf(name).faults.filter(({ did }) => did).map(({ fault }) => fault)));
    // These are for `services`, which no bundled scenario has. test/services/host runs each.
    const ofServices = ["kill", "stop", "deploy", "exec", "reset", "hold", "stall", "killChild", "action", "load", "silentClient"];
    expect(Object.keys(kinds).filter((kind) => !shown.has(kind))).toEqual(ofServices);
  });

  it.each(names)("%s says what it shows, and its name is a sentence's worth", (name) => {
    const scenario = load(`scenarios/${name}.yaml`);
    expect(scenario.description.length).toBeGreaterThan(100);
    expect(scenario.name).not.toBe(name.split("/")[1]);
  });
});

describe("a scenario that tells what happens otherwise is right", () => {
  it.each([
    ["raft/crash-amid-effects", "reply-before-persist", "invariants"],
    ["raft/stopped-clock", "unconfirmed-reads", "linearizable"],
    ["lww-register/clog", "last-heard-wins", "invariants"],
    ["raft/transactions", "local-reads", "strictSerializable"],
    ["raft/transactions", "follower-reads", "strictSerializable"],
    ["raft/transactions", "latest-sequence-only", "strictSerializable"],
  ])("%s fails with the mutant %s: %s", (name, mutant, expectation) => {
    const { expectations } = runFile(`scenarios/${name}.yaml`, { mutant }, { purpose: "search" });
    expect(expectations.find((one) => one.name === expectation)?.verdict).toBe("fail");
  });

  it("what dirty pages keep, clean ones lose: the two scenarios of a sync that is asked for again have the same faults but for that", () => {
    const [clean, dirty] = ["sync-error-ignored", "sync-error-dirty"].map((name) => load(`scenarios/raft/${name}.yaml`).world.faults.map(({ kind, start, lasts, params: { pages, ...params } }) => ({ kind, start, lasts, params })));
    expect(dirty).toEqual(clean);
  });

  it("Figure 8: an entry that was counted and called committed is missing in the leader of term 4", () => {
    const { violations } = runFile("scenarios/raft/figure-8.yaml", { mutant: "commit-old-term" });
    expect(violations[0]?.invariant).toBe("leaders commit in their own term");
    expect(violations[1]?.invariant).toBe("leader completeness");
    expect(violations[1]?.nodes).toEqual(["n5"]);
    expect(violations[1]?.message).toMatch(/^n5 was elected in term 4 without entry \d+ of term 1 \(log\[\d+\]\), which had been committed in term 3$/);
  });

  it.each([2, 3, 4, 5, 6])("Figure 8 happens under seed %i too", (seed) => {
    const { violations } = runFile("scenarios/raft/figure-8.yaml", { seed, mutant: "commit-old-term" }, { purpose: "search" });
    expect(violations[1]?.nodes).toEqual(["n5"]);
  });
});
