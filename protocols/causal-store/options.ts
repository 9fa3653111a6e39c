/** The options of causal-store. */
import { ms, type Cluster, type OptionProblem, type OptionShapes } from "../../sim/protocol.ts";
import { nodesIn, siteOf, sitesOf } from "./topology.ts";

/** Durations are in nanoseconds. */
export interface Options {
  readonly dependencies: "explicit" | "scalar" | "vector" | "none";
  readonly heartbeatInterval: number;
  readonly stabilizationInterval: number;
  readonly retryAfter: number;
}

export const options: OptionShapes<Options> = {
  dependencies: {
    type: "choice",
    of: ["explicit", "scalar", "vector", "none"],
    default: "vector",
    summary:
      "When a site shows a remote write: once the writes that it lists are visible (explicit, as in COPS); once the site has heard from all sites up to its timestamp (scalar, as in GentleRain); once it has heard from each site up to that site's entry in a vector (vector, as in Cure); or at once (none, which is only eventually consistent).",
  },
  heartbeatInterval: {
    type: "duration",
    min: ms(1),
    default: ms(20),
    summary: "With scalar or vector: how often a node sends its clock to its replicas in the other sites.",
  },
  stabilizationInterval: {
    type: "duration",
    min: ms(1),
    default: ms(20),
    summary: "With scalar or vector: how often the nodes of a site exchange what they have received.",
  },
  retryAfter: {
    type: "duration",
    min: ms(1),
    default: ms(200),
    summary: "How long clients and nodes wait before they send an unanswered message again.",
  },
};

export const usesStableTime = ({ dependencies }: Pick<Options, "dependencies">): boolean =>
  dependencies === "scalar" || dependencies === "vector";

export function validate(_: Options, cluster: Cluster): OptionProblem[] {
  const nodes = cluster.nodes.map(({ name }) => name);
  const misplaced = cluster.nodes.find(({ name, zone = name }) => siteOf(name) !== zone);
  if (misplaced !== undefined) {
    return [
      {
        option: "nodes",
        severity: "error",
        message: `the name ${misplaced.name} would make this node a partition of a site named ${siteOf(misplaced.name)}`,
        hint: "list the sites as zones, each with its number of partitions: `nodes: { east: 1, west: 1 }`",
      },
    ];
  }
  const sizes = sitesOf(nodes).map((site) => [site, nodesIn(site, nodes).length] as const);
  if (new Set(sizes.map(([, size]) => size)).size <= 1) return [];
  const listed = sizes.map(([site, size]) => `${site} has ${size}`).join(", ");
  return [
    {
      option: "nodes",
      severity: "error",
      message: `every zone needs one node for each partition, but ${listed}`,
      hint: "give all zones the same number of nodes: `nodes: { eu: 2, us: 2 }`",
    },
  ];
}
