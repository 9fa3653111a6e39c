/** The secrets of a scenario, for the files and reports that its runs lead to. */
import type { Scenario } from "../../scenario/scenario.ts";
import { rewriteDescription, secretValuesOf } from "../../scenario/services/secrets.ts";
import { Secrets } from "./secrets.ts";

/** `paths` are those that a report names. */
export const secretsOf = (scenario: Scenario, paths: readonly string[] = []): Secrets =>
  new Secrets([scenario.name, scenario.file, ...scenario.world.nodes, ...paths], secretValuesOf(scenario)).addScenario(
    scenario.source,
  );

/** A failure file's description quotes the failed assertion. A run reads all the rest, so that stays. */
export function maskedFailureFile(text: string, scenario: Scenario, secrets?: Secrets): string {
  if (scenario.deployment === undefined) return text;
  return rewriteDescription(text, (description) => (secrets ?? secretsOf(scenario)).maskData(description));
}
