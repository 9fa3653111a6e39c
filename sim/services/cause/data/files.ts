/** Operations on files as steps: from the journal of the simulated Node.js, or from the marks of a real program. */
import { abridge, isBinary, utf8 } from "../../../wire/bytes.ts";
import { countOf } from "../../../text/units.ts";
import type { Access, Mark, Moment, Operation } from "../../../explain/data/exchange.ts";

const VERBS: { readonly [op: string]: Access["verb"] } = {
  write: "change",
  truncate: "set",
  create: "insert",
  rename: "set",
  remove: "delete",
  fsync: "read",
  read: "read",
  lock: "read",
};

/** None of these holds a service's data. */
const OF_SYSTEM = /^\/(proc|sys|dev)\/|\/__pycache__|\.pyc(\.\d+)?$|\/hsperfdata_|\/wgunicorn-/;
const MAX_CONTENT = 80;

export const shortPath = (path: string): string => path.replace(/^\/app\//, "");

/** `content` is what a write shows. Undefined for a change that is no step, such as one of permissions. */
export function fileOperation(
  { op, ...paths }: { readonly op: string; readonly path: string; readonly to?: string | undefined },
  content: string,
  at: Moment,
): Operation | undefined {
  if (!Object.hasOwn(VERBS, op)) return undefined;
  const [verb, path, to] = [VERBS[op] as Access["verb"], shortPath(paths.path), paths.to && shortPath(paths.to)];
  return {
    protocol: "file",
    text: `${op === "lock" ? "wait for the lock on" : op} ${path} ${to ?? content}`.trim(),
    shape: op,
    accesses: [{ store: "file", name: to ?? path, verb, where: {} }],
    values: [path, to ?? content],
    replied: at,
    ...(verb !== "read" && { applied: at }),
  };
}

/** Follows the marks of real programs. A program reads many files that never change, so only the others count. */
export class MarkedFiles {
  readonly #changed = new Set<string>();

  operationOf({ kind, node, path, to, text, bytes }: Mark, at: Moment): Operation | undefined {
    if (path === undefined || OF_SYSTEM.test(path)) return undefined;
    if (kind === "read" && !this.#changed.has(`${node} ${path}`)) return undefined;
    this.#changed.add(`${node} ${to ?? path}`);
    const written = isBinary(utf8(text)) ? countOf(bytes, "byte") : abridge(utf8(text), MAX_CONTENT);
    return fileOperation({ op: kind === "sync" ? "fsync" : kind, path, to }, kind === "write" ? written : "", at);
  }
}
