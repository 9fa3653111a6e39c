/** How the successes of a stretch differ from those before the first fault: they are slower, staler or refused. */
import type { Fates } from "../fates/fates.ts";
import { hasMoreRefusals, hasSlowerMedian, isStaler } from "../impact/compare.ts";
import { countOperations } from "../impact/phases.ts";
import type { OperationImpact } from "../impact/record.ts";
import type { Symptom } from "./disruption.ts";
import type { HarmsByRow } from "./stretches.ts";

/** The operations before the first fault. */
export interface Baseline {
  readonly fates: Fates;
  readonly rows: number[];
  readonly measuresStaleness: boolean;
}

/** A symptom, and the operations that show it. */
export interface SymptomRows {
  readonly symptom: Symptom;
  readonly rows: readonly number[];
}

interface StretchComparison {
  readonly fates: Fates;
  readonly successes: readonly number[];
  /** For each name of an operation. `before` is the baseline, and `during` is the stretch. */
  readonly impacts: readonly OperationImpact[];
  /** The symptoms that the latest fault has had a line for. */
  readonly reportedTypes: ReadonlySet<Symptom["type"]>;
}

export function findSymptoms(
  successes: number[],
  { fates, rows: before, measuresStaleness }: Baseline,
  harms: HarmsByRow,
  reportedTypes: ReadonlySet<Symptom["type"]>,
): SymptomRows[] {
  const impacts = countOperations(fates, { before, during: successes, after: [], blocked: [] }, measuresStaleness);
  const comparison = { fates, successes, impacts, reportedTypes };

  const symptoms = [
    slowerMedians(comparison, harms),
    ...impacts.map((impact) => staleReads(impact, comparison)),
    refusals(comparison),
  ];
  return symptoms.filter((symptom) => symptom !== undefined);
}

function slowerMedians({ fates, successes, impacts }: StretchComparison, harms: HarmsByRow): SymptomRows | undefined {
  const medians = [];
  let rows: number[] = [];

  for (const { operation, before, during } of impacts) {
    if (!hasSlowerMedian(during, before)) continue;

    // Slow operations have their own line, and shift the median of the others. So under a tenth may be slow.
    const named = successes.filter((row) => fates.log.names[row] === operation);
    const slowCount = named.filter((row) => harms.has(row)).length;
    if (10 * slowCount >= during.succeeded) continue;

    medians.push({ operation, ns: during.latency!.p50Ns, beforeNs: before.latency!.p50Ns });
    rows = rows.concat(named);
  }
  return medians.length === 0 ? undefined : { symptom: { type: "slower", medians }, rows };
}

function staleReads({ before, during }: OperationImpact, comparison: StretchComparison): SymptomRows | undefined {
  const { log, floors, rules } = comparison.fates;
  if (!during.stale) return undefined;
  const isFirstLine = !comparison.reportedTypes.has("stale");
  const ageNs = during.staleNs ?? 0;

  // A fault's first line needs less than a further one.
  const minAgeNs = before.stale && isFirstLine ? floors.totalNs : floors.partialNs;
  const isOlder = ageNs > Math.max(minAgeNs, 2 * (before.staleNs ?? 0));
  const isSignificant = isStaler(during, before) || isOlder;
  // However small it is, a harm that was absent before the faults gets one line for each fault.
  const isNew = !before.stale && isFirstLine;
  if (!isSignificant && !isNew) return undefined;

  const mayBeChance = !isSignificant && !rules.isScript;
  const symptom: Symptom = {
    type: "stale",
    stale: during.stale,
    reads: during.succeeded,
    ageNs,
    shareBefore: before.succeeded === 0 ? null : before.stale! / before.succeeded,
    ...(mayBeChance && { readsBefore: before.succeeded }),
  };
  return { symptom, rows: comparison.successes.filter((row) => log.lags.has(row)) };
}

function refusals({ fates, successes, impacts, reportedTypes }: StretchComparison): SymptomRows | undefined {
  const isReportable = ({ before, during }: OperationImpact): boolean => {
    const isNew = during.refused > 0 && before.refused === 0 && !reportedTypes.has("refused");
    return hasMoreRefusals(during, before) || isNew;
  };
  if (!impacts.some(isReportable)) return undefined;

  const rows = successes.filter((row) => fates.log.endings[row] === "refused");
  const byOperation = impacts
    .filter(({ during }) => during.refused > 0)
    .map(({ operation, during }) => ({ operation, refused: during.refused, sent: during.succeeded }));
  return { symptom: { type: "refused", refused: rows.length, sent: successes.length, refusals: byOperation }, rows };
}
