/**
 * Reads the keys of a service with `image` or `build`, and its `healthcheck`. The `owner` of those keys is their path
 * in the scenario: `services.NAME`, or `test`.
 */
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

/** Reports an error at one of the owner's keys. */
type Report = (key: string, message: string, hint?: string) => undefined;

const reporterFor =
  (owner: string, reader: Reader): Report =>
  (key, message, hint) => {
    const path = `${owner}.${key}`;
    // Point to the key, or else to the list that has the item, or else to the owner.
    return reader.report(reader.spotOf(path, path.replace(/\.\d+$/, ""), owner), message, hint);
  };

function wordsOf(key: "command" | "entrypoint", file: ContainerFile, report: Report): readonly string[] | undefined {
  const value = file[key];
  if (typeof value !== "string") return value;
  return splitWords(value) ?? report(key, `\`${key}\` has a quote that is not closed, or ends in a backslash`);
}

/** Normalizes an absolute path: without `.`, `..` and empty names. An absent path is the root. */
function pathInImage(path: string | undefined, key: string, report: Report): string {
  if (path === undefined) return "/";
  if (!path.startsWith("/") || path.includes("\0")) {
    const hint = path.includes(":") ? "for a file of the project, write `mounts: [{ from: …, to: … }]`" : undefined;
    report(key, `${quote(path)} is not an absolute path in the image`, hint);
  }

  const names: string[] = [];
  for (const name of path.split("/")) {
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  return `/${names.join("/")}`;
}

function mountPoint(path: string | undefined, key: string, report: Report): string {
  const point = pathInImage(path, key, report);
  // The root, and anything under /proc, /sys or /dev.
  if (path !== undefined && /^\/((proc|sys|dev)(\/.*)?)?$/.test(point)) {
    report(key, `nothing can be mounted at ${quote(path)}`);
  }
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

/** A single number is both the soft and the hard limit. A negative one means unlimited. */
function limitsOf(written: NonNullable<ContainerFile["ulimits"]>, report: Report): Limits {
  const entries = Object.entries(written).map(([name, value = 0]) => {
    const { soft, hard } = typeof value === "number" ? { soft: value, hard: value } : value;
    if (!RESOURCES.includes(name)) {
      report(`ulimits.${name}`, `${quote(name)} is not a resource${didYouMean(name, RESOURCES)}`);
    } else if (hard >= 0 && (soft < 0 || soft > hard)) report(`ulimits.${name}`, "`soft` is above `hard`");
    return [name, { soft, hard }];
  });
  return Object.fromEntries(entries);
}

/** Reports keys that cannot be used with an image, and invalid names. */
function checkKeys(owner: string, file: ContainerFile, reader: Reader, report: Report): void {
  // Every other kind of service, such as `run`, conflicts with an image. `command` overrides the image's own.
  for (const key of [...Object.keys(serviceKinds).filter((kind) => kind !== "command"), "files"]) {
    const spot = reader.keyAt(`${owner}.${key}`);
    const hint = key === "files" ? "write `mounts: [{ from: …, to: … }]`" : undefined;
    if (spot !== undefined) reader.report(spot, `\`${key}\` cannot be used with an image`, hint);
  }

  const { image, build, hostname, stopSignal } = file;
  const problem = image === undefined || isImagePath(image) ? undefined : imageNameProblem(image);
  if (problem !== undefined) report("image", ...problem);
  if (image !== undefined && build !== undefined && isImagePath(image)) {
    report("image", "with `build`, `image` is the name that the image gets, and cannot be a path");
  }
  if (hostname !== undefined && !/^[\w.-]{1,64}$/.test(hostname)) {
    report("hostname", `${quote(hostname)} is not a host name`);
  }
  if (stopSignal !== undefined && signalNumber(stopSignal) === undefined) {
    report("stopSignal", `${quote(stopSignal)} is not a signal`, "for example SIGTERM, SIGINT or SIGQUIT");
  }
}

export const volumesOf = (owner: string, { volumes = [] }: ContainerFile, reader: Reader): string[] =>
  volumes.map((path, at) => mountPoint(path, `volumes.${at}`, reporterFor(owner, reader)));

/** `owner` is the path of a service, or `test`. Undefined if it has no image, and inherits none. */
export function containerOf(
  owner: string,
  file: ContainerFile,
  reader: Reader,
  inherits = false,
): Container | undefined {
  const report = reporterFor(owner, reader);
  const keyAt = (key: string) => reader.keyAt(`${owner}.${key}`);
  const hasImage = inherits || keyAt("image") !== undefined || keyAt("build") !== undefined;
  if (!hasImage) {
    for (const key of Object.keys(containerFields)) {
      const spot = keyAt(key);
      if (spot === undefined) continue;
      // `volumes` also works with a plain `command`.
      if (key !== "volumes") reader.report(spot, `\`${key}\` requires \`image\` or \`build\``);
      else if (keyAt("command") === undefined) {
        reader.report(spot, "`volumes` requires `image` or `command`", "`run` takes the project's files in `files`");
      }
    }
    return undefined;
  }

  checkKeys(owner, file, reader, report);
  const { image, user, workdir, hostname, stopSignal, mounts = [] } = file;
  return {
    image,
    build: buildOf(file.build),
    command: wordsOf("command", file, report),
    entrypoint: wordsOf("entrypoint", file, report),
    user,
    hostname,
    workdir: workdir === undefined ? undefined : pathInImage(workdir, "workdir", report),
    stopSignal: stopSignal === undefined ? undefined : signalNumber(stopSignal),
    init: file.init,
    stdinOpen: file.stdinOpen,
    ulimits: file.ulimits && limitsOf(file.ulimits, report),
    mounts: mounts.map(({ from = ".", to, readOnly = false } = {}, at) => ({
      from,
      to: mountPoint(to, `mounts.${at}.to`, report),
      readOnly,
    })),
    volumes: volumesOf(owner, file, reader),
  };
}

/** Adds the container's `hostname` to its `hosts`. As in Docker's DNS, other machines also find it by that name. */
export function withHostname(
  hosts: readonly string[],
  container: Container | undefined,
  names: readonly string[],
): readonly string[] {
  const hostname = container?.hostname?.toLowerCase();
  const isKnown = ["localhost", ...names, ...hosts].some((host) => String(host).toLowerCase() === hostname);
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

/** False if the check is disabled. Undefined if the service sets none, or an invalid one. */
export function healthCheckOf(
  name: string,
  { healthcheck, image, build, command }: ContainerFile,
  reader: Reader,
): HealthCheck | false | undefined {
  if (healthcheck === undefined || healthcheck === false) return healthcheck;

  const report = reporterFor(`services.${name}`, reader);
  const hasImage = image !== undefined || build !== undefined;
  if (!hasImage && command === undefined) return report("healthcheck", "`healthcheck` requires `image` or `command`");

  const settings = healthcheck === true ? {} : healthcheck;
  const test = settings.test === undefined ? undefined : healthCommand(settings.test);
  if (test === undefined && !hasImage) return report("healthcheck", "`healthcheck` needs a `test`");
  if (test !== undefined && String(test).trim() === "") return report("healthcheck.test", "`test` is empty");
  return test === false ? false : { ...settings, test };
}
