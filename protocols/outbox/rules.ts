/** The rules that mutants replace. */
import type { Options } from "./options.ts";
import type { Event, State } from "./state.ts";

export const rules = {
  /** Whether the service publishes an event itself, and not through the outbox. Called for each write. */
  isDualWrite: ({ publish }: Options): boolean => publish === "both",
  /** The events that a relay's query returns. A cursor skips a transaction that commits after one with a higher id. */
  pending({ outbox, cursor }: State, { relay }: Options): readonly Event[] {
    const events = [...outbox.values()];
    return relay === "commit"
      ? events
      : events.filter(({ number }) => number > cursor).sort((a, b) => a.number - b.number);
  },
  /** What a relay must claim to publish an event. Claiming the key keeps another relay from overtaking it. */
  lockOf: ({ key, number }: Event, { locking }: Options): string => (locking === "keys" ? key : String(number)),
  /** Whether the consumer skips an event that it has seen. Called for each delivery. */
  isDuplicate: (times: number | undefined, { inbox }: Options): boolean => inbox && times !== undefined,
};

export type Rules = typeof rules;
