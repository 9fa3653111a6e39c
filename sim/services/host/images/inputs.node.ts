/** Which files of a build's context need a new build to take effect. */
import { basename, join, posix, relative, resolve, sep } from "node:path";
import { isFile, readSource } from "../../compose/files.ts";
import { resolvePath } from "../../images/find.ts";
import type { Build, Container } from "../../../scenario/services/config.ts";
import { copiedSources } from "../../compose/dockerfile.node.ts";

/** A build installs what these list outside the project's folder, so mounting them changes nothing. */
const MANIFEST =
  /^((requirements|constraints).*\.txt|pyproject\.toml|setup\.(py|cfg)|Pipfile|package(-lock)?\.json|Gemfile|composer\.json|go\.(mod|sum)|Cargo\.toml|pom\.xml|.*\.lock)$/;

const WILDCARDS: { readonly [token: string]: string } = { "**/": "(.*/)?", "**": ".*", "*": "[^/]*", "?": "[^/]" };

/** As in `.dockerignore` and COPY: a pattern matches a path, or a folder above it. */
function patternOf(pattern: string): RegExp {
  const clean = posix.normalize(`/${pattern}`).replace(/^\/|\/$/g, "");
  const source = clean.replace(/\*\*\/?|[^\w/]/g, (token) => WILDCARDS[token] ?? token.replace(/[!-~]/, "\\$&"));
  return new RegExp(clean === "" ? "" : `^${source}(/|$)`);
}

const textAt = (path: string): string | undefined => (isFile(path) ? readSource(path).text : undefined);

/** The last line that matches decides, and one with `!` is an exception. */
function ignoredBy(text: string): (path: string) => boolean {
  const lines = text.split("\n").flatMap((line) => (/^\s*(#|$)/.test(line) ? [] : line.trim()));
  const rules = lines.map((line) => ({ ignores: line[0] !== "!", pattern: patternOf(line.replace(/^!/, "")) }));
  return (path) => rules.findLast(({ pattern }) => pattern.test(path))?.ignores === true;
}

/** `users` are the containers that run the image. The function takes an absolute path. */
export function buildInputs(build: Build, users: readonly Container[], folder: string): (path: string) => boolean {
  const context = resolvePath(folder, build.context);
  const dockerfile = resolvePath(context, build.dockerfile);
  const isIgnored = ignoredBy(textAt(`${dockerfile}.dockerignore`) ?? textAt(join(context, ".dockerignore")) ?? "");
  const copied = copiedSources(textAt(dockerfile) ?? "COPY . .").map(patternOf);
  const isMounted = (path: string, { mounts }: Container): boolean =>
    mounts.some(({ from }) => `${path}${sep}`.startsWith(join(resolve(folder, from), sep)));
  return (path) => {
    const name = relative(context, path);
    if (path === dockerfile) return true;
    if (isIgnored(name) || !copied.some((pattern) => pattern.test(name))) return false;
    return MANIFEST.test(basename(path)) || !users.every((container) => isMounted(path, container));
  };
}
