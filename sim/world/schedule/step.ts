/** An explicit schedule: the order of every input in a run. `explore` writes its counterexamples in this form. */
import { ms } from "../../kernel/time.ts";
import type { Value } from "../../protocol.ts";

/** The virtual time between two steps. It has no meaning, and only spreads them out in the replay. */
export const STEP_NS = ms(1);

/** Selects a message in flight: the `nth` oldest, from 1, with this type, sender and receiver. */
interface OfMessage {
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly nth: number;
}

export type ScheduleStep = {
  /** The results of the step's random choices, as positions from 0. Missing ones are 0. */
  readonly picks: readonly number[];
  /** How many disk syncs of the node complete right after the step. */
  readonly syncs: number;
} & (
  | { readonly type: "boot" | "sync" | "down"; readonly node: string }
  /** At most so many fault-free steps, which must complete the open operations or reach the goal. */
  | { readonly type: "finish"; readonly steps: number }
  | { readonly type: "timer"; readonly node: string; readonly name: string; readonly key: string }
  /** `keeps`: how many of the unsynced writes survive. */
  | { readonly type: "crash"; readonly node: string; readonly keeps: number }
  /** `duplicate` delivers a copy, and leaves the message in flight. */
  | ({ readonly type: "deliver" | "duplicate" | "drop" } & OfMessage)
  /** `to` is undefined if the client is a program. */
  | {
      readonly type: "invoke";
      readonly client: string;
      readonly f: string;
      readonly key: string;
      readonly value: Value;
      readonly to: string | undefined;
    }
  | { readonly type: "retry"; readonly client: string; readonly to: string }
);

/** The timers of `ctx.ask` are named for their purpose. Their key is the number of the operation. */
export const askTimers = { impatience: "(ask timeout)", retry: "(ask backoff)", hedge: "(ask hedge)" } as const;

/** A choice among nodes asks for a fraction. This maps the picks below `nodes` to fractions that reach every node. */
export const fractionOf = (pick: number, nodes: number): number => (pick + 0.5) / nodes;
