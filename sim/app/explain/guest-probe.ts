/**
 * Watches async nodes and services during a rerun, for the user's line (the "site") behind each message and each file
 * operation, and for the file operations that crashes undid.
 *
 * The runtime calls `onOutput` when the user's code makes a message or a journal entry, and `event` follows with the
 * same object as its data. `onMount` comes at each boot, with the number of journal entries that survived.
 */
import type { CodeOrigin, CodeTracer } from "../../runtime/process.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";

/** An entry of a simulated file system's journal. */
interface Entry {
  readonly op: string;
  readonly path?: string;
  readonly to?: string;
  readonly inode?: number;
}

export interface FileOperation {
  readonly event: number;
  readonly timeNs: number;
  readonly entry: Entry;
  /** `the rename of tmp to k1` */
  readonly text: string;
  /** `file:line` */
  readonly site: string | undefined;
}

/** The file operations that one crash undid. */
export interface Undone {
  /** The crash's event. */
  readonly crash: number;
  readonly node: number;
  readonly operations: readonly FileOperation[];
}

/** The file operations of one node, in the order of its file system's journal. */
class Journal {
  operations: FileOperation[] = [];
  /** The last crash that lost unsynced writes, until the next boot reads the journal. */
  crash: number | undefined;
  readonly #paths = new Map<number, string>();

  add({ id, time, data }: TraceEvent, site: string | undefined): void {
    const entry = data as Entry;
    const { op, path, to, inode = -1 } = entry;
    if (op === "create" && path !== undefined) this.#paths.set(inode, path);
    const name = short(path ?? this.#paths.get(inode) ?? "a file");
    const texts: { readonly [op: string]: string } = {
      create: `the creation of ${name}`,
      mkdir: `the creation of the folder ${name}`,
      link: `the link ${name}`,
      remove: `the removal of ${name}`,
      rename: `the rename of ${name} to ${short(to ?? "")}`,
      write: `the write to ${name}`,
      truncate: `the truncation of ${name}`,
    };
    this.operations.push({ event: id, timeNs: time, entry, text: texts[op] ?? "", site });
  }

  /** What a boot that finds `length` entries has lost: the later ones, and the data of files that were not synced. */
  recover(length: number): FileOperation[] {
    const beforeCrash = this.operations;
    this.operations = beforeCrash.slice(0, length);
    // The operations since the last mount. A write among them is lost if only other files were synced after it.
    const boot = this.operations.slice(this.operations.findLastIndex(({ entry }) => entry.op === "mount") + 1);
    const lastSyncs = new Map(boot.flatMap(({ entry }, at) => (entry.op === "fsync" ? [[entry.inode, at]] : [])));
    const lastSync = Math.max(-1, ...lastSyncs.values());
    const isUnsynced = ({ entry: { op, inode } }: FileOperation, at: number): boolean =>
      (op === "write" || op === "truncate") && at < lastSync && at > (lastSyncs.get(inode) ?? -1);
    return [...boot.filter(isUnsynced), ...beforeCrash.slice(length)].filter(({ text }) => text !== "");
  }
}

const short = (path: string): string => path.replace(/^\/app\//, "");

export class GuestProbe implements TraceSink, CodeTracer {
  /** By the event of a send. */
  readonly sites = new Map<number, string>();
  readonly undone: Undone[] = [];
  readonly #names: readonly string[];
  /** The site of each output, for when its event arrives. */
  readonly #pending = new WeakMap<object, string>();
  readonly #journals = new Map<number, Journal>();

  constructor(nodes: readonly string[]) {
    this.#names = nodes;
  }

  onOutput(output: object, { frames: [site] }: CodeOrigin): void {
    if (site !== undefined) this.#pending.set(output, site);
  }

  onMount(name: string, length: number): void {
    const node = this.#names.indexOf(name);
    const journal = this.#journalOf(node);
    const { crash } = journal;
    journal.crash = undefined;
    const operations = crash === undefined ? [] : journal.recover(length);
    if (crash !== undefined && operations.length > 0) this.undone.push({ crash, node, operations });
  }

  event(event: TraceEvent): void {
    const { kind, id, node, data, name } = event;
    const site = kind === "send" || kind === "write" ? this.#pending.get(Object(data) as object) : undefined;
    if (kind === "send" && site !== undefined) this.sites.set(id, site);
    else if (kind === "write") this.#journalOf(node).add(event, site);
    // A crash's name says what it lost.
    else if (kind === "crash" && name !== "nothing") this.#journalOf(node).crash ??= id;
  }

  #journalOf(node: number): Journal {
    if (!this.#journals.has(node)) this.#journals.set(node, new Journal());
    return this.#journals.get(node) as Journal;
  }
}
