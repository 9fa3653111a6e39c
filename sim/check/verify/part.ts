/**
 * Whether a refutation speaks of a part of its history that may be looked at by itself: who brought about what one of its
 * operations saw must not be left out, nor who may have changed what it looked at. Then an order of the whole, without the
 * others, is an order of the part, and a part that has none refutes the whole.
 */
import { minOf } from "../../data/sum.ts";
import type { Operation } from "../history.ts";
import { changesIn, type Model } from "../models/model.ts";

/** What a part lacks of the whole, as a clause; undefined where it lacks nothing. `overwrites`: nobody sees what was there before a write that had ended. */
export function tornFrom(whole: readonly Operation[], part: readonly Operation[], model: Model, overwrites: boolean): string | undefined {
  const kept = new Set(part.map(({ index }) => index));
  for (const name of new Set(part.map((operation) => model.part(operation)))) {
    const all = whole.filter((operation) => model.part(operation) === name);
    const needs = needsOf(part.filter((operation) => model.part(operation) === name), all, model, overwrites);
    const missing = all.find((operation) => !kept.has(operation.index) && needs(operation));
    if (missing !== undefined) return `the counterexample omits operation ${missing.index}, which its other operations depend on`;
  }
  return undefined;
}

/** Whether some of a key's operations need another one. Where the model does not say, they need whatever changes the state. */
function needsOf(few: readonly Operation[], all: readonly Operation[], model: Model, overwrites: boolean): (other: Operation) => boolean {
  const ties = model.ties?.(all);
  if (ties === undefined) return changesIn(all, model);
  // By what is needed: since when it may have been brought about. Who looked at everything needs it all.
  const since = new Map<string | undefined, number>();
  const gone = goneBefore(few, overwrites ? model.access : undefined);
  // What never returned matters where it came to be seen: not before what is gone for all who looked.
  const seeing = few.filter((operation) => operation.outcome !== "info" && ties.needs(operation)?.length !== 0);
  const first = minOf(seeing, (operation) => gone.get(operation)!);
  for (const operation of few) {
    const by = operation.outcome === "info" ? first : gone.get(operation)!;
    for (const what of ties.needs(operation) ?? [undefined]) since.set(what, Math.min(since.get(what) ?? Infinity, by));
  }
  const isNeeded = (what: string | undefined, { returned }: Operation): boolean => since.has(what) && returned >= since.get(what)!;
  return (other) => {
    const makes = ties.makes(other);
    return makes === undefined || makes.some((what) => isNeeded(what, other)) || (makes.length > 0 && isNeeded(undefined, other));
  };
}

/** By operation on a register: what had ended before this is gone for it, because another write of the part lies in between. */
function goneBefore(few: readonly Operation[], access: Model["access"]): Map<Operation, number> {
  const isWrite = (operation: Operation): boolean => operation.outcome === "ok" && ["write", "cas"].includes(access?.(operation)?.type ?? "");
  const writes = few.filter(isWrite).sort((a, b) => a.returned - b.returned);
  const gone = new Map<Operation, number>();
  let latest = -1;
  let next = 0;
  for (const operation of [...few].sort((a, b) => a.invoked - b.invoked)) {
    for (; next < writes.length && writes[next]!.returned < operation.invoked; next++) latest = Math.max(latest, writes[next]!.invoked);
    gone.set(operation, latest);
  }
  return gone;
}
