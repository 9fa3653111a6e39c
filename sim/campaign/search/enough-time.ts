/**
 * Repeats the seed's own run if it was too short for the protocol's timers, and so showed nothing.
 *
 * - A protocol that serves only after a grace period of 30 s has a *slow start*. The run is generated again on that
 *   timescale, which is the unit of a generated run's times.
 * - A producer that resends after 30 s serves nothing in a run of 5 s whose first message is lost, although it is
 *   correct. The same run is *lengthened* until that timer has fired.
 */
import type { ProtocolTimer } from "../../explain/remarks/checks.ts";
import { NS_PER_MS, seconds } from "../../kernel/time.ts";
import { MIN_ATTEMPTS } from "../../observe/checks/rules/answers.ts";
import { PATIENCE_NS } from "../../observe/checks/rules/continuation.ts";
import type { Operations } from "../jobs/job.ts";
import type { RunSummary } from "../jobs/outcome.ts";
import { allowsLongFaults, fixedTiming, ifAllowed, ifValid, regenerated } from "../long-faults/scenarios.ts";
import { slowStartOf } from "../long-faults/slow-start.ts";
import type { Watched } from "../long-faults/timers.ts";
import { time, type Fields } from "../swarm/data.ts";
import { loadGenerated } from "../swarm/plan.ts";
import { fold, type SeedOutcome } from "./fold.ts";
import { inBothForms } from "./proposer.ts";
import type { SeedContext } from "../jobs/outcome.ts";
import { runProposal } from "./run-proposal.ts";

/** How many operations a load in stages sends in the added time. */
const ADDED_OPERATIONS = 100;

export function withEnoughTime(seed: SeedContext, ownRun: RunSummary): SeedOutcome {
  const { plan, job } = seed;
  if (plan.swarm === undefined || plan.isBasic || fixedTiming(plan) !== undefined) return ownRun;

  const started = plan.longFaults === undefined ? ownRun : withSlowStart(seed, ownRun);
  // A lengthened run keeps the seed's digest, so the check of a journal does not need it.
  return job.recorded ? started : lengthened(seed, started);
}

/** What was observed in a run that passed, or had no verdict. */
const watchedIn = ({ kind, watched }: RunSummary): Watched | undefined =>
  kind === "pass" || kind === "unknown" ? watched : undefined;

function withSlowStart(seed: SeedContext, ownRun: RunSummary): SeedOutcome {
  const watched = watchedIn(ownRun);
  // After a pass, the longer faults of the new timescale are optional, and the protocol may exclude them.
  const hasPassed = ownRun.kind === "pass";
  if (watched === undefined || (hasPassed && !allowsLongFaults(seed.plan, watched))) return ownRun;

  const slowStart = slowStartOf(seed, watched);
  if (slowStart === undefined) return ownRun;

  const proposal = inBothForms((isQuick) => {
    const scenario = regenerated(seed, watched, { ...slowStart, isQuick });
    return hasPassed ? ifAllowed(scenario) : scenario;
  });
  const run = runProposal(seed, proposal);
  if (run === undefined) return ownRun;
  if (run.kind === "pass") return { ...run, slowStart };
  if (run.kind === "fail" && !hasPassed) return run;

  // The report attributes the run to the timer that is closest to the new timescale.
  const distance = ({ delayNs }: ProtocolTimer): number => Math.abs(delayNs / NS_PER_MS - slowStart.scaledToMs!);
  const longFault = watched.timers.toSorted((a, b) => distance(a) - distance(b))[0]!;
  // Without `watched`, no proposer sizes its faults to the timers of a run that did not serve.
  return { ...fold(ownRun, run, { name: "longFaults", cause: { longFault } }), watched: undefined };
}

function lengthened(seed: SeedContext, ownRun: SeedOutcome): SeedOutcome {
  const watched = watchedIn(ownRun);
  const hasShownEnough = ownRun.kind === "pass" && !lacksResponses(Object.values(ownRun.operationsByKind ?? {}));
  if (watched === undefined || hasShownEnough) return ownRun;

  const timerNs = longestUnfiredNs(watched);
  if (timerNs === 0) return ownRun;

  // The timer may be set at the very end, and the clients then need as long again as they had.
  const generated = watched.scenario.generated!;
  const { duration, workload } = watched.scenario.world;
  const addedNs = timerNs + duration;
  const later = (ns: number): string => time(Math.ceil((ns + addedNs) / NS_PER_MS));
  const longerWorkload = { ...withLastStage(generated.data.workload, addedNs), until: later(workload.until) };
  const data = {
    ...generated.data,
    duration: later(duration),
    ...(workload.clients > 0 && { workload: longerWorkload }),
  };

  const scenario = () => ifValid(() => ({ ...loadGenerated(seed, data), generated: { ...generated, data } }));
  const run = runProposal(seed, { scenario });
  if (run?.kind === "fail") return run;
  return run?.kind === "pass" ? { ...run, slowStart: ownRun.slowStart, digest: ownRun.digest } : ownRun;
}

/** As the check `answers` would find of this run alone. */
function lacksResponses(kinds: readonly Operations[]): boolean {
  const unserved = kinds.filter(({ answered }) => answered === 0);
  if (unserved.length === kinds.length) return kinds.length > 0;
  return unserved.some(({ invoked }) => invoked >= MIN_ATTEMPTS);
}

/** The last stage of a load goes on to the end of the workload, and may be an idle one. */
function withLastStage(workload: Fields = {}, addedNs: number): Fields {
  const stages = workload["rate"];
  if (!Array.isArray(stages) || !("for" in stages.at(-1))) return workload;
  return { ...workload, rate: [...stages, { rate: `${Math.ceil(seconds(ADDED_OPERATIONS) / addedNs)}/s` }] };
}

/** The delay of the longest timer that was set and never fired, up to ten minutes. 0 if there is none. */
function longestUnfiredNs({ timers, fired }: Watched): number {
  const unfired = timers.filter(
    ({ name, delayNs, isOption }) => !isOption && !fired.has(name) && delayNs <= PATIENCE_NS,
  );
  return Math.max(0, ...unfired.map(({ delayNs }) => delayNs));
}
