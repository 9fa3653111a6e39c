/**
 * The file system's journal on the simulated disk. Every change is one entry, and a boot replays the entries that
 * survived. As on ext4, an fsync makes that file's data durable, and all earlier changes of names.
 *
 * Not modelled: journal checkpoints (the journal only grows), and any difference between `fsync` and `fdatasync`.
 */
import { fileError } from "../errors.ts";
import { host } from "../host.ts";
import type { Buffer } from "../library/buffer.ts";
import { payloadOf } from "../payload.ts";
import { onReset, perBoot } from "../reset.ts";
import { MS, setAlarm } from "../scheduling/loop.ts";
import { taskOf } from "../scheduling/tasks.ts";
import { apply, inodes, lookup, nextInode, type Change, type Inode } from "./tree.ts";

type Entry =
  | Change
  | { readonly op: "fsync"; readonly inode: number }
  /** An fsync failed, and the kernel marked the file's unwritten pages as clean. */
  | { readonly op: "discard"; readonly inode: number }
  /**
   * A boot. `lost` says whether the crash before it lost the page cache. Both counts are positions in the journal: up
   * to `names` it had committed the changes of names, and up to `data` it had written the data back.
   */
  | { readonly op: "mount"; readonly lost: boolean; readonly names?: number; readonly data?: number };

/** A torn write keeps whole pages. */
const PAGE_BYTES = 4096;

/** Applies a change to the tree in memory, and appends it to the journal. */
export function record(change: Change): void {
  // A file of the project is not in the journal until its first change. A `base` entry then records its path.
  const base = "inode" in change ? inodes.get(change.inode)?.base : undefined;
  if (base !== undefined) record({ op: "base", path: base });
  apply(change);
  host.appendJournal(change);
}

export function requireSpace(syscall: string, path?: string, dest?: string): void {
  if (host.isDiskFull()) throw fileError("ENOSPC", syscall, path, dest);
}

/** Records one entry for each page that the write touches, so that a crash can tear it between pages. */
export function recordWrite({ number: inode }: Inode, position: number, bytes: Buffer): void {
  if (bytes.length > 0) requireSpace("write");
  for (let written = 0; written < bytes.length;) {
    const at = position + written;
    const page = bytes.subarray(written, written + PAGE_BYTES - (at % PAGE_BYTES));
    record({ op: "write", inode, at, ...payloadOf(page) });
    written += page.length;
  }
}

/** The callbacks of asynchronous fsyncs, by the id (`token`) that the host passes to `onSynced`. */
const pendingSyncs = perBoot(new Map<number, () => void>());
let lastSyncToken = 0;
let isMounted = false;
onReset(() => {
  lastSyncToken = 0;
  isMounted = false;
});

/**
 * An fsync, which an injected fault may fail with `EIO`. Without `done` the call is synchronous. Time cannot pass
 * during such a call, so the node's outgoing messages wait for the disk instead.
 */
export function sync(inode: Inode, done?: (error?: Error) => void): void {
  // Undefined if the fsync succeeds. After a failure, "clean" pages are never written, and "dirty" ones still can be.
  const pagesAfterFailure = host.failSync();
  if (pagesAfterFailure !== undefined) {
    if (pagesAfterFailure === "clean") host.appendJournal({ op: "discard", inode: inode.number });
    if (done === undefined) throw fileError("EIO", "fsync");
    setAlarm("fs", MS, taskOf(done.bind(undefined, fileError("EIO", "fsync"))));
    return;
  }

  host.appendJournal({ op: "fsync", inode: inode.number });
  if (done === undefined) return host.syncAndHold();
  lastSyncToken += 1;
  pendingSyncs.set(lastSyncToken, done);
  host.sync(lastSyncToken);
}

export function onSynced(token: number): void {
  const done = pendingSyncs.get(token);
  pendingSyncs.delete(token);
  done?.();
}

/**
 * The changes that a boot replays. The simulated disk syncs the whole journal, so an fsync of file A also preserves
 * the earlier writes to file B. A real crash would lose those, so they are dropped here. A write or truncation before
 * a crash that lost the page cache is kept only if:
 *
 * - an fsync of its own file followed it,
 * - it was old enough to have been written back, or
 * - it follows the last fsync and the last commit of names. The disk keeps such an entry only in a torn crash.
 *
 * The scan runs backwards. At each entry, the variables describe what happened between that entry and the next crash
 * that lost the page cache. `syncedInodes` is undefined if there was no such crash.
 */
function survivors(entries: readonly Entry[]): Change[] {
  const kept: Change[] = [];
  const discardedInodes = new Set<number>();
  let syncedInodes: Set<number> | undefined;
  let namesCommitted = 0;
  let dataWrittenBack = 0;

  for (const [at, entry] of [...entries.entries()].toReversed()) {
    if (entry.op === "mount") {
      if (!entry.lost) continue;
      syncedInodes = new Set();
      ({ names: namesCommitted = 0, data: dataWrittenBack = 0 } = entry);
      discardedInodes.clear();
    } else if (entry.op === "fsync") {
      syncedInodes?.add(entry.inode);
      discardedInodes.delete(entry.inode);
    } else if (entry.op === "discard") discardedInodes.add(entry.inode);
    else if (syncedInodes === undefined || (entry.op !== "write" && entry.op !== "truncate")) kept.push(entry);
    else {
      if (entry.op === "write" && discardedInodes.has(entry.inode)) continue;
      const isWrittenBack = at < dataWrittenBack;
      const isInTornTail = syncedInodes.size === 0 && at >= namesCommitted;
      if (isWrittenBack || isInTornTail || syncedInodes.has(entry.inode)) kept.push(entry);
    }
  }
  return kept.reverse();
}

/** The inode at an absolute path. */
export function inodeAt(path: string): Inode | undefined {
  mount();
  return lookup(path);
}

/** Replays the journal, once in each boot. */
export function mount(): void {
  if (isMounted) return;
  isMounted = true;
  for (const path of ["/", "/app", "/tmp"]) apply({ op: "mkdir", path, inode: nextInode() });

  const entries = JSON.parse(host.readJournal()) as Entry[];
  if (entries.length === 0) return;
  const mounted: Entry = { op: "mount", ...JSON.parse(host.lastCrash()) };
  host.appendJournal(mounted);

  const wellFormed = entries.filter((entry) => Object(entry) === entry);
  for (const change of survivors([...wellFormed, mounted])) {
    try {
      apply(change);
    } catch {
      // A disk fault damaged the entry beyond use, so the change is lost.
    }
  }
}
