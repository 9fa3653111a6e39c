/** Runs a bundled scenario with the simulator itself. Only the worker imports this. */
import { protocols } from "../protocols/index.ts";
import type { AnyProtocol } from "../sim/protocol.ts";
import type { Words } from "../sim/explain/event.ts";
import { formatDiagnostics, InputError } from "../sim/scenario/reading/diagnostics.ts";
import type { Override } from "../sim/scenario/reading/overrides.ts";
import type { Scenario } from "../sim/scenario/scenario.ts";
import type { CarriedModule } from "./model/navigation/carried.ts";
import type { Ask } from "./model/wire.ts";
import { registryWith } from "./worker/modules.ts";
import { loadText } from "../sim/app/load/loaded.ts";
import { runAlone } from "../sim/app/run/run.ts";
import { sourceLinesOf } from "./worker/sources.ts";
import { failureStory } from "../sim/diagnose/failure/find.ts";
import type { RunResult } from "../sim/result/result.ts";
import { isSameRun } from "../sim/result/same-run.ts";
import type { RunOptions } from "../sim/run/options.ts";

/** Those that the run may name: a worker has one run. */
let known: { readonly [name: string]: AnyProtocol } = protocols;

/** For a trace that comes with the user's modules. It must open even if they do not load in a browser. */
export function useModules(modules: readonly CarriedModule[] = []): void {
  try {
    if (modules.length > 0) known = registryWith(modules);
  } catch {
    known = protocols;
  }
}

/** How a protocol's messages read; nothing for protocols that are not at hand. */
export function wordsOf(protocol: string): Words {
  return known[protocol]?.words ?? {};
}

/** What a protocol's events mean. */
export function meaningsOf(protocol: string): { readonly [event: string]: string } {
  return known[protocol]?.events ?? {};
}

/** The errors that a protocol declares as normal replies. */
export function refusalsOf(protocol: string): AnyProtocol["refusals"] {
  return known[protocol]?.refusals;
}

export const isKnown = (protocol: string): boolean => Object.hasOwn(known, protocol);

export const protocolOf = (name: string): AnyProtocol | undefined => (isKnown(name) ? known[name] : undefined);

/** Reads a scenario that names one of the known protocols. */
export function scenarioFrom(source: string, { name, seed, overrides, writtenBy }: {
  readonly name: string; readonly seed: number | undefined; readonly overrides?: readonly Override[];
  readonly writtenBy?: string | undefined;
}): Scenario {
  return loadText({ text: source, file: `${name}.yaml`, protocols: known, writtenBy }, { seed, overrides });
}

/** Undefined if the scenario needs files that the page lacks. */
export function optionsIn({ source, seed }: { readonly source: string; readonly seed: number }): unknown {
  try {
    return scenarioFrom(source, { name: "run", seed }).world.options;
  } catch {
    return undefined;
  }
}

/** Runs a scenario to its end and gives its trace, the same that the command line writes. */
export const traceOf = (...parameters: Parameters<typeof chunksOf>): Blob => new Blob(chunksOf(...parameters));

export function chunksOf(
  { scenario: name, source, seed, modules = [] }: Extract<Ask, { type: "run" }>,
  onProgress: (events: number, share: number) => void,
): Uint8Array<ArrayBuffer>[] {
  if (modules.length > 0) known = registryWith(modules);
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  const scenario = scenarioFrom(source, { name, seed });
  const write = (bytes: Uint8Array): void => void chunks.push(bytes as Uint8Array<ArrayBuffer>);
  const options: RunOptions = { purpose: "report", write, story: citedStory, runsControls: true };
  runAlone(scenario, options, { onProgress: (run) => onProgress(run.events, run.virtualTimeNs / run.durationNs) });
  return chunks;
}

const citedStory: typeof failureStory = (run, result) => failureStory(run, result, { framesOf: sourceLinesOf });

/** Undefined unless a rerun repeats the recorded run. */
export function deferredStory(scenario: Scenario, recorded: RunResult) {
  try {
    const limits = { mostEvents: 2 * recorded.events };
    const { result, story } = runAlone(scenario, { purpose: "control", story: citedStory }, limits);
    return isSameRun(recorded, result) ? story : undefined;
  } catch {
    return undefined;
  }
}

/** What to tell people about a scenario that cannot be run. */
export function complaintOf(error: unknown): string | undefined {
  if (error instanceof EvalError)
    return "This run has its own module. The host's content-security policy must allow 'unsafe-eval' in script-src.";
  return error instanceof InputError ? formatDiagnostics(error.diagnostics, { color: false }) : undefined;
}
