/**
 * Scenarios that answer a question with figures from their run, and from a second run with changed settings.
 *
 * An answer is a template such as "Yes. {jobs.dead.count} jobs died." Its fixed words were written for one outcome. The
 * scenario's expectations on the quoted metrics, such as `jobs.dead.count: "> 0"`, describe that outcome, and are the
 * answer's *premises*. If a run contradicts them, the answer lists only the figures.
 *
 * `change` has the settings of the second run, and `changed` is its template.
 */
import { labelledInfo, metricInfo, metricsFor } from "../../metrics/index.ts";
import { splitSlice } from "../../metrics/slices.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { fill, formatted, isWellFormed, metricsIn, placeholdersIn, valueOf } from "../../result/answer-template.ts";
import { misspelt } from "../reading/diagnostics.ts";
import type { ScenarioFile } from "../file.ts";
import { readOtherwise, type Parse } from "./otherwise.ts";
import type { Reader } from "../reading/reader.ts";
import type { ExpectationResult, RunResult } from "../../result/result.ts";
import type { Question } from "../scenario.ts";
import { withBounds } from "../../metrics/bounds.ts";
import { withStatistic } from "../../metrics/percentiles.ts";

/** Reports unknown metrics and malformed placeholders in both answers. */
export function checkQuestion(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): void {
  const { answer, changed } = file.question ?? {};
  if (answer !== undefined) checkTemplate(answer, "question.answer", protocol, reader);

  if (changed === undefined) return;
  checkTemplate(changed, "question.changed", protocol, reader);
  if (reader.at("question.change") !== undefined) return;
  reader.report(
    reader.spotOf("question.changed"),
    "`changed` is the answer for the run with `change`, but the question has no `change`",
    "add the settings to change, such as `change: { options.lease: 5s }`",
  );
}

function checkTemplate(template: string, path: string, protocol: AnyProtocol, reader: Reader): void {
  const spot = reader.at(path);
  if (spot === undefined) return;

  const placeholders = placeholdersIn(template);
  if (placeholders.length === 0) {
    reader.report(spot, "an answer must quote at least one metric", "write the metric's name in braces: {latency.p99}");
  }

  const known = Object.keys(metricsFor(protocol));
  for (const placeholder of placeholders) {
    const { text } = placeholder;
    const { metric } = splitSlice(placeholder.metric);
    reader.metrics.push({ spot, name: placeholder.metric });

    // The list of metrics has only `p99` for each distribution, so any percentile is looked up as that.
    const listedName = withStatistic(metric, "p99");
    const isListed = known.includes(listedName) || labelledInfo(listedName, protocol.metrics) !== undefined;
    const isKnown = isListed || (metric.startsWith("latency.") && metricInfo(metric) !== undefined);
    if (!isKnown) {
      reader.report(spot, misspelt(`unknown metric '${metric}'`, metric, known), "see `splitbrain list metrics`");
    } else if (!isWellFormed(placeholder)) {
      reader.report(
        spot,
        `${text} needs two alternatives separated by |`,
        `write {${metric} singular|plural} or {${metric}? text if above zero|text if zero}`,
      );
    }
  }
}

/** The scenario's question, with the scenario of its second run. The file must have passed validation. */
export function questionOf({ question }: ScenarioFile, reader: Reader, parse: Parse): Question | undefined {
  if (question === undefined) return undefined;
  const { asks = "", answer = "", changed } = question;
  if (reader.at("question.change") === undefined) return { asks, answer };

  const { settings, scenario } = readOtherwise(reader, ["question", "change"], "with the change", parse, (yaml) =>
    yaml.get("expect", true),
  );
  const quoted = metricsIn(changed ?? answer);
  return { asks, answer, change: settings, changed: { ...scenario, quoted }, changedAnswer: changed };
}

