/** Finds the write that another lost to. A write that had seen it only overwrites it, which is no defeat. */
import { baseChecksOf } from "../../protocol/invariants/bundled.ts";
import type { ConflictRule } from "../../protocol/observation/copies.ts";
import { ownCode } from "../../protocol/variants/name-owners.ts";
import type { UndoCause } from "../../record/copies/notes.ts";
import { identityOf, type Write } from "../../record/copies/writes.ts";
import type { WriteHistory } from "./history.ts";
import { holdingsOf, valueIn, type HoldingChange } from "./holdings.ts";

export interface FoundDefeat {
  readonly winner: Write;
  /** Where the winner was first stored. */
  readonly origin: HoldingChange;
  readonly rule: ConflictRule | undefined;
  readonly cause: UndoCause | undefined;
  /** For a set: the event in which the winner undid the write on its first node. */
  readonly event: number | undefined;
}

export const originOf = (changes: readonly HoldingChange[] | undefined): HoldingChange | undefined =>
  changes?.find(({ holding }) => holding === "own");

export function defeatOf(
  history: WriteHistory,
  write: Write,
  changes: readonly HoldingChange[],
): FoundDefeat | undefined {
  const originIfUnaware = (rival: Write): HoldingChange | undefined => {
    const origin = originOf(holdingsOf(history, rival));
    const had = changes.findLast(({ node, event }) => node === origin?.node && event < origin.event);
    return (had?.holding ?? "none") === "none" ? origin : undefined;
  };
  const undoing = undoingIn(history, write, originOf(changes));
  const ends = new Map(changes.map(({ node, holding }) => [node, holding]));
  const replacing = [...ends.values()].includes("own") ? [] : changes.flatMap(({ by }) => by ?? []).slice(0, 1);
  const rivals = undoing?.rivals ?? replacing;
  const winner = rivals.at(-1);
  if (winner === undefined || winner.key !== write.key || !rivals.every(originIfUnaware)) return undefined;
  const origin = originIfUnaware(winner)!;
  const rule = ruleOf(history);
  const cause = history.findings?.conflicts
    ? history.findings.conflicts.undone.get(write)
    : clockCause(history, [write, originOf(changes)], [winner, origin]);
  return { winner, origin, rule, cause: rule === "timestamp" ? cause : undefined, event: undoing?.event };
}

/** The opposite updates of a set's element that the write's node got in the handler in which its effect vanished. */
function undoingIn(history: WriteHistory, write: Write, origin: HoldingChange | undefined) {
  if (origin === undefined || (write.f !== "add" && write.f !== "remove")) return undefined;
  const undone = history.states.get(write.key)?.find(({ node, event, entry }) => {
    const set = valueIn(entry, history);
    if (node !== origin.node || event <= origin.event || !Array.isArray(set)) return false;
    return set.some((element) => identityOf(element) === write.value) !== (write.f === "add");
  });
  const arrives = (rival: Write): boolean | undefined =>
    holdingsOf(history, rival)?.some(({ event, holding }) => event === undone!.event && holding === "own");
  const rivals = [...history.record.writes.all.values()].filter(
    (one) => undone && one.key === write.key && one.value === write.value && one.f !== write.f && arrives(one),
  );
  return rivals.length > 0 ? { event: undone!.event, rivals } : undefined;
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

type Stored = readonly [write: Write, origin: HoldingChange | undefined];

/** A clock is named only if it was ahead by more than the time between the two writes. */
function clockCause(
  { skews, trace }: WriteHistory,
  [write, own]: Stored,
  [winner, origin]: Stored,
): UndoCause | undefined {
  const aheadNs = Math.round(skews.get(winner)! - skews.get(write)!);
  if (!own || !origin || own.timeNs <= origin.timeNs || !(aheadNs > own.timeNs - origin.timeNs)) return undefined;
  return { by: "clock", node: trace.nameOf(origin.node), aheadOf: trace.nameOf(own.node), aheadNs };
}
