/** The story of a session: the user's actions, and what the clusters did in between. */
import { addTo } from "../../../sim/check/lists.ts";
import { formatDuration } from "../../../sim/explain/units.ts";
import { DELAY_NS, SKEW_NS, type Action, type Step, type TimedAction } from "../wire.ts";
import { verbText } from "../words.ts";
import type { Side } from "./side.ts";

const MOST_ACTIONS = 60;
/** For each side, between two actions. A rotating leader would otherwise bury them. */
const MOST_EVENTS = 3;

export function stepsOf(actions: readonly TimedAction[], sides: readonly Side[]): Step[] {
  const own = actions.slice(-MOST_ACTIONS).map((action): Step => {
    const { at } = action;
    const named = "side" in action ? [sides[action.side]!] : sides;
    const nameOf = (slot: number) => named.map(({ cluster }) => cluster.nodeAt(slot)).find(Boolean) ?? "no node";
    const outcomes = action.type === "call" && sides.map((side) => side.outcomeOf(side.cluster.calls.get(at)));
    const side = "side" in action && { side: action.side };
    const note = named.every(({ cluster }) => cluster.ineffective.has(at)) ? " (no effect)" : "";
    return { at, kind: "action", text: actionText(action, nameOf) + note, ...side, ...(outcomes && { outcomes }) };
  });
  const starts = [...(actions.length > MOST_ACTIONS ? [] : [0]), ...own.map(({ at }) => at)];
  const others = sides.flatMap((one, side) => {
    const steps = one.steps();
    const between = (from: number, until = Infinity) =>
      steps.filter(({ kind, at }) => kind === "event" && at >= from && at < until).slice(-MOST_EVENTS);
    const events = starts.flatMap((from, index) => between(from, starts[index + 1]));
    return [...events, ...steps.filter(({ kind }) => kind === "violation")].map((step) => ({ ...step, side }));
  });
  return [...own, ...merged(others, sides.length)].toSorted((a, b) => a.at - b.at);
}

/** An event that every side has at the same time is listed once, without a side. */
function merged(steps: readonly Step[], sides: number): Step[] {
  const equals = new Map<string, Step[]>();
  for (const step of steps) addTo(equals, `${step.at} ${step.text}`, step);
  return [...equals.values()].flatMap((all) => {
    const { side: _, ...shared } = all[0]!;
    return new Set(all.map(({ side }) => side)).size === sides ? [shared] : all;
  });
}

function actionText(action: Action, nameOf: (slot: number) => string): string {
  switch (action.type) {
    case "call":
      return `${verbText(action.f)} ${action.key} at ${nameOf(action.slot)}`;
    case "partition": {
      const members = (group: number) => action.groups.flatMap((one, slot) => (one === group ? [nameOf(slot)] : []));
      const groups = [...new Set(action.groups)].map((group) => members(group).join(", "));
      return groups.length < 2 ? "Heal the network" : `Partition: ${groups.join(" | ")}`;
    }
    case "drop":
      return `Drop ${action.message} from ${action.from} to ${action.to}`;
    case "delay":
      return `Delay ${action.message} from ${action.from} to ${action.to} by ${formatDuration(DELAY_NS)}`;
    case "fire":
      return `Fire the ${action.timer} timer of ${nameOf(action.slot)}`;
    case "skew":
      return `Move the clock of ${nameOf(action.slot)} ahead by ${formatDuration(SKEW_NS)}`;
    case "wipe":
      return `Restart ${nameOf(action.slot)} with an empty disk`;
    default:
      return `${verbText(action.type)} ${nameOf(action.slot)}`;
  }
}
