/** The file system and the timers of a service in words. Its trace has journal entries that name files by inode. */
import { getOrAdd } from "../../data/maps.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { formatBytes } from "../../text/units.ts";
import { describePayload } from "../../wire/segments.ts";

interface JournalEntry {
  readonly op: string;
  readonly inode?: number;
  readonly path?: string;
  readonly to?: string;
  readonly size?: number;
  readonly text?: string;
  readonly base64?: string;
}

const sentences: { readonly [op: string]: (file: string, entry: JournalEntry) => string } = {
  create: (file) => `creates ${file}`,
  mkdir: (file) => `creates the directory ${file}`,
  link: (file) => `creates the link ${file}`,
  remove: (file) => `removes ${file}`,
  rename: (file, { to }) => `renames ${file} to ${to}`,
  write: (file, entry) => `writes to ${file}: ${describePayload(entry)}`,
  truncate: (file, { size = 0 }) => `truncates ${file} to ${formatBytes(size)}`,
  chmod: (file) => `changes the permissions of ${file}`,
  base: (file) => `starts to modify ${file}`,
  fsync: (file) => `calls fsync on ${file}`,
  discard: (file) => `loses the unsynced pages of ${file}, because fsync failed`,
  mount: () => "mounts its file system",
};

const timers: { readonly [name: string]: string } = {
  execve: "starts its command",
  nanosleep: "wakes from a sleep or a timeout",
  fs: "runs a file system callback",
  output: "has stopped printing a traceback",
  faultPoint: "continues after a fault point",
  anytime: "starts an anytime_ command",
  tcp: "runs its TCP timer",
  setTimeout: "runs a setTimeout callback",
  setInterval: "runs a setInterval callback",
  setImmediate: "runs a setImmediate callback",
};

/** Undefined for any other event. */
export function journalEntryOf({ kind, name, data }: TraceEvent): JournalEntry | undefined {
  const entry = Object(data) as JournalEntry;
  return kind === "write" && name === "fs" && Object.hasOwn(sentences, entry.op) ? entry : undefined;
}

/** `writes to /app/kv.log: …`, without the node. Undefined for any other event. */
export function describeFileChange(event: TraceEvent): string | undefined {
  const entry = journalEntryOf(event);
  return entry && sentences[entry.op]!(entry.path ?? "a file", entry);
}

/** Undefined for a protocol's own timer. */
export const describeServiceTimer = ({ name, key }: TraceEvent): string | undefined =>
  key === "" && Object.hasOwn(timers, name) ? timers[name] : undefined;

/**
 * Follows the nodes' file system journals, to find the path of the file that each entry changes. An entry `base` gives
 * the path of a file that came with the project, just before the first entry that changes it.
 */
export class FilePaths implements TraceSink {
  /** By node, then by inode. */
  readonly #names = new Map<number, Map<number, string>>();
  /** By node: the project file that the next entry changes. */
  readonly #bases = new Map<number, string>();
  readonly #byEvent = new Map<number, string>();

  event(event: TraceEvent): void {
    const entry = journalEntryOf(event);
    if (entry === undefined) return;
    const { op, inode, path = this.#bases.get(event.node), to } = entry;

    const names = getOrAdd(this.#names, event.node, () => new Map<number, string>());
    this.#bases.delete(event.node);
    if (op === "base") this.#bases.set(event.node, path!);

    if (op === "rename") {
      // Renaming a directory also changes the paths below it.
      for (const [number, name] of names) {
        if (`${name}/`.startsWith(`${path}/`)) names.set(number, to + name.slice(path!.length));
      }
    }

    if (inode === undefined) return;
    if (path !== undefined) names.set(inode, path);
    if (names.has(inode)) this.#byEvent.set(event.id, names.get(inode)!);
  }

  /** The event with its file's path in place of the inode, once `event` has seen it. */
  withPath(event: TraceEvent): TraceEvent {
    const path = this.#byEvent.get(event.id);
    if (path === undefined) return event;
    const { op, inode: _, ...rest } = event.data as JournalEntry;
    return { ...event, data: { op, path, ...rest } };
  }
}
