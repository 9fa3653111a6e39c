/**
 * Whether the faults that a run really had are within its protocol's `swarm.tolerates`. That declares how many nodes
 * may stay `down` or `unreachable` for clients, and the kinds of fault that it does not tolerate at all (`without`).
 */
import { hasEffect } from "../../../faults/kinds.ts";
import { stays } from "../../../world/faults/index.ts";
import type { Run } from "../../../run/run.ts";

const OUTAGES = ["crash", "pause", "isolate"];

/** False without a declaration, and after anything that it does not cover, such as a command or a lost disk. */
export function hadToleratedFaults({ scenario: { protocol, world }, faults }: Run): boolean {
  const { nodes, options } = world;
  const declared = protocol.swarm?.tolerates?.({ nodes, options, rules: protocol.rules });
  if (declared === undefined || world.faults.some(({ params }) => Object(params).lose === "disk")) return false;

  const excluded = ["twin", ...(protocol.swarm?.without ?? []), ...(declared.without ?? [])];
  const down = new Set<string>();
  const unreachable = new Set<string>();

  for (const { fault, did, command, untilNs, nodes: targets, to = [] } of faults.results()) {
    // The fault had no effect.
    if (!did) continue;
    if (command !== undefined || excluded.includes(fault)) return false;
    if (hasEffect(fault, "diskDamage") || hasEffect(fault, "membership")) return false;

    // Only the faults that never ended count against the declared limits.
    if (untilNs !== null || !stays(fault)) continue;
    const blocksClients = fault === "block" && !targets.some((target) => nodes.includes(target));
    if (blocksClients) for (const node of to) unreachable.add(node);
    else if (OUTAGES.includes(fault)) for (const node of targets) down.add(node);
    else return false;
  }

  return down.size <= declared.down && unreachable.size <= (declared.unreachable ?? 0);
}
