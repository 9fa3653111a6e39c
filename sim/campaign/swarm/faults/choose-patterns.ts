/**
 * Chooses the fault patterns of a run, and generates their items. A pattern is a function that returns related faults,
 * such as a crash loop or a series of failovers. Times are as in `patterns.ts`.
 */
import { Stream } from "../../../kernel/stream.ts";
import { ms } from "../../../kernel/time.ts";
import type { AnyProtocol } from "../../../protocol.ts";
import { isProgram } from "../../../runtime/program.ts";
import { drawSchedule } from "../../../scenario/random/schedule.ts";
import { churn } from "./churn.ts";
import type { RunContext } from "../context.ts";
import type { Fields } from "../data.ts";
import { factor, weighted, type Factor } from "../design.ts";
import { outlast } from "./outlasting.ts";
import * as patterns from "./patterns.ts";
import type { Pattern, Stage } from "./patterns.ts";
import { badNetwork, cascades, interruptions } from "./reactions.ts";
import type { RunKind } from "../run-kinds.ts";
import { isAllowed } from "./stage.ts";

/** With their weights in usual runs and in long runs, which need patterns that repeat throughout. */
export const PATTERNS: readonly (readonly [Pattern, usual: number, long: number])[] = [
  [randomSchedule, 6, 5],
  [patterns.scattered, 2, 0],
  [patterns.powerLoss, 3, 1],
  [patterns.heldMessages, 3, 1],
  [patterns.crashLoop, 2, 1],
  [patterns.longOutage, 2, 0],
  [patterns.failovers, 2, 4],
  [patterns.clientFaults, 2, 0],
  [interruptions, 3, 0],
  [cascades, 2, 1],
  [badNetwork, 2, 0],
];
/** Client programs are part of the protocol, so they fail more often than plain clients. */
const WEIGHT_FOR_PROGRAMS = 5;
/** The share of the usual runs with a second pattern that also get a third. */
const THIRD_PATTERN_SHARE = 1 / 3;
/** The share of the runs with actions in which faults also aim at them. */
const AIMED_SHARE = 0.4;
const MAX_PATTERN_ATTEMPTS = 8;

type PatternFactor = Factor<Pattern | undefined>;

/** A run's first pattern, and a second one in some runs. An outlasting run has its outage in place of the first. */
export function patternFactors({ client, events = {} }: AnyProtocol, kind: RunKind): [PatternFactor, PatternFactor] {
  const hasEvents = Object.keys(events).length > 0;
  const usable = PATTERNS.filter(([pattern]) => pattern !== interruptions || hasEvents);
  const usual = weighted([
    ...usable.map(([pattern, usualWeight]) => [pattern, usualWeight] as const),
    [patterns.clientFaults, isProgram(client) ? WEIGHT_FOR_PROGRAMS : 0],
  ]);

  let first: (Pattern | undefined)[] = usual;
  if (kind === "long") first = weighted(usable.map(([pattern, , longWeight]) => [pattern, longWeight]));
  if (kind === "outlasting") first = [undefined];

  // Half of the usual runs have a second pattern, and a quarter of the others.
  const noPattern = weighted([[undefined, (kind === "usual" ? 1 : 3) * usual.length]]);
  return [factor("pattern", first), factor("second pattern", [...noPattern, ...usual])];
}

/** `actionTimes` has the start of each of the run's actions, in the stage's time. */
export function patternItems(
  context: RunContext,
  stage: Stage,
  scale: number,
  actionTimes: readonly number[],
): Fields[] {
  const { protocol, kind, choose } = context;
  const { dice } = stage;
  const [firstFactor, secondFactor] = patternFactors(protocol, kind);
  const randomPattern = (): Pattern => dice.pick(secondFactor.values.filter((pattern) => pattern !== undefined));

  const [first, second] = kind === "churn" ? [] : [firstFactor, secondFactor].map(choose);
  const hasThird = kind === "usual" && second !== undefined && dice.chance(THIRD_PATTERN_SHARE);
  const third = hasThird ? randomPattern() : undefined;

  const items: Fields[] = [];
  const firstActionAt = actionTimes.length > 0 ? Math.min(...actionTimes) : undefined;
  if (kind === "outlasting") items.push(...outlast(context, stage, scale, firstActionAt));
  if (kind === "churn") items.push(...churn(context, stage));
  for (const pattern of new Set([first, second, third])) {
    if (pattern !== undefined) items.push(...pattern(stage));
  }
  if (dice.chance(AIMED_SHARE)) {
    for (const actionAt of dice.some(actionTimes, 2)) items.push(...faultAimedAt(actionAt, stage));
  }

  // If the run allows none of these faults, other patterns are tried.
  const isKept = (item: Fields): boolean => isAllowed(item, context, stage);
  let kept = items.filter(isKept);
  for (let attempt = 0; attempt < MAX_PATTERN_ATTEMPTS && kept.length === 0; attempt += 1) {
    const pattern = randomPattern();
    kept = pattern(stage).filter(isKept);
  }
  return kept;
}

/** A node or a link fails right before or soon after an action starts, which a random time would rarely achieve. */
function faultAimedAt(actionAt: number, stage: Stage): Fields[] {
  const { dice, from } = stage;
  const target = patterns.anyTarget(stage);
  const item = dice.pick([patterns.crashOf(target, dice), { isolate: target }, { clog: target }]);
  const offset = dice.pick([dice.whole(-100, 0), dice.whole(0, 20), dice.whole(20, 300)]);
  const length = dice.whole(20, dice.pick([150, 900]));
  return patterns.fault(stage, Math.max(from, actionAt + offset), length, item);
}

/** The schedule that a scenario's `random` fault generates, with its own patterns for elections. */
function randomSchedule({ scene, kinds, from, until, dice }: Stage): Fields[] {
  if (kinds.length === 0) return [];

  const root = dice.whole(0, 2 ** 31 - 1);
  const stream = (name: string): Stream => new Stream(`${root}/${name}`);
  const settings = {
    kinds,
    intensity: 1,
    phases: true,
    heal: "all",
    moments: true,
    gambits: true,
    isUsual: true,
  } as const;
  const streams = {
    // oxlint-disable-next-line id-denylist
    all: stream("all"),
    moments: stream("moments"),
    gambits: stream("gambits"),
    frail: stream("frail"),
  };
  return drawSchedule({ ...settings, fromNs: ms(from), untilNs: ms(until) }, scene, streams);
}
