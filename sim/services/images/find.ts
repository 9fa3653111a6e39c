/**
 * Resolves a scenario's `image` or `build` to a digest in the cache. A path is unpacked directly. A name is built if
 * `--build` allows it, or else looked up in the tools' local stores and then in the cache, and finally pulled if
 * `--pull` allows it. A tool is Docker, Podman, Buildah or Skopeo.
 *
 * Unlike Docker, it never pulls or builds without a flag. Even `--pull` does not update a named image that is here.
 *
 * An alias records the digest to which a name or path last resolved, with a `version` that changes when the image does.
 * A draft is a temporary folder in the cache. An `external` build is one that only another tool can make.
 */
import type { Build, Container } from "../../scenario/services/config.ts";
import { isImagePath, parseImageName, type ImageName } from "../../scenario/services/image-names.ts";
import { builtin, displayPath } from "../../platform/machine.ts";
import { requirePlatform } from "../../guests/programs/build.ts";
import { shortHash } from "../../guests/programs/cache.ts";
import { ProgramError } from "../../guests/programs/errors.ts";
import { isFile, statusOf } from "../../guests/programs/search-path.ts";
import { aliasOf, isCached, storeAlias, unpack, withDraft, type Alias } from "./cache.ts";
import { buildArguments, installedTools, localId, runTool, works, type Tool } from "./tools.ts";

export type ImageSource = Pick<Container, "image" | "build">;

/** What the command line allows. */
export interface ImageOptions {
  readonly pull: boolean;
  readonly build: boolean;
  /** Set if progress is shown. */
  readonly say?: ((text: string) => void) | undefined;
}

export const ONLY_LOCAL: ImageOptions = { pull: false, build: false };

const INSTALL = "Install Docker or Podman, or run `sudo apt-get install buildah`";
/** The keys of installed servers, by the last part of an image's name. */
const SERVER_KEYS = new Map([
  ["postgres", "postgres"],
  ["postgresql", "postgres"],
  ["redis", "redis"],
  ["valkey", "redis"],
  ["mariadb", "mariadb"],
  ["mysql", "mariadb"],
]);

/**
 * The image's name in messages and failure files. For a build, that is its Dockerfile with the target and
 * arguments.
 */
export function labelOf({ image, build }: ImageSource): string {
  if (image !== undefined || build === undefined) return image ?? "";
  const file = builtin("path").posix.join(build.context, build.dockerfile);
  const variant = [build.target ?? [], Object.entries(build.args).map((entry) => entry.join("="))].flat();
  return variant.length === 0 ? file : `${file} (${variant.join(", ")})`;
}

export const resolvePath = (folder: string, path: string): string =>
  builtin("path").resolve(folder, path.replaceAll("\\", "/"));

/** The name under which the tools know the image. A build without an `image` is named by a hash of its settings. */
export function nameOf({ image, build }: ImageSource, folder: string): string {
  if (image !== undefined || build === undefined) return image ?? "";
  return `splitbrain-build/${shortHash(JSON.stringify({ ...build, context: resolvePath(folder, build.context) }))}`;
}

/** The name with its registry and its tag or digest. Podman would otherwise ask which registry is meant. */
function qualifiedName(name: string): string {
  const { registry, repository, tag = "latest", digest } = parseImageName(name) as ImageName;
  return `${registry}/${repository}${digest === undefined ? `:${tag}` : `@${digest}`}`;
}

/** Unpacks an archive or folder, unless its size and timestamps are the same as last time. */
function fromPath(path: string, label: string, { say }: ImageOptions): string {
  const statuses = ["", "/manifest.json", "/index.json"].map((name) => statusOf(path + name));
  if (statuses[0] === undefined) throw new ProgramError(`there is no file or folder \`${label}\``);
  const version = JSON.stringify(statuses.map((status) => [status?.size, status?.mtimeMs, status?.ctimeMs]));
  const alias = aliasOf(path);
  if (alias?.version === version) return alias.digest;

  const digest = withDraft(() => unpack(path, label, say !== undefined));
  storeAlias({ name: path, version, digest });
  return digest;
}

/**
 * Exports an image from a tool's local store, unless the cache has it. Undefined if the store lacks it.
 * A tool's image id is the digest of the configuration, except in Docker's containerd store.
 */
function fromStore(tool: Tool, name: string, label: string, { say }: ImageOptions): string | undefined {
  const id = localId(tool, name);
  if (id === undefined) return undefined;
  const alias = aliasOf(name);
  if (alias?.version === id) return alias.digest;

  const exportImage = (draft: string): string => {
    say?.(`Exporting ${label} from ${tool.name}`);
    // `false`: the tool's output is not shown.
    runTool(tool, tool.store?.save(id, `${draft}/image.tar`) ?? [], false, `cannot export ${label}`);
    return unpack(`${draft}/image.tar`, label, say !== undefined);
  };
  const digest = isCached(`sha256:${id}`) ? `sha256:${id}` : withDraft(exportImage);
  storeAlias({ name, version: id, digest });
  return digest;
}

/** The image from the first store that has it, or else the cached image that last had this name. */
function fromAnyStore(name: string, label: string, options: ImageOptions): string | undefined {
  for (const tool of installedTools()) {
    const digest = fromStore(tool, name, label, options);
    if (digest !== undefined) return digest;
  }
  return aliasOf(name)?.digest;
}

