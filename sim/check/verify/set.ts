/** Verifies the set anomalies that need no order: a duplicate in a read, and an element that was read and then lost. */
import type { Operation } from "../history.ts";
import { valueText } from "../models/model.ts";
import type { Verdict } from "../verdict.ts";
import type { Verification } from "./verify.ts";

export function verifySetAnomaly({ anomalies = [], failure }: Verdict, operations: readonly Operation[]): Verification {
  const named = (failure?.operations ?? []).flatMap(
    (index) => operations.find((operation) => operation.index === index) ?? [],
  );
  const [first = [], last = []] = named.map(({ output }) => (Array.isArray(output) ? output.map(valueText) : []));
  const [before, after] = named;
  const removed = operations.filter(({ f, key }) => f === "remove" && key === before?.key);
  const isLost = (text: string): boolean =>
    !last.includes(text) && !removed.some(({ input }) => valueText(input) === text);
  const isShown =
    anomalies[0] === "lost"
      ? before !== undefined && after !== undefined && before.returned < after.invoked && first.some(isLost)
      : new Set(first).size < first.length;
  return isShown
    ? { outcome: "verified", why: "the reads in the counterexample show the anomaly" }
    : { outcome: "wrong", why: "the reads in the counterexample do not show the anomaly" };
}
