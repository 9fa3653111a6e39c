/** Warns if a run with twins tested less than it seems to. */
import type { World } from "../world/world.ts";

export function twinWarnings({ post: { equivocations }, protocol }: World): string[] {
  if (equivocations === undefined) return [];
  if (equivocations.thrown !== undefined)
    return [`\`twins.equivocations\` is incomplete, because \`twins.claims\` threw ${equivocations.thrown}`];
  if (equivocations.count === 0)
    return [
      "no twin equivocated, so a pass says little about Byzantine faults; twins need a partition that separates them and gives each its own clients",
    ];
  if (!equivocations.isEstimate) return [];
  return [
    `\`twins.equivocations\` is an estimate: ${protocol.name} declares no \`twins.claims\`, so any two different messages of one type count`,
  ];
}
