/**
 * Adds up what the runs of a hunt examined: how often each expectation was checked, what each user's invariant
 * read, and which actions were called and succeeded. A problem is reported only for the total. For example, an
 * invariant that one run never evaluated is fine if another run did.
 */
import { increment } from "../../data/maps.ts";
import type { Remark } from "../../explain/remarks/remark.ts";
import { doubtRemarks, pooledEvidence } from "../../observe/checks/rules/invariant-evidence.ts";
import type { InvariantEvidence } from "../../runtime/invariants/evidence.ts";
import { invariantGaps } from "../../scenario/outcome/invariant-gaps.ts";
import type { Outcome } from "../jobs/job.ts";

export interface ActionCoverage {
  readonly name: string;
  /** The runs that called it, and those in which a call succeeded. */
  readonly runs: number;
  readonly succeeded: number;
}

export interface PooledEvidence {
  /** In how many runs each expectation was checked. Journals of earlier releases may lack it. */
  readonly checked?: { readonly [expectation: string]: number } | undefined;
  /** The reasons why an invariant checked nothing in any run. Each makes the verdict unknown. */
  readonly invariantGaps?: readonly string[] | undefined;
  /** Lesser problems of that kind, which are only remarks. */
  readonly invariantDoubts?: readonly Remark[] | undefined;
  readonly actions?: readonly ActionCoverage[] | undefined;
}

export const sortedEntries = <Value>(map: ReadonlyMap<string, Value>): [string, Value][] =>
  [...map].sort(([a], [b]) => (a < b ? -1 : 1));

export class EvidenceTally {
  #checked: Map<string, number> | undefined;
  readonly #invariants = new Map<string, InvariantEvidence>();
  readonly #actions = new Map<string, ActionCoverage>();

  add({ checked, ownInvariants = [], actions = [] }: Pick<Outcome, "checked" | "ownInvariants" | "actions">): void {
    if (checked !== undefined) {
      const counts = (this.#checked ??= new Map<string, number>());
      for (const name of new Set(checked)) increment(counts, name);
    }
    for (const evidence of ownInvariants) {
      this.#invariants.set(evidence.name, pooledEvidence(evidence, this.#invariants.get(evidence.name)));
    }
    for (const { name, hasSucceeded } of actions) {
      const { runs = 0, succeeded = 0 } = this.#actions.get(name) ?? {};
      this.#actions.set(name, { name, runs: runs + 1, succeeded: succeeded + Number(hasSucceeded) });
    }
  }

  report(): PooledEvidence {
    const gaps = sortedEntries(this.#invariants).flatMap(([, evidence]) => invariantGaps(evidence));
    const doubts = sortedEntries(this.#invariants).flatMap(([, evidence]) => doubtRemarks(evidence));
    return {
      ...(this.#checked && { checked: Object.fromEntries(sortedEntries(this.#checked)) }),
      ...(gaps.length > 0 && { invariantGaps: gaps }),
      ...(doubts.length > 0 && { invariantDoubts: doubts }),
      ...(this.#actions.size > 0 && { actions: sortedEntries(this.#actions).map(([, action]) => action) }),
    };
  }
}
