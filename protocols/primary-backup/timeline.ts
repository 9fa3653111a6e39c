/** The steps of a failover that a report's timeline shows besides the promotion. */
import type { TimelineEntry } from "../../sim/protocol.ts";

export const timeline: { readonly [event: string]: TimelineEntry } = {
  "primary.lost": { text: (_, { source }) => `${source} declares the primary dead` },
  "replication.degraded": { text: (_, { source }) => `${source} falls back to asynchronous replication` },
  "replication.restored": { text: (_, { source }) => `${source} resumes semi-synchronous replication` },
  "writes.cut-off": {
    kind: "loss",
    text: (fields, { source, count }) => `${source} rolls back ${count(fields.count, "write")}`,
  },
};
