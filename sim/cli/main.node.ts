/** The program `splitbrain`: finds the command, runs it, and turns whatever goes wrong into a message and an exit code. */
import { VERSION } from "../version.ts";
import { exitCodes, UsageError } from "./exit.ts";
import { catchInterrupts, endWithParent } from "./interrupt.ts";
import { openTerminal } from "./output/terminal.ts";
import { compileCache } from "../platform/compile-cache.node.ts";

const argv = process.argv.slice(2);
const isForPrograms = argv.some((word) => /^--(json|reporter|format)(=|$)/.test(word)) && !argv.includes("--help") && !argv.includes("-h");
const terminal = openTerminal(argv.includes("--no-color"), isForPrograms);

async function fail(error: unknown, isUncaught = false): Promise<number> {
  const { reportFailure } = await import("./output/failure.ts");
  return reportFailure(error, { argv, isJson: argv.includes("--json"), terminal, isUncaught });
}

// Whatever escapes a promise must not look like a crash of Node.
process.on("uncaughtException", (error) => {
  fail(error, true).then(
    (code) => process.exit(code),
    () => process.exit(exitCodes.internal),
  );
});

catchInterrupts();
endWithParent();

/** A shell may stand in a folder that somebody has deleted: then no path means anything. */
function mustHaveFolder(): void {
  try {
    process.cwd();
  } catch {
    throw new UsageError("the current folder has been deleted", "Change to an existing folder with `cd`.");
  }
}

async function main(): Promise<number> {
  // Scripts ask for the version at every start: it need not wait for what reads command lines.
  if (argv.length === 1 && argv[0] === "--version") {
    terminal.print(VERSION);
    return exitCodes.pass;
  }
  mustHaveFolder(); // What reads command lines asks for it as soon as it is loaded.
  compileCache.enableCompileCache?.();
  const [{ tasks }, { parseCommandLine }] = await Promise.all([import("./commands/index.ts"), import("./parse.ts")]);
  return parseCommandLine(argv, tasks, terminal);
}

try {
  process.exitCode = await main();
} catch (error) {
  process.exitCode = await fail(error);
}
