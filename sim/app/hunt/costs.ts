/**
 * Finds what makes a hunt slow, for `hunt --verbose`. It repeats the hunt's first jobs in this process, and times each
 * call of a handler, an invariant and a history's checker. The workers never pay for that.
 */
import { isAborted } from "../../campaign/hunt/as-written.ts";
import { runJob } from "../../campaign/jobs/run-job.ts";
import { seedAt } from "../../campaign/jobs/seeds.ts";
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { getOrAdd } from "../../data/maps.ts";
import { wallMs } from "../../platform/clock.ts";
import { withoutConsole } from "../../platform/console.ts";
import { hostingOf } from "../../run/subject.ts";
import { costs, type CostKind, type CostMeter } from "../../runtime/cost-meter.ts";
import type { PlannedHunt } from "./plan.ts";
import type { HuntResult } from "./result.ts";

export interface Cost {
  readonly kind: CostKind;
  /** Of an invariant, a consistency level or a part. The protocol's own handlers have none. */
  readonly name: string;
  readonly share: number;
}

export interface HuntCosts {
  readonly runs: number;
  /** The largest first. The rest of the time is the simulator's. */
  readonly costs: readonly Cost[];
}

/** No further job starts after this long. */
const SAMPLE_MS = 3_000;

/** Undefined if the hunt's runs cannot be repeated here, or if one of them did not end. */
export function measureCosts(planned: PlannedHunt, result: HuntResult, stallMs: number): HuntCosts | undefined {
  const { plan, registry, firstSeed, scenario } = planned;
  const isProtocol = scenario.deployment === undefined && !hostingOf(scenario.protocol).isNative(scenario);
  const isWhole = result.runs > 0 && result.shard === undefined && result.ended !== "interrupted";
  if (!isProtocol || !isWhole || result.withoutVerdict.some(isAborted)) return undefined;

  const meter = new Stopwatch();
  const means = { protocols: registry, guard: watchdog(stallMs) };
  const startMs = wallMs();
  let runs = 0;
  costs.meter = meter;
  for (; runs < result.runs && wallMs() < startMs + SAMPLE_MS; runs += 1) {
    const job = { index: runs, seed: seedAt(firstSeed, runs), lean: true };
    withoutConsole(() => runJob(plan, job, means));
  }
  costs.meter = undefined;

  return { runs, costs: meter.sharesOf(wallMs() - startMs) };
}

class Stopwatch implements CostMeter {
  readonly #totals = new Map<string, { readonly kind: CostKind; readonly name: string; ms: number }>();
  #startMs = 0;

  start(): void {
    this.#startMs = wallMs();
  }

  stop(kind: CostKind, name: string): void {
    const tookMs = wallMs() - this.#startMs;
    getOrAdd(this.#totals, `${kind} ${name}`, () => ({ kind, name, ms: 0 })).ms += tookMs;
  }

  sharesOf(wholeMs: number): Cost[] {
    const shares = [...this.#totals.values()].map(({ kind, name, ms }) => ({ kind, name, share: ms / wholeMs }));
    return shares.sort((a, b) => b.share - a.share);
  }
}
