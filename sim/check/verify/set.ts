/** Verifies the set anomalies that need no order: a duplicate in a read, and an element that was read and then lost. */
import type { Operation } from "../history.ts";
import { valueText } from "../models/model.ts";
import type { Verdict } from "../verdict.ts";
import type { Verification } from "./verify.ts";

export function verifySetAnomaly({ anomalies = [], failure }: Verdict, operations: readonly Operation[]): Verification {
  // The counterexample is one read with a duplicate, or a read with an element and a later read without it.
  const reads = (failure?.operations ?? []).flatMap(
    (index) => operations.find((operation) => operation.index === index) ?? [],
  );
  const [earlier, later] = reads;
  const [earlierElements = [], laterElements = []] = reads.map(({ output }) =>
    Array.isArray(output) ? output.map(valueText) : [],
  );

  const removals = operations.filter(({ f, key }) => f === "remove" && key === earlier?.key);
  const isLost = (text: string): boolean =>
    !laterElements.includes(text) && !removals.some(({ input }) => valueText(input) === text);
  const areInOrder = earlier !== undefined && later !== undefined && earlier.returned < later.invoked;
  const hasDuplicate = new Set(earlierElements).size < earlierElements.length;

  const isShown = anomalies[0] === "lost" ? areInOrder && earlierElements.some(isLost) : hasDuplicate;
  return isShown
    ? { outcome: "verified", why: "the reads in the counterexample show the anomaly" }
    : { outcome: "wrong", why: "the reads in the counterexample do not show the anomaly" };
}
