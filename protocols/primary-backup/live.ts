/**
 * Explanations for reports and the live viewer: why reads may be stale (`staleReads`), why no primary is promoted
 * (`noLeader`), and why an operation waits (`obstacle`). Each returns the first cause that applies. `because` attaches
 * a category to the text, and `unreachable` describes a broken link or returns undefined.
 */
import { because, type Live } from "../../sim/protocol.ts";
import { absenceOf, controllersIn, primariesIn } from "./controllers.ts";
import { hasReplicas, usesStandby, type Options } from "./options.ts";
import { rules } from "./rules.ts";
import type { State } from "./state.ts";

export const live: Live<State, Options> = {
  settings: ["replication"],
  staleReads(options) {
    if (hasReplicas(options)) return "replicas serve reads, and can lag behind the primary";
    if (options.replication === "asynchronous") return "a failover can lose asynchronously replicated writes";
    if (options.replication === "semi-synchronous" && options.semiSyncTimeout !== undefined) {
      return "replication becomes asynchronous after `semiSyncTimeout`";
    }
    return options.fencing ? null : "a replaced primary serves reads until it learns of the failover";
  },
  noLeader(cluster) {
    const controllers = controllersIn(cluster);
    if (controllers.config === undefined) {
      return primariesIn(cluster).length > 0
        ? undefined
        : `The controllers have no majority: ${controllers.shortfall}.`;
    }
    const { primary } = controllers.config;
    if (primary !== null) {
      const absence = absenceOf(primary, controllers, cluster);
      return absence && `The controllers wait for deadAfter before they replace ${primary}, which ${absence}.`;
    }

    const databases = cluster.nodesOf("database");
    const needed = rules.reportsNeeded(databases.length, cluster.options);
    const { length } = databases.filter(controllers.isReachedBy);
    if (length < needed) {
      return `A promotion needs the logs of ${needed} databases, and the controllers reach ${length}.`;
    }
    const candidate = usesStandby(cluster.options) ? "a database that was in sync" : "the databases";
    return `The controllers wait for ${cluster.options.fencing ? "the old primary's lease to expire, and for " : ""}${candidate} to report.`;
  },
  obstacle({ f, client, at: sentTo }, cluster) {
    const { state, options, nodesOf, reachable, unreachable } = cluster;
    if (f === "read" && hasReplicas(options)) return undefined;
    // Any other node redirects the request to the primary.
    const primaries = primariesIn(cluster);
    const at = primaries.includes(sentTo) ? sentTo : primaries[0];
    if (at === undefined) return undefined;
    const absent = unreachable(client, at, "The primary");
    if (absent !== undefined) return absent;

    const { config, isDegraded, committed, inherited, waiting } = state(at)!;
    // A primary that holds requests may still have its lease.
    if (options.fencing && waiting.length === 0 && !controllersIn(cluster).isReachedBy(at)) {
      return because(
        cluster,
        "tooFewReplicas",
        `The primary, ${at}, reaches no majority of the controllers, so it cannot renew its lease.`,
      );
    }
    // A new primary serves reads once it has replicated the log that it inherited.
    if (isDegraded || (f === "read" && committed >= inherited)) return undefined;

    if (config.standby !== undefined) return unreachable(at, config.standby, "The synchronous standby");
    if (options.replication === "synchronous-standby-strict") {
      return because(cluster, "tooFewReplicas", `The primary, ${at}, has no synchronous standby.`);
    }
    if (usesStandby(options)) return undefined;

    const databases = nodesOf("database");
    const needed = rules.backupsNeeded(databases.length, options) + 1;
    const { length } = reachable(at, databases);
    if (length >= needed) return undefined;
    const text = `${at} reaches ${length} of ${databases.length} databases, and ${options.replication} replication needs ${needed}.`;
    return because(cluster, "tooFewReplicas", text);
  },
};
