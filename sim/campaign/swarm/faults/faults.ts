/**
 * The temporary faults of a generated run, as the items of a scenario's `faults`. They have three sources:
 *
 * - the main faults: a few patterns (`choose-patterns.ts`), or in some kinds of run the faults of episodes (`phases.ts`);
 * - extra faults that aim at one sort of bug, such as a final power loss (`extras.ts`);
 * - actions: the protocol's commands and membership changes (`actions.ts`).
 *
 * Patterns are written for a protocol that reacts to a fault within 300 ms. They work on a `Stage`, whose times are
 * divided by the run's `scale`, and `scaleTimes` converts their items back.
 */
import type { AnyProtocol } from "../../../protocol.ts";
import type { Dice } from "../../../scenario/random/dice.ts";
import { drawable } from "../../../scenario/random/kinds.ts";
import {
  actionFactors,
  actionItems,
  actionsOf,
  focusedCommands,
  frequentCommands,
  SHORTEST_WINDOW,
} from "./actions.ts";
import { churnFactors } from "./churn.ts";
import type { FaultWindow, RunContext } from "../context.ts";
import { millisecondsOf, omit, scaleTimes, time, type Fields, type SwarmData } from "../data.ts";
import type { Factor } from "../design.ts";
import { hasEpisodes } from "../episodes.ts";
import { DEFAULT_TIMESCALE_MS } from "../timescale.ts";
import * as patterns from "./patterns.ts";
import type { Stage } from "./patterns.ts";
import { episodeFaults } from "./phases.ts";
import type { RunKind } from "../run-kinds.ts";
import { patternFactors, patternItems } from "./choose-patterns.ts";
import {
  backlogItems,
  FINAL_POWER_LOSS,
  finalPowerLoss,
  lateCopyItems,
  missedPersistItems,
  scaledDelays,
} from "./extras.ts";
import { isAllowed, stageOf } from "./stage.ts";

/** The share of the churn runs whose actions end halfway, so that many faults meet the cluster that they leave. */
const EARLY_SHARE = 0.6;
/** The probability that a run uses an action that the user named. */
const NAMED_ACTION_SHARE = 0.8;

/** The settings that vary from seed to seed (`design.ts`). A "churn" run has many membership changes. */
export function faultFactors(protocol: AnyProtocol, kind: RunKind): Factor[] {
  const mainFactors = kind === "churn" ? churnFactors : patternFactors(protocol, kind);
  const actions = actionFactors(protocol, kind);
  // All actions share one gate: a factor that says whether the run has any.
  const gateOfActions = actions[0] ? [actions[0].gate!.factor] : [];
  return [...mainFactors, FINAL_POWER_LOSS, ...gateOfActions, ...actions];
}

/**
 * `data` is the scenario so far. Every fault has ended by the end of the window. All steps take samples from the same
 * `dice`, so reordering them changes what a seed means.
 */
export function generateFaults(context: RunContext, data: SwarmData, window: FaultWindow, dice: Dice): Fields[] {
  const { maxFaults = Infinity, faultLengthMs } = context;
  const scale = scaleOf(context);
  // A focused run (`focused.ts`) sends many of the protocol's commands.
  const commands = context.additional === "focused" ? focusedCommands(context, dice) : [];
  const actions = chooseActions(context, dice);

  // From here on, times are the stage's, and `window` keeps the real ones.
  const span = { from: Math.ceil(window.fromMs / scale), until: Math.floor(window.untilMs / scale) - 1, dice };
  const stage = stageOf(context, data, span, [...actions, ...commands]);
  if (stage.until - stage.from < SHORTEST_WINDOW) return [];

  const callersFaults = context.pattern?.(stage, context).filter((item) => isAllowed(item, context, stage));
  if (callersFaults !== undefined) return scaleTimes(callersFaults, scale);

  const actionSteps =
    commands.length > 0 ? frequentCommands(context, stage, commands) : scheduleActions(context, stage, actions, window);
  // Even if they are replaced below, the main faults take their samples from `dice` here.
  const main = mainFaults(context, stage, window, actionSteps);

  // An action may be harmless only as a whole, so it is never truncated.
  const keptActions = actionSteps.length <= maxFaults ? actionSteps : [];
  const room = maxFaults - keptActions.length;
  if (faultLengthMs !== undefined) {
    return [...faultsOfLength(context, stage, window, faultLengthMs).slice(0, room), ...keptActions];
  }

  const faults = withExtras(main, context, data, stage, window);
  return [...limitAndHeal(faults, room, window), ...keptActions];
}

