/** `--watch`: repeats a run in this process whenever one of its files changes. */
import { statSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Args } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { onInterrupt } from "../interrupt.ts";
import { collectInputs, Inputs } from "../../app/load/inputs.node.ts";
import { readScenario } from "../../app/load/scenario-source.node.ts";
import { displayPath } from "../../platform/display-path.node.ts";
import { isTraceFile } from "../../app/load/trace-file.node.ts";
import { reportFailure } from "../output/failure.ts";
import type { Terminal } from "../output/terminal.ts";
import { protocolsOf } from "../../scenario/parse.ts";
import { SERVICES } from "../../scenario/services/config.ts";

/** Polling also works on network file systems and in containers, where events do not arrive. */
const POLL_MS = 100;
/** An editor truncates a file before it writes it. */
const SETTLE_MS = 30;

/**
 * Calls `once`, which returns an exit code, at the start and after each change. Returns the last code after Ctrl-C,
 * or at once after an internal error.
 */
export async function watch(
  name: string | undefined,
  args: Args,
  terminal: Terminal,
  once: () => Promise<number>,
): Promise<number> {
  requireWatchable(name);
  return repeatOnChange(name, args, terminal, once);
}

/** `watch` for a name that need not be a scenario's. */
export async function repeatOnChange(
  name: string,
  args: Args,
  terminal: Terminal,
  once: () => Promise<number>,
): Promise<number> {
  const say = (text: string): void => (args.flag("quiet") ? undefined : terminal.say(text));
  const stop = new AbortController();
  const release = onInterrupt(() => stop.abort());
  try {
    for (;;) {
      const { code, inputs } = await runAndCollectInputs(name, args, terminal, once);
      if (code === exitCodes.interrupted || code === exitCodes.internal) return code;
      say("\nWaiting for changes. Press Ctrl-C to stop.");
      const changed = await nextChange(inputs, stop.signal);
      if (changed === undefined) return code;
      say(`\n${displayPath(changed)} changed.\n`);
    }
  } finally {
    release();
  }
}

function requireWatchable(name: string | undefined): asserts name is string {
  if (name === undefined || name === "-" || statSync(name, { throwIfNoEntry: false })?.isFIFO() || isTraceFile(name)) {
    throw new UsageError("--watch needs a scenario file, or the name of a bundled scenario");
  }
  if (protocolsOf(readScenario(name).text).includes(SERVICES)) {
    throw new UsageError("--watch does not support `services`", "It cannot tell which files their programs read.");
  }
}

/** Makes one run, and returns its exit code and the files that it read. An error is printed, and not thrown. */
async function runAndCollectInputs(name: string, args: Args, terminal: Terminal, once: () => Promise<number>) {
  const inputs = new Inputs();
  inputs.add(name);
  try {
    return { inputs, code: await collectInputs(inputs, once) };
  } catch (error) {
    if (error instanceof InputError) for (const { file } of error.diagnostics) inputs.add(file);
    inputs.addFolders();
    return { inputs, code: reportFailure(error, { argv: process.argv.slice(2), isJson: args.flag("json"), terminal }) };
  }
}

/** Waits for a change, and returns the file's path. Undefined once `signal` is aborted. */
export async function nextChange(inputs: Inputs, signal: AbortSignal): Promise<string | undefined> {
  while (!signal.aborted) {
    const changed = inputs.changed();
    if (changed !== undefined) return sleep(SETTLE_MS, changed);
    await sleep(POLL_MS);
  }
  return undefined;
}
