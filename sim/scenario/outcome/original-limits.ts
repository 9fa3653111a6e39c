/**
 * Keeps a lengthened scenario's limits on the operations of its original workload. Otherwise three more healthy seconds
 * would raise an availability of 86% to 89%, and turn a failure into a pass. So `availability: ">= 88%"` becomes
 * `availability@original: ">= 88%"`, with a slice of that name.
 */
import { isSliceable, splitKind, splitSlice } from "../../metrics/slices.ts";
import { ScenarioDocument } from "../reading/document.ts";
import type { Override } from "../reading/overrides.ts";
import { flowText } from "../reading/written.ts";
import type { Scenario } from "../scenario.ts";
import { formatDuration } from "../values/quantities.ts";
import { withBuiltIns } from "./slices.ts";

/** The settings to add to `longer`. Empty if it has no limit that a longer workload would dilute. */
export function limitsOnOriginalWorkload(longer: Scenario, { world, warmupNs = 0 }: Scenario): Override[] {
  const file = new ScenarioDocument(longer.source, "-").yaml.toJS();
  const declared = Object.keys(file.slices ?? {});
  let periodName = "original";
  while (longer.slices?.some(({ name }) => name === periodName)) periodName += "_";

  const slicesToEnd = new Set<string>();
  function restricted(name: string): string {
    const { metric, slice: sliceName } = splitSlice(name);
    const slice = withBuiltIns(longer.slices ?? [], [name]).find((candidate) => candidate.name === sliceName);
    const hasOwnTimes = slice?.between !== undefined || slice?.period !== undefined;
    if (!isSliceable(metric) || hasOwnTimes) return name;

    // A declared slice of clients gets the times. Regions and kinds of operation exist within every slice.
    const { within } = splitKind(sliceName ?? "");
    const isDeclared = declared.includes(within);
    slicesToEnd.add(isDeclared ? within : periodName);
    return isDeclared ? name : `${metric}@${periodName}${sliceName === undefined ? "" : `.${sliceName}`}`;
  }

  const checks = Object.entries(file.expect ?? {}).map(([name, value]) => [restricted(name), value]);
  if (slicesToEnd.size === 0) return [];

  const between = `[${formatDuration(world.workload.from + warmupNs)}, ${formatDuration(world.workload.until)}]`;
  return [
    ...[...slicesToEnd].map((name) => ({ path: `slices.${name}.between`, value: between })),
    { path: "expect", value: flowText(Object.fromEntries(checks)) },
  ];
}
