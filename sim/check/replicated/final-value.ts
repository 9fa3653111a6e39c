/** Whether the specification of a replicated collection allows its final value. */
import type { Operation } from "../history.ts";
import type { Refutation } from "../models/model.ts";
import { count, who, type Words } from "../words.ts";
import type { Elements } from "./elements.ts";
import { timesReceived } from "./visibility.ts";
import { say, type Text } from "../sentence.ts";

export interface WrongValue extends Refutation {
  readonly symptom: "diverged" | "lost" | "resurrected" | "unexpected" | "reordered";
}

export function wrongFinalValue(elements: Elements, reads: readonly Operation[], words: Words): WrongValue | undefined {
  const whole = reads.find((read) => elements.isWhole(read));
  const differing = disagreement(elements, reads, words);
  // If the reads agree, one stands for all. If not, a lost update says more than the difference.
  for (const read of differing === undefined && whole !== undefined ? [whole] : reads) {
    const wrong =
      unexpected(elements, read, words) ??
      (elements.kind === "list"
        ? (miscounted(elements, read, words) ?? reordered(elements, read, words))
        : (lost(elements, read, words) ?? resurrected(elements, read, words)));
    if (wrong !== undefined) return wrong;
  }
  return differing;
}

export function diverged(first: Operation, read: Operation, words: Words): WrongValue {
  const detail = say`${words.did(read)}, but ${words.hadDone(first)}, so the final reads disagree`;
  return { symptom: "diverged", detail, operations: [first, read] };
}

function disagreement(elements: Elements, reads: readonly Operation[], words: Words): WrongValue | undefined {
  const misses = (one: Operation, other: Operation): boolean =>
    [...elements.foundBy(other).keys()].some((element) => elements.lacks(one, element));
  const differ = (one: Operation, other: Operation): boolean =>
    elements.kind === "list"
      ? JSON.stringify(elements.listedBy(one)) !== JSON.stringify(elements.listedBy(other))
      : misses(one, other) || misses(other, one);
  const whole = reads.find((read) => elements.isWhole(read));
  for (const first of whole === undefined ? reads : [whole]) {
    const read = reads.find((other) => differ(first, other));
    if (read !== undefined) return diverged(first, read, words);
  }
  return undefined;
}

function unexpected(elements: Elements, read: Operation, words: Words): WrongValue | undefined {
  const isExplained = (element: string): boolean =>
    elements.initial.has(element) || elements.putsOf(element).some(({ invoked }) => invoked < read.returned);
  const element = elements.listedBy(read).find((one) => !isExplained(one));
  if (element === undefined) return undefined;
  const detail = say`${words.did(read)}, with ${elements.shown(element)}, which was never added`;
  return { symptom: "unexpected", detail, operations: [read] };
}

/** An element must be present if it has an acknowledged add that no remove can have seen. */
function lost(elements: Elements, read: Operation, words: Words): WrongValue | undefined {
  const without = (element: string): Text => say`${words.did(read)}, without ${elements.shown(element)}`;
  for (const element of elements.initial)
    if (elements.lacks(read, element) && elements.removersOf(element).length === 0)
      return { symptom: "lost", detail: say`${without(element)}, which was there initially`, operations: [read] };
  const explained = explainedUpdates(elements, read);
  for (const [element, puts] of elements.puts) {
    if (elements.kind === "two-phase set" && puts.some((put) => explained.has(put))) continue;
    const put = puts.findLast((one) => one.returned < read.invoked && !explained.has(one));
    if (put === undefined) continue;
    const remover = elements.kind === "siblings" ? "no write can have replaced it" : "no remove can have seen that add";
    const detail = say`${without(element)}, although ${words.hadDone(put)} and ${remover}`;
    return { symptom: "lost", detail, operations: [put, read] };
  }
  return undefined;
}

/**
 * The updates that agree with the read, each with the latest moment at which it can have taken effect. One whose
 * element is absent must precede an explained remover, so two writes cannot excuse each other.
 */
function explainedUpdates(elements: Elements, read: Operation): ReadonlyMap<Operation, number> {
  const latest = new Map<Operation, number>();
  const deadlineOf = (element: string | undefined): number =>
    element === undefined || !elements.lacks(read, element)
      ? Infinity
      : elements.removersOf(element).reduce((last, remover) => Math.max(last, latest.get(remover) ?? -1), -1);
  for (let hasChanged = true; hasChanged;) {
    hasChanged = false;
    for (const update of elements.updates.toReversed()) {
      // Another copy of a request may arrive after the reply to the first.
      const end = timesReceived(update) > 1 ? Infinity : update.returned;
      const moment = Math.min(end, read.returned, deadlineOf(elements.putBy(update)));
      if (moment <= (latest.get(update) ?? update.invoked)) continue;
      latest.set(update, moment);
      hasChanged = true;
    }
  }
  return latest;
}

