/** What the cells of a sweep simulate: their nodes, distances, clients and length. */
import { isProgram } from "../../runtime/program.ts";
import { median } from "../../kernel/distribution.ts";
import { pairsAmong } from "../../scenario/regions/pairs.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { linkConfig } from "../../world/network/link.ts";
import { defaultTimesOf } from "./lengths.ts";

/** The work grows with the square. */
const MOST_ZONES = 30;

export interface CellSetup {
  /** How many nodes have each role and zone; "" if they have none. */
  readonly nodes: readonly { readonly role: string; readonly zone: string; readonly count: number }[];
  /** The least and the greatest median round trip between zones, or between any two nodes if there are no zones. */
  readonly roundTripNs: readonly [number, number];
  readonly zones: number;
  /** Nothing in the scenario tells the links between zones from those within one. */
  readonly lacksDistances: boolean;
  readonly clients: number;
  /** Those of the clients. */
  readonly clientZones: readonly string[];
  /** Operations per second, or what decides their times in place of a constant rate. */
  readonly pace: number | "script" | "closedLoop" | "varying";
  readonly keys: number;
  /** The period in which the measured operations start. */
  readonly measuredNs: readonly [from: number, until: number];
  readonly stopsAt: string | undefined;
  readonly timeoutNs: number;
  /** Undefined if the clients are programs, which choose for themselves. */
  readonly target: Scenario["world"]["workload"]["target"] | undefined;
  readonly durationNs: number;
  readonly hasDefaultDuration: boolean;
  /** By item of `faults`: its `at`, if that is one instant. */
  readonly faultTimesNs?: readonly (number | undefined)[];
}

function paceOf({ script, rate, bursts }: Scenario["world"]["workload"]): CellSetup["pace"] {
  if (script !== undefined) return "script";
  if (rate === undefined) return "closedLoop";
  return typeof rate === "number" && bursts === undefined ? rate : "varying";
}

export function setupOf(scenario: Scenario): CellSetup {
  const { nodes, newcomers = 0, roles = [], zones, network, workload, duration } = scenario.world;
  const founders = nodes.slice(0, nodes.length - newcomers);
  const counts = new Map<string, CellSetup["nodes"][number]>();
  for (const at of founders.keys()) {
    const place = { role: roles[at] ?? "", zone: zones[at] ?? "" };
    const key = `${place.role} ${place.zone}`;
    counts.set(key, { ...place, count: (counts.get(key)?.count ?? 0) + 1 });
  }
  const distinct = [...new Set(zones.slice(0, founders.length))].filter(Boolean);
  const endpoint = (at: number) => ({ name: nodes[at]!, zone: zones[at] ?? "", isClient: false });
  const oneWay = (from: number, to: number) =>
    median(linkConfig(network, network, endpoint(from), endpoint(to)).latency);
  const pairs =
    distinct.length > 1
      ? pairsAmong(distinct.slice(0, MOST_ZONES)).map((pair) => pair.map((zone) => zones.indexOf(zone)))
      : pairsAmong(founders.slice(0, MOST_ZONES)).map((pair) => pair.map((node) => nodes.indexOf(node)));
  const trips = pairs.map(([a, b]) => oneWay(a!, b!) + oneWay(b!, a!));
  const usual = 2 * median(network.latency);
  return {
    nodes: [...counts.values()],
    roundTripNs: trips.length === 0 ? [usual, usual] : [Math.min(...trips), Math.max(...trips)],
    zones: distinct.length,
    lacksDistances: distinct.length > 1 && network.zones.length + network.links.length === 0 && !network.regions,
    clients: workload.clients,
    clientZones: [...new Set(zones.slice(nodes.length, nodes.length + workload.clients))].filter(Boolean),
    pace: paceOf(workload),
    keys: workload.script
      ? new Set(workload.script.flatMap(({ key, steps }) => steps?.map(([, one]) => one) ?? key)).size
      : workload.keys.count,
    measuredNs: [workload.from + (scenario.warmupNs ?? 0), workload.until],
    stopsAt: scenario.stop?.event,
    timeoutNs: workload.timeout,
    target: isProgram(scenario.protocol.client) ? undefined : workload.target,
    durationNs: duration,
    faultTimesNs: (scenario.random ? [] : scenario.world.faults).map(({ start }) =>
      start.type === "at" && start.at[0] === start.at[1] ? start.at[0] : undefined,
    ),
    hasDefaultDuration: defaultTimesOf(scenario).duration,
  };
}
