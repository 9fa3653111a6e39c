/**
 * Bounds the time that fault patterns (`gambit.ts`) take. A pattern writes a few faults for every turn of some hundred
 * milliseconds, however long its phase is. Over hours, that would be more values than a scenario may have.
 */
import { sum } from "../../data/sum.ts";
import type { Span } from "./schedule.ts";

/** Phases that take at most this long together are used whole. */
const LONGEST_WHOLE_MS = 120_000;
/** What longer phases are cut to, together. */
const SHORTENED_MS = 60_000;

/** The part of each phase in which a pattern may run: all of it, or its end. */
export function patternPhases(phases: readonly Span[]): readonly Span[] {
  const totalMs = sum(phases.map(([from, until]) => until - from));
  if (totalMs <= LONGEST_WHOLE_MS) return phases;

  const share = SHORTENED_MS / totalMs;
  return phases.map(([from, until]) => [until - Math.ceil((until - from) * share), until]);
}
