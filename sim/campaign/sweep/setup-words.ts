/**
 * Describes what a sweep simulated, in rows such as "nodes: 3 nodes (1 in eu, 2 in us)". A cell is one combination of
 * the settings that the sweep varies. A fact that differs between cells has one line for each of its values.
 */
import { sumBy } from "../../data/sum.ts";
import { describeFault } from "../../explain/fault.ts";
import { countOf, formatDuration, listOf } from "../../explain/index.ts";
import { splitPeriod } from "../../metrics/periods.ts";
import { splitSlice } from "../../metrics/slices.ts";
import type { BegunFault } from "../../result/sweep-facts.ts";
import type { CellSetup } from "./setup.ts";
import type { SweepPlan, SweptCell } from "./sweep.ts";

/** A row lists at most this many different values. */
const MOST_VARIANTS = 3;
/** A value names at most this many of its cells. With more, it gives their number. */
const MOST_LABELS = 3;

function nodesText({ nodes }: CellSetup): string {
  const roles = [...new Set(nodes.map(({ role }) => role))];
  const roleTexts = roles.map((role) => {
    const groups = nodes.filter((group) => group.role === role);
    const total = sumBy(groups, ({ count }) => count);
    const places = groups.filter(({ zone }) => zone !== "").map(({ zone, count }) => `${count} in ${zone}`);
    const noun = role === "" ? "node" : `${role} node`;
    return `${countOf(total, noun)}${places.length > 0 ? ` (${places.join(", ")})` : ""}`;
  });
  return listOf(roleTexts);
}

function distancesText({ roundTripNs, zones }: CellSetup): string {
  const range = [...new Set(roundTripNs.map((ns) => formatDuration(ns)))].join(" to ");
  return `round trips of ${range} between ${zones > 1 ? "zones" : "nodes"}`;
}

const ROUTES = {
  any: "any node",
  leader: "the leader",
  nearest: "the nearest node",
  sticky: "the node that last responded",
} as const;

/**
 * Which node a client contacts first. Empty unless the clients are in zones, where that decides much of the latency.
 */
function routingText({ clientZones, target }: CellSetup): string {
  if (clientZones.length === 0) return "";
  return target === undefined ? "where the client program sends them" : `to ${ROUTES[target]} first`;
}

function clientsText({ clients, clientZones, zones, timeoutNs }: CellSetup): string {
  if (clients === 0) return "no clients";
  let where = "";
  if (clientZones.length > 0) where = ` in ${listOf(clientZones)}`;
  else if (zones > 1) where = " in no zone";
  return `${countOf(clients, "client")}${where}, with a deadline of ${formatDuration(timeoutNs)} for each operation`;
}

const PACES = { script: "a script", closedLoop: "a closed loop", varying: "a varying rate" };

function workloadText({ clients, pace, keys }: CellSetup): string {
  if (clients === 0) return "none";
  const rate = typeof pace === "number" ? `${Number(pace.toPrecision(6))}/s` : PACES[pace];
  return `${rate} on ${countOf(keys, "key")}`;
}

function durationText({ clients, durationNs, measuredNs, stopsAt }: CellSetup): string {
  const period = measuredNs.map((ns) => formatDuration(ns)).join(" to ");
  const measured = clients === 0 ? "" : `, with operations measured from ${period}`;
  return `${formatDuration(durationNs)}${measured}${stopsAt === undefined ? "" : `, unless ${stopsAt} stops the run`}`;
}

function faultsText(faults: readonly BegunFault[] | undefined): string {
  if (faults === undefined || faults.length === 0) return "none";
  return faults
    .map(({ kind, data, nodes, fromNs, untilNs }) => {
      let lasts = "";
      if (untilNs === null) lasts = " until the end";
      else if (untilNs !== fromNs) lasts = ` for ${formatDuration(untilNs - fromNs)}`;
      return `at ${formatDuration(fromNs)}${lasts}: ${describeFault(kind, data, nodes)}`;
    })
    .join("; then ");
}

/**
 * One line if all cells agree, and otherwise one for each of the first few values. `texts` and `labels` have one item
 * for each cell.
 */
