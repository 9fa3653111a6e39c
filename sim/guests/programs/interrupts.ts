/** No listener for Ctrl-C can run while this process works without a pause, so then the signal itself must end it. */

/** Until the returned function is called. The supervisors clean up, and a hunt's worker is ended by its parent. */
export function letInterruptsKill(signals: readonly NodeJS.Signals[] = ["SIGINT", "SIGTERM"]): () => void {
  if (process.send !== undefined) return () => undefined;
  const removed = signals.map((signal) => [signal, process.rawListeners(signal) as (() => void)[]] as const);
  for (const signal of signals) process.removeAllListeners(signal);
  return () => {
    for (const [signal, listeners] of removed) for (const listener of listeners) process.on(signal, listener);
  };
}

/** For work that leaves nothing behind if it is ended, such as a boot whose result is cached only afterwards. */
export function interruptibly<Result>(work: () => Result): Result {
  const restore = letInterruptsKill();
  try {
    return work();
  } finally {
    restore();
  }
}
