/** What the picture of a history is drawn from: a verdict and what it speaks of, as plain data. */
import type { Shows } from "../../sim/check/index.ts";

export interface HistoryData {
  readonly title: string;
  readonly verdict: "pass" | "fail" | "unknown";
  /** `linearizable · kv · 3,711 operations`, and the like. */
  readonly facts: readonly string[];
  /** One sentence. */
  readonly detail: string;
  /** The name of its cycle, such as `G2-item (write skew)`. */
  readonly anomaly?: string | undefined;
  /** In the order of their rows. */
  readonly clients: readonly string[];
  /** In the order in which they began. */
  readonly operations: readonly OperationData[];
  /** True where times are known; else there is only the order of the events. */
  readonly isTimed: boolean;
  /** Orders that together show it, each with what it is about, as positions in the list. */
  readonly witness: readonly { readonly part: string; readonly order: readonly number[] }[];
  /** What these orders say: when each took effect, the order of commits, or in which order sessions came to know of things. */
  readonly shows: Shows;
  /** Whether by these orders each operation takes effect once, between its ends, so that there is a point to draw. */
  readonly hasPoints: boolean;
  /** Of a fail: what refutes it, the first that is impossible last, as positions in the list; `what`: long transactions in what matters of them. */
  readonly refutation: readonly { readonly at: number; readonly what: string }[];
  /** Whether they are a history that fails by itself, of which none can be left out. */
  readonly isMinimal: boolean;
  /** What must stand before what, in a circle; `what`: the two, where `why` does not name them. */
  readonly cycle: readonly { readonly from: number; readonly to: number; readonly kind: string; readonly what: string; readonly why: string }[];
  /** Where not all operations are here: why. */
  readonly leftOut?: string | undefined;
}

export interface OperationData {
  /** Position of the client. */
  readonly row: number;
  readonly key: string;
  readonly kind: "look" | "change";
  /** `write 3`, `read → 5` */
  readonly what: string;
  readonly outcome: "ok" | "mismatch" | "info";
  /** Positions in the order of the history's events; null where it never ended. */
  readonly invoked: number;
  readonly returned: number | null;
  /** Nanoseconds. */
  readonly invokedNs: number;
  readonly returnedNs: number | null;
  /** The trace's event of its beginning; -1 where there is no trace. */
  readonly begun: number;
  /** The same of its end, or of its beginning where it never ended. */
  readonly event: number;
}
