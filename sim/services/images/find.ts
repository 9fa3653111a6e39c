/** From what a scenario says about an image to its digest in the cache. */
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

/** As messages and failure files name it. */
export function labelOf({ image, build }: ImageSource): string {
  if (image !== undefined || build === undefined) return image ?? "";
  const file = builtin("path").posix.join(build.context, build.dockerfile);
  const variant = [build.target ?? [], Object.entries(build.args).map((entry) => entry.join("="))].flat();
  return variant.length === 0 ? file : `${file} (${variant.join(", ")})`;
}

export const resolvePath = (folder: string, path: string): string =>
  builtin("path").resolve(folder, path.replaceAll("\\", "/"));

/** The name under which the tools know it. */
export function nameOf({ image, build }: ImageSource, folder: string): string {
  if (image !== undefined || build === undefined) return image ?? "";
  return `splitbrain-build/${shortHash(JSON.stringify({ ...build, context: resolvePath(folder, build.context) }))}`;
}

/** Podman would otherwise ask which registry is meant. */
function qualified(name: string): string {
  const { registry, repository, tag = "latest", digest } = parseImageName(name) as ImageName;
  return `${registry}/${repository}${digest === undefined ? `:${tag}` : `@${digest}`}`;
}

function fromPath(path: string, label: string, { say }: ImageOptions): string {
  const marks = ["", "/manifest.json", "/index.json"].map((name) => statusOf(path + name));
  if (marks[0] === undefined) throw new ProgramError(`there is no file or folder \`${label}\``);
  const version = JSON.stringify(marks.map((status) => [status?.size, status?.mtimeMs, status?.ctimeMs]));
  const known = aliasOf(path);
  if (known?.version === version) return known.digest;
  const digest = withDraft(() => unpack(path, label, say !== undefined));
  storeAlias({ name: path, version, digest });
  return digest;
}

/** An id is the digest of the configuration, except in Docker's containerd store. */
function fromStore(tool: Tool, name: string, label: string, { say }: ImageOptions): string | undefined {
  const id = localId(tool, name);
  if (id === undefined) return undefined;
  const known = aliasOf(name);
  if (known?.version === id) return known.digest;
  const exported = (draft: string): string => {
    say?.(`Exporting ${label} from ${tool.name}`);
    runTool(tool, tool.store?.save(id, `${draft}/image.tar`) ?? [], false, `cannot export ${label}`);
    return unpack(`${draft}/image.tar`, label, say !== undefined);
  };
  const digest = isCached(`sha256:${id}`) ? `sha256:${id}` : withDraft(exported);
  storeAlias({ name, version: id, digest });
  return digest;
}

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
  if (first === undefined)
    throw new ProgramError(`--${job} needs ${needed} for ${label}`, `${INSTALL}.${serverHint(label)}`);
  throw new ProgramError(`${first.name} cannot ${job} ${label}`, `\`${first.name} info\` fails, and says why.`);
}

function fromTool(tool: Tool, name: string, label: string, options: ImageOptions): string {
  const digest = fromStore(tool, name, label, options);
  if (digest === undefined) throw new ProgramError(`${tool.name} succeeded, but has no image ${name}`);
  return digest;
}

function pulled(name: string, options: ImageOptions): string {
  const { say } = options;
  const tool = workingTool("pull", name);
  const run = (...args: string[]): void => runTool(tool, args, say !== undefined, `cannot pull ${name}`);
  say?.(`Pulling ${name} with ${tool.name}`);
  if (tool.store !== undefined) {
    run("pull", qualified(name));
    return fromTool(tool, name, name, options);
  }
  const digest = withDraft((draft) => {
    run("copy", `docker://${qualified(name)}`, `docker-archive:${draft}/image.tar`);
    return unpack(`${draft}/image.tar`, name, say !== undefined);
  });
  storeAlias({ name, version: digest, digest });
  return digest;
}

function built(name: string, label: string, build: Build, folder: string, options: ImageOptions): string {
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

function serverHint(name: string): string {
  const key = SERVER_KEYS.get(parseImageName(name)?.repository.split("/").at(-1) ?? "");
  return key === undefined ? "" : ` For the installed server, write \`${key}: {}\` in place of \`image\`.`;
}

function missing(name: string, label: string, build: Build | undefined): ProgramError {
  if (build?.external === true)
    return new ProgramError(
      `${label} is not on this machine, and --build cannot build it`,
      "Run `docker compose build`.",
    );
  const isBuilt = build !== undefined;
  const [tool] = installedTools().filter(({ store }) => !isBuilt || store !== undefined);
  const flag = isBuilt ? "--build" : "--pull";
  const command = isBuilt || tool?.store === undefined ? "" : `, or run \`${tool.name} pull ${qualified(name)}\``;
  const advice = tool === undefined ? `${INSTALL}, and pass ${flag}.` : `Pass ${flag}${command}.`;
  const state = isBuilt ? `${label} has not been built` : `the image ${label} is not`;
  return new ProgramError(`${state} on this machine`, advice + (isBuilt ? "" : serverHint(name)));
}

/** Also if one name has a default that the other leaves out, such as `:latest`. */
export function isSameImage(one: ImageSource, other: ImageSource): boolean {
  const [a, b] = [one, other].map((source) => {
    const label = labelOf(source);
    return source.image === undefined || isImagePath(label) ? label : qualified(label);
  });
  return a === b;
}

/** Throws the ProgramError of `findImage` for an image that is missing, and exports nothing. */
export function requireImage(source: ImageSource, folder: string, options: ImageOptions): void {
  requirePlatform("`image`");
  const [name, { build }] = [nameOf(source, folder), source];
  if (isImagePath(name) || (build === undefined ? options.pull : options.build) || aliasOf(name) !== undefined) return;
  if (installedTools().every((tool) => localId(tool, name) === undefined)) throw missing(name, labelOf(source), build);
}

/** `folder` is where paths start. Throws a ProgramError. */
export function findImage(source: ImageSource, folder: string, options: ImageOptions): string {
  requirePlatform("`image`");
  const [name, label, { build }] = [nameOf(source, folder), labelOf(source), source];
  if (isImagePath(name)) return fromPath(resolvePath(folder, name), label, options);
  if (build !== undefined && build.external !== true && options.build)
    return built(name, label, build, folder, options);
  const digest = fromAnyStore(name, label, options);
  if (digest !== undefined) return digest;
  if (build === undefined && options.pull) return pulled(name, options);
  throw missing(name, label, build);
}
