/**
 * Checks a run's final reads against a sequential specification. A depth-first search looks for an order of the
 * updates whose final state explains every read. For example, after `append a` and a concurrent `append b`, a read
 * may return [a, b] or [b, a].
 *
 * `follows(earlier, later)` is true if `later` certainly saw `earlier`, and the order must respect that. It must
 * contain every acknowledged update, and may contain the others. Each pair of applied updates and state is visited
 * only once.
 */
import type { Operation } from "../history.ts";
import type { Model } from "../models/model.ts";
import type { VerdictKind } from "../verdict.ts";
import type { Follows } from "./visibility.ts";

/** The search recurses once for each update. */
const MAX_UPDATES = 1000;
const MAX_STEPS = 1_000_000;

/** "pass" if some order explains the reads, and "unknown" if the search runs out of `budget`. Sets are bit masks. */
export function someInterleaving(
  updates: readonly Operation[],
  reads: readonly Operation[],
  model: Model,
  follows: Follows,
  budget: number,
): VerdictKind {
  if (updates.length > MAX_UPDATES) return "unknown";
  const spec = model.specify([...updates, ...reads]);
  const maskOf = (test: (update: Operation) => boolean): bigint =>
    updates.reduce((mask, update, at) => (test(update) ? mask | (1n << BigInt(at)) : mask), 0n);

  // An `act` is an operation as the specification sees it. It is undefined if the operation constrains nothing.
  const candidates = updates
    .map((update, at) => ({
      act: spec.act(update),
      bit: 1n << BigInt(at),
      predecessors: maskOf((earlier) => follows(earlier, update)),
    }))
    .filter(({ act }) => act !== undefined);
  const required = maskOf(({ outcome }) => outcome === "ok");
  const finalReads = reads.map((read) => spec.act(read));

  // Optional pruning. `need` is what the first read requires of the state, and `providers` are the updates that can
  // provide it. Once all of those are applied, a state from which the need cannot be reached is a dead end.
  const need = spec.need?.(finalReads[0]);
  const needs = new Map(need === undefined ? [] : [[need, 1]]);
  const providers = candidates.reduce(
    (mask, { act, bit }) => (spec.gives?.(act, needs).length ? mask | bit : mask),
    0n,
  );

  const visited = new Set<string>();
  let stepsLeft = Math.min(budget, MAX_STEPS);

  function search(state: unknown, applied: bigint): boolean {
    const hasAppliedRequired = (required & ~applied) === 0n;
    if (hasAppliedRequired && finalReads.every((act) => spec.step(state, act) !== undefined)) return true;

    const hasNoProviderLeft = need !== undefined && (providers & ~applied) === 0n;
    if (hasNoProviderLeft && spec.reaches?.(state, needs).length === 0) return false;

    const configuration = `${applied.toString(32)} ${spec.stateText(state)}`;
    if (visited.has(configuration)) return false;
    visited.add(configuration);

    return candidates.some(({ act, bit, predecessors }) => {
      stepsLeft -= 1;
      const isEnabled = (applied & bit) === 0n && (predecessors & ~applied) === 0n;
      if (stepsLeft < 0 || !isEnabled) return false;
      const next: unknown = spec.step(state, act);
      return next !== undefined && search(next, applied | bit);
    });
  }

  if (search(spec.initial, 0n)) return "pass";
  return stepsLeft < 0 ? "unknown" : "fail";
}
