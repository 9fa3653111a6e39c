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

export interface Suite {
  readonly language: "python" | "go" | "ruby" | "node" | "php";
  /** Absolute. It has the tests, or the package.json with their script. */
  readonly folder: string;
  /** Takes the path of `folder` from the working folder, which is empty if they are the same. */
  readonly command: (path: string) => string;
}

const runners: readonly (readonly [file: RegExp, language: Suite["language"], command: Suite["command"]])[] = [
  [/^test_.*\.py$|_test\.py$/, "python", (path) => `pytest ${shellQuoted(path || ".")}`],
  [/_test\.go$/, "go", (path) => `go test ${shellQuoted(`./${path}/...`)}`],
  [/_spec\.rb$/, "ruby", (path) => `bundle exec rspec ${shellQuoted(path || ".")}`],
  [/\.test\.[cm]?js$/, "node", (path) => `node --test ${shellQuoted(path || ".")}`],
  [/Test\.php$/, "php", (path) => `vendor/bin/phpunit ${shellQuoted(path || ".")}`],
];

const scriptSuite = (folder: string, script: string): Suite => ({
  language: "node",
  folder,
  command: (path) => `npm run${path && ` --prefix ${shellQuoted(path)}`} ${shellQuoted(script)}`,
});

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

function suitesBelow(root: string, path: readonly string[]): Suite[] {
  const folder = join(root, ...path);
  const names = namesIn(folder);
  const scripts = Object.keys(fieldsOf(manifestIn(folder)["scripts"])).filter((name) => END_TO_END.test(name));
  if (scripts[0] !== undefined && !names.some((name) => /^(playwright|cypress)\.config\./.test(name)))
    return [scriptSuite(folder, scripts[0]), ...(path.length === 0 ? below() : [])];
  const runner = runners.find(([file]) => names.some((name) => file.test(name)));
  // Go keeps such tests beside the code, as in api_integration_test.go.
  const labels = [...path, ...names.filter((name) => name.endsWith("_test.go"))];
  if (runner === undefined || !labels.some((name) => END_TO_END.test(name))) return below();
  return [{ language: runner[1], folder, command: runner[2] }];

  function below(): Suite[] {
    const folders =
      path.length >= MAX_DEPTH ? [] : names.filter((one) => !SKIPPED.test(one) && isFolder(join(folder, one)));
    return folders.flatMap((name) => suitesBelow(root, [...path, name]));
  }
}

/** Tests in a browser are left out. */
export const suitesIn = (root: string): Suite[] => suitesBelow(root, []).slice(0, MAX_SUITES);
