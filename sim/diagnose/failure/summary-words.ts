/** The sentences of a run's summary: its headline, the definitions under it, and the text of its last step. */
import { summaryOfFacts } from "../../explain/facts/summary.ts";
import { reservationOf } from "../../explain/remarks/words.ts";
import { firstSentence } from "../../explain/free-text.ts";
import { countOf, formatDuration, formatRatio, listOf } from "../../explain/index.ts";
import type { MetricSubject, Subject } from "../../explain/steps/index.ts";
import { balanceText } from "../../explain/work.ts";
import { formatMeasured, metricInfo } from "../../metrics/index.ts";
import { ratio } from "../../metrics/metric.ts";
import { lengthOf } from "../../metrics/outages/outage.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { ExpectationResult, RunResult } from "../../result/result.ts";
import { declaredMeaning, measuredText, metricOf, valueText } from "./metric-subject.ts";

/** By the name of a check: the headline if it fails. */
const CHECK_HEADLINES = new Map([
  ["converged", "The replicas do not converge"],
  ["returns", "A scripted step returns the wrong result"],
  ["schedule", "An assertion of the schedule fails"],
  ["agree", "The instances disagree"],
  ["raft", "A safety property of Raft is violated"],
  ["settles", "The cluster does not settle after the faults"],
  ["state", "The reported state violates an invariant"],
  ["recovers", "The services never recover"],
  ["progress", "The system stops making progress"],
  ...["setup", "client", "check", "always"].map((name) => [name, `The test fails in “${name}”`] as const),
]);

export function headlineOf(subject: Subject, metric: MetricSubject | undefined, result: RunResult): string {
  const { kind, name, symptom, isExpected } = subject;
  const asExpected = isExpected ? ", as the scenario expects" : "";
  if (kind === "violation") return `The invariant “${name}” is violated${asExpected}`;
  if (kind === "level") return `The consistency level ${name} is violated${asExpected}`;
  if (name === "converged" && symptom?.split(" ")[0] === "late") return `The replicas converge too late${asExpected}`;

  if (kind === "check") {
    if (symptom === "absent") return `The expected violation of ${name} did not occur`;
    const headline = CHECK_HEADLINES.get(name) ?? `The expectation “${name}” fails`;
    return headline + asExpected;
  }
  if (kind === "metric" && metric !== undefined) return metricHeadline(subject, metric);
  return headlineWithoutFailure(metric, result);
}

function metricHeadline({ name, isExpected }: Subject, metric: MetricSubject): string {
  const { isCounted, limit } = metric;
  const measured = measuredText(metric);
  if (limit === undefined) return measured;

  // The sentence of a count does not have the metric's name.
  const namePrefix = isCounted ? `${name} ` : "";
  if (isExpected) return `${measured}, as the scenario expects (${namePrefix}${limit.text})`;
  return `${measured}, but ${namePrefix}must be ${limit.text}`;
}

function headlineWithoutFailure(metric: MetricSubject | undefined, result: RunResult): string {
  const undecided = result.expectations.filter(({ verdict }) => verdict === "unknown").map(({ name }) => name);
  if (undecided.length > 0) return `Nothing failed, but ${listOf(undecided)} could not be decided`;
  if (result.verdict !== "pass") return "No expectation failed in this run";

  const reservation = reservationOf(summaryOfFacts(result).remarks, false);
  if (reservation !== undefined) return `Every expectation holds, but ${reservation}`;

  const hadFaultsWithoutEffect = result.faults.length > 0 && !result.faults.some(({ did }) => did);
  if (hadFaultsWithoutEffect) return "Every expectation holds, but no fault affected any node";

  const longestOutageNs = Math.max(0, ...(result.outages ?? []).map(lengthOf));
  if (longestOutageNs > 0 && result.facts === undefined) {
    return `Every expectation holds; the longest outage lasts ${formatDuration(longestOutageNs)}`;
  }

  // A lower bound on a metric that is neither good nor bad describes what the scenario is meant to show.
  if (metric?.limit?.comparison.startsWith(">") && metric.isHarmHigh === undefined) {
    const value = formatMeasured(metric.name, metric.value);
    return `${metric.name} is ${value}, as the scenario expects (${metric.limit.text}); no check fails`;
  }
  return "Every expectation holds";
}

/** What the subject and the injected bug mean, followed by notes on items of work and on stale reads. */
export function definitionsOf(
  { kind, name }: Subject,
  result: RunResult,
  protocol: AnyProtocol | undefined,
): { term: string; text: string }[] {
  const { mutant, work = [] } = result;
  const definitions = [];

  const meaning =
    kind === "metric"
      ? (declaredMeaning(name, protocol) ?? metricInfo(name)?.summary)
      : protocol?.invariants?.find((invariant) => invariant.name === name)?.summary;
  if (meaning) definitions.push({ term: name, text: firstSentence(meaning) });

  const bug = mutant === undefined ? undefined : protocol?.mutants?.[mutant]?.summary;
  if (bug) definitions.push({ term: `Injected bug ${mutant}`, text: bug });

  for (const balance of work) definitions.push({ term: "Work", text: `${balanceText(balance)}.` });
  return definitions;
}

/**
 * The text of the last step. For a failed check, it is that check's own sentence. Otherwise it says how many operations
 * completed, and what a check at the end of the run found.
 */
export function endingOf({ kind, message }: Subject, result: RunResult): string {
  if (kind === "check") return phraseOf(message);

  const finalCheck = finalCheckOf(result);
  const checksConvergence = finalCheck?.name === "converged" || finalCheck?.name === "eventual";
  if (kind === "level" && !checksConvergence) return "";

  const phrases: string[] = [];
  const completed = result.facts === undefined ? completedText(result) : undefined;
  if (completed !== undefined) phrases.push(completed);
  // Replicas that agree only after the end of the run have no step in it.
  const agreesLate =
    finalCheck?.name === "converged" && finalCheck.verdict === "pass" && result.metrics["convergence.timeNs"] === null;
  if (finalCheck !== undefined && !agreesLate) {
    const measured = metricOf(finalCheck.name, result);
    phrases.push(measured ? valueText(measured, finalCheck) : phraseOf(finalCheck.detail));
  }
  return phrases.join("; ");
}

/** Among the expectations that held: a check of the final state, or else a metric other than availability. */
function finalCheckOf(result: RunResult): ExpectationResult | undefined {
  const held = result.expectations.filter(({ verdict, event }) => verdict === "pass" && event === undefined);
  return (
    held.find(({ name }) => ["converged", "eventual", "check"].includes(name)) ??
    held.find(({ name }) => name !== "availability" && metricOf(name, result))
  );
}

/** Such as `98% of 174 operations completed`. The metric `availability` leaves out a warm-up, and this does not. */
function completedText({ metrics, pending }: RunResult): string | undefined {
  const count = (outcome: string): number => metrics[`operations.${outcome}`] ?? 0;
  // Those that were merely in flight at the end have not failed.
  const { completed: completedLate = 0, inFlight = 0 } = pending ?? {};
  const invoked = count("invoked") - inFlight;

  const share = ratio(count("ok") + count("mismatch") + count("refused") + completedLate, invoked);
  return share === null ? undefined : `${formatRatio(share)} of ${countOf(invoked, "operation")} completed`;
}

/** A sentence as a phrase: without its full stop, and with a small first letter if it starts with an ordinary word. */
export function phraseOf(sentence: string): string {
  return sentence.replace(/^\p{Lu}(?=\p{Ll}+ )/u, (letter) => letter.toLowerCase()).replace(/\.$/, "");
}
