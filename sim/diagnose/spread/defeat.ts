/**
 * Finds the write that another lost to. A write that had seen it only overwrites it, which is no defeat.
 *
 * For a last-write-wins store with `copies`, the record of copies names the winner, as it does for the report.
 * Otherwise the replicas' states do: the winner took the write's place, and its first node did not have the write.
 */
import { isFlagUpdate } from "../../explain/value.ts";
import { baseChecksOf } from "../../protocol/invariants/bundled.ts";
import type { ConflictRule } from "../../protocol/observation/copies.ts";
import { ownCode } from "../../protocol/variants/own-code.ts";
import type { UndoCause } from "../../record/copies/notes.ts";
import type { Conflicts } from "../../record/copies/register-conflicts.ts";
import { identityOf, type Write } from "../../record/copies/writes.ts";
import type { KeyState, WriteHistory } from "./history.ts";
import { holdingsOf, originOf, valueIn, type HoldingChange } from "./holdings.ts";

export interface FoundDefeat {
  readonly winner: Write;
  /** Where the winner was first stored. */
  readonly origin: HoldingChange;
  /** Both are kept, and `winner` is only the other write. */
  readonly areSiblings: boolean;
  readonly rule?: ConflictRule | undefined;
  readonly cause?: UndoCause | undefined;
  /** Where the winner undid the write, or where the siblings first met. */
  readonly meeting: Pick<HoldingChange, "node" | "event" | "timeNs"> | undefined;
}

/** By the name of a set's or a flag's update: whether it leaves its element present, or its flag on. */
const LEAVES_PRESENT = new Map([
  ["add", true],
  ["remove", false],
  ["enable", true],
  ["disable", false],
]);

export function defeatOf(history: WriteHistory, write: Write): FoundDefeat | undefined {
  const conflicts = history.findings?.conflicts;
  // The record covers only acknowledged writes.
  const isRecorded = conflicts !== undefined && write.ack < Infinity;
  return isRecorded ? recordedDefeat(history, write, conflicts) : observedDefeat(history, write);
}

function recordedDefeat(history: WriteHistory, write: Write, conflicts: Conflicts): FoundDefeat | undefined {
  const winner = conflicts.discarded.get(write);
  const origin = winner && originOf(holdingsOf(history, winner));
  if (winner === undefined || origin === undefined) return undefined;

  const meeting = meetingOf(history, write, winner);
  return { winner, origin, areSiblings: false, rule: "timestamp", cause: conflicts.undone.get(write), meeting };
}

function observedDefeat(history: WriteHistory, write: Write): FoundDefeat | undefined {
  const rivals = undoersOf(history, write) ?? firstReplacement(holdingsOf(history, write) ?? []);
  const areUnaware = rivals.every((rival) => hadSeen(history, rival, write) === false);
  const winner = rivals.at(-1);
  if (winner === undefined || winner.key !== write.key || !areUnaware) return undefined;

  const declared = ruleOf(history);
  const rule = explainsWinner(declared, winner) ? declared : undefined;
  return {
    winner,
    origin: originOf(holdingsOf(history, winner))!,
    areSiblings: false,
    rule,
    cause: rule === "timestamp" ? clockCause(history, write, winner) : undefined,
    meeting: meetingOf(history, write, winner),
  };
}

/** A set in which a remove wins may still ignore the remove of an element that its node does not have. */
function explainsWinner(rule: ConflictRule | undefined, { f }: Write): boolean {
  return rule === "timestamp" || LEAVES_PRESENT.get(f) === (rule === "addWins");
}

/** Whether the first node of `write` had `other` when it stored it. Undefined if that node is not known. */
function hadSeen(history: WriteHistory, write: Write, other: Write): boolean | undefined {
  const origin = originOf(holdingsOf(history, write));
  if (origin === undefined) return undefined;

  const held = holdingsOf(history, other)?.findLast(({ node, event }) => node === origin.node && event < origin.event);
  return held !== undefined && held.holding !== "none";
}

/** The change with which the loser's first node, or else another that had it, stored the winner after it. */
function meetingOf(history: WriteHistory, loser: Write, winner: Write): HoldingChange | undefined {
  const copies = holdingsOf(history, loser)?.filter(({ holding }) => holding === "own") ?? [];
  const meetings = holdingsOf(history, winner)?.filter(
    ({ node, event, holding }) => holding === "own" && copies.some((copy) => copy.node === node && copy.event < event),
  );
  return meetings?.find(({ node }) => node === copies[0]!.node) ?? meetings?.[0];
}

/** The first write that took its place on a node that had it, or else on any. None if a node keeps it to the end. */
function firstReplacement(changes: readonly HoldingChange[]): Write[] {
  const lastHoldings = new Map<number, HoldingChange["holding"]>();
  const onHolders: Write[] = [];
  for (const { node, holding, by } of changes) {
    if (by !== undefined && lastHoldings.get(node) === "own") onHolders.push(by);
    lastHoldings.set(node, holding);
  }

  if ([...lastHoldings.values()].includes("own")) return [];
  return [...onHolders, ...changes.flatMap(({ by }) => by ?? [])].slice(0, 1);
}

/**
 * For a set's element or a flag: the opposite updates that the write's node got in the handler in which the write's
 * effect vanished. Those that a later update had reversed come first, because they did not decide.
 */
function undoersOf(history: WriteHistory, write: Write): Write[] | undefined {
  const origin = originOf(holdingsOf(history, write));
  const leavesPresent = LEAVES_PRESENT.get(write.f);
  if (origin === undefined || leavesPresent === undefined) return undefined;

  const lacksEffect = ({ node, event, entry }: KeyState): boolean =>
    node === origin.node && event > origin.event && isPresent(write, valueIn(entry, history)) === !leavesPresent;
  const event = history.states.get(write.key)?.find(lacksEffect)?.event;
  if (event === undefined) return undefined;

  const isOfElement = ({ key, value }: Write): boolean =>
    key === write.key && (isFlagUpdate(write.f) || value === write.value);
  const arrivesThen = (update: Write): boolean | undefined =>
    holdingsOf(history, update)?.some((change) => change.event === event && change.holding === "own");
  const arrived = history.writes.filter(isOfElement).filter(arrivesThen);
  const opposite = arrived.filter(({ f }) => LEAVES_PRESENT.get(f) === !leavesPresent);
  if (opposite.length === 0) return undefined;

  const isReversed = (rival: Write): boolean =>
    arrived.some((update) => update.f === write.f && hadSeen(history, update, rival) === true);
  return opposite.sort((a, b) => Number(isReversed(b)) - Number(isReversed(a)));
}

/** Undefined if the value is no set, or no flag. */
function isPresent(write: Write, value: unknown): boolean | undefined {
  if (isFlagUpdate(write.f)) return typeof value === "boolean" ? value : undefined;
  return Array.isArray(value) ? value.some((element) => identityOf(element) === write.value) : undefined;
}

/** A mutant or a variant may merge in another way than its base declares. */
function ruleOf({ scenario, findings }: WriteHistory): ConflictRule | undefined {
  const { protocol } = scenario;
  if (findings?.conflicts !== undefined) return "timestamp";

  const base = baseChecksOf(protocol)?.origin;
  const isChanged = base !== undefined && ownCode({ ...protocol, invariants: [] }, base).length > 0;
  const isInherited = isChanged && base.conflicts === protocol.conflicts;
  return isInherited || scenario.mutant !== undefined ? undefined : protocol.conflicts;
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
