/**
 * The worst case of a bound on each node's outages: several nodes are out for the full length, one after another.
 *
 *     update ── n1 ├─ update ──── the longest outage ─┤
 *                                               n2  ├──── the longest outage ────┤ ── survey
 *
 * The other nodes keep running if that is affordable, because a pause of all nodes would use up the allowance of each.
 */
import { us } from "../../../kernel/time.ts";
import { isReadOnly } from "../../../metrics/operations.ts";
import { passUntil, waitUntilQuiet } from "../passing-time.ts";
import { waitForRoutine } from "../waits.ts";
import { UNTIL_HEALED, type Walker } from "../walker.ts";
import { invokeAt, survey, update, waitUntilServing } from "./operations.ts";

/** The steps for which the nodes may run during one outage, and those that show what it would take. */
const OUTAGE_STEPS = 1_500;
const SAMPLE_STEPS = 100;
/** An outage ends so long before its deadline. */
const SPARE_NS = us(400);

export function longestOutages(walker: Walker): boolean {
  const { dice, walk, cluster } = walker;
  waitUntilServing(walker);
  const updateAt = updatesOf(walker, dice.pick(cluster.keys));
  updateAt(dice.pick(walk.world.serving));
  waitForRoutine(walker);

  const { lastResponder } = walk.signatures;
  const leaders = lastResponder !== undefined && dice.chance(0.4) ? [lastResponder] : [];
  const nodes = [...new Set([...leaders, ...dice.shuffle([...cluster.nodes.keys()])])];
  const victims = nodes.slice(0, dice.pick([1, 2, 2, 2, 3]));

  for (const node of victims) {
    const name = cluster.nodes[node]!;
    const kind = dice.pick(["isolate", "isolate", "crash", "pause"]);
    const others = walk.world.serving.filter((other) => other !== node);
    const hasUpdate = node === victims[0] || dice.chance(0.3);
    const updatedNode = others.length === 0 || dice.chance(0.5) ? node : dice.pick(others);

    // The update reaches a node that will be down, and has no time to spread.
    const updatesFirst = updatedNode === node && kind !== "isolate";
    if (hasUpdate && updatesFirst) updateAt(node);
    const outage = walker.begin({ [kind]: name }, UNTIL_HEALED) ?? walker.begin({ crash: name }, UNTIL_HEALED);
    if (outage === undefined) break;
    if (hasUpdate && !updatesFirst) updateAt(updatedNode);

    walker.forgetRoutine();
    runUntil(walker, (walk.active.get(outage)?.deadlineNs ?? 0) - SPARE_NS);
    if (node === victims.at(-1) && dice.chance(0.4)) survey(walker);
    walker.end(outage);
  }

  waitUntilQuiet(walker);
  if (dice.chance(0.5)) survey(walker);
  waitForRoutine(walker);
  return true;
}

/** Updates one key. The kinds of update mostly take turns, so that each replaces or undoes the one before it. */
function updatesOf(walker: Walker, key: string): (to: number) => void {
  const { dice, cluster } = walker;
  const kinds = cluster.workload.operations.filter(({ f, weight }) => weight > 0 && !isReadOnly(f)).map(({ f }) => f);
  let previous: string | undefined;
  return (to) => {
    const nextKinds = previous === undefined ? kinds.slice(0, 1) : kinds.filter((f) => f !== previous);
    previous = nextKinds.length > 0 && dice.chance(0.75) ? dice.pick(nextKinds) : undefined;
    if (previous !== undefined && invokeAt(walker, to, { key, f: previous })) waitUntilQuiet(walker);
    else update(walker, { key, to });
  };
}

function runUntil(walker: Walker, untilNs: number): void {
  const { walk } = walker;
  const fromNs = walk.nowNs;
  if (walker.run(untilNs, SAMPLE_STEPS) || walk.hasViolation) return;

  const stepsNeeded = (SAMPLE_STEPS * (untilNs - fromNs)) / (walk.nowNs - fromNs);
  if (stepsNeeded >= OUTAGE_STEPS || !walker.run(untilNs, 2 * OUTAGE_STEPS)) passUntil(walker, untilNs);
}
