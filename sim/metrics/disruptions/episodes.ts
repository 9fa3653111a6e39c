/**
 * Groups the harmed operations into episodes, and counts each episode for one `unserved` line of the timeline.
 * An episode ends when the service recovers, or when another fault begins. Each outage is attached to one episode.
 */
import { groupBy } from "../../data/group-by.ts";
import type { FateLog } from "../../record/operations.ts";
import type { Fates } from "../fates/fates.ts";
import { lengthOf, overlapOf, type Outage } from "../outages/outage.ts";
import type { Span } from "../window.ts";
import type { Disrupted, Harm, HarmCounts } from "./disruption.ts";
import { highestOf, type HarmsByRow, type Stretch } from "./stretches.ts";

/** Harmed operations with no recovery between them. */
interface Episode {
  /** The stretch in which it began. */
  readonly stretch: Stretch;
  readonly rows: number[];
  readonly outages: Outage[];
  /** When the last of its operations ended. */
  endNs: number;
}

/** So many operations in a row that were served show a recovery. */
const RECOVERED = 20;
/** More episodes in one stretch are scattered harm, as under packet loss, and are counted together. */
const MAX_EPISODES = 2;

export function unservedDisruptions(
  fates: Fates,
  stretches: readonly Stretch[],
  harms: HarmsByRow,
  outages: readonly Outage[],
): Disrupted[] {
  const episodes = findEpisodes(fates, stretches, harms).flatMap((episode) =>
    splitAfterOutage(episode, outages, fates),
  );

  const longestFirst = outages.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  for (const outage of longestFirst) episodeFor(outage, episodes, fates)?.outages.push(outage);

  return episodes.map((episode) => disruptionOf(episode, fates.log, harms, outages));
}

function findEpisodes(fates: Fates, stretches: readonly Stretch[], harms: HarmsByRow): Episode[] {
  const { log, floors } = fates;
  const episodes: Episode[] = [];

  for (const stretch of stretches) {
    const harmed = stretch.rows.filter((row) => harms.has(row));
    const earlierEpisodes = episodes.length;
    const hasNewCause = stretch.startsFault || mayComeFromLastingFault(stretch, harmed, fates);

    const continues = (episode: Episode, row: number): boolean => {
      const servedSince = row - episode.rows.at(-1)! - 1;
      const quietNs = log.startsNs[row]! - episode.endNs;
      const hasRecovered = servedSince >= RECOVERED && quietNs > floors.partialNs;
      if (hasRecovered) return false;
      if (episode.stretch === stretch) return true;

      // Harm may outlast its fault. If it starts again after that fault's end, it is new.
      const endedBeforeStretch = servedSince > 0 && episode.endNs < stretch.fromNs - floors.totalNs;
      return !hasNewCause && !endedBeforeStretch;
    };

    for (const row of harmed) {
      const previous = episodes.at(-1);
      if (previous === undefined || !continues(previous, row)) {
        episodes.push({ stretch, rows: [], outages: [], endNs: 0 });
      }

      const episode = episodes.at(-1)!;
      episode.rows.push(row);
      episode.endNs = Math.max(episode.endNs, log.endsNs[row]!);
    }

    if (episodes.length - earlierEpisodes > MAX_EPISODES) {
      const scattered = episodes.splice(earlierEpisodes);
      episodes.push({ ...scattered.at(-1)!, rows: scattered.flatMap(({ rows }) => rows) });
    }
  }
  return episodes;
}

/** Where one fault ends while another lasts, more than a short tail of harm may be that other fault's. */
function mayComeFromLastingFault(stretch: Stretch, harmed: readonly number[], { log, record, floors }: Fates): boolean {
  if (harmed.length === 0) return false;
  const tailNs = log.startsNs[harmed.at(-1)!]! - stretch.fromNs;

  return record.faults.effective.some(({ fromNs, untilNs }) => {
    const isLasting = fromNs < stretch.fromNs && stretch.fromNs < untilNs;
    const shortTailNs = Math.min(floors.partialNs, (untilNs - stretch.fromNs) / 2);
    return isLasting && tailNs > shortTailNs;
  });
}

const spanOf = ({ rows, endNs }: Episode, log: FateLog): Span => ({ fromNs: log.startsNs[rows[0]!]!, untilNs: endNs });

