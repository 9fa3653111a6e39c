/** Why a primary cannot acknowledge a write, and why none is promoted. */
import type { Live } from "../../sim/protocol.ts";
import { absenceOf, controllersIn, primariesIn } from "./controllers.ts";
import { usesStandby, type Options } from "./options.ts";
import { rules } from "./rules.ts";
import { isPrimary, type State } from "./state.ts";

export const live: Live<State, Options> = {
  settings: ["replication"],
  noLeader(cluster) {
    const controllers = controllersIn(cluster);
    if (controllers.config === undefined)
      return primariesIn(cluster).length > 0
        ? undefined
        : `The controllers have no majority: ${controllers.shortfall}.`;
    const { primary } = controllers.config;
    if (primary !== null) {
      const absence = absenceOf(primary, controllers, cluster);
      return absence && `The controllers wait for deadAfter before they replace ${primary}, which ${absence}.`;
    }
    const databases = cluster.nodesOf("database");
    const needed = rules.reportsNeeded(databases.length, cluster.options);
    const { length } = databases.filter(controllers.isReachedBy);
    if (length < needed)
      return `A promotion needs the logs of ${needed} databases, and the controllers reach ${length}.`;
    const candidate = usesStandby(cluster.options) ? "a database that was in sync" : "the databases";
    return `The controllers wait for ${cluster.options.fencing ? "the old primary's lease to expire, and for " : ""}${candidate} to report.`;
  },
  obstacle({ f, client, at: sentTo }, { state, options, nodesOf, reachable, unreachable }) {
    // A preset's client finds the primary by itself.
    const configs = nodesOf("database").flatMap((node) => state(node)?.config ?? []);
    const at = sentTo === client ? configs.toSorted((a, b) => b.epoch - a.epoch)[0]?.primary : sentTo;
    if (!at) return undefined;
    const absent = sentTo === client && f !== "read" ? unreachable(client, at, "The primary") : undefined;
    if (absent !== undefined) return absent;
    const primary = state(at);
    if (f === "read" || primary === undefined || !isPrimary(primary) || primary.isDegraded) return undefined;
    const { standby } = primary.config;
    if (usesStandby(options)) return standby && unreachable(at, standby, "The synchronous standby");
    const databases = nodesOf("database");
    const needed = rules.backupsNeeded(databases.length, options) + 1;
    const { length } = reachable(at, databases);
    if (length >= needed) return undefined;
    return `${at} reaches ${length} of ${databases.length} databases, and ${options.replication} replication needs ${needed}.`;
  },
};
