/** Runs a bundled question with other numbers, and counts from its history, independently of the metrics. */
import { expect } from "vitest";
import { operationsOf, type Operation } from "../../sim/check/history.ts";
import { bundledScenarios } from "../../sim/scenario/bundled.ts";
import { withAnswer } from "../../sim/scenario/outcome/question.ts";
import { parse, record, type Recording } from "./wire.ts";

export type Counted = Recording & { readonly operations: readonly Operation[] };

export function counted(text: string, ...settings: string[]): Counted {
  const recording = record(parse(text, ...settings));
  return { ...recording, operations: operationsOf(recording.history) };
}

/** Both runs of a question, each with its sentence. */
export function answered(name: string, ...settings: string[]): (Counted & { readonly sentence: string })[] {
  const scenario = parse(bundledScenarios[name]!, ...settings);
  const [first, second] = [record(scenario), record(scenario.question!.changed!)];
  const { answer, changed = "" } = withAnswer(first.result, scenario.question!, second.result).question!;
  return [
    { ...first, operations: operationsOf(first.history), sentence: answer },
    { ...second, operations: operationsOf(second.history), sentence: changed },
  ];
}

export const completed = ({ operations }: Counted, f: string): Operation[] =>
  operations.filter((operation) => operation.f === f && operation.outcome === "ok");

export const latencyOf = ({ invokedAt, returnedAt }: Operation): number => returnedAt - invokedAt;

export const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

export const percentile = (values: readonly number[], share: number): number =>
  values.toSorted((a, b) => a - b)[Math.ceil(share * values.length) - 1]!;

/** The share of reads that began after a write had completed which began after their value's write had completed. */
export function staleShare(run: Counted): number {
  const writes = run.operations.filter(({ f }) => f === "write");
  const isStale = (read: Operation): boolean => {
    const source = writes.find(({ input }) => input === read.output)?.returned ?? -1;
    return writes.some(
      ({ key, outcome, invoked, returned }) =>
        key === read.key && outcome === "ok" && invoked > source && returned < read.invoked,
    );
  };
  return mean(completed(run, "read").map((read) => Number(isStale(read))));
}

const SCALES: { readonly [unit: string]: number } = { "%": 0.01, us: 1e3, ms: 1e6, s: 1e9 };

/** The sentence quotes these figures in order: counts exactly, and shares and nanoseconds within their rounding. */
export function expectQuoted(sentence: string, figures: readonly number[]): void {
  const quoted = [...sentence.matchAll(/\b(\d[\d,]*(?:\.\d+)?)(%|[um]?s\b|(?= ))/g)].map(
    ([, digits = "", unit = ""], index) => {
      const value = Number(digits.replaceAll(",", "")) * (SCALES[unit] ?? 1);
      const figure = figures[index] ?? Number.NaN;
      return unit !== "" && Math.abs(value - figure) <= 0.02 * figure ? figure : value;
    },
  );
  expect(quoted, sentence).toEqual(figures);
}
