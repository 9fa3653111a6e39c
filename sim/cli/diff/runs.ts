/** The two traces that `splitbrain diff` compares: opened where they are there, and written where a scenario is to be run. */
import { refuseStoredCommands } from "../../app/load/stored-commands.ts";
import { join, resolve } from "node:path";
import type { Words } from "../../explain/index.ts";
import type { TraceHeader } from "../../trace/event.ts";
import { openTraceFile, type OpenTraceFile } from "../../trace/file.node.ts";
import { protocols } from "../../../protocols/index.ts";
import type { Args } from "../command.ts";
import type { ScenarioSide, Side, Sides } from "./sides.ts";
import { loadScenario, loadSource } from "../../app/load/load-scenario.node.ts";
import { beginTrace, DEFAULT_FOLDER, prepareFolder } from "../../app/files/output.node.ts";
import { readScenario, type ScenarioSource } from "../../app/load/scenario-source.node.ts";
import { sourceOfTrace } from "../../app/load/subject.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { checkTrace } from "../../app/load/trace-file.node.ts";
import { fileName } from "../../app/files/scenario-file.node.ts";
import type { LoadedScenario } from "../../app/load/loaded.ts";
import { requireWithinBudget } from "../../app/run/aborted.ts";
import { loadSettings } from "../load/options.ts";
import { runOnce } from "../load/subject.ts";
import { freeName, withdraw } from "../../app/files/ownership.ts";
import { noteTrace } from "../../app/secrets/known.ts";

/** A side that can be read. */
export interface OpenSide {
  /** As the user named it: a trace's path, or a scenario. */
  readonly name: string;
  /** The trace's path, by which the replay is opened. */
  readonly path: string;
  readonly trace: OpenTraceFile["trace"];
  readonly words: Words;
}

export interface OpenSides {
  readonly a: OpenSide;
  readonly b: OpenSide;
  /** Closes both, and removes what was written for them where it is not to be kept. */
  close(removes: boolean): void;
}

interface Given {
  readonly name: string;
  /** A trace that is there. */
  readonly path?: string;
  /** Otherwise what is to be run. */
  readonly loaded?: LoadedScenario;
}

/** Throws an error for the user before anything is run where a side is not there or is wrong. */
export async function openSides(sides: Sides, args: Args, terminal: Terminal): Promise<OpenSides | "interrupted"> {
  const [a, b] = await findSides(sides, args);
  const written: string[] = [];
  const folder = args.text("out") ?? DEFAULT_FOLDER;
  const needsFolder = a.loaded !== undefined || b.loaded !== undefined;
  const removeFolder = needsFolder ? prepareFolder(folder) : () => {};
  const remove = (): void => {
    for (const path of written) withdraw(path);
    removeFolder();
  };
  try {
    const paths = [a.path, b.path];
    for (const [index, side] of [a, b].entries()) {
      if (side.loaded === undefined) continue;
      const path = freeName(sideName(folder, index === 0 ? "a" : "b", side.loaded, paths));
      if (!(await runTo(path, side.loaded, args, terminal))) return remove(), "interrupted";
      written.push(path);
      paths[index] = path;
    }
    return openBoth([a, paths[0] as string], [b, paths[1] as string], remove);
  } catch (error) {
    remove();
    throw error;
  }
}

function openBoth([a, pathOfA]: readonly [Given, string], [b, pathOfB]: readonly [Given, string], remove: () => void): OpenSides {
  const [fileA, fileB] = [openTraceFile(pathOfA, { mayBeCut: true }), openTraceFile(pathOfB, { mayBeCut: true })];
  for (const { trace } of [fileA, fileB]) noteTrace(trace);
  const [wordsA, wordsB] = [wordsOf(a, fileA), wordsOf(b, fileB)];
  // A trace does not bring its protocol along; where that is a module, the other side may have it.
  const isSame = fileA.trace.header.protocol === fileB.trace.header.protocol;
  const borrowed = isSame ? (wordsA ?? wordsB) : undefined;
  return {
    a: { name: a.name, path: pathOfA, trace: fileA.trace, words: wordsA ?? borrowed ?? {} },
    b: { name: b.name, path: pathOfB, trace: fileB.trace, words: wordsB ?? borrowed ?? {} },
    close(removes) {
      for (const file of [fileA, fileB]) file.close();
      if (removes) remove();
    },
  };
}

