/** Notices that a built image may lack the user's latest change. */
import { builtin } from "../../platform/machine.ts";
import { statusOf } from "../../guests/programs/search-path.ts";
import { aliasOf, cachedImage } from "./cache.ts";
import { nameOf, resolvePath, type ImageSource } from "./find.ts";

/** Packages, caches, and the scenario and its test, which change often and are rarely part of an image. */
const IGNORED = /^\.|^(node_modules|__pycache__|venv)$|\.(sim\.[cm]?[jt]s|ya?ml|md)$/;
const MAX_FILES = 20_000;

/** A file of the build context that changed after the image was built, and that `matters`. */
export function newerSource(
  source: ImageSource,
  folder: string,
  digest: string,
  matters = (_path: string): boolean => true,
): string | undefined {
  if (source.build === undefined) return undefined;
  const createdMs = Date.parse(String(cachedImage(digest)?.configuration["created"])) || 0;
  const builtMs = Math.max(createdMs, aliasOf(nameOf(source, folder))?.builtMs ?? 0);
  const paths = [resolvePath(folder, source.build.context)];
  for (let at = 0; at < Math.min(paths.length, MAX_FILES); at += 1) {
    const path = paths[at] as string;
    const status = statusOf(path);
    if (status?.isFile() === true && status.mtimeMs > builtMs && matters(path)) return path;
    if (status?.isDirectory() === true) for (const name of namesIn(path)) paths.push(`${path}/${name}`);
  }
  return undefined;
}

/** A folder that a container has written is often not readable. */
function namesIn(folder: string): string[] {
  try {
    return builtin("fs")
      .readdirSync(folder)
      .filter((name) => !IGNORED.test(name));
  } catch {
    return [];
  }
}
