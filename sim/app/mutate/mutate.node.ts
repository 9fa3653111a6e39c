/**
 * `splitbrain mutate`: generates mutants of a protocol, each a small change of its source, and hunts each one.
 *
 * The caller passes the result of `selectMutations` to `mutate`. That instruments one module with all the selected
 * mutations, runs the original protocol `runs` times, and then each mutant up to `runsPerMutant` times.
 */
import { analyse, type Analysis } from "../../campaign/mutation/analysis.ts";
import { generateMutations } from "../../campaign/mutation/generate.node.ts";
import { instrument } from "../../campaign/mutation/instrument.ts";
import type { CampaignPlan } from "../../campaign/jobs/job.ts";
import { poolExecutor } from "../../campaign/workers/pool.ts";
import { countOf, formatCount } from "../../explain/index.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { PlannedHunt } from "../hunt/plan.ts";
import { packagePath } from "../../platform/package.node.ts";
import { type MutateResult, mutateResult, type MutateSubject } from "./result.ts";
import { filtered, type Sample, sampled } from "./selection.node.ts";
import { sourceOf } from "./source.node.ts";
import { UsageError } from "../../input/usage-error.ts";
import type { Caller } from "../caller.ts";

export interface MutateSettings {
  readonly runs: number;
  readonly runsPerMutant: number;
  readonly minScore: number | undefined;
  /** On the clock of `performance.now`. */
  readonly deadlineMs: number;
  readonly workers: number;
  readonly stallMs: number;
  readonly memoryMiB: number;
}

const namesOf = ({ name, parts = {} }: AnyProtocol): string[] => [name, ...Object.values(parts).flatMap(namesOf)];

/** `protocol`: its name as the user gave it. `filters`: the values of `--file`. */
export async function selectMutations(
  protocol: string,
  planned: PlannedHunt,
  filters: readonly string[],
  sample: Sample,
) {
  const { firstSeed, scenario } = planned;
  const source = await sourceOf(planned);
  const files = await generateMutations(source.files, namesOf(scenario.protocol)).catch((error: unknown) => {
    if (!(error instanceof SyntaxError)) throw error;
    throw new UsageError(`cannot parse the source of ${protocol} as TypeScript: ${error.message}`);
  });
  const candidates = files.flatMap(({ mutations }) => mutations);
  if (candidates.length === 0) {
    throw new UsageError(`${protocol} has no code to mutate`, "Code in packages and in bundled parts is not mutated.");
  }
  const chosen = filtered(candidates, filters);
  const mutations = sampled(chosen, sample, firstSeed);
  return { protocol, planned, source, files, mutations, generated: chosen.length };
}

export async function mutate(
  { protocol, planned, source, files, mutations, generated }: Awaited<ReturnType<typeof selectMutations>>,
  settings: MutateSettings,
  caller: Caller,
): Promise<MutateResult> {
  const { plan, firstSeed } = planned;
  const ids = new Map(mutations.map((mutation, id) => [mutation, id]));
  const module = await source.bundle(files.map((file) => ({ name: file.name, text: instrument(file, ids) })));
  const { analysis, ended } = await huntAll({ ...plan, module }, mutations.length, firstSeed, settings, caller);
  const { runsPerMutant, minScore } = settings;
  return mutateResult({ protocol, firstSeed, runsPerMutant, generated, minScore, ended }, mutations, analysis);
}

async function huntAll(
  plan: CampaignPlan,
  mutations: number,
  firstSeed: number,
  settings: MutateSettings,
  caller: Caller,
): Promise<{ analysis: Analysis; ended: MutateSubject["ended"] }> {
  const { runs, runsPerMutant, workers, memoryMiB, stallMs, deadlineMs } = settings;
  const executor = poolExecutor(plan, { worker: packagePath(".dist/mutation-worker.js"), workers, memoryMiB, stallMs });
  let ended: MutateSubject["ended"] = "all";
  const release = caller.onInterrupt(() => {
    ended = "interrupted";
  });
  const isOver = (): boolean => {
    if (ended === "all" && performance.now() > deadlineMs) ended = "time";
    return ended !== "all";
  };
  const onProgress = (phase: "runs" | "mutants", done: number): void => {
    const total = phase === "runs" ? `${countOf(runs, "run")} of the original` : countOf(mutations, "mutant");
    caller.progress(`  ${formatCount(done)} of ${total}`);
  };
  try {
    const analysis = await analyse(executor, { mutations, firstSeed, runs, runsPerMutant, isOver, onProgress });
    return { analysis, ended };
  } finally {
    caller.progress("");
    release();
    await executor.close();
  }
}
