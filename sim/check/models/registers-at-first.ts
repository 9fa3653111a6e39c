/**
 * Infers a register's unknown initial value, for `--initial unknown`. `part` is the operations on one register. The
 * result has the candidates in `values`, and `isAll` says whether they are exhaustive. The candidate `UNSEEN` stands
 * for an initial value that no client saw.
 */
import type { Operation } from "../history.ts";
import { type Beginnings, UNSEEN, valueText } from "./model.ts";

/** The maximum number of candidates. Each needs a separate check. */
const MAX_CANDIDATES = 16;

/**
 * A value that was read but never written must be the initial one. Otherwise the initial value may equal a written one,
 * so the candidates are the values that processes saw in their first operation.
 */
export function registersAtFirst(part: readonly Operation[], isTimed: boolean): Beginnings {
  const writes = part.filter(({ f }) => f !== "read");
  const written = new Set(writes.map(({ f, input }) => valueText(f === "cas" ? pairOf(input)[1] : (input ?? null))));

  // The value that each read returned, and that each compare-and-set found if it succeeded.
  const observations = part.flatMap((operation): { operation: Operation; value: unknown }[] => {
    const { f, outcome, input, output } = operation;
    if (f === "read") return outcome === "ok" ? [{ operation, value: output ?? null }] : [];
    if (f !== "cas") return [];
    const [expected] = pairOf(input);
    const mayHaveMatched = outcome === "ok" || outcome === "info";
    return mayHaveMatched && expected !== undefined ? [{ operation, value: expected }] : [];
  });

  const unwritten = observations
    .filter(({ operation, value }) => operation.outcome === "ok" && !written.has(valueText(value)))
    .sort((a, b) => a.operation.returned - b.operation.returned)[0];
  if (unwritten !== undefined) return { values: [unwritten.value], isAll: true };

  // With real time, an operation that began after the first write had completed cannot see the initial value.
  const firstCompletion = writes.reduce(
    (first, { outcome, returned }) => (outcome === "ok" ? Math.min(first, returned) : first),
    Infinity,
  );
  const overwrittenAt = isTimed ? firstCompletion : Infinity;

  const startedProcesses = new Set<number>();
  const firstSeen = new Map<string, unknown>();
  const values = new Map(observations.map(({ operation, value }) => [operation, value]));
  for (const operation of part) {
    if (operation.invoked > overwrittenAt) break;
    if (!startedProcesses.has(operation.process) && values.has(operation)) {
      firstSeen.set(valueText(values.get(operation)), values.get(operation));
    }
    startedProcesses.add(operation.process);
  }

  const candidates = [UNSEEN, ...firstSeen.values()];
  return { values: candidates.slice(0, MAX_CANDIDATES), isAll: candidates.length <= MAX_CANDIDATES };
}

/** The input of a compare-and-set: `[expected, new]`. */
function pairOf(input: unknown): readonly [unknown, unknown] {
  return input as readonly [unknown, unknown];
}
