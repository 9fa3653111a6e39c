/** What `verify` and `assertProperty` return or throw. */
import { withoutControls } from "../text/controls.ts";

export interface Verified {
  readonly runs: number;
  /** Also printed, such as a process that crashed or a promise that never settled. */
  readonly warnings: readonly string[];
}

/** A scenario failed, or its verdict is unknown. Its stack is that of the failed assertion, if there is one. */
export class ScenarioError extends Error {
  override readonly name = "ScenarioError";

  constructor(message?: string, options?: ErrorOptions) {
    super(message && withoutControls(message), options);
  }
}
