/**
 * Runs a Maelstrom node on virtual time, for `maelstrom test --virtual` and `maelstrom hunt`. It writes two files:
 * a module that wraps the user's program as a protocol, and a scenario with the workload and faults. Every command
 * accepts those.
 */
import { existsSync } from "node:fs";
import { basename, join, parse, relative, resolve } from "node:path";
import type { NodeFailure } from "../../real/maelstrom/driver.ts";
import type { Annotation, TraceSink } from "../../trace/event.ts";
import { INIT_SECONDS } from "../../guests/maelstrom/guest.ts";
import { excerpt } from "../../guests/maelstrom/messages.ts";
import { maelstromProtocol } from "../../guests/maelstrom/protocol.ts";
import { loadFor } from "../../scenario/load.ts";
import { withNamedGuarantees } from "../../scenario/versions/newest.ts";
import type { RunResult } from "../../result/result.ts";
import { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { loadScenario } from "../../app/load/load-scenario.node.ts";
import { DEFAULT_FOLDER, prepareFolder, RunFiles, writeWhole } from "../../app/files/output.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { runWith, type Execute } from "../../app/run/run.node.ts";
import { messagePrinters } from "./message-printer.ts";
import { binOf, programOf } from "./program.ts";
import type { TestRun } from "./report.ts";
import { nemesisFaults, randomFaults, scenarioText } from "./scenario.ts";
import { settingsOf, type Settings } from "./settings.ts";
import { Statistics } from "./statistics.ts";
import { fileName, savedText } from "../../app/files/scenario-file.node.ts";
import { runOnce } from "../load/subject.ts";
import { slugOf } from "../../text/slug.ts";
import { logPrinters } from "../run/scenario.ts";
import { freeName } from "../../app/files/ownership.ts";

const TAIL_LINES = 20;

function checkFlags(args: Args): void {
  const unused = ["init-timeout", "flood-limit"].find((name) => args.isGiven(name));
  if (unused !== undefined) throw new UsageError(`--${unused} does not apply on virtual time`);
}

/** A path as a module in `folder` names it. */
const pathFrom = (folder: string, path: string): string => `./${relative(folder, resolve(path))}`.replaceAll("\\", "/");

/**
 * The module's lines for a JavaScript node. The simulated Node.js is faster than the real one, and works
 * everywhere.
 */
function scriptModule(workload: string, args: Args, folder: string): string[] {
  const script = binOf(args);
  const words = args.texts("arguments");
  if (!existsSync(script)) throw new UsageError(`cannot run ${script}: there is no such file`);
  return [
    `import { defineNode } from "splitbrain";`,
    "",
    ...(words.length === 0 ? [] : [`process.argv.push(...${JSON.stringify(words)});`]),
    `export default defineNode(() => import(${JSON.stringify(pathFrom(folder, script))}), { maelstrom: "${workload}" });`,
  ];
}

/** The module's lines for any other executable. A path inside the project is written as a relative one. */
function programModule(workload: string, args: Args, folder: string): string[] {
  const { file, args: words } = programOf(args);
  const isInProject = !relative(".", file).startsWith("..");
  let program = binOf(args);
  if (isInProject) program = pathFrom(".", file);
  else if (existsSync(program)) program = file;

  const command = JSON.stringify([program, ...words]);
  const project = JSON.stringify(pathFrom(folder, "."));
  return [`export default { maelstrom: "${workload}", command: ${command}, folder: ${project} };`];
}

const moduleLines = (workload: string, args: Args, folder: string): string[] =>
  (/\.[cm]?[jt]s$/i.test(binOf(args)) ? scriptModule : programModule)(workload, args, folder);

/** Writes the module and the scenario, and returns the scenario's path. */
function writeScenario(given: Settings, args: Args, seed: number, faults: readonly object[]): string {
  const script = binOf(args);
  const folder = args.text("out") ?? DEFAULT_FOLDER;
  // Without latency, virtual time would stand still while nodes exchange messages, and no messages would race.
  const settings =
    given.latencyMs === undefined ? { ...given, latencyMs: 1, latencyDistribution: "exponential" } : given;
  const usual = join(folder, `maelstrom-${settings.name}-${slugOf(parse(script).name)}`);
  const name = basename(freeName(usual, [".mjs", ".yaml"]));
  const module = moduleLines(settings.name, args, folder);
  // Long enough to report a node that never answers init.
  const minDurationMs = (INIT_SECONDS + 1) * 1000;
  const generated = scenarioText(settings, {
    subject: basename(script),
    protocol: `./${name}.mjs`,
    seed,
    faults,
    minDurationMs,
  });
  const protocol = maelstromProtocol(settings.name);
  const source = withNamedGuarantees(generated, (candidate) => loadFor(protocol, candidate));
  const text = savedText({ source, file: `${name}.yaml` }, folder, folder);
  const hint = "Choose another folder with --out.";
  writeWhole(join(folder, `${name}.mjs`), `${module.join("\n")}\n`, "the module", hint);
  writeWhole(join(folder, `${name}.yaml`), text, "the scenario", hint);
  return join(folder, `${name}.yaml`);
}

/** Keeps the last lines of each node's stderr, which a run records as debug lines. */
class StderrTails implements TraceSink {
  readonly #tails = new Map<number, string[]>();

  event(): void {}

  annotation(annotation: Annotation): void {
    if (annotation.type !== "log" || annotation.level !== "debug") return;
    const lines = [...(this.#tails.get(annotation.node) ?? []), ...annotation.text.split("\n")];
    this.#tails.set(annotation.node, lines.slice(-TAIL_LINES));
  }

  failures({ violations }: RunResult, nodes: readonly string[]): NodeFailure[] {
    return violations.map(({ message, nodes: [node = ""] }) => {
      const stderr = (this.#tails.get(nodes.indexOf(node)) ?? []).map((line) => excerpt(line));
      return { node, message, stderr };
    });
  }
}

export async function testVirtually(
  settings: Settings,
  seed: number,
  args: Args,
  terminal: Terminal,
): Promise<TestRun> {
  checkFlags(args);
  const path = writeScenario(settings, args, seed, nemesisFaults(settings, seed));
  const loaded = await loadScenario(path, { seed, mutant: undefined, overrides: [] });
  const statistics = new Statistics(loaded.scenario);
  const tails = new StderrTails();
  const watchers = [statistics, tails, ...messagePrinters(loaded.scenario, args, terminal)];
  const execute: Execute = ({ write, sinks = [] }) =>
    runOnce(loaded, args, terminal, { purpose: "report", write, sinks: [...sinks, ...watchers] });
  const logging = new Args({ "log-level": args.flag("log-stderr") ? "debug" : undefined });
  const files = new RunFiles(args.text("out") ?? DEFAULT_FOLDER, fileName(loaded));
  try {
    const run = await runWith(files, loaded.scenario, execute, logPrinters(loaded.scenario, logging, terminal));
    const failures = tails.failures(run.result, settings.nodes);
    return statistics.addTo(run, { workload: settings.name, scenario: path, failures });
  } catch (error) {
    files.abort();
    throw error;
  }
}

/** Writes the scenario, and returns the arguments with which `splitbrain hunt` hunts it. */
export function prepareHunt(args: Args): Args {
  const settings = settingsOf(args);
  moduleLines(settings.name, args, "."); // Checks --bin before a folder is created.
  checkFlags(args);
  prepareFolder(args.text("out") ?? DEFAULT_FOLDER);
  const path = writeScenario(settings, args, args.whole("seed", 0, 2 ** 52) ?? 1, randomFaults(settings));
  const texts = Object.fromEntries(["runs", "time", "workers", "out"].map((name) => [name, args.text(name)]));
  return new Args({ ...texts, scenario: path, json: args.flag("json"), quiet: args.flag("quiet") });
}