/** How the protocol's messages read; undefined where it is a module that is not at hand. */
function wordsOf({ loaded }: Given, { trace }: OpenTraceFile): Words | undefined {
  if (loaded !== undefined) return loaded.scenario.protocol.words ?? {};
  const { protocol } = trace.header;
  return Object.hasOwn(protocols, protocol) ? (protocols[protocol]?.words ?? {}) : undefined;
}

/** Reads both sides, and what is wrong with them is told before anything is run. */
async function findSides({ a, b }: Sides, args: Args): Promise<[Given, Given]> {
  const headerA = a.type === "trace" ? headerOf(a.path) : undefined;
  const headerB = b.type === "trace" ? headerOf(b.path) : undefined;
  const first = await find(a, args, headerB);
  // The very same on both sides is loaded once: a module that remembers its last run is found out so.
  const isSame = a.type === "scenario" && JSON.stringify(a) === JSON.stringify(b);
  return [first, isSame ? first : await find(b, args, headerA, a)];
}

function headerOf(path: string): TraceHeader {
  checkTrace(path);
  const file = openTraceFile(path, { mayBeCut: true });
  file.close();
  return file.trace.header;
}

let standardInput: ScenarioSource | undefined;

/** `other`: the header of the trace on the other side, where that is one. */
async function find(side: Side, args: Args, other: TraceHeader | undefined, across?: Side): Promise<Given> {
  if (side.type === "trace") return { name: side.path, path: side.path };
  const options = { seed: side.seed ?? other?.seed, mutant: side.mutant, overrides: side.overrides, ...loadSettings(args) };
  if (side.type === "scenario") {
    // Standard input can be read once; both sides may be made of it.
    if (side.name === "-") standardInput ??= readScenario("-");
    const loaded = side.name === "-" ? await loadSource(standardInput as ScenarioSource, options) : await loadScenario(side.name, options);
    return { name: nameOf(side, loaded), loaded };
  }
  const trace = across as Extract<Side, { type: "trace" }>;
  const { scenario } = other as TraceHeader;
  const again = await loadSource(sourceOfTrace(other as TraceHeader, trace.path), options);
  refuseStoredCommands(again.scenario, trace.path, args.flag("allow-commands"));
  return { name: `${trace.path}, run again`, loaded: { ...again, scenario: { ...again.scenario, name: scenario } } };
}

function nameOf({ name }: ScenarioSide, { scenario }: LoadedScenario): string {
  const mutant = scenario.mutant === undefined ? "" : ` with ${scenario.mutant}`;
  return `${name === "-" ? "standard input" : name}${mutant}, seed ${scenario.world.seed}`;
}

/** A name that says what it is, and that neither side has already. */
function sideName(folder: string, side: "a" | "b", loaded: LoadedScenario, taken: readonly (string | undefined)[]): string {
  const path = join(folder, `diff-${side}-${fileName(loaded)}.trace`);
  const isTaken = taken.some((other) => other !== undefined && resolve(other) === resolve(path));
  return isTaken ? join(folder, `diff-${side}-again-${fileName(loaded)}.trace`) : path;
}

/** Runs a scenario into a trace; false where it was interrupted, and nothing is left of it. */
async function runTo(path: string, loaded: LoadedScenario, args: Args, terminal: Terminal): Promise<boolean> {
  const file = beginTrace(path);
  try {
    const { result } = await runOnce(loaded, args, terminal, { purpose: "report", write: file.write });
    requireWithinBudget(result);
    const isInterrupted = result.interrupted === true;
    if (isInterrupted) file.abort();
    else file.finish();
    return !isInterrupted;
  } catch (error) {
    file.abort();
    throw error;
  }
}
