import fc from "fast-check";
import { expect, test } from "vitest";
import { check, type HistoryEvent, transactionsOf, verifyTransactions } from "../../../sim/check/index.ts";
import { defineProtocol, run } from "../../../sim/index.ts";
import { cases, dated } from "../../cases.ts";
import { historyOf, type Step, txn } from "../transactions/notation.ts";

type Model = "list-append" | "rw-register";

function outcomeOf(history: readonly HistoryEvent[], model: Model): string {
  const verdict = check(history, { model, consistency: "readUncommitted", minimal: true });
  expect(verifyTransactions(verdict, transactionsOf(history)).outcome).toBe("verified");
  return verdict.anomalies?.join() ?? verdict.verdict;
}

/** Adya's PL-1 forbids G0 and allows G1a, G1b and G1c; Elle adds duplicate elements. */
test.each<[string, Model, string[], string]>([
  ["an aborted read", "rw-register", ["fail: wx1", "rx1"], "pass"],
  ["an intermediate read", "list-append", ["ax1ax2", "rx1"], "pass"],
  ["circular information flow", "list-append", ["ax1ry2", "ay2rx1"], "pass"],
  ["an append that is rolled back", "list-append", ["fail: ax1", "rx1", "ax2", "rx2"], "pass"],
  ["a write cycle", "list-append", ["ax1ay1", "ax2ay2", "rx12ry21"], "G0"],
  ["a write cycle behind an aborted read", "list-append", ["fail: ax3", "ax1ay1", "ax2ay2", "rx312ry21"], "G0"],
  ["interleaved appends", "list-append", ["ax1ax3", "ax2", "rx123"], "G0"],
  ["registers that overwrite each other", "rw-register", ["wx1ry2wy3", "wy2rx1wx4"], "G0"],
  ["a value that was never written", "rw-register", ["rx7"], "garbage-read"],
  ["an element twice", "list-append", ["ax1", "rx11"], "duplicate-elements"],
])("%s", (_, model, texts, expected) => {
  expect(
    outcomeOf(
      historyOf(
        texts.map((text) => txn(text, model)),
        true,
      ),
      model,
    ),
  ).toBe(expected);
});

const schedules = fc.array(fc.tuple(fc.nat(2), fc.constantFrom("x", "y"), fc.boolean()), {
  minLength: 6,
  maxLength: 12,
});

/** Runs three transactions on a store without any isolation, and then one that reads both lists. */
function interleaved(schedule: readonly (readonly [number, string, boolean])[]) {
  const lists: { [key: string]: number[] } = { x: [], y: [] };
  const steps: Step[][] = [[], [], []];
  for (const [at, [t, key, isRead]] of schedule.entries()) {
    if (!isRead) lists[key] = [...(lists[key] ?? []), at];
    steps[t]?.push(isRead ? ["r", key, lists[key]] : ["append", key, at]);
  }
  const all = [...steps, Object.entries(lists).map(([key, list]): Step => ["r", key, list])];
  const writers = Object.values(lists).map((list) => list.map((at) => schedule[at]?.[0] ?? 0));
  return {
    history: historyOf(
      all.map((one) => ({ steps: one })),
      true,
    ),
    writers,
  };
}

test("a store without isolation passes exactly if one order of the transactions explains every list", () => {
  const orders = ["012", "021", "102", "120", "201", "210"];
  const seen = new Set<string>();
  const property = fc.property(schedules, (schedule) => {
    const { history, writers } = interleaved(schedule);
    const follows = (order: string, list: readonly number[]): boolean =>
      list.every((t, at) => at === 0 || order.indexOf(`${list[at - 1]}`) <= order.indexOf(`${t}`));
    const expected = orders.some((order) => writers.every((list) => follows(order, list))) ? "pass" : "G0";
    expect(outcomeOf(history, "list-append")).toBe(expected);
    seen.add(expected);
  });
  fc.assert(property, { seed: dated(1), numRuns: cases(200) });
  expect(seen.size).toBe(2);
});

test("a scenario can expect it of a protocol that keeps the writes of failed transactions", () => {
  const protocol = defineProtocol<{ values: { [key: string]: any } }, any>({
    name: "no-rollback",
    model: "rw-register",
    boot: () => ({ values: {} }),
    onMessage: {},
    onRequest: {
      txn(state, request, ctx) {
        const value = (request.value as Step[]).map(([f, key, written]) => {
          if (f === "w") state.values[key] = written;
          return [f, key, state.values[key] ?? null];
        });
        ctx.reply(request, request.operation % 2 === 0 ? { type: "ok", value } : { type: "fail", error: "aborted" });
      },
    },
  });
  const workload = { rate: "50/s", keys: { count: 2 }, until: "1s" };
  const expected = { readUncommitted: true, readCommitted: false };
  expect(run({ version: 1, protocol, nodes: 1, duration: "2s", workload, expect: expected }).verdict).toBe("pass");
});
