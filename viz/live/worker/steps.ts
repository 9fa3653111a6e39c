/**
 * The story of a session: the user's actions, and what the clusters did in between, in order of time. Long sequences
 * of plain events are abridged, but violations and harm (such as a lost write) are always listed. A side is one of the
 * compared clusters.
 */
import type { Step, TimedAction } from "../wire.ts";
import { actionText, keyText } from "./action-text.ts";
import { playedSteps } from "./played.ts";
import type { Side } from "./side.ts";
import { addTo } from "../../../sim/data/maps.ts";

const MOST_ACTIONS = 60;
/** The limit for each side between two actions. A rotating leader would otherwise bury the actions. */
const MOST_EVENTS = 10;

/** The lines of the story, from the actions applied so far. A line that concerns one cluster has its `side`. */
export function stepsOf(actions: readonly TimedAction[], sides: readonly Side[]): Step[] {
  const actionSteps = actions.slice(-MOST_ACTIONS).map((action): Step => {
    const { at } = action;
    const affectedSides = "side" in action ? [sides[action.side]!] : sides;
    // A slot is a node's position, which is the same in every side.
    const nameOf = (slot: number) =>
      affectedSides.map(({ cluster }) => cluster.nodeAt(slot)).find(Boolean) ?? "no node";
    const outcomes = action.type === "call" && sides.map((side) => side.outcomeOf(side.cluster.calls.get(at)));
    const side = "side" in action && { side: action.side };
    const note = affectedSides.every(({ cluster }) => cluster.ineffective.has(at)) ? " (no effect)" : "";
    return {
      at,
      kind: "action",
      text: actionText(withClient(withKeyText(action, sides), sides), nameOf) + note,
      ...side,
      ...(outcomes && { outcomes }),
    };
  });

  // `playedSteps` are those that a scenario took before the user took over.
  const actionsTaken = [...actionSteps, ...playedSteps(sides)].toSorted((a, b) => a.at - b.at);
  // Each action starts a period, whose events are abridged separately. Events before the first listed action are shown
  // only if no earlier action was left out.
  const periodStarts = [...(actions.length > MOST_ACTIONS ? [] : [0]), ...actionsTaken.map(({ at }) => at)];
  const clusterSteps = sides.flatMap((clusterSide, side) => {
    const steps = clusterSide.steps();
    const between = (from: number, until = Infinity) =>
      abridged(steps.filter(({ kind, at }) => kind === "event" && at >= from && at < until));
    const events = periodStarts.flatMap((from, index) => between(from, periodStarts[index + 1]));
    const findings = steps.filter(({ kind }) => kind !== "event");
    return [...events, ...findings].map((step) => ({ ...step, side }));
  });

  return [...actionsTaken, ...merged(clusterSteps, sides.length)].toSorted((a, b) => a.at - b.at);
}

/** Replaces a call's key with what it means on each side, such as `k1 or all accounts`. */
function withKeyText(action: TimedAction, sides: readonly Side[]): TimedAction {
  if (action.type !== "call") return action;
  const texts = sides.map(({ cluster }) => keyText(action.f, action.key, cluster.prepared.scenario.model));
  return { ...action, key: [...new Set(texts)].join(" or ") };
}

/**
 * Names the client of a call if the protocol has client programs. Such a client chooses its own nodes, so the story
 * must not say that the operation ran at the node that was clicked.
 */
function withClient(action: TimedAction, sides: readonly Side[]): TimedAction {
  if (action.type !== "call" || !sides.every(({ cluster }) => cluster.world.topology.hasPrograms)) return action;
  const { calls, world } = sides[0]!.cluster;
  const node = calls.get(action.at)?.invocation.node;
  return node === undefined ? action : { ...action, client: world.nameOf(node) };
}

/** The first events show the reaction to an action, and the last ones the present. */
function abridged(events: readonly Step[]): readonly Step[] {
  if (events.length <= MOST_EVENTS + 1) return events;
  const half = MOST_EVENTS / 2;
  const gap = { ...events[half]!, text: "… more events, which the replay shows (see Share)" };
  return [...events.slice(0, half), gap, ...events.slice(-half)];
}

/** An event that every side has at the same time is listed once, without a side. */
function merged(steps: readonly Step[], sides: number): Step[] {
  const byTimeAndText = new Map<string, Step[]>();
  for (const step of steps) addTo(byTimeAndText, `${step.at} ${step.text}`, step);
  return [...byTimeAndText.values()].flatMap((group) => {
    const { side: _, ...shared } = group[0]!;
    return new Set(group.map(({ side }) => side)).size === sides ? [shared] : group;
  });
}
