/** A hunt with a journal, workers and files. It shrinks and writes each failure. */
import { needsWholeScenario, planFor } from "../../campaign/hunt/as-written.ts";
import { ExecutorError, type Executor } from "../../campaign/jobs/executor.ts";
import { scenarioOf } from "../../campaign/jobs/scenario.ts";
import type { Registry } from "../../scenario/load.ts";
import { probeModules } from "../probe/probe.node.ts";
import { JournalError } from "../../campaign/journal/journal.ts";
import { throwWrongInput } from "../wrong-input.ts";
import { hasRealPrograms } from "../../scenario/services/real-programs.ts";
import { UsageError } from "../../input/usage-error.ts";
import { resumedHunt, runCampaign, type HuntCampaign } from "./campaign.node.ts";
import { ShrinkWorkers } from "./executor.ts";
import { explainAsFound, writeFailure, type FailureSettings, type Shrink, type WrittenFailure } from "./failures.node.ts";
import { conclude, needsProbe } from "./conclusion.ts";
import { withLastFailure } from "./rerun-first.ts";
import { auditMutants } from "./mutants.ts";
import type { PlannedHunt } from "./plan.ts";
import { failsAgain, recordedFailure } from "./recorded.ts";
import { huntResult, type HuntResult } from "./result.ts";
import { ShrinkTime, type TimeLeft } from "./shrink-time.ts";
import { shrinker } from "./shrinker.ts";
import { withUndecidedFiles } from "./undecided.ts";
import { withRemarkFiles } from "./remark-files.ts";
import type { Caller } from "../caller.ts";
import { withoutSecrets } from "../secrets/hunt.ts";
import type { CampaignSettings } from "./settings.ts";
import type { FoundFailure } from "../../campaign/hunt/tally.ts";
import type { GivenFile } from "./failure-file.node.ts";

/** `planHunt` makes the plan from the name of a scenario or a protocol. */
export async function hunt(given: PlannedHunt, settings: CampaignSettings, caller: Caller): Promise<HuntResult> {
  const { startMs = performance.now() } = settings;
  const planned = resumedHunt(given, settings);
  const removeFolder = settings.host.files.prepare(settings.folder);
  const release = caller.deferInterrupts();
  const workers = planned.scenario.deployment && new ShrinkWorkers(planned.plan, settings);
  const search = async () => {
    const { rerunFirst, hooks } = withLastFailure(planned, settings, caller);
    const searched = await runCampaign(planned, settings, caller, workers, rerunFirst);
    const campaign = withRemarkFiles(searched, planned, settings);
    refuseWrongInput(campaign);
    const deadlineMs = shrinkDeadline(startMs, settings, planned);
    const runMs = workers ? (campaign.elapsedMs * settings.workers) / Math.max(campaign.report.runs, 1) : 0;
    const searchEndMs = performance.now();
    const { failures, report, isInterrupted } =
      await writeFailures(campaign, planned, { ...settings, ...hooks }, caller, { deadlineMs, runMs }, workers?.get);
    const elapsedMs = campaign.elapsedMs + performance.now() - searchEndMs;
    return { ...campaign, report, ended: isInterrupted ? "interrupted" : campaign.ended, elapsedMs, failures };
  };
  const scenarioAt = (registry: Registry, index: number) =>
    scenarioOf(planned.plan, { index, seed: planned.firstSeed + index }, registry);
  try {
    const searched = await search();
    const remarks = needsProbe(searched) ? await probeModules(planned.loaded, scenarioAt, searched.report.runs) : [];
    const conclusion = conclude(planned, { ...searched, remarks });
    const own = huntResult(planned, searched, searched.failures, conclusion, settings.shard);
    const audited = settings.audit ? await withAudit(own, planned, settings, caller) : own;
    return withoutSecrets(withUndecidedFiles(audited, planned, settings), planned.scenario, settings, searched.journal);
  } catch (error) {
    removeFolder();
    if (error instanceof JournalError || error instanceof ExecutorError) throw new UsageError(error.message, error.hint);
    throw error;
  } finally {
    await workers?.close();
    release();
  }
}

const keepWhole: Shrink = async ({ source }) => ({ text: source, attempts: 0 });

/** A failure that is found at the last moment may exceed --time by this share, so that it is shrunk at least a little. */
const GRACE_SHARE = 0.05;
/** The same without --time. Only real programs have a limit then, because the usual budget does not count their CPU time. */
const DEFAULT_GRACE_SHARE = 0.5;

function shrinkDeadline(startMs: number, { isTimeGiven, timeMs }: CampaignSettings, { scenario }: PlannedHunt): number {
  if (isTimeGiven !== true && (scenario.deployment === undefined || !hasRealPrograms(scenario))) return Infinity;
  return Math.max(startMs + timeMs, performance.now() + (isTimeGiven === true ? GRACE_SHARE : DEFAULT_GRACE_SHARE) * timeMs);
}

