// @module-tag core
import { expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { preferenceList, ringOf } from "../../../protocols/quorum-store/ring/ring.ts";
import { run } from "../../../sim/index.ts";

const store: any = protocols["quorum-store"];
const keys = Array.from({ length: 20 }, (_, at) => `k${at + 1}`);
/** A key whose only replica changes from n1 to n2. */
const moved = keys.find((key) => preferenceList(ringOf(["n1", "n2"], 8), key)[0] === "n2")!;

it("a former replica that missed the end of a join serves a stale read, although R + W > N", () => {
  const verdictWith = (faults: any[]) =>
    run({
      version: 1,
      protocol: store,
      nodes: 1,
      options: { N: 1, R: "ALL", W: "ALL", tokens: 8, ringDelay: "400ms", antiEntropy: "0s" },
      duration: "2s",
      network: { latency: "1ms" },
      workload: {
        clients: 1,
        script: [
          { at: "1s", client: "c1", write: moved, to: "n2" },
          { at: "1.2s", client: "c1", read: moved, to: "n1" },
        ],
      },
      faults: [{ at: "100ms", join: "n2" }, ...faults],
      expect: { linearizable: true },
    }).verdict;
  expect([verdictWith([]), verdictWith([{ at: "450ms", for: "200ms", isolate: "n1" }])]).toEqual(["pass", "fail"]);
});

it("a coordinator that ignores pending replicas violates an invariant", () => {
  const write = (state: any, request: any, ctx: any) => {
    const { next } = state;
    state.next = state.members;
    store.onRequest.write(state, request, ctx);
    state.next = next;
  };
  const violated = (protocol: any) =>
    run({
      version: 1,
      protocol,
      nodes: 3,
      options: { N: 3, W: "ALL", antiEntropy: "0s" },
      duration: "1s",
      workload: { rate: "50/s", keys: { count: 10 }, operations: { write: 1 } },
      faults: [{ at: "100ms", join: "n4" }],
      expect: { invariants: true },
    }).violations.map(({ invariant }) => invariant)[0];
  expect(violated(store)).toBeUndefined();
  expect(violated({ ...store, name: "forgetful", onRequest: { ...store.onRequest, write } })).toBe(
    "writes reach pending replicas",
  );
});

it.each([
  ["a join", { join: "n4" }, { join: "n5" }],
  ["a decommission", { decommission: "n2" }, { join: "n4" }],
  ["a decommission that overlaps another", { decommission: "n2" }, { decommission: "n3" }],
])("writes stay readable when %s finishes before a later ring change", (_, first, second) => {
  const script = (f: string, fromMs: number) =>
    keys.map((key, at) => ({ at: `${fromMs + at}ms`, client: "c1", to: "n1", [f]: key }));
  const { verdict } = run({
    version: 1,
    protocol: store,
    nodes: 3,
    options: { N: 1, R: 1, W: 1, antiEntropy: "0s" },
    duration: "2s",
    network: { latency: "2ms" },
    workload: { clients: 1, retry: false, script: [...script("write", 920), ...script("read", 1450)] },
    faults: [
      { at: "100ms", ...first },
      { at: "900ms", ...second },
    ] as any[],
    expect: { linearizable: true },
  });
  expect(verdict).toBe("pass");
});
