/** The files of a Compose project, and places in them. */
import { wholeText } from "../../input/decode.ts";
import { InputError, inputError, type Diagnostic } from "../../scenario/reading/diagnostics.ts";
import { Source } from "../../scenario/reading/document.ts";
import type { Place } from "../../scenario/services/composed.ts";
import { builtin, displayPath } from "../../platform/machine.ts";

export type { Place };

export const problemAt = ({ source, from, to }: Place, message: string, hint?: string): Diagnostic =>
  source.diagnostic(from, to, message, hint);

export const errorAt = (place: Place, message: string, hint?: string): InputError =>
  new InputError([problemAt(place, message, hint)]);

const MAX_BYTES = 2_000_000;

/** `other` is a socket, a named pipe or a device. */
export function kindAt(path: string): "file" | "folder" | "other" | undefined {
  try {
    const status = builtin("fs").statSync(path);
    if (status.isDirectory()) return "folder";
    return status.isFile() ? "file" : "other";
  } catch {
    return undefined;
  }
}

export const isFile = (path: string): boolean => kindAt(path) === "file";
export const isFolder = (path: string): boolean => kindAt(path) === "folder";

/** Throws an InputError. */
export function readSource(path: string): Source {
  const { readFileSync, statSync } = builtin("fs");
  const name = displayPath(path);
  let bytes: Uint8Array | undefined;
  try {
    bytes = statSync(path).size > MAX_BYTES ? undefined : readFileSync(path);
  } catch (error) {
    throw inputError(name, `cannot read this file: ${(error as NodeJS.ErrnoException).code}`);
  }
  if (bytes === undefined) throw inputError(name, `this file is larger than the limit of ${MAX_BYTES / 1e6} MB`);
  return new Source(name, wholeText([bytes], name).replaceAll("\r\n", "\n"));
}

/** As Compose resolves a path of the host, in which `~` is the home folder. */
export function hostPath(folder: string, path: string): string {
  const expanded = path.replace(/^~(?=\/|$)/, () => builtin("os").homedir());
  return builtin("path").resolve(folder, expanded.replaceAll("\\", "/"));
}