/** The same runs of every mutant, where the protocol itself passed them: of a campaign that failed, that is not asked. */
async function withAudit(result: HuntResult, planned: PlannedHunt, settings: CampaignSettings, caller: Caller): Promise<HuntResult> {
  if (result.failures.length > 0 || result.ended === "interrupted" || result.runs === 0) return result;
  const { mutants, isInterrupted } = await auditMutants(planned, { ...settings, runs: result.runs, timeMs: Infinity }, "as they are", caller);
  return { ...result, audit: mutants, ...(isInterrupted && { ended: "interrupted", interrupted: true }) };
}

/** A failure that was found first is still reported. */
export function refuseWrongInput({ report }: HuntCampaign): void {
  if (report.failures.length === 0) throwWrongInput(report);
}

interface WrittenFailures {
  readonly failures: WrittenFailure[];
  /** Its advisories are written too, unless a failure ended the search. */
  readonly report: HuntCampaign["report"];
  readonly isInterrupted: boolean;
}

/** `*.failure.yaml` does not match it, because the hunt passed. */
const advisoryFile = ({ slug }: PlannedHunt, { job: { seed } }: FoundFailure): GivenFile =>
  ({ name: `${slug}-seed${seed}.warning`, origin: `Found by \`splitbrain hunt\` (hunt seed ${seed})` });

/** Shrinking one failure of services can use up the time, so each of several is first explained as it was found. */
async function explainEach(failures: readonly FoundFailure[], planned: PlannedHunt, settings: FailureSettings,
  time: ShrinkTime): Promise<Map<FoundFailure, WrittenFailure["details"]>> {
  const explained = new Map<FoundFailure, WrittenFailure["details"]>();
  if (planned.scenario.deployment === undefined || failures.length < 2) return explained;
  for (const failure of failures.filter(({ cannotStart }) => !cannotStart)) {
    if (settings.isInterrupted?.() === true) break;
    const own = { ...planned, plan: planFor(planned.plan, failure.job) };
    const isLate = (): boolean => explained.size > 0 && time.isOver;
    const details = await explainAsFound(failure, own, { ...settings, isLate });
    if (details === undefined) continue;
    time.noteExplained();
    explained.set(failure, details);
  }
  return explained;
}

/** Ctrl-C ends the search for a smaller scenario, and what there is then is written; a second one does not wait for that. */
export async function writeFailures({ report, ended, hasForeignRuns }: HuntCampaign, planned: PlannedHunt,
  settings: FailureSettings, caller: Caller, left: TimeLeft = { deadlineMs: Infinity, runMs: 0 },
  workers?: () => Executor): Promise<WrittenFailures> {
  const advisories = ended === "failure" ? [] : (report.advisories ?? []);
  const warnings = new Set<FoundFailure>(advisories.flatMap((one) => [one, ...(one.variants ?? [])]));
  const failures = [...report.failures, ...advisories];
  // Those that are certainly distinct come first.
  const queue = [...failures, ...failures.flatMap(({ variants = [] }) => variants)];
  const time = new ShrinkTime(left, queue.length);
  let isInterrupted = ended === "interrupted";
  const release = caller.onInterrupt(() => (isInterrupted = true), isInterrupted);
  const stop = () => (isInterrupted ? "interrupted" : time.endsShrinking ? "time" : undefined);
  const shrink: Shrink = (...given) =>
    shrinker(planned, caller, stop, true, workers)(...given).finally(() => time.startReport());
  const writing = { ...settings, isInterrupted: () => isInterrupted, isLate: () => time.endsReport,
    isOutOfTime: () => time.isOver, say: caller.note };
  const results = new Map<FoundFailure, WrittenFailure>();
  try {
    const found = hasForeignRuns === true ? [] : queue.filter((one) => !warnings.has(one));
    const early = await explainEach(found, planned, writing, time);
    for (const failure of queue) {
      time.startFailure();
      const own = { ...planned, plan: planFor(planned.plan, failure.job) };
      const knownShrunk = settings.knownShrunk?.();
      const staysWhole = knownShrunk !== undefined ||
        (failure.job.isAsWritten === true && needsWholeScenario(planned.plan, failure));
      const keep: Shrink = knownShrunk === undefined ? keepWhole : async () => ({ text: knownShrunk });
      const written = hasForeignRuns === true && !failsAgain(planned, failure) ? recordedFailure(failure)
        : await writeFailure(failure, own, { ...writing, staysWhole }, staysWhole ? keep : shrink,
          warnings.has(failure) ? advisoryFile(planned, failure) : undefined);
      results.set(failure, written.unconfirmed ? { ...written, details: early.get(failure) } : written);
    }
  } finally {
    caller.progress("");
    release();
  }
  const written = failures.map((failure): WrittenFailure =>
    ({ ...results.get(failure)!, writtenVariants: failure.variants?.map((one) => results.get(one)!) }));
  const ofAdvisories = advisories.length > 0 && { advisories: written.splice(report.failures.length) };
  return { failures: written, report: { ...report, ...ofAdvisories }, isInterrupted };
}
