/** The moves in which clients invoke operations. A client has one operation at a time. */
import { ms } from "../../../kernel/time.ts";
import { isReadOnly } from "../../../metrics/operations.ts";
import { readOperationOf } from "../../../scenario/workload/final.ts";
import type { WalkOperation } from "../actions.ts";
import type { AimedClient } from "../cluster.ts";
import { waitUntilQuiet } from "../passing-time.ts";
import { logUniform, type Walker } from "../walker.ts";

/** What is left out is random. */
type Wish = Partial<Pick<WalkOperation, "key" | "to">> & { readonly f?: string | undefined };

const STEPS_PER_OPERATION = 300;

export function isIdle({ walk: { world } }: Walker, client: AimedClient): boolean {
  const { index, requester } = world.clients[client.index]!;
  // An operation without a timeout is one that the client's program started by itself.
  return world.isUp(index) && requester.pending.every(({ timeout }) => timeout === 0);
}

export const idleClients = (walker: Walker): AimedClient[] =>
  walker.cluster.clients.filter((client) => isIdle(walker, client));

export function invoke(walker: Walker, client: AimedClient, wish: Wish = {}): boolean {
  const { dice, cluster, walk } = walker;
  const { target, transactions } = cluster.workload;
  const f = requiredOperation(walker, client) ?? wish.f ?? randomOperation(walker, client);

  const randomStep = () =>
    [dice.chance(transactions!.reads) ? "r" : transactions!.write, dice.pick(cluster.keys)] as const;
  const argument =
    transactions === undefined
      ? { key: wish.key ?? dice.pick(cluster.keys) }
      : { key: "", steps: Array.from({ length: dice.whole(...transactions.length) }, randomStep) };

  // A guarantee may depend on the policy by which a client chooses its node.
  const { topology, serving } = walk.world;
  const choosesNode = target === "any" && !topology.hasPrograms && wish.to !== undefined && serving.includes(wish.to);
  return walk.invoke({ client: client.index, f, ...argument, ...(choosesNode && { to: wish.to }) });
}

/** The operation that the workload leaves no choice about, if any. */
function requiredOperation({ walk, cluster }: Walker, { index, operations }: AimedClient): string | undefined {
  const invoked = walk.actions.filter((action) => action.type === "invoke" && action.operation.client === index).length;
  const has = (name: string): boolean => operations.some(({ f }) => f === name);
  // A script has no number of keys, so a bank's client must learn the accounts from a read.
  if (invoked === 0 && has("transfer") && has("read")) return "read";
  if (cluster.workload.inTurn !== true) return undefined;

  const cycle = operations.flatMap(({ f, weight }) => Array.from({ length: Math.ceil(weight) }, () => f));
  return cycle[invoked % cycle.length];
}

function randomOperation({ walk, dice }: Walker, { operations }: AimedClient): string {
  // The first operation should leave something to read.
  const updates = operations.filter(({ f }) => !isReadOnly(f));
  if (walk.completedOperations === 0 && updates.length > 0 && dice.chance(0.5)) return dice.pick(updates).f;
  return dice.chance(0.5)
    ? dice.pick(operations).f
    : dice.weigh(operations.map(({ f, weight }) => ({ item: f, weight })));
}

/** Any operation of an idle client, preferably at the moment's node or at the victim. */
export function invokeAny(walker: Walker): boolean {
  const { dice, walk, focus, victim, habits } = walker;
  const idle = idleClients(walker);
  if (idle.length === 0) return false;

  let to = dice.pick(walk.world.serving);
  if (focus.length > 0 && dice.chance(0.6)) to = dice.pick(focus);
  else if (victim >= 0 && dice.chance(habits.victimShare / 2)) to = victim;
  return invoke(walker, dice.pick(idle), { to });
}

/** Returns the operation, if a client that has it was idle. */
export function invokeAt(walker: Walker, to: number, wish: Wish = {}): WalkOperation | undefined {
  const able = idleClients(walker).filter(({ operations }) => operations.some(({ f }) => f === (wish.f ?? f)));
  if (able.length === 0 || !invoke(walker, walker.dice.pick(able), { ...wish, to })) return undefined;
  return walker.walk.actions.findLast((action) => action.type === "invoke")!.operation;
}

/** Runs until some operation completes. */
function waitForResponse(walker: Walker, withinNs: number): void {
  const { walk } = walker;
  walk.onCompleted = () => true;
  walker.run(walk.nowNs + withinNs, STEPS_PER_OPERATION);
  walk.onCompleted = undefined;
}

/** Invokes an operation of the wanted sort, or else any, and waits for a response. False if no client became idle. */
function invokeAndWait(walker: Walker, isWanted: (f: string) => boolean, wish: Wish, withinNs: number): boolean {
  const { dice, walk, cluster } = walker;
  if (cluster.clients.length === 0) return false;
  if (idleClients(walker).length === 0) waitForResponse(walker, cluster.workload.timeout + ms(1));
  const idle = idleClients(walker);
  if (idle.length === 0 || walk.hasViolation) return false;

  const client = dice.pick(idle);
  const names = client.operations.map(({ f }) => f);
  const wanted = names.filter(isWanted);
  invoke(walker, client, { ...wish, f: dice.pick(wanted.length > 0 ? wanted : names) });
  waitForResponse(walker, withinNs);
  return true;
}

/** An update may have to wait for a failover, so it gets its whole timeout. */
export const update = (walker: Walker, wish: Wish): boolean =>
  invokeAndWait(walker, (f) => !isReadOnly(f), wish, walker.cluster.workload.timeout + ms(1));

/** Until an update has had its response and its effects. Without clients, for as long as an election takes. */
export function waitUntilServing(walker: Walker): void {
  const { walk, cluster, dice } = walker;
  const hasUpdated = update(walker, { to: dice.pick(walk.world.serving) });
  if (!hasUpdated) walker.run(walk.nowNs + 1.2 * cluster.timescaleNs, STEPS_PER_OPERATION);
  waitUntilQuiet(walker);
}

export function healAndServe(walker: Walker): void {
  for (const start of [...walker.walk.active.keys()]) walker.end(start);
  waitUntilServing(walker);
}

/** Mostly an update, and then a read of its key at each node. */
export function survey(walker: Walker): boolean {
  const { walk, dice, cluster } = walker;
  if (cluster.clients.length === 0) return false;

  const key = dice.pick(cluster.keys);
  if (dice.chance(0.6) && !update(walker, { key })) return true;

  const read = readOperationOf(cluster.template.protocol);
  for (const to of dice.shuffle(walk.world.serving)) {
    // During an outage, a read that has to wait has nothing stale to show.
    const withinNs = walk.hasOutage ? 4 * cluster.hopNs : cluster.workload.timeout + ms(1);
    if (!invokeAndWait(walker, (f) => f === read, { key, to }, withinNs)) return true;
  }

  if (dice.chance(0.4)) update(walker, { key });
  return true;
}

/** Many operations, each soon after the one before it. */
export function burst(walker: Walker): boolean {
  const { dice, walk, cluster } = walker;
  const gapNs = cluster.hopNs * dice.pick([0.25, 1, 3]);
  for (let left = Math.round(logUniform(dice, 2, dice.chance(0.15) ? 150 : 12)); left > 0; left -= 1) {
    invokeAny(walker);
    if (!walker.run(walk.nowNs + gapNs, STEPS_PER_OPERATION)) break;
  }
  return true;
}
