/** Whether a run ended with a period free of faults and operations, which `onEnd` invariants require. */
import { formatInstant } from "../../../text/times.ts";
import { formatTime } from "../../../text/units.ts";
import { seconds } from "../../../kernel/time.ts";
import type { AnyProtocol } from "../../../protocol.ts";
import { settlingTimeOf } from "../../../protocol/invariants/settling.ts";
import type { NotAsked } from "../../../result/result.ts";
import type { Ending } from "../../../run/ending.ts";

/** The minimum time from the last operation or fault to the end of the run. */
export const CALM = seconds(2);

/** Whether any invariant has an `onEnd` check. */
export const looksAtEnd = ({ invariants = [] }: AnyProtocol): boolean =>
  invariants.some(({ onEnd }) => onEnd !== undefined);

/** How long a run must have been without operations and faults before `onEnd` is called. */
export const quietTimeOf = (protocol: AnyProtocol, options: unknown): number =>
  Math.max(CALM, settlingTimeOf(protocol, options));

/** The `onEnd` invariants that must be skipped, each with the reason. Empty if the run ended with a quiet period. */
export function notAskedAtEnd(protocol: AnyProtocol, options: unknown, ending: Ending): NotAsked[] {
  const { invariants = [] } = protocol;
  const reason = restlessness(ending, quietTimeOf(protocol, options));
  return reason === undefined
    ? []
    : invariants.filter(({ onEnd }) => onEnd !== undefined).map(({ name }) => ({ name, reason }));
}

function restlessness({ lasting, settledNs, endNs, isCutShort }: Ending, calmNs: number): string | undefined {
  if (isCutShort) return "the run ended early";
  if (lasting.length > 0) return `a fault is still active at the end of the run: ${[...new Set(lasting)].join(", ")}`;
  if (endNs - settledNs >= calmNs) return undefined;
  return `it needs ${formatTime(calmNs)} without operations or faults, but they continue until ${formatInstant(settledNs)} and the run ends at ${formatInstant(endNs)}`;
}
