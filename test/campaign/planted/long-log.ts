/** Raft whose followers keep a conflicting entry if its index is beyond 400. */
import { raft } from "../../../protocols/raft/index.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";

const { rules } = raft as any;
const INDEXED = 400;

export default {
  ...raft,
  name: "long-log",
  rules: {
    ...rules,
    mergeEntries(log: any, prevLogIndex: number, entries: any[]) {
      if (prevLogIndex < INDEXED) return rules.mergeEntries(log, prevLogIndex, entries);
      const known = Math.min(entries.length, log.length - prevLogIndex);
      return rules.mergeEntries(log, prevLogIndex + known, entries.slice(known));
    },
  },
} as AnyProtocol;
