/** esbuild's errors as input errors. */
import type { BuildFailure, Message } from "esbuild";
import { InputError, type Diagnostic } from "../../../scenario/reading/diagnostics.ts";
import { builtin, displayPath } from "../../../platform/machine.ts";

/** The messages of a failed build. Throws any other error again. */
export function messagesOf(error: unknown): Message[] {
  const { errors } = error as Partial<BuildFailure>;
  if (errors === undefined) throw error;
  return errors;
}

/** `root` is the folder in which esbuild ran. */
export const inputError = (messages: readonly Message[], root: string): InputError =>
  new InputError(messages.map((message) => encodingProblemIn(message, root) ?? fromEsbuild(message, root)));

/** esbuild reads only UTF-8, and reports a file in UTF-16 as a stray byte in its first line. */
export function encodingProblemIn({ location, text }: Message, root: string): Diagnostic | undefined {
  if (location?.line !== 1 || !/^Unexpected "\\x(ff|fe|00)"/.test(text)) return undefined;
  const file = displayPath(builtin("path").resolve(root, location.file));
  return { file, line: 1, column: 1, message: "this file is saved as UTF-16", hint: "Save it as UTF-8." };
}

function fromEsbuild({ location, text: message }: Message, root: string): Diagnostic {
  if (location === null) return { file: displayPath(root), line: 1, column: 1, message };
  return {
    file: displayPath(builtin("path").resolve(root, location.file)),
    line: location.line,
    // esbuild counts columns in bytes.
    column: Buffer.from(location.lineText).subarray(0, location.column).toString().length + 1,
    excerpt: location.lineText,
    length: Math.max(1, location.length),
    message,
  };
}
