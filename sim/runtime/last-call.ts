/**
 * The handler that this thread called last, in any host. Only the watchdog reads it, to time one call and to name a
 * call that does not return. It has no reference to the node, which would keep a finished run in memory.
 */
import type { Input } from "./host.ts";

interface LastCall {
  count: number;
  node: string;
  input: Input;
}

export const lastCall: LastCall = { count: 0, node: "", input: { type: "boot" } };
