/** From what is named on the command line to its post-mortem. */
import type { VerdictKind } from "../../check/verdict.ts";
import type { Chance } from "../../explain/chances.ts";
import { turnsBefore } from "../../explain/reading.ts";
import { EXPLAINING } from "../../run/snapshots.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Args } from "../../cli/command.ts";
import { debugOfferOf, type DebugOffer } from "../../cli/debug/offer.ts";
import { repeatIfDivergedAsync } from "../load/snapshots.ts";
import { mustBeRunOf, requireWithinBudget, runOnce } from "../load/subject.node.ts";
import type { LoadedScenario } from "../load/load-scenario.node.ts";
import { withPipedProgress } from "../../cli/hunt/piped-progress.ts";
import type { Terminal } from "../../cli/output/terminal.ts";
import { isTraceFile } from "../load/trace-file.node.ts";
import { findChances } from "./chances.ts";
import { cannotRerun, evidenceOf, type Evidence } from "./evidence.node.ts";
import { postMortemOf, type PostMortem } from "./postmortem.ts";
import { remediesFor, type Remedies } from "./remedies.ts";
import { Rerun } from "./rerun.ts";
import { troubleOf, type Trouble } from "../../campaign/hunt/trouble.ts";
import type { Trials } from "./trial.ts";

export interface Explained {
  readonly postMortem: PostMortem;
  /** Of the run. */
  readonly verdict: VerdictKind;
  readonly debug: DebugOffer;
}

/** How many runs may be made besides: to find what would have helped, and from each moment with other luck. */
export interface Effort {
  readonly runs: number | undefined;
  readonly chances: number | undefined;
}

interface Tried {
  readonly remedies: Remedies;
  readonly chances: readonly Chance[];
}

/** Throws an error for the user where there is nothing to explain. Only its first run boots real programs. */
export const explain: typeof explainOnce = (...given) => repeatIfDivergedAsync(() => explainOnce(...given));

async function explainOnce(args: Args, effort: Effort, terminal: Terminal): Promise<Explained | "interrupted"> {
  const read = await evidenceOf(args, terminal);
  if (read === "interrupted") return read;
  try {
    const { result, waits } = read;
    const trouble = troubleOf(result, waits);
    const repeated = typeof read.scenario !== "string" && (await repeats(read.scenario, read, args, terminal));
    if (repeated === "interrupted") return repeated;
    const evidence = repeated instanceof InputError ? { ...read, scenario: cannotRerun(repeated) } : read;
    const [loaded, isRepeatable] = [evidence.scenario, repeated === true];
    const tried =
      trouble === undefined
        ? { remedies: { tried: [] }, chances: [] }
        : await tryOthers(trouble, evidence, effort, args, terminal, isRepeatable);
    if (tried === "interrupted") return tried;
    const rerun = isRepeatable && typeof loaded !== "string" ? new Rerun(loaded, args, terminal) : undefined;
    const postMortem = await postMortemOf(evidence, trouble, tried.remedies, tried.chances, rerun);
    const debug = debugOfferOf(typeof loaded === "string" ? undefined : loaded.scenario.deployment, result);
    return rerun?.isInterrupted === true ? "interrupted" : { postMortem, verdict: result.verdict, debug };
  } finally {
    read.close();
  }
}

/** Whether running the scenario again gives the explained run. A trace may be older than its protocol. */
async function repeats(
  loaded: LoadedScenario,
  { result }: Evidence,
  args: Args,
  terminal: Terminal,
): Promise<boolean | "interrupted" | InputError> {
  if (!isTraceFile(args.text("what") as string)) return true;
  try {
    const again = (await runOnce(loaded, args, terminal, { history: false, programs: EXPLAINING })).result;
    if (again.interrupted === true) return "interrupted";
    requireWithinBudget(again);
    return again.digest === result.digest;
  } catch (error) {
    if (error instanceof InputError) return error; // For example, its server is not installed here.
    throw error;
  }
}

async function tryOthers(
  trouble: Trouble,
  evidence: Evidence,
  { runs, chances = 0 }: Effort,
  args: Args,
  terminal: Terminal,
  isRepeatable: boolean,
): Promise<Tried | "interrupted"> {
  const { scenario: loaded, result: before } = evidence;
  if (typeof loaded === "string") return { remedies: { tried: [], note: loaded }, chances: [] };
  // What is changed is compared with the trace: so without a change it has to be the same run.
  if (!isRepeatable && (runs !== 0 || chances > 0)) mustBeRunOf(args.text("what") as string, "");
  const watched = args.flag("quiet") ? undefined : withPipedProgress(terminal);
  let count = 0;
  const onRun = (): void => watched?.progress(`  trying changes: run ${(count += 1)}; --runs sets the limit`);
  try {
    return await tryChanges({ trouble, before, loaded, args, terminal, onRun }, evidence, { runs, chances });
  } finally {
    if (count > 0) watched?.progress("");
  }
}

async function tryChanges(
  trials: Trials,
  evidence: Evidence,
  { runs, chances = 0 }: Effort,
): Promise<Tried | "interrupted"> {
  const { trouble, loaded } = trials;
  const remedies = runs === 0 ? { tried: [], note: "--runs is 0" } : await remediesFor(trials, runs);
  if (remedies === "interrupted") return remedies;
  // A schedule leaves nothing to the seed.
  const isRandom = loaded.scenario.world.schedule === undefined;
  const found = chances === 0 || !isRandom ? [] : await findChances(trials, chances, turnsBefore(trouble, evidence));
  return found === "interrupted" ? found : { remedies, chances: found };
}
