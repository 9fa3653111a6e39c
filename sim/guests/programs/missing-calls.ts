/** The system calls that fail with ENOSYS in a simulation, and without which some programs cannot start. */
import type { Boot } from "./boot.ts";

/** In the order of the bits of `missing_calls`. Runtimes probe the second on every start, and have another way. */
const CALLS = [
  { name: "`io_setup` (Linux AIO)", complaint: undefined },
  { name: "`io_uring_setup`", complaint: /(?<![a-z])(io.?|lib)?uring|not implemented|ENOSYS/i },
];

/** A server that has run for this long since the call has found another way. */
const FALLBACK_NS = 1e9;

/** The missing call that may explain why a program failed. */
export function suspectCall(boot: Boot, nowNs: number): string | undefined {
  const { missingCalls, missedAtNs, hasListened, tail } = boot;
  if (hasListened && nowNs - missedAtNs >= FALLBACK_NS) return undefined;
  const output = tail.lines.join("\n");
  return CALLS.find(({ complaint }, bit) => ((missingCalls >> bit) & 1) === 1 && complaint?.test(output) !== false)
    ?.name;
}
