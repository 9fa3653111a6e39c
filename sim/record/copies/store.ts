/** What the record asks of each shape of copies: logs, registers and version vectors. */
import type { Backlog } from "./backlog.ts";
import type { WriteLoss } from "./notes.ts";
import type { CopyChange, Version, Write, Writes } from "./writes.ts";

/** What a node has of a write: the write itself, only a version that replaces it, or neither. */
export type Holding = "own" | "newer" | "none";

/** What a node stores of one key, or with a version vector of all keys, from this event on. Hints do not count. */
export interface Frontier extends CopyChange {
  /** For a register: those whose value it is. */
  readonly writes: readonly Write[];
  /** Call it at the end, when the order of all versions is known. */
  holdingOf(write: Write): Holding;
}

/** What a store may know of the run. Nodes and clients are numbers. */
export interface StoreContext {
  readonly writes: Writes;
  /** By node: the periods in which it was down. The last one may be open. */
  readonly downtimes: readonly (readonly { readonly fromNs: number; readonly untilNs: number }[])[];
  /** The event of the latest crash, or -1. */
  readonly lastCrash: number;
  /** How many nodes have crashed, and not yet shown what they kept. */
  readonly unreadNodes: number;
  /** Both are undefined unless lag is measured. Only a log can store a write that is not yet visible. */
  readonly stored: Backlog | undefined;
  readonly visible: Backlog | undefined;
  /** Set if writes are followed. `scope` is the key, or the name of a version vector's place. */
  readonly onFrontier?: ((scope: string, frontier: Frontier) => void) | undefined;
  /** The replicas that crashed at the same instant and in the same way. */
  crashedWith(crash: CopyChange): readonly string[];
  isUp(node: number): boolean;
  nameOf(endpoint: number): string;
  /** How far its clock is ahead of the true time now. */
  skewOf(endpoint: number): number;
}

export interface GoneWrite extends WriteLoss {
  /** False if no client could notice, as when a later write replaced it before any read. */
  readonly isLost: boolean;
}

export interface CopyStore<Place> {
  /** `place` is undefined if the node no longer has it. */
  read(name: string, place: Place | undefined, at: CopyChange): void;
  /** The acknowledged writes that are erased or abandoned. It is called once, at the end. */
  gone(): Map<Write, GoneWrite>;
  /** Whether the node holds the write or a version that replaces it. Hints do not count. */
  covers(node: number, write: Write): boolean;
  /** Whether the node should cover the write, and does not. */
  lacks(node: number, write: Write): boolean;
}

/** The loss of a version that no node holds. */
export function erasureOf({ releasedAt, releasedBy }: Version, context: StoreContext): WriteLoss {
  const { node, timeNs, crash } = releasedAt!;
  return { how: releasedBy, nodes: crash ? context.crashedWith(releasedAt!) : [context.nameOf(node)], atNs: timeNs };
}

/** The version that a node held last. Undefined if one is still held, or none ever was. */
export function lastErased({ versions }: Write): Version | undefined {
  if (versions.some(({ holders }) => holders > 0)) return undefined;
  const released = versions.filter(({ releasedAt }) => releasedAt !== undefined);
  return released.sort((a, b) => b.releasedAt!.event - a.releasedAt!.event)[0];
}
