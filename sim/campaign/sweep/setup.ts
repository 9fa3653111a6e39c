/**
 * A summary of what one cell of a sweep simulates: its nodes, distances, clients and length. A cell is one combination
 * of the settings that the sweep varies. `setup-words.ts` turns the summary into text.
 */
import { isProgram } from "../../runtime/program.ts";
import { median } from "../../kernel/distribution.ts";
import { pairsAmong } from "../../scenario/regions/pairs.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { linkConfig } from "../../world/network/link.ts";
import { claimedGuarantees, type ClaimedGuarantee } from "./held.ts";
import { defaultTimesOf } from "./lengths.ts";
import { declaredBounds } from "../../scenario/contract/assumptions.ts";

/** Round trips are computed among at most this many zones or nodes, because the number of pairs grows quadratically. */
const MOST_ZONES = 30;

export interface CellSetup {
  /** How many nodes have each role and zone; "" if they have none. */
  readonly nodes: readonly { readonly role: string; readonly zone: string; readonly count: number }[];
  /** The least and the greatest median round trip between zones, or between any two nodes if there are no zones. */
  readonly roundTripNs: readonly [number, number];
  readonly zones: number;
  /** There are several zones, but the links between them are configured like those within one. */
  readonly lacksDistances: boolean;
  readonly clients: number;
  /** The distinct zones that have clients. */
  readonly clientZones: readonly string[];
  /** Operations per second, or what decides their times in place of a constant rate. */
  readonly pace: number | "script" | "closedLoop" | "varying";
  readonly keys: number;
  /** The period in which the measured operations start. */
  readonly measuredNs: readonly [from: number, until: number];
  /** The event that ends the run early, if the scenario has `stop`. */
  readonly stopsAt: string | undefined;
  readonly timeoutNs: number;
  /** How a client chooses its node. Undefined if the clients are programs, which choose for themselves. */
  readonly target: Scenario["world"]["workload"]["target"] | undefined;
  readonly durationNs: number;
  readonly hasDefaultDuration: boolean;
  readonly hasDefaultStart: boolean;
  readonly guarantees: readonly ClaimedGuarantee[];
  /** The bounds on time that the protocol's guarantees depend on. */
  readonly assumes: NonNullable<Scenario["protocol"]["swarm"]>["assumes"];
  /** For each of the scenario's faults: its start time, or undefined if that is a range or depends on an event. */
  readonly faultTimesNs?: readonly (number | undefined)[];
}

function paceOf({ script, rate, bursts }: Scenario["world"]["workload"]): CellSetup["pace"] {
  if (script !== undefined) return "script";
  if (rate === undefined) return "closedLoop";
  return typeof rate === "number" && bursts === undefined ? rate : "varying";
}

/** The configured number of keys, or the distinct keys that a script uses. */
function keyCountOf({ script, keys }: Scenario["world"]["workload"]): number {
  if (!script) return keys.count;
  return new Set(script.flatMap(({ key, steps }) => steps?.map(([, stepKey]) => stepKey) ?? key)).size;
}

export function setupOf(scenario: Scenario): CellSetup {
  const { nodes, newcomers = 0, roles = [], zones, network, workload, duration } = scenario.world;
  // `newcomers` are the nodes that join later, and are listed last.
  const initialNodes = nodes.slice(0, nodes.length - newcomers);
  const counts = new Map<string, CellSetup["nodes"][number]>();
  for (const index of initialNodes.keys()) {
    const place = { role: roles[index] ?? "", zone: zones[index] ?? "" };
    const key = `${place.role} ${place.zone}`;
    counts.set(key, { ...place, count: (counts.get(key)?.count ?? 0) + 1 });
  }

  const distinctZones = [...new Set(zones.slice(0, initialNodes.length))].filter(Boolean);
  const endpoint = (index: number) => ({ name: nodes[index]!, zone: zones[index] ?? "", isClient: false });
  const oneWay = (from: number, to: number) =>
    median(linkConfig(network, network, endpoint(from), endpoint(to)).latency);
  // Pairs of node indexes: one node for each zone or, without several zones, the nodes themselves.
  const pairs =
    distinctZones.length > 1
      ? pairsAmong(distinctZones.slice(0, MOST_ZONES)).map((pair) => pair.map((zone) => zones.indexOf(zone)))
      : pairsAmong(initialNodes.slice(0, MOST_ZONES)).map((pair) => pair.map((node) => nodes.indexOf(node)));
  const roundTripsNs = pairs.map(([a, b]) => oneWay(a!, b!) + oneWay(b!, a!));
  const defaultRoundTripNs = 2 * median(network.latency);

  return {
    nodes: [...counts.values()],
    roundTripNs:
      roundTripsNs.length === 0
        ? [defaultRoundTripNs, defaultRoundTripNs]
        : [Math.min(...roundTripsNs), Math.max(...roundTripsNs)],
    zones: distinctZones.length,
    lacksDistances: distinctZones.length > 1 && network.zones.length + network.links.length === 0 && !network.regions,
    clients: workload.clients,
    // `zones` lists the nodes first, and then the clients.
    clientZones: [...new Set(zones.slice(nodes.length, nodes.length + workload.clients))].filter(Boolean),
    pace: paceOf(workload),
    keys: keyCountOf(workload),
    measuredNs: [workload.from + (scenario.warmupNs ?? 0), workload.until],
    stopsAt: scenario.stop?.event,
    timeoutNs: workload.timeout,
    target: isProgram(scenario.protocol.client) ? undefined : workload.target,
    durationNs: duration,
    faultTimesNs: (scenario.random ? [] : scenario.world.faults).map(({ start }) =>
      start.type === "at" && start.at[0] === start.at[1] ? start.at[0] : undefined,
    ),
    hasDefaultDuration: defaultTimesOf(scenario).duration,
    hasDefaultStart: defaultTimesOf(scenario).from,
    guarantees: claimedGuarantees(scenario),
    assumes: declaredBounds(scenario.protocol),
  };
}
