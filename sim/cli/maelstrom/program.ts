/** Finds the program that `--bin` names, and checks that it can be run before anything is started. */
import { accessSync, closeSync, constants, existsSync, openSync, readSync, statSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import type { Program } from "../../real/maelstrom/executable.ts";
import { USUAL_FLOOD_LIMIT } from "../../real/maelstrom/flood.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { shellQuoted } from "../../platform/program.ts";

export function binOf(args: Args): string {
  const bin = args.text("bin");
  if (bin !== undefined && bin !== "") return bin;
  throw new UsageError("--bin is missing", "It names the program that runs a node, such as --bin ./raft.py");
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function headOf(path: string): Buffer {
  const file = openSync(path, "r");
  const head = Buffer.alloc(256);
  try {
    return head.subarray(0, readSync(file, head));
  } finally {
    closeSync(file);
  }
}

/** Checks a script's #! line. The system's own errors blame the wrong file, or it hands the script to a shell. */
function requireInterpreter(bin: string): void {
  const head = headOf(bin);
  const hint = `Fix its first line, or name the interpreter: --bin python3 ${shellQuoted(bin)}`;
  const refuse = (why: string): never => {
    throw new UsageError(`cannot run ${bin}: ${why}`, hint);
  };
  if (/^(\xef\xbb\xbf|\xff\xfe|\xfe\xff)/.test(head.toString("latin1"))) refuse("it starts with a byte order mark");
  const [line, interpreter] = /^#![ \t]*(\S*)[^\n]*/.exec(head.toString()) ?? [];
  // A file with a zero byte is a binary, which needs no #! line.
  if (line === undefined) return head.includes(0) ? undefined : refuse("it is a script without a #! line");
  if (line.endsWith("\r")) refuse("its #! line ends in CRLF, as files saved on Windows do");
  if (!existsSync(interpreter ?? "")) refuse(`its interpreter ${interpreter} does not exist`);
}

/**
 * The file to execute and its arguments. `--bin` is a path or a command on the PATH. Throws a UsageError if it
 * cannot run.
 */
export function programOf(args: Args): Program {
  if (process.platform === "win32") {
    throw new UsageError("executables need POSIX signals, which Windows lacks", "Use WSL.");
  }
  const bin = binOf(args);
  const rest = {
    args: args.texts("arguments"),
    floodLimit: args.whole("flood-limit", 1, 1_000_000_000) ?? USUAL_FLOOD_LIMIT,
  };

  const stat = statSync(bin, { throwIfNoEntry: false });
  if (stat?.isFile() !== true) {
    const folders = bin.includes("/") ? [] : (process.env["PATH"] ?? "").split(delimiter);
    const file = folders.map((folder) => join(folder, bin)).find(isExecutable);
    if (file !== undefined) return { ...rest, file };
    const hint = /\s/.test(bin) ? "Pass arguments as separate words: --bin python3 node.py" : undefined;
    throw new UsageError(
      `cannot run ${bin}: ${stat === undefined ? "there is no such file" : "it is not a file"}`,
      hint,
    );
  }

  // A JavaScript file runs on this Node.js, unless it is executable and has a #! line that does not end in `node`.
  const hasCustomInterpreter = (): boolean => isExecutable(bin) && /^#!(?!.*\bnode\r?\n)/.test(headOf(bin).toString());
  if (/\.[cm]?js$/i.test(bin) && !hasCustomInterpreter()) {
    return { ...rest, file: process.execPath, args: [resolve(bin), ...rest.args] };
  }
  if (!isExecutable(bin)) {
    throw new UsageError(`cannot run ${bin}: it is not executable`, `Run: chmod +x ${shellQuoted(bin)}`);
  }
  requireInterpreter(bin);
  return { ...rest, file: resolve(bin) };
}
