/** How a process ended, as the event `process.exited` and a run's result record it. */
export type ProcessEnding =
  | { readonly type: "exit"; readonly code: number }
  | { readonly type: "signal"; readonly signal: string }
  /** The simulated Node.js ended it, after an uncaught exception or in an endless loop. */
  | { readonly type: "error" };
