/** `splitbrain mutate`, from the command line to the report. */
import { availableParallelism } from "node:os";
import { analyse, type Analysis } from "../../campaign/mutation/analysis.ts";
import { generateMutations } from "../../campaign/mutation/generate.node.ts";
import { instrument } from "../../campaign/mutation/instrument.ts";
import type { Mutation } from "../../campaign/mutation/mutation.ts";
import type { CampaignPlan } from "../../campaign/jobs/job.ts";
import { WORKER_MEMORY_MIB } from "../../campaign/workers/engine.ts";
import { poolExecutor } from "../../campaign/workers/pool.ts";
import { countOf, formatCount } from "../../explain/index.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { Args } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { planHunt } from "../../app/hunt/plan.ts";
import { onInterrupt } from "../interrupt.ts";
import type { Terminal } from "../output/terminal.ts";
import { packagePath } from "../../platform/package.node.ts";
import { formatMutate, mutantRows, mutateLine } from "./report.ts";
import { inSourceOrder, listed, mutateExitCode, mutateResult, type MutateSubject } from "./result.ts";
import { filtered, parseSample, sampled } from "./selection.ts";
import { sourceOf } from "./source.ts";
import { parseOverride } from "../load/options.ts";
import { duration, memory } from "../load/quantities.ts";

/** Every run of the original stays in memory, with a character for each mutant. */
const MAX_RUNS = 100_000;
const MAX_EVENTS = 20_000_000;

function minScoreOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const percent = /^\d+(\.\d+)?%$/.test(text) ? parseFloat(text) : NaN;
  if (percent <= 100) return percent / 100;
  throw new UsageError(`--min-score takes a percentage from 0% to 100%, not '${text}'`);
}

function settingsOf(args: Args) {
  return {
    sample: parseSample(args.text("sample")),
    minScore: minScoreOf(args.text("min-score")),
    runs: args.whole("runs", 1, MAX_RUNS) ?? 200,
    runsPerMutant: args.whole("runs-per-mutant", 1, MAX_RUNS) ?? 40,
    deadlineMs: performance.now() + (duration(args, "time") ?? Infinity),
    workers: args.whole("workers", 1, 1024) ?? availableParallelism(),
    stallMs: duration(args, "run-timeout") ?? 10_000,
    memoryMiB: memory(args) ?? WORKER_MEMORY_MIB,
    quiet: args.flag("quiet"),
  };
}

const namesOf = ({ name, parts = {} }: AnyProtocol): string[] => [name, ...Object.values(parts).flatMap(namesOf)];

export async function mutate(args: Args, terminal: Terminal): Promise<number> {
  const [protocol, settings] = [args.text("protocol") as string, settingsOf(args)];
  const planned = await planHunt(protocol, {
    seed: args.whole("seed", 0, Number.MAX_SAFE_INTEGER),
    mutant: undefined,
    overrides: args.texts("set").map((text) => parseOverride(text)),
    budget: undefined,
    mostEvents: MAX_EVENTS,
    ...(settings.quiet && { say: () => undefined }),
  });
  const { firstSeed, scenario } = planned;
  const source = await sourceOf(planned);
  const files = await generateMutations(source.files, namesOf(scenario.protocol)).catch((error: unknown) => {
    if (!(error instanceof SyntaxError)) throw error;
    throw new UsageError(`cannot parse the source of ${protocol} as TypeScript: ${error.message}`);
  });
  const all = files.flatMap(({ mutations }) => mutations);
  if (all.length === 0)
    throw new UsageError(`${protocol} has no code to mutate`, "Code in packages and in bundled parts is not mutated.");
  const chosen = filtered(all, args.texts("file"));
  const mutations = sampled(chosen, settings.sample, firstSeed);
  if (args.flag("list")) return printList(mutations, args, terminal);

  const ids = new Map(mutations.map((mutation, id) => [mutation, id]));
  const module = await source.bundle(files.map((file) => ({ name: file.name, text: instrument(file, ids) })));
  const { analysis, ended } = await huntAll(
    { ...planned.plan, module },
    mutations.length,
    firstSeed,
    settings,
    terminal,
  );
  const { runsPerMutant, minScore } = settings;
  const result = mutateResult(
    { protocol, firstSeed, runsPerMutant, generated: chosen.length, minScore, ended },
    mutations,
    analysis,
  );
  if (args.flag("json")) terminal.print(JSON.stringify(result, null, 2));
  else terminal.print(settings.quiet ? mutateLine(result) : formatMutate(result, terminal));
  return mutateExitCode(result);
}

function printList(mutations: readonly Mutation[], args: Args, terminal: Terminal): number {
  const mutants = inSourceOrder(mutations.map(listed));
  const rows = args.flag("quiet") ? [] : mutantRows(mutants, terminal.columns);
  terminal.print(
    args.flag("json")
      ? JSON.stringify({ version: 1, mutants }, null, 2)
      : [...rows, countOf(mutants.length, "mutant")].join("\n"),
  );
  return exitCodes.pass;
}

async function huntAll(
  plan: CampaignPlan,
  mutations: number,
  firstSeed: number,
  settings: ReturnType<typeof settingsOf>,
  terminal: Terminal,
): Promise<{ analysis: Analysis; ended: MutateSubject["ended"] }> {
  const { runs, runsPerMutant, workers, memoryMiB, stallMs, deadlineMs, quiet } = settings;
  const executor = poolExecutor(plan, { worker: packagePath(".dist/mutation-worker.js"), workers, memoryMiB, stallMs });
  let ended: MutateSubject["ended"] = "all";
  const release = onInterrupt(() => {
    if (ended === "interrupted") process.exit(exitCodes.interrupted);
    ended = "interrupted";
  });
  const isOver = (): boolean => {
    if (ended === "all" && performance.now() > deadlineMs) ended = "time";
    return ended !== "all";
  };
  const onProgress = (phase: "runs" | "mutants", done: number): void => {
    const total = phase === "runs" ? `${countOf(runs, "run")} of the original` : countOf(mutations, "mutant");
    if (!quiet) terminal.progress(`  ${formatCount(done)} of ${total}`);
  };
  try {
    const analysis = await analyse(executor, { mutations, firstSeed, runs, runsPerMutant, isOver, onProgress });
    return { analysis, ended };
  } finally {
    terminal.progress("");
    release();
    await executor.close();
  }
}
