/** Chooses the handler's call at which `splitbrain debug` stops for a protocol's failure. */
import type { FailureStory } from "./index.ts";

export type KeyCalls = Pick<FailureStory, "rows" | "suspect">;

/** The suspect's event, or else that of the last row. A row counts only if it cites a line of the user's code. */
export function eventToDebug({ rows = [], suspect }: KeyCalls = {}): number | undefined {
  const inUsersCode = rows.filter(({ lines }) => lines.some(({ place }) => place !== undefined));
  const suspected = suspect && inUsersCode.find(({ steps }) => steps.includes(suspect.step));
  return (suspected ?? inUsersCode.at(-1))?.event;
}
