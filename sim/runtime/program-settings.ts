/** How a run executes its real programs. Only `onSavedBoot` changes what happens in it. */

interface Place {
  /** On the instance's steady clock. */
  readonly timeNs: number;
  /** The ids that the program sees. */
  readonly process: number;
  readonly thread: number;
}

interface Call extends Place {
  readonly name: string;
  /** The main arguments, as text. */
  readonly arguments: string;
}

export type TracedCall =
  /** A negative result is an error number. */
  | (Call & { readonly phase: "returned"; readonly result: number })
  /** The call waits, or may never return. If it does, it is reported again. */
  | (Call & { readonly phase: "unfinished" })
  | (Place & { readonly phase: "signaled"; readonly signal: number })
  /** `status` is as `wait` reports it. */
  | (Place & { readonly phase: "exited"; readonly status: number });

export type CallListener = (call: TracedCall) => void;

export interface SnapshotUse {
  /** Whether later runs may also share what follows the setup, as attempts to shrink do. */
  readonly keepsBranches: boolean;
  /**
   * For a search that is likely to be repeated in full. The `search` is saved where it begins to skip attempts of
   * `check`, and its `repeat` resumes from there. Without this, both start at the end of the setup.
   */
  readonly pairing?: "search" | "repeat";
  /** Fewer system calls than this are repeated sooner than they are saved. */
  readonly minCalls?: number;
  /** Programs report marks even to a run without a tracer, so that it can share the snapshots of a run with one. */
  readonly hasMarks?: boolean;
  /** The run boots from nothing, and only leaves snapshots for later ones. */
  readonly isFresh?: boolean;
}

/** The key under which a loaded protocol has the `cpuLimitMs` of all its runs. */
export const CPU_LIMIT = Symbol.for("splitbrain.cpuLimit");

export interface ProgramSettings {
  /** The CPU time that a program may use without waiting: `--run-timeout`. */
  readonly cpuLimitMs?: number | undefined;
  /** By default a run boots from nothing. */
  readonly snapshots?: SnapshotUse | undefined;
  /** If set, the restarts that `restartSeed` covers use saved boots, whose clocks are behind. It is called for each. */
  readonly onSavedBoot?: (() => void) | undefined;
  /** Traces the system calls of each instance for which it returns a listener. */
  readonly traceCalls?: (instance: string) => CallListener | undefined;
  /** False for a debugger, which would show the wrong threads. See `shim/threads/carriers.c`. */
  readonly usesCarriers?: boolean;
}
