/** Faults that wait for a message: `when: sent(Accept)` and `when: received(Accept)`. */
import type { FaultConfig } from "../config.ts";

export const MESSAGE_TRIGGER = /^(sent|received)\((.+)\)$/;

/** The `when` of the faults that wait, by message type. */
export type MessageTriggers = { readonly [Step in "sent" | "received"]: ReadonlyMap<string, string> };

/** Undefined if no fault waits for a message, as in most runs. */
export function messageTriggersOf(faults: readonly FaultConfig[]): MessageTriggers | undefined {
  const triggers = { sent: new Map<string, string>(), received: new Map<string, string>() };
  for (const { start } of faults) {
    const match = start.type === "when" ? MESSAGE_TRIGGER.exec(start.event) : null;
    if (match !== null) triggers[match[1] as keyof MessageTriggers].set(match[2] as string, match[0]);
  }
  return triggers.sent.size + triggers.received.size > 0 ? triggers : undefined;
}
