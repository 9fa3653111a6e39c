/**
 * Lists a run's transactions, and builds the table of an anomaly from the checker's verdict. A transaction is a list of
 * steps such as `["r", "k1", 3]`. The table has a row for each transaction of the counterexample, and a column for each
 * key that they share.
 */
import type { Operation, Verdict } from "../../sim/check/index.ts";
import { describeCall } from "../../sim/explain/event.ts";
import { endpointName, type Names } from "../../sim/explain/names.ts";
import { stepsText } from "../../sim/explain/operation.ts";
import { circleName, inTime, keysBetween } from "../../sim/explain/refutation.ts";
import { formatDuration } from "../../sim/text/units.ts";
import { formatValue } from "../../sim/explain/value.ts";
import type { TraceEvent, TraceSink } from "../../sim/trace/event.ts";
import type { Anomaly, AnomalyTransaction, ListRow } from "./data.ts";
import { faultRow } from "./requests.ts";

/** One step of a transaction. `f` is `r` for a read, `w` for a write, or `append`. */
type MicroOperation = readonly [f: string, key: unknown, value: unknown];

/** How many of a list's last elements are shown. They are enough to identify the version that was read. */
const LAST_ELEMENTS = 3;

export const isTransaction = (f: string): boolean => f === "txn" || f === "transfer";

export class Transactions implements TraceSink {
  readonly rows: ListRow[] = [];
  readonly #names: Names;
  readonly #invokedNs = new Map<number, number>();

  constructor(names: Names) {
    this.#names = names;
  }

  event(event: TraceEvent): void {
    const { kind, id, name, key, data, node, operation, reason, time } = event;
    const fault = faultRow(event, this.#names);
    if (fault !== undefined) this.rows.push(fault);
    if (kind === "invoke") this.#invokedNs.set(operation, time);
    // An operation ends as `ok`, as `fail` if it had no effect, or as `info` if its outcome is unknown.
    if (kind !== "ok" && kind !== "fail" && kind !== "info") return;

    const took = formatDuration(time - (this.#invokedNs.get(operation) ?? time));
    this.#invokedNs.delete(operation);
    const results = { ok: `committed in ${took}`, fail: `aborted: ${reason}`, info: `outcome unknown: ${reason}` };
    this.rows.push({
      event: id,
      kind: "operation",
      who: endpointName(node, this.#names),
      text: name === "txn" ? stepsText(data, kind === "ok") : describeCall(name, key, data),
      result: results[kind],
      isFailed: kind !== "ok",
    });
  }
}

/** A transaction's steps, with their results if it committed. Empty for an operation that is not a transaction. */
function stepsOf({ outcome, input, output }: Operation): readonly MicroOperation[] {
  const steps: unknown = (outcome === "ok" ? output : input) ?? input;
  return Array.isArray(steps) && steps.every(Array.isArray) ? (steps as unknown as MicroOperation[]) : [];
}

/** One step in words, such as `wrote 3` or `read [1, 2]`. An unfinished transaction's read has no result. */
function stepText([f, , rawValue]: MicroOperation, isDone: boolean, isList: boolean): string {
  const value = isList ? (rawValue ?? []) : rawValue;
  if (f !== "r") {
    const writeVerb = f === "w" ? "wrote" : f;
    return `${f === "append" ? "appended" : writeVerb} ${formatValue(value, 24)}`;
  }
  if (!isDone) return "read";
  const isLong = Array.isArray(value) && value.length > LAST_ELEMENTS;
  return `read ${isLong ? formatValue(value.slice(-LAST_ELEMENTS), 32).replace("[", "[… ") : formatValue(value, 32)}`;
}

function statusOf({ f, outcome }: Operation): AnomalyTransaction["status"] {
  if (f === "aborted txn") return "aborted";
  return outcome === "ok" ? "committed" : "outcome unknown";
}

/**
 * The table of the anomaly, or undefined if the verdict names no transactions. `nodeOf` gives the node that completed
 * an operation, from the id of its last event. An operation that never returned has a negative `returnEvent`.
 */
export function anomalyOf(
  operations: readonly Operation[],
  { failure, consistency, detail }: Verdict,
  nodeOf: (event: number) => string,
): Anomaly | undefined {
  const cycle = failure?.cycle ?? [];
  const blamedIndexes = new Set([...(failure?.operations ?? []), ...cycle.map(({ from }) => from)]);
  const involved = operations.filter(
    (operation) => blamedIndexes.has(operation.index) && stepsOf(operation).length > 0,
  );
  if (involved.length === 0) return undefined;

  const usedKeys = [...new Set(involved.flatMap((operation) => stepsOf(operation).map(([, key]) => key)))];
  const shared: ReadonlySet<unknown> = keysBetween(involved);
  const keys = shared.size > 0 ? usedKeys.filter((key) => shared.has(key)) : usedKeys;
  keys.sort((a, b) => String(a).localeCompare(String(b), "en", { numeric: true }));

  const isList = involved.some((operation) => stepsOf(operation).some(([f]) => f === "append"));
  // Sorted by their start. Without `true`, `inTime` would keep the last one in place.
  const transactions = inTime(involved, true).map((operation): AnomalyTransaction => ({
    name: `T${operation.index}`,
    client: operation.client,
    node: operation.returnEvent < 0 ? "" : nodeOf(operation.returnEvent),
    status: statusOf(operation),
    fromNs: operation.invokedAt,
    untilNs: Number.isFinite(operation.returnedAt) ? operation.returnedAt : null,
    event: operation.returnEvent < 0 ? operation.invokeEvent : operation.returnEvent,
    steps: keys.map((key) =>
      stepsOf(operation)
        .filter((step) => step[1] === key)
        .map((step) => ({ isWrite: step[0] !== "r", text: stepText(step, operation.outcome === "ok", isList) })),
    ),
  }));
  return {
    level: consistency,
    name: circleName(failure) ?? detail,
    keys: keys.map(String),
    transactions,
    cycle: cycle.map(({ from, to, why }) => ({ from: `T${from}`, to: `T${to}`, why })),
  };
}
