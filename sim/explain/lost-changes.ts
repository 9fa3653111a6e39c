/** The durable fields that a crash lost for want of a `persist()`. */
import { formatInstant } from "../text/times.ts";
import { listOf } from "./value.ts";

/** A crash that lost changes to durable fields, because no `persist()` had followed them. */
export interface LostChange {
  readonly node: string;
  readonly timeNs: number;
  readonly fields: readonly string[];
}

/** One sentence, without a full stop. */
export function lostChangeText({ node, timeNs, fields }: LostChange): string {
  const names = listOf(fields.map((field) => `\`${field}\``));
  return `${node} crashed at ${formatInstant(timeNs)} and lost a change to ${names}, because no persist() had followed it`;
}
