/**
 * Replays what a verdict says of one order of operations, for the levels that ask for one: a witness step by step, and a
 * refutation by trying every order of its few operations. It shares the models with the checkers, and nothing else.
 */
import type { Operation } from "../history.ts";
import type { Access, Model } from "../models/model.ts";
import type { LegalOrder, Verdict } from "../verdict.ts";
import type { Verification } from "./verify.ts";
import { tornFrom } from "./part.ts";
import { jsonText } from "../whole.ts";
import { addTo } from "../../data/maps.ts";

/** A must come before B where both are of one group and A's end lies before B's start. */
interface Span {
  readonly group: string;
  readonly start: number;
  readonly end: number;
}

/** One part's rules: the state after an operation, undefined where it cannot have gone as it went. */
interface Rules {
  readonly initial: unknown;
  step(state: unknown, operation: Operation): unknown;
  matters(operation: Operation): boolean;
}

/** Operations looked at, over and over, before a refutation counts as too large to be tried out. */
const MOST_LOOKED = 10_000_000;

/** Whether the level is one of these. */
export function isOfOneOrder(consistency: string): boolean {
  return /^(linearizable|sequential|kAtomic\(.*|boundedStaleness\(.*)$/.test(consistency);
}

/** `operations`: the list that the verdict's positions refer to. */
export function verifyOrder({ verdict, consistency, algorithm, witness, failure }: Verdict, operations: readonly Operation[], model: Model): Verification {
  const at = new Map(operations.map((operation) => [operation.index, operation]));
  const pick = (positions: readonly number[]): Operation[] => positions.flatMap((position) => at.get(position) ?? []);
  if (verdict === "pass") return witness === undefined ? open(`${algorithm} produces no witness`) : replay(witness, pick, operations, model, consistency);
  if (failure?.isMinimal === undefined) return open("the counterexample is not self-contained");
  const end = /^(linearizable|kAtomic)/.test(consistency) ? (pick(failure.operations).at(-1)?.returned ?? Infinity) : Infinity;
  const begun = operations.filter(({ invoked }) => invoked < end);
  // What had not returned by the return of the last is open, where the beginnings of a history keep what the whole keeps.
  const few = begun.filter(({ index }) => failure.operations.includes(index)).map((one): Operation => (one.returned <= end ? one : { ...one, outcome: "info", output: null, returned: Infinity }));
  const why = tornFrom(begun, few, model, consistency === "linearizable");
  return why === undefined ? refute(few, model, consistency) : wrong(why);
}

function replay(witness: readonly LegalOrder[], pick: (positions: readonly number[]) => Operation[], operations: readonly Operation[], model: Model, consistency: string): Verification {
  const [rules, spans] = [rulesOf(operations, model, consistency), spansOf(operations, model, consistency)];
  const done = new Set<Operation>();
  const states = new Map<Rules, unknown>();
  if (consistency === "sequential" && witness.length > 1) return wrong("the witness has several orders, but this level needs one order across all keys");
  const orderOf = new Map<Rules, readonly number[]>();
  for (const { order } of witness) {
    const latest = new Map<string, number>();
    if (pick(order).length < order.length) return wrong("the witness includes an operation that does not exist");
    for (const operation of pick(order)) {
      const span = spans.get(operation)!;
      if (done.has(operation)) return wrong(`the witness includes operation ${operation.index} twice`);
      if ((orderOf.get(rules(operation)) ?? order) !== order) return wrong(`the witness has two orders for the key of operation ${operation.index}`);
      orderOf.set(rules(operation), order);
      done.add(operation);
      if (span.end < (latest.get(span.group) ?? -Infinity)) return wrong(`the witness orders operation ${operation.index} after an operation that began after it completed`);
      latest.set(span.group, Math.max(span.start, latest.get(span.group) ?? -Infinity));
      const own = rules(operation);
      const next = own.step(states.has(own) ? states.get(own) : own.initial, operation);
      if (next === undefined) return wrong(`the result of operation ${operation.index} is impossible at its position in the witness`);
      states.set(own, next);
    }
  }
  const missing = operations.find((operation) => operation.outcome !== "info" && !done.has(operation) && rules(operation).matters(operation));
  if (missing !== undefined) return wrong(`the witness omits operation ${missing.index}`);
  return { outcome: "verified", why: done.size === 1 ? "replayed the only operation" : `replayed ${done.size} operations in the witness order` };
}

/** Tries every order; from where the same is left and the same is there, it goes as it went before. */
function refute(few: readonly Operation[], model: Model, consistency: string): Verification {
  const [rules, spans] = [rulesOf(few, model, consistency), spansOf(few, model, consistency)];
  const left = new Set(few);
  const failed = new Set<string>();
  let looked = 0;
  /** Those that none of the others had ended before. */
  const next = (): Operation[] => {
    const ends = new Map<string, number>();
    for (const { group, end } of [...left].map((operation) => spans.get(operation)!)) ends.set(group, Math.min(end, ends.get(group) ?? Infinity));
    return [...left].filter((operation) => ends.get(spans.get(operation)!.group)! >= spans.get(operation)!.start);
  };
  const search = (states: ReadonlyMap<Rules, unknown>): boolean => {
    if ((looked += left.size) > MOST_LOOKED) return false;
    if ([...left].every(({ outcome }) => outcome === "info")) return true;
    const place = jsonText([[...left].map(({ index }) => index).sort((a, b) => a - b), [...states.values()].map((state) => [String(state), state])]);
    if (failed.has(place)) return false;
    failed.add(place);
    return next().some((operation) => {
      const own = rules(operation);
      const state = own.step(states.has(own) ? states.get(own) : own.initial, operation);
      if (state === undefined) return false;
      left.delete(operation);
      const isFound = search(new Map([...states, [own, state]]));
      left.add(operation);
      return isFound;
    });
  };
  if (search(new Map())) return wrong("the counterexample has a valid order");
  if (looked > MOST_LOOKED) return open(`${few.length} operations have too many orders to try`);
  return { outcome: "verified", why: few.length === 1 ? "this operation is invalid on its own" : `no order of these ${few.length} operations is valid` };
}

function spansOf(operations: readonly Operation[], model: Model, consistency: string): Map<Operation, Span> {
  const [, number, unit] = /^boundedStaleness\((\d+(?:\.\d+)?)(ns|us|ms|s|m|h)\)$/.exec(consistency) ?? [];
  const plain = new Map(operations.map((operation) => [operation, { group: consistency === "sequential" ? operation.client : "", start: operation.invoked, end: operation.returned }]));
  if (number === undefined || unit === undefined) return plain;
  const boundNs = Math.round(Number(number) * { ns: 1, us: 1e3, ms: 1e6, s: 1e9, m: 60e9, h: 3600e9 }[unit]!);
  const begun = (operation: Operation): number => operation.invokedAt - (["read", "mismatch"].includes(model.access?.(operation)?.type ?? "") ? boundNs : 0);
  const ends = operations.flatMap((one) => [{ one, isStart: true, at: begun(one), position: begun(one) < one.invokedAt ? -1 : one.invoked }, { one, isStart: false, at: one.returned === Infinity ? Infinity : one.returnedAt, position: one.returned }]);
  ends.sort((a, b) => (a.at === b.at ? a.position - b.position : a.at - b.at));
  const rank = new Map(ends.map(({ one, isStart, position }, place) => [`${one.index} ${isStart}`, position === Infinity ? Infinity : place]));
  return new Map(operations.map((one) => [one, { group: "", start: rank.get(`${one.index} true`)!, end: rank.get(`${one.index} false`)! }]));
}

/** The rules of the part of each operation. */
function rulesOf(operations: readonly Operation[], model: Model, consistency: string): (operation: Operation) => Rules {
  const parts = new Map<string, Operation[]>();
  for (const operation of operations) addTo(parts, model.part(operation), operation);
  const k = Number(/^kAtomic\((\d+)\)$/.exec(consistency)?.[1] ?? 1);
  const rules = new Map([...parts].map(([name, part]) => [name, k === 1 ? exactly(model.specify(part)) : atMost(k, model)]));
  return (operation) => rules.get(model.part(operation))!;
}

function exactly(specification: ReturnType<Model["specify"]>): Rules {
  const step = (state: unknown, act: unknown): unknown => (act === undefined ? state : specification.step(state, act));
  return { initial: specification.initial, step: (state, operation) => step(state, specification.act(operation)), matters: (operation) => specification.act(operation) !== undefined };
}

/** A register whose reads may be up to k values old: a state is the last k of them. */
function atMost(k: number, model: Model): Rules {
  const step = (values: readonly unknown[], does: Access | undefined): readonly unknown[] | undefined => {
    if (does === undefined) return values;
    if (does.type === "read") return values.includes(does.value) ? values : undefined;
    if (does.type === "mismatch") return values.some((value) => value !== does.expected) ? values : undefined;
    return does.type === "cas" && values[0] !== does.expected ? undefined : [does.value, ...values].slice(0, k);
  };
  return { initial: [model.initial], step: (values, operation) => step(values as readonly unknown[], model.access?.(operation)), matters: (operation) => model.access?.(operation) !== undefined };
}

const open = (why: string): Verification => ({ outcome: "open", why });
const wrong = (why: string): Verification => ({ outcome: "wrong", why });
