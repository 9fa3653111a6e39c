/** Folds a repeating fault: its first occurrence is described in full, and one line sums up the others. */
import { groupBy } from "../../data/group-by.ts";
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

export function withoutRepeats(moments: readonly Moment[], facts: SeriesFacts): readonly Moment[] {
  const keyOf = ({ name, fromNs, untilNs }: Occurrence): string =>
    facts.recurringFaults?.includes(name)
      ? name
      : `${untilNs! - fromNs} ${moments.find(({ kind, timeNs }) => kind === "fault" && timeNs === fromNs)?.text}`;
  const ended =
    facts.disruptions === undefined ? [] : facts.faults.filter(({ did, untilNs }) => did && untilNs !== null);
  let folded = moments;
  for (const all of groupBy(ended, (one) => `${one.name} ${keyOf(one)}`).values()) {
    // Another fault's harm must keep its own lines, so only the occurrences between two of its changes are added up.
    const changesNs = facts.faults.flatMap((one) => (all.includes(one) ? [] : [one.fromNs, one.untilNs ?? 0]));
    const nextChangeNs = ({ fromNs }: Occurrence): number => Math.min(...changesNs.filter((ns) => ns >= fromNs));
    for (const [changeNs, some] of all.length < LEAST_OCCURRENCES ? [] : groupBy(all, nextChangeNs)) {
      const series = some.filter(({ untilNs }) => untilNs! < changeNs);
      const isApart = series.every(({ fromNs }, at) => at === 0 || fromNs > series[at - 1]!.untilNs!);
      for (const alike of isApart ? splitAtNews(series, changeNs, moments, facts) : []) {
        const nextNs = some[some.indexOf(alike.at(-1)!) + 1]?.fromNs ?? changeNs;
        if (alike.length >= LEAST_OCCURRENCES) folded = withSeries(folded, alike, nextNs, facts);
      }
    }
  }
  return folded;
}

/** Starts a new group at each occurrence with a new kind of harm or reaction, so that it is described in full. */
function splitAtNews(
  series: readonly Occurrence[],
  endNs: number,
  moments: readonly Moment[],
  facts: SeriesFacts,
): Occurrence[][] {
  const groups: Occurrence[][] = [];
  const seen = new Set(["served", "outage served"]);
  for (const [at, one] of series.entries()) {
    const isOwn = (ns: number): boolean => ns >= one.fromNs && ns < (series[at + 1]?.fromNs ?? endNs);
    const known = seen.size;
    for (const { timeNs, kind, effect, isDetail } of moments)
      if (isOwn(timeNs) && !isDetail) seen.add(`${kind} ${effect}`);
    for (const { fromNs, type } of facts.disruptions!) if (isOwn(fromNs)) seen.add(type);
    if (at === 0 || seen.size > known) groups.push([]);
    groups.at(-1)!.push(one);
  }
  return groups;
}

function withSeries(
  moments: readonly Moment[],
  [first, ...repeats]: readonly Occurrence[],
  changeNs: number,
  facts: SeriesFacts,
): Moment[] {
  const { name, fault, fromNs, isCutLink } = repeats[0]!;
  const lastNs = repeats.at(-1)!.untilNs!;
  const untilNs = Math.min(changeNs, lastNs + fromNs - first!.untilNs!);
  const isInside = (ns: number): boolean => ns >= fromNs && ns < untilNs;
  const isFolded = ({ timeNs, kind, effect }: Moment): boolean =>
    isInside(timeNs) && kind !== "violation" && effect !== "crash";
  const own = moments.filter((one) => isFolded(one) && !one.isDetail);
  const elections = own.reduce((sum, { effect, count = 1 }) => sum + (effect === "election" ? count : 0), 0);
  const nodes = [...new Set(repeats.flatMap((one) => one.nodes ?? []))].sort();
  const moves = repeats.some((one) => String(one.nodes) !== String(first!.nodes)) && nodes.length <= MOST_NODES;
  const what = name === fault ? `the ${faultNoun(fault, isCutLink)}` : `“${name}”`;
  const harms = harmTexts(
    facts.disruptions!.filter((one) => isInside(one.fromNs)),
    facts,
  );
  const text =
    `${what} occurs ${countOf(repeats.length, "more time")} until ${formatInstant(lastNs)}` +
    (moves ? ` (on ${listOf(nodes)})` : "") +
    (elections > 0 ? `, with ${countOf(elections, "leader change")}` : "") +
    (harms.length > 0 ? `: ${harms.join("; ")}` : "");
  const line: Moment = { timeNs: fromNs, event: own[0]?.event ?? 0, kind: "fault", text, count: repeats.length };
  return moments.flatMap((one) => (one === own[0] ? line : isFolded(one) ? [] : one));
}