/** Harm that goes on after a long outage, such as that of a slow disk, is another episode. */
function splitAfterOutage(episode: Episode, outages: readonly Outage[], { log, floors }: Fates): Episode[] {
  const span = spanOf(episode, log);
  const longOutage = outages.findLast((outage) => overlapOf(outage, span) >= floors.partialNs);
  if (longOutage === undefined) return [episode];

  const endNs = longOutage.untilNs;
  const later = episode.rows.filter((row) => log.startsNs[row]! > endNs);
  const goesOn = later.length >= RECOVERED && log.startsNs[later.at(-1)!]! - endNs >= 2 * floors.partialNs;
  if (!goesOn) return [episode];

  const earlier = episode.rows.filter((row) => log.startsNs[row]! <= endNs);
  return [
    { ...episode, rows: earlier, endNs },
    { ...episode, rows: later, outages: [] },
  ];
}

/** A time without successes is listed where it starts, and a partial outage where most of it lies. */
function episodeFor(outage: Outage, episodes: readonly Episode[], { log, floors }: Fates): Episode | undefined {
  const overlapNs = (episode: Episode): number => overlapOf(outage, spanOf(episode, log));
  const overlapping = episodes.filter((episode) => overlapNs(episode) > 0);

  const isOneSilence = outage.scope !== "some" && lengthOf(outage) - outage.longestNs < floors.partialNs;
  if (isOneSilence) {
    const atStart = overlapping.find(({ rows }) => log.ids[rows.at(-1)!]! >= outage.event);
    if (atStart !== undefined) return atStart;
  }
  return overlapping.sort((a, b) => overlapNs(b) - overlapNs(a))[0];
}

function disruptionOf(episode: Episode, log: FateLog, harms: HarmsByRow, allOutages: readonly Outage[]): Disrupted {
  const { stretch, rows, outages } = episode;
  rows.sort((a, b) => a - b);
  const sent = { fromNs: log.startsNs[rows[0]!]!, untilNs: log.startsNs[rows.at(-1)!]! };

  const counts = countHarms(rows, sent, log, harms);
  const slowRows = rows.filter((row) => harms.get(row) === "slow");
  const slowestNs = highestOf(slowRows.map((row) => log.waitOf(row)));
  const silence = silenceStartingIn(sent, allOutages);

  // The line starts no earlier than the fault that its operations met.
  const fromNs = Math.max(stretch.fromNs, sent.fromNs);
  const untilNs = Math.max(fromNs, sent.untilNs);
  const event = Math.max(stretch.event, log.ids[rows[0]!]!);

  const symptom = { type: "unserved" as const, counts, slowestNs, outages, errors: [], ...(silence && { silence }) };
  return { disruption: { ...symptom, fromNs, untilNs, event }, rows };
}

/** For each name of an operation: how many were sent in the span, and how many of `rows` suffered each harm. */
function countHarms(rows: readonly number[], { fromNs, untilNs }: Span, log: FateLog, harms: HarmsByRow): HarmCounts[] {
  const inEpisode = new Set(rows);
  const sentByName = groupBy(log.rowsBetween(fromNs, untilNs + 1), (row) => log.names[row]!);

  return [...sentByName.keys()].sort().map((operation) => {
    const sent = sentByName.get(operation)!;
    const count = (harm: Harm): number => sent.filter((row) => inEpisode.has(row) && harms.get(row) === harm).length;
    return {
      operation,
      sent: sent.length,
      failed: count("failed"),
      unknown: count("unknown"),
      pending: count("pending"),
      slow: count("slow"),
    };
  });
}

/** A partial outage's longest time without any success, if that starts within the span. */
function silenceStartingIn({ fromNs, untilNs }: Span, outages: readonly Outage[]): Span | undefined {
  for (const { scope, silenceFromNs, silenceNs } of outages) {
    if (scope !== "some" || silenceFromNs === undefined) continue;
    const startsInSpan = fromNs <= silenceFromNs && silenceFromNs <= untilNs;
    if (startsInSpan) return { fromNs: silenceFromNs, untilNs: silenceFromNs + silenceNs! };
  }
  return undefined;
}
