/**
 * An episode with a long outage that costs no events. While the victim is partitioned, all nodes pause and the clients
 * rest:
 *
 *     partition ├──────────────────────────────────────────────┤
 *     nodes       run   ├─── paused, for up to a month ───┤  run    run
 *     clients     burst                                      load   load
 *
 * Clocks keep running, so every lease, tombstone and timer expires, even if only the protocol's code knows its length.
 */
import { LONG_TIMER } from "../long-faults/timers.ts";
import type { Fields } from "../swarm/data.ts";
import { isAllowed } from "../swarm/faults/stage.ts";
import { BURST, cutOff, during, LOAD, type Cut, type EpisodeSetting, type TimeEpisode } from "./episode.ts";

/** Most are one-way, because a node that hears nothing keeps repeating old messages. */
const CUTS: readonly (Cut | "lateReply")[] = [
  ...(["blockIn", "lateReply", "hold", "blockLink", "isolate", "holdRequests", "holdIn"] as const),
  ...(["pause", "lateReply", "holdOut", "crash", "blockOut", "none"] as const),
];

/** A second pause lets one expiry start the next. Many let the nodes run between two constants that are close. */
const PAUSE_COUNTS = [1, 1, 1, 2, 2, 8];
/** With several pauses, each ends so many times later than the one before it. */
const GROWTH = [1.3, 2] as const;

/** In timescales: the most that the nodes run before the first pause, after each, and after a late reply. */
const RUNNING = { before: 2, after: 4, afterReply: 1 };

/** In timescales: a shorter outage has no room for a pause. */
export const SHORTEST_OUTAGE = RUNNING.before + LONG_TIMER + RUNNING.after + RUNNING.afterReply;

type Span = readonly [fromMs: number, untilMs: number];

/** No fault of the episode lasts longer than `outageMs`, and neither do all together. */
export function pauseEpisode(setting: EpisodeSetting, outageMs: number): TimeEpisode {
  const { context, stage, dice, turn, startMs } = setting;
  const { timescaleMs } = context;
  const cut = CUTS[turn % CUTS.length]!;

  const endMs = startMs + outageMs;
  const healMs = cut === "lateReply" ? endMs - RUNNING.afterReply * timescaleMs : endMs;
  const firstPauseMs = startMs + Math.ceil(dice.between(0.7, RUNNING.before) * timescaleMs);
  const runningMs = Math.ceil(dice.between(2, RUNNING.after) * timescaleMs);

  // What happens before the pause is what expires. But a write may also tell the victim that its lease is over.
  const startsBusy = dice.chance(cut === "lateReply" ? 0.25 : 0.85);
  // Operations after the pause can show the damage, but can also repair it.
  const staysBusy = dice.chance(0.6) || !startsBusy;
  const pauses = pausesIn([firstPauseMs, healMs - runningMs], runningMs, setting);

  const everyone = stage.scene.programs?.length ? ["all", ...stage.scene.programs] : "all";
  const cuts = cut === "lateReply" ? lateReply(setting, healMs, endMs) : cutOff(cut, setting, startMs, endMs);
  const perMs = staysBusy ? LOAD / timescaleMs : 0;
  return {
    faults: [...cuts, ...pauses.map(([fromMs, untilMs]) => ({ ...during(fromMs, untilMs), pause: everyone }))],
    load: [
      { untilMs: firstPauseMs, perMs: startsBusy ? (2 * BURST) / (firstPauseMs - startMs) : 0 },
      ...pauses.flatMap(([, untilMs]) => [
        { untilMs, perMs: 0 },
        { untilMs: untilMs + runningMs, perMs },
      ]),
      { untilMs: healMs + timescaleMs, perMs: 2 * perMs },
    ],
  };
}

/** Splits the span into pauses of growing length. The nodes run for `runningMs` between two. */
function pausesIn([fromMs, untilMs]: Span, runningMs: number, { dice }: EpisodeSetting): Span[] {
  const count = dice.pick(PAUSE_COUNTS);
  const growth = dice.between(...GROWTH);

  const pauses: Span[] = [];
  let nextMs = fromMs;
  for (let left = count - 1; left > 0; left -= 1) {
    const endMs = fromMs + Math.round((untilMs - fromMs) / shrinkage(growth, left));
    const hasRoom = endMs - nextMs >= runningMs && untilMs - endMs >= 2 * runningMs;
    if (!hasRoom) continue;
    pauses.push([nextMs, endMs]);
    nextMs = endMs + runningMs;
  }
  return [...pauses, [nextMs, untilMs]];
}

/** `growth ** steps`, which engines may round differently. */
function shrinkage(growth: number, steps: number): number {
  let product = 1;
  for (let step = 0; step < steps; step += 1) product *= growth;
  return product;
}

/**
 * The replies to the victim's last requests are held, and its later requests are lost. So it receives an old grant
 * while it is still partitioned. Its faults start at different times, when `leader` could mean two nodes.
 */
function lateReply(setting: EpisodeSetting, releaseMs: number, endMs: number): Fields[] {
  const { context, stage, startMs, victim } = setting;
  const faults = [
    { ...during(startMs, releaseMs), clog: { from: "all", to: victim } },
    { ...during(startMs + context.timescaleMs, endMs), block: { from: victim, to: "all" } },
  ];
  const isPossible = faults.every((fault) => isAllowed(fault, context, stage));
  return isPossible ? faults : cutOff("isolate", setting, startMs, endMs);
}
