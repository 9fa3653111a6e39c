/** Adds up, over a hunt, how often each named assertion held. */
import type { AssertionCount } from "../../runtime/assertions.ts";
import { sortedEntries } from "../../data/maps.ts";

export interface AssertionTotal extends AssertionCount {
  /** In how many runs its condition was true at least once, and in how many it was false. */
  readonly runsHeld: number;
  readonly runsFailed: number;
  /**
   * - `violated`: an `always` was false, or unreachable code was reached.
   * - `unreached`: no run evaluated it, although one should.
   * - `neverTrue`: a `sometimes` was evaluated, and was false each time.
   */
  readonly status: "held" | "violated" | "unreached" | "neverTrue";
}

function statusOf({ kind, held, failed, isOptional }: AssertionCount): AssertionTotal["status"] {
  if (kind !== "sometimes" && failed > 0) return "violated";
  if (held > 0 || kind === "unreachable") return "held";
  if (failed > 0) return "neverTrue";
  return isOptional === true ? "held" : "unreached";
}

export class AssertionTally {
  readonly #totals = new Map<string, Omit<AssertionTotal, "status">>();

  /** `counts` are those of one run. */
  add(counts: readonly AssertionCount[] = []): void {
    for (const count of counts) {
      const key = `${count.name}\n${count.kind}`;
      const known = this.#totals.get(key) ?? { held: 0, failed: 0, runsHeld: 0, runsFailed: 0 };
      this.#totals.set(key, {
        ...count,
        ...known,
        held: known.held + count.held,
        failed: known.failed + count.failed,
        runsHeld: known.runsHeld + Number(count.held > 0),
        runsFailed: known.runsFailed + Number(count.failed > 0),
      });
    }
  }

  /** In the order of their names. Nothing if there are none. */
  report(): { readonly assertions?: readonly AssertionTotal[] } {
    const assertions = sortedEntries(this.#totals).map(([, total]) => ({ ...total, status: statusOf(total) }));
    return assertions.length === 0 ? {} : { assertions };
  }
}
