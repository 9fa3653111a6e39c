/** The system calls of real programs, for `run --trace-calls`. Tracing does not change a run. */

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
type Choice = (instance: string) => CallListener | undefined;

let choice: Choice | undefined;

/** Traces the instances for which `choose` returns a listener, from their next start until the result is called. */
export function traceCalls(choose: Choice): () => void {
  const before = choice;
  choice = choose;
  return () => void (choice = before);
}

export const callListenerOf: Choice = (instance) => choice?.(instance);
