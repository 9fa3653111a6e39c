/**
 * The `explain` command: writes a post-mortem for a scenario or a trace. It works in four steps:
 *
 * 1. Collect the evidence: the run's result and trace.
 * 2. Find the problem (a `Trouble`), such as a violated invariant or an outage, and report the failure's rows.
 * 3. Look for `remedies`: rerun the scenario with one change each time, to see which changes avoid the problem.
 * 4. Estimate `chances`: rerun it with new seeds from several points in time, to see when the problem became
 *    likely.
 */
import type { VerdictKind } from "../../check/verdict.ts";
import type { Chance } from "../../explain/chances.ts";
import { turnsBefore } from "../../explain/reading.ts";
import { EXPLAINING } from "../../run/snapshots.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { repeatIfDivergedAsync } from "../load/snapshots.ts";
import { cannotRerun, CODE_CHANGED } from "../load/subject.node.ts";
import { isTraceFile } from "../load/trace-file.node.ts";
import { findChances } from "../../diagnose/remedies/chances.ts";
import { evidenceOf, type Evidence } from "./evidence.node.ts";
import { answerOf, explanationOf, openingOf, postMortemOf, type Answer, type PostMortem } from "./postmortem.ts";
import { remediesFor, type Remedies } from "../../diagnose/remedies/remedies.ts";
import { Rerun } from "../../diagnose/rerun.ts";
import { troubleOf, type Trouble } from "../../campaign/hunt/trouble.ts";
import type { FailureStory } from "../../explain/steps/index.ts";
import type { KeyCalls } from "../../explain/steps/debugged-event.ts";
import type { Trials } from "../../diagnose/remedies/trial.ts";
import { rerunnable, type Simulate } from "./rerunnable.node.ts";
import type { Caller } from "../caller.ts";
import type { Files } from "../host.ts";
import type { LoadedScenario } from "../load/loaded.ts";
import { requireWithinBudget } from "../run/aborted.ts";
import type { Budget } from "../run/budget.node.ts";
import { simulate } from "../run/simulate.node.ts";
import { debugOfferOf, type DebugOffer } from "../../services/debug/offer.ts";
import { isSameRun } from "../../result/same-run.ts";

export interface Explained {
  readonly postMortem: PostMortem;
  readonly verdict: VerdictKind;
  readonly debug: DebugOffer & { readonly story?: KeyCalls | undefined };
}

/** The budget of additional runs: `runs` for the remedies, and `chances` for reseeding. */
export interface Effort {
  readonly runs: number | undefined;
  readonly chances: number | undefined;
}

export interface ExplainSettings extends Effort {
  readonly files: Files;
  /** For the trace, if a scenario is run. */
  readonly folder: string;
  readonly budget: Budget;
  /** Called with the number of each run that tries a change, and with undefined after the last. */
  readonly onTrial?: (count: number | undefined) => void;
  /** Called with what went wrong as soon as that is known, before the reruns that find out why. */
  readonly onFound?: (finding: string) => void;
  /** Called with a failure's rows as soon as they are known, before any change is tried. */
  readonly onAnswer?: (answer: Answer) => void;
  readonly onTried?: Trials["onTried"];
}

interface Tried {
  readonly remedies: Remedies;
  readonly chances: readonly Chance[];
}

/**
 * The first argument names a trace or a scenario, and `load` loads its scenario. Throws an error for the user if
 * there is nothing to explain. Reruns of real programs start from snapshots. If one diverges, everything is
 * repeated without.
 */
export const explain: typeof explainOnce = (...given) => repeatIfDivergedAsync(() => explainOnce(...given));

