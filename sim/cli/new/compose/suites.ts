/** Finds a project's own end-to-end tests, by the usual names of their folders and scripts. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isFolder } from "../../../services/compose/files.ts";
import { fieldsOf, type Fields } from "../../../services/compose/values.ts";
import { shellQuoted } from "../../program.ts";

const END_TO_END = /(^|[:_-])(e2e|end[_-]?to[_-]?end|integration|acceptance|smoke|system|functional)($|[:_-])/i;
export const SKIPPED = /^(\.|node_modules$|vendor$|venv$|site-packages$)/;
const MAX_DEPTH = 3;
const MAX_SUITES = 3;

const runners: readonly (readonly [file: RegExp, command: (folder: string) => string])[] = [
  [/^test_.*\.py$|_test\.py$/, (folder) => `pytest ${shellQuoted(folder)}`],
  [/_test\.go$/, (folder) => `go test ${shellQuoted(`./${folder}/...`)}`],
  [/_spec\.rb$/, (folder) => `bundle exec rspec ${shellQuoted(folder)}`],
  [/\.test\.[cm]?js$/, (folder) => `node --test ${shellQuoted(folder)}`],
  [/Test\.php$/, (folder) => `vendor/bin/phpunit ${shellQuoted(folder)}`],
];

export function manifestIn(folder: string): Fields {
  try {
    return fieldsOf(JSON.parse(readFileSync(join(folder, "package.json"), "utf8")));
  } catch {
    return {};
  }
}

export function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).toSorted();
  } catch {
    return []; // A data folder that a container's user owns.
  }
}

function suitesBelow(root: string, path: readonly string[]): string[] {
  const [folder, written] = [join(root, ...path), path.join("/")];
  const names = namesIn(folder);
  const prefix = path.length === 0 ? "" : ` --prefix ${shellQuoted(written)}`;
  const scripts = Object.keys(fieldsOf(manifestIn(folder)["scripts"])).filter((name) => END_TO_END.test(name));
  if (scripts[0] !== undefined && !names.some((name) => /^(playwright|cypress)\.config\./.test(name)))
    return [`npm run${prefix} ${shellQuoted(scripts[0])}`, ...(path.length === 0 ? below() : [])];
  const runner = runners.find(([file]) => names.some((name) => file.test(name)));
  return runner !== undefined && path.some((name) => END_TO_END.test(name)) ? [runner[1](written)] : below();

  function below(): string[] {
    const folders =
      path.length >= MAX_DEPTH ? [] : names.filter((one) => !SKIPPED.test(one) && isFolder(join(folder, one)));
    return folders.flatMap((name) => suitesBelow(root, [...path, name]));
  }
}

/** The commands that run them from `root`. Tests in a browser are left out. */
export const suitesIn = (root: string): string[] => suitesBelow(root, []).slice(0, MAX_SUITES);
