/**
 * A message arrives after a timeout, and one of its two ends learns nothing of what follows:
 *
 *     hold ── timeout ── one end is cut off, and the message arrives ── update at the other end ── read at the first
 */
import { readOperationOf } from "../../../scenario/workload/final.ts";
import { waitUntilQuiet } from "../passing-time.ts";
import { messagesOf, pickMessage } from "../targets.ts";
import { waitForRoutine, waitLong } from "../waits.ts";
import { UNTIL_HEALED, type Walker } from "../walker.ts";
import { holdBack } from "./network.ts";
import { command, endFault } from "./nodes.ts";
import { healAndServe, invokeAny, invokeAt, update } from "./operations.ts";

/** A request may be redirected before it causes the message that matters. */
const STEPS_TO_MESSAGE = 6;
const STEPS_TO_ARRIVE = 100;

export function lateMessage(walker: Walker): boolean {
  const { dice, cluster } = walker;
  healAndServe(walker);

  const hasCommand = cluster.commands.length > 0 && dice.chance(0.7) && command(walker);
  if (hasCommand || invokeAny(walker)) runUntilSent(walker);

  const message = pickMessage(walker);
  const hold = message && holdBack(walker, message, UNTIL_HEALED);
  if (message === undefined || hold === undefined) return false;

  walker.forgetRoutine();
  if (dice.chance(0.6)) waitForRoutine(walker);
  else waitLong(walker);

  const [stale, current] = dice.shuffle([message.from, message.to]) as [string, string];
  const isCutOff = cluster.nodes.includes(stale) && dice.chance(0.7);
  if (isCutOff && stale === message.from) walker.begin({ block: { from: "all", to: stale } });
  endFault(walker, hold);
  walker.run(walker.walk.nowNs + cluster.hopNs, STEPS_TO_ARRIVE);
  if (isCutOff && stale === message.to) walker.begin({ isolate: stale });
  waitUntilQuiet(walker);

  const key = dice.pick(cluster.keys);
  update(walker, { key, to: cluster.nodes.indexOf(current) });
  invokeAt(walker, cluster.nodes.indexOf(stale), { key, f: readOperationOf(cluster.template.protocol) });
  waitUntilQuiet(walker);
  return true;
}

/** Until a message is in flight between two nodes. */
function runUntilSent(walker: Walker): void {
  const nodeCount = walker.cluster.nodes.length;
  const isInFlight = (): boolean => messagesOf(walker).some(({ from, to }) => Math.max(from, to) < nodeCount);
  for (let stepsLeft = STEPS_TO_MESSAGE; stepsLeft > 0 && !isInFlight(); stepsLeft -= 1) {
    walker.runSteps(1, walker.cluster.timescaleNs);
  }
}
