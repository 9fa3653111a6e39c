/** Runs the workflow's code over a history, and checks that it issues the commands that the history has. */
import { isCommand, type Command, type Event } from "../history.ts";
import type { Rules } from "../rules.ts";
import { WorkflowCode, type Program } from "./code.ts";

export type Replayed = { readonly commands: readonly Command[] } | { readonly mismatch: string };

function describe(event: Event | undefined): string {
  if (event === undefined) return "nothing";
  return event.step === undefined ? event.type : `${event.type} ${event.step}`;
}

/** As in Temporal's SDKs, order, ids and activity types are compared, but not durations or arguments. */
function mismatchOf(issued: readonly Command[], recorded: readonly Event[]): string | undefined {
  for (let at = 0; at < Math.max(issued.length, recorded.length); at += 1) {
    const command = issued[at];
    const event = recorded[at];
    if (command?.type !== event?.type || command?.id !== event?.id || command?.step !== event?.step) {
      return `the history has ${describe(event)}, but the code issued ${describe(command)}`;
    }
  }
  return undefined;
}

/** The history ends with the start of the live workflow task. Tasks that failed or timed out are passed over. */
export function replay(history: readonly Event[], program: Program, rules: Rules): Replayed {
  const code = new WorkflowCode(program, history[0]?.carry);
  let unseen: Event[] = [];
  for (const [at, event] of history.entries()) {
    if (!isCommand(event) && !event.type.startsWith("WorkflowTask")) unseen.push(event);
    if (event.type !== "WorkflowTaskCompleted") continue;

    let end = at + 1;
    while (end < history.length && isCommand(history[end]!)) end += 1;
    const recorded = history.slice(at + 1, end);
    const mismatch = mismatchOf(code.run(rules.replayOrder(unseen), recorded), recorded);
    if (mismatch !== undefined) return { mismatch };
    unseen = [];
  }
  return { commands: code.run(unseen, undefined) };
}
