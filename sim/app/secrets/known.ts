/**
 * The secrets that the running command has come across, and the mask through which its text leaves. A loaded scenario,
 * an opened trace and a run's traffic each add theirs, so no report has to know what is secret.
 */
import type { Scenario } from "../../scenario/scenario.ts";
import { secretValuesOf } from "../../scenario/services/secrets.ts";
import type { Trace } from "../../trace/decode.ts";
import type { TraceSink } from "../../trace/event.ts";
import { SERVICES } from "../../trace/service-names.ts";
import { Secrets } from "./secrets.ts";
import { learnFromTrace, learningSink } from "./trace.ts";

/** Undefined with `--show-secrets`, and outside the command line. */
let known: Secrets | undefined;
/** Only services have secrets. */
let hasServices = false;

/** `names` are paths that the command's reports must show. */
export function beginMasking(showsSecrets: boolean, names: readonly string[]): void {
  known = showsSecrets ? undefined : new Secrets(names);
  hasServices = false;
}

export function noteScenario(scenario: Scenario): void {
  if (known === undefined || scenario.deployment === undefined) return;
  hasServices = true;
  known.addNames([scenario.name, scenario.file, ...scenario.world.nodes]);
  known.addScenario(scenario.source);
  for (const value of secretValuesOf(scenario)) known.add(value);
}

export function noteTrace(trace: Trace): void {
  const { protocol, scenario, nodes, clients } = trace.header;
  if (known === undefined || protocol !== SERVICES) return;
  hasServices = true;
  known.addNames([scenario, ...nodes, ...clients]);
  learnFromTrace(known, trace);
}

/** The sinks that note the credentials in a run's traffic and output. They must come before any sink that prints. */
export const secretSinks = ({ deployment }: Scenario): TraceSink[] =>
  known === undefined || deployment === undefined ? [] : [learningSink(known)];

/** For text that people read. */
export const masked = (text: string): string => (known && hasServices ? known.mask(known.learn(text)) : text);

/** For a program's input. JSON is masked as data, so that it stays valid and keeps its numbers and keys. */
export function maskedOutput(text: string): string {
  if (known === undefined || !hasServices) return text;

  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch {
    const lines = text.split("\n");
    const isJsonLines = lines.length > 1 && lines.every((line) => line === "" || line.startsWith("{"));
    return isJsonLines ? lines.map(maskedOutput).join("\n") : masked(text);
  }

  const indent = text.trimEnd().includes("\n") ? 2 : 0;
  const maskedText = JSON.stringify(known.maskData(data), null, indent);
  return text.endsWith("\n") ? `${maskedText}\n` : maskedText;
}
