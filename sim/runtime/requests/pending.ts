import type { Request, Value } from "../../protocol.ts";

/** An operation that has not completed. Its lists are replaced and never modified, so a copy may share them. */
export interface PendingOperation {
  readonly operation: number;
  readonly sequence: number;
  readonly process: number;
  readonly f: string;
  readonly key: string;
  readonly value: Value;
  readonly level?: string | undefined;
  readonly invokeEvent: number;
  /** Handles of the host's timers; 0 if not set. */
  readonly timeout: number;
  impatience: number;
  hedge: number;
  retry: number;
  /** The last attempt, from 1. */
  attempt: number;
  /** The target of the last attempt that was not a hedge, or of the next attempt during a backoff. */
  node: number;
  /** If 0 or more, every retry returns to this node, wherever redirects led. */
  readonly bound?: number;
  /** Whether a script chose `node`. */
  readonly isDirected?: boolean;
  /** It is no part of the workload's loop, and follows redirects even if the client does not retry. */
  readonly isInsistent?: boolean;
  /** The requests in flight since the last backoff, including hedges and redirected ones. */
  underWay: readonly { readonly attempt: number; readonly node: number }[];
  /** If nodes are tried in order, those that have been tried. */
  asked: readonly number[];
  /** The redirects followed since the last backoff. The count is limited to break redirect loops. */
  hops: number;
  /** The number of backoffs so far. */
  pauses: number;
  /** The request of the last attempt. */
  request: Request | undefined;
}

type Invocation = Pick<PendingOperation, "operation" | "sequence" | "f" | "key" | "value" | "invokeEvent" | "node">;

/** An operation that is not part of the history and has no timeout: a command, or a query to a part. */
export function internalOperation(invocation: Invocation, bound = -1): PendingOperation {
  const { operation, sequence, f, key, value, invokeEvent, node } = invocation;
  const timers = { timeout: 0, impatience: 0, hedge: 0, retry: 0 };
  const attempts = { attempt: 0, node, bound, underWay: [], asked: [], hops: 0, pauses: 0, request: undefined };
  return { operation, sequence, process: -1, f, key, value, invokeEvent, ...timers, ...attempts };
}
