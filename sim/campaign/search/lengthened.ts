/**
 * Repeats a seed's run with more time if it had no verdict or no response, and ended before one of its timers was due.
 * A producer that resends after 30 s serves nothing in a run of 5 s whose first message is lost, although it is correct.
 */
import { NS_PER_MS, seconds } from "../../kernel/time.ts";
import { MIN_ATTEMPTS } from "../../observe/checks/rules/answers.ts";
import { PATIENCE_NS } from "../../observe/checks/rules/continuation.ts";
import { loadFor } from "../../scenario/load.ts";
import type { Operations } from "../jobs/job.ts";
import { fixedTiming, ifValid } from "../long-faults/scenarios.ts";
import type { Watched } from "../long-faults/timers.ts";
import { time, type Fields } from "../swarm/data.ts";
import { withMutant } from "../swarm/plan.ts";
import { attempt } from "./attempt.ts";
import { replacedBy } from "./fold.ts";
import type { Search } from "./search.ts";

/** How many operations a load in stages sends in the added time. */
const ADDED_OPERATIONS = 100;

export const lengthened: Search = {
  applies: ({ plan }) => plan.swarm !== undefined && fixedTiming(plan) === undefined,

  run(runs, soFar) {
    const { kind, watched, operationsByKind = {} } = soFar;
    if (kind === "pass" && !lacksResponses(Object.values(operationsByKind))) return soFar;

    const generated = watched?.scenario.generated;
    if (watched === undefined || generated === undefined) return soFar;
    const timerNs = longestUnfiredNs(watched);
    if (timerNs === 0) return soFar;

    // The timer may be set at the very end, and the clients then need as long again as they had.
    const { duration, workload } = watched.scenario.world;
    const addedNs = timerNs + duration;
    const later = (ns: number): string => time(Math.ceil((ns + addedNs) / NS_PER_MS));
    const longerWorkload = { ...withLastStage(generated.data.workload, addedNs), until: later(workload.until) };
    const data = {
      ...generated.data,
      duration: later(duration),
      ...(workload.clients > 0 && { workload: longerWorkload }),
    };

    const protocol = runs.protocols[watched.scenario.protocolName]!;
    const scenario = ifValid(() => loadFor(protocol, JSON.stringify(withMutant(runs.plan, data))));
    const longer = scenario && { ...scenario, generated: { ...generated, data } };
    const run = attempt(runs, (isQuick) => (isQuick ? undefined : longer));
    if (run?.kind === "fail") return run;
    // The check of a journal repeats only the first run, so the seed keeps that digest.
    return run?.kind === "pass" ? { ...replacedBy(soFar, run), digest: soFar.digest } : soFar;
  },
};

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
