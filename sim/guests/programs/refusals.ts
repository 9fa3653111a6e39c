/**
 * Turns the report with which a supervisor ends a run into an error for the user. The report's id is an index into
 * `refusals`. Its bytes are the program's name and a text, and its first value is a number whose meaning depends on
 * the kind: a system call, an errno, a limit or a signal.
 */
import { InternalError } from "../../runtime/forbidden.ts";
import { builtin } from "../../platform/machine.ts";
import { ProgramError } from "./errors.ts";
import { refusals, type Report } from "./messages.ts";
import type { Stack } from "../../runtime/marks.ts";
import { formatInstant } from "../../text/times.ts";
import type { Dump } from "./stacks/dump.ts";
import { fullFolderError } from "./temporary-folder.ts";

/** The system calls that may wait in the kernel, by `process.arch` and number. */
const waitingCalls: { readonly [arch: string]: { readonly [number: number]: string } } = {
  x64: { 0: "read", 1: "write", 17: "pread", 19: "readv", 20: "writev", 257: "openat" },
  arm64: { 56: "openat", 63: "read", 64: "write", 65: "readv", 66: "writev", 67: "pread" },
};

const ENOSPC = 28;
const EDQUOT = 122;

const OUT_OF_REACH = "scenarios/manual/programs/linux.md lists what is out of reach.";
const CALL_LIST =
  "scenarios/manual/reference/system-calls.md lists what each call does. --trace-calls shows the calls before it.";

export class CpuLimitError extends ProgramError {
  /** The stack dump of the thread that was computing, if it could report one. */
  dump: Dump | undefined;
}

const MAX_FRAMES = 8;

/** `stack` is that of the error's `dump`. */
export function withWhereabouts({ message, hint }: CpuLimitError, node: string, atNs: number, stack?: Stack): Error {
  const frames = (stack?.frames ?? []).slice(0, MAX_FRAMES).map(({ name, file, line }) => {
    const place = line > 0 ? `${file}:${line}` : file;
    if (name && place) return `  at ${name} (${place})`;
    return `  at ${name || place || "?"}`;
  });

  const where = frames.length === 0 ? ["Its stack cannot be read."] : ["Its stack:", ...frames];
  return new ProgramError(`${message}, on ${node} at ${formatInstant(atNs)}`, [hint, ...where].join("\n     "));
}

function callName(number: number, name = waitingCalls[process.arch]?.[number] ?? ""): string {
  return name === "" ? `system call ${number}` : `the system call \`${name}\``;
}

export function signalName(number: number): string {
  const found = Object.entries(builtin("os").constants.signals).find(([, signalNumber]) => signalNumber === number);
  return found?.[0] ?? `signal ${number}`;
}

function errorText(number: number): string {
  const [code, text] = builtin("util").getSystemErrorMap().get(-number) ?? [`error ${number}`, "failed"];
  return number === builtin("os").constants.errno.ENOEXEC
    ? "it is not an executable for this machine"
    : `${text} (${code})`;
}

/** `lastRequest` is the last statement or command that a server received, or empty. */
export function refusalOf({ id, values, bytes }: Report, cpuLimitMs: number, lastRequest: string): Error {
  const [name = "", text = ""] = String(bytes).split("\0");
  const who = name === "" ? "the program" : `\`${name}\``;
  const number = values[0] | 0;

  switch (refusals[id]) {
    case "call":
      return new ProgramError(`${who} used ${callName(number, text)}, which is not simulated`, CALL_LIST);
    case "feature":
      return new ProgramError(`${who} used ${text}, which is not simulated`, OUT_OF_REACH);
    case "executable":
      return new ProgramError(
        `${text} cannot be executed: ${errorText(number)}`,
        number === builtin("os").constants.errno.ENOENT
          ? "If it is a script that exists, its `#!` line names a missing program, or ends with a carriage return (CRLF)."
          : "A script needs a `#!` line, and `chmod +x`.",
      );
    case "folder":
      return new ProgramError(`the working folder ${text} cannot be entered: ${errorText(number)}`);
    case "limit":
      return new ProgramError(
        `${who} exceeded the limit of ${number.toLocaleString("en-US")} ${text} for one instance`,
      );
    case "spinning":
      return new CpuLimitError(
        `${who} computed for more than ${cpuLimitMs / 1000}s of CPU time without waiting${lastRequest && ` after it received \`${lastRequest}\``}`,
        "Its other threads and its clock stand still until it makes a system call, so a loop that waits for either never ends. If it is only slow, raise --run-timeout.",
      );
    case "blocked":
      return new ProgramError(
        `${who} waits for the real machine${number < 0 ? "" : ` in ${callName(number)}`}`,
        OUT_OF_REACH,
      );
    case "killed":
      return new ProgramError(
        `${who} was ended from outside the simulation, by ${signalName(number)}`,
        "The machine may be out of memory.",
      );
    case "assertion":
      return new InternalError(`an assertion about the state of ${who} failed at ${text}`);
    default:
      if ((number === ENOSPC || number === EDQUOT) && text !== "inotify_add_watch") return fullFolderError();
      return new ProgramError(`${who} cannot go on: ${text} failed: ${errorText(number)}`);
  }
}
