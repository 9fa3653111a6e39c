/** Finds a project's own tests, by the usual names of their folders and scripts. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { isFolder, readSource } from "../../../services/compose/files.ts";
import { fieldsOf, type Fields } from "../../../services/compose/values.ts";
import { shellQuoted } from "../../program.ts";
import { GO_PROGRAM, goTags } from "./go-suite.ts";

const END_TO_END = /(^|[:_-])(e2e|end[_-]?to[_-]?end|integration|acceptance|smoke|system|functional)($|[:_-])/i;
export const TEST_FOLDER = /^(tests?|__tests?__|spec|e2e)$/;
/** The placeholder of `npm init`, and the runners of front ends. */
const NO_SUITE =
  /no test specified|\b(playwright|cypress|testcafe|karma|protractor|react-scripts|vue-cli-service|ng)\b/;
export const SKIPPED = /^(\.|node_modules$|vendor$|venv$|site-packages$)/;
const MAX_DEPTH = 3;
const MAX_SUITES = 3;

export interface Suite {
  readonly language: "python" | "go" | "ruby" | "node" | "php";
  /** Absolute. It has the tests, or the package.json with their script. */
  readonly folder: string;
  /** Its name says so. Any other suite may have only unit tests. */
  readonly isEndToEnd: boolean;
  /** Go's build tags. */
  readonly tags?: readonly string[];
  /** Takes the path of `folder` from the working folder, which is empty if they are the same. */
  readonly command: (path: string) => string;
}

const runners: readonly (readonly [file: RegExp, language: Suite["language"], command: Suite["command"]])[] = [
  [/^test_.*\.py$|_test\.py$/, "python", (path) => `pytest ${shellQuoted(path || ".")}`],
  [/_test\.go$/, "go", (path) => `${path && `cd ${shellQuoted(path)} && `}./${GO_PROGRAM}`],
  [/_spec\.rb$/, "ruby", (path) => `bundle exec rspec ${shellQuoted(path || ".")}`],
  [/\.test\.[cm]?js$/, "node", (path) => `node --test ${shellQuoted(path || ".")}`],
  [/Test\.php$/, "php", (path) => `vendor/bin/phpunit ${shellQuoted(path || ".")}`],
];

const scriptSuite = (folder: string, script: string): Suite => ({
  language: "node",
  folder,
  isEndToEnd: END_TO_END.test(script),
  command: (path) => `npm run${path && ` --prefix ${shellQuoted(path)}`} ${shellQuoted(script)}`,
});

export function manifestIn(folder: string): Fields {
  try {
    return fieldsOf(JSON.parse(readSource(join(folder, "package.json")).text));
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

function testScriptIn(folder: string, names: readonly string[]): string | undefined {
  const scripts = Object.entries(fieldsOf(manifestIn(folder)["scripts"]))
    .filter(([name, command]) => !/^(pre|post)|watch|debug/.test(name) && !NO_SUITE.test(String(command)))
    .map(([name]) => name);
  const usesBrowser = names.some((name) => /^(playwright|cypress)\.config\./.test(name));
  return scripts.find((name) => END_TO_END.test(name) && !usesBrowser) ?? scripts.find((name) => name === "test");
}

function suiteOfFiles(root: string, path: readonly string[], names: readonly string[]): Suite | undefined {
  const [, language, command] = runners.find(([file]) => names.some((name) => file.test(name))) ?? [];
  if (language === undefined || command === undefined) return undefined;
  const folder = join(root, ...path);
  const tags = goTags(folder, names);
  // Go keeps such tests beside the code, as in api_integration_test.go.
  const labels = [...path, ...tags, ...names.filter((name) => name.endsWith("_test.go"))];
  if (labels.some((name) => END_TO_END.test(name))) return { language, folder, command, tags, isEndToEnd: true };
  const top = path.findIndex((name) => TEST_FOLDER.test(name));
  if (top < 0 || path.includes("unit") || language === "node") return undefined;
  const whole = language === "go" ? folder : join(root, ...path.slice(0, top + 1));
  return { language, folder: whole, command, tags, isEndToEnd: false };
}

/** `hasScript`: a folder above has a test script, which knows the runner of its JavaScript files. */
function suitesBelow(root: string, path: readonly string[], hasScript: boolean): Suite[] {
  const folder = join(root, ...path);
  const names = namesIn(folder);
  const script = testScriptIn(folder, names);
  const files = hasScript ? names.filter((name) => !name.endsWith("js")) : names;
  const own = script === undefined ? suiteOfFiles(root, path, files) : scriptSuite(folder, script);
  const isLast = path.length >= MAX_DEPTH || (own?.isEndToEnd === true && path.length > 0);
  const folders = isLast ? [] : names.filter((one) => !SKIPPED.test(one) && isFolder(join(folder, one)));
  const others = folders.flatMap((name) => suitesBelow(root, [...path, name], hasScript || script !== undefined));
  return own === undefined ? others : [own, ...others];
}

/** The end-to-end suites, or else the others. Tests in a browser are left out. */
export function suitesIn(root: string): Suite[] {
  const all = [...new Map(suitesBelow(root, [], false).map((suite) => [suite.folder, suite])).values()];
  const endToEnd = all.filter(({ isEndToEnd }) => isEndToEnd);
  return (endToEnd.length > 0 ? endToEnd : all).slice(0, MAX_SUITES);
}
