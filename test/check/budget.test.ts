import fc from "fast-check";
import { expect, test } from "vitest";
import { check, type HistoryEvent, isolationLevels, levels, type Operation } from "../../sim/check/index.ts";
import { plainModel } from "../../sim/check/models/plain.ts";
import { registerHistory } from "./histories.ts";
import { histories } from "./isolation/histories.ts";
import { historyOf, objects } from "./objects.ts";
import { sampled, slow } from "../cases.ts";

/** What is said within a few configurations is what is said within many, or that it is not known. */
function agrees(history: readonly HistoryEvent[] | readonly Operation[], model: string, consistency: string, counts: Map<string, number>): void {
  const whole = check(history, { model, consistency }).verdict;
  for (const budget of [1, 10]) {
    const { verdict } = check(history, { model, consistency, budget });
    if (verdict !== "unknown") expect([consistency, budget, verdict]).toEqual([consistency, budget, whole]);
    counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
  }
}

test("a budget that ends is never a verdict: registers at all levels, 100 histories", slow, () => {
  const counts = new Map<string, number>();
  fc.assert(fc.property(registerHistory(12, false, 4), (operations) => Object.keys(levels).forEach((level) => agrees(operations, "kv", level, counts))), { numRuns: sampled(25, 5000) });
  expect(counts.get("unknown")).toBeGreaterThan(10);
});

test.each(["queue", "set", "log", "multi-register"] as const)("a budget that ends is never a verdict: %s, 60 histories", (model) => {
  const counts = new Map<string, number>();
  fc.assert(fc.property(historyOf(objects[model], { most: 10 }), (operations) => ["linearizable", "sequential"].forEach((level) => agrees(operations, model, level, counts))), { numRuns: sampled(15, 3000) });
  expect(counts.get("unknown")).toBeGreaterThan(3);
});

test.each(["rw-register", "list-append"] as const)("a budget that ends is never a verdict: %s at all levels, 60 histories", (model) => {
  fc.assert(fc.property(histories(model, 10), (history) => Object.keys(isolationLevels).forEach((level) => agrees(history, model, level, new Map()))), { numRuns: sampled(15, 3000) });
});

/** Concurrent adds of one element each, and then a read that has none. The search tries every order of them. */
function lostAdds(elementLength: number): HistoryEvent[] {
  const elements = Array.from({ length: 30 }, (_, at) => String(at).padStart(elementLength, "x"));
  const eventOf = (type: "invoke" | "ok", f: string, process: number, value: unknown, time: number): HistoryEvent =>
    ({ process, client: `c${process}`, type, f, key: "k", value, time });
  const adds = (type: "invoke" | "ok", time: number) =>
    elements.map((element, process) => eventOf(type, "add", process, element, time));
  const read = [eventOf("invoke", "read", 99, null, 3), eventOf("ok", "read", 99, [], 4)];
  return [...adds("invoke", 1), ...adds("ok", 2), ...read];
}

test("a budget buys fewer transitions of a large state than of a small one", () => {
  const transitionsWith = (elementLength: number): number => {
    let transitions = 0;
    const model = plainModel<string[]>({
      name: "growing set",
      summary: "a set without a fast check",
      initial: [],
      changes: {
        add(elements, { input }) {
          transitions += 1;
          return [...elements, String(input)].sort();
        },
      },
      looks: { read: (elements) => elements.length === 0 },
    });
    expect(check(lostAdds(elementLength), { model, budget: 500 }).verdict).toBe("unknown");
    return transitions;
  };
  // The states' texts are about twenty times as long.
  expect(transitionsWith(100)).toBeLessThan(transitionsWith(2) / 5);
});
