/** Finds the commands with which a project starts its test runners: in its scripts, its Makefile and its CI. */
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
  /** The shell's words, with their quotes. */
  readonly variables: readonly string[];
  /** Those that are left out, because they have an address outside the project or need the project's shell. */
  readonly dropped?: readonly string[];
  readonly args: readonly string[];
}

export const DJANGO = "python manage.py test";

/** What precedes a runner is dropped, such as `docker compose exec api` or `coverage run`. */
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
const ONLY_MENTIONS = /^(echo|printf|which|command)\b| (install|add|require) |--(version|help|collect-only)\b/;
/** Coverage only slows a run. */
const COVERAGE = / --(cov|cov-(report|config|fail-under)|coverage-\w+)(=\S*| [^\s-]\S*)?(?!\S)| --cov\S*/g;
const FORWARDED = / "?\$([@*]|\{[@*]\}|\(\w*(args|opts|flags)\))"?/gi;
const ASSIGNMENT = /^[A-Z_][A-Z\d_]*=/;
const WORD = /(?:"[^"]*"|'[^']*'|[^\s"'])+/g;

export const unquoted = (word: string): string => word.replace(/["']/g, "");

function commandsIn(script: string, source: string, start: string): DeclaredCommand[] {
  let workdir = start;
  const exported: string[] = [];
  return script.split(/\n|&&|[;|]/).flatMap((part) => {
    const line = outsideSubshell(part.replace(/(^|\s)(#|\d?>).*/, ""))
      .replace(COVERAGE, "")
      .replace(FORWARDED, "")
      .trim();
    if (line.startsWith("export ")) exported.push(...(line.match(WORD) ?? []));
    if (/^cd [^$]+$/.test(line)) workdir = join(workdir, unquoted(line.slice("cd ".length)));
    const [pattern, language, runner] = RUNNERS.find(([one]) => one.test(line)) ?? [];
    const found = pattern?.exec(line);
    if (!found || language === undefined || ONLY_MENTIONS.test(line)) return [];
    const rest = line.slice(found.index + found[0].length);
    if (/[$`]/.test(rest)) return [];
    const before = [...exported, ...(line.slice(0, found.index).match(WORD) ?? [])];
    const usesCompose = IN_SERVICE.test(line);
    // An address in a variable is that of the developer's machine or of CI, unless it is passed into a service.
    // The test reaches the published ports on localhost.
    const variables = before.filter((word, at) => {
      const isPassed = usesCompose && /^(-e|--env)$/.test(before[at - 1] ?? "");
      const isKept = isPassed || /localhost|127\.0/.test(word) || !/[:@]/.test(word);
      return ASSIGNMENT.test(word) && !/[$`]|^DOCKER_/.test(word) && isKept;
    });
    const dropped = before.filter((word) => ASSIGNMENT.test(word) && !variables.includes(word));
    const args = rest.match(WORD) ?? [];
    return { source, workdir, language, runner: runner ?? found[0], usesCompose, variables, dropped, args };
  });
}

const joinedLines = (text: string): string => text.replaceAll("\r", "").replace(/[ \t]*\\\n\s*/g, " ");

/** Each line of a recipe has its own shell. */
function recipesOf(makefile: string): string[] {
  const values = new Map([...makefile.matchAll(/^(\w+) *[:?]?= *(.*)$/gm)].map(([, name, value]) => [name, value]));
  const expanded = makefile.replace(/\$[({](\w+)[)}]/g, (whole, name: string) => values.get(name) ?? whole);
  return expanded.split("\n").flatMap((line) => (line.startsWith("\t") ? line.replace(/^\s+[@-]*/, "") : []));
}

/** The steps of GitHub Actions and the scripts of GitLab CI, each with its working folder. */
function stepsOf(yaml: string): { readonly script: string; readonly folder: string }[] {
  try {
    const file = fieldsOf(parse(yaml, { logLevel: "error" }));
    return Object.values(fieldsOf(file["jobs"] ?? file))
      .map(fieldsOf)
      .flatMap((job) => {
        const defaults = [job, file].map((one) => fieldsOf(fieldsOf(one["defaults"])["run"]));
        const steps = [job["steps"] ?? { run: [job["script"]].flat().join("\n") }].flat().map(fieldsOf);
        return steps.map((step) => ({
          script: joinedLines(textOf(step["run"]) ?? ""),
          folder: [step, ...defaults].map((one) => textOf(one["working-directory"])).find(Boolean) ?? ".",
        }));
      });
  } catch {
    return []; // CI cannot run such a file either.
  }
}

const pathsIn = (folder: string, name: RegExp): string[] =>
  namesIn(folder).flatMap((one) => (name.test(one) ? join(folder, one) : []));

/** `home` is the folder of one package of the project. Its own commands come first. */
export function declaredCommands(root: string, home: string): DeclaredCommand[] {
  const sourceOf = (path: string): string => relative(root, path).replaceAll("\\", "/");
  const local = [...new Set([home, root])].flatMap((folder) => [
    ...[".", "scripts", "script", "bin"]
      .flatMap((name) => pathsIn(join(folder, name), /^[\w-]*(test|e2e)[\w-]*(\.sh)?$/))
      .flatMap((path) => commandsIn(joinedLines(textIn(path)), sourceOf(path), folder)),
    ...pathsIn(folder, /^(gnu)?makefile$/i).flatMap((path) =>
      recipesOf(joinedLines(textIn(path))).flatMap((line) => commandsIn(line, sourceOf(path), folder)),
    ),
  ]);
  const ofCi = [...pathsIn(join(root, ".github/workflows"), /\.ya?ml$/), join(root, ".gitlab-ci.yml")].flatMap((path) =>
    stepsOf(textIn(path)).flatMap(({ script, folder }) => commandsIn(script, sourceOf(path), join(root, folder))),
  );
  return [...local, ...ofCi];
}
