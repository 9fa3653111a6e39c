/**
 * Reads a finished hunt back from its *journal*, the file that records each run's outcome. A hunt that was split across
 * machines has one journal for each *shard*.
 *
 * The report needs only the journals. Writing the failures' files means running them again, which needs the hunt's plan
 * and a build of Splitbrain that repeats the recorded runs. So a journal that may be from another build is first
 * checked by a rerun.
 */
import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { withWritten } from "../../campaign/hunt/as-written.ts";
import { isEnd } from "../../campaign/jobs/loop.ts";
import { reportOf } from "../../campaign/hunt/tally.ts";
import { JournalError, type Journal, type JournalHeader } from "../../campaign/journal/journal.ts";
import { mergeShards, type FoundShard, type MergedShards } from "../../campaign/journal/merge.ts";
import { stemOf, subjectOf } from "../../campaign/journal/subject.ts";
import { remark } from "../../explain/remarks/remark.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import { errorMessage } from "../../text/errors.ts";
import { loadSource } from "../load/load-scenario.node.ts";
import { refuseStoredCommands } from "../load/stored-commands.ts";
import { programState } from "../../platform/program-state.node.ts";
import type { HuntCampaign } from "../hunt/campaign.node.ts";
import type { WrittenFailure } from "../hunt/failures.node.ts";
import { planOfShards } from "./merge-plan.node.ts";
import { missingPart } from "./missing.node.ts";
import type { PlannedHunt } from "../hunt/plan.ts";
import { differenceOnRerun } from "../hunt/recorded.ts";
import { recordedResult, type HuntResult } from "../hunt/result.ts";

/** The result of planning a stored hunt again, and of rerunning it with this build. */
interface Rerun {
  /** Undefined if the scenario cannot be loaded. */
  readonly planned?: PlannedHunt;
  /** Set even if the scenario's commands may not run, because it is needed to know which secrets to mask. */
  readonly scenario?: Scenario | undefined;
  /** Why this build does not repeat the recorded runs; undefined if it does. */
  readonly obstacle?: string | undefined;
}

export type StoredHunt = Rerun & {
  readonly header: JournalHeader;
  readonly campaign: HuntCampaign;
  readonly merged?: MergedShards;
};

/**
 * Merges the shards of one hunt, and throws a JournalError if they are not that. `allowsCommands`: the stored scenario
 * may run programs.
 */
export async function openShards(
  found: readonly FoundShard[],
  folder: string,
  allowsCommands = false,
): Promise<StoredHunt> {
  const merged = mergeShards(found);
  const { header } = merged;

  // One journal for each build, which `shard.state` and `programState()` identify. Other builds' need a rerun.
  const journalsByBuild = new Map(found.map(({ journal }) => [journal.header.shard?.state, journal]));
  const ofOtherBuilds = [...journalsByBuild].flatMap(([build, journal]) => (build === programState() ? [] : [journal]));
  const rerun = await tryRerun(header, () => planOfShards(merged), ofOtherBuilds, allowsCommands);
  if (rerun.obstacle !== undefined && journalsByBuild.size > 1) {
    const names = [...journalsByBuild.keys()].toSorted().join(" and ");
    throw new JournalError(
      `the shards were written by different builds of Splitbrain (${names}), and ${rerun.obstacle}`,
      "Run all shards with one build, or merge each build's shards separately.",
    );
  }

  const campaign: HuntCampaign = {
    ...merged,
    missing: merged.missing.map((part) => missingPart(part, merged.campaign)),
    journal: join(folder, `${merged.campaign.slug}-seed${header.firstSeed}.hunt.jsonl`),
    hasForeignRuns: ofOtherBuilds.length > 0,
  };
  return { ...rerun, header, campaign, merged };
}

/** Opens the journal of a hunt that was not split into shards. */
export async function openWholeHunt({ name, journal }: FoundShard, allowsCommands = false): Promise<StoredHunt> {
  const { header, elapsedMs, endedBy } = journal;
  const outcomes = [...journal.outcomes.values()].toSorted((a, b) => a.index - b.index);

  // Other workers may have finished later runs, which a hunt that stops at its first failure does not count.
  const lastIndex = endedBy === "failure" ? (outcomes.find(isEnd)?.index ?? Infinity) : Infinity;
  const counted = outcomes.filter(({ index }) => index <= lastIndex);
  const report = withWritten(reportOf(counted), journal.asWritten);

  // The build of a whole journal is not compared with this one, so it is always treated as another's.
  const campaign = { report, ended: endOf(journal), elapsedMs, journal: name, hasForeignRuns: true };
  const rerun = await tryRerun(header, () => planOfWhole(header, stemOf(name)), [journal], allowsCommands);
  return { ...rerun, header, campaign };
}

/** How the hunt ended. A journal that has no recorded end or is damaged counts as incomplete. */
function endOf({ isEnded, endedBy, damaged }: Journal): HuntCampaign["ended"] {
  if (!isEnded || damaged.length > 0) return "incomplete";
  return endedBy === "failure" || endedBy === "time" || endedBy === "startup" ? endedBy : "runs";
}

/** Plans the hunt again, and checks whether this build repeats the runs in `journals`. */
async function tryRerun(
  header: JournalHeader,
  plan: () => Promise<PlannedHunt>,
  journals: readonly Journal[],
  allowsCommands: boolean,
): Promise<Rerun> {
  let planned: PlannedHunt | undefined;
  try {
    planned = await plan();
    refuseStoredCommands(planned.scenario, header.plan.file, allowsCommands);
  } catch (error) {
    const [reason] = errorMessage(error).split("\n");
    return { scenario: planned?.scenario, obstacle: `its scenario cannot be loaded: ${reason}` };
  }

  const obstacle = journals
    .map((journal) => differenceOnRerun(planned, journal))
    .find((difference) => difference !== undefined);
  return { planned, scenario: planned.scenario, obstacle };
}

/** A shard embeds the user's modules. A whole journal only names them, so they are loaded from their files. */
async function planOfWhole(header: JournalHeader, slug: string): Promise<PlannedHunt> {
  const { text, file, module: storedModule } = header.plan;
  const folder = resolve(existsSync(file) ? dirname(file) : ".");

  const { loadModuleOf } = await import("../load/module.node.ts");
  const loadScenario = () =>
    loadSource({ text, file, folder, slug }, { seed: header.firstSeed, mutant: undefined, overrides: [] });
  // For services, the module comes from loading the scenario.
  const openModule = async (name: string) =>
    name === SERVICES ? (await loadScenario()).module : loadModuleOf(file, name, folder);

  // Each is loaded only if the hunt had one.
  const module = storedModule && (await openModule(storedModule.name))?.bundled;
  const model = header.model && (await loadScenario()).model?.bundled;
  const invariants = header.invariants && (await loadScenario()).invariants?.bundled;
  return planOfShards({ header, campaign: { module, model, invariants, folder, slug, leftOut: [] } });
}

/**
 * The result from the journal alone, if this build cannot repeat its runs. It leaves out what depends on the current
 * protocol, such as the rules that never ran.
 */
export function resultAsRecorded(
  { header, campaign, obstacle = "" }: StoredHunt,
  failures: readonly WrittenFailure[],
): HuntResult {
  const { name, protocol, mutant, expected } = subjectOf(header);
  const subject = { scenario: name, protocol, mutant, firstSeed: header.firstSeed, plan: header.plan };
  const result = recordedResult(subject, campaign, failures, [remark("hunt.otherBuild", header.program, { obstacle })]);
  return { ...result, expected: result.expected ?? expected };
}
