/** Read your writes (Terry et al., 1994): a client that wrote 1 and then 2 reads 2, whatever the network duplicates. */
import { expect, test } from "vitest";
import { defineProtocol, run, type ScenarioObject } from "../../sim/index.ts";
import { textsOf } from "../readme/pages.ts";

const STORES = ["quorum-store", "gossip-rumours", "gossip-plumtree", "crdt-lww-register"];

const SCRIPT = [
  { at: "1s", client: "c1", write: "k1", value: 1, to: "n1" },
  { at: "1.2s", client: "c1", write: "k1", value: 2, to: "n1" },
  { at: "3s", client: "c1", read: "k1", to: "n1" },
];

/** The duplicate of the first write arrives at about 2 s. */
function lastValueOf(scenario: ScenarioObject, script: readonly object[] = SCRIPT, message = "write"): unknown {
  const timing = [{ at: "1s", for: "50ms", node: "c1", message, to: "n1", takes: "1ms", duplicate: "1s" }];
  const { history } = run({ version: 2, nodes: 3, duration: "4s", workload: { script }, timing, ...scenario });
  expect(history.at(-1)).toMatchObject({ type: "ok", f: "read" });
  return history.at(-1)!.value;
}

test.each(STORES)("%s applies a late duplicate again only without a session guarantee", (protocol) => {
  expect(lastValueOf({ protocol })).toBe(1);
  expect(lastValueOf({ protocol, options: { readYourWrites: true } })).toBe(2);
});

test.each(STORES)("%s recognizes a duplicate after a restart", (protocol) => {
  const faults = [{ at: "1.5s", for: "100ms", crash: "n1" }];
  expect(lastValueOf({ protocol, options: { readYourWrites: true }, faults })).toBe(2);
});

test.each(STORES)("in %s, a duplicate does not undo another client's write that its session has read", (protocol) => {
  const script = SCRIPT.with(1, { ...SCRIPT[1]!, client: "c2" }).toSpliced(2, 0, { ...SCRIPT[2]!, at: "1.5s" });
  expect(lastValueOf({ protocol, options: { monotonicReads: true } }, script)).toBe(2);
});

test("a compare-and-set that failed does not succeed as a duplicate", () => {
  const script = [{ at: "1s", client: "c1", cas: "k1", value: [2, 3], to: "n1" }, ...SCRIPT.slice(1)];
  expect(lastValueOf({ protocol: "quorum-store" }, script, "cas")).toBe(3);
  expect(lastValueOf({ protocol: "quorum-store", options: { readYourWrites: true } }, script, "cas")).toBe(2);
});

test("the manual's session table applies each write once, also across a restart", () => {
  const example = textsOf("scenarios/manual/protocols/extras.md", "ts").find((text) => text.includes("firstOpen"))!;
  const handle = new Function("state", "request", "ctx", "apply", `"use strict";\n${example}`);
  const apply = (state: any, { key, value }: any) => {
    state.values[key] = value;
    return { type: "ok" };
  };
  const protocol = defineProtocol<any>({
    name: "one-server",
    boot: () => ({ values: {}, sessions: {} }),
    durable: ["values", "sessions"],
    onMessage: {},
    onRequest: {
      write: (state, request, ctx) => handle(state, request, ctx, apply),
      read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    },
  });

  const byTwoClients = SCRIPT.with(1, { ...SCRIPT[1]!, client: "c2" });
  const faults = [{ at: "1.5s", for: "100ms", crash: "n1" }];
  expect(lastValueOf({ protocol, nodes: 1 })).toBe(2);
  expect(lastValueOf({ protocol, nodes: 1, faults }, byTwoClients)).toBe(2);
});
