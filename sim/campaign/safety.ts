import { isEventual } from "../check/eventual.ts";
import { isLevel } from "../scenario/format/index.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { subjectOf } from "./subject.ts";

/**
 * Whether this invariant or consistency level is a safety property: once a run has violated it, nothing that follows
 * can make it hold. A subject other than a protocol has none, because its test may retry a check.
 */
export function isSafetyCheck(name: string, { protocol }: Scenario): boolean {
  if (subjectOf(protocol) !== undefined) return false;
  if (isLevel(name)) return !isEventual(name);
  if (name === "handlers return") return true;
  return (protocol.invariants ?? []).some((invariant) => invariant.name === name && invariant.onEnd === undefined);
}