const scaleOf = ({ timescaleMs }: RunContext): number => timescaleMs / DEFAULT_TIMESCALE_MS;

/** The names of the actions that this run uses. */
function chooseActions({ protocol, kind, kinds, allows, choose }: RunContext, dice: Dice): string[] {
  if (kinds !== undefined) {
    // The user has named kinds of fault. Those that are not built in are actions.
    const namedActions = kinds.filter((name) => !(name in drawable));
    return namedActions.filter(() => dice.chance(NAMED_ACTION_SHARE));
  }

  const isChosen = actionFactors(protocol, kind).map(choose);
  return actionsOf(protocol).filter((name, index) => isChosen[index] && allows(name));
}

function scheduleActions(context: RunContext, stage: Stage, actions: readonly string[], window: FaultWindow): Fields[] {
  const endsHalfway = context.kind === "churn" && context.additional !== "focused" && stage.dice.chance(EARLY_SHARE);
  if (!endsHalfway) return actionItems(context, stage, actions, window);

  const halfway = Math.ceil((stage.from + stage.until) / 2);
  const untilMs = Math.ceil(halfway * scaleOf(context)) + 1;
  return actionItems(context, { ...stage, until: halfway }, actions, { ...window, untilMs });
}

function mainFaults(context: RunContext, stage: Stage, window: FaultWindow, actionSteps: readonly Fields[]): Fields[] {
  if (hasEpisodes(context.kind)) {
    const groups = episodeFaults(context, stage, window);
    return groups.filter((group) => group.every((item) => isAllowed(item, context, stage))).flat();
  }

  const scale = scaleOf(context);
  const actionTimes = actionSteps.map(({ at }) => (millisecondsOf(at) ?? 0) / scale).filter((at) => at > stage.from);
  return scaleTimes(patternItems(context, stage, scale, actionTimes), scale);
}

/** Late copies of messages replace the main faults. The other extras are added. */
function withExtras(main: Fields[], context: RunContext, data: SwarmData, stage: Stage, window: FaultWindow): Fields[] {
  const scale = scaleOf(context);
  const backlog = scaleTimes(backlogItems(context.protocol, data, stage), scale);
  const powerLoss = scaleTimes(finalPowerLoss(context, stage, (window.restMs ?? 0) / scale), scale);
  const crashes = scaleTimes(missedPersistItems(context, stage), scale);
  const copies = scaleTimes(lateCopyItems(context, data, stage), scale);
  const delays = scaleTimes(scaledDelays(context, stage), scale);

  return [...(copies.length > 0 ? copies : main), ...backlog, ...crashes, ...powerLoss, ...delays];
}

/** Two to four independent faults, whose lengths are in the range that the user asked for. */
function faultsOfLength(
  context: RunContext,
  stage: Stage,
  { fromMs, untilMs }: FaultWindow,
  rangeMs: readonly [number, number],
): Fields[] {
  const { dice } = stage;
  const items = patterns.independentFaults(stage, [2, 4]).filter((item) => isAllowed(item, context, stage));
  return items.map((item) => {
    const lengthMs = Math.min(dice.whole(...rangeMs), Math.floor(untilMs - fromMs));
    const at = time(fromMs + dice.whole(0, Math.floor(untilMs - fromMs - lengthMs)));
    return { ...omit(item, ["amid"]), at, ...("for" in item && { for: time(lengthMs) }) };
  });
}

/**
 * Keeps at most `limit` items. A crash with `amid` waits for a sync or a handler, so it could occur after the window,
 * unless a `heal` ends it. If there is no room for that item, the crashes do not wait.
 */
function limitAndHeal(items: Fields[], limit: number, { untilMs }: FaultWindow): Fields[] {
  if (items.length >= limit) return items.slice(0, limit).map((item) => omit(item, ["amid"]));

  const hasWaitingCrash = items.some((item) => "amid" in item);
  return hasWaitingCrash ? [...items, { at: time(untilMs), heal: "crash" }] : items;
}
