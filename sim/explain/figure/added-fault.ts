/** What the second run's figure gained and paid, compared with the first's. */
import type { RunFigure } from "./model.ts";
import { differencesOf, type Difference } from "./sentences.ts";
import { outageText } from "../outages.ts";
import { lengthOf, overlapOf } from "../../metrics/outages/outage.ts";
import { compareFigures, inOneRun } from "../../record/difference.ts";

/** `addsFault`: the second run is the first with one more fault. */
export function figureDifferences(before: RunFigure, after: RunFigure, addsFault: boolean): Difference[] {
  const ofFault = addsFault ? additionalOutage(before, after) : [];
  return [...ofFault, ...differencesOf(before, after)];
}

/** `differencesOf` compares only the longest outages. So one of 2s in both runs would hide a fault's outage of 200ms. */
function additionalOutage({ outages: before }: RunFigure, { outages: after }: RunFigure): Difference[] {
  const [longestBefore] = before;
  if (longestBefore === undefined || after.length <= before.length) return [];

  const added = after.find((outage) => before.every((other) => overlapOf(outage, other) === 0));
  if (added === undefined) return [];

  const isClearlyLongest = compareFigures(inOneRun(lengthOf(added)), inOneRun(lengthOf(longestBefore))) > 0;
  const isAlreadyListed = isClearlyLongest && added === after[0];
  return isAlreadyListed ? [] : [{ isGain: false, text: `${outageText(added)}, in an additional outage` }];
}