function variants(texts: readonly string[], labels: readonly string[]): string[] {
  const distinct = [...new Set(texts)];
  if (distinct.length === 1) return distinct;
  const lines = distinct.slice(0, MOST_VARIANTS).map((text) => {
    const matching = labels.filter((_, at) => texts[at] === text);
    if (matching.length > MOST_LABELS) return `${text} (${countOf(matching.length, "cell")})`;
    return `${text} (${matching.map((label) => `\`${label}\``).join(", ")})`;
  });
  const more = distinct.length - MOST_VARIANTS;
  return more > 0 ? [...lines, `and ${countOf(more, "other variant")}`] : lines;
}

/** Each topic with its lines. The faults are those of each cell's first run. */
export function setupRows({ setups, firstSeed }: SweepPlan, cells: readonly SweptCell[]): [string, string[]][] {
  if (setups === undefined) return [];
  const labels = cells.map(({ settings }) => Object.values(settings).join(", "));
  const row = (text: (setup: CellSetup) => string): string[] => variants(setups.map(text), labels);
  const faults = cells.map(({ samples }) => faultsText(samples.faults));
  const hasRouting = setups.every((setup) => routingText(setup) !== "");
  const areFaultsKnown = cells.some(({ samples }) => samples.faults !== undefined);
  return [
    ["nodes", row(nodesText)],
    ["network", row(distancesText)],
    ["clients", row(clientsText)],
    ...(hasRouting ? [["requests go", row(routingText)] satisfies [string, string[]]] : []),
    ["workload", row(workloadText)],
    ["duration", row(durationText)],
    ...(areFaultsKnown ? [[`faults, seed ${firstSeed}`, variants(faults, labels)] satisfies [string, string[]]] : []),
  ];
}

/** `clocks within 5ms of the true time`; empty if the protocol declares no bounds. */
export function assumesText({ assumes }: CellSetup): string {
  const { clockError, outage } = assumes ?? {};
  const bounds = [
    ...(clockError === undefined ? [] : [`clocks within ${clockError} of the true time`]),
    ...(outage === undefined ? [] : [`outages of at most ${outage}`]),
  ];
  return bounds.join(" and ");
}

/** Why a metric of the slice `before` has no value, if that is because the first fault comes too early. */
export function emptyPeriodText(metric: string, setup: CellSetup, cell: SweptCell): string | undefined {
  const faultNs = cell.samples.faults?.[0]?.fromNs;
  const [fromNs] = setup.measuredNs;
  const isBefore = splitPeriod(splitSlice(metric).slice ?? "")?.period === "before";
  if (!isBefore || faultNs === undefined || fromNs < faultNs || cell.metrics[metric] != null) return undefined;

  const reason = setup.hasDefaultStart ? ", after the slowest cell is ready and any warm-up," : ",";
  return (
    `The period before the faults is empty: operations are measured from ${formatDuration(fromNs)}${reason} and the ` +
    `first fault comes at ${formatDuration(faultNs)}. Move the fault later, or set an earlier \`workload.from\` or a ` +
    "shorter `workload.warmup`."
  );
}

/** Notes on settings that are probably not what the user meant to compare. */
export function setupNotes({ setups = [] }: SweepPlan): string[] {
  const defaultDurationsNs = setups.flatMap(({ hasDefaultDuration, durationNs }) =>
    hasDefaultDuration ? durationNs : [],
  );
  const shortest = Math.min(...defaultDurationsNs);
  const longest = Math.max(...defaultDurationsNs);
  const withoutDistances = setups.find(({ lacksDistances }) => lacksDistances);
  const [firstZone, secondZone] = new Set(withoutDistances?.nodes.map(({ zone }) => zone));
  return [
    shortest < longest &&
      `The cells differ in duration, from ${formatDuration(shortest)} to ${formatDuration(longest)}, so their ` +
        "availability and counts are not comparable. Set `duration`, or write `version: 2`.",
    withoutDistances !== undefined &&
      `The zones have no distances, so a round trip between them takes ${formatDuration(withoutDistances.roundTripNs[1])}, as ` +
        `within one. Write \`network: { zones: { ${firstZone}-${secondZone}: 40ms } }\` with every pair, or name cloud regions ` +
        "and write `network: { regions: aws }`.",
  ].filter((note) => note !== false);
}
