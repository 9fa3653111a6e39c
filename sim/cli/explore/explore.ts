/** An exploration from the command line's words to its files, report and exit code. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { asOverrides } from "../../campaign/audit/audit.ts";
import { boundNames } from "../../explore/bounds.ts";
import { Exploration } from "../../explore/exploration.ts";
import { ExploreError } from "../../explore/refusal.ts";
import { confirmed, type ExploreResult } from "../../explore/result.ts";
import type { Mutant } from "../../protocol.ts";
import { MAX_BOUND } from "../../scenario/format/explore.ts";
import type { Args } from "../command.ts";
import { exitCodeOf, exitCodes, UsageError } from "../exit.ts";
import { loadWithEnoughNodes, namesProtocol, protocolSource } from "../../app/hunt/swarm.node.ts";
import { loadSource } from "../../app/load/load-scenario.node.ts";
import { readScenario } from "../../app/load/scenario-source.node.ts";
import { DEFAULT_FOLDER, prepareFolder, RunFiles, writeWhole } from "../../app/files/output.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { programName } from "../../platform/program.ts";
import { formatExploration, summaryLine, type ExploreReport } from "./report.ts";
import { limitsOf, searchWithin } from "./search.ts";
import { explicitText } from "../../app/files/scenario-file.node.ts";
import { located, type LoadedScenario } from "../../app/load/loaded.ts";
import { runAlone } from "../../app/run/run.ts";
import { loadOptionsOf } from "../load/options.ts";
import { slugOf } from "../../text/slug.ts";

export async function explore(args: Args, terminal: Terminal): Promise<number> {
  const limits = limitsOf(args);
  const settings = {
    symmetry: !args.flag("no-symmetry"),
    partialOrder: !args.flag("no-partial-order"),
    states: args.whole("states", 1, 1_000_000_000),
    stuck: args.flag("stuck"),
  };
  if (!settings.stuck && (args.text("down") ?? args.text("down-among")) !== undefined)
    throw new UsageError(
      "--down and --down-among need --stuck",
      "A search for violations already covers nodes that never take another step.",
    );
  const loaded = await load(args);
  const folder = args.text("out") ?? DEFAULT_FOLDER;
  const removeFolder = prepareFolder(folder);
  try {
    const exploration = new Exploration(loaded.scenario, settings, loaded.renew);
    const isSilent = args.flag("quiet") || args.flag("json");
    const ended = await searchWithin(exploration, limits, isSilent ? undefined : terminal);
    const result = await withFiles(exploration.result(), loaded, folder);
    const warnings = [...(result.warnings ?? []), ...(loaded.scenario.warnings ?? [])];
    const report = { ...result, ...ended, ...(warnings.length > 0 && { warnings }) };
    const style = { paint: terminal.paint, columns: terminal.columns, program: programName() };
    if (args.flag("json")) terminal.print(JSON.stringify(report, null, 2));
    else terminal.print(args.flag("quiet") ? summaryLine(report) : formatExploration(report, style));
    return ended.interrupted === true ? exitCodes.interrupted : exitCodeOf(report.verdict);
  } catch (error) {
    if (error instanceof ExploreError) throw new UsageError(error.message, error.hint);
    throw located(error, loaded) ?? error;
  } finally {
    removeFolder();
  }
}

async function load(args: Args): Promise<LoadedScenario> {
  const name = args.text("scenario") as string;
  const options = loadOptionsOf(args);
  const among = args.text("down-among");
  const flags = [
    ...boundNames.map((bound) => [bound, args.whole(bound, 0, MAX_BOUND)]),
    ["clocks", args.text("clocks")],
    ["down", args.whole("down", 0, MAX_BOUND)],
    ["downAmong", JSON.stringify(among?.split(",").map((one) => one.trim()))],
  ];
  const overrides = [
    ...options.overrides,
    ...flags.flatMap(([key, value]) => (value === undefined ? [] : [{ path: `explore.${key}`, value: String(value) }])),
  ];
  if (!namesProtocol(name)) return loadSource(readScenario(name), { ...options, overrides });
  const loaded = await loadWithEnoughNodes(protocolSource(name), { ...options, overrides }, true);
  // Without a scenario, a mutant gets the options and operations without which it changes nothing.
  const { protocol, mutant } = loaded.scenario;
  const { needs = {}, asks = [] } = (protocol.mutants?.[mutant ?? ""] ?? {}) as Partial<Mutant>;
  const needed = asOverrides({ needs, asks }, loaded.scenario);
  if (needed.length === 0) return loaded;
  return loadWithEnoughNodes(protocolSource(name), { ...options, overrides: [...needed, ...overrides] }, true);
}

/** Writes the counterexample, and runs that file as `splitbrain run` would. */
async function withFiles(
  result: ExploreResult,
  { scenario: explored, slug, folder: from }: LoadedScenario,
  folder: string,
): Promise<ExploreResult & Pick<ExploreReport, "files">> {
  const { counterexample } = result;
  if (counterexample === undefined) return { ...result, files: {} };
  const name = `${slugOf([slug ?? explored.name, explored.mutant ?? ""].join(" "))}.${result.stuck === undefined ? "counterexample" : "stuck"}`;
  const path = join(folder, `${name}.yaml`);
  const text = `# Found by \`splitbrain explore\`. Run this file with \`splitbrain run\` to reproduce the failure.\n${explicitText({ source: counterexample.scenario, file: path }, from, folder)}`;
  writeWhole(path, text, "the counterexample");
  const { scenario } = await loadSource(
    { text, file: path, folder, slug: name },
    { seed: undefined, mutant: undefined, overrides: [] },
  );
  const files = new RunFiles(folder, name);
  try {
    const outcome = runAlone(scenario, { write: files.write });
    files.finish(outcome.events);
    const checked = confirmed(result, { ...counterexample, scenario: text }, outcome.result);
    if (checked.counterexample === undefined) {
      for (const file of [path, files.trace, files.history]) if (file !== undefined) rmSync(file, { force: true });
      return { ...checked, files: {} };
    }
    return { ...checked, files: { scenario: path, trace: files.trace, history: files.history } };
  } catch (error) {
    files.abort();
    throw error;
  }
}
