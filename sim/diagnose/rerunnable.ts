/** What a diagnosis needs from the job that asks for it. The job loads files, and sets the limits of each run. */
import type { RunOptions } from "../run/options.ts";
import type { RunOutcome } from "../run/run.ts";
import type { Override } from "../scenario/reading/overrides.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { ProtocolSource } from "./failure/find.node.ts";

export interface Rerunnable extends ProtocolSource {
  /** The scenario of the finished run. */
  readonly scenario: Scenario;
  /** Whether its protocol or an invariant is the user's. */
  readonly hasUserCode: boolean;
  /** Runs this scenario or a changed one, with the same modules. */
  simulate(scenario: Scenario, options: RunOptions): Promise<RunOutcome>;
  /** Loads the scenario again with other settings. Undefined if it is not valid with them. */
  withSettings(overrides: readonly Override[]): Promise<Scenario | undefined>;
}
