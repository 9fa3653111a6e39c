/**
 * Checks final reads for a model that is only a sequential specification. A depth-first search looks for an order of
 * the updates that respects `follows`, and whose final state explains every read. Acknowledged updates must be in that
 * order, and the others may be. A configuration is the set of applied updates with the state, and is visited once.
 */
import type { Operation } from "../history.ts";
import type { Model } from "../models/model.ts";
import type { VerdictKind } from "../verdict.ts";
import type { Follows } from "./visibility.ts";

/** The search recurses once for each update. */
const MAX_UPDATES = 1000;
const MAX_STEPS = 1_000_000;

/** Whether some order of the updates explains the final reads. Sets of updates are bit masks. */
export function someInterleaving(
  updates: readonly Operation[],
  reads: readonly Operation[],
  model: Model,
  follows: Follows,
  budget: number,
): VerdictKind {
  if (updates.length > MAX_UPDATES) return "unknown";
  const spec = model.specify([...updates, ...reads]);
  // An `act` is an operation as the specification sees it. It is undefined if the operation constrains nothing.
  const maskOf = (test: (update: Operation) => boolean): bigint =>
    updates.reduce((mask, update, at) => (test(update) ? mask | (1n << BigInt(at)) : mask), 0n);

  const moves = updates
    .map((update, at) => ({
      act: spec.act(update),
      bit: 1n << BigInt(at),
      predecessors: maskOf((earlier) => follows(earlier, update)),
    }))
    .filter(({ act }) => act !== undefined);
  const required = maskOf(({ outcome }) => outcome === "ok");
  const finalReads = reads.map((read) => spec.act(read));

  // For pruning: `need` is what the first read requires of the state, and `givers` are the updates that can provide it.
  // Once all of those are applied, a state that cannot reach the need is a dead end.
  const need = spec.need?.(finalReads[0]);
  const needs = new Map(need === undefined ? [] : [[need, 1]]);
  const givers = moves.reduce((mask, { act, bit }) => (spec.gives?.(act, needs).length ? mask | bit : mask), 0n);

  const visited = new Set<string>();
  let stepsLeft = Math.min(budget, MAX_STEPS);

  function search(state: unknown, done: bigint): boolean {
    const hasAppliedRequired = (required & ~done) === 0n;
    if (hasAppliedRequired && finalReads.every((act) => spec.step(state, act) !== undefined)) return true;

    const hasNoGiverLeft = need !== undefined && (givers & ~done) === 0n;
    if (hasNoGiverLeft && spec.reaches?.(state, needs).length === 0) return false;

    const configuration = `${done.toString(32)} ${spec.stateText(state)}`;
    if (visited.has(configuration)) return false;
    visited.add(configuration);

    return moves.some(({ act, bit, predecessors }) => {
      stepsLeft -= 1;
      const isEnabled = (done & bit) === 0n && (predecessors & ~done) === 0n;
      if (stepsLeft < 0 || !isEnabled) return false;
      const next: unknown = spec.step(state, act);
      return next !== undefined && search(next, done | bit);
    });
  }

  if (search(spec.initial, 0n)) return "pass";
  return stepsLeft < 0 ? "unknown" : "fail";
}
