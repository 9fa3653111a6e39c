/** The settings that operators change after a rollback or a stall. */
import type { Remedy, RemedyCluster } from "../../../sim/protocol.ts";
import { memberOf, translate, type Settings } from "./settings.ts";

const URI = "in the connection string";

function withoutArbiters(given: Settings, nodes: readonly string[]): Remedy | false {
  const { arbiters = {} } = translate(given, nodes);
  const members = nodes.map((node, at) => (arbiters[node] ? {} : (memberOf(given, node, at) ?? {})));
  return (
    nodes.some((node) => arbiters[node]) && {
      name: "a data node in place of the arbiter, and w: majority",
      options: { members, w: "majority" },
      nodes: nodes.length,
      cost: "one more machine stores the data",
      procedure:
        "Since 5.0, MongoDB refuses a reconfiguration that changes the implicit write concern, so first pin the " +
        "current one with `setDefaultRWConcern`. Run `rs.add(HOST)`, wait until it is SECONDARY, and run " +
        "`rs.remove(ARBITER)`. Only then raise the pinned default to majority, or other clients keep `w: 1`.",
      lines: ["w=majority"],
      place: URI,
    }
  );
}

export function remedies(given: Settings, { nodes }: RemedyCluster): Remedy[] {
  const candidates: (Remedy | false)[] = [
    given.w !== "majority" && {
      options: { w: "majority" },
      cost: "writes stop while a majority of the voters cannot store them, and an arbiter stores nothing",
      ...(withoutArbiters(given, nodes) && {
        caution: "MongoDB's manual warns against majority writes with a primary, one secondary and an arbiter.",
      }),
      lines: ["w=majority"],
      place: URI,
    },
    withoutArbiters(given, nodes),
    given.w === "1" &&
      !given.journal && {
        options: { journal: true },
        cost: "every write waits for the primary's disk",
        lines: ["journal=true"],
        place: URI,
      },
    given.readPreference !== "primary" && {
      options: { readPreference: "primary" },
      cost: "reads stop during a failover",
      lines: ["readPreference=primary"],
      place: URI,
    },
    nodes.length === 2 && {
      nodes: 3,
      cost: "one more machine",
      lines: ["rs.add(HOST)"],
      place: "in mongosh",
    },
    given.electionTimeoutMillis >= 10_000 && {
      options: { electionTimeoutMillis: 5000 },
      cost: "a pause of 5 s causes an election",
      lines: ["settings.electionTimeoutMillis: 5000"],
      place: "with rs.reconfig()",
    },
  ];
  return candidates.filter((remedy) => remedy !== false);
}
