/** Tells a real system's configuration file from a scenario. */
import { protocols } from "../../../protocols/index.ts";
import { systemsOf } from "../../scenario/presets/recognize.ts";
import { inputError, type InputError } from "../../scenario/reading/diagnostics.ts";

/** A Compose file also has `version` and `services`, but its version is no plain integer beside a `test`. */
export const isScenario = (text: string): boolean =>
  (/^\W{0,3}protocol["']?\s*:\s*(?!https?\b)\S/m.test(text) &&
    /^\W{0,3}(version|nodes|faults|workload|options)\b/m.test(text)) ||
  (/^version:\s*[12]\s*$/m.test(text) &&
    /^(services|compose):/m.test(text) &&
    systemsOf(text, protocols).length === 0) ||
  (/^(version:\s*[12]\s*$|services:|compose:)/m.test(text) &&
    /^(test|faults|workload|expect|experiment):/m.test(text)) ||
  /^\s*\{[^]*\bversion\b[^]*\bprotocol\b/.test(text);

/** A scenario with errors may not be recognized, but it still has one of these. */
const SCENARIO_KEY = /^(version|protocol|options|services|faults|workload|expect)\s*:/m;

/** The error for a configuration file that was given in place of a scenario. Undefined for any other text. */
export function configurationFileError(text: string, file: string): InputError | undefined {
  const [system] = SCENARIO_KEY.test(text) || isScenario(text) ? [] : systemsOf(text, protocols);
  if (system === undefined) return undefined;
  return inputError(
    file,
    `this looks like a configuration file of ${system}, not a scenario`,
    "give it to `splitbrain assess`, or name it in a scenario's `options.properties`",
  );
}
