/**
 * Rejects a geography with gaps. A link that nothing describes takes the default latency, which suits one data centre,
 * so a cluster on three continents with one forgotten pair would commit in a few milliseconds.
 */
import { regionOf } from "../../kernel/region.ts";
import { countOf } from "../../text/units.ts";
import { isAt, placesOf, type Places } from "../cluster/network.ts";
import type { ScenarioFile } from "../file.ts";
import type { Reader } from "../reading/reader.ts";
import type { End } from "../values/ends.ts";
import { hasLatency, occupiedZones, pairsAmong, pairsText, type Pair } from "./pairs.ts";

/** `us-east-1` or `europe-west4`, with or without a zone after it. */
const CLOUD_REGION = /^[a-z]+-(gov-)?(north|south|east|west|central)+-?\d+/;

/** Before 0.19, a gap took `network.latency`. */
const GAPS_REJECTED_SINCE = 19;

export const areCloudRegions = (pair: Pair): boolean =>
  new Set(pair.flatMap((zone) => CLOUD_REGION.exec(zone)?.[0] ?? [])).size > 1;

/** Two zones of one region, such as `eu-a` and `eu-b`, are close enough for the default latency. */
export const areApart = (pair: Pair): boolean => regionOf(pair[0]) !== regionOf(pair[1]) || areCloudRegions(pair);

export function checkGeography(file: ScenarioFile, clients: number, reader: Reader): void {
  const { regions, zones } = file.network ?? {};
  // A misspelt zone would be reported twice.
  if ((regions ?? zones) === undefined || reader.diagnostics.length > 0) return;

  const places = placesOf(file, clients, reader);
  if (regions === undefined) checkPairs(file, places, reader);
  else checkNodesPlaced(file, places, reader);
}

function checkNodesPlaced({ newcomers = 0 }: ScenarioFile, { names, nodes, zones }: Places, reader: Reader): void {
  const unplaced = names.slice(0, nodes).filter((_, index) => zones[index] === "");
  if (unplaced.length === 0) return;

  const others = unplaced.length > 1 ? ` and ${countOf(unplaced.length - 1, "other node")}` : "";
  const key = reader.keyAt("roles") === undefined ? "nodes" : "roles";
  const isNewcomer = names.indexOf(unplaced[0]!) >= nodes - newcomers;
  const hint = isNewcomer
    ? `start the name of a node that joins with its region, as in ${zones[0]}-${nodes}`
    : `in \`${key}\`, write regions in place of a number, such as \`{ us-east-1: 2, eu-west-1: 1 }\``;
  reader.reportSince(
    GAPS_REJECTED_SINCE,
    reader.keyAt("network.regions") ?? reader.root(),
    `\`network.regions\` cannot place ${unplaced[0]}${others}: every node needs a region`,
    hint,
  );
}

function checkPairs(file: ScenarioFile, places: Places, reader: Reader): void {
  const missing = missingPairs(file, places, reader);
  if (missing.length === 0) return;

  reader.reportSince(
    GAPS_REJECTED_SINCE,
    reader.keyAt("network.zones") ?? reader.root(),
    `\`network.zones\` has no latency ${pairsText(missing)}`,
    `add \`${missing[0]!.join("-")}: 40ms\`, or set \`network.latency\` for every pair that is not listed`,
  );
}

function missingPairs(file: ScenarioFile, places: Places, reader: Reader): Pair[] {
  if (reader.at("network.latency") !== undefined) return [];
  const zones = occupiedZones(file, reader);
  const isListed = hasLatency(file, zones);
  // A map that sets only losses or bandwidths says nothing about distances.
  if (!zones.some((zone) => zones.some((other) => isListed(zone, other)))) return [];

  // Clients send nothing to each other, and their links may have a latency of their own.
  const nodesNeeded = reader.at("workload.network.latency") === undefined ? 1 : 2;
  return pairsAmong(zones)
    .filter((pair) => pair.filter((zone) => reader.zones.includes(zone)).length >= nodesNeeded)
    .filter((pair) => areApart(pair) && !isListed(...pair) && !hasLink(file, places, pair));
}

/** Whether `network.links` sets a latency between the two zones. */
function hasLink({ network }: ScenarioFile, places: Places, [a, b]: Pair): boolean {
  const selects = (ends: readonly End[] = [], zone: string): boolean =>
    places.zones.some((other, index) => other === zone && ends.some((end) => isAt(end, index, places)));
  const links = network?.links?.filter(({ latency, messages }) => latency && messages === undefined) ?? [];
  return links.some(({ from, to }) => (selects(from, a) && selects(to, b)) || (selects(from, b) && selects(to, a)));
}
