/** The Python that a project's commands need. All packages go into one interpreter, with pip. */
import { basename, join, posix } from "node:path";
import { isFile, readSource } from "../../services/compose/files.ts";
import { posixQuoted } from "../../platform/program.ts";
import { namesIn } from "../../services/compose/import/project-files.node.ts";

/** The packages of the usual programs and modules, by their names. */
const TOOLS = new Map([
  ..."pytest behave gunicorn uvicorn hypercorn daphne flask django celery rq dramatiq alembic"
    .split(" ")
    .map((name) => [name, name] as const),
  ["py.test", "pytest"],
  ["django-admin", "django"],
]);
const INTERPRETER = /^python[\d.]*$/;
const IN_VENV = /^(?:\/app\/|\.\/)?((?:[\w.-]+\/)*[\w.-]*env)\/bin\//;
const REQUIREMENTS = /^((dev|tests?)[-_]requirements|requirements([-_.](dev|tests?|e2e))?)\.txt$/;
const TEST_FOLDERS = ["tests", "test", "e2e", "tests/e2e"];

export interface Python {
  /** Lines of the workflow. */
  readonly steps: readonly string[];
  /** The arguments of `pip install`. It may be empty. */
  readonly packages: string;
  readonly notes: readonly string[];
}

export const step = (command: string): string => `- run: ${JSON.stringify(command)}`;

/** apt's package of such a program would install it for another interpreter. */
export const isPythonProgram = (program: string): boolean =>
  INTERPRETER.test(basename(program)) || TOOLS.has(basename(program));

function requirementsIn(root: string, folders: readonly string[]): string[] {
  const all = new Set(folders.flatMap((folder) => [".", ...TEST_FOLDERS].map((name) => posix.join(folder, name))));
  return [...all].flatMap((folder) =>
    namesIn(join(root, folder)).flatMap((name) => (REQUIREMENTS.test(name) ? posix.join(folder, name) : [])),
  );
}

/** Without the patch number, because runners lack old ones. */
function versionOf(root: string): string {
  const path = join(root, ".python-version");
  return /^3\.\d+/.exec(isFile(path) ? readSource(path).text : "")?.[0] ?? "3.12";
}

/** `commands` are those that run outside images, and `programs` what they start. Undefined if they need no Python. */
export function pythonOf(
  root: string,
  folders: readonly string[],
  commands: readonly string[],
  programs: readonly string[],
): Python | undefined {
  const requirements = commands.length === 0 ? [] : requirementsIn(root, folders);
  const modules = commands.flatMap((one) => [...one.matchAll(/\bpython[\d.]* (?:-\w+ )*-m (\w+)/g)].map((m) => m[1]));
  const tools = [...programs.map((one) => basename(one)), ...modules].flatMap((name) => TOOLS.get(name ?? "") ?? []);
  const wanted = [...requirements.map((path) => `-r ${posixQuoted(path)}`), ...new Set(tools)].join(" ");
  const venv = programs.map((one) => IN_VENV.exec(one)?.[1]).find((one) => one !== undefined);
  if (wanted === "" && venv === undefined && !programs.some(isPythonProgram)) return undefined;
  const pip = `${venv === undefined ? "python" : `${venv}/bin/python`} -m pip install ${wanted}`;
  const elsewhere = programs.filter((one) => isPythonProgram(one) && one.startsWith("/") && !IN_VENV.test(one));
  const manifest = ["pyproject.toml", "Pipfile"].find((name) => isFile(join(root, name)));
  return {
    steps: [
      "- uses: actions/setup-python@v6",
      `  with: { python-version: "${versionOf(root)}" }`,
      ...(venv === undefined ? [] : [step(`python -m venv ${venv}`)]),
      ...(wanted === "" ? [] : [step(pip)]),
    ],
    packages: wanted,
    notes: [
      ...[...new Set(wanted === "" ? [] : elsewhere)].map(
        (one) =>
          `${one} does not see the packages that the workflow installs. Write \`${basename(one)}\` in the scenario.`,
      ),
      ...(manifest === undefined || requirements.length > 0
        ? []
        : [`Add a step that installs the packages of ${manifest}.`]),
    ],
  };
}
