/**
 * Sets two metrics of protocols that resolve conflicts by timestamp (last write wins):
 *
 * - `writes.discarded`: the acknowledged writes that lost to a later timestamp, and that no later write had seen;
 * - `writes.undone`: those that lost to a write which was acknowledged before they began, as under clock skew.
 *
 * Both come from the record of copies (see copies.ts), if the protocol has a usable `copies`. Otherwise
 * `writes.discarded` is estimated from its hook `timestampOf`, and `writes.undone` is unknown.
 */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { FateNotes } from "../../metrics/fates/record.ts";
import type { RunResult } from "../../result/result.ts";
import type { World } from "../../world/world.ts";
import { undoneGroups } from "./lost-writes/lost-writes.ts";
import { TimestampConflicts } from "./lost-writes/timestamp-conflicts.ts";
import type { Run } from "../../run/run.ts";
import { observeCopies, type CopyObserver } from "./copies.ts";
import { observeHistory } from "../checks/history.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";

const DISCARDED = "writes.discarded";
const UNDONE = "writes.undone";

/** The event that invoked each discarded write, and that of the write which won, if it is known. */
type DiscardedWrites = FateNotes["discarded"];

export function observeConflicts(run: Run): (Observer & { discarded?(): DiscardedWrites }) | undefined {
  const onlyNeedsVerdict = run.skipsRoutine; // As in a hunt, unless an expectation reads a metric.
  if (onlyNeedsVerdict) return undefined;
  if (run.scenario.model === "mv-register") return observeSiblings(run);

  const { protocol } = run.scenario;
  const hasTimestamps = typeof protocol.timestampOf === "function";
  const hasHook = hasTimestamps || protocol.copies !== undefined;
  const isSimulated = !run.options.host; // The hooks cannot read the state of a real process.
  if (!hasHook || !isSimulated) return undefined;

  let hasHookThrown = false;
  function timestampAt(node: number, key: string): number | undefined {
    const acting = (run.world as World | undefined)?.nodes[node]?.acting;
    try {
      return acting?.protocol.timestampOf?.(acting.state, key);
    } catch {
      // A variant may inherit the function, and have another state.
      hasHookThrown = true;
      return undefined;
    }
  }

  const estimator = new TimestampConflicts(timestampAt);
  let discarded: DiscardedWrites | undefined;
  return {
    sinks: hasTimestamps ? [estimator] : [],
    end() {
      const estimated = estimator.discarded();
      const copies = run.observer(observeCopies);
      discarded = discardedWrites(hasHookThrown ? undefined : estimated, copies)?.toSorted((a, b) => a.id - b.id);

      const { fold } = run.observer(observeMetrics);
      fold.set(DISCARDED, discarded?.length ?? null);
      fold.set(UNDONE, copies?.findings?.conflicts?.undone.size ?? null);
    },
    remarks: (result) => undoneRemarks(result, run),
    discarded: () => discarded ?? [],
  };
}

/** Prefers the record of copies to the estimate. Only the record names a winner. */
function discardedWrites(
  estimated: number[] | undefined,
  copies: CopyObserver | undefined,
): DiscardedWrites | undefined {
  const winnerByLoser = copies?.findings?.conflicts?.discarded;
  if (winnerByLoser === undefined) return estimated?.map((id) => ({ id }));

  const recorded = Array.from(winnerByLoser, ([{ id }, winner]) => ({ id, ...(winner && { winner: winner.id }) }));
  if (!copies!.isInherited) return recorded;

  // A variant that inherits `copies` may keep data where that hook does not look. So a write counts only if the
  // estimate has it too.
  if (estimated === undefined) return undefined;
  const estimatedIds = new Set(estimated);
  return recorded.filter(({ id }) => estimatedIds.has(id));
}

/** Says what undid the writes. In a run that passed without checking for them, that qualifies the pass. */
function undoneRemarks({ verdict, expectations }: RunResult, run: Run): Remark[] {
  const findings = run.observer(observeCopies)?.findings;
  if (findings === undefined) return [];
  const groups = undoneGroups(findings, run.observer(observeMetrics).fold.clients.log);
  if (groups.length === 0) return [];

  const causes = groups.map(({ ids: _, ...cause }) => cause);
  // `harm` marks an expectation that demands something bad, such as `linearizable: false`.
  const isExpected = expectations.some(({ name, harm }) => name === UNDONE || harm === true);
  const isUnchecked = verdict === "pass" && !isExpected;

  // The first kind of remark appears in the verdict line, and the second only describes the writes.
  const kind = isUnchecked ? "harm.undone" : "writes.undone";
  return [remark(kind, UNDONE, { total: findings.conflicts!.undone.size, causes })];
}

/**
 * A multi-value register keeps concurrent values as siblings. It discarded none if each acknowledged value is still
 * there, or a later write named it as seen. Otherwise a crash may be the cause, so the count is unknown.
 */
function observeSiblings(run: Run): Observer {
  return {
    end() {
      const history = run.observer(observeHistory);
      // A plain `write` does not say what it saw.
      const hasDiscardedNone = history.lost === 0 && !history.log?.events.some(({ f }) => f === "write");
      run.observer(observeMetrics).fold.set(DISCARDED, hasDiscardedNone ? 0 : null);
    },
  };
}
