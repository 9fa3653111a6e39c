/**
 * Checks the final reads of a replicated set, list or multi-value register. A wrong final value has one of five
 * symptoms:
 *
 * - diverged: two final reads disagree;
 * - unexpected: an element was never added, or a list has it more often than it was appended;
 * - lost: an added element is absent, although no remove can have seen that add;
 * - resurrected: an element is present, although a remove saw each of its adds;
 * - reordered: a list has an entry before one that its append had seen.
 *
 * A "put" is an update that adds an element, and a "remover" is one that removes it: see `elements.ts`.
 */
import { increment } from "../../data/maps.ts";
import type { Operation } from "../history.ts";
import type { Refutation } from "../models/model.ts";
import { say, type Text } from "../sentence.ts";
import { count, who, type Words } from "../words.ts";
import type { Elements } from "./elements.ts";
import { timesReceived } from "./visibility.ts";

/** A counterexample: a message, and the operations that show the symptom. */
export interface WrongValue extends Refutation {
  readonly symptom: "diverged" | "lost" | "resurrected" | "unexpected" | "reordered";
}

/** Undefined if the collection's specification allows what the final `reads` returned. */
export function wrongFinalValue(elements: Elements, reads: readonly Operation[], words: Words): WrongValue | undefined {
  const wholeRead = reads.find((read) => elements.isWhole(read));
  const disagreement = findDisagreement(elements, reads, words);

  // If the reads agree, one stands for all. If not, a lost update says more than the difference, so it comes first.
  const readsToCheck = disagreement === undefined && wholeRead !== undefined ? [wholeRead] : reads;
  for (const read of readsToCheck) {
    const wrongValue = checkRead(elements, read, words);
    if (wrongValue !== undefined) return wrongValue;
  }
  return disagreement;
}

function checkRead(elements: Elements, read: Operation, words: Words): WrongValue | undefined {
  const unexpected = findUnexpected(elements, read, words);
  if (unexpected !== undefined) return unexpected;

  if (elements.kind === "list") return findMiscounted(elements, read, words) ?? findReordered(elements, read, words);
  return findLost(elements, read, words) ?? findResurrected(elements, read, words);
}

export function diverged(first: Operation, read: Operation, words: Words): WrongValue {
  const detail = say`${words.did(read)}, but ${words.hadDone(first)}, so the final reads disagree`;
  return { symptom: "diverged", detail, operations: [first, read] };
}

/** Compares every read with one read of the entire collection. Without such a read, it compares all pairs. */
function findDisagreement(elements: Elements, reads: readonly Operation[], words: Words): WrongValue | undefined {
  const wholeRead = reads.find((read) => elements.isWhole(read));
  const references = wholeRead === undefined ? reads : [wholeRead];

  for (const reference of references) {
    const differing = reads.find((read) => readsDiffer(elements, reference, read));
    if (differing !== undefined) return diverged(reference, differing, words);
  }
  return undefined;
}

function readsDiffer(elements: Elements, a: Operation, b: Operation): boolean {
  if (elements.kind === "list") return JSON.stringify(elements.listedBy(a)) !== JSON.stringify(elements.listedBy(b));

  const lacksElementOf = (read: Operation, other: Operation): boolean =>
    [...elements.foundBy(other).keys()].some((element) => elements.lacks(read, element));
  return lacksElementOf(a, b) || lacksElementOf(b, a);
}

/** An element must have been there initially, or have a put that began before the read returned. */
function findUnexpected(elements: Elements, read: Operation, words: Words): WrongValue | undefined {
  for (const element of elements.listedBy(read)) {
    if (elements.initial.has(element)) continue;
    if (elements.putsOf(element).some((put) => put.invoked < read.returned)) continue;

    const detail = say`${words.did(read)}, with ${elements.shown(element)}, which was never added`;
    return { symptom: "unexpected", detail, operations: [read] };
  }
  return undefined;
}

/** An element must be present if it has an acknowledged put that no remover can have seen. */
function findLost(elements: Elements, read: Operation, words: Words): WrongValue | undefined {
  const readWithout = (element: string): Text => say`${words.did(read)}, without ${elements.shown(element)}`;

  for (const element of elements.initial) {
    const isLost = elements.lacks(read, element) && elements.removersOf(element).length === 0;
    if (!isLost) continue;
    return { symptom: "lost", detail: say`${readWithout(element)}, which was there initially`, operations: [read] };
  }

  const consistent = updatesConsistentWith(elements, read);
  for (const [element, puts] of elements.puts) {
    // In a two-phase set, a remove is permanent, so it need only have seen one of the puts.
    if (elements.kind === "two-phase set" && puts.some((put) => consistent.has(put))) continue;
    const lostPut = puts.findLast((put) => put.returned < read.invoked && !consistent.has(put));
    if (lostPut === undefined) continue;

    const noRemover =
      elements.kind === "siblings" ? "no write can have replaced it" : "no remove can have seen that add";
    const detail = say`${readWithout(element)}, although ${words.hadDone(lostPut)} and ${noRemover}`;
    return { symptom: "lost", detail, operations: [lostPut, read] };
  }
  return undefined;
}

/**
 * The updates that can have taken effect without contradicting the read, each with the latest time at which it can
 * have.
 *
 * A put whose element is absent must precede a remover that is itself in the result. The result starts empty and grows
 * until nothing changes, so two writes whose values are both absent cannot each count as the other's remover.
 */
