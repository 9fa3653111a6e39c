/** What a command is: a file in `commands/` each, which loads what it needs when it is run, and not before. */
import type { Options, PositionalOptions } from "yargs";
import { UsageError } from "./exit.ts";
import type { Terminal } from "./output/terminal.ts";

export interface Command {
  readonly name: string;
  /** In yargs' terms: `run <scenario>`. */
  readonly usage: string;
  readonly summary: string;
  readonly positionals?: { readonly [name: string]: PositionalOptions };
  readonly options: { readonly [name: string]: Options };
  /** The options that `--help` shows first. */
  readonly common?: readonly string[];
  readonly examples?: readonly (readonly [command: string, meaning: string])[];
  /** Advice for an option that it does not have. */
  readonly unknownOptionHint?: string;
  /** Does it, and tells the exit code. */
  run(args: Args, terminal: Terminal): Promise<number>;
}

/** Stands for `-` on its way through yargs, which would make an empty text of it. */
export const STANDARD_INPUT = "\u0000standard input";

/** Put before an argument that starts with a dash, so that yargs does not read it as an option. */
export const LITERAL = "\u0000literal ";

export const textOf = (value: unknown): string => (value === STANDARD_INPUT ? "-" : String(value).replace(LITERAL, ""));

/** What was given on the command line, by name. */
export class Args {
  readonly #values: { readonly [name: string]: unknown };

  constructor(values: { readonly [name: string]: unknown }) {
    this.#values = values;
  }

  flag(name: string): boolean {
    return this.#values[name] === true;
  }

  isGiven(name: string): boolean {
    return this.#values[name] !== undefined;
  }

  text(name: string): string | undefined {
    const value = this.#values[name];
    if (Array.isArray(value)) throw new UsageError(`--${name} was given ${value.length} times`, "It takes only one value.");
    return value === undefined ? undefined : textOf(value);
  }

  /** All values of something that may be given many times. */
  texts(name: string): string[] {
    const value = this.#values[name];
    if (value === undefined) return [];
    return Array.isArray(value) ? value.map(textOf) : [textOf(value)];
  }

  /** A whole number from `min` to `max`. Throws a UsageError on anything else. */
  whole(name: string, min: number, max: number): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const number = /^[0-9]+$/.test(text) ? Number(text) : NaN;
    if (number >= min && number <= max) return number;
    throw new UsageError(`--${name} takes a whole number from ${min} to ${max}, not '${text}'`);
  }
}

export const logLevels = ["none", "error", "warn", "info", "debug"] as const;

const text = { type: "string", requiresArg: true } as const;

/** The options that several commands share. */
export const options = {
  seed: { ...text, describe: "Use this random seed instead of the scenario's" },
  out: { ...text, describe: "Folder for output files", defaultDescription: ".splitbrain" },
  json: { type: "boolean", describe: "Print the result as one JSON document" },
  quiet: { type: "boolean", describe: "Print only the verdict, without progress" },
  noColor: { type: "boolean", describe: "Disable coloured output" },
  logLevel: { ...text, choices: logLevels, describe: "Print log lines of this level or higher to standard error; info includes programs' output", defaultDescription: "warn" },
  mutant: { ...text, describe: "Run a mutant: a variant of the protocol with a known bug injected" },
  runEvents: { ...text, describe: "Abort a run after this many events", defaultDescription: "20,000,000" },
  runTimeout: { ...text, describe: "Abort a run if a handler or a real program computes for this long without waiting", defaultDescription: "30s" },
  runMemory: { ...text, describe: "Abort a run that needs more than this much memory", defaultDescription: "2GiB" },
  allowCommands: { type: "boolean", describe: "Let the scenario in a trace or journal run its services' commands" },
  showSecrets: { type: "boolean", describe: "Do not mask the values of environment files and credential headers" },
  watch: { type: "boolean", describe: "Run again whenever the scenario or one of its modules changes" },
  set: { ...text, describe: "Override a scenario setting, as path=value (repeatable)" },
} as const satisfies { [name: string]: Options };

/** The limits of a single run, for every command that runs a scenario in this process. */
export const budgetOptions = {
  "run-events": { ...options.runEvents, defaultDescription: "200,000,000" },
  "run-memory": { ...options.runMemory, defaultDescription: "80% of the Node.js heap limit" },
  "run-timeout": options.runTimeout,
} as const;

/** For every command that runs a scenario file. `load/image-options.ts` reads them. */
export const imageOptions = {
  pull: { type: "boolean", describe: "Pull missing images with Docker, Podman, Buildah or Skopeo" },
  build: { type: "boolean", describe: "Build the images of services that have `build`" },
} as const;
