/**
 * Finds the facts about the cluster's members and replicas, in the result's `conditions`. A fact is one finding of a
 * run's report. Each export finds one kind, and returns an empty list if the run has none.
 */
import { hasEffect } from "../../faults/kinds.ts";
import { lengthOf } from "../../metrics/outages/outage.ts";
import { unfinishedChanges } from "../../record/conditions.ts";
import type { Finder } from "./sources.ts";

export const heldDead: Finder<"heldDead"> = ({ result }) => {
  const found = result.conditions?.heldDead;
  return found === undefined ? [] : [{ count: found.nodes.length, ...found }];
};

export const unfinishedChange: Finder<"unfinishedChange"> = ({ result }) =>
  unfinishedChanges(result.conditions).map((change) => ({ count: change.nodes.length, ...change }));

export const replaced: Finder<"replaced"> = ({ result }) => {
  const replacements = (result.conditions?.members ?? []).flatMap((member) =>
    member.type === "replaced" ? member : [],
  );
  return replacements.length === 0
    ? []
    : [
        {
          count: replacements.length,
          nodes: replacements.map(({ node }) => node),
          by: replacements.map(({ by }) => by),
        },
      ];
};

export const tooFewInSync: Finder<"tooFewInSync"> = ({ result }) => {
  const shortfalls = result.conditions?.syncShortfalls ?? [];
  const [longest] = shortfalls.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  if (longest === undefined) return [];
  const { size: count } = new Set(shortfalls.map((shortfall) => shortfall.partition));
  return [{ count, partition: longest.partition, needed: longest.needed, lengthNs: lengthOf(longest) }];
};

/** A side of a partition that no client used. It is not reported for a script, which chooses its own targets. */
export const unusedSide: Finder<"unusedSide"> = ({ result: { conditions, faults, fates } }) => {
  const [first, ...others] = conditions?.unusedSides ?? [];
  if (first === undefined || fates?.rules.isScript) return [];
  const isAlone = faults.filter(({ fault }) => hasEffect(fault, "partition")).length === 1;
  return [{ count: others.length + 1, nodes: first.nodes, ...(!isAlone && { atNs: faults[first.fault]!.fromNs }) }];
};
