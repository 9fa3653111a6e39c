/** Wording for how busy a CPU, a disk or a link was. `share` is the part of the time in which it was busy. */
import { SATURATED_SHARE, type Utilization } from "../metrics/utilization.ts";
import { formatDuration } from "../text/units.ts";

export const resourceName = ({ resource, of }: Pick<Utilization, "resource" | "of">): string =>
  ({ cpu: `${of}'s CPU`, disk: `${of}'s disk`, link: `the link ${of}` })[resource];

const percentOf = (share: number): string => `${share < 0.005 ? "under 1" : Math.round(100 * share)}%`;

/** Below this share, a resource limits nothing. */
const IDLE_SHARE = 0.05;

export const isBusy = ({ share, saturated = [] }: Utilization): boolean => share >= IDLE_SHARE || saturated.length > 0;

/** `n1's CPU at 96%` */
export const utilizationText = (utilization: Utilization): string =>
  `${resourceName(utilization)} at ${percentOf(utilization.share)}`;

/** `n1's CPU saturated for 8s (46% on average)`, where the mean would hide that. */
export function bottleneckText(utilization: Utilization): string {
  const { share, saturated = [] } = utilization;
  const saturatedNs = saturated.reduce((sum, { fromNs, untilNs }) => sum + untilNs - fromNs, 0);
  if (saturatedNs === 0 || share >= SATURATED_SHARE) return utilizationText(utilization);
  return `${resourceName(utilization)} saturated for ${formatDuration(saturatedNs)} (${percentOf(share)} on average)`;
}
