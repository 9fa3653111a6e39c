/** `merge`: the result of a hunt from its journal, or from those of its shards. */
import { withoutSecrets } from "../secrets/hunt.ts";
import { Secrets } from "../secrets/secrets.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import type { FoundShard, MergedShards } from "../../campaign/journal/merge.ts";
import type { HuntCampaign } from "../hunt/campaign.node.ts";
import type { FailureSettings } from "../hunt/failures.node.ts";
import { recordedFailure } from "../hunt/recorded.ts";
import { conclude } from "../hunt/conclusion.ts";
import { undecidedRuns } from "../../campaign/ledger/verdicts.ts";
import { huntResult, type HuntResult } from "../hunt/result.ts";
import { refuseWrongInput, writeFailures } from "../hunt/hunt.ts";
import { planForFiles } from "./merge-plan.node.ts";
import { openShards, openWholeHunt, resultAsRecorded, type StoredHunt } from "./stored.node.ts";
import { withUndecidedFiles } from "../hunt/undecided.ts";
import type { Caller } from "../caller.ts";
import { withRemarkFiles } from "../hunt/remark-files.ts";

export interface MergeSettings extends Omit<FailureSettings, "mostEvents"> {
  /** Whether the commands that a journal names may run. */
  readonly allowsCommands: boolean;
  readonly showsSecrets?: boolean | undefined;
}

/** Undefined unless there is one journal, which is not a shard's. */
export const wholeJournal = (found: readonly FoundShard[]): FoundShard | undefined =>
  found.length === 1 ? found.find(({ journal }) => journal.header.shard === undefined) : undefined;

/** Throws a JournalError, before it writes anything, if the journals do not belong to one hunt. */
export async function merge(
  found: readonly FoundShard[],
  settings: MergeSettings,
  caller: Caller,
): Promise<HuntResult> {
  const { folder, allowsCommands } = settings;
  const whole = wholeJournal(found);
  const stored = await (whole ? openWholeHunt(whole, allowsCommands) : openShards(found, folder, allowsCommands));
  const result = await resultOf(stored, settings, caller);
  if (result.protocol !== SERVICES) return result;

  const current = stored.scenario === undefined ? result : withoutSecrets(result, stored.scenario, settings);
  if (settings.showsSecrets === true) return current;

  // The recorded messages may quote values that the environment files no longer have.
  const fingerprints = found.flatMap(({ journal }) => journal.header.secrets ?? []);
  if (stored.scenario === undefined && fingerprints.length === 0) caller.warn(UNKNOWN_SECRETS);
  const recorded = new Secrets([result.files.journal, ...(stored.scenario?.world.nodes ?? [])]);
  for (const { journal } of found) recorded.addScenario(journal.header.plan.text);
  recorded.lookFor(fingerprints);
  return recorded.maskData(current);
}

const UNKNOWN_SECRETS =
  "warning: the scenario cannot be loaded, so the report and the page may show the values of its environment " +
  "files. To mask them, run `merge` in the folder in which the hunt ran.";

async function resultOf(stored: StoredHunt, settings: MergeSettings, caller: Caller): Promise<HuntResult> {
  const { campaign, planned, merged } = stored;
  const removeFolder = settings.host.files.prepare(settings.folder);
  try {
    if (planned !== undefined) refuseWrongInput(campaign);
    if (merged !== undefined) writeJournal(settings, campaign.journal, merged);
    if (planned === undefined) return resultAsRecorded(stored, campaign.report.failures.map(recordedFailure));
    const hasFiles =
      campaign.report.advisories !== undefined ||
      campaign.report.remarks?.some(({ kind }) => kind === "timing.unconfirmed" || kind === "walks.untimed") ||
      campaign.report.failures.length + undecidedRuns(campaign.report).length > 0;
    const writing = hasFiles ? await planForFiles(planned, settings.folder) : planned;
    const begunMs = performance.now();
    const { failures, report, isInterrupted } = await writeFailures(
      withRemarkFiles(campaign, writing, settings),
      writing,
      { ...settings, mostEvents: planned.plan.mostEvents },
      caller,
    );
    const elapsedMs = campaign.elapsedMs + (failures.length === 0 ? 0 : performance.now() - begunMs);
    const ended: HuntCampaign = { ...campaign, report, elapsedMs, ...(isInterrupted && { ended: "interrupted" }) };
    if (stored.obstacle !== undefined) return resultAsRecorded({ ...stored, campaign: ended }, failures);
    return withUndecidedFiles(huntResult(planned, ended, failures, conclude(planned, ended)), writing, settings);
  } catch (error) {
    removeFolder();
    throw error;
  }
}

/** The journal that one machine would have written: `hunt --resume` carries it on. */
function writeJournal(
  { host }: MergeSettings,
  path: string,
  { header, outcomes, ended, elapsedMs, report: { asWritten } }: MergedShards,
): void {
  const { shard: _, ...whole } = header;
  const journal = host.files.openJournal(path, whole, undefined);
  try {
    for (const outcome of outcomes) journal.write({ outcome, atMs: elapsedMs });
    if (ended !== "incomplete") journal.write({ end: true, by: ended, asWritten });
  } finally {
    journal.close();
  }
}
