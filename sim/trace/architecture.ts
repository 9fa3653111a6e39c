/** What a trace records about an architecture: its layout, and the events with which a change can be followed. */

export interface ArchitectureBox {
  readonly name: string;
  readonly kind: "service" | "store" | "cache" | "topic" | "queue";
  /** The name in `uses`, such as `kafka`. Services have none. */
  readonly model?: string;
  readonly roles: readonly string[];
}

/** A service calls a box, or consumes its records, jobs or changes. Data flows from `from` to `to`. */
export interface ArchitectureArrow {
  readonly from: string;
  readonly to: string;
  readonly kind: "call" | "consume";
}

export interface ArchitectureLayout {
  /** The first is the service that clients call. */
  readonly boxes: readonly ArchitectureBox[];
  readonly arrows: readonly ArchitectureArrow[];
  /** By copy: its source. */
  readonly sources: { readonly [copy: string]: string };
}

/** The fields of `handler.received`. Tasks and calls have numbers that are unique in the run. */
export type HandlerReceived = {
  readonly service: string;
  readonly handler: string;
  readonly task: number;
  readonly key: string;
  readonly value: unknown;
  readonly version: number;
  readonly id: string;
  /** The task of the client's request that led to this one. */
  readonly cause: number;
  /** The call that sent the input or wrote the change. Null for a client's request. */
  readonly parent: number | null;
  /** The operation's number, if the input is a client's request. */
  readonly operation?: number;
  /** `every` started it. It has no parent and no key. */
  readonly isTick?: true;
};

/** The fields of `handler.returned` and `handler.failed`. */
export type HandlerEnded = { readonly task: number; readonly error?: string };

export type CallStarted = {
  readonly task: number;
  readonly call: number;
  readonly target: string;
  readonly method: string;
  readonly key: string;
  /** Absent if the method takes none. For `sleep`, the time. For an `assert` that fails, its message. */
  readonly value?: unknown;
  readonly conditions?: { readonly [name: string]: unknown };
  /** The writes of a batch, each with its `value` or `add` and its conditions. */
  readonly items?: readonly { readonly key: string }[];
  /** The ID of the message that the call sends. */
  readonly id?: string;
};

export type CallReply = {
  readonly type: string;
  readonly value?: unknown;
  readonly version?: unknown;
  readonly error?: string;
};

/** `isRejected`: a condition of a write failed, which the handler sees as a result and not as an error. */
export type CallEnded = { readonly call: number; readonly reply: CallReply; readonly isRejected?: true };

/** The fields of `STORE/call.written`. `value` is absent for an `add`. */
export type CallWritten = {
  readonly call: number;
  readonly cause: number;
  readonly key: string;
  readonly value?: unknown;
};

/** The requests behind a violation of `follows` or an assertion. */
export interface FollowedChanges {
  readonly key: string;
  readonly causes: readonly number[];
  /** The keys of a violated rule. Every request that wrote one of them belongs to the story. */
  readonly keys?: readonly string[];
  readonly isAssertion?: true;
}

/** A likely bug in a handler. `name` is the field, the helper, the handler, the time or the call that it concerns. */
export type HandlerDoubt = {
  readonly type: "unknownField" | "idleHelper" | "idleConsumer" | "shortSleep" | "fullScan";
  readonly handler: string;
  readonly name: string;
  readonly meant?: string | undefined;
  /** The number of rows, for a scan that stopped at its limit. */
  readonly rows?: number;
  readonly place: string | undefined;
};
