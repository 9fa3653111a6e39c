/** Every number in the two answers, against a count from the history. */
import { expect, it } from "vitest";
import { withAnswer } from "../../../sim/scenario/outcome/question.ts";
import { load } from "../running.ts";
import { longestGap, observe, type Observed } from "./history.ts";
import { slow } from "../../cases.ts";

/** The duration that ends a sentence, in seconds. */
function printedSeconds(sentence = ""): number {
  const [, number, unit] = /([\d.]+) ?(ms|s)\.$/.exec(sentence) ?? [];
  return Number(number) / (unit === "ms" ? 1000 : 1);
}

function medianLatency({ acknowledged }: Observed): number {
  const latencies = acknowledged.map(({ invokedAt, returnedAt }) => returnedAt - invokedAt).sort((a, b) => a - b);
  return (latencies[latencies.length >> 1] as number) / 1e9;
}

/** The longest time from the first invocation that is still unacknowledged to the next acknowledgement of any write. */
function longestWait({ acknowledged }: Observed): number {
  const byReturn = [...acknowledged].sort((a, b) => a.returnedAt - b.returnedAt);
  const waits = byReturn.map(({ returnedAt }, index) => {
    const firstPending = Math.min(...byReturn.slice(index).map(({ invokedAt }) => invokedAt));
    return returnedAt - Math.max(firstPending, byReturn[index - 1]?.returnedAt ?? 0);
  });
  return Math.max(...waits) / 1e9;
}

/** Latencies come from a histogram and are printed with three digits. */
const expectWithin2Percent = (printed: number, counted: number): void =>
  expect(Math.abs(printed / counted - 1)).toBeLessThan(0.02);

/** Runs a question without and with its change, and answers it from those two runs. */
function observeQuestion(name: string) {
  const { source, question } = load(`scenarios/primary-backup/${name}.yaml`);
  const [before, after] = [observe(source), observe(question!.changed!.source)];
  expect(before.result.expectations.filter(({ verdict }) => verdict !== "pass")).toEqual([]);
  return { before, after, question: withAnswer(before.result, question!, after.result).question };
}

it("what-a-failover-costs prints the lost writes and the median latency of both runs", slow, () => {
  const { question, before, after } = observeQuestion("what-a-failover-costs");

  expect(question?.answer).toMatch(new RegExp(`^The failover lost ${before.lost.length} acknowledged writes\\.`));
  // The link fails at 6 s and takes 40 ms, so exactly the writes acknowledged in about the last 40 ms are in flight.
  expect(before.lost.length).toBeGreaterThan(0);
  expect(before.lost.filter(({ returnedAt }) => returnedAt < 5.96e9 || returnedAt > 6.003e9)).toEqual([]);
  expectWithin2Percent(printedSeconds(question?.answer), medianLatency(before));

  expect([question?.changed?.split(".")[0], after.lost]).toEqual(["No acknowledged write was lost", []]);
  expectWithin2Percent(printedSeconds(question?.changed), medianLatency(after));
});

it("one-backup-stops-all prints the longest time without a successful write in both runs", slow, () => {
  const { question, before, after } = observeQuestion("one-backup-stops-all");
  expectWithin2Percent(printedSeconds(question?.answer), longestGap(before.acknowledged));
  expectWithin2Percent(printedSeconds(question?.changed), longestWait(after));
});
