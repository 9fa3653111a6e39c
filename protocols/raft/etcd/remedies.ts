/**
 * The settings that operators change after an outage. A remedy has the `options` that simulate it, the `lines` for the
 * real configuration, and its `cost`. `rows` names the faults in the table of `assess` that it can affect.
 */
import type { Remedy, RemedyCluster } from "../../../sim/protocol.ts";
import { upperCase } from "../../presets/index.ts";
import { thirdMember } from "../remedies.ts";
import type { Settings } from "./settings.ts";

const ROLLING = "Restart one member at a time with the change, and wait for `etcdctl endpoint health` after each.";
const GROW =
  "Take a snapshot. Add one member at a time: run `etcdctl member add --learner`, start it with " +
  "`--initial-cluster-state existing`, and run `etcdctl member promote` once it has caught up.";

/**
 * Writes options in the form that the first server uses: a file, flags or variables. The form matters, because etcd
 * refuses a flag and a variable of one name, and ignores both with `--config-file`.
 */
function edit(options: { readonly [name: string]: number | boolean }, { servers = [] }: RemedyCluster): Remedy {
  const { command = "", environment = {} } = servers[0] ?? {};
  const variableOf = (name: string): string => `ETCD_${upperCase(name.replaceAll("-", "_"))}`;
  const hasFile = servers.length === 0 || command.includes("--config-file") || "ETCD_CONFIG_FILE" in environment;
  const lines = Object.entries(options).map(([name, value]) => {
    if (hasFile) return `${name}: ${value}`;
    return command.includes("--") && !(variableOf(name) in environment)
      ? `--${name}=${value}`
      : `${variableOf(name)}=${value}`;
  });
  const place = hasFile ? "in every member's configuration file, or as flags if it has none" : "for every member";
  return { options, lines, place, procedure: ROLLING };
}

export function remedies(given: Settings, cluster: RemedyCluster): Remedy[] {
  const candidates: (Remedy | false)[] = [
    !given["pre-vote"] && {
      ...edit({ "pre-vote": true }, cluster),
      cost: "an election takes one more round trip",
    },
    given["election-timeout"] > 1000 && {
      ...edit({ "heartbeat-interval": 100, "election-timeout": 1000 }, cluster),
      cost: "a pause or a slow sync of 1 s causes an election",
      caution:
        "etcd's manual advises against an election timeout below ten round trips, and against members with " +
        "different values.",
    },
    given["keepalive-time"] === 0 &&
      cluster.nodes.length > 2 && {
        name: "keep-alives",
        // gRPC allows no shorter interval.
        options: { "keepalive-time": 10_000, "keepalive-timeout": 3000 },
        rows: ["crash", "freeze", "partition", "follower-crash"],
        cost: "a member that is silent for 13 s loses its connections",
        lines: ["DialKeepAliveTime: 10 * time.Second", "DialKeepAliveTimeout: 3 * time.Second"],
        place: "in clientv3.Config",
      },
    given.consistency === "serializable" && {
      options: { consistency: "linearizable" },
      cost: "reads need a quorum",
      lines: ["--consistency=l"],
      place: "for etcdctl; with clientv3, remove WithSerializable()",
    },
  ];
  return [
    ...candidates.filter((remedy) => remedy !== false),
    ...thirdMember(cluster).map((remedy) => ({ ...remedy, procedure: GROW })),
  ];
}
