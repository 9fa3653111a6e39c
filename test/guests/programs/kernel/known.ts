/** The differences from Linux that remain. A sequence is compared up to the first of them. */
import type { Difference } from "./compare.ts";
import { describeDifference } from "./compare.ts";

/** `pattern` is matched against `describeDifference`. `call` is the row of the table of calls whose note explains it. */
export const KNOWN: { call: string; note: string; pattern: RegExp }[] = [
  {
    call: "connect",
    note: "A socket that has stopped listening may connect",
    pattern: /listen [^]*connect .*= EINVAL.*\n.*but simulated/,
  },
  {
    call: "signalfd4",
    note: "A copied or inherited one is never ready.",
    pattern: /^p0 signalfd (\w) [^]*^p[12] (read_signal|poll) \1 .*\n *but simulated/m,
  },
];

export const isKnown = (difference: Difference): boolean =>
  KNOWN.some(({ pattern }) => pattern.test(describeDifference(difference)));