/** An element must be absent if a remove certainly saw each of its adds. */
function resurrected(elements: Elements, read: Operation, words: Words): WrongValue | undefined {
  const tookEffect = (update: Operation): boolean => {
    const put = elements.putBy(update);
    const isShown = put !== undefined && elements.foundBy(read).has(put) && elements.putsOf(put).length === 1;
    return update.returned < read.invoked || isShown;
  };
  for (const element of elements.foundBy(read).keys()) {
    const proof = proofOfRemoval(elements, element, elements.removersOf(element).filter(tookEffect));
    if (proof === undefined) continue;
    const detail = say`${words.did(read)}, with ${elements.shown(element)}, although ${removalText(proof, words)}`;
    return { symptom: "resurrected", detail, operations: [...proof, read] };
  }
  return undefined;
}

/** The operations that prove that these removers took the element out, a remover last. */
export function proofOfRemoval(
  elements: Elements,
  element: string,
  removers: readonly Operation[],
  puts = elements.putsOf(element),
): Operation[] | undefined {
  if (removers.length === 0) return undefined;
  let proof = [removers[0]!];
  const isFinal = elements.kind === "two-phase set";
  for (const put of puts.toReversed()) {
    const remover = removers.find((one) => one !== put && elements.proofOfSight(put, one) !== undefined);
    if (remover === undefined && !isFinal) return undefined;
    if (remover !== undefined && proof.length === 1) proof = [put, elements.proofOfSight(put, remover)!, remover];
  }
  return proof.length > 1 || elements.initial.has(element) ? proof : undefined;
}

function removalText(proof: readonly Operation[], words: Words): Text {
  const remover = proof.at(-1)!;
  const sight = proof.at(-2);
  const done = remover.outcome === "ok" ? words.hadDone(remover) : `${who(remover)}'s ${remover.f} had taken effect`;
  if (sight?.outcome !== "ok") return done;
  const replica = remover.notes?.servedBy;
  const isShared = replica !== undefined && replica === sight.notes?.servedBy;
  return say`${done}, after ${words.hadDone(sight)}${isShared ? ` on the same replica, ${replica}` : ""}`;
}

/** A list has each acknowledged entry once, and each other entry at most once. */
function miscounted(elements: Elements, read: Operation, words: Words): WrongValue | undefined {
  const counts = new Map<string, number>();
  for (const element of elements.listedBy(read)) counts.set(element, (counts.get(element) ?? 0) + 1);
  for (const [element, puts] of elements.puts) {
    const found = counts.get(element) ?? 0;
    const acknowledged = puts.filter(({ returned }) => returned < read.invoked);
    if (found >= acknowledged.length && found <= puts.length) continue;
    const entry = elements.shown(element);
    const appended = found > puts.length ? puts : acknowledged;
    const why =
      found === 0
        ? say`without ${entry}, although ${words.hadDone(acknowledged[0]!)}`
        : `which has ${entry} ${count(found, "time")}, but it was appended ${count(appended.length, "time")}`;
    const symptom = found > puts.length ? "unexpected" : "lost";
    return { symptom, detail: say`${words.did(read)}, ${why}`, operations: [...appended, read] };
  }
  return undefined;
}

/** An entry comes after those that its append certainly saw. Repeated values do not identify their appends. */
function reordered(elements: Elements, read: Operation, words: Words): WrongValue | undefined {
  const appends = elements
    .listedBy(read)
    .map((element) => elements.putsOf(element))
    .flatMap((puts) => (puts.length === 1 && timesReceived(puts[0]!) === 1 ? puts : []));
  for (const [at, first] of appends.entries())
    for (const second of appends.slice(at + 1)) {
      const sight = second.invoked < first.invoked ? elements.proofOfSight(second, first) : undefined;
      if (sight === undefined) continue;
      const [early, late] = [first, second].map((append) => elements.shown(elements.putBy(append)!));
      const why = say`the append of ${early} had seen ${late}: it began after ${words.hadDone(sight)}`;
      const detail = say`${words.did(read)}, with ${early} before ${late}, although ${why}`;
      return { symptom: "reordered", detail, operations: [second, sight, first, read] };
    }
  return undefined;
}
