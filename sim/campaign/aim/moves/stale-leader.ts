/**
 * A leader is replaced without knowing it, and then serves:
 *
 *     the leader is cut off ── perhaps a clock jumps ── another node takes over ── update there ── operations at the leader
 */
import { isReadOnly } from "../../../metrics/operations.ts";
import { readOperationOf } from "../../../scenario/workload/final.ts";
import type { Fields } from "../../swarm/data.ts";
import { waitUntilQuiet } from "../passing-time.ts";
import { waitLong } from "../waits.ts";
import { UNTIL_HEALED, type Walker } from "../walker.ts";
import { leaveBehind } from "./clocks.ts";
import { leaderOfHealedCluster, waitForSuccessor } from "./leaders.ts";
import { endFault } from "./nodes.ts";
import { invokeAt, update } from "./operations.ts";

function outagesOf({ learned }: Walker, node: string): Fields[] {
  const ofDisk = learned.usesDisk ? [{ diskStall: node }] : [];
  return [{ isolate: node }, { isolate: node }, { block: { from: node, to: "all" } }, { pause: node }, ...ofDisk];
}

export function staleLeader(walker: Walker): boolean {
  const { dice, cluster, limits } = walker;
  const leader = leaderOfHealedCluster(walker);
  const name = cluster.nodes[leader]!;
  const key = dice.pick(cluster.keys);

  // The outage may begin at any point between two renewals.
  walker.runSteps(dice.whole(0, 30), cluster.timescaleNs);
  const fault = dice.pick(outagesOf(walker, name));
  const outage = walker.begin(fault, UNTIL_HEALED);
  if (outage === undefined) return false;

  // A stalled disk has no effect until the node writes.
  if ("diskStall" in fault || dice.chance(0.25)) invokeAt(walker, leader, { f: updateOperationOf(walker), key });
  if (limits.jumpNs > 0 && dice.chance(0.6)) leaveBehind(walker, name);

  const successor = waitForSuccessor(walker, leader);
  waitUntilQuiet(walker);
  if (successor !== undefined) update(walker, { key, to: successor });

  const read = (): unknown => invokeAt(walker, leader, { key, f: readOperationOf(cluster.template.protocol) });
  read();
  waitUntilQuiet(walker);
  // What the leader does by itself may be due only after another timeout.
  if (dice.chance(0.5)) waitLong(walker);

  endFault(walker, outage);
  if (dice.chance(0.5)) read();
  else invokeAt(walker, leader, { key });
  waitUntilQuiet(walker);
  return true;
}

function updateOperationOf({ cluster }: Walker): string | undefined {
  return cluster.workload.operations.find(({ f, weight }) => weight > 0 && !isReadOnly(f))?.f;
}
