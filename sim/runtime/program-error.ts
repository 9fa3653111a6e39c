/** How a process ends, and what goes wrong inside a program that may keep running. */
import type { ProcessEnding } from "../trace/ending.ts";

export type { ProcessEnding };

export const programErrorKinds = [
  /** A process died of SIGSEGV, SIGABRT, SIGBUS, SIGFPE, SIGILL or SIGTRAP. */
  "signal",
  "sanitizer",
  "assertion",
  "panic",
  /** An uncaught exception ended a thread. */
  "thread",
  /** A logged exception of a type that shows an error in the code, such as `TypeError`. */
  "bug",
  /** Any other logged exception, and a panic about the network or the disk. */
  "exception",
  /** A process died of another signal, such as SIGKILL, or aborted over an error of the network or the disk. */
  "killed",
] as const;

export type ProgramErrorKind = (typeof programErrorKinds)[number];

export interface ProgramErrorFacts {
  readonly kind: ProgramErrorKind;
  readonly message: string;
  /** One frame per line, the innermost first. Those of libraries are left out, unless there are no others. */
  readonly stack: string;
  /** The first frame's `file:line`. */
  readonly place?: string;
}

/** The events of these errors in a trace. */
export const [PROCESS_ERROR, PROCESS_KILLED] = ["process.error", "process.killed"];

export const errorText = ({ message, place }: Pick<ProgramErrorFacts, "message" | "place">): string =>
  place === undefined ? message : `${message} (${place})`;

/** It follows the process's name, and is the `reason` of its crash event. */
export function endingText(ending: ProcessEnding): string {
  if (ending.type === "exit") return `exited with code ${ending.code}`;
  return ending.type === "signal" ? `was ended by ${ending.signal}` : "crashed";
}

export const isSuccess = (ending: ProcessEnding): boolean => ending.type === "exit" && ending.code === 0;
