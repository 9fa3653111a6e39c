/**
 * What a run's facts can rest on, as its subject declares. A store that runs as real programs has a history like a
 * protocol's, and nothing else. It has the facts that need only that and the faults, and differs in two ways:
 *
 * - Its replicas' states and messages are opaque, so no fact says why an operation waited or where a write went.
 * - It gets no control runs, each of which would cost as much as the run itself. The operations before the first fault
 *   are its figure without faults.
 *
 * The calls of any other test are the user's own code. It has no facts, and its judge gives the account of them.
 */
import type { Scenario } from "../../scenario/scenario.ts";
import type { Run } from "../../run/run.ts";
import { runningOf, type FactBasis } from "../judge.ts";

const basisOf = (scenario: Scenario): FactBasis => runningOf(scenario.protocol).factBasis(scenario);

export const hasOnlyHistory = (scenario: Scenario): boolean => basisOf(scenario) === "history";

export const hasFacts = ({ scenario }: Run): boolean => basisOf(scenario) !== "none";
