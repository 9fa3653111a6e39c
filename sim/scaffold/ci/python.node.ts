/**
 * The steps of a CI workflow that set up Python for a project's commands. All packages go into one interpreter, with
 * pip: those of the requirements files, and the well-known tools that the commands start. If a command runs a program
 * of a virtual environment, such as `.venv/bin/pytest`, the workflow creates that environment and installs there.
 */
import { basename, join, posix } from "node:path";
import { isFile, readSource } from "../../services/compose/files.ts";
import { posixQuoted } from "../../platform/program.ts";
import { namesIn } from "../../services/compose/import/project-files.node.ts";

/** Maps a well-known program or module to the pip package that provides it. */
const TOOLS = new Map([
  ..."pytest behave gunicorn uvicorn hypercorn daphne flask django celery rq dramatiq alembic"
    .split(" ")
    .map((name) => [name, name] as const),
  ["py.test", "pytest"],
  ["django-admin", "django"],
]);
const INTERPRETER = /^python[\d.]*$/;
/** A program in a virtual environment, such as `.venv/bin/pytest` or `/app/env/bin/python`. Captures the folder. */
const IN_VENV = /^(?:\/app\/|\.\/)?((?:[\w.-]+\/)*[\w.-]*env)\/bin\//;
/** Captures the module in `python -m pytest`. */
const RUNS_MODULE = /\bpython[\d.]* (?:-\w+ )*-m (\w+)/g;
/** `requirements.txt`, `requirements-dev.txt`, `test_requirements.txt` and the like. */
const REQUIREMENTS = /^((dev|tests?)[-_]requirements|requirements([-_.](dev|tests?|e2e))?)\.txt$/;
const TEST_FOLDERS = ["tests", "test", "e2e", "tests/e2e"];

export interface Python {
  /** Lines of the workflow. */
  readonly steps: readonly string[];
  /** The arguments of `pip install`. It may be empty. */
  readonly packages: string;
  /** Advice for the user, about what the steps do not cover. */
  readonly notes: readonly string[];
}

export const step = (command: string): string => `- run: ${JSON.stringify(command)}`;

/** Whether pip, not apt, must provide the program. apt's package would install it for another interpreter. */
export const isPythonProgram = (program: string): boolean =>
  INTERPRETER.test(basename(program)) || TOOLS.has(basename(program));

/** The requirements files in these folders, and in their usual folders for tests. */
function requirementsIn(root: string, folders: readonly string[]): string[] {
  const candidates = new Set(
    folders.flatMap((folder) => [".", ...TEST_FOLDERS].map((name) => posix.join(folder, name))),
  );
  return [...candidates].flatMap((folder) => {
    const files = namesIn(join(root, folder)).filter((name) => REQUIREMENTS.test(name));
    return files.map((name) => posix.join(folder, name));
  });
}

/** The version in `.python-version`, or 3.12. The patch number is dropped, because CI runners lack old patches. */
function versionOf(root: string): string {
  const path = join(root, ".python-version");
  const text = isFile(path) ? readSource(path).text : "";
  return /^3\.\d+/.exec(text)?.[0] ?? "3.12";
}

/**
 * The setup for a project in `root`, whose requirements files are looked for in `folders`. `commands` are the
 * scenario's command lines that run outside container images, and `programs` the executables that they start.
 * Undefined if they need no Python.
 */
export function pythonOf(
  root: string,
  folders: readonly string[],
  commands: readonly string[],
  programs: readonly string[],
): Python | undefined {
  const requirements = commands.length === 0 ? [] : requirementsIn(root, folders);
  const modules = commands.flatMap((command) => [...command.matchAll(RUNS_MODULE)].map((match) => match[1]));
  const started = [...programs.map((program) => basename(program)), ...modules];
  const tools = started.flatMap((name) => TOOLS.get(name ?? "") ?? []);
  const packages = [...requirements.map((path) => `-r ${posixQuoted(path)}`), ...new Set(tools)].join(" ");

  const venv = programs.map((program) => IN_VENV.exec(program)?.[1]).find((folder) => folder !== undefined);
  const needsPython = packages !== "" || venv !== undefined || programs.some(isPythonProgram);
  if (!needsPython) return undefined;

  const steps = ["- uses: actions/setup-python@v6", `  with: { python-version: "${versionOf(root)}" }`];
  const notes: string[] = [];
  if (venv !== undefined) steps.push(step(`python -m venv ${venv}`));
  if (packages !== "") {
    const interpreter = venv === undefined ? "python" : `${venv}/bin/python`;
    steps.push(step(`${interpreter} -m pip install ${packages}`));

    const usesOtherInterpreter = (program: string): boolean =>
      isPythonProgram(program) && program.startsWith("/") && !IN_VENV.test(program);
    for (const program of new Set(programs.filter(usesOtherInterpreter))) {
      notes.push(
        `${program} does not see the packages that the workflow installs. Write \`${basename(program)}\` in the scenario.`,
      );
    }
  }

  const manifest = ["pyproject.toml", "Pipfile"].find((name) => isFile(join(root, name)));
  if (manifest !== undefined && requirements.length === 0) {
    notes.push(`Add a step that installs the packages of ${manifest}.`);
  }
  return { steps, packages, notes };
}
