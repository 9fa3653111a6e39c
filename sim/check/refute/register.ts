/** Why a register's operation cannot be explained, where a sentence can say it. Each function is one kind of reason. */
import type { Operation } from "../history.ts";
import { type Access, foundBy, type Refutation, writtenBy } from "../models/model.ts";
import { type Words, shown } from "../words.ts";
import { say } from "../sentence.ts";

/** An operation of the part, with what it did. */
interface Deed {
  readonly operation: Operation;
  readonly does: Access;
}

/** What a reason may look at. */
interface Case {
  readonly culprit: Deed;
  /** The value that the culprit saw, or did not see. */
  readonly value: string;
  readonly deeds: readonly Deed[];
  /** Who may have written that value. */
  readonly writers: readonly Deed[];
  /** Whether the value was there only once: written once, or there at first and never written. */
  readonly once: boolean;
  readonly initial: boolean;
  readonly words: Words;
}

type AccessOf = (operation: Operation) => Access | undefined;

export function refuteRegister(until: readonly Operation[], culprit: Operation, access: AccessOf, first: string, words: Words): Refutation | undefined {
  const does = access(culprit);
  if (does === undefined || does.type === "write") return undefined;
  const deeds = until.flatMap((operation) => {
    const deed = access(operation);
    return deed === undefined ? [] : [{ operation, does: deed }];
  });
  const value = does.type === "read" ? does.value : does.expected;
  const writers = deeds.filter((deed) => deed.operation !== culprit && writes(deed) === value);
  const initial = value === first;
  const found: Case = { culprit: { operation: culprit, does }, value, deeds, writers, once: writers.length === (initial ? 0 : 1), initial, words };
  if (does.type === "mismatch") return stillThere(found);
  return neverWritten(found) ?? replaced(found) ?? taken(found) ?? seenBetween(found) ?? crossed(found);
}

function neverWritten({ culprit: { operation }, writers, initial, words }: Case): Refutation | undefined {
  if (initial || writers.length > 0) return undefined;
  return { detail: say`${words.did(operation)}${words.unwritten(operation)}`, operations: [operation] };
}

/** Another value was there after all writes of this one, and before the culprit began. */
function replaced({ culprit: { operation }, value, deeds, writers, words }: Case): Refutation | undefined {
  const lastWritten = writers.reduce((last, { operation: { returned } }) => Math.max(last, returned), -Infinity);
  const others = deeds.filter((deed) => isThere(deed) && leaves(deed) !== value && deed.operation.invoked > lastWritten && deed.operation.returned < operation.invoked);
  const other = earliest(others.filter((deed) => deed.does.type !== "read")) ?? earliest(others);
  if (other === undefined) return undefined;
  const detail = say`${words.did(operation)}, after ${words.hadDone(other)}, and no later write restored ${foundText(operation)}`;
  return { detail, operations: [...writers.map((deed) => deed.operation), other, operation] };
}

/** Two comparisons found the same value, which was there only once, and put others in its place. */
function taken({ culprit: { operation, does }, value, deeds, once, writers, words }: Case): Refutation | undefined {
  if (!once || does.type !== "cas") return undefined;
  const rival = deeds.find((deed) => deed.operation !== operation && deed.operation.outcome === "ok" && deed.does.type === "cas" && deed.does.expected === value);
  if (rival === undefined) return undefined;
  const detail = say`${words.did(operation)}, although ${foundText(operation)} was the value only once and another cas also replaced it: ${words.hadDone(rival.operation)}`;
  return { detail, operations: [...writers.map((deed) => deed.operation), rival.operation, operation] };
}

/** The value was seen, then another, and now it is back, though it was written only once. */
function seenBetween({ culprit: { operation }, value, deeds, writers, once, words }: Case): Refutation | undefined {
  if (!once) return undefined;
  const before = earliest(deeds.filter((deed) => deed.operation.returned < operation.invoked && sees(deed) === value));
  if (before === undefined) return undefined;
  const between = earliest(deeds.filter((deed) => isThere(deed) && leaves(deed) !== value && deed.operation.invoked > before.returned && deed.operation.returned < operation.invoked));
  if (between === undefined) return undefined;
  const detail = say`${words.did(operation)}, after ${words.hadDone(between)}, although ${foundText(operation)} is an older value that was written only once: ${words.hadDone(before)}`;
  return { detail, operations: [...writers.map((deed) => deed.operation), before, between, operation] };
}

/** Two values, each there only once, of which each was there before the other. */
function crossed({ culprit: { operation }, value, deeds, once, words }: Case): Refutation | undefined {
  if (!once) return undefined;
  const own = deeds.filter((deed) => isThere(deed) && leaves(deed) === value);
  const others = deeds.filter((deed) => isThere(deed) && leaves(deed) !== value);
  for (const earlier of others) {
    if (earlier.operation.returned >= operation.invoked) continue;
    const other = leaves(earlier);
    if (deeds.filter((deed) => writes(deed) === other).length !== 1) continue;
    for (const later of others) {
      if (leaves(later) !== other) continue;
      const mine = own.find((deed) => deed.operation.returned < later.operation.invoked);
      if (mine === undefined) continue;
      const detail = say`${words.did(operation)}, after ${words.hadDone(earlier.operation)}, but ${words.hadDone(later.operation)}, after ${words.hadDone(mine.operation)}: each value would have to be older than the other`;
      return { detail, operations: [mine.operation, later.operation, earlier.operation, operation] };
    }
  }
  return undefined;
}

/** A comparison did not find a value that nothing can have replaced. */
function stillThere({ culprit: { operation }, value, deeds, initial, words }: Case): Refutation | undefined {
  const replacers = deeds.filter((deed) => deed.operation !== operation && (writes(deed) ?? value) !== value);
  if (initial && replacers.length === 0) {
    return { detail: say`${words.did(operation)}, although no other value had been written`, operations: [operation] };
  }
  const lastReplaced = replacers.reduce((last, deed) => Math.max(last, deed.operation.returned), -Infinity);
  const there = earliest(deeds.filter((deed) => isThere(deed) && leaves(deed) === value && deed.operation.invoked > lastReplaced && deed.operation.returned < operation.invoked));
  if (there === undefined) return undefined;
  return { detail: say`${words.did(operation)}, after ${words.hadDone(there)}, and no other value was written in between`, operations: [there, operation] };
}

/** The operation is known to have happened. */
function isThere({ operation, does }: Deed): boolean {
  return operation.outcome === "ok" && does.type !== "mismatch";
}

/** The value that was there right after a deed. */
function leaves({ does }: Deed): string | undefined {
  return does.type === "mismatch" ? undefined : does.value;
}

/** The value that a deed may have written. */
function writes({ does }: Deed): string | undefined {
  return writtenBy(does);
}

/** The value that a deed is known to have found. */
function sees({ operation, does }: Deed): string | undefined {
  return operation.outcome === "ok" ? foundBy(does) : undefined;
}

function earliest(deeds: readonly Deed[]): Operation | undefined {
  return deeds.reduce<Operation | undefined>((first, { operation }) => (first === undefined || operation.returned < first.returned ? operation : first), undefined);
}

/** What an operation saw, or a comparison did not see, as people read it. */
function foundText({ f, input, output }: Operation): string {
  return shown(f === "cas" ? (input as readonly unknown[])[0] : output);
}
