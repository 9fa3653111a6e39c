/**
 * Writes what a version's defaults chose as explicit settings, so that a derived scenario keeps the meaning. For
 * example, a default duration becomes `duration: 25s`, and a `skew` whose clock is reset gets `reset: true`.
 *
 * A scenario's `version` selects its defaults (`reader.defaults`). A *derived* scenario is one that a command makes
 * from another, such as a hunt's shrunk failure.
 */
import { isMap } from "yaml";
import type { Selector } from "../../world/config.ts";
import { isWithin } from "../../world/network/link.ts";
import { explicitTransport } from "../cluster/transport.ts";
import type { FaultTimes, ScenarioFile } from "../file.ts";
import type { FaultItem } from "../reading/collections.ts";
import { ScenarioDocument } from "../reading/document.ts";
import { applyOverrides, type Override } from "../reading/overrides.ts";
import type { Reader } from "../reading/reader.ts";
import type { Scenario } from "../scenario.ts";
import { formatDuration } from "../values/quantities.ts";
import { GUARANTEES_OFF } from "../protocol/added-guarantees.ts";

/** The scenario's text with these settings applied. */
export function withSettings(text: string, settings: readonly Override[]): string {
  if (settings.length === 0) return text;
  const document = new ScenarioDocument(text, "-");
  applyOverrides(document, settings);
  // Generated scenarios are JSON, and programs may parse them as that.
  return text.startsWith('{"') ? JSON.stringify(document.yaml.toJS()) : document.text;
}

/**
 * The default duration and start of the workload, as settings, unless the file states them (`reader.at`). The defaults
 * depend on the faults, so they would change when a hunt changes those.
 */
export function explicitTimes(file: ScenarioFile, reader: Reader): Override[] {
  const { outlastsFaults, waitsForCluster } = reader.defaults;
  const times = {
    duration: outlastsFaults || file.isLengthened ? file.duration : undefined,
    "workload.from": waitsForCluster && file.services === undefined ? file.workload?.from : undefined,
  };
  return Object.entries(times).flatMap(([path, ns]) =>
    ns === undefined || reader.at(path) !== undefined ? [] : { path, value: formatDuration(ns) },
  );
}

/** A selector's members, with nested lists flattened. */
export const partsOf = (selector: Selector): readonly Selector[] =>
  selector.type === "list" ? selector.of.flatMap(partsOf) : [selector];

/** The zones that an `isolate` names. */
export function isolatedZones({ kind, params, isCommand }: FaultItem): string[] {
  if (kind !== "isolate" || isCommand) return [];
  return partsOf(params.value as Selector).flatMap((selector) => (selector.type === "zone" ? selector.zone : []));
}

/** Whether a fault is a `skew` with a `for` that does not say whether the clock is reset when it ends. */
export const isSkewWithEnd = ({ kind, params, common, isCommand }: FaultItem): boolean =>
  kind === "skew" &&
  !isCommand &&
  (common as FaultTimes).for !== undefined &&
  (params.value as { reset?: boolean }).reset === undefined;

/** The settings that spell out the faults whose meaning depends on the version. */
export function explicitFaults(file: ScenarioFile, reader: Reader): Override[] {
  const { isolatesWholeZones, resetsClocks } = reader.defaults;
  return (file.faults ?? []).flatMap((fault, position): Override[] => {
    const path = `faults.${position}`;
    if (fault === undefined) return [];
    if (resetsClocks && isSkewWithEnd(fault)) return [{ path: `${path}.skew.reset`, value: "true" }];
    if (!isolatesWholeZones || isolatedZones(fault).length === 0) return [];
    return [{ path, value: JSON.stringify(asPartition(file, fault, path, reader)) }];
  });
}

/** Rewrites an `isolate` of zones as a `partition`, with a group for each. A zone's clients stay with its nodes. */
function asPartition(file: ScenarioFile, fault: FaultItem, path: string, reader: Reader): object {
  const { node } = reader.spotOf(path);
  const { isolate, ...others } = isMap(node) ? node.toJS(reader.document.yaml) : { isolate: [] };
  const groups: unknown[] = [isolate].flat(Infinity);

  // A zone that has only clients, and is not isolated, is listed explicitly beside `rest`.
  const hasNodes = (zone: string): boolean => reader.zones.some((nodeZone) => isWithin(nodeZone, zone));
  const isIsolated = (zone: string): boolean => isolatedZones(fault).some((isolated) => isWithin(zone, isolated));
  const clientZones = Object.entries(file.workload?.at ?? {}).flatMap(([zone, count]) => (count ? zone : []));
  const otherZones = clientZones.filter((zone) => !hasNodes(zone) && !isIsolated(zone)).map((zone) => `zone(${zone})`);

  // `heal: isolate` ends the faults of that kind or name. This one becomes a partition, so it needs the name.
  const isHealed = file.faults!.some((other) => other?.kind === "heal" && other.params.value === "isolate");
  return {
    ...(isHealed && { name: "isolate" }),
    ...others,
    partition: [...groups, otherZones.length === 0 ? "rest" : ["rest", ...otherZones]],
  };
}

/**
 * Rewrites the document as version 1, with the same faults, for a generator of runs, which chooses the open times
 * itself. If the scenario lists faults, its duration and workload start are written out, so those keep their times.
 */
export function withoutNewDefaults(document: ScenarioDocument, scenario: Scenario): void {
  const { source, written, random, defaults, world } = scenario;
  // `written` is the user's text, and `source` is that text with the defaults made explicit.
  // If they differ only by an added transport or GUARANTEES_OFF, no newer default has changed the meaning.
  const transport = explicitTransport(scenario);
  const olderSettings = [transport, [GUARANTEES_OFF], [...transport, GUARANTEES_OFF]];
  const isExplicit = written === undefined || olderSettings.some((added) => withSettings(written, added) === source);
  if (isExplicit && defaults?.waitsForCluster !== true) return;

  // Replace each listed fault with its explicit form from `source`. The `random` items stay.
  const faultsIn = ({ yaml }: ScenarioDocument): object[] => yaml.toJS().faults ?? [];
  const listed = faultsIn(new ScenarioDocument(source, "-")).filter((_, at) => random?.isGenerated[at] !== true);
  const positions = faultsIn(document).flatMap((fault, at) => ("random" in fault ? [] : at));
  const times = listed.length === 0 ? {} : { duration: world.duration, "workload.from": world.workload.from };
  applyOverrides(document, [
    { path: "version", value: "1" },
    ...positions.map((at, nth) => ({ path: `faults.${at}`, value: JSON.stringify(listed[nth]) })),
    ...Object.entries(times).map(([path, ns]) => ({ path, value: formatDuration(ns) })),
  ]);
}