const sumOf = <Key extends string>(all: readonly Record<Key, number>[], key: Key): number =>
  all.reduce((sum, one) => sum + one[key], 0);

const slowestOf = (all: readonly { slowestNs: number }[]): number => Math.max(...all.map((one) => one.slowestNs));

const ofType = <Type extends Disruption["type"]>(all: readonly Disruption[], type: Type) =>
  all.filter((one): one is Extract<Disruption, { type: Type }> => one.type === type);

function unservedTexts(all: readonly Disruption[], facts: SeriesFacts): string[] {
  const unserved = ofType(all, "unserved");
  if (unserved.length === 0) return [];
  const each = unserved.flatMap(({ counts }) => counts);
  const sums = Object.fromEntries([...HARMS, "sent" as const].map((key) => [key, sumOf(each, key)]));
  const counts = [{ operation: "operation", ...sums } as HarmCounts];
  const errors = [...new Set(unserved.flatMap((one) => one.errors))];
  const outcomes = unserved.reduce<Record<string, number> | undefined>((all, { outcomes: own }) => {
    return all && own && Object.fromEntries(Object.entries(own).map(([key, count]) => [key, count + (all[key] ?? 0)]));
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
  const [longest] = unserved
    .flatMap(({ outages }) => outages.filter(({ scope }) => scope !== "some" && scope !== "client"))
    .sort((a, b) => b.longestNs - a.longestNs);
  const worst = longest === undefined ? [] : [`at worst, ${silenceText(withStatedLength(longest, facts.facts))}`];
  return [disruptionText({ type: "unserved", ...total }, facts), ...worst];
}

function harmTexts(all: readonly Disruption[], facts: SeriesFacts): string[] {
  const stale = ofType(all, "stale");
  const isBound = facts.understatesStaleness === true || facts.lowerBounds?.["staleness.share"] !== undefined;
  const age = staleAgeText(Math.max(0, ...stale.map(({ ageNs }) => ageNs)), isBound);
  const medianNs = Math.max(...ofType(all, "slower").flatMap(({ medians }) => medians.map(({ ns }) => ns)));
  const late = ofType(all, "work").filter(({ needs }) => needs?.length !== 0);
  const are = (count: number, noun: string, state: string) =>
    count > 0 && `${countOf(count, noun)} ${byCount(count, "is", "are")} ${state}`;
  return [
    are(sumOf(ofType(all, "lost"), "count"), "acknowledged write", "later lost"),
    ...unservedTexts(all, facts),
    medianNs > 0 && `a median latency reaches ${formatDuration(medianNs)}`,
    are(sumOf(stale, "stale"), "read", `stale, ${age}`),
    are(sumOf(ofType(all, "refused"), "refused"), "operation", "refused"),
    ...Array.from(groupBy(late, ({ noun }) => noun).values(), (own) =>
      disruptionText({ ...own[0]!, count: sumOf(own, "count"), slowestNs: slowestOf(own) }, facts),
    ),
  ].flatMap((text) => text || []);
}
