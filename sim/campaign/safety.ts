import { isEventual } from "../check/eventual.ts";
import { isLevel } from "../scenario/format/index.ts";
import type { Scenario } from "../scenario/scenario.ts";

/**
 * Whether this invariant or consistency level is a safety property: once a run has violated it, nothing that follows
 * can make it hold. The checks of services never count, because their tests may retry them.
 */
export function isSafetyCheck(name: string, { protocol, deployment }: Scenario): boolean {
  if (deployment !== undefined) return false;
  if (isLevel(name)) return !isEventual(name);
  if (name === "handlers return") return true;
  return (protocol.invariants ?? []).some((invariant) => invariant.name === name && invariant.onEnd === undefined);
}