function updatesConsistentWith(elements: Elements, read: Operation): ReadonlyMap<Operation, number> {
  const latestEffect = new Map<Operation, number>();

  const removalDeadline = (update: Operation): number => {
    const element = elements.putBy(update);
    if (element === undefined || !elements.lacks(read, element)) return Infinity;

    let deadline = -1;
    for (const remover of elements.removersOf(element)) deadline = Math.max(deadline, latestEffect.get(remover) ?? -1);
    return deadline;
  };

  let hasChanged = true;
  while (hasChanged) {
    hasChanged = false;
    for (const update of elements.updates.toReversed()) {
      // Another copy of a request may arrive after the reply to the first.
      const updateEnd = timesReceived(update) > 1 ? Infinity : update.returned;
      const latest = Math.min(updateEnd, read.returned, removalDeadline(update));
      if (latest <= (latestEffect.get(update) ?? update.invoked)) continue;

      latestEffect.set(update, latest);
      hasChanged = true;
    }
  }
  return latestEffect;
}

/** An element must be absent if a remover certainly saw each of its puts. */
function findResurrected(elements: Elements, read: Operation, words: Words): WrongValue | undefined {
  // An update took effect if it returned before the read, or if the read has a value that only this update added.
  const tookEffect = (update: Operation): boolean => {
    const added = elements.putBy(update);
    const isOnlySource =
      added !== undefined && elements.foundBy(read).has(added) && elements.putsOf(added).length === 1;
    return update.returned < read.invoked || isOnlySource;
  };

  for (const element of elements.foundBy(read).keys()) {
    const removers = elements.removersOf(element).filter(tookEffect);
    const proof = proofOfRemoval(elements, element, removers);
    if (proof === undefined) continue;

    const detail = say`${words.did(read)}, with ${elements.shown(element)}, although ${describeRemoval(proof, words)}`;
    return { symptom: "resurrected", detail, operations: [...proof, read] };
  }
  return undefined;
}

/**
 * The operations which prove that these removers removed the element, or undefined if a put may have survived them.
 * The proof is `[put, what shows that the remover saw it, remover]`, or just `[remover]` for an initial element.
 */
export function proofOfRemoval(
  elements: Elements,
  element: string,
  removers: readonly Operation[],
  puts = elements.putsOf(element),
): Operation[] | undefined {
  if (removers.length === 0) return undefined;
  const isRemovalPermanent = elements.kind === "two-phase set";

  let proof: Operation[] | undefined;
  for (const put of puts.toReversed()) {
    const remover = removers.find((update) => update !== put && elements.proofOfSight(put, update) !== undefined);
    if (remover !== undefined) proof ??= [put, elements.proofOfSight(put, remover)!, remover];
    else if (!isRemovalPermanent) return undefined;
  }

  if (proof !== undefined) return proof;
  return elements.initial.has(element) ? [removers[0]!] : undefined;
}

/** `proof` is a result of `proofOfRemoval`. */
function describeRemoval(proof: readonly Operation[], words: Words): Text {
  const remover = proof.at(-1)!;
  const seen = proof.at(-2);
  const removal = remover.outcome === "ok" ? words.hadDone(remover) : `${who(remover)}'s ${remover.f} had taken effect`;
  if (seen?.outcome !== "ok") return removal;

  const replica = remover.notes?.servedBy;
  const isSameReplica = replica !== undefined && replica === seen.notes?.servedBy;
  const where = isSameReplica ? ` on the same replica, ${replica}` : "";
  return say`${removal}, after ${words.hadDone(seen)}${where}`;
}

/** A list has one entry for each acknowledged append, and at most one for each other append. */
function findMiscounted(elements: Elements, read: Operation, words: Words): WrongValue | undefined {
  const timesListed = new Map<string, number>();
  for (const element of elements.listedBy(read)) increment(timesListed, element);

  for (const [element, appends] of elements.puts) {
    const times = timesListed.get(element) ?? 0;
    const acknowledged = appends.filter(({ returned }) => returned < read.invoked);
    const hasTooMany = times > appends.length;
    const hasTooFew = times < acknowledged.length;
    if (!hasTooMany && !hasTooFew) continue;

    const entry = elements.shown(element);
    const counted = hasTooMany ? appends : acknowledged;
    const why =
      times === 0
        ? say`without ${entry}, although ${words.hadDone(acknowledged[0]!)}`
        : `which has ${entry} ${count(times, "time")}, but it was appended ${count(counted.length, "time")}`;
    const symptom = hasTooMany ? "unexpected" : "lost";
    return { symptom, detail: say`${words.did(read)}, ${why}`, operations: [...counted, read] };
  }
  return undefined;
}

/** A list's entry comes after the entries that its append certainly saw. */
function findReordered(elements: Elements, read: Operation, words: Words): WrongValue | undefined {
  const appends = identifiedAppends(elements, read);

  for (const [position, first] of appends.entries()) {
    for (const second of appends.slice(position + 1)) {
      const seen = second.invoked < first.invoked ? elements.proofOfSight(second, first) : undefined;
      if (seen === undefined) continue;

      const firstEntry = elements.shown(elements.putBy(first)!);
      const secondEntry = elements.shown(elements.putBy(second)!);
      const why = say`the append of ${firstEntry} had seen ${secondEntry}: it began after ${words.hadDone(seen)}`;
      const detail = say`${words.did(read)}, with ${firstEntry} before ${secondEntry}, although ${why}`;
      return { symptom: "reordered", detail, operations: [second, seen, first, read] };
    }
  }
  return undefined;
}

/** The appends of the read's entries, in the list's order. A repeated value does not identify its append. */
function identifiedAppends(elements: Elements, read: Operation): Operation[] {
  const identified: Operation[] = [];
  for (const element of elements.listedBy(read)) {
    const appends = elements.putsOf(element);
    if (appends.length === 1 && timesReceived(appends[0]!) === 1) identified.push(appends[0]!);
  }
  return identified;
}
