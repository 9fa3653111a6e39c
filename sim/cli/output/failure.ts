/** What a command that did not come to its end leaves on the screen. */
import { arch, platform } from "node:os";
import { resolve, sep } from "node:path";
import { InputError, type Diagnostic } from "../../scenario/reading/diagnostics.ts";
import { paintedDiagnostics } from "./diagnostics.ts";
import { placeOfThrow, thrownInWords } from "../../runtime/thrown.ts";
import { VERSION } from "../../version.ts";
import { AbortedError, exitCodes, UsageError } from "../exit.ts";
import { foreignPackagesError } from "./foreign-packages.ts";
import { systemReason } from "../../app/files/output.node.ts";
import { packagePath } from "../../platform/package.node.ts";
import { paragraph, type Terminal } from "./terminal.ts";
import { shellQuoted } from "../../platform/program.ts";

export interface FailureContext {
  readonly argv: readonly string[];
  readonly isJson: boolean;
  readonly terminal: Terminal;
  /** No caller of ours was waiting for it, as with a rejected promise. */
  readonly isUncaught?: boolean;
}

/** Reports an error and returns its exit code: 2 where the input or the usage was wrong, 70 where we were. */
export function reportFailure(error: unknown, { argv, isJson, terminal, isUncaught }: FailureContext): number {
  if (error instanceof InputError) return reportInput(error.diagnostics, isJson, terminal);
  if (isUsersMistake(error)) return reportUsage(error, isJson, terminal);
  if (error instanceof AbortedError) {
    reportUsage(error, isJson, terminal);
    return exitCodes.unknown;
  }
  if (isUncaught === true && placeOfThrow(error) !== undefined) {
    return reportUsage(new UsageError(`your module has an uncaught error: ${thrownInWords(error)}`), isJson, terminal);
  }
  const unusablePath = pathError(error);
  if (unusablePath !== undefined) return reportUsage(unusablePath, isJson, terminal);
  const foreign = foreignPackagesError();
  if (foreign !== undefined) return reportUsage(foreign, isJson, terminal);
  const paint = terminal.sayPaint;
  const words = ["splitbrain", ...argv].map(shellQuoted).join(" ");
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  terminal.say(`${paint.red(paint.bold("internal error"))}: this is a bug in Splitbrain. Please report it with the details below.

  splitbrain  ${VERSION}
  node        ${process.version} on ${platform()} ${arch()}
  command     ${withoutPasswords(words)}

${withoutPasswords(stack)}`);
  return exitCodes.internal;
}

function reportInput(diagnostics: readonly Diagnostic[], isJson: boolean, terminal: Terminal): number {
  if (isJson) terminal.print(JSON.stringify({ version: 1, errors: diagnostics }, null, 2));
  else terminal.say(paintedDiagnostics(diagnostics, terminal.sayPaint));
  return exitCodes.usage;
}

function reportUsage(error: Error, isJson: boolean, terminal: Terminal): number {
  const hint = error instanceof UsageError ? error.hint : undefined;
  const message = withoutPasswords(error.message);
  if (isJson) {
    terminal.print(JSON.stringify({ version: 1, errors: [{ message: hint === undefined ? message : `${message}; ${hint}` }] }, null, 2));
  } else {
    const paint = terminal.sayPaint;
    // In a log, one line per error is easier to search.
    const columns = terminal.isWatched ? terminal.columns : Infinity;
    terminal.say(paragraph(`${paint.red(paint.bold("error"))}: ${message}`, columns));
    if (hint !== undefined) terminal.say(paragraph(hint, columns, "  "));
  }
  return exitCodes.usage;
}

/** The system refused a path. Unless the path is one of our own files, the user can fix that, wherever it happened. */
function pathError(error: unknown): UsageError | undefined {
  if (!(error instanceof Error)) return undefined;
  const { errno, syscall, path } = error as NodeJS.ErrnoException;
  if (errno === undefined || syscall === undefined || typeof path !== "string") return undefined;
  if (resolve(path).startsWith(`${packagePath(".dist")}${sep}`)) return undefined;
  return new UsageError(`cannot use the path ${path}: ${systemReason(error)}`);
}

/** The command line, or a file that it names, is wrong. What yargs throws of itself, on a choice that is none, is a YError. */
function isUsersMistake(error: unknown): error is Error {
  return error instanceof Error && ["UsageError", "YError", "TraceError", "TraceFileError"].includes(error.name);
}

/** Of an address, such as `--queue` takes, a message shows neither user nor password: people paste it into reports. */
export function withoutPasswords(text: string): string {
  return text.replace(/([a-z][a-z\d+.-]*:\/\/)[^\s"']*@/gi, "$1").replace(/([?&](?:username|password)=)[^\s"'&]*/gi, "$1…");
}
