/**
 * Prepares `view --live`, in which a cluster runs in the browser. The command's argument names protocols, modules or a
 * scenario, and several are shown side by side. Each becomes a `Setup`: the part of a scenario that a live cluster
 * uses. The setups go into the page's URL fragment, and the user's modules are served to the page.
 */
import { existsSync, statSync } from "node:fs";
import { protocols } from "../../../protocols/index.ts";
import { fragmentOf } from "../../../viz/live/address.ts";
import { MOST_SIDES, type Setup } from "../../../viz/live/wire.ts";
import { LiveError, prepare, setupIn } from "../../../viz/live/worker/setup.ts";
import type { Served } from "../../../viz/step/served.ts";
import { readData } from "../../campaign/shrink/data.ts";
import { isAsyncNode } from "../../guests/common/guest.ts";
import { isModuleName } from "../../input/module-name.ts";
import { didYouMean, formatDiagnostics, InputError } from "../../scenario/reading/diagnostics.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { collectInputs, Inputs } from "../../app/load/inputs.node.ts";
import { loadScenario, loadSource } from "../../app/load/load-scenario.node.ts";
import { isTraceFile } from "../../app/load/trace-file.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { nextChange } from "../run/watch.ts";
import { modulesOf } from "./modules.ts";
import type { LoadedScenario } from "../../app/load/loaded.ts";
import { loadOptionsOf } from "../load/options.ts";

export interface Live {
  readonly fragment: string;
  /** What the page fetches: the user's modules, and any error in them. A new `revision` marks a change. */
  served: Served;
  /** The files that the last attempt to load has read. */
  inputs: Inputs;
}

/** Loads what the command line names, and records the files that were read in `inputs`. */
export async function liveOf(args: Args, inputs = new Inputs()): Promise<Live> {
  const { fragment, modules } = await collectInputs(inputs, () => loadAll(args));
  return { fragment, inputs, served: { revision: Date.now(), modules } };
}

/** Updates `live.served` after each save. A save with an error keeps the earlier modules. */
export async function reloadOnSave(live: Live, args: Args, terminal: Terminal, stop: AbortSignal): Promise<void> {
  while ((await nextChange(live.inputs, stop)) !== undefined) {
    // Keep watching the same files, even if loading fails before it reaches them.
    const inputs = new Inputs();
    for (const path of live.inputs.paths) {
      if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) inputs.add(path);
    }
    live.inputs = inputs;

    try {
      const { served, fragment } = await liveOf(args, inputs);
      live.served = served;
      if (fragment !== live.fragment) terminal.say("The scenario's settings have changed. Restart to use them.");
    } catch (error) {
      // Also watch the folders, because the fix may be to create a missing file.
      inputs.addFolders();
      const problem =
        error instanceof InputError ? formatDiagnostics(error.diagnostics, { color: false }) : String(error);
      if (problem !== live.served.problem) terminal.say(problem);
      live.served = { ...live.served, revision: Date.now(), problem };
    }
  }
}

async function loadAll(args: Args) {
  const incompatible = ["at", "screenshot"].find((option) => args.isGiven(option));
  if (incompatible !== undefined) {
    throw new UsageError(`--${incompatible} cannot be used with --live`, "It needs a finished run.");
  }

  const subject = args.text("what") ?? "raft";
  const names = existsSync(subject) ? [subject] : subject.split(",").map((name) => name.trim());
  if (names.length > MOST_SIDES) {
    throw new UsageError(`--live shows at most ${MOST_SIDES} protocols, not ${names.length}`);
  }

  // `setupIn` drops the keys that a live cluster does not use. So a key is ignored if a probe with only it comes
  // out empty.
  const isIgnored = (path: string): boolean => Object.keys(setupIn({ [path.split(".")[0]!]: 0 })).length === 0;
  const ignoredOverride = loadOptionsOf(args).overrides.find(({ path }) => isIgnored(path));
  if (ignoredOverride !== undefined) {
    throw new UsageError(
      `--set ${ignoredOverride.path} has no effect with --live`,
      "You start the operations and the faults yourself.",
    );
  }

  const loaded: LoadedScenario[] = [];
  for (const name of names) loaded.push(await load(name, args));
  const fragment = await fragmentOf({
    setups: loaded.map((scenario) => setupOf(scenario, loaded.length === 1)),
    actions: [],
  });

  const modules = loaded.flatMap(modulesOf);
  const clash = modules.find(({ name, text }) => modules.some((other) => other.name === name && other.text !== text));
  if (clash !== undefined) {
    throw new UsageError(`two different modules are both called ${clash.name}`, "Pass the modules' own paths.");
  }
  return { fragment, modules };
}

/** Loads a scenario file, or a minimal scenario for a protocol's name or module. */
function load(name: string, args: Args): Promise<LoadedScenario> {
  const options = { ...loadOptionsOf(args), images: undefined };
  const isModule = isModuleName(name) && !/\.(ya?ml|json|trace)$/.test(name);
  if (Object.hasOwn(protocols, name) || isModule) {
    const text = `version: 1\nprotocol: ${JSON.stringify(name)}\n`;
    return loadSource({ text, file: "the command line", folder: process.cwd(), slug: undefined }, options);
  }

  if (isTraceFile(name)) throw new UsageError("--live cannot be used with a trace", "Pass a protocol or a scenario.");
  if (/[./\\]/.test(name) || existsSync(name)) return loadScenario(name, options);
  throw new UsageError(
    `there is no protocol '${name}'${didYouMean(name, Object.keys(protocols))}`,
    "See `splitbrain list protocols`.",
  );
}

/** `isAlone`: it is the only cluster on the page, so the protocol's `live.nodes` is its default size. */
function setupOf({ scenario, registry }: LoadedScenario, isAlone: boolean): Setup {
  if (scenario.deployment !== undefined || isAsyncNode(scenario.protocol)) {
    throw new UsageError(
      "--live cannot run services or async nodes, because it runs in the browser",
      "Omit --live to see a replay.",
    );
  }

  const nodes = isAlone ? scenario.protocol.live?.nodes : undefined;
  // Use the scenario as the user wrote it, without defaults, because a live cluster has its own default network.
  const setup = setupIn({ ...(nodes !== undefined && { nodes }), ...readData(scenario.written ?? scenario.source) });
  try {
    prepare(setup, registry);
  } catch (error) {
    if (error instanceof LiveError) throw new UsageError(error.message, "Use a smaller one, as with --set nodes=5.");
    throw error;
  }
  return setup;
}