/** The metrics that a template quotes without adapting its wording to them through `{metric? …|…}`. */
function assumedMetrics(template: string): string[] {
  const choices = placeholdersIn(template).filter(({ isChoice }) => isChoice);
  return metricsIn(template).filter((metric) => !choices.some((choice) => choice.metric === metric));
}

/** The results of the expectations on the metrics that the template's wording assumes. */
function premisesOf(template: string, { expectations }: RunResult): ExpectationResult[] {
  const assumed = assumedMetrics(template);
  return expectations.filter(({ name }) => assumed.includes(name));
}

const passes = ({ verdict }: ExpectationResult): boolean => verdict === "pass";
/** The "Yes" or "No" that a template starts with. */
const fixedYesOrNo = (template: string): string | undefined => /^(?:Yes|No)(?=[.,:;!])/.exec(template)?.[0];

/** Replaces a sentence that may be false for this run: "jobs.dead.count was 0 and jobs.time.max was 2s." */
function figuresOnly(template: string, run: RunResult): string {
  const values = withBounds(run);
  const figures = metricsIn(template).map((metric) =>
    valueOf(metric, values) === null ? `${metric} was not measured` : `${metric} was ${formatted(metric, values)}`,
  );
  const list = figures.length > 1 ? `${figures.slice(0, -1).join(", ")} and ${figures.at(-1)}` : figures.join("");
  return `In this run, ${list}.`;
}

/** Fills in the template if its wording applies and its figures are final, or else lists them. Caveats follow. */
function renderAnswer(template: string, run: RunResult, wordingApplies: boolean): string {
  const isMeasured = metricsIn(template).every((metric) => valueOf(metric, run.metrics) !== null);
  const caveats = Object.entries(run.caveats ?? {});
  // "It caught up after 20s" is false if that interval never ended.
  const isFinal = !caveats.some(([metric, { isLowerBound }]) => isLowerBound && /\.(max|last)$/.test(metric));

  const remarks = caveats.map(
    ([metric, { text, isLowerBound }]) => `${metric} is ${isLowerBound ? "a lower bound" : "incomplete"}: ${text}.`,
  );
  const text = wordingApplies && isMeasured && isFinal ? fill(template, run.metrics) : figuresOnly(template, run);
  return [text, ...remarks].join(" ");
}

function answerWithChange({ answer, changedAnswer }: Question, first: RunResult, second: RunResult): string {
  if (changedAnswer !== undefined) {
    // The premises describe the problem. A fixed "No." after a fixed "Yes." claims that the change removed it, which is
    // false if they still pass.
    const claim = fixedYesOrNo(changedAnswer);
    const premises = premisesOf(changedAnswer, second);
    const persists = premises.length > 0 && premises.every(passes);
    const reversesAnswer = claim !== undefined && claim !== fixedYesOrNo(answer);
    return renderAnswer(changedAnswer, second, !(reversesAnswer && persists));
  }

  // Without `changed`, the second run reuses `answer`, unless that starts with "Yes" or "No", a premise fails, or a
  // quoted metric is zero in only one of the runs.
  const isZero = (metric: string, run: RunResult): boolean => valueOf(metric, run.metrics) === 0;
  const flipped = assumedMetrics(answer).some((metric) => isZero(metric, first) !== isZero(metric, second));
  const applies = !flipped && fixedYesOrNo(answer) === undefined && premisesOf(answer, second).every(passes);
  return renderAnswer(answer, second, applies);
}

/** Adds the answers to a result. `changed` is the result of the run with the question's `change`. */
export function withAnswer(result: RunResult, question: Question, changed?: RunResult): RunResult {
  const { asks, answer, change = [] } = question;
  const settings = Object.fromEntries(change.map(({ path, value }) => [path, value.replace(/^"(.*)"$/, "$1")]));
  return {
    ...result,
    question: {
      asks,
      answer: renderAnswer(answer, result, premisesOf(answer, result).every(passes)),
      ...(changed !== undefined && { change: settings, changed: answerWithChange(question, result, changed) }),
    },
  };
}
