/** What clients saw between two changes of the faults: one line of a run's timeline. Times are nanoseconds. */
import type { Cause } from "../../record/causes.ts";
import type { OutcomeCounts } from "../../record/outcomes.ts";
import type { DeclaredReason, Reason } from "../../record/reasons.ts";
import type { Outage } from "../outages/outage.ts";

/** `unknown`: it may have taken effect. `pending`: it was still waiting when the run ended. */
export const HARMS = ["failed", "unknown", "pending", "slow"] as const;
export type Harm = (typeof HARMS)[number];

/** How many operations of one name were sent, and how many suffered each kind of harm. */
export type HarmCounts = { readonly operation: string; readonly sent: number } & Readonly<Record<Harm, number>>;

type RefusalCounts = { readonly operation: string; readonly refused: number; readonly sent: number };

export type Symptom =
  | {
      readonly type: "unserved";
      readonly counts: readonly HarmCounts[];
      /** Of the harmed operations, so those that completed were slow. Traces of 0.15 lack it. */
      readonly outcomes?: OutcomeCounts;
      /** The longest latency of a slow one. */
      readonly slowestNs: number;
      /** The longest first. */
      readonly outages: readonly Outage[];
      /** A partial outage's longest time without any success, if that starts with one of these operations. */
      readonly silence?: { readonly fromNs: number; readonly untilNs: number };
      /** The errors that nodes or client programs returned. */
      readonly errors: readonly string[];
      /** Set if some of the failures were declared refusals that a timeout caused. */
      readonly refusals?: readonly RefusalCounts[];
      readonly reason?: Reason | undefined;
      readonly declared?: readonly DeclaredReason[];
      /** What one of its operations or failed elections was waiting for. */
      readonly cause?: Cause | undefined;
    }
  | { readonly type: "slower"; readonly medians: readonly { operation: string; ns: number; beforeNs: number }[] }
  | {
      readonly type: "stale";
      readonly stale: number;
      readonly reads: number;
      readonly ageNs: number;
      readonly shareBefore: number | null;
      /** Set if none of them was stale, and they are too few to show that this is more than chance. */
      readonly readsBefore?: number;
      /** How many reads of the same period are stale in a control run without faults, and their greatest age. */
      readonly withoutFaults?: { readonly count: number; readonly ageNs: number };
      /** A control run without faults is about as stale. */
      readonly isUsual?: true;
    }
  | {
      readonly type: "refused";
      readonly refused: number;
      readonly sent: number;
      /** By operation. Traces of 0.14 lack it. */
      readonly refusals?: readonly RefusalCounts[];
    }
  /** Writes that `nodes` acknowledged. Its times are those of the acknowledgements. */
  | { readonly type: "lost"; readonly count: number; readonly nodes: readonly string[] }
  /** Accepted work, such as records for a consumer, that completed late. */
  | {
      readonly type: "work";
      readonly noun: string;
      readonly verb: string;
      readonly count: number;
      readonly slowestNs: number;
    }
  /** A fault began, and no operation failed or was slow. `dropsNothing`: no message used the links that it hit. */
  | { readonly type: "served"; readonly sent: number; readonly slowestNs: number; readonly dropsNothing?: boolean };

export type Disruption = Symptom & {
  /** When the first and the last of its operations were sent. It starts no earlier than a fault that they met. */
  readonly fromNs: number;
  readonly untilNs: number;
  /** The event that it follows. */
  readonly event: number;
  /** Set if control runs were made: the positions in the result's `faults` of those without which it does not occur. */
  readonly needs?: readonly number[];
};

/** With the rows of its operations in the record. */
export interface Disrupted {
  readonly disruption: Disruption;
  readonly rows: readonly number[];
}
