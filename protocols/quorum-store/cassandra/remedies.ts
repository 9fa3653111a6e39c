/** The settings that operators change after lost writes or unavailable keys. */
import type { Remedy, RemedyCluster } from "../../../sim/protocol.ts";
import { DISK_ROWS, isBefore } from "../../presets/index.ts";
import { isQuorum, lacksReplicas, QUORUM_COST } from "../remedies.ts";
import { factorOf, rackOf, type Settings } from "./settings.ts";

/** Before 4.0, a node in batch mode does not start without this setting. */
const BATCH_WINDOW = "commitlog_sync_batch_window_in_ms: 2";
const MANUAL = "https://cassandra.apache.org/doc/latest/cassandra/";

/**
 * Raises the replication factor to 3. The statement names each data centre, because under NetworkTopologyStrategy
 * `replication_factor` does not change those that are already listed.
 */
function moreReplicas(given: Settings, cluster: RemedyCluster): Remedy | false {
  const named = Object.keys(given.replication);
  const centres =
    named.length > 0 ? named : [...new Set(cluster.nodes.map((node) => rackOf(node, given)[0] || "DATA_CENTRE"))];
  const factors = centres.map((name) => `'${name.replaceAll("'", "''")}': 3`).join(", ");
  return (
    lacksReplicas(factorOf(given, cluster.nodes), cluster) && {
      options: { replication: 3 },
      cost: "every row is stored three times",
      lines: [`ALTER KEYSPACE NAME WITH replication = {'class': 'NetworkTopologyStrategy', ${factors}}`],
      procedure:
        "New replicas are empty until a full repair, so reads below ALL can miss existing rows " +
        `(${MANUAL}managing/operating/repair.html).`,
      place: "in cqlsh; under SimpleStrategy, keep the class and set 'replication_factor': 3",
    }
  );
}

export function remedies(given: Settings, cluster: RemedyCluster): Remedy[] {
  const overridden = (["read_consistency", "write_consistency"] as const).filter(
    (name) => (given[name] ?? "default") !== "default",
  );
  const levels = [...overridden.map((name) => given[name]!), ...(overridden.length < 2 ? [given.consistency] : [])];
  const consistency = levels.some((level) => level.startsWith("LOCAL_")) ? "LOCAL_QUORUM" : "QUORUM";
  const candidates: (Remedy | false)[] = [
    !levels.every(isQuorum) && {
      name: `consistency: ${consistency}`,
      options: { consistency, ...Object.fromEntries(overridden.map((name) => [name, "default"])) },
      cost: QUORUM_COST,
      lines: [`basic.request.consistency = ${consistency}`],
      place: "in the driver's application.conf",
    },
    moreReplicas(given, cluster),
    given.commitlog_sync === "periodic" && {
      options: { commitlog_sync: "batch" },
      rows: DISK_ROWS,
      cost: "every write waits for the disk",
      lines: ["commitlog_sync: batch", ...(isBefore(cluster.version, 4) ? [BATCH_WINDOW] : [])],
      place: `in cassandra.yaml, and remove commitlog_sync_period${isBefore(cluster.version, 4, 1) ? "_in_ms" : ""}`,
    },
    !given.hinted_handoff_enabled && {
      options: { hinted_handoff_enabled: true },
      cost: "coordinators store the writes that a replica misses",
      lines: ["hinted_handoff_enabled: true"],
      place: "in cassandra.yaml; writes that were missed earlier still need a repair",
    },
  ];
  return candidates.filter((remedy) => remedy !== false);
}
