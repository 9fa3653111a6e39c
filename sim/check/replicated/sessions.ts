/**
 * The session guarantees of Terry et al. (PDIS 1994) for sets, counters, siblings and lists. Each read sees some of the
 * updates, and a guarantee says which must be among them. It reports only violations that it can prove without a
 * search.
 */
import type { Operation } from "../history.ts";
import type { Model } from "../models/model.ts";
import { partsOf } from "../search/decide.ts";
import { guarantees } from "../session/duties.ts";
import { failureAt, type Verdict } from "../verdict.ts";
import { count, who, Words } from "../words.ts";
import { CounterReads } from "./counter-reads.ts";
import { ElementReads } from "./element-reads.ts";
import { Elements, isUpdate } from "./elements.ts";
import { type CanSee, Obligations, type ReadChecker, type WrongRead } from "./obligations.ts";
import { atReplica, BY_VISIBILITY, inSession } from "./visibility.ts";
import { say } from "../sentence.ts";
import { worded } from "../worded.ts";

/**
 * Replays the history, and checks each read as it completes against what its session must reflect by then. With
 * `isTimed`, a read cannot see an update that began after it had ended, even in another session.
 */
export function judgeReplicatedSessions(
  level: keyof typeof guarantees,
  isTimed: boolean,
  operations: readonly Operation[],
  model: Model,
  budget: number,
): Verdict {
  const obligations = new Obligations(guarantees[level]);
  const canSee: CanSee = (read, update) => (isTimed ? update.invoked < read.returned : !inSession(read, update));
  const isCounter = model.collection === undefined;
  const checkerOf = (part: readonly Operation[]): ReadChecker =>
    isCounter
      ? new CounterReads(part, model, obligations, canSee)
      : new ElementReads(new Elements(part, model, atReplica), obligations, canSee);
  const parts = partsOf(operations, model);
  const checkers = new Map([...parts].map(([key, part]) => [key, checkerOf(part)]));

  const consistency = isTimed ? `${level}(realTime)` : level;
  const base = { consistency, model: model.name, algorithm: BY_VISIBILITY, operations: operations.length, explored: 0 };

  let reads = 0;
  for (const { operation, isReturn } of eventsOf(operations)) {
    const isUpdating = isCounter ? operation.f !== "read" : isUpdate(operation);
    if (isUpdating) {
      if (isReturn) obligations.onUpdateReturned(operation);
      else obligations.onUpdateInvoked(operation);
    } else if (isReturn) {
      reads += 1;
      base.explored += Math.ceil(parts.get(operation.key)!.length / OPERATIONS_PER_CONFIGURATION);
      if (base.explored > budget) {
        return { ...base, verdict: "unknown", detail: `the budget ran out after ${count(reads, "read")}` };
      }
      const wrong = checkers.get(operation.key)!.check(operation);
      if (wrong !== undefined) {
        return { ...base, verdict: "fail", ...failureOf(operation, wrong, new Words(operations)) };
      }
    }
  }

  if (reads === 0) return { ...base, verdict: "unknown", detail: "no read succeeded, so there is nothing to check" };
  const detail = `no violation in ${count(reads, "read")}${limitOf(model)}`;
  return { ...base, verdict: "pass", detail, evidence: { count: reads, noun: "read" } };
}

/** A clause for a passing verdict, about what the check cannot detect in this model. */
function limitOf({ collection }: Model): string {
  if (collection === undefined) return "; a sum does not identify its updates, so only its bounds are checked";
  if (collection !== "siblings") return "";
  return "; siblings do not show which replaced writes a read saw, so violations that involve those can be missed";
}

/** Each read is compared with the operations on its key, which costs far less than a step of a search. */
const OPERATIONS_PER_CONFIGURATION = 20;

function eventsOf(operations: readonly Operation[]): { operation: Operation; isReturn: boolean }[] {
  return operations
    .flatMap((operation) => [
      { operation, isReturn: false, at: operation.invoked },
      ...(operation.outcome === "ok" ? [{ operation, isReturn: true, at: operation.returned }] : []),
    ])
    .sort((a, b) => a.at - b.at);
}

/** The sentence and the counterexample. `of`, `source` and `via` are explained at `Obligation`. */
function failureOf(read: Operation, wrong: WrongRead, words: Words): Pick<Verdict, "detail" | "sentence" | "failure"> {
  const found = say`${words.did(read)}, ${wrong.problem}`;
  if (wrong.obligation === undefined) return { ...worded(found), failure: failureAt([read]) };
  const { of, source, via } = wrong.obligation;
  const earlier = say`${found}, although ${words.hadDone(source)}`;
  if (via === undefined) return { ...worded(earlier), failure: failureAt([of, source, read]) };
  const update = say`${who(via.update)}'s later ${via.update.f}, invoked ${words.began(via.update)}`;
  const reader = via.read === read ? "this read" : say`${who(read)}'s read ${words.ended(via.read)}`;
  return {
    ...worded(say`${earlier}, and ${reader} saw ${update}`),
    failure: failureAt([of, source, via.update, via.read, read]),
  };
}
