/** How the shrinker spends slow attempts. */
import { expect, test } from "vitest";
import type { Outcome } from "../../../sim/campaign/jobs/job.ts";
import { withoutResult } from "../../../sim/campaign/jobs/outcome.ts";
import { scriptOf, withScript, type Fields, type ScenarioData } from "../../../sim/campaign/shrink/data.ts";
import { Search } from "../../../sim/campaign/shrink/search.ts";

const target = { name: "check", message: "", shape: "check", event: 0 };
const callsOf = (data: ScenarioData): readonly Fields[] => scriptOf(data) ?? [];

test("an idle worker takes the next candidate, and none is started after one has failed", async () => {
  const running = new Map<unknown, (outcome: Outcome) => void>();
  const attempt = (data: string | ScenarioData): Promise<Outcome> =>
    new Promise((resolve) => running.set((data as ScenarioData)["seed"], resolve));
  const end = async (seed: number, kind: "pass" | "fail"): Promise<unknown[]> => {
    const failures = kind === "fail" ? [target] : [];
    running.get(seed)?.({ ...withoutResult({ index: 0, seed }, { kind }), failures });
    running.delete(seed);
    await new Promise(setImmediate);
    return [...running.keys()];
  };
  const search = new Search({ seed: 0 }, { attempt, width: 2, target, mostAttempts: 99, mostEvents: 99 });
  const accepted = search.acceptsOne([1, 2, 3, 4, 5, 6].map((seed) => ({ seed })));
  expect([...running.keys()]).toEqual([1, 2]);
  expect(await end(2, "pass")).toEqual([1, 3]);
  expect(await end(3, "fail")).toEqual([1]);
  await end(1, "fail");
  // The order of the candidates decides, and not which worker was faster.
  expect([await accepted, search.data, search.attempts, running.size]).toEqual([true, { seed: 1 }, 1, 0]);
});

test("with slow attempts, a failure that needs 40 of 48 calls is not proved minimal call by call", async () => {
  const attempt = (data: string | ScenarioData): Outcome => {
    const isFailed = callsOf(data as ScenarioData).length >= 40;
    const outcome = withoutResult({ index: 0, seed: 0 }, { kind: isFailed ? "fail" : "pass" });
    return { ...outcome, failures: isFailed ? [target] : [] };
  };
  const script = Array.from({ length: 48 }, (_, iteration) => ({ iteration }));
  const [thorough, slow] = [false, true].map(
    (isSlow) => new Search(withScript({}, script), { attempt, isSlow, target, mostAttempts: 999, mostEvents: 1 }),
  ) as [Search, Search];
  for (const search of [thorough, slow]) await search.reduce(callsOf, withScript);
  expect([thorough, slow].map(({ data }) => callsOf(data).length)).toEqual([40, 40]);
  expect(slow.attempts).toBeLessThan(0.6 * thorough.attempts);
});

function searchEndingAt(virtualNs: number, data: ScenarioData): Search {
  const attempt = (): Outcome => ({ ...withoutResult({ index: 0, seed: 0 }, { kind: "endless" }), virtualNs });
  return new Search(data, { attempt, target, mostAttempts: 99, mostEvents: 99 });
}

test("a candidate that runs out of events is not tried with other seeds", async () => {
  const search = searchEndingAt(5, { seed: 0, duration: "3d", faults: [{ pause: "all" }] });
  const unpaused = { seed: 0, duration: "3d" };
  await search.accepts(unpaused, 3);
  await search.accepts(unpaused, 3);
  expect(search.attempts).toBe(1);

  await search.acceptsOneAlike([1, 2, 3].map((seed) => ({ ...unpaused, seed })));
  expect(search.attempts).toBe(2);
});

test("a candidate that only passes the time of the failure is tried with other seeds", async () => {
  const search = searchEndingAt(5, { seed: 0 });
  await search.accepts({ seed: 0, nodes: 1 }, 3, 4);
  expect(search.attempts).toBeGreaterThan(1);
});
