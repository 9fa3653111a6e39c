/**
 * *Settling* continues a timed walk without faults, and compares its replicas. Messages arrive at once, and timers fire
 * when they are due, until the replicas agree or the steps or the time run out.
 *
 * A divergence here is only a suspicion. It selects the walks that the simulator repeats, where the protocol gets its
 * full deadline, and only its members are compared.
 *
 * A walk is one random schedule (see `walk.ts`), and its agenda holds the inputs that wait. The protocol's
 * `replicated` gives the data that must agree, and its optional `holds` says whether a node stores a key.
 */
import { equal } from "../data/equal.ts";
import { SortedMap } from "../data/sorted-map.ts";
import type { Value } from "../protocol.ts";
import { isForbidden } from "../runtime/forbidden.ts";
import { replicaGroups, type Replica } from "./membership.ts";
import type { Walk } from "./walk.ts";

const allEqual = (values: readonly unknown[]): boolean => values.every((value) => equal(value, values[0]));

/** Whether the replicas have equal data. With `holds` or `isTombstone`, each key is compared among its holders. */
export function agree(group: readonly Replica[]): boolean {
  const copies = group.map((replica) => ({ state: replica.state, data: replica.replicated() }));
  const withData = copies.filter(({ data }) => data !== undefined);
  const { holds, isTombstone } = group[0]?.protocol ?? {};
  if (!holds && !isTombstone) return allEqual(withData.map(({ data }) => data));

  const records = withData.map(
    ({ data }) => (data instanceof SortedMap ? data.toJSON() : data) as Record<string, Value>,
  );
  const withoutTombstone = (value: Value | undefined) =>
    value !== undefined && isTombstone?.(value) ? undefined : value;
  const keys = new Set(records.flatMap(Object.keys));
  return [...keys].every((key) => {
    const holders = records.filter((_, at) => holds?.(withData[at]!.state, key) ?? true);
    return allEqual(holders.map((record) => withoutTombstone(record[key])));
  });
}

export type Settled = "agreed" | "diverged" | "unknown";

/** Takes at most `maxSteps` steps. The walk cannot be continued afterwards. */
export function settle(walk: Walk, maxSteps: number): Settled {
  try {
    return settleOrThrow(walk, maxSteps);
  } catch (error) {
    if (isForbidden(error)) throw error;
    return "unknown"; // `replicated` or `holds` threw, which the hunt's runs report.
  }
}

function settleOrThrow(walk: Walk, maxSteps: number): Settled {
  const { agenda, members, setup } = walk;
  const { withinNs, losesMessages, newDice } = setup.limits.settling!;
  const startNs = walk.nowNs;
  const firstStep = walk.steps;
  // From 0 to 1: how much of the steps or of the time is used up.
  const progress = (): number => Math.max((walk.steps - firstStep) / maxSteps, (walk.nowNs - startNs) / withinNs);
  const { protocol } = setup.topology;
  const actors = () => members.map((node) => walk.hosts[node]!.runtime.actor);
  const hasAgreed = (): boolean => replicaGroups(protocol, actors()).every(agree);

  walk.endMoves(losesMessages, newDice());
  while (progress() < 1 && walk.invariants.violations.length === 0) {
    // What is due now, or else a message in flight. Time passes only if there is neither.
    const arriving = agenda.firstBefore(walk.nowNs, Infinity) ?? agenda.inFlight[0];
    if (arriving === undefined && hasAgreed()) return "agreed";
    const next = arriving ?? agenda.firstBefore(Infinity, 0);
    if (next === undefined) break;

    walk.sent = [];
    walk.takePromptly(next);
  }

  if (walk.invariants.violations.length > 0) return "unknown";
  return hasAgreed() ? "agreed" : "diverged";
}
