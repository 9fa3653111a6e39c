/**
 * `network.regions`: checks a scenario's zones against a table of round trips, and derives their latencies. A zone
 * belongs to the region that its name starts with: `eu-west-1-a` is in `eu-west-1`. A link's median latency is half
 * of the round trip.
 */
import type { Distribution } from "../../kernel/distribution.ts";
import type { RegionsConfig } from "../../world/config.ts";
import { isWithin } from "../../world/network/link.ts";
import type { ScenarioFile } from "../file.ts";
import { InputError, misspelt } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";
import { CLOUDS, isCloud } from "./clouds.ts";
import { isInline } from "./embed.ts";
import { hasLatency, occupiedZones, pairsAmong, pairsText } from "./pairs.ts";
import { readRoundTrips } from "./read.ts";
import { cloudTable, type RoundTrips } from "./table.ts";

/** Tables give no percentiles. A message's 99th percentile is assumed to exceed its median by this share. */
export const JITTER = 0.02;

/** Every run of a campaign reads the same table. */
let cached: { readonly value: string; readonly table: RoundTrips } | undefined;

function tableOf(value: string): RoundTrips {
  if (cached?.value !== value) {
    cached = { value, table: isCloud(value) ? cloudTable(value) : readRoundTrips("", value) };
  }
  return cached.table;
}

/**
 * The table that `network.regions` selects: a cloud's name, or the text of a CSV file that was embedded earlier
 * (`isInline`). Undefined if there is no table, or if it is wrong, which is then reported.
 */
export function readTableOf({ network }: ScenarioFile, reader: Reader): RoundTrips | undefined {
  const value = network?.regions;
  if (value === undefined) return undefined;
  const spot = reader.spotOf("network.regions");
  if (!isCloud(value) && !isInline(value)) {
    if (reader.diagnostics.length === 0) reader.report(spot, "expected aws, gcp or the name of a CSV file");
    return undefined;
  }

  try {
    return tableOf(value);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    for (const { line, message, hint } of error.diagnostics) {
      reader.report(spot, `line ${line} of the table: ${message}`, hint);
    }
    return undefined;
  }
}

/** The zone's region: the longest name in the table that the zone starts with, in the zone's own letter case. */
function regionIn({ names }: RoundTrips, zone: string): string | undefined {
  const lengths = names.filter((name) => isWithin(zone.toLowerCase(), name)).map(({ length }) => length);
  return lengths.length === 0 ? undefined : zone.slice(0, Math.max(...lengths));
}

/** Undefined without a valid table. A zone that the table lacks is a separate region. */
export function regionsConfig(file: ScenarioFile, reader: Reader): RegionsConfig | undefined {
  const table = readTableOf(file, reader);
  if (table === undefined) return undefined;

  // The zones that have nodes or clients.
  const zones = occupiedZones(file, reader);
  const regionOf = (zone: string): string => regionIn(table, zone) ?? zone;
  const between = pairsAmong(zones).filter(([a, b]) => regionOf(a) !== regionOf(b));
  // A region's round trip to itself was measured inside one zone. So it applies within a zone, unless
  // `network.latency` is set, and never between two zones of the region.
  const within = reader.at("network.latency") === undefined ? zones.map((zone) => [zone, zone] as const) : [];
  const latencies = [...between, ...within].flatMap(([a, b]) => {
    const ns = table.between(regionOf(a), regionOf(b));
    return ns === undefined ? [] : [{ a, b, link: { latency: oneWay(ns) } }];
  });

  const value = file.network?.regions ?? "";
  return { names: [...new Set(zones.map(regionOf))], latencies, ...(isCloud(value) && { cloud: value }) };
}

function oneWay(roundTripNs: number): Distribution {
  const median = Math.ceil(roundTripNs / 2);
  return { type: "lognormal", median, p99: median + Math.ceil(median * JITTER) };
}

/** Every two regions that exchange messages need a latency, from the table or from `network.zones`. */
export function checkRegions(file: ScenarioFile, table: RoundTrips, reader: Reader): void {
  const zones = occupiedZones(file, reader);
  const regionOf = (zone: string): string => regionIn(table, zone) ?? zone;
  const hasExplicitLatency = hasLatency(file, zones);

  // Only pairs with a node's zone (`reader.zones`) count, because clients send nothing to each other.
  const missing = pairsAmong(zones)
    .filter((pair) => pair.some((zone) => reader.zones.includes(zone)) && !hasExplicitLatency(...pair))
    .map(([a, b]) => [regionOf(a), regionOf(b)] as const)
    .filter(([a, b]) => a !== b && table.between(a, b) === undefined);

  // A zone outside the table is allowed if `network.zones` gives it a latency.
  const unknown = zones.filter(
    (zone) => !regionIn(table, zone) && !zones.some((other) => hasExplicitLatency(zone, other)),
  );
  for (const zone of unknown) reportUnknown(zone, file.network?.regions ?? "", table, reader);

  const spot = reader.keyAt("network.regions") ?? reader.root();
  if (unknown.length === 0 && missing.length > 0) {
    const hint = `add it to the table, or set the one-way latency: \`network.zones: { ${missing[0]!.join("-")}: 40ms }\``;
    reader.report(spot, `the table of regions has no round trip ${pairsText(missing)}`, hint);
  }

  // Selectors and `preferredLeader` match by prefix, so with regions `eu` and `eu-west`, `eu` would select both.
  for (const [a, b] of pairsAmong([...new Set(zones.map(regionOf))].sort())) {
    if (unknown.length === 0 && isWithin(b, a)) {
      reader.report(spot, `the region ${quote(b)} reads as a zone of the region ${quote(a)}: rename one of them`);
    }
  }
}

/** Reports a zone that is in no region of the table. `eu-west-1a` gets the hint to write `eu-west-1-a`. */
function reportUnknown(zone: string, value: string, table: RoundTrips, reader: Reader): void {
  const spot = reader.keyAt(`nodes.${zone}`) ?? reader.keyAt(`workload.at.${zone}`) ?? reader.spotOf("nodes", "roles");
  const tableName = isCloud(value) ? `the ${CLOUDS[value].name} table of ${CLOUDS[value].date}` : "the table";
  const message = `${tableName} has no region ${quote(zone)}`;

  const region = zone.slice(0, -1);
  if (/\d[a-z]$/.test(zone) && table.names.includes(region)) {
    return reader.report(spot, message, `write a zone of ${region} with a hyphen: ${region}-${zone.at(-1)}`);
  }
  const hint = `regions: ${table.names.join(", ")}; any other needs its latencies in \`network.zones\``;
  reader.report(spot, misspelt(message, zone, table.names), hint);
}
