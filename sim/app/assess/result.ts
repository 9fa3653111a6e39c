/** What `assess` returns, and `assess --json` prints. Times are nanoseconds. */
import type { RowChange } from "../../campaign/assess/compare.ts";
import type { AssessedRow } from "../../campaign/assess/rows.ts";
import type { VerdictKind } from "../../check/verdict.ts";
import type { Severity } from "../../explain/remarks/kinds.ts";
import type { Configuration } from "../../result/configuration.ts";

/** The medians without a fault. */
export interface Latencies {
  readonly writesNs: number | null;
  readonly readsNs: number | null;
}

export interface AssessedRemedy {
  readonly name: string;
  /** As `--set` takes them. */
  readonly set: { readonly [path: string]: string };
  /** What to write, and where. `at` is the line of the user's file that has the setting today. */
  readonly edit: { readonly lines: readonly string[]; readonly place: string; readonly at?: string };
  /** What the protocol declares. `changes` and `latency` are measured. */
  readonly cost?: string;
  /** How to get there safely in a cluster that has data, and what the system's makers advise against. */
  readonly procedure?: string;
  readonly caution?: string;
  readonly changes: readonly RowChange[];
  readonly latency: Latencies;
  readonly rows: readonly AssessedRow[];
}

export interface ClusterFact {
  readonly name: "size" | "machines" | "storage" | "replication" | "write concern" | "client" | "version";
  readonly value: string;
  /** `FILE:LINE` or `--set`. Absent if the fact is assumed. */
  readonly readAt?: string;
  /** The part of the fact that is assumed, if only some of it was read from the files. */
  readonly assumes?: string;
}

/**
 * How the simulated cluster may differ from the user's. `unknown` makes it another cluster. That, `weakening` and
 * `volatile` storage void every guarantee. `failover` is a setting that makes one impossible.
 */
export interface ClusterCaveat {
  readonly kind: "unknown" | "weakening" | "partial" | "volatile" | "failover";
  readonly text: string;
}

/** What is known before the runs. */
export type AssessedCluster = Pick<
  Assessment,
  | "scenario"
  | "protocol"
  | "cluster"
  | "configuration"
  | "facts"
  | "caveats"
  | "services"
  | "uncounted"
  | "clusterScenario"
>;

export interface Assessment {
  readonly version: 1;
  readonly scenario: string;
  readonly protocol: string;
  /** The overall verdict. Only the guarded rows count. */
  readonly verdict: VerdictKind;
  readonly interrupted?: true;
  readonly cluster: readonly { readonly role: string; readonly count: number }[];
  readonly configuration?: Configuration;
  /** Only for a real system. */
  readonly facts?: readonly ClusterFact[];
  readonly caveats?: readonly ClusterCaveat[];
  /** The services or containers that were counted as servers. */
  readonly services?: readonly string[];
  /** Those that look like servers, and were not counted. */
  readonly uncounted?: readonly string[];
  /** That cluster as a scenario to correct, unless a scenario was assessed. */
  readonly clusterScenario?: string;
  /** The names of what each run checks. */
  readonly checks: readonly string[];
  readonly hasOwnExpect: boolean;
  readonly seeds: readonly number[];
  readonly faultTimes: {
    readonly longNs: number;
    readonly restartNs: number;
    readonly powerCutNs: number;
    readonly slowSyncNs: number;
    readonly inFlightNs: number;
  };
  /** A shorter window of loss may have had no write in it: at any time, and just before a fault. */
  readonly smallestLoss: { readonly usualNs: number; readonly beforeFaultNs: number; readonly isOfLastWrites: boolean };
  readonly latency: Latencies;
  readonly rows: readonly AssessedRow[];
  readonly remedies: readonly AssessedRemedy[];
  /** `rows` is absent if it is about all of them. */
  readonly remarks: readonly {
    readonly severity: Severity;
    readonly text: string;
    readonly rows?: readonly string[];
  }[];
  readonly files?: {
    readonly page: string;
    readonly result: string;
    readonly scenarios: string;
    readonly cluster?: string;
  };
}
