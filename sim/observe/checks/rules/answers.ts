/**
 * Checks that operations completed. A run in which no client was served would pass even if the protocol did nothing.
 */
import { weigh } from "../../../check/evidence.ts";
import { sumBy } from "../../../data/sum.ts";
import { byCount, countOf, formatCount, listOf } from "../../../explain/index.ts";
import { metricInfo, type MetricValues } from "../../../metrics/index.ts";
import type { Tally } from "../../../metrics/operations.ts";
import type { ExpectationResult } from "../../../result/result.ts";
import type { Expectation } from "../../../scenario/scenario.ts";

/** The kinds of metrics that can show that clients were not served. */
const SERVICE_METRIC_KINDS: readonly unknown[] = ["operations", "availability", "outage"];
/** A kind of operation counts as unserved only after this many attempts. Fewer could all fall into one failover. */
export const MIN_ATTEMPTS = 5;

interface AnswersContext {
  readonly hasDefaultExpectations: boolean;
  /** A command wrote the scenario, and its operations met a fault. */
  readonly isSavedUnderFaults: boolean;
}

/** An expectation with its result. */
type Judged = readonly [expectation: Expectation, result: ExpectationResult];

/**
 * Returns an "unknown" result if no operation completed, or if one kind never did, such as every `write`. Returns
 * undefined if clients were served, or if the scenario expects that they are not (see `expectsNoService`).
 *
 * `tallies` has the counts for each kind of operation, and `judged` the results of the scenario's own expectations.
 */
export function judgeAnswers(
  values: MetricValues,
  tallies: ReadonlyMap<string, Tally>,
  judged: readonly Judged[],
  { hasDefaultExpectations, isSavedUnderFaults }: AnswersContext,
): ExpectationResult | undefined {
  const count = (name: string): number => values[`operations.${name}`] ?? 0;
  // A failed compare-and-set (`mismatch`) and a refusal are responses too.
  const completed = count("ok") + count("mismatch") + count("refused");

  // A scenario that asks only for invariants makes no claim about what clients got.
  const isAboutClients = hasDefaultExpectations || judged.some(([{ type }]) => type !== "invariants");
  // So the fixed design passes a shrunk failure whose few operations all fall into its faults.
  const hasFewAttempts = count("invoked") > 0 && count("invoked") < MIN_ATTEMPTS;
  if (!isAboutClients && hasFewAttempts && isSavedUnderFaults) return undefined;

  const [unserved] = neverCompleted(tallies).filter(([, { invoked }]) => isAboutClients && invoked >= MIN_ATTEMPTS);
  // `weigh` passes only if something completed and no kind is missing (`gap`).
  const { verdict } = weigh(/* isViolated */ false, {
    count: completed,
    noun: "operation",
    gap: unserved && neverText(unserved),
  });
  if (verdict === "pass" || judged.some((entry) => expectsNoService(entry, completed))) return undefined;

  // `N${….slice(1)}` capitalizes "no …".
  const summary =
    unserved === undefined || completed === 0
      ? whatClientsGot(count("invoked"), count("fail"), [...tallies.values()])
      : `N${neverText(unserved).slice(1)}.`;
  return { name: "answers", verdict, detail: `${summary} The run does not show that the protocol works.` };
}

const neverCompleted = (tallies: ReadonlyMap<string, Tally>): [string, Tally][] =>
  [...tallies].filter(([, { completed }]) => completed === 0);

const neverText = ([f, { invoked }]: [string, Tally]): string =>
  `no \`${f}\` completed, in ${countOf(invoked, "attempt")}`;

/**
 * Whether this expectation passed, and shows that the lack of service is intended. That is so for:
 *
 * - a check that is expected to fail, such as `linearizable: false`;
 * - `progress`, if it passed although no operation completed;
 * - a metric of service that demands a bad outcome, which occurred (`harm`);
 * - an exact count of operations, such as `operations.ok: "== 0"`, or a `!=` on `operations.ok` when none completed.
 */
function expectsNoService([expectation, { verdict, harm }]: Judged, completed: number): boolean {
  if (verdict !== "pass") return false;
  // `holds: false` means that the scenario expects the check to fail.
  if (expectation.type !== "metric") return (expectation.type === "progress" && completed === 0) || !expectation.holds;

  const { metric, comparison } = expectation;
  const isExactCount = comparison === "==" && /^operations\.(ok|invoked)$/.test(metric);
  // "Both or neither of two operations succeed" is written as `!= 1`.
  const allowsNone = comparison === "!=" && metric === "operations.ok" && completed === 0;
  return SERVICE_METRIC_KINDS.includes(metricInfo(metric)?.kind) && (harm === true || isExactCount || allowsNone);
}

function whatClientsGot(invoked: number, failed: number, tallies: readonly Tally[]): string {
  if (invoked === 0) return "No client invoked an operation.";
  const timedOut = sumBy(tallies, (tally) => tally.timedOut);
  const unknown = sumBy(tallies, (tally) => tally.unknown);
  const pending = invoked - failed - timedOut - unknown;
  const countText = (count: number, text: string): string[] => (count > 0 ? [`${formatCount(count)} ${text}`] : []);
  const parts = [
    ...countText(failed, "failed"),
    ...countText(timedOut, "timed out"),
    ...countText(unknown, "had an unknown outcome"),
    ...countText(pending, `${byCount(pending, "was", "were")} pending at the end`),
  ];
  return `No operation completed: of ${countOf(invoked, "operation")}, ${listOf(parts)}.`;
}
