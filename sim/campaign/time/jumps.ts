/**
 * An episode in which some clocks jump, usually while the victim is partitioned. Every jump is undone at the end, so
 * each episode has both directions. No two jumps of one clock overlap, so its error never exceeds the episode's size.
 * No clock goes below zero, because a real one never does, and protocols use 0 for "long ago".
 */
import { boundsClockError } from "../swarm/assumptions.ts";
import { time, type Fields } from "../swarm/data.ts";
import { BURST, cutOff, during, LOAD, targetOf, type Cut, type EpisodeSetting, type TimeEpisode } from "./episode.ts";

interface Jump {
  readonly clocks: "victim" | "others" | "everyone";
  readonly direction: 1 | -1;
}

const JUMPS: readonly (Jump | "repeat")[] = [
  { clocks: "others", direction: 1 },
  "repeat",
  { clocks: "victim", direction: -1 },
  { clocks: "others", direction: 1 },
  { clocks: "victim", direction: 1 },
  { clocks: "everyone", direction: 1 },
  { clocks: "others", direction: -1 },
];
const CUTS: readonly (Cut | "restart")[] = [
  "isolate",
  "isolate",
  "isolate",
  "blockIn",
  "pause",
  "hold",
  "restart",
  "none",
];

/** In timescales. A small error matters only at the moment of an expiry, so some cuts last until then. */
const CUT_LENGTHS = [2, 3, 4, 4, 12];
const LONGEST_CUT = 150;
/** Between the end of one jump and the start of the next, so that their order is certain. */
const INSTANT_MS = 0.1;

/** What limits the cut, and the durations that it should outlast. */
export interface CutLengths {
  readonly longestMs: number;
  readonly knownMs: readonly number[];
}

export function jumpEpisode(setting: EpisodeSetting, sizeMs: number, lengths: CutLengths): TimeEpisode {
  const { context, dice, turn, startMs } = setting;
  const { timescaleMs } = context;
  const jump = JUMPS[turn % JUMPS.length]!;
  if (jump === "repeat") return repeatedTimes(setting, sizeMs);

  const isBounded = boundsClockError(context);
  const endMs = startMs + cutLengthMs(setting, lengths, isBounded);
  const skews = isBounded ? swing(setting, jump, sizeMs, endMs) : plainJump(setting, jump, sizeMs, endMs);

  // The cut follows the jump, so that the jump's selectors still find the nodes in their roles.
  const cut = dice.pick(CUTS);
  const cutFromMs = startMs + 1;
  const cuts =
    cut === "restart"
      ? cutOff("crash", setting, cutFromMs, cutFromMs + Math.min(timescaleMs / 10, lengths.longestMs))
      : cutOff(cut, setting, cutFromMs, endMs);
  return {
    faults: [...skews, ...cuts],
    load: [
      { untilMs: startMs + timescaleMs, perMs: BURST / timescaleMs },
      { untilMs: endMs + timescaleMs, perMs: Math.min(LOAD / timescaleMs, (10 * BURST) / (endMs - startMs)) },
    ],
  };
}

/** Without a bound, the jump itself reaches the expiry, so a short cut is enough. */
function cutLengthMs(
  { context, dice }: EpisodeSetting,
  { longestMs, knownMs }: CutLengths,
  isBounded: boolean,
): number {
  const { timescaleMs } = context;
  const affordableMs = knownMs.filter((lengthMs) => lengthMs <= LONGEST_CUT * timescaleMs);
  const usualMs = CUT_LENGTHS.map((length) => length * timescaleMs);
  const lengthMs = isBounded ? dice.pick([...usualMs, ...affordableMs]) : dice.between(2, 4) * timescaleMs;
  return Math.max(2, Math.floor(Math.min(lengthMs, longestMs)));
}

function othersOf({ stage, victim, aimsAtLeader }: EpisodeSetting): string | string[] {
  return aimsAtLeader ? "followers" : stage.scene.nodes.filter((node) => node !== victim);
}

function skew(nodes: string | readonly string[], byMs: number, fromMs: number, untilMs: number): Fields[] {
  if (nodes.length === 0 || byMs === 0) return [];
  const by = byMs > 0 ? time(byMs) : `-${time(Math.min(-byMs, Math.floor(fromMs)))}`;
  return [{ ...during(fromMs, untilMs), skew: { nodes, by, reset: true } }];
}

function plainJump(setting: EpisodeSetting, { clocks, direction }: Jump, sizeMs: number, endMs: number): Fields[] {
  const { context, startMs } = setting;
  const nodes = { victim: targetOf(setting), others: othersOf(setting), everyone: "all" };
  if (direction > 0) return skew(nodes[clocks], sizeMs, startMs, endMs);

  // A step back is the end of a jump that all clocks have made together.
  const aheadFromMs = startMs - context.timescaleMs;
  const staying = clocks === "victim" ? nodes.others : nodes.victim;
  return [...skew(nodes[clocks], sizeMs, aheadFromMs, startMs), ...skew(staying, sizeMs, aheadFromMs, endMs)];
}

/** The worst case within a bound: the victim's clock goes from one end to the other, and the others the opposite way. */
function swing(setting: EpisodeSetting, { clocks, direction }: Jump, sizeMs: number, endMs: number): Fields[] {
  const { context, startMs } = setting;
  const ofOthersMs = (clocks === "victim" ? -direction : direction) * sizeMs;
  const apart = (byMs: number, fromMs: number, untilMs: number): Fields[] => [
    ...skew(othersOf(setting), byMs, fromMs, untilMs),
    ...skew(targetOf(setting), -byMs, fromMs, untilMs),
  ];
  return [
    ...apart(-ofOthersMs, startMs - context.timescaleMs, startMs - INSTANT_MS),
    ...apart(ofOthersMs, startMs, endMs),
  ];
}

/** All clocks show the same times twice, with a burst of operations each time. The victim may restart in between. */
function repeatedTimes(setting: EpisodeSetting, sizeMs: number): TimeEpisode {
  const { context, dice, startMs } = setting;
  const { timescaleMs } = context;
  const burstMs = Math.ceil(Math.min(timescaleMs / 5, sizeMs));
  const firstEndMs = startMs + burstMs;
  const restMs = Math.ceil(Math.min(timescaleMs, sizeMs / 2));
  const againMs = firstEndMs + restMs;

  // The second jump is smaller by the time that has passed since the first.
  const secondMs = Math.max(-sizeMs, sizeMs - (againMs - startMs));
  const restart = dice.chance(0.5) ? cutOff("crash", setting, firstEndMs, firstEndMs + restMs / 2) : [];
  return {
    faults: [
      ...skew("all", sizeMs, startMs, firstEndMs),
      ...restart,
      ...skew("all", secondMs, againMs, againMs + burstMs),
    ],
    load: [
      { untilMs: firstEndMs, perMs: BURST / burstMs },
      { untilMs: againMs, perMs: 0 },
      { untilMs: againMs + burstMs, perMs: BURST / burstMs },
      { untilMs: againMs + timescaleMs, perMs: LOAD / timescaleMs },
    ],
  };
}
