/**
 * *Settling* continues a timed walk without faults, and compares its replicas. Messages arrive at once, and timers fire
 * when they are due, until the replicas agree or the steps or the time run out.
 *
 * A divergence here is only a suspicion. It selects the walks that the simulator repeats, where the protocol gets its
 * full deadline.
 *
 * A walk is one random schedule (see `walk.ts`), and its agenda holds the inputs that wait. The protocol's
 * `replicated` gives the data that must agree, and its optional `holds` says whether a node stores a key.
 */
import { equal } from "../data/equal.ts";
import { SortedMap } from "../data/sorted-map.ts";
import type { Value } from "../protocol.ts";
import { isForbidden } from "../runtime/forbidden.ts";
import type { Pending } from "./agenda.ts";
import { Contacts, replicaGroups, type Replica } from "./membership.ts";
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

export type Settled = "agreed" | "diverged" | "diverged after a possible removal" | "unknown";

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
  // Which nodes send to which. After an operator's command, that shows whether every node is still a member.
  const contacts = new Contacts();
  const isBetweenNodes = ({ from, to }: Pending): boolean => from !== to && Math.max(from, to) < members.length;
  // From 0 to 1: how much of the steps or of the time is used up.
  const progress = (): number => Math.max((walk.steps - firstStep) / maxSteps, (walk.nowNs - startNs) / withinNs);
  const { protocol } = setup.topology;
  const actors = () => members.map((node) => walk.hosts[node]!.runtime.actor);
  const hasAgreed = (): boolean => replicaGroups(protocol, actors()).every(agree);

  // Whether the messages now being sent were caused by a timer, as a heartbeat is, and not by another message.
  let isFromTimer = false;
  walk.endMoves(losesMessages, newDice());
  while (progress() < 1 && walk.invariants.violations.length === 0) {
    // What is due now, or else a message in flight. Time passes only if there is neither.
    const arriving = agenda.firstBefore(walk.nowNs, Infinity) ?? agenda.inFlight[0];
    if (arriving === undefined && hasAgreed()) return "agreed";
    const next = arriving ?? agenda.firstBefore(Infinity, 0);
    if (next === undefined) break;

    walk.sent = [];
    walk.takePromptly(next);

    // A timer's handler may sync before it sends, so a sync keeps the previous value.
    if (next.kind !== "sync") isFromTimer = next.kind === "timer";
    // The news of a removal takes time to spread, so only the second half shows which nodes are still members.
    if (progress() > 0.5) {
      for (const message of walk.sent.filter(isBetweenNodes)) contacts.add(message.from, message.to, isFromTimer);
    }
  }

  if (walk.invariants.violations.length > 0) return "unknown";
  if (hasAgreed()) return "agreed";

  // A command may have removed a node, which is then allowed to fall behind.
  const probe = setup.workload.clients > 0 ? () => acceptsWrite(walk, maxSteps) : undefined;
  const isIntact = walk.commands === 0 || contacts.areAllMembers(protocol, actors(), probe);
  return isIntact ? "diverged" : "diverged after a possible removal";
}

/** Repeats the walk's first write, and returns whether it succeeds. */
function acceptsWrite(walk: Walk, maxSteps: number): boolean {
  const { agenda, history, clients, serving, setup } = walk;
  const isReadOnly = (f: string): boolean => setup.limits.settling!.isReadOnly(f);
  const write = history.find(({ type, f }) => type === "invoke" && !isReadOnly(f));
  const client = clients.find(({ current }) => current === undefined);
  if (write === undefined || client === undefined) return false;

  client.invoke(write.f, write.key ?? "", write.value as Value, client.targetFor(serving[0]!));
  for (let left = maxSteps; left > 0 && client.current !== undefined; left -= 1) {
    const arriving = agenda.firstBefore(walk.nowNs, Infinity) ?? agenda.inFlight[0];
    const next = arriving ?? agenda.firstBefore(Infinity, 0);
    if (next !== undefined) walk.takePromptly(next);
  }
  return client.current === undefined && history.at(-1)!.type === "ok";
}
