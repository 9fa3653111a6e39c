/** Masks the secrets in a hunt's result, from which its page, its JUnit XML and its other reports are made. */
import { maskedFailureFile, secretsOf } from "./scenario.ts";
import type { Secrets } from "./secrets.ts";
import { learnFromTrace } from "./trace.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { secretValuesOf } from "../../scenario/services/secrets.ts";
import { fingerprintsOf } from "../../trace/fingerprints.ts";
import type { Files } from "../host.ts";
import type { HuntFailure, HuntResult } from "../hunt/result.ts";
import type { CampaignSettings } from "../hunt/settings.ts";

type Settings = Pick<CampaignSettings, "showsSecrets"> & { readonly host: { readonly files: Files } };

/** `journal` is given by the command that wrote it. */
export function withoutSecrets(
  result: HuntResult,
  scenario: Scenario,
  settings: Settings,
  journal?: string,
): HuntResult {
  if (scenario.deployment === undefined) return result;
  const found = [...result.failures, ...(result.advisories ?? [])];
  const secrets = maskFailureFiles(found, scenario, settings.host.files, [result.files.journal]);
  const declared = secretValuesOf(scenario);
  const learned = secrets.values.filter((value) => !declared.includes(value));
  if (journal !== undefined) recordCredentials(journal, learned, settings.host.files);
  return settings.showsSecrets === true ? result : secrets.maskData(result);
}

/** `merge` has no trace to learn them from if it cannot repeat a failure. */
function recordCredentials(path: string, values: readonly string[], files: Files): void {
  const credentials = fingerprintsOf(values);
  const found = credentials.length === 0 ? undefined : files.readJournal(path);
  if (found === undefined) return;

  const journal = files.openJournal(path, found.header, found);
  try {
    journal.write({ credentials });
  } finally {
    journal.close();
  }
}

/** Masks the files of failures again, now that their traces exist. `paths` are other files that a report names. */
export function maskFailureFiles(
  found: readonly HuntFailure[],
  scenario: Scenario,
  files: Files,
  paths: readonly string[] = [],
): Secrets {
  const failures = found.flatMap((failure) => [failure, ...(failure.variants ?? [])]);
  const scenarios = failures.flatMap((failure) => [failure.scenario, failure.originalScenario ?? ""]).filter(Boolean);
  const traces = failures.map(({ trace }) => trace).filter(Boolean);
  const secrets = secretsOf(scenario, [...scenarios, ...traces, ...paths]);

  // A message may quote a credential that only a header in the trace shows to be one.
  for (const path of traces) {
    const { trace, close } = files.openTrace(path);
    try {
      learnFromTrace(secrets, trace);
    } finally {
      close();
    }
  }
  for (const path of scenarios) {
    const text = files.read(path) ?? "";
    const masked = maskedFailureFile(text, scenario, secrets);
    if (masked !== text) files.write(path, masked, "the scenario");
  }
  return secrets;
}
