/** Which thread of a real program sent, received or changed a file. Only a run that has a tracer records that. */

/** In the order of `enum mark_kind`. `lock` starts a wait for a lock on a file, and the last two end a wait. */
export const MARK_KINDS = [
  "send",
  "receive",
  "connect",
  "write",
  "read",
  "create",
  "truncate",
  "rename",
  "remove",
  "sync",
  "lock",
  "sleep",
  "descheduled",
] as const;

export type MarkKind = (typeof MARK_KINDS)[number];

/** The same in every run of a scenario. */
export interface MarkId {
  readonly node: string;
  /** Counts the node's boots, from 0. */
  readonly boot: number;
  /** Counts the boot's marks, from 0. */
  readonly index: number;
  /** The ids that the program sees. */
  readonly process: number;
  readonly thread: number;
  /** The system calls of the boot so far. */
  readonly call: number;
  /** On the instance's steady clock. */
  readonly atNs: number;
}

export interface Mark extends MarkId {
  readonly kind: MarkKind;
  /** How many were sent, received or written. For a wait, its length in microseconds. */
  readonly bytes: number;
  /** The first kilobyte of a send or a write, with one character for each byte. */
  readonly text: string;
  readonly path?: string;
  /** For a rename. */
  readonly to?: string;
  readonly port?: number;
  readonly peerPort?: number;
  /** Unset within the instance. So is `connection`, which is the `id` of its segments. */
  readonly peer?: string | undefined;
  readonly connection?: number | undefined;
}

export interface StackFrame {
  /** For the user's code, relative to the scenario's folder if it is there. Empty if the program does not say. */
  readonly file: string;
  /** 0 if it is unknown. */
  readonly line: number;
  readonly name: string;
  /** It is in the user's code, and not in a library or a runtime. */
  readonly isOwn: boolean;
  /** The lines of that file, if it can be read. */
  readonly source?: readonly string[] | undefined;
}

/** Why a stack has no line of the user's code. */
export type NoLine = "library" | "noDebugInfo" | "unreadable" | "diverged";

export interface Stack {
  /** The innermost first. */
  readonly frames: readonly StackFrame[];
  /** `native` is for any compiled program whose runtime prints no stacks. */
  readonly runtime: "python" | "go" | "java" | "ruby" | "node" | "native";
  readonly noLine?: NoLine | undefined;
}

/** The stack of one of a program's threads. For Go it is that of a goroutine, with its id. */
export interface ThreadFrames extends Stack {
  readonly process: number;
  readonly thread: number;
}

export interface MarkTracer {
  /** `stacks` takes those of all the boot's threads between two events, and does not change the run. */
  onBoot?(node: string, stacks: () => readonly ThreadFrames[]): void;
  /** Called within a handler, so it precedes the events of that handler's sends. */
  onMark?(mark: Mark): void;
  /** `segment` is the data of a coming event, and has bytes of these sends. */
  onSegment?(segment: object, marks: readonly Mark[]): void;
  /** The marks whose stacks `onStack` gets. */
  stacksWanted?(node: string, boot: number): readonly Pick<MarkId, "index" | "atNs">[];
  /**
   * Whether Node.js loads a hook that follows asynchronous calls, and reports a stack for each mark that it can. The
   * hook may change the run. A later stack for a mark replaces an earlier one.
   */
  hooksNode?(node: string): boolean;
  onStack?(mark: Mark, stack: Stack): void;
}
