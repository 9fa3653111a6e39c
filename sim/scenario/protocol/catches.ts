/** The key `catches`, which names the mutant that a scenario is about. */
import type { AnyProtocol } from "../../protocol.ts";
import type { ScenarioFile } from "../file.ts";
import { didYouMean } from "../reading/diagnostics.ts";
import type { Override } from "../reading/overrides.ts";
import { quote } from "../values/quantities.ts";

/** A warning, because the run does not depend on the key. With another protocol, the mutant is expected to be missing. */
export function unknownCatch(
  { catches }: ScenarioFile,
  { name, mutants = {} }: AnyProtocol,
  overrides: readonly Override[] = [],
): string[] {
  if (catches === undefined || Object.hasOwn(mutants, catches)) return [];
  if (overrides.some(({ path }) => path === "protocol")) return [];
  return [
    `\`catches\` is ignored, because ${name} has no mutant ${quote(catches)}${didYouMean(catches, Object.keys(mutants))}`,
  ];
}
