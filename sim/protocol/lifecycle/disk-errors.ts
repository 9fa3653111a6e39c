/** A disk error that is reported to a node: a write found no space, or a sync failed. */
export interface DiskError {
  readonly operation: "write" | "sync";
  /** With `full`, there was no space and nothing was written. `failed` is an I/O error. */
  readonly reason: "full" | "failed";
  /** The file that was being written. Undefined for a sync, and for the state that `persist()` saves. */
  readonly file?: string | undefined;
}

/**
 * What a node does if a checksum shows at its start that its disk is damaged: it stays down (`halt`), starts with an
 * empty disk (`discard`), or keeps each file's entries before the damaged one (`truncate`). The state that `persist()`
 * saved has no entries, and is discarded. The right choice depends on the protocol: Alagappan et al., “Protocol-aware
 * recovery for consensus-based storage”, FAST 2018.
 */
export type Recovery = "halt" | "discard" | "truncate";
