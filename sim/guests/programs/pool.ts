/**
 * Keeps prepared sandboxes (an instance's supervisor and files) between runs, because a run then only has to
 * restore the files that changed. A run leases one for each instance.
 */
import { Sandbox, type Image } from "./sandbox.ts";
import type { Branching } from "./snapshots/tree.ts";

export interface Lease {
  readonly sandbox: Sandbox;
  release(): void;
}

interface Entry {
  readonly image: Image;
  readonly sandbox: Sandbox;
  /** The instance that used it last, whose snapshots it has. */
  name: string;
  isLeased: boolean;
}

const MAX_IDLE = 24;
/** A run that ends with an exception never releases its lease. */
const MAX_ENTRIES = 128;

/** The most recently leased is last. */
let entries: Entry[] = [];

function evict(): void {
  const idle = entries.filter(({ isLeased }) => !isLeased);
  const broken = entries.filter(({ sandbox }) => !sandbox.supervisor.isUsable);
  const evicted = [...broken, ...idle.slice(0, -MAX_IDLE), ...entries.slice(0, -MAX_ENTRIES)];
  for (const { sandbox } of evicted) sandbox.supervisor.close();
  entries = entries.filter((entry) => !evicted.includes(entry));
}

/**
 * A sandbox with no process, and with the image's disk. With `branching`, the run may resume earlier runs'
 * snapshots.
 */
export function lease(image: Image, name: string, branching?: Branching): Lease {
  evict();
  const idle = entries.filter((other) => other.image === image && !other.isLeased);
  const found = idle.find((other) => other.name === name) ?? idle[0];
  const entry = found ?? { image, sandbox: new Sandbox(image), name, isLeased: false };
  const { sandbox } = entry;
  entries = [...entries.filter((other) => other !== entry), entry];
  if (branching === undefined) sandbox.reset();
  else sandbox.branch(branching);
  entry.name = name;
  entry.isLeased = true;
  return {
    sandbox,
    release() {
      sandbox.supervisor.end();
      entry.isLeased = false;
    },
  };
}
