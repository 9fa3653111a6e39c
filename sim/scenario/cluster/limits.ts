/**
 * Rejects a scenario that is too large to simulate, before its run begins. The usual cause is a wrong unit, such as
 * `every: 1us` for `every: 1s`. The limits are on operations, faults, nodes under a pairwise fault, and clock shifts.
 */
import { sum } from "../../data/sum.ts";
import { formatCount } from "../../text/units.ts";
import { kindsWhere } from "../../faults/kinds.ts";
import type { RateStage } from "../../world/config.ts";
import type { FaultTimes, ScenarioFile, WorkloadFile } from "../file.ts";
import type { Reader } from "../reading/reader.ts";

const MAX_OPERATIONS = 10_000_000;
/** Each occurrence of a repeating fault counts. */
const MAX_FAULTS = 100_000;
/** A pairwise fault, such as a partition, keeps state for each pair of nodes. With more nodes, that exhausts memory. */
const MAX_PAIRWISE_NODES = 1_000;
const PAIRWISE_KINDS: readonly string[] = [...kindsWhere(({ isPairwise }) => isPairwise), "random"];
const NS_PER_S = 1e9;
/** The rate of a clock with the largest allowed drift. */
const FASTEST_CLOCK = 1.5;

export function checkLimits(file: ScenarioFile, reader: Reader): void {
  checkPairwiseFaults(file, reader);

  const { duration } = file;
  if (duration === undefined) return;
  checkClocks(file, duration, reader);
  checkOperationCount(file, duration, reader);
  checkFaultCount(file, duration, reader);
}

function checkPairwiseFaults({ nodes = [], faults = [] }: ScenarioFile, reader: Reader): void {
  if (nodes.length <= MAX_PAIRWISE_NODES) return;
  for (const [position, fault] of faults.entries()) {
    if (fault === undefined || fault.isCommand === true || !PAIRWISE_KINDS.includes(fault.kind)) continue;
    reader.report(
      reader.spotOf(`faults.${position}.${fault.kind}`),
      `\`${fault.kind}\` supports at most ${formatCount(MAX_PAIRWISE_NODES)} nodes, but this cluster has ${formatCount(nodes.length)}`,
      "use crash, pause, isolate or slow instead",
    );
  }
}

/** A setting that moves clocks: its path in the file, and its total effect, which is negative for backwards. */
interface ClockShift {
  readonly path: string;
  readonly byNs: number;
}

/** A clock is a whole number of nanoseconds, so its offset, its jumps and the run together must stay below 2^53. */
function checkClocks({ clocks, faults = [] }: ScenarioFile, duration: number, reader: Reader): void {
  const jumps: ClockShift[] = [];
  for (const [position, fault] of faults.entries()) {
    if (fault?.kind !== "skew") continue;
    const { by = 0 } = (fault.params.value ?? {}) as { readonly by?: number };
    jumps.push({ path: `faults.${position}.skew.by`, byNs: by * occurrences(fault.common, duration) });
  }

  const lowestOffset = { path: "clocks.offset", byNs: clocks?.offset?.[0] ?? 0 };
  const highestOffset = { path: "clocks.offset", byNs: clocks?.offset?.[1] ?? 0 };
  const backwards = [lowestOffset, ...jumps].filter(({ byNs }) => byNs < 0);
  const forwards = [highestOffset, ...jumps].filter(({ byNs }) => byNs > 0);
  const culprit = largestIfOverflowing(backwards, 0) ?? largestIfOverflowing(forwards, duration * FASTEST_CLOCK);
  if (culprit === undefined) return;

  reader.report(
    reader.spotOf(culprit.path),
    "this would move a clock by more than 104 days, the limit of virtual time",
    "a clock's offset, its jumps and the duration of the run must add up to less than that",
  );
}

/** The largest of these shifts in one direction, if they overflow a clock that also runs for `elapsedNs`. */
function largestIfOverflowing(shifts: readonly ClockShift[], elapsedNs: number): ClockShift | undefined {
  const totalNs = shifts.reduce((sum, { byNs }) => sum + Math.abs(byNs), elapsedNs);
  if (totalNs <= Number.MAX_SAFE_INTEGER) return undefined;
  return shifts.toSorted((a, b) => Math.abs(b.byNs) - Math.abs(a.byNs))[0];
}

function checkOperationCount({ workload }: ScenarioFile, duration: number, reader: Reader): void {
  const { rate, bursts, from = 0, until = duration } = workload ?? {};
  const workloadNs = Math.max(0, Math.min(until, duration) - from);
  const burstsNs = timeInBursts(bursts, workloadNs);
  const shareBetweenBursts = burstsNs > 0 ? 1 - burstsNs / workloadNs : 1;

  const inBursts = operationCount(bursts?.rate ?? 0, burstsNs);
  const total = inBursts + operationCount(rate ?? 0, workloadNs) * shareBetweenBursts;
  if (total > MAX_OPERATIONS) {
    reader.report(
      reader.spotOf(inBursts > total / 2 ? "workload.bursts.rate" : "workload.rate"),
      `this workload has ${formatCount(Math.round(total))} operations; the limit is ${formatCount(MAX_OPERATIONS)}`,
      "lower the rate, or set an earlier `until`",
    );
  }
}

/** The first burst starts after one period, and the end of the workload may cut the last one short. */
function timeInBursts(bursts: WorkloadFile["bursts"], workloadNs: number): number {
  const { every: periodNs = 0, for: burstNs = 0 } = bursts ?? {};
  if (periodNs <= burstNs || workloadNs < periodNs) return 0;

  const burstCount = Math.floor(workloadNs / periodNs);
  const lastBurstNs = Math.min(burstNs, workloadNs % periodNs);
  return (burstCount - 1) * burstNs + lastBurstNs;
}

/** The operations in this time, at a rate per second that is constant, or that ramps in stages. */
function operationCount(rate: number | readonly RateStage[], timeNs: number): number {
  if (typeof rate === "number") return (rate * timeNs) / NS_PER_S;

  let remainingNs = timeNs;
  let total = 0;
  for (const { from, to, lasts = remainingNs } of rate) {
    const stageNs = Math.min(lasts, remainingNs);
    const meanRate = (from + to) / 2;
    total += (meanRate * stageNs) / NS_PER_S;
    remainingNs -= stageNs;
  }
  return total;
}

function checkFaultCount({ faults = [] }: ScenarioFile, duration: number, reader: Reader): void {
  const counts = faults.map((fault) => (fault === undefined ? 0 : occurrences(fault.common, duration)));
  const total = sum(counts);
  if (total <= MAX_FAULTS) return;

  const mostFrequent = counts.indexOf(Math.max(...counts));
  reader.report(
    reader.spotOf(`faults.${mostFrequent}.every`, `faults.${mostFrequent}`),
    `this scenario injects ${formatCount(total)} faults; the limit is ${formatCount(MAX_FAULTS)}`,
    "increase `every`, or shorten `between`",
  );
}

/** How often a fault is expected to occur. `every` is a range of intervals. */
function occurrences({ every, between }: FaultTimes, duration: number): number {
  if (every === undefined) return 1;
  const [begin, end] = between ?? [0, duration];
  const meanInterval = (every[0] + every[1]) / 2;
  return Math.ceil((Math.min(end, duration) - begin) / meanInterval);
}
