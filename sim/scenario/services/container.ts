/** Reads the keys of a service with `image` or `build`, and its `healthcheck`. */
import { containerFields } from "../format/container.ts";
import { didYouMean } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";
import { splitWords } from "../../configuration/formats/words.ts";
import type { Build, Command, Container, HealthCheck, Mount } from "./config.ts";
import { imageNameProblem, isImagePath, signalNumber } from "./image-names.ts";
import { serviceKinds } from "./kinds.ts";
import { RESOURCES, type Limit, type Limits } from "./limits.ts";

export interface ContainerFile {
  readonly image?: string;
  readonly build?: string | Partial<Build>;
  readonly command?: Command;
  readonly entrypoint?: Command;
  readonly user?: string;
  readonly workdir?: string;
  readonly hostname?: string;
  readonly stopSignal?: string;
  readonly init?: boolean;
  readonly stdinOpen?: boolean;
  readonly ulimits?: { readonly [resource: string]: number | Limit | undefined };
  readonly mounts?: readonly (Partial<Mount> | undefined)[];
  readonly volumes?: readonly string[];
  readonly healthcheck?: boolean | (Omit<HealthCheck, "test"> & { readonly test?: Command });
}

type Refuse = (key: string, message: string, hint?: string) => undefined;

const refuser =
  (owner: string, reader: Reader): Refuse =>
  (key, message, hint) => {
    const path = `${owner}.${key}`;
    return reader.report(reader.spotOf(path, path.replace(/\.\d+$/, ""), owner), message, hint);
  };

function wordsOf(key: "command" | "entrypoint", file: ContainerFile, refuse: Refuse): readonly string[] | undefined {
  const value = file[key];
  if (typeof value !== "string") return value;
  return splitWords(value) ?? refuse(key, `\`${key}\` has a quote that is not closed, or ends in a backslash`);
}

/** Without `.`, `..` and empty names. */
function pathInImage(path: string | undefined, key: string, refuse: Refuse): string {
  if (path === undefined) return "/";
  if (!path.startsWith("/") || path.includes("\0")) {
    const hint = path.includes(":") ? "for a file of the project, write `mounts: [{ from: …, to: … }]`" : undefined;
    refuse(key, `${quote(path)} is not an absolute path in the image`, hint);
  }
  const names: string[] = [];
  for (const name of path.split("/"))
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  return `/${names.join("/")}`;
}

function mountPoint(path: string | undefined, key: string, refuse: Refuse): string {
  const point = pathInImage(path, key, refuse);
  if (path !== undefined && /^\/((proc|sys|dev)(\/.*)?)?$/.test(point))
    refuse(key, `nothing can be mounted at ${quote(path)}`);
  return point;
}

function buildOf(build: ContainerFile["build"]): Build | undefined {
  if (build === undefined) return undefined;
  const {
    context = ".",
    dockerfile = "Dockerfile",
    args = {},
    target,
    external,
  } = typeof build === "string" ? { context: build } : build;
  return { context, dockerfile, args, target, external };
}

function limitsOf(written: NonNullable<ContainerFile["ulimits"]>, refuse: Refuse): Limits {
  const entries = Object.entries(written).map(([name, value = 0]) => {
    const { soft, hard } = typeof value === "number" ? { soft: value, hard: value } : value;
    if (!RESOURCES.includes(name))
      refuse(`ulimits.${name}`, `${quote(name)} is not a resource${didYouMean(name, RESOURCES)}`);
    else if (hard >= 0 && (soft < 0 || soft > hard)) refuse(`ulimits.${name}`, "`soft` is above `hard`");
    return [name, { soft, hard }];
  });
  return Object.fromEntries(entries);
}

function checkKeys(owner: string, file: ContainerFile, reader: Reader, refuse: Refuse): void {
  for (const key of [...Object.keys(serviceKinds).filter((kind) => kind !== "command"), "files"]) {
    const spot = reader.keyAt(`${owner}.${key}`);
    const hint = key === "files" ? "write `mounts: [{ from: …, to: … }]`" : undefined;
    if (spot !== undefined) reader.report(spot, `\`${key}\` cannot be used with an image`, hint);
  }
  const { image, build, hostname, stopSignal } = file;
  const problem = image === undefined || isImagePath(image) ? undefined : imageNameProblem(image);
  if (problem !== undefined) refuse("image", ...problem);
  if (image !== undefined && build !== undefined && isImagePath(image))
    refuse("image", "with `build`, `image` is the name that the image gets, and cannot be a path");
  if (hostname !== undefined && !/^[\w.-]{1,64}$/.test(hostname))
    refuse("hostname", `${quote(hostname)} is not a host name`);
  if (stopSignal !== undefined && signalNumber(stopSignal) === undefined)
    refuse("stopSignal", `${quote(stopSignal)} is not a signal`, "for example SIGTERM, SIGINT or SIGQUIT");
}

