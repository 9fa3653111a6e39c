/** A sweep's campaign: its journal, its workers, its progress, and its end. */
import { join } from "node:path";
import { journalHeader, MATRIX } from "../../campaign/journal/journal.ts";
import type { Outcome } from "../../campaign/jobs/job.ts";
import { sweep, type SweepReport } from "../../campaign/sweep/sweep.ts";
import { VERSION } from "../../version.ts";
import { exitCodes } from "../../cli/exit.ts";
import { checkSame, openJournal } from "../hunt/campaign.node.ts";
import type { HuntSettings } from "../../cli/hunt/options.ts";
import { HuntProgress } from "../hunt/progress.ts";
import { onInterrupt } from "../../cli/interrupt.ts";
import { checkQueue, openExecutor } from "../hunt/executor.ts";
import type { NamedSweep } from "./plan.node.ts";
import type { Terminal } from "../../cli/output/terminal.ts";
import { violatesInvariant } from "../../campaign/design/candidate.ts";
import { jobAt } from "../../campaign/design/design.ts";

export interface SweepCampaign {
  readonly report: SweepReport;
  readonly isInterrupted: boolean;
  /** Wall time, of earlier parts of the same campaign as well. */
  readonly elapsedMs: number;
}

/** Throws a JournalError where its journal cannot be written, or is not the one to carry on, and an ExecutorError where nobody can do the runs. */
export async function runSweep({ plan, sweep: matrix, slug }: NamedSweep, settings: HuntSettings, terminal: Terminal): Promise<SweepCampaign> {
  await checkQueue(settings, terminal);
  const { cells, firstSeed, repeat, design } = matrix;
  const name = `${slug}-seed${firstSeed}.sweep`;
  // How many seeds there are to be is not in it: more may be added, and the runs before them stay what they were.
  const steering = `${MATRIX}${JSON.stringify(design ? { cells, design } : cells)}`;
  const header = { ...journalHeader(VERSION, plan, firstSeed, steering), ...(design && { repeat }) };
  const { path, journal, found } = openJournal(join(settings.folder, `${name}.jsonl`), header, settings, terminal);
  const runs = design ? Infinity : cells.length * repeat;
  let isInterrupted = false;
  const executor = await openExecutor({ plan, name, runs, isOver: () => isInterrupted }, settings, terminal).catch((error: unknown) => {
    journal.close();
    throw error;
  });
  const before = found?.elapsedMs ?? 0;
  const begun = performance.now();
  const elapsedMs = (): number => before + performance.now() - begun;
  const counted = (outcome: Outcome): Outcome =>
    design?.chooses && !violatesInvariant(outcome) ? { ...outcome, kind: "pass", failures: [] } : outcome;
  const progress = new HuntProgress({ runs, timeMs: Infinity, elapsedMs: before },
    Array.from(found?.outcomes.values() ?? [], counted), settings.quiet ? undefined : terminal);
  const release = onInterrupt(() => {
    if (isInterrupted) process.exit(exitCodes.interrupted);
    isInterrupted = true;
    void executor.close();
  });
  const onOutcome = (outcome: Outcome): void => {
    journal.write({ outcome, atMs: Math.round(elapsedMs()) });
    progress.add(counted(outcome));
  };
  try {
    if (found !== undefined) await checkSame(found, executor, path, (index) => jobAt(matrix, index).overrides);
    const report = await sweep(executor, matrix, { isOver: () => isInterrupted, done: found?.outcomes, onOutcome });
    if (!isInterrupted) journal.write({ end: true });
    return { report, isInterrupted, elapsedMs: elapsedMs() };
  } finally {
    progress.clear();
    release();
    await executor.close();
    journal.close();
  }
}
