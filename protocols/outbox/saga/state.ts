/** The state, messages, options and rules of the saga. */
import { ms, SortedMap, type Ctx, type OptionShapes, type Request } from "../../../sim/protocol.ts";

export interface Saga {
  /** The index of the service that executes or compensates its step next. */
  readonly at: number;
  /** The index at which compensation started. */
  readonly last: number;
  readonly phase: "doing" | "undoing" | "done" | "undone";
  readonly since: number;
}

/** A service's record of its step. `undone` also serves as the tombstone of a step that never ran. */
export type Step = "done" | "refused" | "undone";

/** Everything is keyed by the order's number. */
export interface State {
  // The orchestrator, on the first node.
  /** On the orchestrator: each saga's progress. */
  sagas: SortedMap<number, Saga>;
  /** Clients that wait for the outcome. */
  requests: Record<number, Request>;
  /** For metrics only: each service's latest `Reconcile`. */
  uncompensated: Record<string, readonly number[]>;

  // A service.
  /** On a service, by saga: the outcome of its step. */
  steps: SortedMap<number, Step>;
  /** Steps that ran after their compensation. */
  late: SortedMap<number, true>;
}

export const boot = (): State => ({
  sagas: SortedMap.of(),
  requests: {},
  uncompensated: {},
  steps: SortedMap.of(),
  late: SortedMap.of(),
});

export type Message =
  | { type: "Do"; saga: number }
  | { type: "Did"; saga: number; isDone: boolean }
  | { type: "Undo"; saga: number }
  | { type: "Undid"; saga: number }
  /** For metrics only: the orders whose step ran after its compensation and is still in effect. */
  | { type: "Reconcile"; sagas: readonly number[] };

export interface Options {
  readonly patience: number;
  readonly refusals: number;
  readonly tombstones: boolean;
}

export const options: OptionShapes<Options> = {
  patience: {
    type: "duration",
    min: ms(1),
    default: ms(500),
    summary: "The step timeout: how long the orchestrator waits for a service before it cancels the order.",
  },
  refusals: {
    type: "ratio",
    default: 0,
    summary: "The probability that a service rejects its step, for example because a payment is declined.",
  },
  tombstones: {
    type: "boolean",
    default: true,
    weakens: true,
    summary: "A service records each compensation and rejects a request for that step that arrives later.",
  },
};

export const rules = {
  /** A service that rejected its step has nothing to compensate. One that timed out may have executed it. */
  firstToCompensate: (at: number, hasRefused: boolean): number => (hasRefused ? at - 1 : at),
  /** The position of the service that undoes the current step. Called for each compensation. */
  compensator: ({ at }: Saga): number => at,
  /** The step to undo after this one. Called when a compensation is acknowledged. */
  nextToCompensate: (at: number): number => at - 1,
  /** Whether a service refuses a step. Called if the step arrives after its compensation. */
  isCancelled: (step: Step | undefined, { tombstones }: Options): boolean => step === "undone" && tombstones,
};

export type Of<Type extends Message["type"]> = Extract<Message, { readonly type: Type }>;
export type Timer = "again" | "giveUp" | "reconcile";
export type Node = Ctx<Message, Timer, Options, typeof rules>;
