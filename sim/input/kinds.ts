/** Recognizes a file that was given to the wrong command by how it begins, and says what to do with it. */
import { inputError, InputError } from "../scenario/reading/diagnostics.ts";

export interface Kind {
  /** What the file is, such as `the trace of a run`. */
  readonly what: string;
  /** What to do with it. */
  readonly cure: string;
}

const SPREADSHEET: Kind = {
  what: "a spreadsheet or a zip archive",
  cure: "save the sheet as CSV (UTF-8), or extract the archive",
};
const PICTURE: Kind = { what: "an image", cure: "copy the text from its original source into a text file" };
export const SCENARIO: Kind = { what: "a scenario", cure: "run it with `splitbrain run`, which writes a history" };
export const HISTORY: Kind = { what: "a history", cure: "check it with `splitbrain check`" };
export const RESULT: Kind = { what: "the result of a run", cure: "use the scenario or history file instead" };

type Patterns = readonly (readonly [pattern: RegExp, kind: Kind])[];

/** The patterns for a file's first bytes. */
const binaryKinds: Patterns = [
  [
    /^SPLITBRN/,
    {
      what: "the trace of a run",
      cure: "replay it with `splitbrain view`; the history for `splitbrain check` is in the same folder",
    },
  ],
  [/^(PK\u0003\u0004|\u00d0\u00cf\u0011\u00e0)/, SPREADSHEET],
  [/^(\u0089PNG|\u00ff\u00d8\u00ff|GIF8)/, PICTURE],
  [/^%PDF/, { what: "a PDF", cure: "copy its text into a text file" }],
];

/** The patterns for a file's first bytes or lines. The first that matches decides. */
const kinds: Patterns = [
  ...binaryKinds,
  [/^<!doctype html>[^]*<title>Splitbrain/i, { what: "a page that Splitbrain wrote", cure: "open it in a browser" }],
  [
    /^\s*<(!doctype|html)\b/i,
    { what: "a web page", cure: "download the file itself; on GitHub, use the `Raw` button" },
  ],
  [
    /^\{"sum":"[0-9a-f]+","entry":/,
    {
      what: "the journal of a hunt or sweep",
      cure: "to continue from it, repeat the `hunt` or `sweep` command with --resume",
    },
  ],
  [/^\s*\{\s*"version"[^]*"verdict"\s*:/, RESULT],
  // Its examples may look like any of the following.
  [/^```/m, { what: "a Markdown document", cure: "copy the example that you want into a file of its own" }],
  [/:type\s+:(invoke|ok|fail|info)\b|"type"\s*:\s*"(invoke|ok|fail|info)"|^.*\s:invoke\s+:\w/m, HISTORY],
  [
    /^(import|export)\s.*|\bdefine(Protocol|Model)\(/m,
    {
      what: "a module",
      cure: "load a protocol module from a scenario (`protocol: ./my-protocol.ts`), and a model module with `check --model`",
    },
  ],
  [/^(\s*#.*\n)*(---\s*\n)?\s*\{?\s*"?(version|name|description|protocol)"?\s*:[^]*\bprotocol"?\s*:/, SCENARIO],
  [
    /^apiVersion:[^]*^kind:|^kind:[^]*^apiVersion:/m,
    { what: "a Kubernetes manifest", cure: "use a scenario, which begins with a line such as `protocol: raft`" },
  ],
  [
    /^\|.*\|\r?\n\|[ :|-]+\|\r?$/m,
    { what: "a Markdown report", cure: "read it as text; for the report of a sweep, open the `.sweep.html` beside it" },
  ],
];

/** The kind of a file with this beginning, or undefined if it is not recognized. */
export function kindOf(beginning: string, patterns = kinds): Kind | undefined {
  return patterns.find(([pattern]) => pattern.test(beginning))?.[1];
}

export const binaryKindOf = (beginning: string): Kind | undefined => kindOf(beginning, binaryKinds);

const PREFIX_LENGTH = 4096;

/** If the file is recognized as something else, an error that says so. Otherwise the original error. */
export function notAScenario(error: unknown, text: string, file: string): unknown {
  return insteadOf(error, text, file, SCENARIO);
}

export function notAHistory(error: unknown, text: string, file: string): unknown {
  if (error instanceof InputError && isOtherJson(text.slice(0, PREFIX_LENGTH))) {
    return inputError(file, "this is not a history", "a history lists events, each with `process`, `type` and `f`");
  }
  return insteadOf(error, text, file, HISTORY);
}

const OPERATION_FIELD = '"(f|process|value|input|output|history|operations|events)"\\s*:';

/** One object over many lines, such as a `package.json`, with nothing that belongs to an operation. */
function isOtherJson(beginning: string): boolean {
  const indentation = /^\s*\{\s*\n([ \t]*)"/.exec(beginning)?.[1];
  if (indentation === undefined) return false;

  // An operation is at the top or in a list. Elsewhere, `events` or `process` may be the name of a dependency.
  const hasFieldAtTop = new RegExp(`^${indentation}${OPERATION_FIELD}`, "im").test(beginning);
  const hasFieldInList = new RegExp(`\\[\\s*\\{[^\\]]*${OPERATION_FIELD}`, "i").test(beginning);
  return !hasFieldAtTop && !hasFieldInList && kindOf(beginning) === undefined;
}

function insteadOf(error: unknown, text: string, file: string, expected: Kind): unknown {
  const kind = error instanceof InputError ? kindOf(text.slice(0, PREFIX_LENGTH)) : undefined;
  return kind === undefined || kind === expected
    ? error
    : inputError(file, `this is ${kind.what}, not ${expected.what}`, kind.cure);
}
