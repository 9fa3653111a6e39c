/** What the worker reads from a whole run for the state panel's overviews. Survives a structured clone. */

export const ALERTS_TAB = "(alerts)";
export const ANOMALY_TAB = "(anomaly)";
export const REQUESTS_TAB = "(requests)";
export const TRANSACTIONS_TAB = "(transactions)";

/** A line in the list of requests or of transactions. */
export interface ListRow {
  readonly event: number;
  /** `startup`: the first log line after a restart. */
  readonly kind: "operation" | "request" | "file" | "log" | "startup" | "fault";
  /** Such as `api-1→db`. */
  readonly who: string;
  /** In place of `who`, for recognizing repeated rows. */
  readonly sender?: string;
  readonly text: string;
  /** Empty if the row has none. */
  readonly result: string;
  readonly isFailed: boolean;
}

export interface AnomalyTransaction {
  /** `T7`, as the checker calls it. */
  readonly name: string;
  readonly client: string;
  /** The node that replied; empty if none did. */
  readonly node: string;
  readonly status: "committed" | "aborted" | "outcome unknown";
  readonly fromNs: number;
  readonly untilNs: number | null;
  readonly event: number;
  /** For each of the anomaly's keys: what it read and wrote there, in order. */
  readonly steps: readonly (readonly { readonly isWrite: boolean; readonly text: string }[])[];
}

export interface Anomaly {
  readonly level: string;
  /** `G2-item (write skew)`; without a cycle, the checker's sentence. */
  readonly name: string;
  readonly keys: readonly string[];
  readonly transactions: readonly AnomalyTransaction[];
  /** The dependency cycle: why each transaction must precede the next. */
  readonly cycle: readonly { readonly from: string; readonly to: string; readonly why: string }[];
}

export interface Overviews {
  /** If the nodes are services. */
  readonly requests?: readonly ListRow[] | undefined;
  /** If the clients run transactions. */
  readonly transactions?: readonly ListRow[] | undefined;
  readonly anomaly?: Anomaly | undefined;
  /** The expression and the `for` of the scenario's alerting rules, by name. */
  readonly rules?: { readonly [name: string]: string } | undefined;
}