function workingTool(job: "pull" | "build", label: string): Tool {
  const installed = installedTools().filter(({ store }) => job === "pull" || store !== undefined);
  const tool = installed.find(works);
  if (tool !== undefined) return tool;

  const [first] = installed;
  const needed = job === "pull" ? "Docker, Podman, Buildah or Skopeo" : "Docker, Podman or Buildah";
  if (first === undefined) {
    throw new ProgramError(`--${job} needs ${needed} for ${label}`, `${INSTALL}.${serverHint(label)}`);
  }
  throw new ProgramError(`${first.name} cannot ${job} ${label}`, `\`${first.name} info\` fails, and says why.`);
}

/** The image that a tool has just pulled or built. */
function fromTool(tool: Tool, name: string, label: string, options: ImageOptions): string {
  const digest = fromStore(tool, name, label, options);
  if (digest === undefined) throw new ProgramError(`${tool.name} succeeded, but has no image ${name}`);
  return digest;
}

function pullImage(name: string, options: ImageOptions): string {
  const { say } = options;
  const tool = workingTool("pull", name);
  const run = (...args: string[]): void => runTool(tool, args, say !== undefined, `cannot pull ${name}`);
  say?.(`Pulling ${name} with ${tool.name}`);
  if (tool.store !== undefined) {
    run("pull", qualifiedName(name));
    return fromTool(tool, name, name, options);
  }

  // A tool without a store copies the image to an archive.
  const digest = withDraft((draft) => {
    run("copy", `docker://${qualifiedName(name)}`, `docker-archive:${draft}/image.tar`);
    return unpack(`${draft}/image.tar`, name, say !== undefined);
  });
  storeAlias({ name, version: digest, digest });
  return digest;
}

function buildImage(name: string, label: string, build: Build, folder: string, options: ImageOptions): string {
  const context = resolvePath(folder, build.context);
  const file = resolvePath(context, build.dockerfile);
  if (!isFile(file)) throw new ProgramError(`${label} cannot be built, because there is no file ${displayPath(file)}`);

  const tool = workingTool("build", label);
  const hint = options.pull || tool.name === "docker" ? undefined : "If a base image is missing, add --pull.";
  options.say?.(`Building ${label} with ${tool.name}`);
  const args = buildArguments(tool, name, build, context, options.pull);
  runTool(tool, args, options.say !== undefined, `cannot build ${label}`, hint);

  const digest = fromTool(tool, name, label, options);
  storeAlias({ ...(aliasOf(name) as Alias), builtMs: new Date().getTime() });
  return digest;
}

/** Suggests the installed server, if the image is of one that Splitbrain supports. */
function serverHint(name: string): string {
  const key = SERVER_KEYS.get(parseImageName(name)?.repository.split("/").at(-1) ?? "");
  return key === undefined ? "" : ` For the installed server, write \`${key}: {}\` in place of \`image\`.`;
}

function missingImageError(name: string, label: string, build: Build | undefined): ProgramError {
  if (build?.external === true) {
    return new ProgramError(
      `${label} is not on this machine, and --build cannot build it`,
      "Run `docker compose build`.",
    );
  }

  const isBuilt = build !== undefined;
  const [tool] = installedTools().filter(({ store }) => !isBuilt || store !== undefined);
  const flag = isBuilt ? "--build" : "--pull";
  const installOrFlag = tool === undefined ? `${INSTALL}, and pass ${flag}.` : undefined;
  if (isBuilt) return new ProgramError(`${label} has not been built on this machine`, installOrFlag ?? `Pass ${flag}.`);

  const command = tool?.store === undefined ? "" : `, or run \`${tool.name} pull ${qualifiedName(name)}\``;
  const advice = installOrFlag ?? `Pass ${flag}${command}.`;
  return new ProgramError(`the image ${label} is not on this machine`, advice + serverHint(name));
}

/** Compares names with their defaults filled in, so that `redis` equals `redis:latest`. */
export function isSameImage(first: ImageSource, second: ImageSource): boolean {
  const [a, b] = [first, second].map((source) => {
    const label = labelOf(source);
    return source.image === undefined || isImagePath(label) ? label : qualifiedName(label);
  });
  return a === b;
}

/** Checks that `findImage` can get a named image, without exporting it. Throws the same ProgramError if not. */
export function requireImage(source: ImageSource, folder: string, options: ImageOptions): void {
  requirePlatform("`image`");
  const name = nameOf(source, folder);
  const { build } = source;
  const mayFetch = build === undefined ? options.pull : options.build;
  if (isImagePath(name) || mayFetch || aliasOf(name) !== undefined) return;
  if (installedTools().every((tool) => localId(tool, name) === undefined)) {
    throw missingImageError(name, labelOf(source), build);
  }
}

/** Returns the image's digest. Relative paths start at `folder`. Throws a ProgramError. */
export function findImage(source: ImageSource, folder: string, options: ImageOptions): string {
  requirePlatform("`image`");
  const name = nameOf(source, folder);
  const label = labelOf(source);
  const { build } = source;
  if (isImagePath(name)) return fromPath(resolvePath(folder, name), label, options);

  const isBuildable = build !== undefined && build.external !== true;
  if (isBuildable && options.build) return buildImage(name, label, build, folder, options);

  const digest = fromAnyStore(name, label, options);
  if (digest !== undefined) return digest;
  if (build === undefined && options.pull) return pullImage(name, options);
  throw missingImageError(name, label, build);
}
