/** Anomalies of Jepsen's set-full checker that a search for an order does not find. */
import { isEventual, settledOf } from "./eventual.ts";
import type { Operation } from "./history.ts";
import { type Model, valueText } from "./models/model.ts";
import { failureAt, type Verdict } from "./verdict.ts";
import { shown, Words } from "./words.ts";
import { say } from "./sentence.ts";
import { worded } from "./worded.ts";

type Anomaly = Pick<Verdict, "detail" | "anomalies" | "failure">;

/** A failing verdict, or undefined if the history has none of these anomalies. */
export function setAnomaly(operations: readonly Operation[], model: Model, consistency: string): Verdict | undefined {
  const reads = operations.filter(isRead);
  const words = new Words(operations);
  const anomaly =
    duplicateIn(reads, words) ?? (isEventual(consistency) ? lostAfterRead(operations, model, words) : undefined);
  if (anomaly === undefined) return undefined;
  const counts = { operations: operations.length, explored: reads.length };
  return { verdict: "fail", consistency, model: model.name, algorithm: "scan of reads", ...counts, ...anomaly };
}

const isRead = ({ f, outcome }: Operation): boolean => f === "read" && outcome === "ok";
const elementsOf = ({ output }: Operation): readonly unknown[] => (Array.isArray(output) ? output : []);
const elementId = (key: string, element: unknown): string => `${key.length} ${key} ${valueText(element)}`;

function duplicateIn(reads: readonly Operation[], words: Words): Anomaly | undefined {
  for (const read of reads) {
    const seen = new Set<string>();
    const elements = elementsOf(read);
    // Adding a duplicate leaves the set's size unchanged.
    const at = elements.findIndex((element) => seen.size === seen.add(valueText(element)).size);
    if (at < 0) continue;
    const detail = say`duplicate-elements: ${words.did(read)}, which contains ${shown(elements[at])} more than once`;
    return { ...worded(detail), anomalies: ["duplicate-elements"], failure: failureAt([read]) };
  }
  return undefined;
}

/** An add without a response need not take effect, but once its element was read, the final reads must have it. */
function lostAfterRead(operations: readonly Operation[], model: Model, words: Words): Anomaly | undefined {
  const elementIdsOf = (f: string, outcome?: string): Set<string> =>
    new Set(
      operations
        .filter((operation) => operation.f === f && (outcome === undefined || operation.outcome === outcome))
        .map(({ key, input }) => elementId(key, input)),
    );
  const unacknowledged = elementIdsOf("add", "info");
  const removed = elementIdsOf("remove");
  if (unacknowledged.size === 0) return undefined;

  const sightings = new Map<string, { readonly read: Operation; readonly element: unknown }>();
  for (const read of operations.filter(isRead)) {
    for (const element of elementsOf(read)) {
      const id = elementId(read.key, element);
      if (unacknowledged.has(id) && !removed.has(id) && !sightings.has(id)) sightings.set(id, { read, element });
    }
  }

  // `settledOf` keeps the updates and each session's final reads.
  for (const last of settledOf(operations, model).filter(isRead)) {
    const found = new Set(elementsOf(last).map((element) => elementId(last.key, element)));
    for (const [id, { read, element }] of sightings) {
      if (read.key !== last.key || read.returned > last.invoked || found.has(id)) continue;
      const detail = say`lost: the final ${words.did(last)}, without ${shown(element)}, although ${words.hadDone(read)}`;
      return { ...worded(detail), anomalies: ["lost"], failure: failureAt([read, last]) };
    }
  }
  return undefined;
}
