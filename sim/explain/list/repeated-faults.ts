/**
 * Shortens a run's timeline if a fault repeats. Its first occurrence is described in full, and the entries of the
 * others are "folded" into one line: "the crash occurs 5 more times until 30 s, with 5 leader changes".
 *
 * - A `Moment` is one entry of the timeline.
 * - An *occurrence* is one period of a fault. Its `did` says whether it had an effect.
 * - A *series* is consecutive occurrences that do not overlap, during which no other fault starts or ends.
 * - A *disruption* is a period with one kind of harm to clients, such as unserved operations or stale reads.
 */
import { groupBy } from "../../data/group-by.ts";
import { mapValues } from "../../data/records.ts";
import { sumBy } from "../../data/sum.ts";
import { HARMS, type Disruption, type HarmCounts } from "../../metrics/disruptions/disruption.ts";
import type { OutcomeCounts } from "../../record/outcomes.ts";
import { formatInstant } from "../../text/times.ts";
import { byCount, countOf, formatDuration } from "../../text/units.ts";
import { disruptionText, staleAgeText, type DisruptionFacts } from "../disruptions.ts";
import { faultNoun } from "../links.ts";
import { silenceText, withStatedLength } from "../outages.ts";
import type { Moment } from "./moment.ts";
import { listOf } from "../value.ts";

const LEAST_OCCURRENCES = 3;
const MOST_NODES = 5;

type Occurrence = DisruptionFacts["faults"][number] & { readonly untilNs: number | null; readonly did: boolean };

export interface SeriesFacts extends DisruptionFacts {
  /** The names of the faults with `every`, which may hit other nodes each time. */
  readonly recurringFaults?: readonly string[] | undefined;
  readonly faults: readonly Occurrence[];
}

/** The list, with each series of a fault folded. */
export function withoutRepeats(moments: readonly Moment[], facts: SeriesFacts): readonly Moment[] {
  // Occurrences are alike if they come from one recurring fault, or else have the same length and text.
  const keyOf = ({ name, fromNs, untilNs }: Occurrence): string =>
    facts.recurringFaults?.includes(name)
      ? name
      : `${untilNs! - fromNs} ${moments.find(({ kind, timeNs }) => kind === "fault" && timeNs === fromNs)?.text}`;
  const ended =
    facts.disruptions === undefined ? [] : facts.faults.filter(({ did, untilNs }) => did && untilNs !== null);

  let folded = moments;
  for (const occurrences of groupBy(ended, (fault) => `${fault.name} ${keyOf(fault)}`).values()) {
    if (occurrences.length < LEAST_OCCURRENCES) continue;

    // Harm from another fault must keep its own lines, so a series ends wherever another fault starts or ends.
    const otherFaults = facts.faults.filter((fault) => !occurrences.includes(fault));
    const changesNs = otherFaults.flatMap((fault) => [fault.fromNs, fault.untilNs ?? 0]);
    const nextChangeNs = ({ fromNs }: Occurrence): number => Math.min(...changesNs.filter((ns) => ns >= fromNs));
    for (const [changeNs, beforeChange] of groupBy(occurrences, nextChangeNs)) {
      const series = beforeChange.filter(({ untilNs }) => untilNs! < changeNs);
      const areDisjoint = series.every(({ fromNs }, index) => index === 0 || fromNs > series[index - 1]!.untilNs!);
      if (!areDisjoint) continue;

      for (const group of splitAtNewEffects(series, changeNs, moments, facts)) {
        const nextNs = beforeChange[beforeChange.indexOf(group.at(-1)!) + 1]?.fromNs ?? changeNs;
        if (group.length >= LEAST_OCCURRENCES) folded = withSeries(folded, group, nextNs, facts);
      }
    }
  }
  return folded;
}

/** Starts a new group at each occurrence with a new kind of harm or reaction, so that it is described in full. */
function splitAtNewEffects(
  series: readonly Occurrence[],
  endNs: number,
  moments: readonly Moment[],
  facts: SeriesFacts,
): Occurrence[][] {
  const groups: Occurrence[][] = [];
  // What has happened so far: an entry's `kind effect`, or a disruption's type. "served" means no harm, so it is
  // never new.
  const seen = new Set(["served", "outage served"]);
  for (const [index, occurrence] of series.entries()) {
    const isInPeriod = (ns: number): boolean => ns >= occurrence.fromNs && ns < (series[index + 1]?.fromNs ?? endNs);
    const sizeBefore = seen.size;
    for (const { timeNs, kind, effect, isDetail } of moments) {
      if (isInPeriod(timeNs) && !isDetail) seen.add(`${kind} ${effect}`);
    }
    for (const { fromNs, type } of facts.disruptions!) if (isInPeriod(fromNs)) seen.add(type);
    if (index === 0 || seen.size > sizeBefore) groups.push([]);
    groups.at(-1)!.push(occurrence);
  }
  return groups;
}

