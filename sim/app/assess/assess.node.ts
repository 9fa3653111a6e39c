/**
 * `splitbrain assess` on Node.js: loads the user's input, plans the assessment, runs its sweeps, and writes the
 * results.
 *
 * An assessment is a table with one row for each failure mode. `assessOn` computes it, and this file supplies the
 * workers and the files. Each sweep records its runs in a journal, from which `--resume` continues.
 */
import { existsSync, renameSync } from "node:fs";
import { dirname, join, sep } from "node:path";
import { ExecutorError } from "../../campaign/jobs/executor.ts";
import type { Outcome } from "../../campaign/jobs/job.ts";
import { JournalError } from "../../campaign/journal/journal.ts";
import { UsageError } from "../../input/usage-error.ts";
import { slugOf } from "../../text/slug.ts";
import type { Caller } from "../caller.ts";
import { prepareFolder, writeWhole } from "../files/output.node.ts";
import { savedText } from "../files/scenario-file.node.ts";
import type { CampaignSettings } from "../hunt/settings.ts";
import { loadSource, type LoadOptions } from "../load/load-scenario.node.ts";
import { located, plannedModules, slugFor, type LoadedScenario } from "../load/loaded.ts";
import { expectShortRuns } from "../run/engine.node.ts";
import { runSweep } from "../sweep/campaign.node.ts";
import { assessOn, type Assessor } from "./assess.ts";
import { planFor, USUAL_SEEDS } from "./plan.ts";
import type { Assessment } from "./result.ts";
import { findSubject, storageOfScenario } from "./source.node.ts";
import { readJournalFile } from "../../campaign/workers/journal-file.ts";
import { journalPath, withResumedSlug } from "../sweep/resume.node.ts";
import { VERSION } from "../../version.ts";
import { freeName } from "../files/ownership.ts";

export interface AssessTarget extends LoadOptions, Omit<Assessor, "sweep"> {
  readonly names: readonly string[];
  readonly protocol: string | undefined;
  readonly runs: number | undefined;
}

export interface Assessed {
  readonly assessment: Assessment & Required<Pick<Assessment, "files">>;
  readonly loaded: LoadedScenario;
}

/**
 * Writes each row's scenario into the folder `base` (`usual`, if that is free), the cluster's scenario to `base.yaml`,
 * and the result to `base.json`. Returns the assessment with those paths. The caller renders `base.html`.
 */
function writeResults(assessment: Assessment, loaded: LoadedScenario, usual: string): Assessed["assessment"] {
  const rowEndings = assessment.rows.map(({ name }) => `${sep}${name}.yaml`);
  const base = freeName(usual, [".yaml", ".json", ".html", ".replay.html", ...rowEndings]);
  prepareFolder(base, "masked");
  const rows = assessment.rows.map((row) => {
    const file = join(base, `${row.name}.yaml`);
    writeWhole(
      file,
      savedText({ ...loaded.scenario, source: row.scenario, file }, loaded.folder, base),
      "a row's scenario",
    );
    return { ...row, file };
  });
  const cluster = assessment.clusterScenario === undefined ? undefined : `${base}.yaml`;
  if (cluster) {
    writeWhole(
      cluster,
      savedText(
        { ...loaded.scenario, source: assessment.clusterScenario!, file: cluster },
        loaded.folder,
        dirname(base),
      ),
      "the cluster's scenario",
    );
  }
  const files = { page: `${base}.html`, result: `${base}.json`, scenarios: base, ...(cluster && { cluster }) };
  const withFiles = { ...assessment, rows, files };
  writeWhole(withFiles.files.result, `${JSON.stringify(withFiles, null, 2)}\n`, "the result");
  return withFiles;
}

/**
 * Renames a journal of another release, and returns whether it did. Each release plans its own rows, so the runs of
 * another cannot always fill the table.
 */
function setAsideIfOlder(path: string, caller: Caller): boolean {
  const { program = VERSION } = readJournalFile(path)?.header ?? {};
  // `x.sweep.jsonl` becomes `x.RELEASE.sweep.jsonl`.
  const olderPath = path.replace(/\.sweep\.jsonl$/, `.${slugOf(program)}$&`);
  if (program === VERSION || existsSync(olderPath)) return false;
  renameSync(path, olderPath);
  caller.note(
    `the runs of ${program} differ from today's, so they are repeated; \`merge\` reads the old ones in ${olderPath}`,
  );
  return true;
}

/** Throws before anything is written if the input is wrong. */
export async function assess(target: AssessTarget, settings: CampaignSettings, caller: Caller): Promise<Assessed> {
  expectShortRuns();
  const source = await findSubject(target.names, target.protocol, target.overrides);
  // Services are refused, so their images are not needed.
  const loaded = await loadSource(source, { ...target, images: undefined });
  const { scenario, registry } = loaded;
  const { budget, mostEvents, folder } = settings;
  const slug = slugFor(loaded);
  const common = { file: source.file, runs: target.runs ?? USUAL_SEEDS, budget, mostEvents, ...plannedModules(loaded) };
  // Returns a function that cleans up if the assessment fails.
  const removeFolder = prepareFolder(folder);
  try {
    const planned = planFor(scenario, registry, common, source.derivation?.layout);
    const sweep: Assessor["sweep"] = async (matrix, stage) => {
      const outcomes = new Map<number, Outcome>();
      const named = withResumedSlug({ plan: planned.plan, sweep: matrix, slug: `${slug}-${stage}` }, settings);
      const begin = (resume: boolean) =>
        runSweep(named, { ...settings, resume }, caller, (outcome) => outcomes.set(outcome.index, outcome));
      await begin(settings.resume).catch((error: unknown) => {
        const path = journalPath(named, folder);
        const isRefused = settings.resume && error instanceof JournalError && outcomes.size === 0;
        if (isRefused && setAsideIfOlder(path, caller)) return begin(false);
        throw error;
      });
      return outcomes;
    };
    const storage = source.derivation ? undefined : storageOfScenario(source, target.overrides, scenario.protocol);
    const assessment = await assessOn(planned, { ...target, sweep }, source.derivation, storage);
    return { assessment: writeResults(assessment, loaded, join(folder, `${slug}.assess`)), loaded };
  } catch (error) {
    removeFolder();
    if (error instanceof JournalError || error instanceof ExecutorError) {
      throw new UsageError(error.message, error.hint);
    }
    throw located(error, loaded) ?? error;
  }
}
