import { protocols } from "../../../protocols/index.ts";
import { run } from "../../runs.ts";
import { load } from "../../../sim/scenario/load.ts";

export const loadPreset = (
  preset: string,
  text: string,
  files: { readonly [name: string]: string } = {},
  changes = {},
  version = 1,
) =>
  load(
    {
      text: `version: ${version}\nprotocol: ${preset}\n${text}`,
      file: "s.yaml",
      protocols,
      files: (name) => files[name],
    },
    changes,
  );

export const runPreset = (preset: string, text: string, changes = {}) =>
  run(loadPreset(preset, text, {}, changes)).result;

/** The partition outlasts the connection. Otherwise TCP delivers the new primary's log without a gap to check. */
const DIVERGES =
  "duration: 200s\nworkload: { rate: 3/s, until: 15s }\nfaults: [{ at: 2s, for: 105s, isolate: primary }]\nexpect: { converged: { within: 40s } }";

/** For each mutant, a scenario that catches it. */
export const presetMutants = {
  "etcd/local-reads":
    "duration: 6s\nworkload: { rate: 50/s, keys: 1 }\nfaults: [{ at: 2s, skew: { nodes: leader, stopped: true } }, { at: 2s, isolate: leader }]\nexpect: { linearizable: true }",
  "mongodb/wall-clock-timestamps":
    "duration: 4s\nworkload: { rate: 10/s }\nfaults: [{ at: 2s, skew: { nodes: primary, by: -1s } }]",
  "patroni/previous-not-compared": `options: { use_pg_rewind: true }\nroles: { controller: 1 }\n${DIVERGES}`,
  "redis-sentinel/previous-not-compared": DIVERGES,
  "cassandra/answers-before-repair":
    "nodes: 5\noptions: { replication: 5, consistency: QUORUM }\nduration: 4s\nnetwork: { latency: 1ms..80ms }\nworkload: { keys: 1, clients: 8 }",
};