/** Replaces the entries of all occurrences but the first with one line. Violations and crashes keep their entries. */
function withSeries(
  moments: readonly Moment[],
  [first, ...repeats]: readonly Occurrence[],
  changeNs: number,
  facts: SeriesFacts,
): Moment[] {
  const { name, fault, fromNs, isCutLink } = repeats[0]!;
  const lastNs = repeats.at(-1)!.untilNs!;
  // The effects of the last occurrence may outlast it. Include as much time after it as lay between the first two.
  const untilNs = Math.min(changeNs, lastNs + fromNs - first!.untilNs!);
  const isInside = (ns: number): boolean => ns >= fromNs && ns < untilNs;
  const isFolded = ({ timeNs, kind, effect }: Moment): boolean =>
    isInside(timeNs) && kind !== "violation" && effect !== "crash";
  const folded = moments.filter((moment) => isFolded(moment) && !moment.isDetail);

  const elections = sumBy(folded, ({ effect, count = 1 }) => (effect === "election" ? count : 0));
  const nodes = [...new Set(repeats.flatMap((repeat) => repeat.nodes ?? []))].sort();
  const hitsOtherNodes =
    repeats.some((repeat) => String(repeat.nodes) !== String(first!.nodes)) && nodes.length <= MOST_NODES;
  const subject = name === fault ? `the ${faultNoun(fault, isCutLink)}` : `“${name}”`;
  const harms = harmTexts(
    facts.disruptions!.filter((disruption) => isInside(disruption.fromNs)),
    facts,
  );

  let text = `${subject} occurs ${countOf(repeats.length, "more time")} until ${formatInstant(lastNs)}`;
  if (hitsOtherNodes) text += ` (on ${listOf(nodes)})`;
  if (elections > 0) text += `, with ${countOf(elections, "leader change")}`;
  if (harms.length > 0) text += `: ${harms.join("; ")}`;

  const line: Moment = { timeNs: fromNs, event: folded[0]?.event ?? 0, kind: "fault", text, count: repeats.length };
  return moments.flatMap((moment) => {
    if (moment === folded[0]) return line;
    return isFolded(moment) ? [] : moment;
  });
}

const sumOf = <Key extends string>(items: readonly Record<Key, number>[], key: Key): number =>
  sumBy(items, (item) => item[key]);

const slowestOf = (items: readonly { slowestNs: number }[]): number => Math.max(...items.map((item) => item.slowestNs));

const ofType = <Type extends Disruption["type"]>(disruptions: readonly Disruption[], type: Type) =>
  disruptions.filter((disruption): disruption is Extract<Disruption, { type: Type }> => disruption.type === type);

/** The sum of the operations that were not served, and the longest outage among them. */
function unservedTexts(disruptions: readonly Disruption[], facts: SeriesFacts): string[] {
  const unserved = ofType(disruptions, "unserved");
  if (unserved.length === 0) return [];

  const countsByOperation = unserved.flatMap(({ counts }) => counts);
  const sums = Object.fromEntries([...HARMS, "sent" as const].map((key) => [key, sumOf(countsByOperation, key)]));
  const counts = [{ operation: "operation", ...sums } as HarmCounts];
  const errors = [...new Set(unserved.flatMap((disruption) => disruption.errors))];

  // The outcomes are summed only if every disruption has them.
  const outcomes = unserved.reduce<Record<string, number> | undefined>((totals, { outcomes: next }) => {
    if (!totals || !next) return undefined;
    return mapValues(next, (count, key) => count + (totals[key] ?? 0));
  }, {}) as OutcomeCounts | undefined;
  const total = {
    counts,
    errors,
    ...(outcomes && { outcomes }),
    slowestNs: slowestOf(unserved),
    outages: [],
    fromNs: 0,
    untilNs: 0,
    event: 0,
  };

  // Outages of only some operations or of one client are not mentioned.
  const [longest] = unserved
    .flatMap(({ outages }) => outages.filter(({ scope }) => scope !== "some" && scope !== "client"))
    .sort((a, b) => b.longestNs - a.longestNs);
  const worst = longest === undefined ? [] : [`at worst, ${silenceText(withStatedLength(longest, facts.facts))}`];
  return [disruptionText({ type: "unserved", ...total }, facts), ...worst];
}

/** A clause for each kind of harm, summed over the disruptions. */
function harmTexts(disruptions: readonly Disruption[], facts: SeriesFacts): string[] {
  const stale = ofType(disruptions, "stale");
  const isBound = facts.understatesStaleness === true || facts.lowerBounds?.["staleness.share"] !== undefined;
  const age = staleAgeText(Math.max(0, ...stale.map(({ ageNs }) => ageNs)), isBound);
  const medianNs = Math.max(...ofType(disruptions, "slower").flatMap(({ medians }) => medians.map(({ ns }) => ns)));
  const late = ofType(disruptions, "work").filter(({ needs }) => needs?.length !== 0);
  const countClause = (count: number, noun: string, state: string) =>
    count > 0 && `${countOf(count, noun)} ${byCount(count, "is", "are")} ${state}`;

  return [
    countClause(sumOf(ofType(disruptions, "lost"), "count"), "acknowledged write", "later lost"),
    ...unservedTexts(disruptions, facts),
    medianNs > 0 && `a median latency reaches ${formatDuration(medianNs)}`,
    countClause(sumOf(stale, "stale"), "read", `stale, ${age}`),
    countClause(sumOf(ofType(disruptions, "refused"), "refused"), "operation", "refused"),
    ...Array.from(groupBy(late, ({ noun }) => noun).values(), (sameNoun) =>
      disruptionText({ ...sameNoun[0]!, count: sumOf(sameNoun, "count"), slowestNs: slowestOf(sameNoun) }, facts),
    ),
  ].flatMap((text) => text || []);
}
