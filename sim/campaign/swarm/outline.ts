/**
 * The outline of a generated run: a warm-up, a window with faults, and an ending. In the ending the clients either
 * stop or keep going to show that the cluster recovers, and they may make final reads.
 *
 * - A *timescale* is about how long the protocol takes to react to a fault.
 * - A `factor` is a setting that varies between runs, and `choose(factor)` is this run's value. A repeated value is
 *   more likely.
 * - `stated` holds the user's settings, and `plan` those that the protocol asks for.
 * - `kind`, such as "churn" or "outlasting", is the kind of run (see `run-kinds.ts`). `context.liveness` is set for
 *   a run that tests progress under a lasting condition, and `context.additional` for an extra run of a seed.
 */
import { sumBy } from "../../data/sum.ts";
import { looksAtEnd } from "../../observe/checks/rules/calm.ts";
import { promisesUnder } from "../../scenario/contract/guarantees.ts";
import type { FaultWindow, RunContext } from "./context.ts";
import { clientCount, type SwarmData } from "./data.ts";
import { factor, type Factor } from "./design.ts";
import { hasEpisodes } from "./episodes.ts";
import { faultsEndMs } from "./swarm-run.ts";
import { outlastingFactors, outlastingPhaseMs } from "./faults/outlasting.ts";
import type { RunKind } from "./run-kinds.ts";
import type { Ending } from "./timeline.ts";
import { plainSetup } from "../../scenario/contract/setup.ts";

export interface Outline {
  readonly ending: Ending;
  readonly window: FaultWindow;
}

/** In timescales: enough for a first election and some completed operations. */
export const WARM_UP = 2;
/** In timescales: the wait before the faults of a run with little bandwidth, so that the log has grown long. */
const LOG_GROWTH = 20;
/** If the faults must end early, the warm-up takes at most this share of the time until then. */
export const MAX_WARM_UP_SHARE = 0.7;

/** How long faults last, in timescales. Short runs find most bugs sooner; a few bugs need several changes of leader. */
const FAULT_PHASE = factor("fault phase", [3, 5, 5, 8, 8, 12]);
const LONG_FAULT_PHASE = factor("long fault phase", [30, 50]);
const CHURN_PHASE = factor("churn phase", [14, 24]);
const PHASE_BEFORE_OUTAGE = factor("phase before an outage", [3, 3, 5, 8]);
function faultPhaseOf(kind: RunKind): Factor<number> {
  if (kind === "long") return LONG_FAULT_PHASE;
  return kind === "churn" ? CHURN_PHASE : FAULT_PHASE;
}

const ENDING = factor("ending", ["stop and read", "stop and read", "recover", "recover and read"]);
/** Whether a run has both a warm-up and a recovery. If not, `ENDING` chooses which of them it has. */
const HAS_BOTH_PHASES = factor("warm-up", [true, true, true, false, false]);

export const outlineFactors = (kind: RunKind): Factor[] => [
  ENDING,
  HAS_BOTH_PHASES,
  ...(kind === "outlasting" ? outlastingFactors : [faultPhaseOf(kind)]),
];

/** The length of the window with faults. */
function faultPhaseMs(context: RunContext): number {
  const { kind, choose, timescaleMs } = context;
  if (context.faultLengthMs !== undefined) return 2 * context.faultLengthMs[1] + WARM_UP * timescaleMs;
  if (kind === "outlasting") return outlastingPhaseMs(context);
  if (context.liveness !== undefined) return timescaleMs * choose(PHASE_BEFORE_OUTAGE);
  if (context.additional === "focused") return timescaleMs * choose(FAULT_PHASE);
  return timescaleMs * choose(faultPhaseOf(kind)) * (kind === "phased" ? 1.5 : 1);
}

/** Clients stop with the faults so that no later write hides the damage. That is no use if nothing would show it. */
function guaranteesOnlyProgress({ protocol, plan, options, nodes, stated }: RunContext): boolean {
  const hasOtherChecks = plan.expect !== undefined || stated.expect !== undefined || looksAtEnd(protocol);
  // A hunt also reports the writes that replicas lose, with or without a guarantee.
  if (hasOtherChecks || protocol.replicated !== undefined) return false;
  return Object.keys(promisesUnder(protocol, options, plainSetup(nodes))).length === 1;
}

/**
 * Without retries, a request that is lost or redirected fails in a correct system too. Such clients can show progress
 * only if the protocol was designed for them, and the network loses nothing after the faults.
 */
function canShowProgress({ allows }: RunContext, { workload, network }: SwarmData): boolean {
  if (workload?.["retry"] !== false) return true;
  return !allows("retries") && network?.["loss"] === undefined;
}

function choosesRecovery(context: RunContext, base: SwarmData): boolean {
  const { protocol, options, nodes, kind, choose } = context;
  const isChosenEnding = kind !== "tiny" && choose(ENDING) !== "stop and read";
  const favoursRecovery = "progress" in promisesUnder(protocol, options, plainSetup(nodes));
  if (!favoursRecovery) return isChosenEnding && base.workload?.["retry"] !== false;

  // Only a recovery can show `progress`, so a protocol that guarantees it gets one in most runs.
  const wantsRecovery = isChosenEnding || choose(HAS_BOTH_PHASES) || guaranteesOnlyProgress(context);
  return wantsRecovery && canShowProgress(context, base);
}

/** Chooses the run's ending and its window for faults. `windowScale` multiplies the length of that window. */
export function outlineOf(context: RunContext, base: SwarmData, windowScale = 1): Outline {
  const { choose, stated, plan, faults, timescaleMs } = context;
  const { workload } = base;
  const mustRecover = context.liveness !== undefined || "progress" in (stated.expect ?? {});
  const recovers = mustRecover || choosesRecovery(context, base);
  const ending = { recovers, readsAtEnd: !recovers || choose(ENDING) !== "recover" };

  // If the load comes in stages, the window covers all of them.
  if (context.load !== undefined) {
    const loadEndMs = sumBy(context.load, ([lengthMs]) => lengthMs);
    return { ending, window: { fromMs: 0, untilMs: Math.ceil(loadEndMs) } };
  }

  // Without clients, a protocol may finish its work during the warm-up, and faults would then hit an idle cluster.
  // The warm-up stays if the protocol declares actions, which may need a cluster that is ready.
  const startsAtOnce =
    context.additional === "focused" &&
    clientCount(workload) === 0 &&
    Object.keys(context.swarm.actions ?? {}).length === 0;
  const skipsWarmUp = startsAtOnce || (recovers && !hasEpisodes(context.kind) && !choose(HAS_BOTH_PHASES));
  const warmUp = workload?.["retry"] === false ? 2 * WARM_UP : WARM_UP;
  const fromMs = skipsWarmUp ? 0 : Math.ceil(timescaleMs * warmUp);

  const statedEndMs = faults && Math.max(fromMs + timescaleMs, faultsEndMs({ faults }));
  const growthMs = context.liveness?.condition === "bandwidth" ? LOG_GROWTH * timescaleMs : 0;
  const startMs = Math.max(fromMs, plan.faultsFromMs ?? 0, growthMs);
  const untilMs = Math.min(
    statedEndMs ?? Infinity,
    startMs + Math.ceil(faultPhaseMs(context) * windowScale),
    plan.faultsEndMs ?? Infinity,
  );
  return { ending, window: { fromMs: Math.min(startMs, Math.floor(untilMs * MAX_WARM_UP_SHARE)), untilMs } };
}
