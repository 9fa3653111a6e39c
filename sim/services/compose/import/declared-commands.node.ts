/**
 * Finds the commands with which a project starts its test runners, in its shell scripts, Makefile and CI files.
 * Nothing is executed: a script is split into commands, and each is matched against the known runners.
 * For example, `DEBUG=1 pytest -x` has the variable `DEBUG=1`, the runner `pytest` and the argument `-x`.
 */
import { join, relative } from "node:path";
import { parse } from "yaml";
import { fieldsOf, textOf } from "../values.ts";
import { namesIn, textIn } from "./project-files.node.ts";
import { outsideSubshell } from "./shell-syntax.node.ts";

export interface DeclaredCommand {
  /** The file that has it, from the project's root. */
  readonly source: string;
  /** Absolute. */
  readonly workdir: string;
  readonly language: "python" | "ruby" | "php" | "node";
  readonly runner: string;
  /** It runs in a service, through `docker compose exec` or `run`. */
  readonly usesCompose: boolean;
  /** The assignments for the runner, as shell words with their quotes. */
  readonly variables: readonly string[];
  /** Assignments that are omitted, because they have an address outside the project or need the project's shell. */
  readonly dropped?: readonly string[];
  readonly args: readonly string[];
}

export const DJANGO = "python manage.py test";

/**
 * Each runner's pattern, its language, and the command to use if that is not the matched text. What precedes the match
 * is dropped, such as `docker compose exec api` or `coverage run`.
 */
const RUNNERS: readonly (readonly [RegExp, DeclaredCommand["language"], runner?: string])[] = [
  [/manage\.py test(?!\S)/, "python", DJANGO],
  [/(?<!\S)((uv|poetry|pipenv) run (python3? -m )?|python3? -m )(pytest|unittest)(?!\S)/, "python"],
  [/-m pytest(?!\S)/, "python", "python -m pytest"],
  [/-m unittest(?!\S)/, "python", "python -m unittest"],
  [/(?<![^\s/])py\.?test(?!\S)/, "python", "pytest"],
  [/(?<![^\s/])rspec(?!\S)/, "ruby", "bundle exec rspec"],
  [/artisan test(?!\S)/, "php", "php artisan test"],
  [/(vendor\/)?bin\/(phpunit|pest)(?!\S)/, "php"],
  [/(?<!\S)(npm|pnpm|yarn)( run)?(?= )/, "node"],
];
const IN_SERVICE = /\bdocker[ -]compose\b.* (exec|run) /;
/** A command that names a runner without running tests. */
const ONLY_MENTIONS = /^(echo|printf|which|command)\b| (install|add|require) |--(version|help|collect-only)\b/;
/** The options for coverage. They are removed, because they only slow a run. */
const COVERAGE = / --(cov|cov-(report|config|fail-under)|coverage-\w+)(=\S*| [^\s-]\S*)?(?!\S)| --cov\S*/g;
/** A script's or recipe's forwarded arguments, such as `"$@"` or `$(ARGS)`. */
const FORWARDED = / "?\$([@*]|\{[@*]\}|\(\w*(args|opts|flags)\))"?/gi;
const ASSIGNMENT = /^[A-Z_][A-Z\d_]*=/;
const WORD = /(?:"[^"]*"|'[^']*'|[^\s"'])+/g;

