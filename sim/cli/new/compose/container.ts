/** One Compose service together with its image: what Docker would start. */
import { readFileSync } from "node:fs";
import { join, posix, resolve } from "node:path";
import { imageOf, publicImage, type Image, type Mount } from "./dockerfile.ts";
import { environmentOf, isFile, isFolder, type Project } from "./project.ts";
import { commandOf, fieldsOf, listOf, textOf, type Fields, type Variables } from "./values.ts";

export interface Container {
  readonly service: Fields;
  readonly image: Image;
  /** The build context, if the project builds the image. */
  readonly context: string | undefined;
  readonly workdir: string;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly env: Variables;
  readonly envFiles: readonly string[];
  /** Later ones hide earlier ones. */
  readonly mounts: readonly Mount[];
}

export function containerOf(service: Fields, project: Project): Container {
  const { context, image } = built(service, project);
  const entrypoint = commandOf(service["entrypoint"]);
  return {
    service,
    image,
    context,
    workdir: textOf(service["working_dir"]) ?? image.workdir,
    entrypoint: entrypoint ?? image.entrypoint ?? [],
    // An `entrypoint` in the Compose file also discards the image's CMD.
    command: commandOf(service["command"]) ?? (entrypoint === undefined ? image.command : undefined) ?? [],
    env: variablesOf(service, project),
    envFiles: listOf(service["env_file"]).map((one) =>
      resolve(project.folder, textOf(one) ?? String(fieldsOf(one)["path"])),
    ),
    mounts: [...image.mounts, ...listOf(service["volumes"]).flatMap((volume) => bindMount(volume, project))],
  };
}

function variablesOf(service: Fields, { variables }: Project): Variables {
  return Object.fromEntries(
    Object.entries(environmentOf(service)).flatMap(([name, written]) => {
      const value = textOf(written) ?? variables[name];
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

/** Several services often share an image that only one of them builds. */
function built(service: Fields, project: Project): Pick<Container, "context" | "image"> {
  const name = textOf(service["image"]);
  const builder = [...project.services.values()].find(({ image, build }) => image === name && build !== undefined);
  const written = service["build"] ?? (name === undefined ? undefined : builder?.["build"]);
  if (written === undefined) return { context: undefined, image: publicImage(name ?? "") };
  const build = fieldsOf(written);
  const context = resolve(project.folder, textOf(written) ?? textOf(build["context"]) ?? ".");
  const path = resolve(context, textOf(build["dockerfile"]) ?? "Dockerfile");
  const dockerfile = textOf(build["dockerfile_inline"]) ?? (isFile(path) ? readFileSync(path, "utf8") : "");
  const args = variablesOf({ environment: build["args"] }, project);
  return { context, image: imageOf(dockerfile, { context, target: textOf(build["target"]), args }) };
}

/** Nothing for a named volume: an instance's files survive its restarts anyway. */
function bindMount(volume: unknown, { folder }: Project): Mount[] {
  const { source: longSource, target: longTarget } = fieldsOf(volume);
  const [source, target] = textOf(volume)?.split(":") ?? [textOf(longSource), textOf(longTarget)];
  if (source === undefined || target === undefined) return [];
  if (!source.startsWith(".") && !source.startsWith(folder)) return [];
  return [{ source: resolve(folder, source), target: posix.resolve("/", target) }];
}

/** The existing file or folder of the project that the container has at `path`. */
export function sourceOf(path: string, { mounts }: Container): string | undefined {
  return mounts
    .filter(({ target }) => !posix.relative(target, path).startsWith(".."))
    .map(({ source, target }) => join(source, posix.relative(target, path)))
    .findLast((source) => isFile(source) || isFolder(source));
}

/** `postgres` for `docker.io/library/postgres:16-alpine`. */
export const imageName = ({ image }: Container): string => posix.basename(image.base).replace(/[:@].*/, "");
