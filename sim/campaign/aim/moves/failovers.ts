/**
 * A chain of failovers among replicas that differ. Bugs of replication often need this whole order:
 *
 *     an update reaches only some ── one of the others drops out ── the leader fails, up to three times ── all return
 */
import type { FaultStart } from "../actions.ts";
import { waitUntilQuiet } from "../passing-time.ts";
import { waitForRoutine } from "../waits.ts";
import { UNTIL_HEALED, type Walker } from "../walker.ts";
import { leaderOfHealedCluster, waitForSuccessor } from "./leaders.ts";
import { crash, endAtOnce, endFault } from "./nodes.ts";
import { invokeAt, update } from "./operations.ts";

export function failovers(walker: Walker): boolean {
  const { dice, walk, cluster } = walker;
  let leader = leaderOfHealedCluster(walker);
  const [lagging, ahead] = dice.shuffle(followersOf(walker, leader));
  if (lagging === undefined) return false;

  const key = dice.pick(cluster.keys);
  const lag = leaveLagging(walker, leader, lagging, key);
  const absent = dice.pick([ahead, ahead, lagging, undefined]);
  const absence = absent === undefined ? undefined : takeOut(walker, absent);

  for (let roundsLeft = dice.pick([1, 2, 2, 2, 3]); roundsLeft > 0 && !walk.hasViolation; roundsLeft -= 1) {
    leader = dice.chance(0.25) ? restart(walker, leader) : replace(walker, leader, roundsLeft > 1 ? lag : undefined);
    for (let updatesLeft = dice.pick([0, 1, 2]); updatesLeft > 0; updatesLeft -= 1) update(walker, { key, to: leader });
  }

  for (const start of dice.shuffle([lag, absence])) if (start !== undefined) endFault(walker, start);
  waitForRoutine(walker);
  return true;
}

/** The leader's peers. If some of them share a role, the others are left out: those may be a controller or a store. */
function followersOf({ walk, cluster, learned }: Walker, leader: number): number[] {
  const peers = [...(learned.peers.get(leader) ?? [])].filter((peer) => peer < cluster.nodes.length);
  const roles = peers.map((peer) => walk.signatures.roleOf(peer));
  const alike = peers.filter((_, position) => roles.indexOf(roles[position]) !== roles.lastIndexOf(roles[position]));
  return alike.length > 0 ? alike : peers;
}

/** An update that one follower does not get. Returns the fault that keeps it from the follower. */
function leaveLagging(walker: Walker, leader: number, follower: number, key: string): FaultStart | undefined {
  const { dice, cluster } = walker;
  const lag = walker.begin({ block: { from: cluster.nodes[leader], to: cluster.nodes[follower] } }, UNTIL_HEALED);
  walker.forgetRoutine();
  update(walker, { key, to: leader });

  // The others may get it only with their next poll, and the leader may give up on the follower.
  if (dice.chance(0.5)) waitForRoutine(walker);
  else walker.runSteps(dice.whole(5, 40), cluster.timescaleNs);
  return lag;
}

function takeOut(walker: Walker, node: number): FaultStart | undefined {
  const name = walker.cluster.nodes[node]!;
  const isolation = walker.dice.chance(0.5) ? walker.begin({ isolate: name }, UNTIL_HEALED) : undefined;
  return isolation ?? crash(walker, name);
}

/** The leader may keep its role, but loses what was not durable. */
function restart(walker: Walker, leader: number): number {
  endAtOnce(walker, crash(walker, walker.cluster.nodes[leader]));
  walker.forgetRoutine();
  walker.runSteps(walker.dice.whole(10, 80), walker.cluster.timescaleNs);
  return leader;
}

/** The leader is out until another node has its role. Returns that node, or the leader if none took over. */
function replace(walker: Walker, leader: number, lag: FaultStart | undefined): number {
  const { dice } = walker;
  const outage = takeOut(walker, leader);
  const successor = waitForSuccessor(walker, leader);

  if (successor !== undefined && dice.chance(0.3)) invokeAt(walker, successor);
  if (dice.chance(0.8)) waitUntilQuiet(walker);
  for (const start of [outage, lag]) if (start !== undefined) endFault(walker, start);

  walker.forgetRoutine();
  if (dice.chance(0.7)) waitForRoutine(walker);
  return successor ?? leader;
}
