/**
 * k-atomicity (Aiyer, Alvisi and Bazzi, “On the availability of non-strict quorum systems”, DISC 2005): one legal order as
 * in linearizability, but that a read may return any of the last k values. It is staleness counted in versions; with k = 1
 * it is linearizability. A comparison that wrote something found the last value; one that wrote nothing, because it was false or from a
 * value to itself, is a read like any other.
 */
import type { Operation } from "./history.ts";
import { linearizable } from "./linearizable.ts";
import { type Access, foundBy, type Model, type Refutation, type Specification, writtenBy } from "./models/model.ts";
import { lastTwoOf } from "./search/limited-backtracking.ts";
import type { Verdict } from "./verdict.ts";
import { count, type Words, writtenText } from "./words.ts";
import { say } from "./sentence.ts";

export function kAtomic(k: number, operations: readonly Operation[], model: Model, budget: number): Verdict {
  return { ...linearizable(operations, withOldReads(model, k), budget), consistency: `kAtomic(${k})`, model: model.name };
}

/** A model of registers whose reads may return any of the last k values. */
export function withOldReads(model: Model, k: number): Model {
  if (k === 1) return model;
  const { name, summary, functions, part, misfit, initial } = model;
  const access = (operation: Operation): Access | undefined => model.access!(operation);
  const fast = k === 2 && initial !== undefined ? { fast: lastTwoOf({ access, initial }) } : {};
  return { name, summary, functions, part: part.bind(model), misfit: misfit.bind(model), access, ...(initial !== undefined && { initial }), ...fast, lastValues: k, specify: (operations) => specification(model, operations, k), refute: (until, culprit, words) => refutation(until, culprit, words, model, k) };
}

/** A value that nobody had written; or a read of one after which k others had certainly been written, and it had not been written again. */
function refutation(until: readonly Operation[], culprit: Operation, words: Words, model: Model, k: number): Refutation | undefined {
  const does = model.access!(culprit);
  const found = foundBy(does);
  if (found === undefined) return undefined;
  const written = (operation: Operation): string | undefined => writtenBy(model.access!(operation));
  const writers = until.filter((operation) => operation !== culprit && written(operation) === found);
  if (writers.length === 0 && found !== model.initial) return { detail: say`${words.did(culprit)}${words.unwritten(culprit)}`, operations: [culprit] };
  if (does?.type !== "read") return undefined;
  if (writers.length > 1 || (writers.length === 1) === (found === model.initial)) return undefined;
  const isNewer = (write: Operation): boolean => write !== writers[0] && written(write) !== undefined && write.returned < culprit.invoked && write.invoked > (writers[0]?.returned ?? -Infinity);
  const newer = until.filter((operation) => isNewer(operation)).sort((a, b) => a.returned - b.returned);
  if (newer.length < k) return undefined;
  const last = newer.slice(-k);
  const detail = say`${words.did(culprit)}, after ${count(k, "newer value")} had been written: ${last.map(writtenText).join(", ")}, the last ${words.ended(last.at(-1)!)}`;
  return { detail, operations: [...writers, ...last, culprit] };
}

/** The last values, the newest first. */
type Values = readonly string[];

function specification(model: Model, operations: readonly Operation[], k: number): Specification<Values, Access> {
  const access = (operation: Operation): Access | undefined => model.access!(operation);
  const askedFor = (does: Access | undefined): string | undefined => (does?.type === "mismatch" ? does.expected : foundBy(does));
  const asked = new Set(operations.map((operation) => askedFor(access(operation))));
  // What nobody looks at cannot be told apart.
  const shown = (value: string): string => (asked.has(value) ? value : "");
  return {
    initial: [shown(model.initial!)],
    act(operation) {
      const does = access(operation);
      return does?.type === "write" || does?.type === "cas" ? { ...does, value: shown(does.value) } : does;
    },
    step(values, act) {
      if (act.type === "read") return values.includes(act.value) ? values : undefined;
      if (act.type === "mismatch") return values.some((value) => value !== act.expected) ? values : undefined;
      if (act.type === "cas" && values[0] !== act.expected) return undefined;
      return [act.value, ...values].slice(0, k);
    },
    stateText: (values) => values.join("\u0000"),
    actText: (act) => `${act.type}\u0000${act.type === "read" || act.type === "write" ? "" : act.expected}\u0000${act.type === "mismatch" ? "" : act.value}`,
    pure: (act) => act.type === "read" || act.type === "mismatch",
  };
}
