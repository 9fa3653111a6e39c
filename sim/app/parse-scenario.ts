/** The library's `parseScenario`, which checks its context, because a caller in JavaScript has no types. */
import { parseScenario as parse, type ParseContext } from "../scenario/parse.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { requireKnownOptions, type OptionNames } from "./known-options.ts";

const CONTEXT_KEYS: OptionNames<ParseContext> = {
  file: true,
  protocols: true,
  protocolNames: true,
  bundled: true,
  overrides: true,
  isOneRun: true,
  isReal: true,
  seed: true,
  mutant: true,
  files: true,
  writtenBy: true,
  datagrams: true,
};

/** Throws one InputError that lists all input errors. */
export function parseScenario(text: string, given: ParseContext): Scenario {
  requireKnownOptions("parseScenario", given, CONTEXT_KEYS);
  return parse(text, given);
}
