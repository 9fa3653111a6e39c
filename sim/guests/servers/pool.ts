/** Keeps prepared supervisors between runs, because a run then only has to restore the files that changed. */
import type { Engine } from "./engine.ts";
import { Supervisor } from "./supervisor.ts";

export interface Lease {
  readonly supervisor: Supervisor;
  release(): void;
}

interface Entry {
  readonly engine: Engine;
  readonly supervisor: Supervisor;
  isLeased: boolean;
}

const MAX_IDLE = 8;
/** A run that ends with an exception never releases its lease. */
const MAX_ENTRIES = 32;

/** The most recently leased is last. */
let entries: Entry[] = [];

function prepare(engine: Engine): Entry {
  const supervisor = new Supervisor();
  try {
    engine.prepare(supervisor);
    supervisor.request("mirror", ["data", "template"]);
  } catch (error) {
    supervisor.close();
    throw error;
  }
  supervisor.isSettingUp = false;
  return { engine, supervisor, isLeased: false };
}

function evict(): void {
  const idle = entries.filter(({ isLeased }) => !isLeased);
  const broken = entries.filter(({ supervisor }) => !supervisor.isUsable);
  const evicted = [...broken, ...idle.slice(0, -MAX_IDLE), ...entries.slice(0, -MAX_ENTRIES)];
  for (const { supervisor } of evicted) supervisor.close();
  entries = entries.filter((entry) => !evicted.includes(entry));
}

/** A stopped server with its initial state. */
export function lease(engine: Engine): Lease {
  evict();
  const entry = entries.find((one) => one.engine === engine && !one.isLeased) ?? prepare(engine);
  const { supervisor } = entry;
  entries = [...entries.filter((one) => one !== entry), entry];
  supervisor.request("mirror", ["template", "data"]);
  entry.isLeased = true;
  return {
    supervisor,
    release() {
      if (supervisor.isUsable) supervisor.request("kill");
      entry.isLeased = false;
    },
  };
}
