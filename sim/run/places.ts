/** Finds the line of the user's code at which an error was thrown, from its stack trace. */
import { tellPlacesBy } from "../runtime/thrown.ts";

/**
 * Matches a frame, such as `at onWrite (file:///home/me/hearsay.ts:12:9)` or
 * `onWrite@https://example.org/hearsay.js:12:9`.
 */
const FRAME = /(?:\(|@|\bat )([^()\n@]*?):(\d+):\d+\)?$/gm;

/** A frame's path without `file://`, a query or a fragment. */
const plain = (file: string): string => file.replace(/^(?:file:\/\/)?/, "").replace(/[?#].*$/, "");

/** This file's path. It is taken from a stack trace, because a plain script bundle has no `import.meta`. */
const here = plain([...(new Error().stack ?? "").matchAll(FRAME)][0]?.[1] ?? "");
/** The folder of Splitbrain's own code, as sources or as built. */
const packageFolder = here.replace(/\/(?:sim|\.dist)\/.*$/, "/");
const isOwn = (file: string): boolean =>
  file.startsWith(packageFolder) && /^(?:sim|\.dist)\//.test(file.slice(packageFolder.length));

/** The innermost frame that is not in Splitbrain, the engine or a package, if there is one. */
export function callerIn({ stack = "" }: Error): { readonly file: string; readonly line: string } | undefined {
  for (const [, from, line] of stack.matchAll(FRAME)) {
    const file = plain(from as string);
    if (!file.includes("/") || file.startsWith("node:") || file.includes("/node_modules/") || isOwn(file)) continue;
    return { file, line: line! };
  }
  return undefined;
}

/** Whether the caller is in the one script into which this program was bundled, as for a browser. */
export const isInOwnScript = (error: Error): boolean => callerIn(error)?.file === here;

/** The file name and line of that frame, such as `hearsay.ts:12`. */
export function placeInStack(error: Error): string | undefined {
  const frame = callerIn(error);
  return frame && `${frame.file.slice(frame.file.lastIndexOf("/") + 1)}:${frame.line}`;
}

// Importing this file makes the runtime use it to locate the errors that handlers throw.
tellPlacesBy(placeInStack);
