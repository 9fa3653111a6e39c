import { expect, test } from "vitest";
import { check, modelOf } from "../../sim/check/index.ts";
import { NOTHING, sourcesOf } from "../../sim/check/order/sources.ts";
import { sampled, slow } from "../cases.ts";
import { operationsFrom, type Placed } from "./histories.ts";
import { firstWrong } from "./pairs.ts";
import { replicated } from "./replicated.ts";
import { compareViews, replicatedHistories } from "./views.ts";

const RUNS = sampled(600, 100_000);

for (const isCausal of [false, true]) {
  test(`${isCausal ? "causal memory" : "PRAM"}: layers say what saturation says of ${RUNS} histories of replicas, of which some pass and some fail`, { timeout: 60_000 + 30 * RUNS }, () => {
    const { message, seen } = firstWrong(replicatedHistories, (operations) => compareViews(operations, isCausal), RUNS);
    expect(message).toBeUndefined();
    expect(Math.min(seen.pass, seen.fail)).toBeGreaterThanOrEqual(RUNS / 20);
  });
}

const many = { seed: 3, operations: 5000, clients: 6, keys: 50, cas: 0.05, open: 0.02, wrong: 0, width: 1 };

test("what replicas keep by construction, 5,000 operations have", slow, () => {
  const judge = (kind: "fifo" | "causal", level: string): string => check(replicated({ ...many, kind }), { consistency: level }).verdict;
  expect(judge("causal", "pram")).toBe("pass");
  expect(judge("causal", "causalMemory")).toBe("pass");
  expect(judge("fifo", "pram")).toBe("pass");
  expect(judge("fifo", "causalMemory")).toBe("fail");
});

test("of 5,000 operations, one read of what its session had overwritten is named, as in a small history", () => {
  const operations = replicated({ ...many, kind: "causal", cas: 0, open: 0 });
  const deed = (f: string, value: number, from: number): Placed => ({ client: "c1", key: "z", outcome: "ok", f, input: f === "write" ? value : null, output: f === "write" ? null : value, from, to: from + 1 });
  const wrong = operationsFrom([...operations.map((one): Placed => ({ ...one, from: one.invoked, to: one.returned })), ...[deed("write", -1, 20_000), deed("write", -2, 20_002), deed("read", -1, 20_004)]]);
  const details = ["pram", "causalMemory"].map((consistency) => check(wrong, { consistency }).detail);
  expect(details).toEqual([
    "dependency cycle in which c1's reads require each operation to precede the next: c1's write of -1 to z at 10.001s; c1's write of -2 to z at 10.003s; then back to the first",
    "read of z by c1 returned -1 at 10.005s, although c1's write of -2, which overwrote -1, precedes it",
  ]);
});

test("what never returned and read something is explained by itself, after what its session had been told by then", () => {
  const write = (value: number, from: number, outcome: "ok" | "info"): Placed => ({ client: "c1", key: "x", f: "write", input: value, output: null, outcome, from, to: from + 1 });
  const read = (value: number, from: number): Placed => ({ client: "c2", key: "x", f: "read", input: null, output: value, outcome: "ok", from, to: from + 1 });
  const operations = operationsFrom([write(0, 0, "ok"), write(1, 2, "info"), write(2, 4, "info"), { ...write(3, 6, "info"), f: "cas", input: [2, 3] }, write(4, 8, "info"), write(5, 10, "ok"), read(1, 12), read(2, 14), read(3, 16), read(4, 18)]);
  const sources = sourcesOf(operations, modelOf("kv"));
  if (!("order" in sources)) throw new Error("its values are unique");
  const { operations: told, sessions } = sources.order;
  const views = sources.order.viewsOf(sessions[0]!, (number) => sources.source[number] !== NOTHING);
  expect(views.map((view) => view.map((number) => told[number]!.input))).toEqual([[0, 5], [0, [2, 3]]]);
});

test("where who knew of what takes too much memory, PRAM is decided and causal is not", () => {
  const clients = 1 << 14;
  const write = (client: number, at: number): Placed => ({ client: `c${client}`, key: `k${client}`, f: "write", input: at, output: null, outcome: "ok", from: 2 * at, to: 2 * at + 1 });
  const operations = operationsFrom(Array.from({ length: clients + 1 }, (_, at) => write(at % clients, at)));
  expect(check(operations, { consistency: "pram" }).verdict).toBe("pass");
  const { verdict, detail } = check(operations, { consistency: "causal" });
  expect([verdict, detail]).toEqual(["unknown", "the causal order is too large for memory: 16,385 operations in 16,384 chains (one per session and one per incomplete operation)"]);
});
