/** Maps a container that runs the project's own code to a `command`. */
import { readFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { findIn, pathFolders } from "../../../guests/programs/search-path.ts";
import { readEnvFile } from "../../../guests/services/env-file.ts";
import { shellQuoted } from "../../program.ts";
import { imageName, sourceOf, type Container } from "./container.ts";
import type { Mapped, Paths } from "./mapped.ts";
import { isFile, isFolder } from "./project.ts";
import { fieldsOf, listOf, textOf, type Fields, type Variables } from "./values.ts";

/** Images that have only a language or a shell, so that the Compose file gives the whole command. */
const RUNTIME = /^(node|bun|deno|python|ruby|golang|php|rust|openjdk|eclipse-temurin|alpine|busybox|debian|ubuntu)$/;
/** These describe the image's file system, which the program does not get. */
const IMAGE_VARIABLE = /^(PATH|HOME|USER|VIRTUAL_ENV|PYTHONUSERBASE|GEM_HOME|BUNDLE_PATH|UV_.*)$/;
const INIT_PROCESS = /(^|\/)(tini|dumb-init|docker-entrypoint\.sh)$/;
const DEBUGGER_PORTS = ["9229", "9230", "5678", "5005", "5858"];
const ABSOLUTE_PATH = /(?<=^|[\s="'])\/[\w./-]+/g;

/** A string says why it cannot be mapped. */
export function programOf(container: Container, paths: Paths): Mapped | string {
  const { context, image, workdir } = container;
  if (context !== undefined && !isFolder(context)) return `its build context ${paths.written(context)} is missing`;
  const folder = folderOf(container);
  const words = folder === undefined ? [] : startCommand(container, folder);
  if (folder === undefined || words.length === 0 || (context === undefined && !RUNTIME.test(imageName(container))))
    return `${image.base === "" ? "it has no image or Dockerfile" : `the image ${image.base} has its program`}. Install the program, and give its \`command\``;

  const seen = (text: string): string =>
    text.replace(ABSOLUTE_PATH, (path) => {
      // `COPY . .` without a WORKDIR would make every path one of the project's.
      const source = path === workdir && path !== "/" ? folder : sourceOf(path, container);
      return source === undefined ? path : paths.seen(source);
    });
  const envFiles = container.envFiles.filter(isFile);
  const fromFiles: Variables = Object.assign({}, ...envFiles.map(readEnvFile));
  const fromImage = Object.entries(image.env).filter(([name]) => !IMAGE_VARIABLE.test(name) && !(name in fromFiles));
  const env = Object.fromEntries([
    ...fromImage.map(([name, value]) => [name, seen(value)]),
    ...Object.entries(container.env),
  ]);
  const missing = container.envFiles.filter((path) => !isFile(path));
  return {
    keys: {
      command: commandLine(withoutWatcher(words).map(seen), paths.written(folder)),
      ...(Object.keys(env).length > 0 && { env }),
      ...(envFiles.length > 0 && { envFile: envFiles.map(paths.written) }),
    },
    notes: [
      ...installNotes(container, folder, paths),
      ...programNotes(withoutWatcher(words).map(seen), words[0]),
      ...missing.map((path) => `${paths.written(path)} does not exist. Create it, and add it to \`envFile\`.`),
      ...(Object.values(fromFiles).some((value) => value.includes("${"))
        ? ["Variables in `envFile` are not expanded."]
        : []),
    ],
    endpoint: endpointOf(container),
  };
}

/** The project's folder that stands for the working directory. */
function folderOf(container: Container): string | undefined {
  const { workdir, context } = container;
  const manifests = ["package.json", "requirements.txt"].flatMap(
    (name) => sourceOf(posix.join(workdir, name), container) ?? [],
  );
  return sourceOf(workdir, container) ?? manifests.map((path) => dirname(path))[0] ?? context;
}

function startCommand(container: Container, folder: string): string[] {
  const [first = "", ...rest] = container.entrypoint;
  const isInit = INIT_PROCESS.test(first) && sourceOf(posix.resolve(container.workdir, first), container) === undefined;
  const entrypoint = isInit ? rest.filter((word) => word !== "--") : container.entrypoint;
  const words = [...entrypoint, ...container.command];
  if (words.length > 0 || !["", "node"].includes(imageName(container))) return words;
  const { scripts, main } = manifestIn(folder);
  if (fieldsOf(scripts)["start"] !== undefined) return ["npm", "start"];
  return typeof main === "string" ? ["node", main] : [];
}

/** nodemon keeps running after its program has crashed, which would hide the crash. */
function withoutWatcher(words: readonly string[]): readonly string[] {
  const at = words.findIndex((word) => /\.[cm]?js$/.test(word));
  return words[0] === "nodemon" && at > 0 ? ["node", ...words.slice(at)] : words;
}

function programNotes([program = ""]: readonly string[], original: string | undefined): string[] {
  if (program.startsWith("/") && !program.startsWith("/app/") && !isFile(program))
    return [`Only the image has ${program}. Build it, and put its path in \`command\`.`];
  const isMissing = !program.includes("/") && findIn([program], pathFolders()) === undefined;
  if (isMissing) return [`\`${program}\` is not on the PATH.`];
  return original === "nodemon" && program === "node" ? ["It runs without nodemon."] : [];
}

function manifestIn(folder: string): Fields {
  try {
    return fieldsOf(JSON.parse(readFileSync(join(folder, "package.json"), "utf8")));
  } catch {
    return {};
  }
}

function commandLine(words: readonly string[], folder: string): string {
  const isScript = words.length === 3 && /^(\/bin\/)?sh$/.test(words[0] ?? "") && words[1] === "-c";
  const line = isScript ? (words[2] as string) : words.map(shellQuoted).join(" ");
  return folder === "." ? line : `cd ${shellQuoted(folder)} && ${isScript ? "" : "exec "}${line}`;
}

function installNotes({ image }: Container, folder: string, paths: Paths): string[] {
  const { dependencies } = manifestIn(folder);
  const requirements = join(folder, "requirements.txt");
  if (dependencies !== undefined && !isFolder(join(folder, "node_modules")))
    return [
      `Install its packages, and build it if it needs that: npm install --prefix ${shellQuoted(paths.written(folder))}`,
    ];
  if (isFile(requirements))
    return [`It needs its packages: pip install -r ${shellQuoted(paths.written(requirements))}`];
  return image.hasBuildSteps
    ? ["Its Dockerfile's RUN steps are not run, so install and build it on this machine."]
    : [];
}

/** The URL of its health check, or else its first port. */
function endpointOf({ service, image }: Container): string | undefined {
  const check = listOf(fieldsOf(service["healthcheck"])["test"]).join(" ");
  const [isLocal, port = "80", path = "/"] =
    /\b(?:localhost|127\.0\.0\.1)(?::(\d+)|(?=\/))(\/[\w./-]*)?/.exec(check) ?? [];
  if (isLocal !== undefined && /\b(curl|wget|http)\b/.test(check)) return port + path;
  const first = [...listOf(service["ports"]), ...listOf(service["expose"]), ...image.ports]
    .flatMap((one) => /(?:^|:)(\d+)(?:\/tcp)?$/.exec(textOf(one) ?? String(fieldsOf(one)["target"]))?.[1] ?? [])
    .find((one) => !DEBUGGER_PORTS.includes(one));
  return first === undefined ? undefined : `${first}/`;
}
