/**
 * A slice is a subset of a run's operations, by client or by time, that metrics can measure: `latency.p99@eu`.
 * A scenario has three kinds: those that it declares under `slices`, one for each region with clients, and the
 * built-in *periods* relative to its faults (`PERIODS`). `reads` and `writes` select by kind, alone or
 * within another slice: `during.reads`.
 */
import { addTo } from "../../data/maps.ts";
import { PERIODS, splitPeriod } from "../../metrics/periods.ts";
import { isSliceable, OPERATION_KINDS, splitKind, splitSlice, type Slice } from "../../metrics/slices.ts";
import { regionOf } from "../../kernel/region.ts";
import { isWithin } from "../../world/network/link.ts";
import { isAt, placesOf, type Places } from "../cluster/network.ts";
import type { ScenarioFile } from "../file.ts";
import { misspelt } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import type { End } from "../values/ends.ts";
import { quote } from "../values/quantities.ts";

const BUILT_IN = [...PERIODS, ...OPERATION_KINDS];
const NAME = /^[A-Za-z][\w-]*$/;
/** The number is limited because every operation is tested against every slice. */
const MAX_SLICES = 100;

/** Clients are numbered after the nodes. */
const clientEndpoints = ({ nodes }: Places, clients: number): number[] =>
  Array.from({ length: clients }, (_, index) => nodes + index);

/** Whether one item of a slice's `clients` (an `End`, such as a name or a zone) includes this client. */
const selects = (end: End, client: number, places: Places): boolean => end.type === "all" || isAt(end, client, places);

/**
 * The slices of the regions, and then the declared ones. A declared slice that does not select clients is followed by
 * one slice for each region: `peak` is followed by `peak.eu` and `peak.us`.
 */
export function slicesOf({ slices = {} }: ScenarioFile, places: Places, clientCount: number): Slice[] {
  const endpoints = clientEndpoints(places, clientCount);
  const byRegion = new Map<string, number[]>();
  for (const client of endpoints) {
    const region = regionOf(places.zones[client]!, places.regions?.names);
    if (region === "") continue;
    addTo(byRegion, region, client);
  }
  const regions = Array.from(byRegion, ([region, clients]) => ({ name: region, region, clients }));

  const declared = Object.entries(slices).flatMap(([name, { clients, between } = {}]): Slice[] => {
    const period = between && { between: { fromNs: between[0], untilNs: between[1] } };
    if (clients === undefined) {
      const perRegion = regions.map((region) => ({ ...region, ...period, name: `${name}.${region.name}` }));
      return [{ name, ...period }, ...perRegion];
    }
    const isSelected = (client: number): boolean => clients.some((end) => selects(end, client, places));
    return [{ name, ...period, clients: endpoints.filter(isSelected) }];
  });

  return [...regions.filter(({ name }) => !Object.hasOwn(slices, name)), ...declared];
}

/** Adds each built-in slice that these metrics name, unless the scenario has one of that name. */
export function withBuiltIns(slices: readonly Slice[], metrics: readonly string[]): Slice[] {
  const named = new Set(metrics.flatMap((metric) => splitSlice(metric).slice ?? []));
  const builtIns = [...named].filter((name) => !slices.some((slice) => slice.name === name));
  return [...slices, ...builtIns.flatMap((name) => sliceNamed(name, slices) ?? [])];
}

function sliceNamed(name: string, slices: readonly Slice[]): Slice | undefined {
  const declared = (wanted: string): Slice | undefined => slices.find((slice) => slice.name === wanted);
  if (declared(name) !== undefined) return declared(name);

  const { kind, within } = splitKind(name);
  if (kind !== undefined) {
    const whole: Slice | undefined = within === "" ? { name } : sliceNamed(within, slices);
    return whole?.kind === undefined ? whole && { ...whole, name, kind } : undefined;
  }

  const { period, region } = splitPeriod(name) ?? {};
  if (period === undefined || declared(period) !== undefined) return undefined;
  if (region === undefined) return { name, period };
  const ofRegion = declared(region);
  return ofRegion?.region ? { ...ofRegion, name, period } : undefined;
}

/** Says how to get a slice that does not exist. */
function sliceHint(slice: string, reader: Reader): string {
  const zones = [...new Set(reader.zones)];
  const region = splitPeriod(slice)?.region ?? slice;
  if (zones.some((zone) => isWithin(zone, region))) {
    return `place clients there, in \`workload\`: \`at: { ${zones.map((zone) => `${zone}: 1`).join(", ")} }\``;
  }
  const builtIn = `${BUILT_IN.join(", ")} and each region in \`workload.at\` are slices`;
  return `${builtIn}; to declare another, write \`slices: { ${slice.split(".")[0]}: { between: [5s, 10s] } }\``;
}

/** Checks the declared slices, and each metric in the file that names a slice. */
export function checkSlices(file: ScenarioFile, clients: number | undefined, reader: Reader): void {
  const declared = Object.entries(file.slices ?? {});
  const slicedMetrics = reader.metrics.filter(({ name }) => splitSlice(name).slice !== undefined);
  if (clients === undefined || declared.length + slicedMetrics.length === 0) return;

  if (declared.length > MAX_SLICES) {
    return reader.report(reader.spotOf("slices"), `there are ${declared.length} slices; the limit is ${MAX_SLICES}`);
  }
  for (const [name, slice] of declared) {
    const path = `slices.${name}`;
    // In a result, `Ns` at the end of a metric's name marks a duration.
    if (!NAME.test(name) || name.endsWith("Ns")) {
      const rule = "start with a letter, then use letters, digits, - and _, and do not end with Ns";
      reader.report(reader.keyAt(path) ?? reader.spotOf(path), `${quote(name)} is not a valid slice name: ${rule}`);
    }
    for (const end of slice?.clients ?? []) {
      if (end.type === "name" && file.nodes?.includes(end.name) === true) {
        reader.report(reader.spotOf(`${path}.clients`), `a slice selects clients, but ${quote(end.name)} is a node`);
      }
    }
  }

  const slices = slicesOf(file, placesOf(file, clients, reader), clients);
  // Every built-in slice is requested too, so that a misspelt one gets a suggestion.
  const wanted = [...slicedMetrics.map(({ name }) => name), ...BUILT_IN.map((name) => `availability@${name}`)];
  const known = withBuiltIns(slices, wanted).map(({ name }) => name);
  for (const { name, spot } of slicedMetrics) {
    const { metric, slice = "" } = splitSlice(name);
    if (!isSliceable(metric)) {
      const sliceable = "latency.*, staleness.*, availability, operations.perSecond and operations.invoked";
      reader.report(spot, `${metric} cannot be measured for a slice`, `slices have ${sliceable}`);
    } else if (!known.includes(slice)) {
      reader.report(spot, misspelt(`there is no slice ${quote(slice)}`, slice, known), sliceHint(slice, reader));
    }
  }
}
