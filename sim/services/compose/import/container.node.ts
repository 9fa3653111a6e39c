/**
 * Combines a Compose service with its Dockerfile into what Docker would start: the command, the working directory and
 * the project's files in the container. The importer reads these. No image is pulled or built, so for a public image
 * only its name is known.
 */
import { join, posix, resolve } from "node:path";
import { builderOf } from "../container.ts";
import { isFile, isFolder, readSource } from "../files.ts";
import { envFilesOf, resolved, type Project, type Service } from "../project.ts";
import { volumesOf } from "../storage.ts";
import { commandOf, fieldsOf, textOf, type Variables } from "../values.ts";
import { imageOf, publicImage, type Image, type Mount } from "../dockerfile.node.ts";

export interface Container {
  readonly service: Service;
  readonly image: Image;
  /** The build context, if the project builds the image. */
  readonly context: string | undefined;
  readonly workdir: string;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  /** The variables under `environment`. */
  readonly env: Variables;
  readonly envFiles: readonly string[];
  /** The files that the Dockerfile copies, and then the bind mounts. Later ones hide earlier ones. */
  readonly mounts: readonly Mount[];
  /** The container paths of its writable volumes, including bind mounts whose source does not exist. */
  readonly volumes: readonly string[];
}

export function containerOf(service: Service, project: Project): Container {
  const { fields } = service;
  const { context, image } = contextAndImage(service, project);
  const entrypoint = commandOf(fields["entrypoint"]);
  const defaultCommand = entrypoint === undefined ? image.command : undefined;
  const declaredVolumes = volumesOf(service, project);
  const bindMounts = declaredVolumes.filter(
    ({ type, source = "" }) => type === "bind" && (isFile(source) || isFolder(source)),
  );
  return {
    service,
    image,
    context,
    workdir: textOf(fields["working_dir"]) ?? image.workdir,
    entrypoint: entrypoint ?? image.entrypoint ?? [],
    // An `entrypoint` in the Compose file also discards the image's CMD.
    command: commandOf(fields["command"]) ?? defaultCommand ?? [],
    env: resolved(fields["environment"], service),
    envFiles: envFilesOf(service).flatMap(({ path, required }) => (required || isFile(path) ? path : [])),
    mounts: [...image.mounts, ...bindMounts.map(({ source = "", target }) => ({ source, target }))],
    volumes: declaredVolumes
      .filter((volume) => !bindMounts.includes(volume) && !volume.read_only)
      .map(({ target }) => target),
  };
}

/** The build context and what the Dockerfile says. A missing Dockerfile counts as an empty one. */
function contextAndImage(service: Service, project: Project): Pick<Container, "context" | "image"> {
  const builder = builderOf(service, project);
  if (builder === undefined) return { context: undefined, image: publicImage(textOf(service.fields["image"]) ?? "") };
  const build = fieldsOf(builder.fields["build"]);
  const context = resolve(project.folder, textOf(build["context"]) ?? ".");
  const path = resolve(context, textOf(build["dockerfile"]) ?? "Dockerfile");
  const dockerfile = textOf(build["dockerfile_inline"]) ?? (isFile(path) ? readSource(path).text : "");
  const args = resolved(build["args"], builder);
  return { context, image: imageOf(dockerfile, { context, target: textOf(build["target"]), args }) };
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
