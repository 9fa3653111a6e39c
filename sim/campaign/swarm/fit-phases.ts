/**
 * Fits the phases of a generated run into a `duration` or a `workload.until` that the user stated:
 *
 *     warm-up │ faults │ recovery │ quiet period
 *                      ▲          ▲             ▲
 *              faultsUntilMs   untilMs      duration
 *
 * If they do not all fit, the run does without the recovery, and then also without the quiet period.
 */
import type { RunContext } from "./context.ts";
import { millisecondsOf, type SwarmData } from "./data.ts";
import { faultsEndMs } from "./swarm-run.ts";
import { MAX_WARM_UP_SHARE, WARM_UP, type Outline } from "./outline.ts";
import { tailOf } from "./timeline.ts";
import type { GeneratedShape } from "../checks/generated.ts";
import { planChecks } from "../checks/plan.ts";

export interface FittedOutline extends Outline {
  /** The end of the workload, if the stated settings determine it. */
  readonly untilMs?: number | undefined;
  /** The phase for which there is no room. */
  readonly lacks?: GeneratedShape["lacks"];
}

type Layout = Pick<FittedOutline, "ending" | "lacks">;

interface TimedLayout extends Layout {
  readonly untilMs: number;
  readonly faultsUntilMs: number;
  readonly hasRoom: boolean;
}

export function fitPhases(context: RunContext, base: SwarmData, outline: Outline): FittedOutline {
  const { stated, plan, timescaleMs } = context;
  const { durationMs, statedUntilMs } = statedTimes(stated);
  if (durationMs === undefined && statedUntilMs === undefined) return outline;

  const shortEnding = { recovers: "progress" in (stated.expect ?? {}), readsAtEnd: false };
  const layouts: readonly Layout[] = [
    { ending: outline.ending },
    { ending: shortEnding, lacks: "recovery" },
    { ending: shortEnding, lacks: "quiet" },
  ];
  const timed = layouts.map((layout) => timeLayout(context, base, layout));
  const chosen = timed.find(({ hasRoom }) => hasRoom) ?? forceFit(timed.at(-1)!, stated);

  const faultsUntilMs = Math.floor(Math.min(chosen.faultsUntilMs, plan.faultsEndMs ?? Infinity));
  // Clients that do not continue after the faults must complete some operations before them.
  const warmUpMs = Math.max(outline.window.fromMs, chosen.ending.recovers ? 0 : WARM_UP * timescaleMs);
  const fromMs = Math.floor(Math.min(warmUpMs, faultsUntilMs * MAX_WARM_UP_SHARE));

  const { ending, lacks, untilMs } = chosen;
  return { ending, lacks, untilMs, window: { fromMs, untilMs: faultsUntilMs } };
}

function statedTimes({ duration, workload }: SwarmData) {
  return { durationMs: millisecondsOf(duration), statedUntilMs: millisecondsOf(workload?.["until"]) };
}

/** Works backwards from the end of the run. The checks that a layout allows decide how long its last phases are. */
function timeLayout(context: RunContext, base: SwarmData, layout: Layout): TimedLayout {
  const { protocol, stated } = context;
  const { expect } = planChecks({ purpose: "generated", protocol, data: base, shape: { context, ...layout } });
  const { recoveryMs, quietMs } = tailOf(context, base, expect, layout.ending);

  const { durationMs, statedUntilMs } = statedTimes(stated);
  const quietFromMs = durationMs === undefined ? Infinity : durationMs - quietMs;
  const untilMs = statedUntilMs ?? quietFromMs;
  const faultsUntilMs = untilMs - recoveryMs;

  const fitsWorkload = untilMs >= earliestUntilMs(stated) && untilMs <= quietFromMs;
  const hasRoom = fitsWorkload && faultsUntilMs >= Math.max(faultsEndMs(stated), untilMs / 5, 100);
  return { ...layout, untilMs, faultsUntilMs, hasRoom };
}

/** Clients that start late get at least a fifth of the remaining time, or they might invoke no operation. */
function earliestUntilMs({ duration, workload = {} }: SwarmData): number {
  const fromMs = millisecondsOf(workload["from"]) ?? 0;
  const durationMs = millisecondsOf(duration);
  if (fromMs === 0 || durationMs === undefined || "until" in workload) return 0;
  return fromMs + (durationMs - fromMs) / 5;
}

/** For a run that has room for no layout. Its clients get at least 90% of the duration, unless `until` is stated. */
function forceFit(shortest: TimedLayout, stated: SwarmData): TimedLayout {
  const { durationMs, statedUntilMs } = statedTimes(stated);
  const untilMs = statedUntilMs ?? Math.max(shortest.untilMs, 0.9 * durationMs!);
  const faultsUntilMs = shortest.faultsUntilMs > 0 ? shortest.faultsUntilMs : untilMs / 2;
  return { ...shortest, untilMs, faultsUntilMs };
}
