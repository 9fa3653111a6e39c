/**
 * Plans the timing of generated runs that look for bugs which need a particular order of events.
 *
 * An episode is a few phases, each as long as some message delays or as a timeout or two. Faults start and end, held
 * messages arrive, and clients act at the boundaries between phases. So those events coincide far more often than they
 * would at independent times. The cluster recovers between episodes.
 *
 * A `phased` run has several episodes. A `tiny` run has one, in which a few operations race for each key of a new cluster.
 *
 * Times are milliseconds. A hop is the mean latency of a message, and a timescale is about how long the protocol
 * takes to react to a fault. A `factor` is a setting that varies between runs, with repeated values being more
 * likely, and `choose(factor)` is this run's value. A burst is a group of client operations that start close
 * together.
 */
import type { AnyProtocol } from "../../protocol.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import type { Burst } from "./workload/bursts.ts";
import type { Episode, FaultWindow, RunContext } from "./context.ts";
import { time } from "./data.ts";
import { factor, type Choose, type Factor } from "./design.ts";
import { DEFAULT_TIMESCALE_MS } from "./timescale.ts";
import type { RunKind } from "./run-kinds.ts";

export const hasEpisodes = (kind: RunKind): boolean => kind === "phased" || kind === "tiny";

/**
 * Whether the first operations on a key may decide it for good, as in single-decree consensus. Operations during a
 * warm-up would then decide every key before any race could happen. Clients of the model `unique` race likewise.
 */
export const decidesOnce = ({ swarm, model }: AnyProtocol): boolean => swarm?.decidesOnce ?? model === "unique";

/** A hop is the mean latency of a message, in milliseconds. */
const HOP = factor("hop", [2, 2, 6]);
/**
 * The length of a tiny run's race, in hops. In a much shorter one operations abort each other, and in a much longer
 * one they do not overlap.
 */
const RACE = factor("race", [30, 60, 60]);
const OPERATIONS_PER_KEY = 4;
/** The share of the phases that last long enough for timeouts to expire. */
const LONG_SHARE = factor("long phases", [0.2, 0.5, 0.8]);
/** The share of the episodes in which one quorum hands over to another. */
const HANDOVER_SHARE = factor("handovers", [0, 0.5, 1]);
/** Operations in a burst. */
const BURST = factor("burst", [2, 4, 4, 8]);
/** The share of the boundaries that have a burst. */
const BURST_SHARE = factor("bursts", [0.4, 0.7, 1]);

export function episodeFactors(kind: RunKind): Factor[] {
  if (kind === "tiny") return [HOP, RACE];
  return kind === "phased" ? [HOP, BURST, LONG_SHARE, HANDOVER_SHARE, BURST_SHARE] : [];
}

/** For `network.latency`, before it is scaled to a fast protocol. */
export const hopLatency = (choose: Choose): string => `${time(choose(HOP) / 2)}..${time(1.5 * choose(HOP))}`;

export const hopMs = ({ choose, timescaleMs }: RunContext): number =>
  Math.max(1, Math.round(choose(HOP) * Math.min(1, timescaleMs / DEFAULT_TIMESCALE_MS)));

/** The time within which the operations of a tiny run start, and by which its messages may be late. */
const raceMs = (context: RunContext): number => context.choose(RACE) * hopMs(context);

/**
 * The boundaries of one episode. A handover has two phases: one set of nodes is unreachable in the first, and another
 * set in the second, so one quorum takes over from another.
 */
function episodeAt(context: RunContext, startMs: number, dice: Dice): Episode {
  const { kind, choose, timescaleMs } = context;
  const short = (): number => hopMs(context) * dice.between(3, 25);
  const long = (): number => timescaleMs * dice.between(0.6, 2);
  const shortOrLong = (): number => (dice.chance(choose(LONG_SHARE)) ? long() : short());
  const isHandover = kind === "phased" && dice.chance(choose(HANDOVER_SHARE));

  let lengthsMs: number[];
  if (isHandover) lengthsMs = [dice.chance(0.7) ? long() : short(), timescaleMs * dice.between(0.4, 1.2)];
  else if (kind === "tiny") lengthsMs = [raceMs(context), raceMs(context)];
  else lengthsMs = Array.from({ length: dice.whole(2, 4) }, shortOrLong);

  const boundariesMs = [startMs];
  for (const lengthMs of lengthsMs) boundariesMs.push((boundariesMs.at(-1) as number) + Math.floor(lengthMs));
  return { boundariesMs, isHandover };
}

/** Fills the window with episodes (one in a tiny run), and shortens it to end soon after the last. */
export function withEpisodes(context: RunContext, { fromMs, untilMs }: FaultWindow, dice: Dice): FaultWindow {
  const episodes: Episode[] = [];
  let endMs = fromMs;
  for (let startMs = fromMs + 2; startMs < untilMs && (context.kind === "phased" || episodes.length === 0);) {
    const episode = episodeAt(context, startMs, dice);
    if (episodes.length > 0 && (episode.boundariesMs.at(-1) as number) >= untilMs) break;
    const boundariesMs = [...new Set(episode.boundariesMs.map((atMs) => Math.min(atMs, untilMs - 1)))];
    episodes.push({ ...episode, boundariesMs });
    endMs = boundariesMs.at(-1) as number;
    startMs = endMs + Math.ceil(context.timescaleMs * dice.between(0.3, 1.3));
  }
  // The last burst follows the last boundary, and its operations need time to complete.
  return { fromMs, untilMs: Math.min(untilMs, endMs + context.timescaleMs), episodes };
}

interface BurstInHops {
  readonly atMs: number;
  readonly hops: number;
  readonly operations: number;
}

function burstsOf(context: RunContext, { boundariesMs, isHandover }: Episode, keys: number, dice: Dice): BurstInHops[] {
  const { kind, choose } = context;
  if (kind === "tiny") {
    return [{ atMs: boundariesMs[0] as number, hops: choose(RACE), operations: OPERATIONS_PER_KEY * keys }];
  }
  return boundariesMs.flatMap((boundaryMs, index) => {
    // Right after the switch of quorums, clients write on one side and read on the other, before either side notices.
    if (isHandover && index === 1) return { atMs: boundaryMs, hops: dice.pick([20, 50]), operations: 16 };
    if (!dice.chance(isHandover ? 0.5 : choose(BURST_SHARE))) return [];
    // A burst that starts early has requests in progress when the held messages arrive.
    const atMs = boundaryMs - hopMs(context) * dice.pick([0, 0, 3]);
    return { atMs, hops: dice.pick([3, 6, 15]), operations: choose(BURST) };
  });
}

export const episodeBursts = (context: RunContext, { episodes = [] }: FaultWindow, keys: number, dice: Dice): Burst[] =>
  episodes
    .flatMap((episode) => burstsOf(context, episode, keys, dice))
    .map(({ atMs, hops, operations }) => ({ atMs, lengthMs: hops * hopMs(context), operations }));
