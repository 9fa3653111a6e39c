/**
 * The entries of a ledger for the runs that failed, or had no verdict:
 *
 *     { dimension: "checks", name: "linearizable", status: "failed", runs: 2 }
 *     { dimension: "runs", name: "endless", status: "unknown", runs: 1 }
 */
import { countOf } from "../../text/units.ts";
import { isAborted } from "../hunt/as-written.ts";
import type { HuntReport } from "../hunt/tally.ts";
import type { OutcomeKind } from "../jobs/job.ts";
import { verdictOfRuns } from "../tally/tally.ts";
import { unknownEntry, type LedgerEntry } from "./ledger.ts";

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

/** An aborted run of the scenario as written is listed unless the hunt's own runs were aborted in the same way. */
export function undecidedRuns({ withoutVerdict, asWritten }: HuntReport): UndecidedRuns[] {
  const huntRuns = withoutVerdict.map(({ kind, message, seed, runs }) => ({ kind, message, seed, runs }));
  if (asWritten === undefined || !isAborted(asWritten)) return huntRuns;
  const { kind, message = "", seed, hang } = asWritten;
  const isKnown = withoutVerdict.some((runs) => runs.kind === kind && runs.hang === hang);
  return isKnown ? huntRuns : [{ kind, message, seed, runs: 1, isAsWritten: true }, ...huntRuns];
}

/**
 * The runs that failed, and those without a verdict, of which `unknownShare` are tolerated. They alone decide a
 * sweep's verdict, because each of its runs judges its own evidence.
 */
export function entriesOfVerdicts(report: HuntReport, unknownShare = 0): LedgerEntry[] {
  const failed = report.failures.map(({ name, message, runs }): LedgerEntry => ({
    dimension: "checks",
    name,
    status: "failed",
    reason: message,
    runs,
  }));

  const isTolerated = verdictOfRuns(report, unknownShare) !== "unknown";
  const entries = undecidedRuns(report).map(({ kind, runs, seed, message, isAsWritten }): LedgerEntry => {
    const which = isAsWritten ? "the scenario as written" : `${runs} of ${countOf(report.runs, "run")}`;
    const reason = `${which} had no verdict (seed ${seed}: ${message || "nothing was checked"})`;
    const status = isTolerated || isAsWritten ? "skipped" : "unknown";
    return { dimension: "runs", name: kind, status, reason, runs };
  });
  if (report.runs === 0) entries.push(unknownEntry("runs", 0, "no run finished", "Allow more time."));
  return [...failed, ...entries];
}
