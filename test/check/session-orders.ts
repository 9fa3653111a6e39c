/**
 * Session guarantees by the words of their definitions: every way to say who wrote what was seen, and for each session every order of
 * all writes that keeps the order in which each session wrote, or real time. For a handful of operations, and written without a look at
 * the checkers.
 */
import type { Operation } from "../../sim/check/index.ts";
import { operationsFrom } from "./histories.ts";

/** Undefined: what was there at first. */
type Source = Operation | undefined;
type Saw = ReadonlyMap<Operation, Source>;

function written({ f, input, outcome }: Operation): unknown {
  if (f === "write") return input;
  if (f !== "cas" || outcome === "mismatch") return undefined;
  const [expected, value] = input as [unknown, unknown];
  return expected === value ? undefined : value;
}

const isWriter = (operation: Operation): boolean => written(operation) !== undefined;
const isReader = ({ f, outcome }: Operation): boolean => outcome === "mismatch" || (outcome === "ok" && f !== "write");
const isBefore = (a: Operation, b: Operation): boolean => a.client === b.client && a.returned < b.invoked;

function sourcesOf(operations: readonly Operation[], reader: Operation, isTimed: boolean): Source[] {
  const named = reader.f === "read" ? reader.output : (reader.input as unknown[])[0];
  const fits = (value: unknown): boolean => (value === named) === (reader.outcome !== "mismatch");
  const writes = operations.filter((other) => other !== reader && other.key === reader.key && isWriter(other) && fits(written(other)) && (!isTimed || other.invoked < reader.returned));
  return fits(null) ? [...writes, undefined] : writes;
}

/** Whose write must not stand after whose. */
type Rule = readonly [Source, Source];

const writesBefore = (operations: readonly Operation[], by: Operation): Operation[] => operations.filter((other) => other.outcome === "ok" && isWriter(other) && isBefore(other, by));
const seenBefore = (saw: Saw, by: Operation): Operation[] => [...saw].flatMap(([other, seen]) => (seen !== undefined && isBefore(other, by) ? [seen] : []));
/** The writes that a server surely had when somebody looked: what its session had seen before, and what it wrote by looking, as a comparison does. */
const had = (saw: Saw, reader: Operation): Operation[] => [...seenBefore(saw, reader), ...(isWriter(reader) ? [reader] : [])];

/** What each guarantee obliges a reader to see, given what everybody saw. */
const DUTIES: { readonly [level: string]: (operations: readonly Operation[], saw: Saw, reader: Operation) => Operation[] } = {
  readYourWrites: (operations, _, reader) => writesBefore(operations, reader),
  monotonicReads: (_, saw, reader) => seenBefore(saw, reader),
  monotonicWrites: (operations, saw, reader) => had(saw, reader).flatMap((write) => writesBefore(operations, write)),
  writesFollowReads(_, saw, reader) {
    const all = new Set(had(saw, reader).flatMap((write) => seenBefore(saw, write)));
    for (const write of all) for (const earlier of seenBefore(saw, write)) all.add(earlier); // Grows while it is gone through.
    return [...all];
  },
};

/** `keepsSessionOrder`: false if the writes of a session may be ordered in any way. */
export function keepsGuarantee(name: string, operations: readonly Operation[], keepsSessionOrder = true): boolean {
  const [level, isTimed] = [name.replace("(realTime)", ""), name.endsWith("(realTime)")];
  const readers = operations.filter(isReader);
  const writes = operations.filter(isWriter);
  /** What one order has to keep, for each of the orders that a session may have: of read your writes one for each read, else one. */
  const rulesOf = (client: string, saw: Saw): Rule[][] => {
    const own = [...saw].filter(([reader]) => reader.client === client);
    return level === "readYourWrites" ? own.map((one) => rulesFor(own, [one], saw)) : [rulesFor(own, own, saw)];
  };
  const rulesFor = (own: readonly (readonly [Operation, Source])[], asked: readonly (readonly [Operation, Source])[], saw: Saw): Rule[] => {
    const owed = asked.flatMap(([reader, seen]) => DUTIES[level]!(operations, saw, reader).filter(({ key }) => key === reader.key).map((duty): Rule => [duty, seen]));
    const found = own.flatMap(([reader, seen]): Rule[] => (isWriter(reader) ? [[seen, reader]] : []));
    return [...owed, ...found].filter(([first, second]) => first !== second);
  };
  /** What a session writes comes after what it had seen, and so cannot be that. */
  const followed = (saw: Saw): Rule[] => (level !== "writesFollowReads" ? [] : writes.flatMap((write) => [...seenBefore(saw, write), saw.get(write)].map((earlier): Rule => [earlier, write])));
  const before = (a: Operation, b: Operation): boolean => (isTimed ? a.returned < b.invoked : keepsSessionOrder && isBefore(a, b));
  const isKept = (saw: Saw): boolean =>
    [...new Set(operations.map(({ client }) => client))].every((client) => {
      return rulesOf(client, saw).every((owed) => {
        const rules = [...owed, ...followed(saw)].filter(([first]) => first !== undefined);
        return !rules.some(([first, second]) => second === undefined || first === second) && hasOrder(writes, (a, b) => before(a, b) || rules.some(([first, second]) => first === a && second === b));
      });
    });
  const choose = (saw: Saw): boolean => {
    const next = readers[saw.size];
    return next === undefined ? isKept(saw) : sourcesOf(operations, next, isTimed).some((source) => choose(new Map([...saw, [next, source]])));
  };
  return choose(new Map());
}

function hasOrder(writes: readonly Operation[], before: (a: Operation, b: Operation) => boolean): boolean {
  return writes.length === 0 || writes.some((first) => {
    const rest = writes.filter((other) => other !== first);
    return !rest.some((other) => before(other, first)) && hasOrder(rest, before);
  });
}

type Step = readonly [client: number, f: "write" | "read", key: string, value: number | null, from: number, to: number];
const told = (...steps: readonly Step[]): Operation[] =>
  operationsFrom(steps.map(([client, f, key, value, from, to]) => ({ client: `c${client}`, f, key, input: f === "write" ? value : null, output: f === "read" ? value : null, outcome: "ok", from, to })));

/** What is seldom drawn. */
export const chains = [
  // Whoever has an answer to an answer has what that was about.
  told([1, "write", "x", 1, 0, 1], [2, "read", "x", 1, 2, 3], [2, "write", "y", 2, 4, 5], [3, "read", "y", 2, 6, 7], [3, "write", "z", 3, 8, 9], [4, "read", "z", 3, 10, 11], [4, "read", "x", null, 12, 13]),
  // 3 comes before 1 and that before 2, which had been written before 3 was.
  told([1, "write", "x", 1, 0, 30], [2, "write", "x", 2, 5, 6], [3, "write", "x", 3, 10, 11], [3, "write", "z", 4, 12, 13], [1, "write", "y", 5, 31, 32], [4, "read", "y", 5, 33, 34], [4, "read", "x", 2, 35, 36], [4, "read", "z", 4, 37, 38], [4, "read", "x", 1, 39, 40]),
];
