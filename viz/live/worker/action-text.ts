/** The line of the story for each action. */
import { formatDuration } from "../../../sim/text/units.ts";
import { formatValue } from "../../../sim/explain/value.ts";
import { DELAY_NS, SKEW_NS, type Action, type CallAction } from "../wire.ts";
import { verbText } from "../words.ts";

/** A bank's read ignores its key. */
export const keyText = (f: string, key: string, model: unknown): string =>
  model === "bank" && f === "read" ? "all accounts" : key;

export function callText({ f, key, value, index }: Pick<CallAction, "f" | "key" | "value" | "index">): string {
  const { from, to, amount } = Object(value);
  if (f === "transfer" && amount !== undefined) return `Transfer ${amount} from ${from} to ${to}`;
  const given = [value !== undefined && formatValue(value, 40), index !== undefined && `position ${index}`].filter(
    Boolean,
  );
  return [verbText(f), key, given.length > 0 && `(${given.join(", ")})`].filter(Boolean).join(" ");
}

export function actionText(action: Action, nameOf: (slot: number) => string): string {
  switch (action.type) {
    case "call":
      return `${callText(action)} ${action.client === undefined ? `at ${nameOf(action.slot)}` : `by ${action.client}`}`;
    case "cut":
      return `Cut the link between ${nameOf(action.slot)} and ${nameOf(action.peer)}`;
    case "reconnect":
      return `Restore the link between ${nameOf(action.slot)} and ${nameOf(action.peer)}`;
    case "client":
      return `${verbText(action.fault)} ${action.client}`;
    case "heal":
      return "End all faults";
    case "twin":
      return `Start a twin of ${nameOf(action.slot)}, with the same identity and an empty disk`;
    case "partition": {
      const members = (group: number) =>
        action.groups.flatMap((slotGroup, slot) => (slotGroup === group ? [nameOf(slot)] : []));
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
