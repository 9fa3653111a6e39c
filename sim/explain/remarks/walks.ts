/** The wording of a hunt's remarks about walks. */

export const skippedWalksText = (): string =>
  "walks were skipped, because `swarm.plan` excluded late messages or early faults, " +
  "or `swarm.workload` has a setting that they lack";

export const unconfirmedViolationText = (name: string): string =>
  `a walk violated “${name}”, but the simulator did not reproduce that under the protocol's guarantees`;

/** A violation that only a schedule reproduces. `scenario` is that schedule's text, until it is written to `file`. */
export interface UntimedViolation {
  readonly message: string;
  readonly scenario?: string;
  readonly file?: string;
}

export const untimedViolationText = (name: string, { message, file }: UntimedViolation): string =>
  `a walk violated “${name}” with timers that fire early or late: ${message.replace(/\.$/, "")}` +
  `${file === undefined ? "" : ` (${file})`}. ` +
  "If safety must not depend on timing, declare `swarm: { asynchronous: true }` to make this a failure";
