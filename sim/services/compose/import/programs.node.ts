/**
 * Maps a container that runs the project's code to a `command` that runs with this machine's programs.
 * Paths in the container are rewritten to the project's files. The image itself is not used, so its RUN steps and
 * installed packages are omitted; the result lists what this machine lacks.
 *
 * A path has four forms. For `/srv/db/schema.sql` in the container, `sourceOf` gives the project's file on this
 * machine, or undefined. `paths.written` turns that into the scenario's `./db/schema.sql`, and `paths.seen` into
 * `/app/db/schema.sql`, which the simulated program sees. `context` is the folder of the Docker build.
 */
import { dirname, join, posix } from "node:path";
import { filterEntries } from "../../../data/records.ts";
import { isFile, isFolder } from "../files.ts";
import { envFileVariables } from "../project.ts";
import { fieldsOf, type Variables } from "../values.ts";
import { readEnvFile } from "../../host/env-file.ts";
import { shellQuoted } from "../../../platform/program.ts";
import { imageName, sourceOf, type Container } from "./container.node.ts";
import type { Mapped, Paths } from "./mapped.node.ts";
import { missingPrograms } from "./missing.ts";
import { manifestIn } from "./project-files.node.ts";

/** Images that have only a language or a shell, so that the Compose file gives the whole command. */
const RUNTIME = /^(node|bun|deno|python|ruby|golang|php|rust|openjdk|eclipse-temurin|alpine|busybox|debian|ubuntu)$/;
/** These describe the image's file system, which the program does not get. */
const IMAGE_VARIABLE = /^(PATH|HOME|USER|VIRTUAL_ENV|PYTHONUSERBASE|GEM_HOME|BUNDLE_PATH|UV_.*)$/;
const INIT_PROCESS = /(^|\/)(tini|dumb-init|docker-entrypoint\.sh)$/;
const ABSOLUTE_PATH = /(?<=^|[\s="'])\/[\w./-]+/g;

/** Returns the reason as a string if the container cannot be mapped. */
export function programOf(container: Container, paths: Paths): Mapped | string {
  const { context, image, workdir } = container;
  if (context !== undefined && !isFolder(context)) return `its build context ${paths.written(context)} is missing`;
  const folder = folderOf(container);
  const words = folder === undefined ? [] : startCommand(container, folder);
  const isThirdPartyImage = context === undefined && !RUNTIME.test(imageName(container));
  if (folder === undefined || words.length === 0 || isThirdPartyImage) {
    const reason = image.base === "" ? "it has no image or Dockerfile" : `the image ${image.base} has its program`;
    return `${reason}. Install the program, and give its \`command\``;
  }

  const withHostPaths = (text: string): string =>
    text.replace(ABSOLUTE_PATH, (path) => {
      // A working directory of `/` is not mapped to `folder`: a lone `/` is left to `sourceOf`, like any other path.
      const source = path === workdir && path !== "/" ? folder : sourceOf(path, container);
      return source === undefined ? path : paths.seen(source);
    });

  const envFiles = container.envFiles.filter(isFile);
  const fromFiles = envFileVariables(container.service);
  // The image's variables have the lowest precedence, then those of env files, and `environment` the highest.
  const fromImage = Object.entries(image.env).filter(([name]) => !IMAGE_VARIABLE.test(name) && !(name in fromFiles));
  const env = Object.fromEntries([
    ...fromImage.map(([name, value]) => [name, withHostPaths(value)]),
    ...Object.entries({ ...correctionsOf(container), ...container.env }),
  ]);

  const missingEnvFiles = container.envFiles.filter((path) => !isFile(path));
  const command = withoutWatcher(words).map(withHostPaths);
  // A volume inside the project, such as node_modules, is writable already.
  const volumes = container.volumes.filter((path) => {
    const parent = posix.dirname(path);
    return parent === "/" || sourceOf(parent, container) === undefined;
  });

  const notes: string[] = [];
  if (image.hasBuildSteps) {
    notes.push("Its Dockerfile's RUN steps are not run, so install and build it on this machine.");
  }
  if (words[0] === "nodemon" && command[0] === "node") notes.push("It runs without nodemon.");
  return {
    keys: {
      command: commandLine(command, paths.written(folder)),
      ...(volumes.length > 0 && { volumes }),
      ...(Object.keys(env).length > 0 && { env }),
      ...(envFiles.length > 0 && { envFile: envFiles.map(paths.written) }),
    },
    notes,
    missing: [
      ...missingPrograms(command),
      ...missingPackages(folder, paths),
      ...missingEnvFiles.map((path) => `${paths.written(path)} does not exist. Create it, and add it to \`envFile\`.`),
    ],
  };
}

/** The project's folder that corresponds to the container's working directory. */
function folderOf(container: Container): string | undefined {
  const { workdir, context } = container;
  const manifests = ["package.json", "requirements.txt"].flatMap(
    (name) => sourceOf(posix.join(workdir, name), container) ?? [],
  );
  return sourceOf(workdir, container) ?? manifests.map((path) => dirname(path))[0] ?? context;
}

/**
 * The words that start the program, without an init process such as tini. For Node.js, package.json is the
 * fallback.
 */
function startCommand(container: Container, folder: string): string[] {
  const [first = "", ...rest] = container.entrypoint;
  // A script of the project is kept, even if it is named `docker-entrypoint.sh`.
  const isInit = INIT_PROCESS.test(first) && sourceOf(posix.resolve(container.workdir, first), container) === undefined;
  const entrypoint = isInit ? rest.filter((word) => word !== "--") : container.entrypoint;
  const words = [...entrypoint, ...container.command];
  const mayBeNode = ["", "node"].includes(imageName(container));
  if (words.length > 0 || !mayBeNode) return words;

  const { scripts, main } = manifestIn(folder);
  if (fieldsOf(scripts)["start"] !== undefined) return ["npm", "start"];
  return typeof main === "string" ? ["node", main] : [];
}

/** nodemon keeps running after its program has crashed, which would hide the crash. */
function withoutWatcher(words: readonly string[]): readonly string[] {
  const at = words.findIndex((word) => /\.[cm]?js$/.test(word));
  return words[0] === "nodemon" && at > 0 ? ["node", ...words.slice(at)] : words;
}

/**
 * A scenario's `envFile` is parsed by Node.js's rules, and Compose has its own. Returns Compose's value for each
 * variable on which they differ.
 */
function correctionsOf({ service, envFiles }: Container): Variables {
  const asNode: Variables = Object.assign({}, ...envFiles.filter(isFile).map(readEnvFile));
  return filterEntries(envFileVariables(service), (name, value) => asNode[name] !== value);
}

/** A shell line that runs `words` in `folder`. For `sh -c SCRIPT`, it is the script itself. */
function commandLine(words: readonly string[], folder: string): string {
  const isScript = words.length === 3 && /^(\/bin\/)?sh$/.test(words[0] ?? "") && words[1] === "-c";
  const line = isScript ? (words[2] as string) : words.map(shellQuoted).join(" ");
  if (folder === ".") return line;
  return `cd ${shellQuoted(folder)} && ${isScript ? "" : "exec "}${line}`;
}

function missingPackages(folder: string, paths: Paths): string[] {
  const { dependencies } = manifestIn(folder);
  const requirements = join(folder, "requirements.txt");
  if (dependencies !== undefined && !isFolder(join(folder, "node_modules"))) {
    return [
      `Install its packages, and build it if it needs that: npm install --prefix ${shellQuoted(paths.written(folder))}`,
    ];
  }
  return isFile(requirements)
    ? [`It needs its packages: pip install -r ${shellQuoted(paths.written(requirements))}`]
    : [];
}
