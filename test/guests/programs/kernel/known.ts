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
  {
    call: "connect",
    note: "A TCP socket cannot connect to itself.",
    pattern: /^p\d bind (\w port\d) += 0[^]*^p\d connect \1 .*\n *but simulated.*ECONNREFUSED/m,
  },
  {
    call: "fcntl",
    note: "Setting `O_NONBLOCK` also affects a call that is already blocked.",
    pattern: /= .*blocks[^]*F_SETFL O_NONBLOCK[^]*but simulated .*(interrupted|woke): EAGAIN/,
  },
  {
    call: "sendfile",
    note: "From a descriptor to itself, it moves the position twice.",
    pattern: /sendfile (\w) \1 0 100 += [1-9]/,
  },
  {
    call: "fallocate",
    note: "and keeps the file's times.",
    pattern: /fallocate \w FALLOC_FL_KEEP_SIZE [^]*but simulated .* old$/,
  },
];

export const isKnown = (difference: Difference): boolean =>
  KNOWN.some(({ pattern }) => pattern.test(describeDifference(difference)));
