/** Which node the selector `victim` means. */
import type { Struck } from "./fault.ts";

/** Unless a node has this name. */
export const VICTIM = "victim";

/** The node that a fault singles out: its only target, or else the first that is alone on a side of its links. */
export function singledOut(kind: string, { did, nodes, groups = [] }: Struck, nodeCount: number): number | undefined {
  if (!did || kind === "load") return undefined;
  return [nodes, ...groups].find((side) => side.length === 1 && (side[0] as number) < nodeCount)?.[0];
}
