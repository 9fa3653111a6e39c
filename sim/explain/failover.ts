/** The steps of a failover that a protocol reports as events, for the timeline. */
import type { TraceEvent } from "../trace/event.ts";
import { countOf } from "./units.ts";

/** What the emitting node does, without its name; undefined for any other event. */
export function failoverPhrase({ name, data }: Pick<TraceEvent, "name" | "data">): string | undefined {
  switch (name) {
    case "configuration.committed":
      return configurationPhrase(data);
    case "snapshot.installed":
      return "installs a snapshot from its leader";
    case "primary.lost":
      return "declares the primary dead";
    case "replication.degraded":
      return "falls back to asynchronous replication";
    case "replication.restored":
      return "resumes semi-synchronous replication";
    case "writes.cut-off": {
      const { count } = (data ?? {}) as { readonly count?: unknown };
      return typeof count === "number" && count > 0 ? `rolls back ${countOf(count, "write")}` : undefined;
    }
    default:
      return undefined;
  }
}

function configurationPhrase(data: unknown): string | undefined {
  const { voters, oldVoters, learners } = (data ?? {}) as { readonly [field: string]: unknown };
  const names = (nodes: unknown): string => (Array.isArray(nodes) ? nodes.join(", ") : "");
  if (names(voters) === "") return undefined;
  if (names(oldVoters) !== "") return `commits a joint configuration: from ${names(oldVoters)} to ${names(voters)}`;
  return `commits a configuration: voters ${names(voters)}${names(learners) === "" ? "" : `; learners ${names(learners)}`}`;
}
