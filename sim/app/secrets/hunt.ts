/** Masks the secrets in a hunt's result, from which its page, its JUnit XML and its other reports are made. */
import { maskedFailureFile, secretsOf } from "./scenario.ts";
import type { Secrets } from "./secrets.ts";
import { learnFromTrace } from "./trace.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Files } from "../host.ts";
import type { HuntFailure, HuntResult } from "../hunt/result.ts";
import type { CampaignSettings } from "../hunt/settings.ts";

type Settings = Pick<CampaignSettings, "showsSecrets"> & { readonly host: { readonly files: Files } };

export function withoutSecrets(result: HuntResult, scenario: Scenario, settings: Settings): HuntResult {
  if (scenario.deployment === undefined) return result;
  const found = [...result.failures, ...(result.advisories ?? [])];
  const secrets = maskFailureFiles(found, scenario, settings.host.files, [result.files.journal]);
  return settings.showsSecrets === true ? result : secrets.maskData(result);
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