async function explainOnce(
  subject: string,
  load: () => Promise<LoadedScenario>,
  settings: ExplainSettings,
  caller: Caller,
): Promise<Explained | "interrupted"> {
  // The faults of the first simulation, which is the run being explained. Later ones may have changed faults.
  let faults: Trials["faults"] | undefined;
  const run: Simulate = async (loaded, options) => {
    const outcome = await simulate(loaded, { ...options, programs: EXPLAINING }, settings.budget, caller);
    faults ??= outcome.listedFaults;
    return outcome;
  };

  const announce = announcer(settings.onFound);
  // Called as soon as the run has a verdict, so that the user sees the problem before the trace is read.
  const onJudged = (result: Evidence["result"], scenario: LoadedScenario): void =>
    announce(troubleOf(result, NO_WAITS), { result, scenario });
  const recorded = await evidenceOf(subject, load, { ...settings, onJudged }, run);
  if (recorded === "interrupted") return recorded;

  try {
    const { result, waits } = recorded;
    const problem = troubleOf(result, waits);
    announce(problem, recorded);

    const reportRows = (explanation: FailureStory | undefined): void => {
      if (explanation?.rows?.length) settings.onAnswer?.(answerOf(recorded, problem, explanation));
    };
    const stored = await explanationOf(recorded, undefined);
    reportRows(stored);

    // A string in place of the scenario says why it cannot be rerun.
    let loaded: Evidence["scenario"] | undefined = recorded.scenario;
    if (typeof loaded !== "string" && isTraceFile(subject)) {
      loaded = await scenarioIfReproducible(loaded, recorded, run);
    }
    if (loaded === undefined) return "interrupted";
    const evidence = { ...recorded, scenario: loaded };

    const rerun = typeof loaded !== "string" ? new Rerun(rerunnable(loaded, run), faults!) : undefined;
    const explanation = await explanationOf(evidence, rerun);
    if (rerun?.isInterrupted) return "interrupted";
    if (explanation !== stored) reportRows(explanation);

    const tried =
      problem === undefined
        ? { remedies: { tried: [] }, chances: [] }
        : await tryChangesWithProgress(problem, evidence, settings, run, faults ?? []);
    if (tried === "interrupted") return tried;

    const postMortem = await postMortemOf(evidence, problem, explanation, tried.remedies, tried.chances, rerun);
    // A debugger repeats the run, so it cannot stop in one that is only recorded.
    const debug = { ...debugOfferOf(rerun?.scenario.deployment, result), story: rerun && postMortem };
    return rerun?.isInterrupted === true ? "interrupted" : { postMortem, verdict: result.verdict, debug };
  } finally {
    recorded.close();
  }
}

/** For the early announcement, when outages are not known yet. An outage is the problem only if there is no other. */
const NO_WAITS = { first: undefined, outages: [] };

/** Returns a function that reports the first problem it is called with, and ignores later ones. */
function announcer(onFound: ExplainSettings["onFound"]) {
  let isAnnounced = false;
  return (problem: Trouble | undefined, evidence: Pick<Evidence, "result" | "scenario">): void => {
    if (isAnnounced || problem === undefined) return;
    isAnnounced = true;
    onFound?.(openingOf(problem, evidence));
  };
}

/** The scenario if it still gives the recorded run, or else why not. Undefined if interrupted. */
async function scenarioIfReproducible(
  loaded: LoadedScenario,
  { result }: Evidence,
  run: Simulate,
): Promise<Evidence["scenario"] | undefined> {
  try {
    const rerunResult = (await run(loaded, { purpose: "control" })).result;
    if (rerunResult.interrupted === true) return undefined;
    requireWithinBudget(rerunResult);
    return isSameRun(result, rerunResult) ? loaded : `${CODE_CHANGED}, so this is the recorded run`;
  } catch (error) {
    if (error instanceof InputError) return cannotRerun(error); // For example, its server is not installed here.
    throw error;
  }
}

async function tryChangesWithProgress(
  problem: Trouble,
  evidence: Evidence,
  { runs, chances = 0, onTrial, onTried }: ExplainSettings,
  run: Simulate,
  faults: Trials["faults"],
): Promise<Tried | "interrupted"> {
  const { scenario: loaded, result: before } = evidence;
  if (typeof loaded === "string") return { remedies: { tried: [], note: loaded }, chances: [] };

  let count = 0;
  const onRun = (): void => {
    count += 1;
    onTrial?.(count);
  };
  try {
    const trials = { trouble: problem, before, faults, loaded: rerunnable(loaded, run), onRun, onTried };
    return await tryChanges(trials, evidence, { runs, chances });
  } finally {
    if (count > 0) onTrial?.(undefined);
  }
}

async function tryChanges(
  trials: Trials,
  evidence: Evidence,
  { runs, chances = 0 }: Effort,
): Promise<Tried | "interrupted"> {
  const { trouble: problem, loaded } = trials;
  const remedies = runs === 0 ? { tried: [], note: "--runs is 0" } : await remediesFor(trials, runs);
  if (remedies === "interrupted") return remedies;

  // An explicit schedule has no randomness, so reseeding would change nothing.
  const reseeds = chances !== 0 && loaded.scenario.world.schedule === undefined;
  const found = reseeds ? await findChances(trials, chances, turnsBefore(problem, evidence)) : [];
  return found === "interrupted" ? found : { remedies, chances: found };
}
