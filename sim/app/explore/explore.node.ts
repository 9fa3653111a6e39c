/** `explore`: the search within its limits, and then the files of its counterexample. */
import { basename, join } from "node:path";
import { asOverrides } from "../../campaign/audit/audit.ts";
import { Exploration, type ExploreSettings } from "../../explore/exploration.ts";
import { ExploreError } from "../../explore/refusal.ts";
import { tcpCaveats } from "../../explore/tcp.ts";
import { confirmed, type ExploreResult } from "../../explore/result.ts";
import type { Mutant } from "../../protocol.ts";
import { loadWithEnoughNodes, namesProtocol, protocolSource } from "../hunt/swarm.node.ts";
import { loadSource, type LoadOptions } from "../load/load-scenario.node.ts";
import { findScenario } from "../load/namesake.node.ts";
import { prepareFolder, RunFiles, writeWhole } from "../files/output.node.ts";
import { searchWithin, type Limits } from "./search.node.ts";
import { savedText } from "../files/scenario-file.node.ts";
import { located, type LoadedScenario } from "../load/loaded.ts";
import { runAlone } from "../run/run.ts";
import { slugOf } from "../../text/slug.ts";
import { UsageError } from "../../input/usage-error.ts";
import type { Caller } from "../caller.ts";
import { finderFor } from "../../diagnose/failure/find.node.ts";
import type { FailureStory } from "../../explain/steps/index.ts";
import { freeName, withdraw } from "../files/ownership.ts";

export interface ExploreReport extends ExploreResult {
  readonly wallTimeMs: number;
  readonly interrupted?: true;
  /** The explanation of the counterexample. */
  readonly story?: FailureStory | undefined;
  readonly files: { readonly scenario?: string; readonly trace?: string; readonly history?: string };
}

export async function explore(
  loaded: LoadedScenario,
  settings: ExploreSettings & Limits & { readonly folder: string },
  caller: Caller,
): Promise<ExploreReport> {
  const removeFolder = prepareFolder(settings.folder);
  try {
    const exploration = new Exploration(loaded.scenario, settings, loaded.renew);
    const ended = await searchWithin(exploration, settings, caller);
    const result = await withFiles(exploration.result(), loaded, settings.folder);
    const ofTcp = tcpCaveats(loaded.scenario, result.counterexample !== undefined);
    const warnings = [...(result.warnings ?? []), ...ofTcp, ...(loaded.scenario.warnings ?? [])];
    return { ...result, ...ended, ...(warnings.length > 0 && { warnings }) };
  } catch (error) {
    if (error instanceof ExploreError) throw new UsageError(error.message, error.hint);
    throw located(error, loaded) ?? error;
  } finally {
    removeFolder();
  }
}

/** `name`: of a scenario or a protocol. */
export async function loadExplored(name: string, options: LoadOptions): Promise<LoadedScenario> {
  if (!namesProtocol(name)) return loadSource(await findScenario(name), options);
  const loaded = await loadWithEnoughNodes(protocolSource(name), options, true);
  // Without a scenario, a mutant gets the options and operations without which it changes nothing.
  const { protocol, mutant } = loaded.scenario;
  const { needs = {}, asks = [] } = (protocol.mutants?.[mutant ?? ""] ?? {}) as Partial<Mutant>;
  const needed = asOverrides({ needs, asks }, loaded.scenario);
  if (needed.length === 0) return loaded;
  return loadWithEnoughNodes(protocolSource(name), { ...options, overrides: [...needed, ...options.overrides] }, true);
}

/** Writes the counterexample, and runs that file as `splitbrain run` would. */
async function withFiles(
  result: ExploreResult,
  { scenario: explored, slug, folder: from }: LoadedScenario,
  folder: string,
): Promise<ExploreResult & Pick<ExploreReport, "files" | "story">> {
  const { counterexample } = result;
  if (counterexample === undefined) return { ...result, files: {} };
  const usual = `${slugOf([slug ?? explored.name, explored.mutant ?? ""].join(" "))}.${result.stuck === undefined ? "counterexample" : "stuck"}`;
  const name = basename(freeName(join(folder, usual), [".yaml", ".trace", ".history.jsonl"]));
  const path = join(folder, `${name}.yaml`);
  const scenario = savedText({ ...explored, source: counterexample.scenario, file: path }, from, folder);
  const text = `# Found by \`splitbrain explore\`. Run this file with \`splitbrain run\` to reproduce the failure.\n${scenario}`;
  writeWhole(path, text, "the counterexample");
  const loaded = await loadSource(
    { text, file: path, folder, slug: name },
    { seed: undefined, mutant: undefined, overrides: [] },
  );
  const files = new RunFiles(folder, name);
  try {
    const outcome = runAlone(loaded.scenario, { purpose: "report", write: files.write, story: finderFor(loaded) });
    files.finish(outcome.events);
    const checked = confirmed(result, { ...counterexample, scenario: text }, outcome.result);
    if (checked.counterexample === undefined) {
      for (const file of [path, files.trace, files.history]) withdraw(file);
      return { ...checked, files: {} };
    }
    return { ...checked, story: outcome.story, files: { scenario: path, trace: files.trace, history: files.history } };
  } catch (error) {
    files.abort();
    throw error;
  }
}
