/** The bundled questions, counted again from the clients' history, without series, PromQL or grading. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { run } from "../runs.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { slow } from "../cases.ts";
import { scenarioOf } from "./scenario.ts";

function asked(name: string) {
  const text = readFileSync(new URL(`../../scenarios/alerts/${name}.yaml`, import.meta.url), "utf8");
  const scenario = scenarioOf(text.replace(/^version: \d\n/m, ""));
  const { result, history } = run(scenario);
  const invoked = new Map();
  const ended = history.flatMap((event) => {
    if (event.type === "invoke") return (invoked.set(event.process, event.time), []);
    if (event.error === "end of run") return [];
    return [{ ...event, at: event.time / 1e9, took: (event.time - invoked.get(event.process)) / 1e9 }];
  });
  const seconds = Array.from({ length: result.virtualTimeNs / 1e9 + 1 }, (_, second) => second);
  return { result, changed: run(scenario.question!.changed!).result, ended, seconds };
}

type Ended = ReturnType<typeof asked>["ended"][number];

function share(ended: Ended[], isBad: (operation: Ended) => boolean, second: number, window: number): number {
  const recent = ended.filter(({ at }) => second - window < at && at <= second);
  return recent.filter(isBad).length / recent.length;
}

/** The seconds at which a condition has just held for `wait` seconds. */
const firings = (holds: boolean[], wait = 0) =>
  [...holds.keys()].filter(
    (at) => at >= wait && !holds[at - wait - 1] && holds.slice(at - wait, at + 1).every(Boolean),
  );

const firedAt = ({ alerts }: RunResult) => alerts!.fired.map(({ firedNs }) => firedNs / 1e9);
const hasFailed = ({ type }: Ended) => type !== "ok";

test("burn-rate: the threshold fires for all four faults, and the two windows only for the long one", slow, () => {
  const { result, changed, ended, seconds } = asked("burn-rate");
  const errors = (second: number, window: number) => share(ended, hasFailed, second, window);
  const threshold = firings(seconds.map((second) => errors(second, 2) > 0.01));
  const burning = firings(seconds.map((second) => Math.min(errors(second, 2), errors(second, 24)) > 0.144));
  expect([firedAt(result), firedAt(changed)]).toEqual([threshold, burning]);
  expect([threshold.map((second) => second > 70), burning.map((second) => second > 70)]).toEqual([
    [false, false, false, true],
    [true],
  ]);
});

test("slow-follower: nothing fails, and the latency alert fires when over 1% of operations have been slow for 2 s", () => {
  const { result, changed, ended, seconds } = asked("slow-follower");
  const isSlow = ({ took }: Ended) => took > 0.1;
  const slow = ended.filter(isSlow);
  expect([ended.filter(hasFailed), firedAt(result)]).toEqual([[], []]);
  const invoked = slow.map(({ at, took }) => at - took);
  // The outage may also include the wait for the last slow operation.
  const extra = result.metrics["alerts.missedTimeNs"]! / 1e9 - (Math.max(...invoked) - invoked[0]!);
  expect(extra).toBeGreaterThan(-1e-6);
  expect(extra).toBeLessThanOrEqual(Math.max(...slow.map(({ took }) => took)));
  const expected = firings(
    seconds.map((second) => share(ended, isSlow, second, 5) > 0.01),
    2,
  );
  expect([firedAt(changed), expected.length]).toEqual([expected, 1]);
});

test("dead-consumer: the broker's lag is the age of the first record that was never polled", slow, () => {
  const { result, changed, ended } = asked("dead-consumer");
  const polled = new Set(
    ended.flatMap(({ f, value }) => (f === "poll" ? ((value as any)[0][1]?.k1 ?? []) : [])).map(([offset]) => offset),
  );
  const { at: sentAt } = ended.find(({ f, type, value }) => f === "send" && type === "ok" && !polled.has(value))!;
  // The broker measures once a second, so its figure is up to a second old.
  const lateBy = [
    20 - sentAt - result.metrics["consumer.lagTime.maxNs"]! / 1e9,
    firedAt(changed)[0]! - Math.ceil(sentAt + 3 + 1),
  ];
  expect(lateBy.map((late) => late > -0.05 && late <= 1)).toEqual([true, true]);
  expect([firedAt(result).length, firedAt(changed).length]).toEqual([0, 1]);
});
