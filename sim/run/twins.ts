/** Warns if a run with twins tested less than it seems to. */
import type { Equivocations } from "../world/observe/equivocations.ts";
import type { World } from "../world/world.ts";

const SHARED_ADDRESS =
  "twins share one IP address, so each resets the other's TCP connections unless a partition separates them";

export function twinWarnings({ post: { equivocations }, protocol }: World): string[] {
  if (equivocations === undefined) return [];
  return [...countWarnings(equivocations, protocol.name), ...(equivocations.usesTcp ? [SHARED_ADDRESS] : [])];
}

function countWarnings(equivocations: Equivocations, protocol: string): string[] {
  if (equivocations.thrown !== undefined)
    return [`\`twins.equivocations\` is incomplete, because \`twins.claims\` threw ${equivocations.thrown}`];
  if (equivocations.count === 0)
    return [
      "no twin equivocated, so a pass says little about Byzantine faults; twins need a partition that separates them and gives each its own clients",
    ];
  if (!equivocations.isEstimate) return [];
  return [
    `\`twins.equivocations\` is an estimate: ${protocol} declares no \`twins.claims\`, so any two different messages of one type count`,
  ];
}
