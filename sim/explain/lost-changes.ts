/** The durable fields that a crash lost for want of a `persist()`. */
import { formatInstant } from "../text/times.ts";
import type { FailureStory } from "./steps/index.ts";
import { listOf } from "./value.ts";

/** A crash that lost changes to durable fields, because no `persist()` had followed them. */
export interface LostChange {
  readonly node: string;
  readonly timeNs: number;
  readonly fields: readonly string[];
}

/** One sentence, without a full stop. A protocol may leave a change unsaved on purpose, so it names both fixes. */
export function lostChangeText({ node, timeNs, fields }: LostChange): string {
  const names = listOf(fields.map((field) => `\`${field}\``));
  const loss = `${node} crashed at ${formatInstant(timeNs)} and lost a change to ${names}`;
  return `${loss}: either a persist() is missing, or the protocol mishandles that loss`;
}

/** A story as it is found. Traces and results store it without `neededLosses`. */
export interface TracedStory extends FailureStory {
  /** The crashes whose lost fields the failure depends on, whether or not a `persist()` was missing. */
  readonly neededLosses?: readonly LostChange[] | undefined;
}
