/** Lets `explain` watch guests during a rerun. It costs a stack trace for each callback, so other runs go without. */

export interface GuestTracer {
  /** `output` is a message or an entry of the file system's journal, and `site` is the user's `file:line` behind it. */
  onOutput(output: object, site: string): void;
  /** A boot has found this many entries in its journal. */
  onMount(node: string, length: number): void;
}

export const guestTracing: { tracer: GuestTracer | undefined } = { tracer: undefined };