export const volumesOf = (owner: string, { volumes = [] }: ContainerFile, reader: Reader): string[] =>
  volumes.map((path, at) => mountPoint(path, `volumes.${at}`, refuser(owner, reader)));

/** `owner` is the path of a service, or `test`. Undefined if it has no image, and inherits none. */
export function containerOf(
  owner: string,
  file: ContainerFile,
  reader: Reader,
  inherits = false,
): Container | undefined {
  const refuse = refuser(owner, reader);
  const keyAt = (key: string) => reader.keyAt(`${owner}.${key}`);
  if (!inherits && keyAt("image") === undefined && keyAt("build") === undefined) {
    for (const key of Object.keys(containerFields)) {
      const spot = keyAt(key);
      if (spot === undefined || (key === "volumes" && keyAt("command") !== undefined)) continue;
      if (key !== "volumes") reader.report(spot, `\`${key}\` requires \`image\` or \`build\``);
      else reader.report(spot, "`volumes` requires `image` or `command`", "`run` takes the project's files in `files`");
    }
    return undefined;
  }
  checkKeys(owner, file, reader, refuse);
  const { image, user, workdir, hostname, stopSignal, mounts = [] } = file;
  return {
    image,
    build: buildOf(file.build),
    command: wordsOf("command", file, refuse),
    entrypoint: wordsOf("entrypoint", file, refuse),
    user,
    hostname,
    workdir: workdir === undefined ? undefined : pathInImage(workdir, "workdir", refuse),
    stopSignal: stopSignal === undefined ? undefined : signalNumber(stopSignal),
    init: file.init,
    stdinOpen: file.stdinOpen,
    ulimits: file.ulimits && limitsOf(file.ulimits, refuse),
    mounts: mounts.map(({ from = ".", to, readOnly = false } = {}, at) => ({
      from,
      to: mountPoint(to, `mounts.${at}.to`, refuse),
      readOnly,
    })),
    volumes: volumesOf(owner, file, reader),
  };
}

/** As in Docker's DNS, other machines also find it by its `hostname`. */
export function withHostname(
  hosts: readonly string[],
  container: Container | undefined,
  names: readonly string[],
): readonly string[] {
  const hostname = container?.hostname?.toLowerCase();
  const isKnown = ["localhost", ...names, ...hosts].some((one) => String(one).toLowerCase() === hostname);
  return hostname === undefined || isKnown ? hosts : [...hosts, hostname];
}

/** A test in Docker's form, such as `["CMD-SHELL", "pg_isready"]`, as a command. False for `NONE`. */
export function healthCommand(test: Command): Command | false {
  if (typeof test === "string") return test;
  const [first, ...rest] = test;
  if (first === "NONE") return false;
  if (first === "CMD-SHELL") return rest.join(" ");
  return first === "CMD" ? rest : test;
}

export function healthCheckOf(
  name: string,
  { healthcheck, image, build, command }: ContainerFile,
  reader: Reader,
): HealthCheck | false | undefined {
  if (healthcheck === undefined || healthcheck === false) return healthcheck;
  const refuse = refuser(`services.${name}`, reader);
  const hasImage = image !== undefined || build !== undefined;
  if (!hasImage && command === undefined) return refuse("healthcheck", "`healthcheck` requires `image` or `command`");
  const settings = healthcheck === true ? {} : healthcheck;
  const test = settings.test === undefined ? undefined : healthCommand(settings.test);
  if (test === undefined && !hasImage) return refuse("healthcheck", "`healthcheck` needs a `test`");
  if (test !== undefined && String(test).trim() === "") return refuse("healthcheck.test", "`test` is empty");
  return test === false ? false : { ...settings, test };
}
