/**
 * The library's `assess`. It injects each kind of fault into a system, and returns a table with one row for each:
 * what was lost, and how long the outage lasted. Like the command, it turns its subject into a scenario and plans
 * the runs. Unlike the command, it runs them in the caller's thread, and writes no files.
 */
import { protocols } from "../protocols/index.ts";
import { assessOn, type Assessor } from "./app/assess/assess.ts";
import { planFor, USUAL_SEEDS } from "./app/assess/plan.ts";
import type { Assessment } from "./app/assess/result.ts";
import { generatedScenario, storageNamedIn, systemOf, type Derivation } from "./app/assess/subject.ts";
import { requireKnownOptions, type OptionNames } from "./app/known-options.ts";
import { prepared } from "./app/load/exported.ts";
import { loadText, registryWith } from "./app/load/loaded.ts";
import { sweepOn } from "./app/sweep/sweep.ts";
import { serialExecutor } from "./campaign/jobs/executor.ts";
import type { Outcome } from "./campaign/jobs/job.ts";
import { filterEntries } from "./data/records.ts";
import type { AnyProtocol } from "./protocol.ts";
import { bundledScenarios } from "./scenario/bundled.ts";
import { textOfObject, type ScenarioObject } from "./scenario/object.ts";
import { overridesOf, type Override, type Settings } from "./scenario/reading/overrides.ts";
import { lookUpProtocol } from "./scenario/protocol/protocol-names.ts";
import { didYouMean } from "./scenario/reading/diagnostics.ts";
import { NEWEST_VERSION } from "./scenario/versions/defaults.ts";

type Files = { readonly [name: string]: string };

/** The text of each configuration file, by its name. Without `protocol`, their system is recognized. */
interface AssessedFiles {
  readonly files: Files;
  readonly protocol?: string | undefined;
}

/** A protocol or its name, a scenario as an object, as YAML or by its bundled name, or configuration files. */
export type AssessSubject = string | AnyProtocol | ScenarioObject | AssessedFiles;

const isProtocol = (subject: AssessSubject): subject is AnyProtocol => typeof subject === "object" && "boot" in subject;
const isFiles = (subject: AssessSubject): subject is AssessedFiles => typeof subject === "object" && "files" in subject;

export interface AssessOptions {
  /** The number of seeds and fault times for each row. Default: 3. */
  readonly runs?: number;
  /** The first seed. */
  readonly seed?: number;
  /** The rows that decide the verdict: their names, `all`, or by default `node`. */
  readonly guard?: readonly string[];
  /** Limits and checks, as in a scenario: `{ "writes.lost": "== 0" }`. */
  readonly expect?: { readonly [name: string]: string | boolean };
  /** False returns only the table. */
  readonly remedies?: boolean;
  /** Overrides settings by their path: `{ nodes: "5" }`. */
  readonly set?: Settings;
  /** The text of each file that a scenario names. */
  readonly files?: Files;
}

const ASSESS_OPTIONS: OptionNames<AssessOptions> = {
  runs: true,
  seed: true,
  guard: true,
  expect: true,
  remedies: true,
  set: true,
  files: true,
};

/** The limit of events for each run. */
const MOST_EVENTS = 20_000_000;

/**
 * The subject as a scenario's text. A string is tried as a protocol's name, a bundled scenario's name, and YAML. In
 * the result, `named` has the user's protocols that the text refers to. `derivation` says how the scenario was
 * generated, if it came from configuration files or a protocol's name.
 */
function textOf(
  subject: AssessSubject,
  overrides: readonly Override[],
  otherFiles: Files,
): ReturnType<typeof textOfObject> & { readonly derivation?: Derivation; readonly texts?: Files } {
  const generated = (protocol: string, texts: Files) => ({
    ...generatedScenario(protocol, { texts, read: (name) => otherFiles[name] }, overrides),
    named: {},
  });

  if (typeof subject !== "string") {
    if (isProtocol(subject)) {
      return textOfObject({ version: NEWEST_VERSION as 2, name: subject.name, protocol: subject });
    }
    if (!isFiles(subject)) return textOfObject(subject);
    const protocol = subject.protocol ?? systemOf({ texts: subject.files }, "`protocol`");
    return generated(protocol, subject.files);
  }

  const { found, suggestion } = lookUpProtocol(subject, protocols);
  if (found !== undefined) return generated(found, {});
  if (Object.hasOwn(bundledScenarios, subject)) return { text: bundledScenarios[subject]!, named: {} };
  // YAML has a colon. Anything else is taken for a misspelt name.
  if (subject.includes(":")) return { text: subject, named: {} };

  const nearest = didYouMean(subject, Object.keys(bundledScenarios)) || (suggestion ?? "");
  throw new RangeError(
    `there is no protocol or bundled scenario '${subject}'${nearest}; ` +
      'for a configuration file, pass its text: { files: { "patroni.yml": text } }',
  );
}

/**
 * Lists a system's failure modes, and measures each remedy that its protocol declares. The result is that of
 * `splitbrain assess --json`. Rejects with an {@link InputError} if the scenario or a file is wrong.
 */
export async function assess(subject: AssessSubject, options: AssessOptions = {}): Promise<Assessment> {
  requireKnownOptions("assess", options, ASSESS_OPTIONS);
  const { runs = USUAL_SEEDS, seed, guard, remedies = true } = options;
  if (!Number.isInteger(runs) || runs < 1) throw new RangeError(`\`runs\` must be a positive integer, not ${runs}`);

  const overrides = [
    ...overridesOf(options.set),
    ...Object.entries(options.expect ?? {}).map(([name, value]) => ({ path: `expect.${name}`, value: String(value) })),
  ];
  const {
    text,
    named: namedProtocols,
    model,
    derivation,
    texts: subjectFiles,
  } = textOf(subject, overrides, options.files ?? {});
  const subjectObject = typeof subject === "string" || isProtocol(subject) ? {} : subject;
  const texts = { ...options.files, ...subjectFiles };

  const userProtocols = Object.fromEntries(
    Object.entries<AnyProtocol>(namedProtocols).map(([name, protocol]) => [name, prepared(protocol)]),
  );
  const registry = registryWith(userProtocols, model, (subjectObject as Partial<ScenarioObject>).invariants);
  const source = { text, file: "scenario", protocols: registry, files: (name: string) => texts[name] };
  const settings = { file: "scenario", runs, mostEvents: MOST_EVENTS };
  const planned = planFor(loadText(source, { overrides, seed }), registry, settings, derivation?.layout);

  const sweep: Assessor["sweep"] = async (plan) => {
    const outcomes = new Map<number, Outcome>();
    const executor = serialExecutor(planned.plan, { protocols: registry, isTest: true });
    await sweepOn(executor, plan, {
      isOver: () => false,
      onOutcome: (outcome) => {
        outcomes.set(outcome.index, outcome);
      },
    });
    return outcomes;
  };

  const filesNamed = (names: readonly string[]) => ({
    texts: filterEntries(texts, (name) => names.includes(name)),
    read: source.files,
  });
  // A generated scenario has its storage in `derivation`. Any other may name files that show which volumes are
  // used.
  const storage = derivation ? undefined : storageNamedIn(text, overrides, planned.scenario.protocol, filesNamed);
  return assessOn(planned, { guard, triesRemedies: remedies, sweep }, derivation, storage);
}
