/** How a long job reports to its caller. Nothing in `sim/app` depends on a terminal or on signals. */
export interface Caller {
  /** Replaces the status line. An empty text removes it. */
  progress(text: string): void;
  /** A caller may drop a note, but should show a warning. */
  note(text: string): void;
  warn(text: string): void;
  /**
   * Calls `stop` when the user asks to stop, until the returned function is called. The job then returns what it has.
   * `isStopping`: the user has asked before.
   */
  onInterrupt(stop: () => void, isStopping?: boolean): () => void;
  /** Keeps a request that comes between two stages of a job for the next one, until the returned function is called. */
  deferInterrupts(): () => void;
}
