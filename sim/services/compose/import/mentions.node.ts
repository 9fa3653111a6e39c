/** Whether a service's own files say that it listens. Compose files often publish a port that nothing uses. */
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { kindAt } from "../files.ts";
import { environmentOf } from "../project.ts";
import type { Container } from "./container.node.ts";
import { namesIn } from "./project-files.node.ts";
import { SKIPPED } from "./suites.node.ts";

/** They have a default port. */
const SERVERS =
  /\b(flask|[gu]unicorn|uvicorn|hypercorn|daphne|runserver|rails|puma|next|vite|apache|httpd|nginx|php|java)/;
const NOT_SOURCE = /lock|compose.*\.ya?ml$|\.(md|sum|svg|png|jpg)$/i;
const MAX_FILES = 2_000;
const MAX_BYTES = 200_000;

/** True if the project is too large to tell. */
function isInFiles(pattern: RegExp, roots: readonly string[]): boolean {
  const paths = [...roots];
  for (const path of paths) {
    if (paths.length > MAX_FILES) return true;
    const kind = kindAt(path);
    const names =
      kind === "folder" ? namesIn(path).filter((name) => !SKIPPED.test(name) && !NOT_SOURCE.test(name)) : [];
    paths.push(...names.map((name) => join(path, name)));
    if (kind === "file" && statSync(path).size <= MAX_BYTES && pattern.test(textIn(path))) return true;
  }
  return false;
}

function textIn(path: string): string {
  try {
    return readFileSync(path, "latin1");
  } catch {
    return "";
  }
}

/** A public image's files are unknown, so its ports are believed. */
export function mayListenOn(port: string, container: Container): boolean {
  const { context, image, entrypoint, command, service, mounts } = container;
  const started = [image.base, ...entrypoint, ...command].join(" ");
  if (context === undefined || command.length + entrypoint.length === 0 || SERVERS.test(started)) return true;
  const pattern = new RegExp(`(?<!\\d)${port}(?!\\d)`);
  if (pattern.test([started, ...Object.values(environmentOf(service))].join(" "))) return true;
  return isInFiles(new RegExp(`${pattern.source}|${SERVERS.source}`), [context, ...mounts.map(({ source }) => source)]);
}