export const unquoted = (word: string): string => word.replace(/["']/g, "");

/** The test commands of one script, which starts in the folder `start`. `cd` and `export` apply to later commands. */
function commandsIn(script: string, source: string, start: string): DeclaredCommand[] {
  let workdir = start;
  const exported: string[] = [];
  return script.split(/\n|&&|[;|]/).flatMap((part) => {
    // Remove comments and redirections of the output.
    const line = outsideSubshell(part.replace(/(^|\s)(#|\d?>).*/, ""))
      .replace(COVERAGE, "")
      .replace(FORWARDED, "")
      .trim();
    if (line.startsWith("export ")) exported.push(...(line.match(WORD) ?? []));
    if (/^cd [^$]+$/.test(line)) workdir = join(workdir, unquoted(line.slice("cd ".length)));

    const [pattern, language, runner] = RUNNERS.find(([candidate]) => candidate.test(line)) ?? [];
    const found = pattern?.exec(line);
    if (!found || language === undefined) return [];
    if (ONLY_MENTIONS.test(line)) return [];
    const rest = line.slice(found.index + found[0].length);
    const hasShellExpansion = /[$`]/.test(rest);
    if (hasShellExpansion) return [];

    const before = [...exported, ...(line.slice(0, found.index).match(WORD) ?? [])];
    const usesCompose = IN_SERVICE.test(line);
    // A variable with an address is dropped, because that address belongs to the developer's machine or to CI. It is
    // kept if it is passed into a service, or if it names localhost, where the test reaches the published ports.
    const variables = before.filter((word, at) => {
      if (!ASSIGNMENT.test(word) || /[$`]|^DOCKER_/.test(word)) return false;
      const isPassedToService = usesCompose && /^(-e|--env)$/.test(before[at - 1] ?? "");
      const hasRemoteAddress = /[:@]/.test(word) && !/localhost|127\.0/.test(word);
      return isPassedToService || !hasRemoteAddress;
    });
    const dropped = before.filter((word) => ASSIGNMENT.test(word) && !variables.includes(word));
    const args = rest.match(WORD) ?? [];
    return { source, workdir, language, runner: runner ?? found[0], usesCompose, variables, dropped, args };
  });
}

const joinedLines = (text: string): string => text.replaceAll("\r", "").replace(/[ \t]*\\\n\s*/g, " ");

/** The recipe lines of a Makefile, with simple variables expanded. Each line runs in its own shell. */
function recipesOf(makefile: string): string[] {
  const values = new Map([...makefile.matchAll(/^(\w+) *[:?]?= *(.*)$/gm)].map(([, name, value]) => [name, value]));
  const expanded = makefile.replace(/\$[({](\w+)[)}]/g, (reference, name: string) => values.get(name) ?? reference);
  return expanded.split("\n").flatMap((line) => (line.startsWith("\t") ? line.replace(/^\s+[@-]*/, "") : []));
}

/** The steps of GitHub Actions and the scripts of GitLab CI, each with its working folder. */
function stepsOf(yaml: string): { readonly script: string; readonly folder: string }[] {
  try {
    const file = fieldsOf(parse(yaml, { merge: true, logLevel: "error" }));
    return Object.values(fieldsOf(file["jobs"] ?? file))
      .map(fieldsOf)
      .flatMap((job) => {
        const defaults = [job, file].map((scope) => fieldsOf(fieldsOf(scope["defaults"])["run"]));
        // A GitLab job has a `script` in place of `steps`.
        const written = job["steps"] ?? { run: [job["script"]].flat().join("\n") };
        const steps = [written].flat().map(fieldsOf);
        return steps.map((step) => ({
          script: joinedLines(textOf(step["run"]) ?? ""),
          folder: [step, ...defaults].map((scope) => textOf(scope["working-directory"])).find(Boolean) ?? ".",
        }));
      });
  } catch {
    return []; // CI cannot run such a file either.
  }
}

const pathsIn = (folder: string, name: RegExp): string[] =>
  namesIn(folder).flatMap((entry) => (name.test(entry) ? join(folder, entry) : []));

const SCRIPT_FOLDERS = [".", "scripts", "script", "bin"];
const TEST_SCRIPT = /^[\w-]*(test|e2e)[\w-]*(\.sh)?$/;

/** `home` is the folder of one package. Its scripts and Makefile come first, then the root's, and then CI. */
export function declaredCommands(root: string, home: string): DeclaredCommand[] {
  const sourceOf = (path: string): string => relative(root, path).replaceAll("\\", "/");

  const commands: DeclaredCommand[] = [];
  const addCommands = (script: string, path: string, workdir: string): void => {
    commands.push(...commandsIn(script, sourceOf(path), workdir));
  };

  for (const folder of new Set([home, root])) {
    const scripts = SCRIPT_FOLDERS.flatMap((name) => pathsIn(join(folder, name), TEST_SCRIPT));
    for (const path of scripts) addCommands(joinedLines(textIn(path)), path, folder);

    for (const path of pathsIn(folder, /^(gnu)?makefile$/i)) {
      for (const recipe of recipesOf(joinedLines(textIn(path)))) addCommands(recipe, path, folder);
    }
  }

  const ciFiles = [...pathsIn(join(root, ".github/workflows"), /\.ya?ml$/), join(root, ".gitlab-ci.yml")];
  for (const path of ciFiles) {
    for (const { script, folder } of stepsOf(textIn(path))) addCommands(script, path, join(root, folder));
  }
  return commands;
}
