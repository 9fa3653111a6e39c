/**
 * Finds the write that another lost to. A write that had seen it only overwrites it, which is no defeat.
 *
 * For a last-write-wins store with `sb_copies`, the record of copies names the winner, as it does for the report.
 * Otherwise the replicas' states do: the winner took the write's place, and its first node did not have the write.
 */
import { baseChecksOf } from "../../protocol/invariants/bundled.ts";
import type { ConflictRule } from "../../protocol/observation/copies.ts";
import { ownCode } from "../../protocol/variants/name-owners.ts";
import type { UndoCause } from "../../record/copies/notes.ts";
import type { Conflicts } from "../../record/copies/register-conflicts.ts";
import { identityOf, type Write } from "../../record/copies/writes.ts";
import type { KeyState, WriteHistory } from "./history.ts";
import { holdingsOf, originOf, valueIn, type HoldingChange } from "./holdings.ts";

export interface FoundDefeat {
  readonly winner: Write;
  /** Where the winner was first stored. */
  readonly origin: HoldingChange;
  readonly rule: ConflictRule | undefined;
  readonly cause: UndoCause | undefined;
  /** For a set: the event in which the winner undid the write on its first node. */
  readonly event: number | undefined;
}

/** `changes`: those of `write`. */
export function defeatOf(
  history: WriteHistory,
  write: Write,
  changes: readonly HoldingChange[],
): FoundDefeat | undefined {
  const conflicts = history.findings?.conflicts;
  // The record judges only acknowledged writes.
  const isRecorded = conflicts !== undefined && write.ack < Infinity;
  return isRecorded ? recordedDefeat(history, write, conflicts) : observedDefeat(history, write, changes);
}

function recordedDefeat(history: WriteHistory, write: Write, conflicts: Conflicts): FoundDefeat | undefined {
  const winner = conflicts.discarded.get(write);
  const origin = winner && originOf(holdingsOf(history, winner));
  if (winner === undefined || origin === undefined) return undefined;
  return { winner, origin, rule: "timestamp", cause: conflicts.undone.get(write), event: undefined };
}

function observedDefeat(
  history: WriteHistory,
  write: Write,
  changes: readonly HoldingChange[],
): FoundDefeat | undefined {
  const undoing = undoingIn(history, write, originOf(changes));
  const rivals = undoing?.rivals ?? firstReplacement(changes);
  const winner = rivals.at(-1);
  if (winner === undefined || winner.key !== write.key) return undefined;

  const wasUnaware = (rival: Write): boolean => {
    const rivalOrigin = originOf(holdingsOf(history, rival));
    if (rivalOrigin === undefined) return false;
    const held = changes.findLast(({ node, event }) => node === rivalOrigin.node && event < rivalOrigin.event);
    return held === undefined || held.holding === "none";
  };
  if (!rivals.every(wasUnaware)) return undefined;

  const rule = ruleOf(history);
  const cause = rule === "timestamp" ? clockCause(history, write, winner) : undefined;
  return { winner, origin: originOf(holdingsOf(history, winner))!, rule, cause, event: undoing?.event };
}

/** The first write that a node had in its place, unless some node keeps it to the end. */
function firstReplacement(changes: readonly HoldingChange[]): Write[] {
  const lastHoldings = new Map(changes.map(({ node, holding }) => [node, holding]));
  if ([...lastHoldings.values()].includes("own")) return [];
  return changes.flatMap(({ by }) => by ?? []).slice(0, 1);
}

/** The opposite updates of a set's element that the write's node got in the handler in which its effect vanished. */
function undoingIn(history: WriteHistory, write: Write, origin: HoldingChange | undefined) {
  const isSetUpdate = write.f === "add" || write.f === "remove";
  if (origin === undefined || !isSetUpdate) return undefined;

  const lacksEffect = ({ node, event, entry }: KeyState): boolean => {
    const set = valueIn(entry, history);
    if (node !== origin.node || event <= origin.event || !Array.isArray(set)) return false;
    const hasElement = set.some((element) => identityOf(element) === write.value);
    return hasElement !== (write.f === "add");
  };
  const event = history.states.get(write.key)?.find(lacksEffect)?.event;
  if (event === undefined) return undefined;

  const isOpposite = ({ key, value, f }: Write): boolean => key === write.key && value === write.value && f !== write.f;
  const arrivesThen = (rival: Write): boolean | undefined =>
    holdingsOf(history, rival)?.some((change) => change.event === event && change.holding === "own");
  const rivals = [...history.record.writes.all.values()].filter(isOpposite).filter(arrivesThen);
  return rivals.length > 0 ? { event, rivals } : undefined;
}

/** A mutant or a variant may merge in another way than its base declares. */
function ruleOf({ scenario, findings }: WriteHistory): ConflictRule | undefined {
  const { protocol } = scenario;
  if (findings?.conflicts !== undefined) return "timestamp";

  const base = baseChecksOf(protocol)?.origin;
  const isChanged = base !== undefined && ownCode({ ...protocol, invariants: [] }, base).length > 0;
  const isInherited = isChanged && base.sb_conflicts === protocol.sb_conflicts;
  return isInherited || scenario.mutant !== undefined ? undefined : protocol.sb_conflicts;
}

/** A clock is named only if the winner came first, and its clock was ahead by more than the time between the two. */
function clockCause(history: WriteHistory, write: Write, winner: Write): UndoCause | undefined {
  const { skews, trace } = history;
  const loserOrigin = originOf(holdingsOf(history, write));
  const winnerOrigin = originOf(holdingsOf(history, winner));
  if (loserOrigin === undefined || winnerOrigin === undefined) return undefined;

  const gapNs = loserOrigin.timeNs - winnerOrigin.timeNs;
  const aheadNs = Math.round(skews.get(winner)! - skews.get(write)!);
  const isExplained = gapNs > 0 && aheadNs > gapNs;
  if (!isExplained) return undefined;
  return { by: "clock", node: trace.nameOf(winnerOrigin.node), aheadOf: trace.nameOf(loserOrigin.node), aheadNs };
}
