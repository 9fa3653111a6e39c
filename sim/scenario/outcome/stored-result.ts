/** Upgrades the result in an older trace to the fields that this version gives it. */
import { endingIn, factsInDetail } from "../../explain/free-text.ts";
import { metricInfo } from "../../metrics/index.ts";
import { RESULT_REVISION, type ExpectationResult, type RunResult } from "../../result/result.ts";
import type { ProcessExitResult } from "../../result/services.ts";
import { parseDuration, parseNumber, parseRatio, parseSize } from "../values/quantities.ts";
import { withoutPrefixes } from "../versions/prefixed-names.ts";

const PARSERS = new Map<string, (text: string) => number>([
  ["duration", parseDuration],
  ["ratio", parseRatio],
  ["bytes", parseSize],
]);

/** Anything other than a run's result is returned unchanged. */
export function upgradedResult<Stored>(given: Stored): Stored {
  const stored = withEndings(withCurrentNames(given));
  const { revision, expectations, metrics = {} } = Object(stored) as Partial<RunResult>;
  // A result with a `revision` already has typed expectations.
  if (revision !== undefined || !Array.isArray(expectations)) return stored;
  return {
    ...stored,
    revision: RESULT_REVISION,
    expectations: expectations.map((expectation) => upgraded(expectation, metrics)),
  };
}

/** Replaces the prefixed names of older versions, wherever the result has them: in options and in metrics. */
function withCurrentNames<Stored>(stored: Stored): Stored {
  const text = JSON.stringify(stored) ?? "";
  const migrated = withoutPrefixes(text);
  return migrated === text ? stored : JSON.parse(migrated);
}

/** Gives each process exit its `ending`, which an older result has only in the words of its message. */
function withEndings<Stored>(stored: Stored): Stored {
  const { services } = Object(stored) as Partial<RunResult>;
  if (!Array.isArray(services?.exits)) return stored;
  const typed = (exits: readonly ProcessExitResult[]): ProcessExitResult[] =>
    exits.map((exit) => ({ ...exit, ending: exit.ending ?? endingIn(exit.message) }));
  const { exits, failedRestarts } = services;
  const restarts = failedRestarts && { failedRestarts: typed(failedRestarts) };
  return { ...stored, services: { ...services, exits: typed(exits), ...restarts } };
}

/** Recovers an expectation's fields, such as its limit, from the sentence in `detail`. */
function upgraded(expectation: ExpectationResult, metrics: RunResult["metrics"]): ExpectationResult {
  const { name, detail = "" } = expectation;
  const { limit, ...facts } = factsInDetail(name, detail);
  const known = { ...facts, ...expectation };
  if (limit === undefined) return known;
  const { comparison, text, quantity } = limit;
  const unit = metricInfo(name)?.unit ?? (Object.hasOwn(metrics, `${name}Ns`) ? "duration" : "number");
  try {
    const value = Number(quantity) === 0 ? 0 : (PARSERS.get(unit) ?? parseNumber)(quantity);
    return { ...known, limit: { comparison, value, text } };
  } catch {
    return known; // The metric's unit is unknown without its protocol.
  }
}
