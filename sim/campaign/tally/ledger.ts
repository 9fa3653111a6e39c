/**
 * A hunt's ledger: what its runs tested, and what they did not. The verdict is a function of it, and so are the fields
 * of the result that qualify a pass. `entries.ts` and `app/hunt/ledger.ts` make the entries.
 *
 *     { dimension: "checks", name: "progress", status: "checked", runs: 11 }
 *     { dimension: "checks", name: "progress", status: "skipped", runs: 9, reason: "nodes or links stayed down" }
 */
import type { VerdictKind } from "../../check/verdict.ts";
import type { Untested } from "../swarm/untested.ts";

export interface LedgerEntry {
  /** `checks`, `invariants`, `limits` and `promises` are about the check `name`. The others are about the search. */
  readonly dimension:
    | Untested["dimension"]
    | "invariants"
    | "limits"
    | "promises"
    | "runs"
    | "shards"
    | "responses"
    | "work"
    | "outages";
  /** Empty if the entry is about its whole dimension. */
  readonly name: string;
  /**
   * - `failed`: the check was violated. The verdict is a failure.
   * - `unknown`: something that a pass needs was not tested. The verdict is unknown.
   * - `checked`: the check was made.
   * - `skipped`: the check or the search was left out, or the runs had no verdict. A pass is still possible.
   * - `relaxed`: the check had a later deadline, or the search did less than it might have.
   */
  readonly status: "failed" | "unknown" | "checked" | "skipped" | "relaxed";
  /** A clause. Empty for `checked`. */
  readonly reason: string;
  /** Sentences that say what to change. */
  readonly remedy?: string | undefined;
  /** The runs to which the entry applies. */
  readonly runs: number;
  /** Set if those are the additional runs of this search, such as `walks`. */
  readonly search?: string | undefined;
}

export function verdictOfLedger(ledger: readonly LedgerEntry[]): VerdictKind {
  if (ledger.some(({ status }) => status === "failed")) return "fail";
  return ledger.some(({ status }) => status === "unknown") ? "unknown" : "pass";
}
