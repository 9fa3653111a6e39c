/** The entries of a ledger that hunts and sweeps share. `app/hunt/ledger.ts` adds those that only a hunt needs. */
import { countOf } from "../../text/units.ts";
import { isAborted } from "../hunt/as-written.ts";
import type { HuntReport } from "../hunt/tally.ts";
import type { OutcomeKind } from "../jobs/job.ts";
import type { Untested } from "../swarm/untested.ts";
import type { CountedGap } from "./gaps.ts";
import type { LedgerEntry } from "./ledger.ts";
import { verdictOfRuns } from "./tally.ts";

/** An entry with the facts that the result's fields need. */
export interface Entry extends LedgerEntry {
  readonly gap?: CountedGap;
  /** Set if "Not tested" lists the entry. */
  readonly row?: Untested | undefined;
  readonly undecided?: UndecidedRuns;
  readonly unfinished?: string;
}

/** Runs that had no verdict for the same reason. `seed` is that of the first. */
export interface UndecidedRuns {
  readonly kind: OutcomeKind;
  readonly message: string;
  readonly seed: number;
  readonly runs: number;
  /** The run of the scenario as written, which the hunt's counts leave out. */
  readonly isAsWritten?: true | undefined;
  /** The file of the first run, with its random faults written out. */
  readonly scenario?: string | undefined;
  /** The flags that give `splitbrain run` the limits that the hunt had. */
  readonly flags?: readonly string[] | undefined;
}

export function unknownEntry(dimension: Entry["dimension"], runs: number, reason: string, remedy: string): Entry {
  return { dimension, name: "", status: "unknown", reason, remedy, runs };
}

/** An aborted run of the scenario as written is listed unless the hunt's own runs were aborted in the same way. */
export function undecidedRuns({ withoutVerdict, asWritten }: HuntReport): UndecidedRuns[] {
  const huntRuns = withoutVerdict.map(({ kind, message, seed, runs }) => ({ kind, message, seed, runs }));
  if (asWritten === undefined || !isAborted(asWritten)) return huntRuns;
  const { kind, message = "", seed, hang } = asWritten;
  const isKnown = withoutVerdict.some((runs) => runs.kind === kind && runs.hang === hang);
  return isKnown ? huntRuns : [{ kind, message, seed, runs: 1, isAsWritten: true }, ...huntRuns];
}

/**
 * The runs that failed, and those without a verdict, of which `unknownShare` are tolerated. That is all of a sweep's
 * ledger, because a sweep runs its scenarios as they are written.
 */
export function entriesOfVerdicts(report: HuntReport, unknownShare = 0): Entry[] {
  const failed = report.failures.map(({ name, message, runs }): Entry => ({
    dimension: "checks",
    name,
    status: "failed",
    reason: message,
    runs,
  }));

  const isTolerated = verdictOfRuns(report, unknownShare) !== "unknown";
  const entries = undecidedRuns(report).map((undecided): Entry => {
    const { kind, runs, seed, message, isAsWritten } = undecided;
    const which = isAsWritten ? "the scenario as written" : `${runs} of ${countOf(report.runs, "run")}`;
    const reason = `${which} had no verdict (seed ${seed}: ${message || "nothing was checked"})`;
    const status = isTolerated || isAsWritten ? "skipped" : "unknown";
    return { dimension: "runs", name: kind, status, reason, runs, undecided };
  });
  if (report.runs === 0) entries.push(unknownEntry("runs", 0, "no run finished", "Allow more time."));
  return [...failed, ...entries];
}
