/** Finds leaders by what nodes do, so that no protocol has to name them. */
import { LONGEST_WAIT_NS } from "../learned.ts";
import { pickNode } from "../targets.ts";
import { waitForRoutine } from "../waits.ts";
import type { Walker } from "../walker.ts";
import { healAndServe, update } from "./operations.ts";

/** The node that acknowledges an update once all faults have ended, or else any. */
export function leaderOfHealedCluster(walker: Walker): number {
  healAndServe(walker);
  return walker.walk.signatures.lastResponder ?? walker.cluster.nodes.indexOf(pickNode(walker)!);
}

/** Runs until another node has the leader's role. If that role is not the leader's alone, until another node serves. */
export function waitForSuccessor(walker: Walker, leader: number): number | undefined {
  const { signatures } = walker.walk;
  const role = signatures.roleOf(leader);
  const others = [...walker.cluster.nodes.keys()].filter((node) => node !== leader);
  const withRole = (): number | undefined => others.find((node) => signatures.roleOf(node) === role);
  walker.forgetRoutine();

  if (withRole() !== undefined) {
    waitForRoutine(walker);
    update(walker, { to: walker.dice.pick(others) });
    return signatures.lastResponder === leader ? undefined : signatures.lastResponder;
  }

  walker.stopsAtHandler = () => withRole() !== undefined;
  walker.runSteps(2 * walker.habits.patience, LONGEST_WAIT_NS);
  walker.stopsAtHandler = undefined;
  return withRole();
}
