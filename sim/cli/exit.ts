/** Exit codes, the same for every command. */
import type { VerdictKind } from "../check/verdict.ts";

export { UsageError } from "../input/usage-error.ts";
export { AbortedError } from "../platform/aborted-error.ts";

export const exitCodes = { pass: 0, fail: 1, usage: 2, unknown: 3, internal: 70, interrupted: 130 } as const;

export function exitCodeOf(verdict: VerdictKind): number {
  return exitCodes[verdict];
}
