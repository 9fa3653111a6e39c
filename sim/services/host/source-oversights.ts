/** The oversights that only a test's source text can show or rule out. */
import type { Oversights } from "../../runtime/process.ts";
import { bareCode } from "./bare-code.ts";
import { helpersIn, type Exports } from "./exports.ts";

type Files = readonly { readonly name: string; readonly text: string }[];

const MAX_STATEMENT_LINES = 6;

/** The text from this line to the next semicolon that ends a line. */
function statementAt(place: string, files: Files): string | undefined {
  const [, path, line] = /^(.*):(\d+)$/.exec(place) ?? [];
  const file = files.find(({ name }) => `/${name}`.endsWith(`/${path}`) || `/${path}`.endsWith(`/${name}`));
  const lines =
    file &&
    bareCode(file)
      .split("\n")
      .slice(Number(line) - 1);
  return lines?.slice(0, MAX_STATEMENT_LINES).join("\n").split(/;\s*$/m)[0];
}

/** `assert.equal(found, undefined)` means what it says, and `assert.ok(body.items)` tests that the field exists. */
function isIntended(reason: Oversights["vacuous"][number]["reason"], statement: string | undefined): boolean {
  if (reason === "undefined") return statement === undefined || /\b(undefined|void)\b/.test(statement);
  return reason === "array" && !/\.(filter|map)\(/.test(statement ?? "");
}

export function checkedAgainstSource(found: Oversights, exports: Exports, files: Files): Oversights {
  const vacuous = found.vacuous.filter(({ place, reason }) => !isIntended(reason, statementAt(place, files)));
  const helpers = helpersIn(exports);
  const words =
    helpers.length === 0 ? [] : files.flatMap((file) => bareCode(file).match(/[\p{ID_Continue}$]+/gu) ?? []);
  const uncalled = helpers.filter((name) => words.indexOf(name) === words.lastIndexOf(name));
  return { ...found, vacuous, uncalled };
}

const THROWS = /\bthrow\b|\breject\(/;

/** Whether a test's `check` may be able to fail without an assertion. */
export const mayThrow = (files: Files): boolean =>
  files.some((file) => THROWS.test(file.text) && THROWS.test(bareCode(file)));
