/** The terminal and Ctrl-C, as the caller of a job. */
import type { Caller } from "../app/caller.ts";
import { exitCodes } from "./exit.ts";
import { deferInterrupts, onInterrupt } from "./interrupt.ts";
import type { Terminal } from "./output/terminal.ts";

/** A second Ctrl-C ends the program at once. */
export function callerOf(terminal: Terminal, isQuiet: boolean): Caller {
  return {
    progress: (text) => (isQuiet ? undefined : terminal.progress(text)),
    note: (text) => (isQuiet ? undefined : terminal.say(text)),
    warn: (text) => terminal.say(text),
    deferInterrupts,
    onInterrupt(stop, isStopping = false) {
      let wasAsked = isStopping;
      return onInterrupt(() => {
        if (wasAsked) process.exit(exitCodes.interrupted);
        wasAsked = true;
        stop();
      });
    },
  };
}
