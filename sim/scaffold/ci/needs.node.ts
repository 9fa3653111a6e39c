/**
 * Finds a project's scenarios, and what a fresh CI machine needs to run them. That follows from the scenarios' servers
 * and from the commands that run outside images. The Debian package of a program is looked up on this machine.
 */
import { spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { dirname, join, posix, relative, sep } from "node:path";
import { parse } from "yaml";
import { protocols } from "../../../protocols/index.ts";
import { isFile, isFolder, readSource } from "../../services/compose/files.ts";
import { fieldsOf, listOf, textOf, type Fields } from "../../services/compose/values.ts";
import { findIn } from "../../guests/programs/search-path.ts";
import { KEPT_FOLDER } from "../../platform/folders.ts";
import { compileCommand, GO_PROGRAM } from "../../services/compose/import/go-suite.node.ts";
import { pathsFrom } from "../../services/compose/import/mapped.node.ts";
import { programsIn } from "../../services/compose/import/missing.ts";
import { namesIn } from "../../services/compose/import/project-files.node.ts";
import { SKIPPED, suitesIn } from "../../services/compose/import/suites.node.ts";
import { isPythonProgram, pythonOf, type Python } from "./python.node.ts";
import { VERSIONS } from "../../scenario/versions/defaults.ts";
import { isRecord } from "../../data/is-record.ts";

export interface Needs {
  /** Paths from the project's folder. */
  readonly scenarios: readonly string[];
  readonly debianPackages: readonly string[];
  readonly python: Python | undefined;
  /** The folders with a package.json, other than the project's own. */
  readonly nodeFolders: readonly string[];
  /** The commands that compile Go suites. */
  readonly builds: readonly string[];
  readonly hasImages: boolean;
  /** Programs whose package is unknown. */
  readonly unknown: readonly string[];
}

/** Scenarios are looked for at most this many folders below the project's. */
const MAX_DEPTH = 3;
const SERVER_PACKAGES = { postgres: "postgresql", redis: "redis-server", mariadb: "mariadb-server-core" };
/** The programs that GitHub's Ubuntu runners already have. */
const PREINSTALLED =
  /^(sh|bash|cat|sleep|sed|grep|curl|wget|nc|make|node|npm|npx|yarn|python3?|pip3?|go|java|mvn|ruby|php|cargo)$/;

/** The contents of a YAML file, if it is a scenario. Without a `version`, it needs a known protocol or a `test`. */
function scenarioAt(path: string): Fields | undefined {
  try {
    const data = fieldsOf(parse(readSource(path).text, { merge: true, logLevel: "silent" }));
    const name = String((data["protocol"] as Fields | undefined)?.["name"] ?? data["protocol"]);
    const isKnownProtocol = Object.hasOwn(protocols, name) || /\.[cm]?[jt]s$/.test(name);
    const isTestOfServices = "test" in data && ("services" in data || "compose" in data);
    if (!("version" in data) && (isKnownProtocol || isTestOfServices)) return data;

    const hasVersion = VERSIONS.some((version) => version === data["version"]);
    const hasSubject = ["protocol", "services", "compose"].some((key) => key in data);
    return hasVersion && hasSubject ? data : undefined;
  } catch {
    return undefined; // Any other YAML file of the project.
  }
}

/** The path and the contents of each scenario in a folder and below it, except saved failures. */
function scenariosIn(root: string, folder: readonly string[] = []): [string, Fields][] {
  return namesIn(join(root, ...folder)).flatMap((name): [string, Fields][] => {
    const path = posix.join(...folder, name);
    // The path goes into a GitHub workflow, where `${{` would start an expression.
    if (SKIPPED.test(name) || name === KEPT_FOLDER || name.includes("${{")) return [];
    if (isFolder(join(root, path))) return folder.length < MAX_DEPTH ? scenariosIn(root, [...folder, name]) : [];

    const isCandidate = /(?<!\.failure)\.ya?ml$/.test(name);
    const data = isCandidate ? scenarioAt(join(root, path)) : undefined;
    return data === undefined ? [] : [[path, data]];
  });
}

/** The Debian package that installed a program on this machine. */
function packageOf(program: string): string | undefined {
  const path = findIn([program]);
  if (path === undefined) return undefined;

  const { stdout } = spawnSync("dpkg-query", ["--search", realpathSync(path), path], { encoding: "utf8" });
  // A line of its output is `redis-tools: /usr/bin/redis-cli`, perhaps with `:amd64` after the package.
  return /^([a-z\d][a-z\d+.-]*)(?::\w+)?: /m.exec(stdout ?? "")?.[1];
}

const hasImage = (service: Fields): boolean => "image" in service || "build" in service;

/** A scenario's commands that run outside an image, and so need the machine's own programs. */
function commandsOf({ services, test, compose }: Fields): unknown[] {
  const declared = compose === undefined ? Object.values(fieldsOf(services)).map(fieldsOf) : [];
  const commands = declared.filter((service) => !hasImage(service)).map((service) => service["command"]);

  // A test that is based on a service has that service's image, if it has one.
  const base = textOf(fieldsOf(test)["service"]);
  const inheritsImage = base !== undefined && (compose !== undefined || hasImage(fieldsOf(fieldsOf(services)[base])));
  const runsOnMachine = isRecord(test) && !hasImage(test) && !inheritsImage;
  if (runsOnMachine) commands.push(test["setup"], test["client"], test["check"]);
  return commands.filter((command) => command !== undefined);
}

/** What a CI workflow must install or build to run all scenarios below the project's folder, `root`. */
export function needsOf(root: string): Needs {
  const scenarioFiles = scenariosIn(root);
  const scenarios = scenarioFiles.map(([, data]) => data);
  const services = scenarios.flatMap((data) => Object.values(fieldsOf(data["services"])).map(fieldsOf));
  const hasImages =
    scenarios.some((data) => "compose" in data || hasImage(fieldsOf(data["test"]))) || services.some(hasImage);
  const servers = Object.entries(SERVER_PACKAGES).flatMap(([key, name]) =>
    services.some((service) => key in service) ? name : [],
  );

  const commands = scenarios.flatMap(commandsOf);
  const programs = commands.flatMap((command) => {
    const argv = Array.isArray(command) ? listOf(command).map(String) : ["sh", "-c", String(command)];
    return programsIn(argv);
  });
  const toInstall = [...new Set(programs)].filter(
    (program) => !program.includes("/") && !PREINSTALLED.test(program) && !isPythonProgram(program),
  );
  // Debian's Python programs do not see the packages that pip installs, so their package is treated as unknown.
  const packages = toInstall.map(packageOf).map((name) => (name?.startsWith("python") === true ? undefined : name));

  // The folders that may have dependencies: the root, each scenario's folder, and each test suite that a command names.
  const scenarioFolders = scenarioFiles.map(([path, data]) => posix.join(dirname(path), textOf(data["folder"]) ?? "."));
  const suites = [...new Set(scenarioFolders)].flatMap((start) => suitesIn(join(root, start)));
  const suiteFolders = suites
    .map(({ folder }) => relative(root, folder).replaceAll(sep, "/"))
    .filter((path) => path !== "");
  const commandWords = commands.flat().flatMap((command) => String(command).split(" "));
  const folders = [
    ...new Set([".", ...scenarioFolders, ...suiteFolders.filter((path) => commandWords.includes(path))]),
  ];

  const runsGo = scenarios.some((data) => String(fieldsOf(data["test"])["client"]).includes(`./${GO_PROGRAM}`));
  const foldersWith = (name: string): string[] => folders.filter((folder) => isFile(join(root, folder, name)));
  const runsRealPrograms = hasImages || servers.length + commands.length > 0;
  const compiler = runsRealPrograms ? ["gcc", "libc6-dev"] : [];
  const commandLines = commands.map((command) => [command].flat().join(" "));
  return {
    scenarios: scenarioFiles.map(([path]) => path),
    debianPackages: [...new Set([...compiler, ...servers, ...packages.filter((name) => name !== undefined)])],
    python: pythonOf(root, folders, commandLines, programs),
    nodeFolders: foldersWith("package.json").filter((folder) => folder !== "."),
    builds: suites
      .filter(({ language }) => runsGo && language === "go")
      .map(({ folder, tags }) => compileCommand(pathsFrom(root).written(folder), tags)),
    hasImages,
    unknown: toInstall.filter((_, at) => packages[at] === undefined),
  };
}
