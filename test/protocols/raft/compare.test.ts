import { expect, it } from "vitest";
import { raft } from "../../../protocols/raft/index.ts";
import { run } from "../../../sim/index.ts";
import { defineSystem, ms, type Value } from "../../../sim/protocol.ts";

// The same record, with its keys in a different order.
const written = (version: number): Value => ({ owner: "n1", version });
const compared = (version: number): Value => ({ version, owner: "n1" });

/** n1 increments a version by compare-and-set, and emits `swapped` or `mismatch`. */
const versionedRecord = defineSystem<{ version: number }, never, "swap">({
  name: "versioned-record",
  parts: { store: raft },
  boot(ctx) {
    if (ctx.self === "n1") ctx.setTimer("swap", ms(500));
    return { version: 0 };
  },
  onMessage: {},
  onRequest: {},
  onTimer: {
    swap({ version }, ctx) {
      const expected = version === 0 ? null : compared(version);
      ctx.ask("store", { f: "cas", key: "record", value: [expected, written(version + 1)] });
    },
  },
  onAnswer(state, { reply }, ctx) {
    ctx.emit(reply.type === "ok" ? "swapped" : "mismatch");
    if (reply.type === "ok") state.version += 1;
    // The fourth attempt expects a version that was never written, and must fail.
    if (state.version === 3) state.version = 7;
    if (reply.type === "ok") ctx.setTimer("swap", ms(10));
  },
  events: { swapped: "A compare-and-set succeeds.", mismatch: "A compare-and-set fails." },
  metrics: {
    swaps: { event: "swapped", summary: "Successful compare-and-sets." },
    mismatches: { event: "mismatch", summary: "Failed compare-and-sets." },
  },
});

const scenario = {
  version: 1,
  protocol: "versioned-record",
  nodes: 3,
  duration: "1s",
  workload: { clients: 0 },
} as const;
const protocols = { "versioned-record": versionedRecord };

it("a compare-and-set ignores the order of a record's keys, and fails on a different record", () => {
  const { metrics, violations } = run(scenario, { protocols });
  expect([metrics["swaps.count"], metrics["mismatches.count"], violations]).toEqual([3, 1, []]);
});

it("the mutant compares-serialized-values is caught", () => {
  const { metrics, violations } = run(scenario, { protocols, mutant: "store/compares-serialized-values" });
  expect(metrics["swaps.count"]).toBe(1);
  expect(violations.map(({ invariant }) => invariant)).toEqual(["store/compare-and-set compares by value"]);
});
