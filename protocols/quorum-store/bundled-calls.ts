/** Lets `rule-trial.ts` see whether a variant's rule has called the bundled one, under whatever name it knows that by. */

/** Defined only during a trial. */
let called: Set<string> | undefined;

export function noteBundledCall(rule: string): void {
  called?.add(rule);
}

export function watchBundledCalls<Result>(run: () => Result): { result: Result; called: ReadonlySet<string> } {
  const calledInRun = new Set<string>();
  called = calledInRun;
  try {
    return { result: run(), called: calledInRun };
  } finally {
    called = undefined;
  }
}
