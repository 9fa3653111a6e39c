/** What a debugging session takes from its caller. */
import type { Moment } from "../../trace/moment.ts";

export type Tool = "stacks" | "gdb" | "inspect" | "debugpy" | "command";

export interface DebugOptions {
  readonly tool: Tool;
  readonly moment: Moment | undefined;
  /** The command, or gdb's arguments. */
  readonly words: readonly string[];
  readonly process: number | undefined;
  readonly port: number | undefined;
  readonly timeoutNs: number;
}

export interface DebugConsole {
  /** Shows a line beside the output of the program. */
  say(text: string): void;
  /** Handles Ctrl-C until the function that it returns is called. */
  onInterrupt(handle: () => void): () => void;
}
